package io.hearsay.internal.core.pull;

import java.nio.ByteOrder;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.origin.AdvertisedRange;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.collections.IntArrayQueue;

/**
 * Requests missing messages from the peers that advertised them. To avoid duplicate responses, at most one request is
 * pending per message stream, and at most one per peer. {@link #PULL_BUDGET} limits the estimated total size of the
 * expected responses.
 * <p>
 * A request ends when all requested messages have arrived, the peer reports them as unavailable, or the request times
 * out. Consecutive timeouts cause exponential backoff ({@link Formulas#backOffNs}).
 * <p>
 * Each response datagram restarts the request's timer. Once the message at the end of the request has arrived, only
 * reordered datagrams can still follow, so the timeout drops to half an RTT.
 */
public final class PullRequester
{
    /** Limit on the estimated size of the responses to all outstanding pull requests, in bytes. */
    public static final long PULL_BUDGET = 64 * 1024;

    private static final int MAX_SESSIONS = 16;
    private static final int MAX_ORIGINS_PER_CYCLE = 64;
    private static final int INITIAL_ENTRY_LENGTH = 256;

    private final CycleClock clock;
    private final RttStats rtt;
    private final MessageStore store;
    private final MessageLog log;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final OrderReserve reserve;
    private final AdvertisedRanges advertisedRanges;
    private final IntArrayQueue pulled = new IntArrayQueue(Origin.NONE);
    private final PullSession[] sessions = new PullSession[MAX_SESSIONS];
    private final long ackTimeoutNs;
    private final int receiveWindow;
    private long outstanding;
    private long availableLength;
    private int openSessions;
    private long entryLength = INITIAL_ENTRY_LENGTH;

    public PullRequester(
        final CycleClock clock,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final AdvertisedRanges advertisedRanges,
        final OrderReserve reserve)
    {
        this.clock = clock;
        this.rtt = rtt;
        this.store = store;
        this.log = store.log();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.advertisedRanges = advertisedRanges;
        this.reserve = reserve;
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
        receiveWindow = settings.getInt(EngineOption.RECEIVE_WINDOW);
    }

    /**
     * Schedules a pull request for missing messages of the given origin (message stream). Called when a peer advertises
     * messages that this node has not received.
     */
    public void onAdvertised(final Origin origin)
    {
        if (!origin.isPullQueued())
        {
            origin.markPullQueued();
            pulled.addInt(origin.index());
        }
    }

    /**
     * Handles the arrival of a pull response. Records the progress of the matching pull request, and updates the
     * estimate of the average message length.
     *
     * @param peer the sender of the response, or null if the sender is unknown.
     * @param originId the ID of the stream to which the first message in the response belongs.
     */
    public void onResponse(final Peer peer, final long originId, final int bodyLength, final int messageCount)
    {
        entryLength = Math.max(1, entryLength + (bodyLength / messageCount - entryLength) / 8);
        if (peer == null)
        {
            return;
        }
        peer.resetBackOff(clock.nowNs());
        if (peer.session() == Peer.NONE)
        {
            onLateResponse(peer, originId);
            return;
        }

        peer.onTimelyResponse();
        final PullSession session = sessions[peer.session()];
        session.onResponse(
            clock.nowNs() + (session.hasLastMessage(origins) ? rtt.rttNs(peer) / 2 : deadlineNs(peer, false)));
        if (session.isComplete(origins))
        {
            end(session);
        }
    }

    /**
     * Handles a peer's response to a pull request that has already timed out. Increases the timeout for future requests
     * to the peer. If repeated timeouts had stopped this node from sending requests to the peer, allows requests again.
     */
    private void onLateResponse(final Peer peer, final long originId)
    {
        if (!peer.isAwaitingResponse())
        {
            return;
        }

        peer.onLateResponse(clock.nowNs(), ackTimeoutNs);
        final Origin origin = origins.find(originId);
        if (origin != null && origin.firstAdvertisedRange() != null)
        {
            advertisedRanges.onResponse(origin, peer.address());
            onAdvertised(origin);
        }
    }

    private long deadlineNs(final Peer peer, final boolean isShort)
    {
        return Math.max(
            peer.minRequestTimeoutNs(), Formulas.requestTimeoutNs(rtt.rttNs(peer), isShort, ackTimeoutNs));
    }

    /**
     * Abandons this node's request to a peer for missing messages if the peer no longer lists any of those messages as
     * available.
     */
    public void onSyncRead(final Peer peer)
    {
        if (peer.session() == Peer.NONE)
        {
            return;
        }

        final PullSession session = sessions[peer.session()];
        for (int i = 0; i < session.count(); i++)
        {
            final Origin origin = origins.at(session.originIndex(i));
            if (advertisedRanges.advertisesMissing(origin, peer.address(), session.first(i), session.last(i)))
            {
                return;
            }
        }
        end(session);
    }

