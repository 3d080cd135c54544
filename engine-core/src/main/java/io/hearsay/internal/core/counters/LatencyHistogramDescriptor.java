package io.hearsay.internal.core.counters;

/**
 * Defines the layout and the log-linear buckets of a latency histogram. Fields use native byte order, and values are in
 * microseconds. Each value below 32 has a separate bucket. Above that, each power of two is divided into 16 buckets,
 * which limits the relative error to 1/16. The last bucket also counts values that exceed the range.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                       ID of the histogram                     |
 *  +---------------------------------------------------------------+
 *  |                       number of buckets                       |
 *  +---------------------------------------------------------------+
 *  |            number of negative samples (clock skew)            |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                          largest value                        |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 64                |
 *  +---------------------------------------------------------------+
 *  |     values counted in each bucket, 8 bytes                   ...
 * </pre>
 */
public final class LatencyHistogramDescriptor
{
    public static final int ID_OFFSET = 0;
    public static final int BUCKET_COUNT_OFFSET = ID_OFFSET + Integer.BYTES;
    public static final int NEGATIVE_OFFSET = BUCKET_COUNT_OFFSET + Integer.BYTES;
    public static final int MAX_OFFSET = NEGATIVE_OFFSET + Long.BYTES;
    public static final int COUNTS_OFFSET = 64;

    public static final int BUCKET_COUNT = 480;
    public static final int LENGTH = COUNTS_OFFSET + BUCKET_COUNT * Long.BYTES;
    private static final int SUB_BUCKET_BITS = 4;

    private LatencyHistogramDescriptor()
    {
    }

    public static int bucketOf(final long valueUs)
    {
        final int shift = Math.max(0, Long.SIZE - 1 - Long.numberOfLeadingZeros(valueUs | 1) - SUB_BUCKET_BITS);
        final long bucket = ((long)shift << SUB_BUCKET_BITS) + (valueUs >>> shift);
        return (int)Math.min(bucket, BUCKET_COUNT - 1);
    }

    /**
     * Returns the lowest latency in a histogram bucket. For {@link #BUCKET_COUNT}, returns the end of the last bucket.
     */
    public static long lowestOf(final int bucket)
    {
        final int shift = Math.max(0, (bucket >> SUB_BUCKET_BITS) - 1);
        return (long)(bucket - (shift << SUB_BUCKET_BITS)) << shift;
    }
}
