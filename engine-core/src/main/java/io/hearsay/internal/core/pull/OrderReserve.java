package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Hole;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * Reserves log space for missing messages while any client uses ordered delivery. Messages that arrive out of order
 * stay in the log until the missing earlier message arrives. Without a reserve, they could fill the log and leave no
 * space for that message.
 * <p>
 * A quarter of the log is reserved for messages that unblock ordered delivery. In addition, once the full log has
 * rejected a message, further messages of the same origin are accepted only in sequence order. This avoids creating
 * more missing ranges. The restriction is lifted if no live peer advertises the missing message in time.
 */
public final class OrderReserve
{
    /**
     * Returned by {@link #reserveForOutOfOrder} if the messages must be rejected regardless of the free space in the
     * log.
     */
    public static final int UNREACHABLE = Integer.MAX_VALUE;

    private static final long MAX_RESERVES = 3;
    private static final int MEAN_SHARE = 8;

    private final CycleClock clock;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageStore store;
    private final MessageLog log;
    private final OriginTable origins;
    private final AdvertisedRanges advertisedRanges;
    private final long ackTimeoutNs;
    private final long gapStepNs;
    private int orderedCount;
    private long meanLength;

    public OrderReserve(
        final CycleClock clock,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final Settings settings,
        final AdvertisedRanges advertisedRanges)
    {
        this.clock = clock;
        this.topology = topology;
        this.rtt = rtt;
        this.store = store;
        this.log = store.log();
        this.origins = store.origins();
        this.advertisedRanges = advertisedRanges;
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    public void onAttached()
    {
        orderedCount++;
    }

    public void onDetached()
    {
        orderedCount--;
    }

    /** Returns the number of log bytes that are currently reserved for messages that unblock ordered delivery. */
    public int length()
    {
        return orderedCount > 0 && origins.holes().waitingCount() > 0 ? log.reserveLength() : 0;
    }

    /** Returns the number of log bytes that must remain free after accepting an origin's next in-order message. */
    public int reserveForNext(final Origin origin)
    {
        return origin.window.isWaiting() ? 0 : length();
    }

    /**
     * Returns the number of log bytes that must remain free after accepting out-of-order messages, so that the missing
     * earlier messages will still fit. The amount is a quarter of the log plus the estimated size of the missing
     * messages, capped at three quarters of the log.
     * <p>
     * After a restart, the backlog of missing messages may exceed that cap. Out-of-order messages must then be
     * rejected, because they would occupy the log until the whole backlog had been delivered.
     *
     * @param entriesLength the length of the received messages, used to estimate the length of the missing messages.
     * @return the length in bytes, or {@link #UNREACHABLE} if the messages must be rejected.
     */
    public int reserveForOutOfOrder(final Origin origin, final long first, final int count, final int entriesLength)
    {
        if (!isOrdered(origin))
        {
            return 0;
        }

        final int reserveLength = log.reserveLength();
        final long missing = origin.window.missingCount() + Math.max(0, first - 1 - origin.window.highest());
        meanLength += (entriesLength / count - meanLength) / MEAN_SHARE;
        final long recordLength = meanLength + RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        final long length = reserveLength + missing * recordLength;
        if (isUnobtainable(origin))
        {
            return reserveLength;
        }

        return length > MAX_RESERVES * reserveLength && origin.restoredEnd() > 0 ?
            UNREACHABLE : (int)Math.min(MAX_RESERVES * reserveLength, length);
    }

    /**
     * Returns true if out-of-order messages of an origin must be rejected. This restriction applies after a message of
     * the origin did not fit into the log, for as long as that message is missing and can still be recovered.
     */
    public boolean isInOrderOnly(final Origin origin)
    {
        return isOrdered(origin) && origin.window.hasRejected() && !isUnobtainable(origin);
    }

    /** Records that the full log rejected a range of messages, and marks all earlier unreceived messages as missing. */
    public void onRejected(final Origin origin, final long first, final long last)
    {
        if (isOrdered(origin))
        {
            origin.window.missingUpTo(first - 1, clock.nowNs(), gapStepNs);
            origin.window.onRejected(first, last, clock.nowNs());
            store.onReserved();
        }
    }

    /**
     * Handles a pull request that was postponed because the log is full. If a peer has the origin's next in-order
     * message, restarts the timeout for declaring that message lost.
     */
    void onRequestDeferred(final Origin origin)
    {
        final long next = origin.window.contiguous() + 1;
        if (isOrdered(origin) && advertisedRanges.isAvailable(origin, next))
        {
            origin.window.onRejected(next, next, clock.nowNs());
        }
    }

    /**
     * Returns true if an origin's next in-order message appears to be unobtainable. Two conditions must hold. First,
     * the message cannot be requested from any live peer. Second, an advertisement is overdue: either the wait for it
     * has timed out, or peers already advertise later messages.
     */
    public boolean isUnobtainable(final Origin origin)
    {
        final Hole hole = origin.window.firstHole();
        final boolean isAdvertisementOverdue = hole == null ? advertisedRanges.isAnyRequestable(origin) :
            clock.nowNs() - hole.sinceNs() >=
                Formulas.advertisementTimeoutNs(topology.rounds(), rtt.syncIntervalNs(), ackTimeoutNs);
        return isAdvertisementOverdue && !advertisedRanges.isAvailable(origin, origin.window.contiguous() + 1);
    }

    /** Returns true if the log would currently accept only the next in-order message of an origin. */
    boolean acceptsOnlyNext(final Origin origin)
    {
        return isInOrderOnly(origin) || isOrdered(origin) && origin.window.firstHole() != null &&
            !log.hasCapacity(MessageLog.MAX_RECORD_LENGTH, log.reserveLength());
    }

    /**
     * Returns true if log space must be reserved for an origin's missing messages. This is the case if any client uses
     * ordered delivery, except while messages from before this node joined are still being recovered.
     */
    private boolean isOrdered(final Origin origin)
    {
        return orderedCount > 0 && !origin.window.isHistoryOpen();
    }
}