    public int onCycle()
    {
        int work = 0;
        for (int i = 0; i < MAX_SESSIONS && openSessions > 0; i++)
        {
            final PullSession session = sessions[i];
            if (session != null && session.peer() != null &&
                (session.deadlineNs() - clock.nowNs() <= 0 || session.isComplete(origins)))
            {
                expire(session);
                work++;
            }
        }

        final int waiting = Math.min(pulled.size(), MAX_ORIGINS_PER_CYCLE);
        for (int i = 0; i < waiting && openSessions < MAX_SESSIONS && outstanding < PULL_BUDGET; i++)
        {
            if (!sender.isReady(clock.nowNs()))
            {
                break;
            }
            work += request(origins.at(pulled.pollInt()));
        }

        return work;
    }

    private int request(final Origin origin)
    {
        if (origin == null || !origin.isPullQueued())
        {
            return 0;
        }

        if (origin.session() != Origin.NONE)
        {
            pulled.addInt(origin.index());
            return 0;
        }

        advertisedRanges.purge(origin);
        if (!advertisedRanges.isAnyRequestable(origin))
        {
            origin.clearPullQueued();
            return 0;
        }

        pulled.addInt(origin.index());
        final Peer peer = choose(origin);
        if (peer == null)
        {
            return 0;
        }
        if (!hasCapacity(origin))
        {
            reserve.onRequestDeferred(origin);
            return 0;
        }

        final PullSession session = freeSession();
        addRanges(session, origin, peer);
        final int others = Math.min(pulled.size(), MAX_ORIGINS_PER_CYCLE);
        for (int i = 0; i < others && !session.isFull() && session.length() < PULL_BUDGET - outstanding; i++)
        {
            final int index = pulled.pollInt();
            pulled.addInt(index);
            final Origin other = origins.at(index);
            if (other != null && other != origin && other.isPullQueued() && other.session() == Origin.NONE)
            {
                addRanges(session, other, peer);
            }
        }
        if (session.count() == 0)
        {
            // There is nothing to request from this peer within the current receive window.
            return 0;
        }

        start(session, peer);
        return 1;
    }

    /**
     * Returns true if the log has space for the messages that a pull request would fetch. Less free space is required
     * if the request is for a missing message that blocks ordered delivery.
     */
    private boolean hasCapacity(final Origin origin)
    {
        final int spare = reserve.reserveForNext(origin);
        availableLength = PULL_BUDGET;
        if (log.hasCapacity(MessageLog.MAX_RECORD_LENGTH, spare))
        {
            return true;
        }

        final int length = (int)Math.max(sender.batchCapacity(), entryLength) + RecordDescriptor.BODY_OFFSET;
        if (reserve.acceptsOnlyNext(origin) && origin.window.isWaiting() &&
            length < MessageLog.MAX_RECORD_LENGTH && log.hasCapacity(length, 0))
        {
            availableLength = log.freeLength();
            return true;
        }

        store.onRejected(spare);
        return false;
    }

    private Peer choose(final Origin origin)
    {
        final boolean isOnlyNext = reserve.acceptsOnlyNext(origin);
        final long next = origin.window.contiguous() + 1;
        Peer best = null;
        int fewestTimeouts = Integer.MAX_VALUE;
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            final Peer peer = peers.at(range.address());
            final boolean isUseful = !isOnlyNext || range.first() <= next && next <= range.last();
            if (isUseful && peer != null && peer.session() == Peer.NONE && isRequestableNow(range, peer) &&
                range.timeoutCount() < fewestTimeouts)
            {
                best = peer;
                fewestTimeouts = range.timeoutCount();
            }
        }

