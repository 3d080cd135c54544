package io.hearsay.internal.core.log;

import java.util.Arrays;

/**
 * A set of sequence numbers, stored as a limited number of disjoint ranges in ascending order. If there are more
 * ranges, the lowest range is discarded.
 */
final class RangeSet
{
    static final long NOTHING = Long.MAX_VALUE;

    private final int maxRanges;
    private long[] firsts = new long[2];
    private long[] lasts = new long[2];
    private int count;
    private long floor;

    RangeSet(final int maxRanges)
    {
        this.maxRanges = maxRanges;
    }

    void clear()
    {
        count = 0;
        floor = 0;
    }

    /** Returns the highest sequence number that has been discarded, or 0 if none has been. */
    long floor()
    {
        return floor;
    }

    /** Adds a range, merging it with overlapping and adjacent ranges. */
    void add(final long first, final long last)
    {
        final int from = indexFrom(first - 1);
        int to = from;
        long joinedFirst = first;
        long joinedLast = last;
        while (to < count && firsts[to] <= last + 1)
        {
            joinedFirst = Math.min(joinedFirst, firsts[to]);
            joinedLast = Math.max(joinedLast, lasts[to]);
            to++;
        }
        replace(from, to);
        firsts[from] = joinedFirst;
        lasts[from] = joinedLast;
        if (count > maxRanges)
        {
            floor = Math.max(floor, lasts[0]);
            count--;
            System.arraycopy(firsts, 1, firsts, 0, count);
            System.arraycopy(lasts, 1, lasts, 0, count);
        }
    }

    /** Returns the lowest element at or after {@code from}, or {@link #NOTHING}. */
    long next(final long from)
    {
        final int at = indexFrom(from);
        return at == count ? NOTHING : Math.max(from, firsts[at]);
    }

    /** Returns the lowest sequence number at or after {@code from} that is not in the set. */
    long nextAbsent(final long from)
    {
        final int at = indexFrom(from);
        return at == count || firsts[at] > from ? from : lasts[at] + 1;
    }

    /** Returns the index of the first range that ends at or after the given sequence number. */
    int indexFrom(final long sequence)
    {
        final int at = Arrays.binarySearch(lasts, 0, count, sequence);
        return at < 0 ? -at - 1 : at;
    }

    /**
     * Collapses the ranges from index {@code from} (inclusive) to {@code to} (exclusive) into the slot at {@code from}.
     */
    private void replace(final int from, final int to)
    {
        final int newCount = count - (to - from) + 1;
        if (newCount > firsts.length)
        {
            firsts = Arrays.copyOf(firsts, Math.min(maxRanges + 1, 2 * newCount));
            lasts = Arrays.copyOf(lasts, firsts.length);
        }
        System.arraycopy(firsts, to, firsts, from + 1, count - to);
        System.arraycopy(lasts, to, lasts, from + 1, count - to);
        count = newCount;
    }
}
