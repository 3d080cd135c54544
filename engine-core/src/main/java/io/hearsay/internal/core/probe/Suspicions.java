package io.hearsay.internal.core.probe;

import java.util.ArrayDeque;
import java.util.ArrayList;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.MemberRing;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.SyncWriter;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.wire.RangeFlyweight;

/**
 * Exchanges reports of unresponsive peers, so that nodes that do not monitor a peer start to probe it. A report is a
 * record in a PullSync that goes to all live peers. Member anti-entropy makes up for lost reports.
 * <p>
 * As in SWIM (Das et al., 2002), a node refutes a report about itself, here by probing all peers. A node whose address
 * has changed is sent such a report, because the other nodes' probes no longer reach it.
 */
public final class Suspicions
{
    private final CycleClock clock;
    private final Timer timer;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final PacketSender sender;
    private final SyncWriter writer;
    private final ArrayDeque<Report> pending = new ArrayDeque<>();

    private record Report(long nodeId, long kind)
    {
    }

    public Suspicions(
        final Env env,
        final LocalNode localNode,
        final PeerTable peers,
        final PacketSender sender,
        final SyncWriter writer)
    {
        clock = env.clock();
        timer = env.timer(TimerId.SUSPICION).handler(this::onCycle);
        this.localNode = localNode;
        this.peers = peers;
        this.sender = sender;
        this.writer = writer;
        peers.suspicionListener(this::onUnresponsive);
        peers.moveListener(this::onMoved);
    }

    /** The report needs no retry, because every neighbor sends one. */
    private void onMoved(final long id)
    {
        if (peers.livePeerCount() > MemberRing.NEIGHBOR_COUNT && sender.isReady(clock.nowNs()))
        {
            writer.begin();
            writer.addReport(id, RangeFlyweight.SUSPICION);
            writer.seal();
            writer.sendTo(peers.addressOf(id));
        }
    }

    private void onUnresponsive(final long id)
    {
        // In a smaller cluster, every node monitors every other node.
        if (peers.livePeerCount() > MemberRing.NEIGHBOR_COUNT)
        {
            pending.add(new Report(id, RangeFlyweight.SUSPICION));
            timer.wake();
        }
    }

    /** Reports the end of a peer's process, for the nodes that do not watch that peer. */
    public void onExited(final long id)
    {
        pending.add(new Report(id, RangeFlyweight.EXIT));
        timer.wake();
    }

    /** Handles a peer's report. */
    public void onReport(final long id)
    {
        final Peer peer = peers.find(id);
        if (peer != null)
        {
            peers.detector().onReport(peer, clock.nowNs());
        }

        final ArrayList<Peer> live = peers.ring().all();
        for (int i = 0; id == localNode.id() && i < live.size(); i++)
        {
            peers.detector().suspect(live.get(i), clock.nowNs());
        }
    }

    private int onCycle()
    {
        if (pending.isEmpty() || !sender.isReady(clock.nowNs()))
        {
            return 0;
        }

        timer.wake(); // One packet may not have space for all reports.
        writer.begin();
        for (int i = 0; i < MemberRing.NEIGHBOR_COUNT && !pending.isEmpty() && writer.hasCapacity(); i++)
        {
            final Report report = pending.remove();
            writer.addReport(report.nodeId, report.kind);
        }
        writer.seal();
        final ArrayList<Peer> live = peers.ring().all();
        for (int i = 0; i < live.size(); i++)
        {
            writer.sendTo(live.get(i).address());
        }

        return 1;
    }
}
