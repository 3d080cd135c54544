package io.hearsay.internal.status;

import io.hearsay.internal.core.counters.LatencyHistogramDescriptor;
import org.agrona.concurrent.AtomicBuffer;

import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.BUCKET_COUNT;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.COUNTS_OFFSET;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.MAX_OFFSET;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.NEGATIVE_OFFSET;

/**
 * An immutable copy of a latency histogram. Values are in microseconds.
 */
public final class LatencySnapshot
{
    /**
     * The maximum sample count per histogram bucket. Larger counts from a corrupt file are clamped so that their sum
     * cannot overflow.
     */
    private static final long MAX_COUNT = Long.MAX_VALUE / BUCKET_COUNT;

    private final long[] counts;
    private final long count;
    private final long negativeCount;
    private final long maxUs;

    private LatencySnapshot(final long[] counts, final long negativeCount, final long maxUs)
    {
        this.counts = counts;
        this.negativeCount = negativeCount;
        this.maxUs = maxUs;
        long sum = 0;
        for (final long each : counts)
        {
            sum += each;
        }
        count = sum;
    }

    public static LatencySnapshot read(final AtomicBuffer buffer)
    {
        final long[] counts = new long[BUCKET_COUNT];
        for (int i = 0; i < BUCKET_COUNT; i++)
        {
            final long value = buffer.getLongVolatile(COUNTS_OFFSET + i * Long.BYTES);
            counts[i] = Math.max(0, Math.min(value, MAX_COUNT));
        }

        return new LatencySnapshot(
            counts,
            Math.max(0, buffer.getLongVolatile(NEGATIVE_OFFSET)),
            Math.max(0, buffer.getLongVolatile(MAX_OFFSET)));
    }

    /**
     * Returns a histogram of the latencies recorded since an earlier snapshot of the same engine. The exact maximum
     * latency in that interval is unknown, so the upper bound of the highest nonempty histogram bucket is used instead.
     */
    public LatencySnapshot since(final LatencySnapshot earlier)
    {
        final long[] differences = new long[BUCKET_COUNT];
        long largestUs = 0;
        for (int i = 0; i < BUCKET_COUNT; i++)
        {
            differences[i] = Math.max(0, counts[i] - earlier.counts[i]);
            if (differences[i] > 0)
            {
                largestUs = endOf(i);
            }
        }

        return new LatencySnapshot(differences, Math.max(0, negativeCount - earlier.negativeCount), largestUs);
    }

    /** Returns the number of latency samples, excluding the negative latencies that clock skew can cause. */
    public long count()
    {
        return count;
    }

    /**
     * Returns the number of latency samples that were negative. A measured latency can be negative if the sender's
     * clock is ahead of the local clock.
     */
    public long negativeCount()
    {
        return negativeCount;
    }

    public long maxUs()
    {
        return maxUs;
    }

    /**
     * Returns the latency at a percentile from 0 to 100. The returned latency is at most 6.25% above the true value,
     * and never exceeds the recorded maximum.
     */
    public long percentileUs(final double percentile)
    {
        final long wanted = Math.max(1, (long)Math.ceil(count * percentile / 100.0));
        long seen = 0;
        for (int i = 0; i < BUCKET_COUNT; i++)
        {
            seen += counts[i];
            if (seen >= wanted)
            {
                return Math.min(endOf(i), maxUs);
            }
        }

        return 0;
    }

    /**
     * Returns the number of latency samples from <code>fromUs</code> (inclusive) to <code>toUs</code> (exclusive). Both
     * values must be boundaries of histogram buckets, such as powers of two.
     */
    public long countBetween(final long fromUs, final long toUs)
    {
        long sum = 0;
        for (int i = 0; i < BUCKET_COUNT; i++)
        {
            final long lowest = LatencyHistogramDescriptor.lowestOf(i);
            sum += lowest >= fromUs && lowest < toUs ? counts[i] : 0;
        }

        return sum;
    }

    private static long endOf(final int bucket)
    {
        return LatencyHistogramDescriptor.lowestOf(bucket + 1) - 1;
    }
}
