package io.hearsay.internal.core.origin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Applies operations to an {@link Origin} and checks it against sets of individual sequences.
 */
final class OriginModel
{
    private final HolePool holes;
    private final Origin origin;
    private final TreeSet<Long> missing = new TreeSet<>();
    private final TreeMap<Long, Long> votes = new TreeMap<>();
    private final int capacity;
    private long base;
    private long highest;
    private long requiredFrom;

    OriginModel(final int capacity, final long base)
    {
        this.capacity = capacity;
        this.base = base;
        requiredFrom = base + 1 + 300;
        highest = base;
        holes = new HolePool(capacity);
        origin = new Origin(3, holes, false);
        origin.init(42, 0, 0);
        origin.begin(base, requiredFrom, base, false, 0);
    }

    void step(final SplittableRandom random, final boolean hasVotes)
    {
        final long first = Math.max(1, origin.window.contiguous() - 20 + random.nextInt(80));
        final long last = first + random.nextInt(1 << random.nextInt(6));
        switch (random.nextInt(8))
        {
            case 0:
                missingUpTo(last);
                break;

            case 1:
                if (random.nextInt(10) == 0)
                {
                    dropHistory();
                }
                break;

            case 2:
                closeFirst();
                break;

            case 3:
            case 4:
                reportUnavailable(first, last, random.nextInt(64));
                break;

            case 5:
                if (random.nextInt(20) == 0)
                {
                    requiredFrom = Math.min(requiredFrom, Math.max(first, base + 1));
                    origin.window.requireFrom(first);
                }
                break;

            default:
                accept(first, last);
                break;
        }
    }

    void free()
    {
        origin.window.freeHoles();
        assertEquals(capacity, holes.freeCount());
        assertNull(origin.window.firstHole());
    }

    void verify(final SplittableRandom random, final boolean isExact)
    {
        assertEquals(base, origin.window.base());
        assertEquals(highest, origin.window.highest());
        assertEquals(missing.isEmpty() ? highest : missing.first() - 1, origin.window.contiguous());
        final boolean isHistoryOpen = missing.contains(base + 1) && base + 1 < requiredFrom;
        assertEquals(isHistoryOpen, origin.window.isHistoryOpen());
        assertEquals(
            isHistoryOpen ? Math.min(origin.window.firstHole().last() + 1, requiredFrom) : base + 1,
            origin.window.begin());
        int count = 0;
        int sequences = 0;
        long before = base;
        for (Hole hole = origin.window.firstHole(); hole != null; hole = hole.next())
        {
            count++;
            assertTrue(hole.first() > before && hole.last() >= hole.first(), "holes in order");
            for (long sequence = hole.first(); sequence <= hole.last(); sequence++)
            {
                sequences++;
                assertTrue(missing.contains(sequence), sequence + " is not missing");
                checkVotes(hole, sequence, isExact);
            }
            before = hole.last();
        }
        assertEquals(missing.size(), sequences);
        assertEquals(missing.size(), origin.window.missingCount());
        assertEquals(capacity, count + holes.freeCount());

        final long from = Math.max(1, base - 10 + random.nextInt(200));
        final Long nextMissing = missing.ceiling(from);
        final long expected = nextMissing == null ? Math.max(from, highest + 1) : nextMissing;
        assertEquals(expected, origin.window.nextMissing(from));
        final long end = origin.window.endOfMissing(expected);
        assertTrue(end >= expected);
        assertTrue(expected > highest ? end == Long.MAX_VALUE :
            missing.subSet(expected, end + 1).size() == end - expected + 1);
    }

    private void checkVotes(final Hole hole, final long sequence, final boolean isExact)
    {
        final int expected = Long.bitCount(votes.getOrDefault(sequence, 0L));
        final int actual = Long.bitCount(hole.unavailableAt());
        assertTrue(isExact ? actual == expected : actual <= expected,
            "unavailable votes for " + sequence + ": " + actual + " instead of " + expected);
    }

    private void accept(final long first, final long last)
    {
        long sequence = Math.max(first, base + 1);
        while (sequence <= last)
        {
            final long stretch = origin.window.classify(sequence, last);
            final long end = sequence + Math.abs(stretch) - 1;
            assertTrue(stretch != 0 && end <= last);
            for (long at = sequence; at <= end; at++)
            {
                assertEquals(at > highest || missing.contains(at), stretch > 0, "new: " + at);
            }
            if (stretch > 0)
            {
                if (!origin.window.canAccept(sequence, end))
                {
                    return;
                }
                origin.accept(sequence, end, 1);
                addMissing(highest + 1, sequence - 1);
                missing.subSet(sequence, end + 1).clear();
                votes.subMap(sequence, end + 1).clear();
                highest = Math.max(highest, end);
            }
            sequence = end + 1;
        }
    }

    private void missingUpTo(final long last)
    {
        final boolean isPossible = holes.freeCount() > 0 || isLastHoleGrowable();
        origin.window.missingUpTo(last, 1, 1);
        if (isPossible && last > highest)
        {
            addMissing(highest + 1, last);
            highest = last;
        }
    }

    private boolean isLastHoleGrowable()
    {
        boolean isGrowable = false;
        for (Hole hole = origin.window.firstHole(); hole != null; hole = hole.next())
        {
            isGrowable = hole.last() == highest && hole.unavailableAt() == 0;
        }

        return isGrowable;
    }

    private void dropHistory()
    {
        if (origin.window.isHistoryOpen())
        {
            final long end = Math.min(requiredFrom - 1, origin.window.firstHole().last());
            missing.headSet(end + 1).clear();
            votes.headMap(end + 1).clear();
            assertEquals(end - base, origin.dropHistory());
            base = end;
        }
    }

    private void closeFirst()
    {
        final Hole hole = origin.window.firstHole();
        if (hole != null)
        {
            missing.subSet(hole.first(), hole.last() + 1).clear();
            votes.subMap(hole.first(), hole.last() + 1).clear();
            origin.close(hole);
        }
    }

    private void reportUnavailable(final long first, final long last, final int bit)
    {
        origin.window.holes().markUnavailable(first, last, bit, false);
        for (final long sequence : missing.subSet(first, last + 1))
        {
            votes.merge(sequence, 1L << bit, (a, b) -> a | b);
        }
    }

    private void addMissing(final long first, final long last)
    {
        for (long sequence = first; sequence <= last; sequence++)
        {
            missing.add(sequence);
        }
    }
}
