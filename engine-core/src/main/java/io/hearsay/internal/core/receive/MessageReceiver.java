package io.hearsay.internal.core.receive;

import java.util.function.Consumer;

import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.push.Relay;
import io.hearsay.internal.core.reliability.AckSender;

/** Processes PushMessage and PullResponse packets: relays them if necessary, and passes their batches on. */
public final class MessageReceiver
{
    private final LocalNode localNode;
    private final PeerTable peers;
    private final Relay relay;
    private final AckSender ackSender;
    /** Authenticates the batches first if broadcasts are signed. */
    private final Consumer<Packet> acceptor;

    public MessageReceiver(
        final LocalNode localNode,
        final PeerTable peers,
        final Relay relay,
        final AckSender ackSender,
        final Acceptor acceptor,
        final OriginGate originGate)
    {
        this.localNode = localNode;
        this.peers = peers;
        this.relay = relay;
        this.ackSender = ackSender;
        this.acceptor = originGate == null ? acceptor::accept : originGate::accept;
    }

    void onMessages(final Packet packet)
    {
        if (packet.batchCount == 0)
        {
            return;
        }

        final long publisher = packet.publisher();
        if (packet.hasArc() && packet.peer != null && publisher != localNode.id())
        {
            relay.forward(packet.buffer, packet.body, packet.bodyLength);
        }
        if (packet.isRouted() || publisher == packet.sender)
        {
            ackSender.onData(packet.isRouted() ? peers.find(publisher) : packet.peer, packet.bodyLength);
        }
        acceptor.accept(packet);
    }
}
