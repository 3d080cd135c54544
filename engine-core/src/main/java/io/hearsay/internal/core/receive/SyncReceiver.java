package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.Formulas;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.AdvertisedRanges;
import io.hearsay.internal.core.pull.OriginLifecycle;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.table.TableStore;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;

/**
 * Processes PullSync packets, in which a peer advertises its available messages. Schedules requests for missing
 * messages, and replies with a sync if this node has messages that the peer is missing.
 */
public final class SyncReceiver
{
    private static final int MAX_REPLY_ORIGINS = 256;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final RttStats rtt;
    private final RetainedRanges retainedRanges;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final TableStore table;
    private final EngineCounters counters;
    private final OriginLifecycle lifecycle;
    private final AdvertisedRanges advertisedRanges;
    private final PullRequester requester;
    private final RetransmitBuffer retransmitBuffer;
    private final SyncWriter writer;
    private final TableSync tableSync;
    private final int receiveWindow;
    private final IntArrayList replyOrigins = new IntArrayList(16, Origin.NONE);
    private final long gapStepNs;

    public SyncReceiver(
        final CycleClock clock,
        final LocalNode localNode,
        final RttStats rtt,
        final MessageStore store,
        final PeerTable peers,
        final PacketSender sender,
        final TableStore table,
        final Settings settings,
        final EngineCounters counters,
        final OriginLifecycle lifecycle,
        final AdvertisedRanges advertisedRanges,
        final PullRequester requester,
        final RetransmitBuffer retransmitBuffer,
        final SyncWriter writer,
        final TableSync tableSync)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.rtt = rtt;
        this.retainedRanges = store.ranges();
        this.origins = store.origins();
        this.peers = peers;
        this.sender = sender;
        this.table = table;
        this.counters = counters;
        this.lifecycle = lifecycle;
        this.advertisedRanges = advertisedRanges;
        this.requester = requester;
        this.retransmitBuffer = retransmitBuffer;
        this.writer = writer;
        this.tableSync = tableSync;
        receiveWindow = settings.getInt(EngineOption.RECEIVE_WINDOW);
        gapStepNs = Formulas.gapStepNs(settings.get(EngineOption.GAP_TIMEOUT));
    }

    void onSync(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        replyOrigins.clear();
        final int end = offset + length;
        int at = offset;
        while (at < end)
        {
            if (RangeFlyweight.isTable(buffer, at))
            {
                tableSync.onDigest(peer, buffer, at);
                at += RangeFlyweight.LENGTH;
                continue;
            }

            final long id = RangeFlyweight.origin(buffer, at);
            final boolean isPointToPoint = RangeFlyweight.isPointToPoint(buffer, at);
            final int blockEnd = endOfBlock(buffer, at, end, id, isPointToPoint);
            if (!isAscending(buffer, at, blockEnd))
            {
                ignore(at, blockEnd);
            }
            else if (isPointToPoint)
            {
                onPointToPoint(peer, id, buffer, at, blockEnd);
            }
            else if (id == localNode.id())
            {
                onLocalOrigin(peer, buffer, at, blockEnd);
            }
            else
            {
                final long highest = RangeFlyweight.last(buffer, blockEnd - RangeFlyweight.LENGTH);
                final Origin origin = highest > Origin.MAX_SEQUENCE ? null :
                    lifecycle.findOrAddAdvertised(id, RangeFlyweight.first(buffer, at), highest);
                onOrigin(peer, origin, buffer, at, blockEnd);
            }
            at = blockEnd;
        }

        requester.onSyncRead(peer);
        tableSync.onSyncRead(peer);
        reply(peer);
    }

    private void onLocalOrigin(final Peer peer, final DirectBuffer buffer, final int from, final int to)
    {
        onAdvertised(peer, localNode.origin(), buffer, from, to);
        queueReplyIfNeeded(localNode.origin(), buffer, from, to, false);
    }

    private void onAdvertised(
        final Peer peer, final Origin stream, final DirectBuffer buffer, final int from, final int to)
    {
        for (int at = from; at < to; at += RangeFlyweight.LENGTH)
        {
            retransmitBuffer.onAdvertised(
                peer, stream, RangeFlyweight.first(buffer, at), RangeFlyweight.last(buffer, at));
        }
    }

    /**
     * Handles the sequence ranges that a peer advertises for a point-to-point stream. If this node is the stream's
     * sender, the ranges show which messages the peer has received, and count as ACKs. If this node is the receiver, it
     * requests the advertised messages that it is missing.
     */
    private void onPointToPoint(final Peer peer, final long id, final DirectBuffer buffer, final int from, final int to)
    {
        final long highest = RangeFlyweight.last(buffer, to - RangeFlyweight.LENGTH);
        if (id == peer.id())
        {
            onAdvertised(peer, origins.findPointToPoint(localNode.id(), id), buffer, from, to);
        }
        else
        {
            final boolean isForThis = id == localNode.id() && highest <= Origin.MAX_POINT_TO_POINT_SEQUENCE;
            onOrigin(
                peer, isForThis ? lifecycle.findOrAddPointToPoint(peer.id(), id, highest) : null, buffer, from, to);
        }
    }

    private void ignore(final int from, final int to)
    {
        counters.add(CounterDescriptor.SYNC_RECORDS_IGNORED, (to - from) / RangeFlyweight.LENGTH);
    }

    private void onOrigin(final Peer peer, final Origin origin, final DirectBuffer buffer, final int from, final int to)
    {
        if (origin == null)
        {
            ignore(from, to);
            return;
        }

        origin.onAdvertised(clock.nowNs());

        final long lowest = RangeFlyweight.first(buffer, from);
        final long highest = RangeFlyweight.last(buffer, to - RangeFlyweight.LENGTH);
        final boolean isOrigin = peer.id() == origin.publisher();
        if (isOrigin)
        {
            // The publisher itself advertised this highest sequence number, so all messages up to it exist. Mark any
            // that have not arrived as missing. Only the publisher is trusted for this, because other peers could
            // advertise messages that were never published.
            origin.window.missingUpTo(
                Math.min(highest, origin.window.start() + receiveWindow), clock.nowNs(), gapStepNs);
        }
        markUnavailable(origin, peer, 1, lowest - 1, isOrigin);
        long before = 0;
        for (int at = from; at < to; at += RangeFlyweight.LENGTH)
        {
            final long first = RangeFlyweight.first(buffer, at);
            final long last = RangeFlyweight.last(buffer, at);
            if (at > from + RangeFlyweight.LENGTH)
            {
                markUnavailable(origin, peer, before + 1, first - 1, isOrigin);
            }
            if (origin.window.nextMissing(Math.max(first, origin.window.base() + 1)) <= last)
            {
                origin.window.holes().onAdvertised(first, last, peer.bit(), isOrigin);
                advertisedRanges.add(origin, peer.address(), first, last);
                requester.onAdvertised(origin);
            }
            before = last;
        }
        queueReplyIfNeeded(origin, buffer, from, to, isOrigin);
    }

    private void markUnavailable(
        final Origin origin, final Peer peer, final long first, final long last, final boolean isOrigin)
    {
        if (first <= last)
        {
            // Mark the messages as unavailable from this peer only if the peer is live. A peer's marks are cleared
            // once, when it fails. A mark added after the failure would wrongly still apply when the peer recovers.
            if (peers.isCandidate(peer.address()))
            {
                origin.window.holes().markUnavailable(first, last, peer.bit(), isOrigin);
            }
            advertisedRanges.retract(origin, peer.address(), first, last);
        }
    }

    private void queueReplyIfNeeded(
        final Origin origin, final DirectBuffer buffer, final int from, final int to, final boolean isFromPublisher)
    {
        if (retainedRanges.hasAny(origin) && replyOrigins.size() < MAX_REPLY_ORIGINS &&
            (isFromPublisher || hasMoreThanPeer(origin, buffer, from, to)))
        {
            replyOrigins.addInt(origin.index());
        }
    }

    private boolean hasMoreThanPeer(final Origin origin, final DirectBuffer buffer, final int from, final int to)
    {
        final long highest = RangeFlyweight.last(buffer, to - RangeFlyweight.LENGTH);
        if (retainedRanges.hasAny(origin, highest + 1, origin.window.highest()))
        {
            return true;
        }

        for (int at = from + 2 * RangeFlyweight.LENGTH; at < to; at += RangeFlyweight.LENGTH)
        {
            final long gapFirst = RangeFlyweight.last(buffer, at - RangeFlyweight.LENGTH) + 1;
            final long gapLast = Math.min(RangeFlyweight.first(buffer, at) - 1, origin.window.highest());
            if (retainedRanges.hasAny(origin, gapFirst, gapLast))
            {
                return true;
            }
        }

        return false;
    }

    private void reply(final Peer peer)
    {
        // Include the digest of the replicated table in the reply to a joining peer. The peer can then start
        // downloading the table without waiting for the next periodic anti-entropy round.
        final boolean includesTableDigest = peer.isNew() && table.isComplete() && !table.isEmpty();
        if (replyOrigins.isEmpty() && !includesTableDigest ||
            clock.nowNs() - peer.lastSyncSentNs() < rtt.syncIntervalNs() ||
            !sender.isReady(clock.nowNs()))
        {
            return;
        }

        writer.begin();
        if (includesTableDigest)
        {
            writer.addTable();
        }
        for (int i = 0; i < replyOrigins.size() && writer.hasCapacity(); i++)
        {
            final Origin origin = origins.at(replyOrigins.getInt(i));
            if (origin != null)
            {
                writer.add(origin, true, replyOrigins.size() == 1);
            }
        }
        if (writer.length() > 0)
        {
            writer.seal();
            writer.sendTo(peer.address());
        }
    }

    private static int endOfBlock(
        final DirectBuffer buffer, final int from, final int end, final long id, final boolean isPointToPoint)
    {
        int at = from;
        while (at < end && RangeFlyweight.origin(buffer, at) == id &&
            RangeFlyweight.isPointToPoint(buffer, at) == isPointToPoint)
        {
            at += RangeFlyweight.LENGTH;
        }

        return at;
    }

    private static boolean isAscending(final DirectBuffer buffer, final int from, final int to)
    {
        for (int at = from + RangeFlyweight.LENGTH; at < to; at += RangeFlyweight.LENGTH)
        {
            if (RangeFlyweight.first(buffer, at) <= RangeFlyweight.last(buffer, at - RangeFlyweight.LENGTH))
            {
                return false;
            }
        }

        return true;
    }
}
