package io.hearsay.internal.core.receive;

import java.util.function.Consumer;

import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.reliability.AckSender;

/** Processes PushMessage and PullResponse packets: counts them for the ACKs, and passes their batches on. */
public final class MessageReceiver
{
    private final PeerTable peers;
    private final AckSender ackSender;
    /** Authenticates the batches first if broadcasts are signed. */
    private final Consumer<Packet> acceptor;

    public MessageReceiver(
        final PeerTable peers, final AckSender ackSender, final RelayingAcceptor acceptor, final OriginGate originGate)
    {
        this.peers = peers;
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
        if (packet.isRouted() || publisher == packet.sender)
        {
            ackSender.onData(packet.isRouted() ? peers.find(publisher) : packet.peer, packet.bodyLength);
        }
        acceptor.accept(packet);
    }
}
