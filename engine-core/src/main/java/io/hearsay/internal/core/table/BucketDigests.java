package io.hearsay.internal.core.table;

/**
 * Maintains the sums of the digests of a replica's values, which nodes compare to find differences. The most
 * significant bits of a value's digest select its bucket. Tombstones do not count, because nodes purge them at
 * different times.
 */
final class BucketDigests
{
    static final int MAX_BITS = 12;

    /** Smaller tables use fewer buckets, so that the digests are shorter than the keys that they stand for. */
    private static final int MIN_VALUES_PER_BUCKET = 8;

    /** Allocated with the first value. */
    private long[] sums;
    private long total;
    private int valueCount;

    static int bucket(final long digest, final int bits)
    {
        return (int)(digest >>> Long.SIZE - MAX_BITS) >>> MAX_BITS - bits;
    }

    /** Adds (+1) or removes (-1) the digest of a value. */
    void update(final long digest, final int change)
    {
        if (sums == null)
        {
            sums = new long[1 << MAX_BITS];
        }
        sums[bucket(digest, MAX_BITS)] += change * digest;
        total += change * digest;
        valueCount += change;
    }

    long total()
    {
        return total;
    }

    int valueCount()
    {
        return valueCount;
    }

    int preferredBits()
    {
        return Math.min(MAX_BITS, Integer.numberOfTrailingZeros(
            Integer.highestOneBit(Math.max(1, valueCount / MIN_VALUES_PER_BUCKET))));
    }

    long sum(final int bucket, final int bits)
    {
        long sum = 0;
        for (int i = bucket << MAX_BITS - bits; sums != null && i < bucket + 1 << MAX_BITS - bits; i++)
        {
            sum += sums[i];
        }
        return sum;
    }
}
