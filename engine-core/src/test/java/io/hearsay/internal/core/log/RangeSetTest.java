package io.hearsay.internal.core.log;

import java.util.TreeSet;

import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RangeSetTest
{
    private static final int SPAN = 400;
    private static final int MAX_RANGES = 64;

    @Test
    void shouldBehaveLikeASet()
    {
        Seeded.run(20, (random) ->
        {
            final RangeSet ranges = new RangeSet(MAX_RANGES);
            final TreeSet<Long> model = new TreeSet<>();
            for (int i = 0; i < 300; i++)
            {
                final long first = 1 + random.nextInt(SPAN);
                final long last = first + random.nextInt(1 + random.nextInt(6));
                ranges.add(first, last);
                for (long sequence = first; sequence <= last; sequence++)
                {
                    model.add(sequence);
                }
                verify(ranges, model, 1 + random.nextInt(SPAN + 10));
            }
        });
    }

    @Test
    void shouldEvictLowestRangeWhenFull()
    {
        final RangeSet ranges = new RangeSet(MAX_RANGES);
        for (int i = 0; i < MAX_RANGES; i++)
        {
            ranges.add(10 * i + 10, 10 * i + 12);
        }
        assertEquals(0, ranges.floor());
        assertEquals(10, ranges.next(1));

        ranges.add(5, 6);
        assertEquals(6, ranges.floor());
        assertEquals(10, ranges.next(1));

        ranges.add(100_000, 100_000);
        assertEquals(12, ranges.floor());
        assertEquals(20, ranges.next(1));
        ranges.clear();
        assertEquals(0, ranges.floor());
        assertEquals(RangeSet.NOTHING, ranges.next(1));
    }

    private static void verify(final RangeSet ranges, final TreeSet<Long> model, final long from)
    {
        final Long expected = model.ceiling(Math.max(from, ranges.floor() + 1));
        final long actual = ranges.next(Math.max(from, ranges.floor() + 1));
        assertEquals(expected == null ? RangeSet.NOTHING : expected, actual);
        if (expected != null)
        {
            final long end = ranges.nextAbsent(actual) - 1;
            assertTrue(end >= actual && !model.contains(end + 1));
            assertEquals(end - actual + 1, model.subSet(actual, end + 1).size());
        }
    }
}
