package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.wire.PacketFlyweight;

/** Dispatches each validated packet to the handler for its type, and schedules its ACK. */
public final class PacketDispatcher
{
    private final MessageReceiver messageReceiver;
    private final AckReceiver ackReceiver;
    private final SyncReceiver syncReceiver;
    private final RequestReceiver requestReceiver;
    private final ProbeReceiver probeReceiver;
    private final SecurityPolicy security;
    private final AckSender ackSender;
    private final StreamLeases leases;

    public PacketDispatcher(
        final MessageReceiver messageReceiver,
        final AckReceiver ackReceiver,
        final SyncReceiver syncReceiver,
        final RequestReceiver requestReceiver,
        final ProbeReceiver probeReceiver,
        final SecurityPolicy security,
        final AckSender ackSender,
        final StreamLeases leases)
    {
        this.messageReceiver = messageReceiver;
        this.ackReceiver = ackReceiver;
        this.syncReceiver = syncReceiver;
        this.requestReceiver = requestReceiver;
        this.probeReceiver = probeReceiver;
        this.security = security;
        this.ackSender = ackSender;
        this.leases = leases;
    }

    void onUnreachable(final int address)
    {
        probeReceiver.onUnreachable(address);
    }

    void onClosed(final int address)
    {
        probeReceiver.onClosed(address);
    }

    void onPacket(final Packet packet)
    {
        if (packet.peer != null)
        {
            leases.onPacket(packet.peer);
        }
        else if (security.usesSessions())
        {
            // The sender has been neither logged nor listed. Its messages are pulled once it has become a peer.
            for (int i = 0; i < packet.batchCount; i++)
            {
                packet.reject(i, CounterDescriptor.MESSAGES_REJECTED);
            }
        }
        switch (packet.type)
        {
            case PacketFlyweight.PUSH_ACK -> ackReceiver.onAck(packet);
            case PacketFlyweight.PULL_SYNC -> syncReceiver.onSync(packet);
            case PacketFlyweight.PULL_REQUEST -> requestReceiver.onRequest(packet);
            case PacketFlyweight.CREDENTIALS -> security.onCredentials(packet.peer, packet.buffer, packet.body);
            default -> messageReceiver.onMessages(packet);
        }
        final boolean isAckEliciting = packet.isRouted() ?
            packet.hasArc() : packet.batchCount > 0 || packet.requestsAck() && !packet.isProbe();
        if (packet.peer != null && packet.type != PacketFlyweight.PUSH_ACK && isAckEliciting)
        {
            ackSender.onPacket(packet.peer, packet.number, packet.batchCount > 0 ?
                packet.bodyLength : 0, packet.requestsAck());
        }

        probeReceiver.onPacket(packet);
    }
}
