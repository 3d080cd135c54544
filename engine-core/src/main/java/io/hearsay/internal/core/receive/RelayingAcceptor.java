package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.push.Relay;

/** Relays a packet whose batches have been authenticated, if its route requires that, and then accepts its messages. */
public record RelayingAcceptor(LocalNode localNode, Relay relay, Acceptor acceptor)
{
    /** Returns true if a packet is relayed, provided that it is authentic. */
    boolean relays(final Packet packet)
    {
        return packet.hasArc() && packet.peer != null && packet.publisher() != localNode.id();
    }

    void accept(final Packet packet)
    {
        if (packet.isRouted())
        {
            relay.onRoute(packet.buffer, packet.body);
        }
        if (relays(packet) && packet.isRelayable())
        {
            relay.forward(packet.buffer, packet.body, packet.bodyLength);
        }
        acceptor.accept(packet);
    }
}
