package io.hearsay.internal.core.log;

import java.util.BitSet;
import java.util.SplittableRandom;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ReceiveWindowTest
{
    private static final int SPAN = 300;

    private final RetainedIndex index = new RetainedIndex(1_024);
    private final ReceiveWindow window = new ReceiveWindow(index, 0);

    /** The model: all sequence numbers that are not missing, and the subset that was never received. */
    private final BitSet done = new BitSet();
    private final BitSet skipped = new BitSet();
    private int highest;

    @Test
    void shouldBehaveLikeASetUnderRandomOperations()
    {
        Seeded.run(30, (random) ->
        {
            final ReceiveWindowTest test = new ReceiveWindowTest();
            test.start(random);
            for (int i = 0; i < 500; i++)
            {
                test.verify(random);
                test.step(random);
            }
        });
    }

    @Test
    void shouldRejectImplausibleDistanceFromContiguous()
    {
        window.start(100);
        window.extendTo(1L << 40);

        assertTrue(window.isPlausible(100 + (1L << 40)));
        assertFalse(window.isPlausible(101 + (1L << 40)));
    }

    private void start(final SplittableRandom random)
    {
        highest = random.nextInt(SPAN);
        window.start(highest);
        done.set(0, highest + 1);
        skipped.set(0, highest + 1);
    }

    private void step(final SplittableRandom random)
    {
        final int next = done.nextClearBit(0);
        final int choice = random.nextInt(8);
        if (choice == 0)
        {
            final int sequence = next + random.nextInt(SPAN);
            window.extendTo(sequence);
            highest = Math.max(highest, sequence);
        }
        else if (choice == 1 && next <= highest)
        {
            final int last = endOfHole(next, Math.min(highest, next + random.nextInt(20)));
            window.skipTo(last);
            done.set(next, last + 1);
            skipped.set(next, last + 1);
        }
        else if (choice == 2)
        {
            index.remove(0, 1, next - 1); // The log may evict everything that precedes the first hole.
        }
        else
        {
            final int first = choice == 3 ? next : done.nextClearBit(next + random.nextInt(SPAN));
            final int last = endOfHole(first, first + random.nextInt(80));
            index.put(0, first, last - first + 1, 8);
            window.accept(first, last);
            done.set(first, last + 1);
            highest = Math.max(highest, last);
        }
    }

    private void verify(final SplittableRandom random)
    {
        assertEquals(done.nextClearBit(0) - 1, window.contiguous());
        window.release(window.released() + 1, window.contiguous());
        assertEquals(done.cardinality() - done.nextClearBit(0), window.heldCount());
        assertEquals(highest, window.highest());
        assertEquals(skipped.length() - 1, window.highestSkipped());
        assertEquals(highest + 1 - done.cardinality(), window.missingCount());
        assertEquals(window.missingCount() > 0, window.hasHoles());

        final int from = Math.max(1, done.nextClearBit(0) + random.nextInt(-20, 2 * SPAN));
        final int missing = done.nextClearBit(from);
        final int limit = missing + random.nextInt(SPAN);
        assertEquals(missing, window.nextMissing(from));
        assertEquals(endOfHole(missing, limit), window.endOfHole(missing, limit));
    }

    private int endOfHole(final int missing, final int limit)
    {
        final int end = done.nextSetBit(missing);
        return end < 0 ? limit : Math.min(limit, end - 1);
    }
}
