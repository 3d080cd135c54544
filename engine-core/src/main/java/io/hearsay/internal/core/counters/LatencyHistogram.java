package io.hearsay.internal.core.counters;

import io.hearsay.internal.core.wire.Unchecked;
import org.agrona.concurrent.AtomicBuffer;

import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.BUCKET_COUNT;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.BUCKET_COUNT_OFFSET;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.COUNTS_OFFSET;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.ID_OFFSET;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.MAX_OFFSET;
import static io.hearsay.internal.core.counters.LatencyHistogramDescriptor.NEGATIVE_OFFSET;

/**
 * Records latencies in a shared-memory histogram without allocating. {@link LatencyHistogramDescriptor} defines the
 * layout and the buckets.
 */
public final class LatencyHistogram
{
    /**
     * The tolerance for negative latency measurements, in microseconds. A latency between <code>-TOLERANCE_US</code>
     * and 0 is recorded as 0. A lower latency is counted as clock skew.
     */
    public static final long TOLERANCE_US = 1_000;

    private final AtomicBuffer buffer;
    private long maxUs;

    LatencyHistogram(final AtomicBuffer buffer, final LatencyDescriptor descriptor)
    {
        this.buffer = buffer;
        buffer.putInt(ID_OFFSET, descriptor.id());
        buffer.putIntRelease(BUCKET_COUNT_OFFSET, BUCKET_COUNT);
    }

    /**
     * Records a latency, computed as receive time minus send time. The receive time is read at the start of the duty
     * cycle, so it can be slightly earlier than the send time. Such slightly negative latencies are recorded as 0.
     */
    public void record(final long differenceUs)
    {
        if (differenceUs < -TOLERANCE_US)
        {
            increment(NEGATIVE_OFFSET);
            return;
        }

        final long valueUs = Math.max(0, differenceUs);
        if (valueUs > maxUs)
        {
            // Update the maximum first, so that readers never see a sample that exceeds the maximum.
            maxUs = valueUs;
            Unchecked.putLongRelease(buffer, MAX_OFFSET, valueUs);
        }
        increment(COUNTS_OFFSET + LatencyHistogramDescriptor.bucketOf(valueUs) * Long.BYTES);
    }

    private void increment(final int offset)
    {
        Unchecked.putLongRelease(buffer, offset, Unchecked.getLong(buffer, offset) + 1);
    }
}
