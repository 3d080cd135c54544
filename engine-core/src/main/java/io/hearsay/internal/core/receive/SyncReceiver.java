package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.pull.OriginLifecycle;
import io.hearsay.internal.core.pull.PullRequester;
import io.hearsay.internal.core.pull.StartPositions;
import io.hearsay.internal.core.pull.Suspicions;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.table.TableReplica;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;

/**
 * Processes PullSync packets, in which a peer advertises its streams. Schedules the repair of missing messages, and
 * replies with a sync if this node knows newer messages than the peer.
 */
public final class SyncReceiver
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final RttStats rtt;
    private final OriginTable origins;
    private final PacketSender sender;
    private final TableReplica table;
    private final EngineCounters counters;
    private final OriginLifecycle lifecycle;
    private final StartPositions startPositions;
    private final PullRequester requester;
    private final SyncWriter writer;
    private final TableSync tableSync;
    private final MemberSync memberSync;
    private final StreamLeases leases;
    private final Suspicions suspicions;
    private final IntArrayList replyOrigins = new IntArrayList(16, Origin.NONE);

    public SyncReceiver(
        final CycleClock clock,
        final LocalNode localNode,
        final RttStats rtt,
        final OriginTable origins,
        final PacketSender sender,
        final TableReplica table,
        final EngineCounters counters,
        final OriginLifecycle lifecycle,
        final StartPositions startPositions,
        final PullRequester requester,
        final SyncWriter writer,
        final TableSync tableSync,
        final MemberSync memberSync,
        final StreamLeases leases,
        final Suspicions suspicions)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.rtt = rtt;
        this.origins = origins;
        this.sender = sender;
        this.table = table;
        this.counters = counters;
        this.lifecycle = lifecycle;
        this.startPositions = startPositions;
        this.requester = requester;
        this.writer = writer;
        this.tableSync = tableSync;
        this.memberSync = memberSync;
        this.leases = leases;
        this.suspicions = suspicions;
    }

    void onSync(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        replyOrigins.clear();
        final int statuses = StatusFlyweight.firstStatus(buffer, offset);
        for (int at = offset + StatusFlyweight.DIGEST_COUNT_LENGTH; at < statuses; at += RangeFlyweight.LENGTH)
        {
            if (RangeFlyweight.isTable(buffer, at))
            {
                tableSync.onDigest(peer, RangeFlyweight.origin(buffer, at));
            }
            else if (RangeFlyweight.isMembers(buffer, at))
            {
                memberSync.onDigest(buffer, at);
            }
            else if (RangeFlyweight.first(buffer, at) == RangeFlyweight.SUSPICION)
            {
                suspicions.onReport(RangeFlyweight.origin(buffer, at));
            }
            else
            {
                counters.increment(CounterDescriptor.SYNC_RECORDS_IGNORED);
            }
        }
        for (int at = statuses; at < offset + length; at += StatusFlyweight.LENGTH)
        {
            if (!onStatus(peer, buffer, at))
            {
                counters.increment(CounterDescriptor.SYNC_RECORDS_IGNORED);
            }
        }
        memberSync.onSyncRead(peer);
        reply(peer);
    }

    private boolean onStatus(final Peer peer, final DirectBuffer buffer, final int at)
    {
        final long id = StatusFlyweight.origin(buffer, at);
        final long first = StatusFlyweight.first(buffer, at);
        final long highest = StatusFlyweight.highest(buffer, at);
        final boolean isPointToPoint = first > Origin.MAX_SEQUENCE;
        if (isPointToPoint ?
            id != localNode.id() || highest > Origin.MAX_POINT_TO_POINT_SEQUENCE : highest > Origin.MAX_SEQUENCE)
        {
            return false;
        }
        final Origin origin = isPointToPoint ?
            lifecycle.findOrAddPointToPoint(peer.id(), id, highest) : lifecycle.findOrAdd(id, highest);
        if (origin == null || origin.isPointToPoint() != isPointToPoint)
        {
            return false;
        }
        if (origin != localNode.origin())
        {
            final long latestNs = clock.nowNs() - StatusFlyweight.messageAgeNs(buffer, at);
            final long start = StatusFlyweight.start(buffer, at);
            final long ageNs = StatusFlyweight.streamAgeNs(buffer, at);
            final long createdNs = ageNs == StatusFlyweight.MAX_AGE_NS ? Origin.UNKNOWN_TIME : clock.nowNs() - ageNs;
            origin.onStatus(highest, createdNs, latestNs);
            if (peer.id() == id)
            {
                leases.onStatus(peer);
            }
            if (!origin.window.isStarted())
            {
                startPositions.onStatus(origin, peer.id() == id, highest, start, latestNs);
            }
            if (!origin.window.isStarted() || !origin.window.isPlausible(highest))
            {
                return !origin.window.isStarted();
            }
            if (isPointToPoint)
            {
                origin.sync.suppressGapUpTo(start);
            }
            // A peer at the same position is missing the same message, although its range may span that message.
            final boolean hasSameHole =
                peer.id() != origin.publisher() && start == origin.window.contiguous() && start < highest;
            requester.onStatus(origin, peer, hasSameHole ? highest + 1 : first, highest);
        }
        if (!isPointToPoint && peer.id() != id && SyncWriter.highest(origin) > highest)
        {
            replyOrigins.addInt(origin.index());
        }
        return true;
    }

    private void reply(final Peer peer)
    {
        // The table digest lets a joining peer start its download without waiting for a periodic sync.
        final boolean includesTableDigest = peer.isNew() && table.isComplete();
        if (replyOrigins.isEmpty() && !includesTableDigest ||
            clock.nowNs() - peer.lastSyncSentNs() < rtt.syncIntervalNs() || !sender.isReady(clock.nowNs()))
        {
            return;
        }
        writer.begin();
        if (includesTableDigest)
        {
            writer.addDigests();
        }
        for (int i = 0; i < replyOrigins.size() && writer.hasCapacity(); i++)
        {
            final Origin origin = origins.at(replyOrigins.getInt(i));
            if (origin != null && !origin.isPointToPoint())
            {
                writer.add(origin);
            }
        }
        if (writer.length() > 0)
        {
            writer.seal();
            writer.sendTo(peer.address());
        }
    }
}
