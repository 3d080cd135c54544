package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;

/**
 * Records the time from publication to delivery in the latency histogram.
 */
final class DeliveryLatency
{
    private final CycleClock clock;
    private final MessageLog log;
    private final EngineCounters counters;

    DeliveryLatency(final Env env, final MessageLog log)
    {
        clock = env.clock();
        this.log = log;
        counters = env.counters();
    }

    /**
     * Measures the latency from publication to delivery for a message batch, and adds it to the latency histogram. The
     * send time of the packet that carried the batch stands in for the publication time. A batch is therefore measured
     * only if its publisher pushed it directly to this node. Batches that arrived before the client attached are not
     * measured.
     */
    void onDelivered(final int record, final long attachedAt)
    {
        final int others = RecordDescriptor.LOCAL | RecordDescriptor.BY_PULL;
        final int flags = RecordDescriptor.flags(log.buffer(), record);
        if ((flags & (RecordDescriptor.FROM_ORIGIN | others)) == RecordDescriptor.FROM_ORIGIN &&
            log.position(record) >= attachedAt)
        {
            counters.histogram(LatencyDescriptor.PUBLISH_TO_DELIVER).record(
                clock.nowUs() - log.buffer().getLong(record + RecordDescriptor.SENT_AT_OFFSET));
        }
    }
}
