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
 * Reserves a quarter of the message log for missing messages while any client uses ordered delivery. A message that
 * arrives out of order stays in the log until all earlier messages have arrived. Without a reserve, waiting messages
 * could fill the log and leave no space for the missing messages.
 * <p>
 * After rejecting a message because the log is full, this node also rejects that publisher's out-of-order messages.
 * Storing them would create more ranges of missing messages. The node accepts them again if the publisher's next
 * expected message appears to be {@linkplain #isUnobtainable unobtainable}.
 */
public final class OrderReserve
{
    /**
     * The sentinel value that {@link #reserveForOutOfOrder} returns if out-of-order messages must be rejected, however
     * much free space the log has.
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
     * Returns the number of log bytes that must stay free when a publisher's next message in sequence is stored. The
     * space is reserved for missing messages that block ordered delivery. Returns 0 if the message to be stored is
     * itself blocking ordered delivery, and may therefore use the reserved space.
     */
    public int reserveForNext(final Origin origin)
    {
        return origin.window.isWaiting() ? 0 : length();
    }

    /**
     * Returns the number of log bytes that must stay free when out-of-order messages are stored. This reserve leaves
     * space for the earlier messages that are still missing. It is a quarter of the log plus the estimated size of the
     * missing messages, capped at three quarters of the log.
     * <p>
     * If a restarted node needs a reserve above the cap, it rejects the out-of-order messages. Storing them would tie
     * up log space until all missing messages had been delivered.
     *
     * @param entriesLength the length of the out-of-order messages, used to estimate the size of the missing messages.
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
     * Returns true if this node currently rejects out-of-order messages from the given publisher. This restriction
     * starts when a full message log forces this node to reject one of the publisher's messages. It ends when the
     * rejected message is recovered or becomes unrecoverable.
     */
    public boolean isInOrderOnly(final Origin origin)
    {
        return isOrdered(origin) && origin.window.hasRejected() && !isUnobtainable(origin);
    }

    /**
     * Records that this node rejected a range of received messages because its message log is full. Also marks the
     * publisher's earlier messages as missing if they have not arrived.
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
     * Prevents a missing message from being declared lost merely because this node's log is too full to request it.
     * Restarts the loss timeout of the stream's first missing message, provided that a client needs ordered delivery
     * and a peer advertises the message.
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
     * Returns true if this node should stop waiting for the first missing message of a stream. Two conditions must
     * hold:
     * <ul>
     * <li>No live peer advertises that it has the message.</li>
     * <li>An advertisement is no longer expected. If this node has received later messages of the stream, this
     * condition holds after a timeout. If it has received none, the condition holds as soon as a peer advertises later
     * messages.</li>
     * </ul>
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
     * Returns true if this node must reject the given stream's out-of-order messages because the message log is short
     * of space.
     */
    boolean acceptsOnlyNext(final Origin origin)
    {
        return isInOrderOnly(origin) || isOrdered(origin) && origin.window.firstHole() != null &&
            !log.hasCapacity(MessageLog.MAX_RECORD_LENGTH, log.reserveLength());
    }

    /**
     * Returns true if log space must be reserved for the missing messages of a stream. Space is reserved when both of
     * these conditions hold:
     * <ul>
     * <li>At least one client uses ordered delivery.</li>
     * <li>This node has finished fetching the stream's history (messages published before this node joined).</li>
     * </ul>
     */
    private boolean isOrdered(final Origin origin)
    {
        return orderedCount > 0 && !origin.window.isHistoryOpen();
    }
}
