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
 * Reserves log space for missing messages while any client uses ordered delivery. A message that arrives out of order
 * stays in the log until all earlier messages have arrived. Without a reserve, waiting messages could fill the log and
 * leave no space for the missing messages.
 * <p>
 * The reserve is a quarter of the log. A second rule avoids further missing ranges: after the full log has rejected a
 * message, that publisher's messages are accepted only in sequence number order. This rule is lifted if the publisher's
 * next message appears to be {@linkplain #isUnobtainable unobtainable}.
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

    /**
     * Returns the number of log bytes currently reserved for missing messages, which must arrive before later messages
     * can be delivered in order.
     */
    public int length()
    {
        return orderedCount > 0 && origins.holes().waitingCount() > 0 ? log.reserveLength() : 0;
    }

    /**
     * Returns the number of log bytes that an origin's next in-order message must leave free. This space is reserved
     * for missing messages that block ordered delivery. Returns 0 if the message is itself one of those missing
     * messages.
     */
    public int reserveForNext(final Origin origin)
    {
        return origin.window.isWaiting() ? 0 : length();
    }

    /**
     * Returns the number of log bytes that out-of-order messages must leave free, so that the missing earlier messages
     * will still fit. This reserve is a quarter of the log plus the estimated size of the missing messages. It is
     * capped at three quarters of the log.
     * <p>
     * A restarted node may be missing more messages than the reserve can hold. It then rejects out-of-order messages,
     * because they would occupy the log until all missing messages had been delivered.
     *
     * @param entriesLength the length of the received messages, used to estimate the length of the missing messages.
     * @return the reserve in bytes, or {@link #UNREACHABLE} if the out-of-order messages must be rejected.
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
     * Returns true if this node currently accepts a publisher's messages only in order. The restriction starts when one
     * of the publisher's messages is rejected because the log is full. It ends when that message is no longer missing
     * or cannot be recovered.
     */
    public boolean isInOrderOnly(final Origin origin)
    {
        return isOrdered(origin) && origin.window.hasRejected() && !isUnobtainable(origin);
    }

    /**
     * Records that a range of messages was rejected because the log is full. Any earlier messages from the same
     * publisher that have not arrived are marked as missing.
     */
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
     * Handles a pull request that this node postponed because its log is full. If a peer advertises the next message
     * that ordered delivery needs, restarts the timeout for declaring that message lost.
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
     * Returns true if no live peer can supply an origin's next in-order message, and this node has stopped expecting a
     * peer to advertise it. If a later message has already arrived, the node waits for an advertisement until a timeout
     * expires. If no later message has arrived, the node waits only until peers advertise later messages.
     */
    public boolean isUnobtainable(final Origin origin)
    {
        final Hole hole = origin.window.firstHole();
        final boolean isAdvertisementOverdue = hole == null ? advertisedRanges.isAnyRequestable(origin) :
            clock.nowNs() - hole.sinceNs() >=
                Formulas.advertisementTimeoutNs(topology.rounds(), rtt.syncIntervalNs(), ackTimeoutNs);
        return isAdvertisementOverdue && !advertisedRanges.isAvailable(origin, origin.window.contiguous() + 1);
    }

    /**
     * Returns true if the log is so short of space that, of this origin's messages, it accepts only the next one in
     * sequence number order.
     */
    boolean acceptsOnlyNext(final Origin origin)
    {
        return isInOrderOnly(origin) || isOrdered(origin) && origin.window.firstHole() != null &&
            !log.hasCapacity(MessageLog.MAX_RECORD_LENGTH, log.reserveLength());
    }

    /**
     * Returns true if log space must be reserved for an origin's missing messages because a client uses ordered
     * delivery. Returns false while this node is still fetching messages that the origin published before this node
     * joined.
     */
    private boolean isOrdered(final Origin origin)
    {
        return orderedCount > 0 && !origin.window.isHistoryOpen();
    }
}
