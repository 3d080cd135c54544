package io.hearsay.internal.core.receive;

import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.node.RttStats;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.wire.AckFlyweight;
import org.agrona.DirectBuffer;

/**
 * Processes ACK packets. An ACK for pushed messages is passed to {@link AckWindows}. An ACK for a probe confirms what
 * the probe tested: the peer's address, the path MTU or multicast reachability.
 */
public final class AckReceiver
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final RttStats rtt;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final AckWindows ackWindows;
    private final MulticastProber multicastProber;

    public AckReceiver(
        final CycleClock clock,
        final LocalNode localNode,
        final RttStats rtt,
        final PeerTable peers,
        final PacketSender sender,
        final EngineCounters counters,
        final AckWindows ackWindows,
        final MulticastProber multicastProber)
    {
        this.multicastProber = multicastProber;
        this.clock = clock;
        this.localNode = localNode;
        this.rtt = rtt;
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        this.ackWindows = ackWindows;
    }

    void onAcks(final long senderId, final int address, final DirectBuffer buffer, final int body, final int bodyLength)
    {
        if (buffer.getLong(body, ByteOrder.BIG_ENDIAN) != localNode.id())
        {
            counters.increment(CounterDescriptor.ACKS_MISDIRECTED);
            return;
        }

        final boolean isKnown = isPeerAt(senderId, address);
        for (int at = body + AckFlyweight.TO_LENGTH; at < body + bodyLength; at += AckFlyweight.LENGTH)
        {
            final long packetNumber = AckFlyweight.packetNumber(buffer, at);
            final int newCount = AckFlyweight.newCount(buffer, at);
            final boolean isProbe = newCount == AckFlyweight.PROBE;
            final boolean isExpected = isProbe ?
                onProbeAck(senderId, address, packetNumber) :
                isKnown && ackWindows.onAck(address, packetNumber, newCount, clock.nowNs());
            counters.increment(
                isExpected ? CounterDescriptor.ACKS_RECEIVED : CounterDescriptor.ACKS_UNSOLICITED);
            if (!isProbe && !isExpected && isKnown)
            {
                // An unexpected or very late ACK still shows that pushes are reaching the peer again.
                peers.at(address).onPushAck(Integer.MAX_VALUE);
            }
            if (newCount == AckFlyweight.BACK_PRESSURE && isKnown)
            {
                peers.at(address).onBackPressure();
            }
        }
    }

    /**
     * Returns true if the given node is the peer registered at the given address. An ACK for a push is accepted only if
     * its sender and source address pass this check.
     */
    private boolean isPeerAt(final long senderId, final int address)
    {
        final Peer peer = peers.at(address);
        return peer != null && peer.id() == senderId;
    }

    private boolean onProbeAck(final long senderId, final int address, final long packetNumber)
    {
        final long sentNs = peers.onProbeAck(senderId, address, packetNumber, clock.nowNs());
        if (sentNs == PeerTable.NO_PROBE)
        {
            final Peer peer = isPeerAt(senderId, address) ? peers.at(address) : null;
            return peer != null && (multicastProber.onAck(peer, packetNumber) ||
                peer.pathMtu() != null && peer.pathMtu().onAck(packetNumber));
        }

        if (sender.hasLeavingFlag(packetNumber))
        {
            peers.onDeparted(senderId, clock.nowNs());
        }
        else if (sentNs != PeerTable.LATE)
        {
            rtt.onRttSample(peers.at(address), clock.nowNs() - sentNs);
        }
        return true;
    }
}
