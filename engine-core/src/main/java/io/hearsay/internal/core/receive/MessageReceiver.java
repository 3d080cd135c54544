package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.reliability.AckSender;

/** Processes PushMessage and PullResponse packets: counts them for the ACKs, and passes their batches on. */
public final class MessageReceiver
{
    private final PeerTable peers;
    private final AckSender ackSender;
    private final RelayingAcceptor acceptor;
    /** Is null unless broadcasts are signed. */
    private final OriginGate originGate;

    public MessageReceiver(
        final PeerTable peers, final AckSender ackSender, final RelayingAcceptor acceptor, final OriginGate originGate)
    {
        this.peers = peers;
        this.ackSender = ackSender;
        this.acceptor = acceptor;
        this.originGate = originGate;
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
        if (originGate == null)
        {
            packet.trustSender();
            acceptor.accept(packet);
        }
        else
        {
            originGate.accept(packet);
        }
    }
}
