package io.hearsay.internal.core.probe;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.node.Topology;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Determines which peers are reachable by multicast, by sending a probe to the multicast group and recording the ACKs.
 * The probe is padded to the full datagram length, because some networks deliver only short multicast datagrams. The
 * probe is resent with exponential backoff while any live peer is unreachable by multicast. {@link
 * Peer#onPushesResolved} detects when multicast stops working.
 */
public final class MulticastProber
{
    private static final long MAX_INTERVAL_NS = 10_000_000_000L;
    private static final long NONE = -1;

    private final CycleClock clock;
    private final Timer timer;
    private final Topology topology;
    private final PeerTable peers;
    private final PacketSender sender;
    private final Prober prober;
    private final long minIntervalNs;
    private long intervalNs;
    private long nextNs;
    private long packetNumber = NONE;
    private int peerCount;

    public MulticastProber(
        final Env env,
        final Topology topology,
        final PeerTable peers,
        final PacketSender sender,
        final Prober prober,
        final boolean hasMulticast)
    {
        clock = env.clock();
        timer = env.timer(TimerId.MULTICAST_PROBE).handler(this::onCycle);
        this.topology = topology;
        this.peers = peers;
        this.sender = sender;
        this.prober = prober;
        minIntervalNs = Math.min(MAX_INTERVAL_NS, env.settings().get(EngineOption.PROBE_INTERVAL));
        intervalNs = minIntervalNs;
        if (!hasMulticast)
        {
            timer.stop();
        }
    }

    private int onCycle()
    {
        if (peers.peerCount() != peerCount)
        {
            peerCount = peers.peerCount();
            intervalNs = minIntervalNs;
            nextNs = Math.min(nextNs, clock.nowNs() + minIntervalNs);
        }
        if (topology.exceedsDirectLimit() || !timer.await(nextNs) || !sender.isReady(clock.nowNs()))
        {
            return 0;
        }

        nextNs = clock.nowNs() + intervalNs;
        timer.arm(nextNs);
        if (!hasUnreachablePeer())
        {
            return 0;
        }
        intervalNs = Math.min(MAX_INTERVAL_NS, 2 * intervalNs);
        packetNumber = prober.send(PacketTransport.MULTICAST, 0, sender.multicastProbePadding());
        return 1;
    }

    /**
     * Marks a peer as reachable by multicast if its ACK is for the latest multicast probe. Returns false if the ACK is
     * for any other packet.
     */
    public boolean onAck(final Peer peer, final long number)
    {
        if (number != packetNumber)
        {
            return false;
        }

        peer.onMulticastProbeAck();
        intervalNs = minIntervalNs;
        return true;
    }

    private boolean hasUnreachablePeer()
    {
        for (int i = 0; i < peers.candidateCount(); i++)
        {
            final Peer peer = peers.candidatePeer(i);
            if (peer != null && !peer.isMulticastReachable())
            {
                return true;
            }
        }

        return false;
    }
}
