package io.hearsay.internal.core.origin;

import java.util.Arrays;

/**
 * Tracks which of one publisher's messages are in neither the in-memory log nor the on-disk journal. These messages
 * were declared lost, or arrived while the journal was full.
 * <p>
 * Up to {@link #MAX_RANGES} disjoint ranges of sequence numbers are stored in ascending order. If there are more
 * ranges, the lowest range is discarded. {@link #floor()} returns the highest sequence number discarded in this way.
 */
final class LostRanges
{
    static final int MAX_RANGES = 64;
    static final long NOTHING = Long.MAX_VALUE;

    private long[] firsts = new long[2];
    private long[] lasts = new long[2];
    private int count;
    private long floor;

    void clear()
    {
        count = 0;
        floor = 0;
    }

    /**
     * Returns the highest sequence number that has been evicted from this set of lost messages, or 0 if none has been
     * evicted. The set evicts its lowest range whenever it exceeds {@link #MAX_RANGES} ranges.
     */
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
        if (count > MAX_RANGES)
        {
            floor = Math.max(floor, lasts[0]);
            count--;
            System.arraycopy(firsts, 1, firsts, 0, count);
            System.arraycopy(lasts, 1, lasts, 0, count);
        }
    }

    /** Returns the lowest sequence number of a lost message at or after <code>from</code>, or {@link #NOTHING}. */
    long next(final long from)
    {
        final int at = indexFrom(from);
        return at == count ? NOTHING : Math.max(from, firsts[at]);
    }

    /** Returns the last sequence number of the range of lost messages that contains the given sequence number. */
    long end(final long lost)
    {
        return lasts[indexFrom(lost)];
    }

    /** Returns the index of the first range that ends at or after the given sequence number. */
    private int indexFrom(final long sequence)
    {
        final int at = Arrays.binarySearch(lasts, 0, count, sequence);
        return at < 0 ? -at - 1 : at;
    }

    /**
     * Collapses the ranges at indexes <code>from</code> (inclusive) to <code>to</code> (exclusive) into one array slot,
     * shifting the later ranges. The caller must then fill the slot at <code>from</code>.
     */
    private void replace(final int from, final int to)
    {
        final int newCount = count - (to - from) + 1;
        if (newCount > firsts.length)
        {
            firsts = Arrays.copyOf(firsts, Math.min(MAX_RANGES + 1, 2 * newCount));
            lasts = Arrays.copyOf(lasts, firsts.length);
        }
        System.arraycopy(firsts, to, firsts, from + 1, count - to);
        System.arraycopy(lasts, to, lasts, from + 1, count - to);
        count = newCount;
    }
}
