package io.hearsay.internal.core.pull;

import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.OriginHandler;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.collections.Int2ObjectHashMap;

/**
 * Decides where this node starts a broadcast stream for which it has no position. The first applicable rule decides:
 * <ol>
 * <li>A stream that began after this node joined or founded the cluster starts at its first message. For a node that
 * resumes from a journal, that is every stream that the journal does not mention.</li>
 * <li>The publisher assigns the position, which precedes its oldest unconfirmed message.</li>
 * <li>If peers advertise new messages but the publisher makes no contact for {@code peerTimeout}, the stream starts
 * after the messages that were first advertised by a peer in contact with the publisher, or else by any peer. A
 * joining node that has a position of the first kind stops waiting when the publisher has left.</li>
 * </ol>
 * A stream that ended before this node joined matches no rule, and none of its messages are received. If a start skips
 * messages that may have been published while this node was a member, clients are notified of a gap. A stream that
 * began after this node started has no history to exclude, so it starts at its first message instead of with that gap.
 * <p>
 * A third node can falsify a status, but not the publication time of a signed batch. That time therefore limits how old
 * the messages can be until the publisher has verified the position.
 */
public final class StartPositions implements OriginHandler
{
    private final CycleClock clock;
    private final MessageStore store;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final AckSender ackSender;
    private final GapWarnings gapWarnings;
    private final long peerTimeoutNs;
    private final boolean isSigned;

    /** The streams that have no start position yet, by origin index. */
    private final Int2ObjectHashMap<Pending> pendingByIndex = new Int2ObjectHashMap<>();
    private LongPredicate hasLeft = (id) -> false;
    private LongSupplier readyNs = () -> CycleClock.NEVER;
    private LongSupplier foundedNs = () -> CycleClock.NEVER;
    private boolean isRestored;
    private long journaledSinceMs = Long.MAX_VALUE;

    public StartPositions(
        final Env env,
        final MessageStore store,
        final PeerTable peers,
        final AckSender ackSender,
        final GapWarnings gapWarnings,
        final boolean isSigned)
    {
        clock = env.clock();
        this.store = store;
        this.peers = peers;
        counters = env.counters();
        this.ackSender = ackSender;
        this.gapWarnings = gapWarnings;
        peerTimeoutNs = env.settings().get(EngineOption.PEER_TIMEOUT);
        this.isSigned = isSigned;
    }

    /** Sets the function that tells whether a node is known to have left gracefully. */
    public void hasLeft(final LongPredicate predicate)
    {
        hasLeft = predicate;
    }

    /** Sets the function that returns the end of this node's initial sync, or {@link CycleClock#NEVER}. */
    public void readyNs(final LongSupplier supplier)
    {
        readyNs = supplier;
    }

    /** Sets the function that returns when this node founded a cluster alone, or {@link CycleClock#NEVER}. */
    public void foundedNs(final LongSupplier supplier)
    {
        foundedNs = supplier;
    }

    /** Records that this node has restored its positions from a journal that was in use at the given epoch time. */
    public void onRestored(final long sinceMs)
    {
        isRestored = true;
        journaledSinceMs = sinceMs;
    }

    @Override
    public void onReset(final int originIndex)
    {
        pendingByIndex.remove(originIndex);
    }

    /**
     * Applies the rules to a stream without a position, after {@link Origin#onStatus} has been called.
     *
     * @param start the position that the publisher assigned, another peer's position, or
     *     {@link StatusFlyweight#NO_START}.
     * @param latestNs the estimated publication time of the message {@code highest}.
     */
    public void onStatus(
        final Origin origin, final long peerId, final long highest, final long start, final long latestNs)
    {
        final boolean isFromPublisher = peerId == origin.publisher();
        origin.startAdvertiserId(peerId);
        final long nowNs = clock.nowNs();
        final long tombstoneEvictedNs = store.origins().tombstoneEvictedNs();
        final long joinedNs = Math.max(tombstoneEvictedNs, isRestored ? Long.MIN_VALUE : peers.firstContactNs());
        Pending pending = pendingByIndex.get(origin.index());
        final long createdNs = origin.createdNs();
        // A node that has founded a cluster alone is a member before its first contact.
        final long memberSinceNs = Math.max(tombstoneEvictedNs, Math.min(joinedNs, foundedNs.getAsLong()));
        if (createdNs == Origin.UNKNOWN_TIME ? joinedNs == Long.MIN_VALUE : createdNs >= memberSinceNs)
        {
            // A status that waited in the socket during a pause makes its stream appear younger than it is. If that
            // could change the outcome, a later status decides.
            if (createdNs - clock.receiveDelayNs() >= memberSinceNs)
            {
                start(origin, 0, 0);
            }
        }
        else if (isFromPublisher && start != StatusFlyweight.NO_START)
        {
            final boolean wasOutOfContact = nowNs - peers.firstContactNs() > peerTimeoutNs && latestNs > joinedNs;
            start(origin, start, !wasOutOfContact ? start : pending == null ? 0 : pending.predating);
        }
        else
        {
            if (pending == null)
            {
                pending = new Pending(nowNs - peers.firstContactNs() <= peerTimeoutNs);
                pendingByIndex.put(origin.index(), pending);
                journal(origin, highest);
            }
            if (!pending.isCurrent)
            {
                pending.isCurrent = start != StatusFlyweight.NO_START;
                pending.advance(peerId, highest);
            }
            final long wantedSinceNs = hasBegunSinceStartup(origin) ? tombstoneEvictedNs : joinedNs;
            if (latestNs < Math.max(wantedSinceNs, CycleClock.START_NS) && highest > pending.predating)
            {
                pending.predating = highest;
                pending.advance(peerId, highest);
            }
            pending.newerSinceNs = highest <= pending.predating ?
                Long.MAX_VALUE : Math.min(pending.newerSinceNs, nowNs);
            // The publisher would have assigned at least this position if it had made contact before it left.
            final boolean isAssigned = pending.isFromJoining && hasLeft.test(origin.publisher());
            // Such a publisher makes no contact, and the peers that have its messages may close during a wait.
            final long waitNs = isAssigned && pending.isCurrent ? 0 : peerTimeoutNs;
            if (nowNs - waitNs >= pending.newerSinceNs)
            {
                origin.startAdvertiserId(pending.advertiserId);
                start(origin, pending.position, isAssigned ? pending.position : pending.predating);
            }
        }
    }

