package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.lifecycle.Handover;
import io.hearsay.internal.core.lifecycle.Readiness;
import io.hearsay.internal.core.membership.ExitDetector;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.probe.Suspicions;
import io.hearsay.internal.core.replication.TableSync;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.DirectBuffer;

/** Processes PullSync packets, in which a peer advertises its digests, its suspicions and its streams. */
public final class SyncReceiver
{
    private final EngineCounters counters;
    private final LocalNode localNode;
    private final TableSync tableSync;
    private final MemberSync memberSync;
    private final Suspicions suspicions;
    private final ExitDetector exits;
    private final StatusReceiver statusReceiver;
    private final SyncReplier replier;
    private final Handover handover;
    private final Readiness readiness;

    public SyncReceiver(
        final EngineCounters counters,
        final LocalNode localNode,
        final TableSync tableSync,
        final MemberSync memberSync,
        final Suspicions suspicions,
        final ExitDetector exits,
        final StatusReceiver statusReceiver,
        final SyncReplier replier,
        final Handover handover,
        final Readiness readiness)
    {
        this.counters = counters;
        this.localNode = localNode;
        this.tableSync = tableSync;
        this.memberSync = memberSync;
        this.suspicions = suspicions;
        this.exits = exits;
        this.statusReceiver = statusReceiver;
        this.replier = replier;
        this.handover = handover;
        this.readiness = readiness;
    }

    void onSync(final Packet packet)
    {
        if (packet.peer != null)
        {
            read(packet.peer, packet.buffer, packet.body, packet.bodyLength);
        }
    }

    private void read(final Peer peer, final DirectBuffer buffer, final int offset, final int length)
    {
        replier.begin();
        boolean isQueried = false;
        boolean isMisdirected = false;
        final int statuses = StatusFlyweight.firstStatus(buffer, offset);
        for (int at = offset + StatusFlyweight.DIGEST_COUNT_LENGTH; at < statuses; at += RangeFlyweight.LENGTH)
        {
            if (RangeFlyweight.isTable(buffer, at))
            {
                tableSync.onDigest(peer, RangeFlyweight.origin(buffer, at));
            }
            else if (RangeFlyweight.first(buffer, at) == RangeFlyweight.TABLE_LENGTH)
            {
                tableSync.onTableLength(peer, RangeFlyweight.origin(buffer, at));
            }
            else if (RangeFlyweight.isMembers(buffer, at))
            {
                memberSync.onDigest(buffer, at);
            }
            else if (RangeFlyweight.first(buffer, at) == RangeFlyweight.SUSPICION)
            {
                suspicions.onReport(RangeFlyweight.origin(buffer, at));
            }
            else if (RangeFlyweight.first(buffer, at) == RangeFlyweight.EXIT)
            {
                exits.onReport(RangeFlyweight.origin(buffer, at));
            }
            else if (RangeFlyweight.first(buffer, at) == RangeFlyweight.HANDOVER)
            {
                isQueried = handover.onRecord(peer, RangeFlyweight.origin(buffer, at));
            }
            else if (RangeFlyweight.first(buffer, at) == RangeFlyweight.LAG)
            {
                isMisdirected = !onLagNotice(peer, RangeFlyweight.origin(buffer, at));
            }
            else
            {
                counters.increment(CounterDescriptor.SYNC_RECORDS_IGNORED);
            }
        }
        for (int at = statuses; at < offset + length; at += StatusFlyweight.LENGTH)
        {
            if (!statusReceiver.onStatus(peer, buffer, at, isMisdirected))
            {
                counters.increment(CounterDescriptor.SYNC_RECORDS_IGNORED);
            }
        }
        memberSync.onSyncRead(peer);
        replier.reply(peer);
        if (isQueried)
        {
            handover.reply(peer);
        }
    }

    /** Returns false if the notice is for another node, such as a crashed process that had this node's address. */
    private boolean onLagNotice(final Peer publisher, final long notice)
    {
        if ((notice & ~1L) != localNode.id() << 1)
        {
            return false;
        }
        readiness.onLagging(publisher, (notice & 1) != 0);
        return true;
    }
}
