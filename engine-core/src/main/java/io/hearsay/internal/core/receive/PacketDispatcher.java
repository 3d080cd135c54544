package io.hearsay.internal.core.receive;

import java.util.function.Consumer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.handshake.SecurityPolicy;
import io.hearsay.internal.core.membership.MemberSync;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.pull.PullResponder;
import io.hearsay.internal.core.push.Relay;
import io.hearsay.internal.core.reliability.AckSender;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Dispatches each validated packet to the handler for its type, and schedules its ACK.
 */
public final class PacketDispatcher
{
    private final LocalNode localNode;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final Consumer<Packet> acceptor;
    private final SecurityPolicy security;
    private final AckSender ackSender;
    private final AckReceiver ackReceiver;
    private final SyncReceiver syncReceiver;
    private final PullResponder responder;
    private final MemberSync memberSync;
    private final StreamLeases leases;
    private final Relay relay;

    public PacketDispatcher(
        final LocalNode localNode,
        final PeerTable peers,
        final EngineCounters counters,
        final Acceptor acceptor,
        final OriginGate originGate,
        final SecurityPolicy security,
        final AckSender ackSender,
        final AckReceiver ackReceiver,
        final SyncReceiver syncReceiver,
        final PullResponder responder,
        final MemberSync memberSync,
        final StreamLeases leases,
        final Relay relay)
    {
        this.localNode = localNode;
        this.peers = peers;
        this.counters = counters;
        this.acceptor = originGate == null ? acceptor::accept : originGate::accept;
        this.security = security;
        this.ackSender = ackSender;
        this.ackReceiver = ackReceiver;
        this.syncReceiver = syncReceiver;
        this.responder = responder;
        this.memberSync = memberSync;
        this.leases = leases;
        this.relay = relay;
    }

    void onPacket(final Packet packet)
    {
        if (packet.peer != null)
        {
            leases.onPacket(packet.peer);
        }
        switch (packet.type)
        {
            case PacketFlyweight.PUSH_ACK -> ackReceiver.onAck(packet);
            case PacketFlyweight.PULL_SYNC -> onSync(packet);
            case PacketFlyweight.PULL_REQUEST -> onRequest(packet);
            case PacketFlyweight.CREDENTIALS -> security.onCredentials(packet.peer, packet.buffer, packet.body);
            default -> onMessages(packet);
        }
        final boolean isAckEliciting = packet.isRouted() ?
            packet.hasArc() : packet.batchCount > 0 || packet.requestsAck();
        if (packet.peer != null && packet.type != PacketFlyweight.PUSH_ACK && isAckEliciting)
        {
            ackSender.onPacket(packet.peer, packet.number, packet.batchCount > 0 ?
                packet.bodyLength : 0, packet.requestsAck());
        }
    }

    void onProbe(final Packet packet)
    {
        if (peers.shouldAckProbeAt(packet.peer, packet.address))
        {
            // If two nodes restart or move at the same time, each has an outdated address for the other. ACKs that were
            // sent only to recorded addresses would never arrive.
            ackSender.ackProbe(packet.sender, packet.address, packet.number);
        }
        else if (packet.peer != null)
        {
            ackSender.ackProbe(packet.sender, packet.peer.address(), packet.number);
        }
    }

    private void onMessages(final Packet packet)
    {
        counters.add(CounterDescriptor.RESPONSES_RECEIVED, packet.type == PacketFlyweight.PULL_RESPONSE ? 1 : 0);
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

    private void onSync(final Packet packet)
    {
        counters.increment(CounterDescriptor.SYNCS_RECEIVED);
        if (packet.peer != null)
        {
            syncReceiver.onSync(packet.peer, packet.buffer, packet.body, packet.bodyLength);
        }
    }

    private void onRequest(final Packet packet)
    {
        counters.increment(CounterDescriptor.REQUESTS_RECEIVED);
        final int ranges = packet.body + RangeFlyweight.TO_LENGTH;
        final int length = packet.bodyLength - RangeFlyweight.TO_LENGTH;
        if (packet.buffer.getLong(packet.body, BIG_ENDIAN) != localNode.id())
        {
            counters.increment(CounterDescriptor.REQUESTS_MISDIRECTED);
        }
        else if (packet.peer != null && length > 0 && RangeFlyweight.isMembers(packet.buffer, ranges))
        {
            memberSync.onRequest(packet.peer, packet.buffer, ranges, length);
        }
        else if (packet.peer != null)
        {
            responder.onRequest(packet.peer, packet.buffer, ranges, length);
        }
    }
}