    /**
     * Starts a stream at its first message, because the publisher has pushed that message and so has not confirmed it.
     */
    public void onFirstMessage(final Origin origin)
    {
        origin.onBegun(clock.nowNs());
        origin.onStartVerified();
        start(origin, 0, 0);
    }

    /** Verifies a stream's position if the publisher's own status would not have led to a later position. */
    public void onPublisherStatus(final Origin origin, final long start)
    {
        if (isRestored || hasBegunSinceStartup(origin) ||
            start != StatusFlyweight.NO_START && start <= origin.window.contiguous())
        {
            origin.onStartVerified();
        }
    }

    /** Returns true if a batch is older than this node and its journal, and only a third node has made it due. */
    public boolean isReplay(final Origin origin, final long publishedMs)
    {
        if (!isSigned || origin.isStartVerified() || origin.isPointToPoint())
        {
            return false;
        }

        // The start time is derived from the current time, because the wall clock may have been corrected since.
        final long startedMs = clock.nowMs() - (clock.nowNs() - CycleClock.START_NS) / CycleClock.MS_NS;
        return publishedMs <
            Math.min(startedMs, journaledSinceMs) - ProtocolParameters.MAX_CLOCK_SKEW_NS / CycleClock.MS_NS;
    }

    /** Declares the messages up to the end of a replayed batch lost, once the publisher has had time to verify them. */
    public void onReplay(final Origin origin, final long last)
    {
        if (clock.nowNs() - origin.lastSeenNs() >= peerTimeoutNs)
        {
            origin.extendTo(last, clock.nowNs());
            final long first = origin.window.contiguous() + 1;
            final long end = origin.window.endOfHole(first, last);
            if (store.appendGap(origin, end))
            {
                counters.add(CounterDescriptor.GAPS_DECLARED, end > origin.sync.reportedUpTo() ? end - first + 1 : 0);
                ackSender.onProgress(origin);
                reportAdvertiser(origin, Math.max(first, origin.sync.reportedUpTo() + 1), end);
            }
        }
    }

    /**
     * Starts a stream after {@code position}, and reports the messages above {@code predating} as a gap, unless this
     * node may request the whole stream instead.
     */
    private void start(final Origin origin, final long position, final long predating)
    {
        final boolean isGap = position > Math.max(Origin.MEMBER_RECORD, predating);
        if (isGap && hasBegunSinceStartup(origin))
        {
            start(origin, 0, 0);
            return;
        }
        if (isGap && !store.appendReport(RecordDescriptor.ALL_CLIENTS, origin.publisher(), predating + 1,
            position, DeliveryDescriptor.GAP_CAUSE_LOST))
        {
            return;
        }
        counters.add(CounterDescriptor.GAPS_DECLARED, isGap ? position - predating : 0);
        origin.start(position, clock.nowNs());
        // Caches are bypassed during the initial sync, so they cannot have missed an earlier invalidation.
        final boolean isLate = position > 1 && !isGap && origin.latestNs() >= readyNs.getAsLong();
        counters.add(EngineField.LATE_STARTS, isLate ? 1 : 0);
        // A provisional position in the journal must be replaced. The journal cannot store 0.
        journal(origin, pendingByIndex.remove(origin.index()) != null ? Math.max(1, position) : position);
        ackSender.onProgress(origin);
        if (isGap)
        {
            reportAdvertiser(origin, predating + 1, position);
        }
    }

    private void reportAdvertiser(final Origin origin, final long first, final long last)
    {
        gapWarnings.onUnverifiedGap(origin.startAdvertiserId(), origin, first, last);
    }

    /** Returns true if no message of a stream was confirmed before this node started, or has been received since. */
    private boolean hasBegunSinceStartup(final Origin origin)
    {
        return origin.createdNs() != Origin.UNKNOWN_TIME && origin.createdNs() - clock.receiveDelayNs() >=
            Math.max(store.origins().tombstoneEvictedNs(), CycleClock.START_NS);
    }

    /**
     * Saves a position in the journal. If that fails, a restarted node treats the stream as new and may report a gap.
     */
    private void journal(final Origin origin, final long position)
    {
        if (store.journal() != null && position > 0 &&
            !store.journal().appendStart(origin.id(), position, clock.nowMs()))
        {
            counters.increment(CounterDescriptor.RECORDS_REJECTED);
        }
    }

    private static final class Pending
    {
        /** The position to use if the publisher does not assign one. */
        private long position;
        private long advertiserId;

        /** True if the position is from a peer that was in contact with the publisher. */
        private boolean isCurrent;

        /** The highest sequence number that is known to have been published before this node joined. */
        private long predating;
        private long newerSinceNs = Long.MAX_VALUE;

        /** True if this node learned of the stream within {@code peerTimeout} of joining. */
        private final boolean isFromJoining;

        private Pending(final boolean isFromJoining)
        {
            this.isFromJoining = isFromJoining;
        }

        private void advance(final long peerId, final long highest)
        {
            advertiserId = highest > position ? peerId : advertiserId;
            position = Math.max(position, highest);
        }
    }
}
