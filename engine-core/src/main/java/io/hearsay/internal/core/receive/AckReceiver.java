package io.hearsay.internal.core.receive;

import java.util.function.LongConsumer;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.congestion.NetworkPath;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.probe.PathMtuProber;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.reliability.OutboundStreams;
import io.hearsay.internal.core.wire.AckFlyweight;
import org.agrona.DirectBuffer;

/**
 * Processes PushAck packets. A cumulative ACK updates the path and the member's progress. The ACK of a probe confirms
 * what the probe tested: the peer's address, the path MTU or multicast reachability.
 */
public final class AckReceiver
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final RttStats rtt;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final OutboundStreams streams;
    private final PathMtuProber pathMtuProber;
    private final MulticastProber multicastProber;
    private final LongConsumer onPacketResolved;
    private final long ackTimeoutNs;

    public AckReceiver(
        final CycleClock clock,
        final LocalNode localNode,
        final RttStats rtt,
        final PeerTable peers,
        final PacketSender sender,
        final Settings settings,
        final EngineCounters counters,
        final AckWindows ackWindows,
        final OutboundStreams streams,
        final PathMtuProber pathMtuProber,
        final MulticastProber multicastProber)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.rtt = rtt;
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.streams = streams;
        this.pathMtuProber = pathMtuProber;
        this.multicastProber = multicastProber;
        onPacketResolved = ackWindows::onAck;
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    void onAck(final Packet packet)
    {
        if (AckFlyweight.to(packet.buffer, packet.body) != localNode.id())
        {
            counters.increment(CounterDescriptor.ACKS_MISDIRECTED);
            return;
        }
        final long number = AckFlyweight.packetNumber(packet.buffer, packet.body);
        final boolean isExpected = packet.bodyLength == AckFlyweight.PROBE_LENGTH ?
            onProbeAck(packet.sender, packet.address, number) : onCumulativeAck(packet, number);
        counters.increment(isExpected ? CounterDescriptor.ACKS_RECEIVED : CounterDescriptor.ACKS_UNSOLICITED);
    }

    private boolean onCumulativeAck(final Packet packet, final long largest)
    {
        final Peer peer = packet.peer;
        if (peer == null || largest != AckFlyweight.NONE && !sender.isUsed(largest))
        {
            return false;
        }
        assert peer.id() == packet.sender : "Only a member's own ACK may advance its progress";
        final DirectBuffer buffer = packet.buffer;
        final int body = packet.body;
        if (streams.onAck(peer, buffer, body, packet.bodyLength))
        {
            peer.resetAckTimeout();
        }
        if (!peer.acks().onAckReceived(packet.number))
        {
            return true;
        }
        final NetworkPath path = peer.path();
        final int inFlight = path.inFlight();
        final int delivered = path.delivered();
        final long delayNs = Math.min(ackTimeoutNs, Integer.toUnsignedLong(AckFlyweight.delayUs(buffer, body)) * 1_000);
        path.onWindowUpdate(
            AckFlyweight.receiveWindow(buffer, body), AckFlyweight.pushWindow(buffer, body), clock.nowNs());
        path.onAck(largest, AckFlyweight.received(buffer, body), delayNs, onPacketResolved, clock.receivedNs());
        if (path.inFlight() < inFlight)
        {
            final boolean areAllLost = path.delivered() == delivered;
            peer.onPushesResolved(areAllLost);
            if (!areAllLost)
            {
                peer.resetAckTimeout();
            }
            if (path.hasMissing() && !peer.isMulticastReachable())
            {
                pathMtuProber.onLoss(peer);
            }
        }
        rtt.onAck(peer);
        return true;
    }

    private boolean onProbeAck(final long senderId, final int address, final long packetNumber)
    {
        final long sentNs = peers.onProbeAck(senderId, address, packetNumber, clock.nowNs());
        final Peer peer = peers.at(address);
        if (sentNs == PeerTable.NO_PROBE)
        {
            return peer != null && peer.id() == senderId && (multicastProber.onAck(peer, packetNumber) ||
                peer.pathMtu() != null && peer.pathMtu().onAck(packetNumber));
        }
        if (sender.hasLeavingFlag(packetNumber))
        {
            peers.onDeparted(senderId, clock.nowNs());
        }
        else if (sentNs != PeerTable.LATE)
        {
            peer.path().rtt().onProbeAck(sentNs, clock.receivedNs());
            rtt.onAck(peer);
        }
        return true;
    }
}
