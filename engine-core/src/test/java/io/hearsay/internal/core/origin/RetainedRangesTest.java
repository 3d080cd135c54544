package io.hearsay.internal.core.origin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RetainedRangesTest
{
    private static final int MAX = 40;
    private static final int SPAN = 900;

    private final HolePool holes = new HolePool(100_000);
    private final RetainedIndex index = new RetainedIndex(4_096);
    private final BitSet retained = new BitSet();
    private final BitSet stored = new BitSet();
    private boolean isJournaled;
    private RetainedRanges ranges = new RetainedRanges(index, null);
    private Origin origin = new Origin(0, holes, false);
    private long storedFrom = 1;
    private final ArrayDeque<long[]> log = new ArrayDeque<>();
    private final long[] firsts = new long[MAX];
    private final long[] lasts = new long[MAX];

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldListNewestRetainedRanges(final boolean withJournal)
    {
        Seeded.run(20, (random) ->
        {
            final RetainedRangesTest test = new RetainedRangesTest();
            if (withJournal)
            {
                test.addJournal();
            }
            test.origin.init(7, 0, 0);
            test.origin.begin(100, 100 + random.nextInt(100), 100, false, 0);
            for (int i = 0; i < 600; i++)
            {
                test.step(random);
                test.verify(random);
            }
        });
    }

    @Test
    void shouldMergeContiguousRangesAboveTheFloor()
    {
        origin.init(7, 0, 0);
        accept(1, 1);
        for (int first = 3; first < 100_000; first += 1_000)
        {
            accept(first, first + 999);
        }
        assertEquals(MAX - 1, ranges.newest(origin, 1, MAX, firsts, lasts));
        assertEquals(3, firsts[MAX - 1]);
        assertEquals(origin.window.highest(), lasts[MAX - 1]);
        assertEquals(origin.window.highest(), ranges.endOfRange(origin, 3));
    }

    @Test
    void shouldRaiseFloorOverSkippedLostAndEvictedMessages()
    {
        origin.begin(40, 51, 59, false, 0);
        assertEquals(40, origin.retainedFloor());
        accept(60, 70);
        assertEquals(10, origin.dropHistory());
        assertEquals(50, origin.retainedFloor());
        origin.close(origin.window.firstHole());
        assertEquals(59, origin.retainedFloor(), "lost messages raise the floor");
        evict(true);
        assertEquals(70, origin.retainedFloor());
    }

    private void addJournal()
    {
        isJournaled = true;
        origin = new Origin(0, holes, true);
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
                if (origin.window.firstHole() != null)
                {
                    origin.close(origin.window.firstHole());
                }
                break;

            case 1:
            case 2:
                evict(random.nextInt(6) > 0);
                break;

            case 3:
                if (origin.window.isHistoryOpen())
                {
                    origin.dropHistory();
                }
                break;

            default:
                final long from = Math.max(origin.window.base() + 1, origin.window.highest() - random.nextInt(SPAN));
                final long first = random.nextInt(3) == 0 ?
                    origin.window.highest() + 1 + random.nextInt(3) : origin.window.nextMissing(from);
                final long end = Math.min(origin.window.endOfMissing(first), first + random.nextInt(80));
                accept(first, end);
                break;
        }
    }

    private void verify(final SplittableRandom random)
    {
        final long above = origin.window.base() + random.nextInt(SPAN);
        final List<Long> expected = new ArrayList<>();
        final BitSet available = available();
        int end;
        for (int first = available.nextSetBit((int)above + 1); first >= 0; first = available.nextSetBit(end))
        {
            end = available.nextClearBit(first);
            expected.add((long)first);
            expected.add((long)end - 1);
        }

        final int max = 1 + random.nextInt(MAX);
        final int from = ranges.newest(origin, above, max, firsts, lasts);
        final List<Long> actual = new ArrayList<>();
        for (int i = from; i < max; i++)
        {
            actual.add(firsts[i]);
            actual.add(lasts[i]);
        }
        assertEquals(expected.subList(Math.max(0, expected.size() - 2 * max), expected.size()), actual);
        if (!expected.isEmpty())
        {
            assertEquals(expected.get(1), ranges.endOfRange(origin, expected.get(0)));
        }
        verifyLookups(available, above, above + random.nextInt(SPAN));
    }

    private void verifyLookups(final BitSet available, final long from, final long to)
    {
        final int next = available.nextSetBit((int)from);
        final boolean isAny = next >= 0 && next <= to;
        assertEquals(isAny ? next : to + 1, ranges.next(origin, from, to));
        assertEquals(isAny, ranges.hasAny(origin, from, to));
        assertEquals(
            available.isEmpty() ? origin.window.highest() + 1 : available.nextSetBit(0), ranges.lowest(origin));
        assertEquals(!available.isEmpty(), ranges.hasAny(origin));
        if (isAny && !retained.get(next))
        {
            int end = next;
            while (end < to && available.get(end + 1) && !retained.get(end + 1))
            {
                end++;
            }
            assertEquals(end, ranges.endOfStored(origin, next, to));
        }
        else if (!available.get((int)from))
        {
            assertEquals(from - 1, ranges.endOfStored(origin, from, to));
        }
    }

    /** Returns the sequences in the log, plus the journaled sequences above the retention and lost-range floors. */
    private BitSet available()
    {
        final BitSet available = new BitSet();
        if (isJournaled)
        {
            available.or(stored);
            available.clear(0, (int)Math.max(storedFrom, origin.lostFloor() + 1));
        }
        available.or(retained);

        return available;
    }

    private void accept(final long first, final long last)
    {
        final int count = (int)(last - first + 1);
        origin.accept(first, last, 0);
        index.put(0, first, count, 8);
        origin.retained(first, count);
        log.add(new long[]{first, last});
        retained.set((int)first, (int)last + 1);
    }

    private void evict(final boolean isStored)
    {
        final long[] batch = log.poll();
        if (batch != null)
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
                origin.lost(batch[0], batch[1]);
            }
            retained.clear((int)batch[0], (int)batch[1] + 1);
        }
    }
}
