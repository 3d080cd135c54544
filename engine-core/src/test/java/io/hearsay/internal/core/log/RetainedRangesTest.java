package io.hearsay.internal.core.log;

import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.SplittableRandom;

import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RetainedRangesTest
{
    private static final int SPAN = 900;

    private final RetainedIndex index = new RetainedIndex(4_096);
    private final BitSet retained = new BitSet();
    private final BitSet stored = new BitSet();
    private boolean isJournaled;
    private RetainedRanges ranges = new RetainedRanges(index, null);
    private Origin origin = new Origin(0, index, false);
    private long storedFrom = 1;
    private final ArrayDeque<long[]> log = new ArrayDeque<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFindMessagesInLogAndJournal(final boolean withJournal)
    {
        Seeded.run(20, (random) ->
        {
            final RetainedRangesTest test = new RetainedRangesTest();
            if (withJournal)
            {
                test.addJournal();
            }
            test.origin.init(7, 0);
            test.origin.window.start(100);
            for (int i = 0; i < 600; i++)
            {
                test.step(random);
                test.verify(random);
            }
        });
    }

    private void addJournal()
    {
        isJournaled = true;
        origin = new Origin(0, index, true);
        ranges = new RetainedRanges(index, new AcceptingJournal()
        {
            @Override
            public long storedFrom(final long id)
            {
                return stored.nextSetBit((int)storedFrom) < 0 ? Long.MAX_VALUE : storedFrom;
            }
        });
    }

    private void step(final SplittableRandom random)
    {
        if (random.nextInt(100) == 0)
        {
            // Simulate journal retention deleting old messages.
            storedFrom = Math.max(storedFrom, origin.window.base() + random.nextInt(SPAN));
        }
        switch (random.nextInt(8))
        {
            case 0:
                if (origin.window.hasHoles())
                {
                    origin.window.release(origin.window.released() + 1, origin.window.contiguous());
                    origin.skipTo(origin.window.endOfHole(origin.window.contiguous() + 1, origin.window.highest()));
                }
                break;

            case 1:
            case 2:
                evict(random.nextInt(6) > 0);
                break;

            default:
                final long from = Math.max(origin.window.base() + 1, origin.window.highest() - random.nextInt(SPAN));
                final long first = random.nextInt(3) == 0 ?
                    origin.window.highest() + 1 + random.nextInt(3) : origin.window.nextMissing(from);
                final long end = origin.window.endOfHole(first, first + random.nextInt(80));
                accept(first, end);
                break;
        }
    }

    private void verify(final SplittableRandom random)
    {
        final long from = 1 + random.nextLong(origin.window.highest());
        final long to = from + random.nextInt(SPAN);
        final BitSet available = available();
        final int next = available.nextSetBit((int)from);
        assertEquals(next >= 0 ? next : origin.window.highest() + 1, ranges.next(origin, from));

        int end = (int)from - 1;
        while (end < to && available.get(end + 1) && !retained.get(end + 1))
        {
            end++;
        }
        assertEquals(end, ranges.endOfStored(origin, from, to));
    }

    /** Returns the sequences in the log, plus the journaled sequences above the retention and lost-range floors. */
    private BitSet available()
    {
        final BitSet available = new BitSet();
        if (isJournaled)
        {
            available.or(stored);
            available.clear(0, (int)Math.max(storedFrom, origin.unstored().floor() + 1));
        }
        available.or(retained);

        return available;
    }

    private void accept(final long first, final long last)
    {
        final int count = (int)(last - first + 1);
        index.put(0, first, count, 8);
        origin.accept(first, count, 0);
        log.add(new long[]{first, last});
        retained.set((int)first, (int)last + 1);
    }

    private void evict(final boolean isStored)
    {
        final long[] batch = log.poll();
        if (batch != null && batch[1] > origin.window.contiguous())
        {
            log.add(batch); // The log retains messages that follow a hole.
        }
        else if (batch != null)
        {
            final int count = (int)(batch[1] - batch[0] + 1);
            index.remove(0, batch[0], count);
            origin.evicted(index, batch[0], count);
            if (isStored)
            {
                stored.set((int)batch[0], (int)batch[1] + 1);
            }
            else
            {
                origin.onUnstored(batch[0], batch[1]);
            }
            retained.clear((int)batch[0], (int)batch[1] + 1);
        }
    }
}
