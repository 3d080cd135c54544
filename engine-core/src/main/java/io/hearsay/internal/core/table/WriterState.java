package io.hearsay.internal.core.table;

import java.util.Arrays;

/** One writer's element of a {@link VersionVector}, and the replica's statistics about that writer's entries. */
final class WriterState
{
    private final long id;

    /** The first and last counters of disjoint, non-adjacent ranges, in ascending order. */
    private long[] bounds = new long[2];
    private int rangeCount;
    private long digest;
    private long activeUs;
    private long evictedCounter;
    private int valueCount;
    private int ephemeralCount;
    private long highestEphemeral;
    private boolean isPresent;
    private long absentSinceUs;

    WriterState(final long id, final long activeUs)
    {
        this.id = id;
        this.activeUs = activeUs;
    }

    long id()
    {
        return id;
    }

    int rangeCount()
    {
        return rangeCount;
    }

    long first(final int range)
    {
        return bounds[2 * range];
    }

    long last(final int range)
    {
        return bounds[2 * range + 1];
    }

    long highest()
    {
        return rangeCount == 0 ? 0 : last(rangeCount - 1);
    }

    /** Returns the sum of the digests of the ranges. */
    long digest()
    {
        return digest;
    }

    boolean covers(final long counter)
    {
        final int range = firstRangeFrom(counter);
        return range < rangeCount && first(range) <= counter;
    }

    /** Returns true if adding the given counters would not increase the number of ranges. */
    boolean adjoins(final long first, final long last)
    {
        final int range = firstRangeFrom(first - 1);
        return range < rangeCount && first(range) <= last + 1;
    }

    /** Adds an inclusive range of counters, and merges it with overlapping and adjacent ranges. */
    void add(final long first, final long last)
    {
        final int from = firstRangeFrom(first - 1);
        long mergedFirst = first;
        long mergedLast = last;
        int to = from;
        for (; to < rangeCount && first(to) <= last + 1; to++)
        {
            mergedFirst = Math.min(mergedFirst, first(to));
            mergedLast = Math.max(mergedLast, last(to));
            digest -= digest(first(to), last(to));
        }
        if (to != from + 1)
        {
            final int newCount = rangeCount - (to - from) + 1;
            final boolean isResized = 2 * newCount > bounds.length || bounds.length > 64 * newCount;
            final long[] target = isResized ? Arrays.copyOf(bounds, 4 * newCount) : bounds;
            System.arraycopy(bounds, 2 * to, target, 2 * from + 2, 2 * (rangeCount - to));
            bounds = target;
            rangeCount = newCount;
        }
        bounds[2 * from] = mergedFirst;
        bounds[2 * from + 1] = mergedLast;
        digest += digest(mergedFirst, mergedLast);
    }

    void clearRanges()
    {
        rangeCount = 0;
        digest = 0;
    }

    private long digest(final long first, final long last)
    {
        return EntryFlyweight.mix(EntryFlyweight.mix(EntryFlyweight.mix(id) + first) + last);
    }

    /** Returns the index of the first range that ends at or after a counter. */
    private int firstRangeFrom(final long counter)
    {
        int low = 0;
        int high = rangeCount;
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (last(middle) < counter)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the table time at which the writer last had a value or gained a counter. */
    long activeUs(final long nowUs)
    {
        return valueCount > 0 ? nowUs : activeUs;
    }

    void onActive(final long timeUs)
    {
        activeUs = Math.max(activeUs, timeUs);
    }

    boolean hasValues()
    {
        return valueCount > 0;
    }

    /** Counts a value that was stored (+1) or has ceased to be current (-1). */
    void countValue(final int change, final long counter, final boolean isEphemeral)
    {
        valueCount += change;
        if (isEphemeral)
        {
            ephemeralCount += change;
            highestEphemeral = Math.max(highestEphemeral, counter);
        }
    }

    boolean hasEphemeralValues()
    {
        return ephemeralCount > 0;
    }

    int ephemeralCount()
    {
        return ephemeralCount;
    }

    /** Returns the counter up to which a node has discarded the ephemeral entries because the writer was absent. */
    long evictedCounter()
    {
        return evictedCounter;
    }

    /** Raises the evicted counter, and returns true if it has changed. */
    boolean evictUpTo(final long counter)
    {
        final boolean isRaised = counter > evictedCounter;
        evictedCounter = Math.max(evictedCounter, counter);
        return isRaised;
    }

    /** Marks all known ephemeral entries as evicted, and returns true if some of them were not marked before. */
    boolean evictAll()
    {
        return evictUpTo(highestEphemeral);
    }

    /** Returns true if the writer's ephemeral entries are visible. Only maintained while there are such entries. */
    boolean isPresent()
    {
        return isPresent;
    }

    long absentSinceUs()
    {
        return absentSinceUs;
    }

    void presence(final boolean value, final long nowUs)
    {
        isPresent = value;
        absentSinceUs = nowUs;
    }
}
