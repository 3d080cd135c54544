package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.origin.Hole;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Decides when missing messages can no longer be recovered, and notifies clients by appending a gap record to the log.
 * A message is declared lost after it has been missing for <code>gapTimeout</code>. It can be declared lost sooner if
 * peers report that they cannot supply it.
 */
public final class LossDetector
{
    /**
     * The time to wait for some peer to list a missing message as available, before the message is declared lost. The
     * time is given as a multiple of the interval between periodic anti-entropy exchanges.
     */
    private static final int ADVERTISEMENT_INTERVALS = 5;
    private static final long NO_POSITION = -1;

    private final CycleClock clock;
    private final Topology topology;
    private final RttStats rtt;
    private final MessageStore store;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final AdvertisedRanges advertisedRanges;
    private final boolean authenticatesOrigins;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final long periodicSyncWaitNs;
    private final long gapTimeoutNs;
    private final long ackTimeoutNs;
    private long lastGapPosition = NO_POSITION;

    public LossDetector(
        final CycleClock clock,
        final Topology topology,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final EngineCounters counters,
        final AdvertisedRanges advertisedRanges,
        final boolean authenticatesOrigins,
        final Settings settings)
    {
        this.clock = clock;
        this.topology = topology;
        this.rtt = rtt;
        this.store = store;
        this.peers = peers;
        this.counters = counters;
        this.advertisedRanges = advertisedRanges;
        this.authenticatesOrigins = authenticatesOrigins;
        this.log = store.log();
        this.retainedIndex = store.index();
        periodicSyncWaitNs = ADVERTISEMENT_INTERVALS * settings.get(EngineOption.SYNC_INTERVAL);
        gapTimeoutNs = settings.get(EngineOption.GAP_TIMEOUT);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /**
     * Declares a stream's missing messages lost if they can no longer be recovered. Returns how many ranges of sequence
     * numbers were declared lost.
     */
    int declareGaps(final Origin origin, final OriginHandler originHandler)
    {
        int declared = 0;
        Hole hole = origin.window.firstHole();
        while (hole != null)
        {
            final Hole following = hole.next();
            if (isLost(origin, hole))
            {
                if (authenticatesOrigins && origin.window.isAdvertisedOnly(hole))
                {
                    // Do not declare the missing messages lost: the only evidence that they exist is a peer's
                    // advertisement, which may be forged. Declaring them lost would make this node discard any real
                    // messages that are later published with the same sequence numbers.
                    origin.window.retract(hole);
                    return declared;
                }
                if (!declare(origin, hole, originHandler))
                {
                    return declared;
                }
                declared++;
            }
            hole = following;
        }

        return declared;
    }

    private boolean isLost(final Origin origin, final Hole hole)
    {
        final long missingNs = clock.nowNs() - hole.sinceNs();
        if (missingNs >= gapTimeoutNs)
        {
            return !isRepairInProgress(origin, hole);
        }

        if (origin.isPointToPoint())
        {
            final Peer publisher = peers.find(origin.publisher());
            final boolean isUnavailable = hole.isUnavailableAtOrigin() || publisher == null || publisher.hasDeparted();
            return isUnavailable && !advertisedRanges.isAdvertised(origin, hole.first(), hole.last());
        }

        final int needed = Math.max(1, Math.min(peers.candidateCount(), topology.rounds()));
        final int unavailableCount = Long.bitCount(hole.unavailableAt());
        if (unavailableCount < needed || advertisedRanges.isAdvertised(origin, hole.first(), hole.last()))
        {
            return false;
        }

        // If the publisher is live and sends directly to every node (a full mesh), it keeps each message until all
        // peers have it. The message is then lost only if the publisher reports it as unavailable. In all other cases,
        // any peer may have the last copy, so give peers time to advertise the message before declaring it lost.
        final boolean isOriginLive = peers.isCandidate(peers.addressOf(origin.publisher()));
        if (isOriginLive && topology.isFullMesh())
        {
            return hole.isUnavailableAtOrigin();
        }

        return missingNs >=
            Formulas.advertisementTimeoutNs(topology.rounds(), rtt.syncIntervalNs(), ackTimeoutNs) + periodicSyncWaitNs;
    }

    /**
     * Returns true if a range of missing messages is still likely to be recovered. A live peer must be advertising the
     * range. In addition, this node must have recovered another message from the same publisher during the last
     * <code>gapTimeout</code>.
     */
    private boolean isRepairInProgress(final Origin origin, final Hole hole)
    {
        return clock.nowNs() - origin.window.filledNs() < gapTimeoutNs &&
            advertisedRanges.isAvailable(origin, hole.first());
    }

    /**
     * Declares a range of missing messages lost, and notifies the clients by appending a gap record to the log. Clients
     * are not notified if the messages were published before this node joined and a peer has reported them as
     * unavailable.
     *
     * @return false if the log is too full for the gap record.
     */
    private boolean declare(final Origin origin, final Hole hole, final OriginHandler originHandler)
    {
        if (hole == origin.window.firstHole() && origin.window.isHistoryOpen() &&
            (hole.unavailableAt() != 0 || hole.isUnavailableAtOrigin()))
        {
            counters.add(CounterDescriptor.HISTORY_SKIPPED, origin.dropHistory());
            originHandler.onBaseMoved(origin);
            // Only the missing messages published before this node joined have been skipped. If the range also contains
            // newer messages, the next round of loss detection handles them.
            return true;
        }

        if (!mergeWithLastGap(origin, hole))
        {
            final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;
            final int offset = store.claim(length, 1);
            if (offset == MessageLog.FULL)
            {
                return false;
            }

            DeliveryDescriptor.putGap(
                log.buffer(),
                offset + RecordDescriptor.BODY_OFFSET,
                origin.publisher(),
                hole.first(),
                hole.last(),
                DeliveryDescriptor.GAP_CAUSE_LOST);
            lastGapPosition = log.append(offset, length, RecordDescriptor.GAP, 0, origin.index(), Origin.NONE);
            retainedIndex.putGap(origin.index(), hole.first(), offset);
            origin.onGapAppended();
        }

        counters.add(CounterDescriptor.GAPS_DECLARED, hole.last() - hole.first() + 1);
        origin.close(hole);
        return true;
    }

    private boolean mergeWithLastGap(final Origin origin, final Hole hole)
    {
        if (lastGapPosition < log.tail() || log.isPassed(lastGapPosition) ||
            log.next(lastGapPosition) != log.head())
        {
            return false;
        }

        final UnsafeBuffer logBuffer = log.buffer();
        final int offset = log.offset(lastGapPosition);
        final int at = offset + RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LAST_OFFSET;
        if (RecordDescriptor.originIndex(logBuffer, offset) != origin.index() ||
            logBuffer.getLong(at) + 1 != hole.first())
        {
            return false;
        }

        logBuffer.putLong(at, hole.last());
        return true;
    }
}
