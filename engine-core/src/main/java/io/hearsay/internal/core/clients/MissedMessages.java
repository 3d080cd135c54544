package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Messages that left the log before an observer read them. They are reported as one gap before the next delivery, once
 * half of the ring is free: otherwise a slow reader would get gaps and hardly any message in between.
 */
final class MissedMessages
{
    private static final long NO_ORIGIN = 0;

    private final EngineCounters counters;
    private final DeliveryRing ring;
    private long count;
    private boolean isAny;

    MissedMessages(final EngineCounters counters, final DeliveryRing ring)
    {
        this.counters = counters;
        this.ring = ring;
    }

    void add(final long missedCount)
    {
        count += missedCount;
        isAny = true;
        counters.add(CounterDescriptor.OBSERVERS_MISSED, missedCount);
    }

    /** Whether any message was ever missed. */
    boolean isAny()
    {
        return isAny;
    }

    /** Reports missed messages. Returns false if the ring has no room for that, so that nothing else may be written. */
    boolean report()
    {
        if (count > 0 && ring.isHalfFree() &&
            ring.writeGap(NO_ORIGIN, 1, count, DeliveryDescriptor.GAP_CAUSE_SLOW_CONSUMER))
        {
            count = 0;
        }

        return count == 0;
    }
}
