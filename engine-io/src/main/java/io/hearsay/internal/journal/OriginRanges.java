package io.hearsay.internal.journal;

import java.util.Arrays;

import io.hearsay.internal.core.spi.MessageJournal.RangeHandler;

/**
 * The sequence numbers received from one origin (publishing node), stored as sorted ranges that neither overlap nor
 * touch. An origin for which only a start position is known has no ranges. Not thread-safe.
 * <p>
 * If there are too many ranges, the two lowest are merged, which marks the missing messages between them as received.
 * The alternative, discarding a range, would allow the messages in that range to be accepted twice.
 */
final class OriginRanges
{
    /** The previous and next entries in the circular LRU list that {@link RangeTable} maintains. */
    private OriginRanges older = this;
    private OriginRanges newer = this;

    final long origin;
    private long[] bounds = new long[2];
    private int count;
    private long start;
    private long lostUpTo;
    private long lastMs;

    OriginRanges(final long origin)
    {
        this.origin = origin;
    }

    /** Returns an upper bound on the time at which the last message was appended, in epoch milliseconds. */
    long lastMs()
    {
        return lastMs;
    }

    void onAppended(final long timeMs)
    {
        lastMs = Math.max(lastMs, timeMs);
    }

    OriginRanges older()
    {
        return older;
    }

    OriginRanges newer()
    {
        return newer;
    }

    /** Adds this entry to the most recently used end of an LRU list. The argument is the list's sentinel node. */
    void link(final OriginRanges sentinel)
    {
        older = sentinel.older;
        newer = sentinel;
        sentinel.older.newer = this;
        sentinel.older = this;
    }

    void unlink()
    {
        older.newer = newer;
        newer.older = older;
    }

    /** Returns true if a start position was recorded for this origin. */
    boolean hasStart()
    {
        return start > 0;
    }

    /** Returns the last sequence number that this node does not need. Requires {@link #hasStart()}. */
    long start()
    {
        return start;
    }

    void start(final long sequence)
    {
        start = sequence;
    }

    int count()
    {
        return count;
    }

    long first(final int index)
    {
        return bounds[2 * index];
    }

    long last(final int index)
    {
        return bounds[2 * index + 1];
    }

    void forEach(final RangeHandler handler)
    {
        for (int i = 0; i < count; i++)
        {
            handler.onRange(origin, first(i), last(i));
        }
    }

    long highest()
    {
        return bounds[2 * count - 1];
    }

    /**
     * Adds a range of sequence numbers, which may overlap existing ranges. If there are then more than
     * <code>maxCount</code> ranges, the two lowest ranges are merged.
     *
     * @return true if <code>maxCount</code> forced a merge.
     */
    boolean add(final long first, final long last, final int maxCount)
    {
        int from = count;
        while (from > 0 && last(from - 1) >= first - 1)
        {
            from--;
        }
        int to = from;
        long lowest = first;
        long highest = last;
        while (to < count && first(to) - 1 <= last)
        {
            lowest = Math.min(lowest, first(to));
            highest = Math.max(highest, last(to));
            to++;
        }

        replace(from, to, lowest, highest);
        if (count <= maxCount)
        {
            return false;
        }

        replace(0, 2, first(0), last(1));
        return true;
    }

    /** Returns the sequence number up to which every hole has been declared lost, or 0. */
    long lostUpTo()
    {
        return lostUpTo;
    }

    /**
     * Records a loss that ends at a sequence number, and merges the lowest ranges until at most {@code maxCount}
     * precede it. A loss that precedes all messages only moves the start position.
     */
    void onLost(final long sequence, final int maxCount)
    {
        if (count == 0)
        {
            start = sequence;
            return;
        }
        lostUpTo = Math.max(lostUpTo, sequence);
        while (count > maxCount && first(maxCount) < sequence)
        {
            replace(0, 2, first(0), last(1));
        }
    }

    private void replace(final int from, final int to, final long first, final long last)
    {
        final int newCount = count - (to - from) + 1;
        if (2 * newCount > bounds.length)
        {
            bounds = Arrays.copyOf(bounds, 2 * bounds.length);
        }
        System.arraycopy(bounds, 2 * to, bounds, 2 * (from + 1), 2 * (count - to));
        bounds[2 * from] = first;
        bounds[2 * from + 1] = last;
        count = newCount;
    }

    /** Returns how many sequence numbers in the given inclusive range are in this set. */
    long countWithin(final long first, final long last)
    {
        long sum = 0;
        for (int i = count - 1; i >= 0 && last(i) >= first; i--)
        {
            final long overlap = Math.min(last, last(i)) - Math.max(first, first(i)) + 1;
            sum += Math.max(0, overlap);
        }

        return sum;
    }

    /**
     * Returns the highest sequence number in this set that is not in the other set, or 0 if there is none. A null
     * argument is treated as an empty set.
     */
    long highestNotIn(final OriginRanges others)
    {
        for (int i = count - 1; i >= 0; i--)
        {
            long candidate = last(i);
            for (int j = others == null ? -1 : others.count - 1; j >= 0 && others.last(j) >= candidate; j--)
            {
                if (others.first(j) <= candidate)
                {
                    candidate = others.first(j) - 1;
                }
            }
            if (candidate >= first(i))
            {
                return candidate;
            }
        }

        return 0;
    }
}
