package io.hearsay.internal.core.push;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.pull.HotOrigins;
import io.hearsay.internal.core.reliability.AckWindowHandler;
import io.hearsay.internal.core.reliability.CongestionWindow;
import io.hearsay.internal.core.reliability.RetransmitBuffer;
import io.hearsay.internal.core.spi.PacketTransport;

/**
 * Forwards ACKs and ACK timeouts to RTT estimation, congestion control, retransmission, path MTU discovery and
 * anti-entropy.
 */
public final class PushOutcome implements AckWindowHandler
{
    private final CycleClock clock;
    private final RttStats rtt;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final HotOrigins hotOrigins;
    private final RetransmitBuffer retransmitBuffer;
    private final CongestionWindow congestionWindow;
    private final PathMtuProber pathMtuProber;

    public PushOutcome(
        final CycleClock clock,
        final RttStats rtt,
        final PeerTable peers,
        final EngineCounters counters,
        final HotOrigins hotOrigins,
        final RetransmitBuffer retransmitBuffer,
        final CongestionWindow congestionWindow,
        final PathMtuProber pathMtuProber)
    {
        this.clock = clock;
        this.rtt = rtt;
        this.peers = peers;
        this.counters = counters;
        this.hotOrigins = hotOrigins;
        this.retransmitBuffer = retransmitBuffer;
        this.congestionWindow = congestionWindow;
        this.pathMtuProber = pathMtuProber;
    }

    @Override
    public void onAck(final int address, final int length, final long rttNs)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            peer.onPushAck(length);
            rtt.onPushAck(peer, rttNs);
        }
    }

    @Override
    public void onAckTimeout(final int address, final int length, final long sentNs)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            if (!peer.isMulticastReachable())
            {
                pathMtuProber.onLoss(peer);
            }
            peer.onAckTimeout(length, sentNs, clock.nowNs());
        }
    }

    @Override
    public void onBackPressure()
    {
        counters.increment(CounterDescriptor.BACK_PRESSURE_RECEIVED);
        congestionWindow.onBackPressure();
        retransmitBuffer.onBackPressure();
    }

    @Override
    public void onNoMajority(final int originIndex)
    {
        hotOrigins.onNewMessages(originIndex, PacketTransport.NULL_ADDRESS);
    }

    @Override
    public void onAckedBy(final int address, final int originIndex, final long firstSequence, final int count)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            retransmitBuffer.onAckedBy(peer, originIndex, firstSequence, count);
        }
    }

    @Override
    public void onLocalPushCompleted(final int length, final boolean isExpired, final long elapsedNs)
    {
        congestionWindow.onCompleted(length, isExpired, elapsedNs);
    }
}
