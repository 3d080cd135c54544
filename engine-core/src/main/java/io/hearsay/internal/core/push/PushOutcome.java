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
    private final RetransmitBuffer heldMessages;
    private final CongestionWindow pushLimit;
    private final PathMtuProber pathProber;

    public PushOutcome(
        final CycleClock clock,
        final RttStats rtt,
        final PeerTable peers,
        final EngineCounters counters,
        final HotOrigins hotOrigins,
        final RetransmitBuffer heldMessages,
        final CongestionWindow pushLimit,
        final PathMtuProber pathProber)
    {
        this.clock = clock;
        this.rtt = rtt;
        this.peers = peers;
        this.counters = counters;
        this.hotOrigins = hotOrigins;
        this.heldMessages = heldMessages;
        this.pushLimit = pushLimit;
        this.pathProber = pathProber;
    }

    @Override
    public void onAnswer(final int address, final int length, final long roundTripNs)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            peer.onPushAck(length);
            rtt.onPushAck(peer, roundTripNs);
        }
    }

    @Override
    public void onUnanswered(final int address, final int length, final long sentNs)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            if (!peer.isMulticastReachable())
            {
                pathProber.onUnanswered(peer);
            }
            peer.onAckTimeout(length, sentNs, clock.nowNs());
        }
    }

    @Override
    public void onNoRoom()
    {
        counters.increment(CounterDescriptor.BACK_PRESSURE_RECEIVED);
        pushLimit.onNoRoom();
        heldMessages.onNoRoom();
    }

    @Override
    public void onMissed(final int originIndex)
    {
        hotOrigins.onNewMessages(originIndex, PacketTransport.NULL_ADDRESS);
    }

    @Override
    public void onHeldBy(final int address, final int originIndex, final long firstSequence, final int count)
    {
        final Peer peer = peers.at(address);
        if (peer != null)
        {
            heldMessages.onHeldBy(peer, originIndex, firstSequence, count);
        }
    }

    @Override
    public void onOwnEnded(final int length, final boolean isExpired, final long elapsedNs)
    {
        pushLimit.onEnded(length, isExpired, elapsedNs);
    }
}
