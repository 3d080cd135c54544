package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.rings.DeliveryDescriptor;

/**
 * Counts the messages that were evicted before an observer read them, and reports them as one gap before the next
 * delivery. The report waits until half of the ring is free, because a slow observer would otherwise receive mostly
 * gaps.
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

    /** Returns true if the observer has ever missed a message. */
    boolean isAny()
    {
        return isAny;
    }

    /** Writes the pending gap, if any. Returns false if the gap is still pending, in which case delivery must wait. */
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
