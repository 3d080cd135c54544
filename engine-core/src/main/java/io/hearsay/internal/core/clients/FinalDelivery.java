package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.spi.Warning;

/**
 * Tracks a client that keeps receiving messages while its engine shuts down. A restarted engine resumes after the
 * messages in its journal, so a client that stopped receiving earlier than the journal would miss the difference.
 */
final class FinalDelivery
{
    /** A client with unread messages that makes no progress for this long no longer delays the shutdown. */
    private static final long STALL_TIMEOUT_NS = 500 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final Delivery delivery;
    private final DeliveryRing ring;
    private long progressNs;

    FinalDelivery(final CycleClock clock, final Delivery delivery, final DeliveryRing ring)
    {
        this.clock = clock;
        this.delivery = delivery;
        this.ring = ring;
        progressNs = clock.nowNs();
    }

    boolean hasBacklog()
    {
        return !delivery.isIdle();
    }

    /** Records the client's progress, and returns false once the client has stalled. */
    boolean onCycle()
    {
        if (!hasBacklog() || !ring.isBlocked())
        {
            progressNs = clock.nowNs();
        }
        return clock.nowNs() - progressNs < STALL_TIMEOUT_NS;
    }

    /** Reports the messages that the client will not receive, and returns true if there are any. */
    boolean reportBacklog(final Conditions conditions)
    {
        if (hasBacklog())
        {
            conditions.onError(new Warning(Warning.Code.CLOSED_UNDELIVERED,
                "The engine is closing before a client has read all " +
                "messages. The journal does not deliver them again after a restart, so replay it to read them."));
        }
        return hasBacklog();
    }
}