        return best;
    }

    /**
     * Returns true if this node may now request a range of messages from the peer that advertised it. If an earlier
     * request for the range timed out, this node must first wait for the peer's backoff delay to end.
     */
    private boolean isRequestableNow(final AdvertisedRange range, final Peer peer)
    {
        return range.isRequestable() && (range.timeoutCount() == 0 || !peer.isBackingOff(clock.nowNs()));
    }

    private void addRanges(final PullSession session, final Origin origin, final Peer peer)
    {
        final long next = origin.window.contiguous() + 1;
        final boolean isOnlyNext = reserve.acceptsOnlyNext(origin);
        final long windowEnd = isOnlyNext ? Math.min(origin.window.endOfMissing(next), next + receiveWindow - 1) :
            origin.window.start() + receiveWindow;
        for (AdvertisedRange range = origin.firstAdvertisedRange(); range != null; range = range.next())
        {
            if (range.address() != peer.address() || !isRequestableNow(range, peer))
            {
                continue;
            }

            long missing = origin.window.nextMissing(Math.max(range.first(), origin.window.base() + 1));
            if (isOnlyNext && missing != next)
            {
                continue;
            }
            // If the peer has only messages beyond the end of the receive window, request one of them anyway. This node
            // cannot store that message, but its arrival proves that the messages within the window were published.
            // With that proof, this node can declare the missing messages lost and advance the window.
            final boolean isBeyond = missing > windowEnd && origin.window.highest() < windowEnd;
            final long end = isBeyond && missing <= range.last() ?
                missing : Math.min(range.last(), windowEnd);
            while (missing <= end && !session.isFull())
            {
                final long capacity =
                    (Math.min(availableLength, PULL_BUDGET - outstanding) - session.length()) / entryLength;
                if (capacity <= 0 && session.count() > 0)
                {
                    return;
                }
                final long last =
                    Math.min(Math.min(end, origin.window.endOfMissing(missing)), missing + Math.max(0, capacity - 1));
                session.add(origin, missing, last, (last - missing + 1) * entryLength);
                missing = origin.window.nextMissing(last + 1);
            }
        }
    }

    private void start(final PullSession session, final Peer peer)
    {
        final int body = PacketFlyweight.BODY_OFFSET;
        sender.packet().putLong(body, peer.id(), ByteOrder.BIG_ENDIAN);
        int at = body + RangeFlyweight.TO_LENGTH;
        final int fitting = (sender.syncCapacity() - RangeFlyweight.TO_LENGTH) / RangeFlyweight.LENGTH;
        session.truncate(fitting);
        for (int i = 0; i < session.count(); i++)
        {
            final Origin origin = origins.at(session.originIndex(i));
            RangeFlyweight.put(sender.packet(), at, origin.wireId(), session.first(i), session.last(i));
            origin.assignSession(session.index());
            at += RangeFlyweight.LENGTH;
        }

        final boolean isShort = session.length() <= sender.batchCapacity() &&
            !advertisedRanges.hasTimedOut(origins.at(session.originIndex(0)), peer.address());
        session.start(peer, clock.nowNs() + deadlineNs(peer, isShort));
        peer.onRequestSent(clock.nowNs(), ackTimeoutNs);
        peer.assignSession(session.index());
        outstanding += session.length();
        openSessions++;
        sender.seal(PacketFlyweight.PULL_REQUEST, at - body, clock.nowUs());
        if (sender.sendTo(peer.address(), clock.nowNs()))
        {
            counters.increment(CounterDescriptor.REQUESTS_SENT);
        }
    }

    private void expire(final PullSession session)
    {
        if (session.hasLastMessage(origins))
        {
            end(session);
            return;
        }

        for (int i = 0; i < session.count(); i++)
        {
            final Origin origin = origins.at(session.originIndex(i));
            if (session.hasResponse())
            {
                advertisedRanges.onResponse(origin, session.peer().address());
            }
            else if (i == 0 || session.originIndex(i) != session.originIndex(i - 1))
            {
                advertisedRanges.onTimeout(origin, session.peer().address());
            }
        }
        if (session.hasResponse())
        {
            end(session);
            return;
        }

        // Keep the send time of the request, so that the delay of a late response can be measured.
        final Peer peer = session.peer();
        counters.increment(CounterDescriptor.REQUESTS_EXPIRED);
        peer.backOffUntil(clock.nowNs() + Formulas.backOffNs(peer.onRequestTimeout()));
        release(session);
    }

    private void end(final PullSession session)
    {
        session.peer().onRequestCompleted();
        release(session);
    }

    private void release(final PullSession session)
    {
        for (int i = 0; i < session.count(); i++)
        {
            origins.at(session.originIndex(i)).releaseSession();
        }
        session.peer().releaseSession();
        outstanding -= session.length();
        session.reset();
        openSessions--;
    }

    private PullSession freeSession()
    {
        for (int i = 0; i < MAX_SESSIONS; i++)
        {
            if (sessions[i] == null)
            {
                sessions[i] = new PullSession(i);
            }
            if (sessions[i].peer() == null)
            {
                sessions[i].reset();
                return sessions[i];
            }
        }

        throw new IllegalStateException(
            "Cannot start a pull request because all " + MAX_SESSIONS + " slots are in use. Report this as a bug.");
    }
}
