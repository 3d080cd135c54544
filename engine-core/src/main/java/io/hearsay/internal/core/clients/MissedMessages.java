package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Counts the messages that were evicted before a slow client read them, and reports the total before its next message.
 * <p>
 * The report is delayed until half of the client's delivery ring is free. Without this delay, a slow client would
 * receive mostly gaps instead of messages.
 */
final class MissedMessages
{
    private static final long NO_ORIGIN = 0;

    private final EngineCounters counters;
    private final DeliveryRing ring;
    private long count;

    MissedMessages(final EngineCounters counters, final DeliveryRing ring)
    {
        this.counters = counters;
        this.ring = ring;
    }

    void add(final long missedCount)
    {
        count += missedCount;
        counters.add(CounterDescriptor.MESSAGES_SKIPPED, missedCount);
    }

    boolean isReported()
    {
        return count == 0;
    }

    /**
     * Reports to the client how many messages were evicted from the log before it could read them. Returns false if the
     * client's delivery ring is too full for the report. No further messages may be delivered until the report is
     * written.
     */
    boolean report()
    {
        if (count > 0 && ring.checkHalfFree() &&
            ring.writeGap(NO_ORIGIN, 1, count, DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER))
        {
            count = 0;
        }

        return count == 0;
    }
}
