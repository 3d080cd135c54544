package io.hearsay.internal.core.receive;

import java.nio.ByteOrder;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.MulticastProber;
import io.hearsay.internal.core.reliability.AckWindows;
import io.hearsay.internal.core.wire.AckFlyweight;
import org.agrona.DirectBuffer;

/**
 * Reads acknowledgements. Those of pushes belong to a window of {@link AckWindows}, those of probes show which node is
 * behind an address.
 */
public final class AckReceiver
{
    private final NodeState node;
    private final AckWindows ackWindows;
    private final MulticastProber groupProber;

    public AckReceiver(final NodeState node, final AckWindows ackWindows, final MulticastProber groupProber)
    {
        this.groupProber = groupProber;
        this.node = node;
        this.ackWindows = ackWindows;
    }

    void onAcks(final long sender, final int address, final DirectBuffer buffer, final int body, final int bodyLength)
    {
        if (buffer.getLong(body, ByteOrder.BIG_ENDIAN) != node.nodeId)
        {
            node.counters.increment(CounterDescriptor.ACKS_MISDIRECTED);
            return;
        }

        final boolean isKnown = isPeerAt(sender, address);
        for (int at = body + AckFlyweight.TO_LENGTH; at < body + bodyLength; at += AckFlyweight.LENGTH)
        {
            final long packetNumber = AckFlyweight.packetNumber(buffer, at);
            final int newCount = AckFlyweight.newCount(buffer, at);
            final boolean isProbe = newCount == AckFlyweight.PROBE;
            final boolean isExpected = isProbe ?
                onProbeAck(sender, address, packetNumber) :
                isKnown && ackWindows.onAck(address, packetNumber, newCount, node.nowNs);
            node.counters.increment(
                isExpected ? CounterDescriptor.ACKS_RECEIVED : CounterDescriptor.ACKS_UNSOLICITED);
            if (!isProbe && !isExpected && isKnown)
            {
                // the peer was not asked, since it left such pushes unanswered, or it answers very late
                node.peers.at(address).onPushAck(Integer.MAX_VALUE);
            }
            if (newCount == AckFlyweight.BACK_PRESSURE && isKnown)
            {
                node.peers.at(address).noRoomCount++;
            }
        }
    }

    /** Whether a sender is the known peer at an address. Only then its acknowledgements of pushes count. */
    private boolean isPeerAt(final long sender, final int address)
    {
        final Peer peer = node.peers.at(address);
        return peer != null && peer.id() == sender;
    }

    private boolean onProbeAck(final long sender, final int address, final long packetNumber)
    {
        final long sentNs = node.peers.onProbeAck(sender, address, packetNumber, node.nowNs);
        if (sentNs == PeerTable.NO_PROBE)
        {
            final Peer peer = isPeerAt(sender, address) ? node.peers.at(address) : null;
            return peer != null && (groupProber.onAnswer(peer, packetNumber) ||
                peer.path != null && peer.path.onAnswer(packetNumber));
        }

        if (node.sender.isFarewell(packetNumber))
        {
            node.peers.onParted(sender, node.nowNs);
        }
        else if (sentNs != PeerTable.LATE)
        {
            node.onRoundTrip(node.peers.at(address), node.nowNs - sentNs);
        }
        return true;
    }
}
