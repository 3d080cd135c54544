package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.lifecycle.IdRenewal;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.SecurityPolicy;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Validates, authenticates and decrypts received packets, and then dispatches them. Invalid packets are dropped and
 * counted by cause.
 */
public final class PacketReceiver implements PacketHandler
{
    private final WorkBudget budget;
    private final CycleClock clock;
    private final LocalNode localNode;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final PacketProtection protection;
    private final Rejections rejections;
    private final Packet packet = new Packet();
    private final PacketDispatcher dispatcher;
    private final IdRenewal idRenewal;
    private final SecurityPolicy security;
    private boolean wasAuthentic;

    public PacketReceiver(
        final Env env,
        final LocalNode localNode,
        final PeerTable peers,
        final PacketProtection protection,
        final Rejections rejections,
        final PacketDispatcher dispatcher,
        final IdRenewal idRenewal,
        final SecurityPolicy security)
    {
        budget = env.budget();
        clock = env.clock();
        this.localNode = localNode;
        this.peers = peers;
        counters = env.counters();
        this.protection = protection;
        this.rejections = rejections;
        this.dispatcher = dispatcher;
        this.idRenewal = idRenewal;
        this.security = security;
    }

    @Override
    public boolean acceptsMore()
    {
        return budget.hasRemaining();
    }

    @Override
    public boolean wasPacketAuthentic()
    {
        return wasAuthentic;
    }

    @Override
    public void onUnreachable(final int address)
    {
        dispatcher.onUnreachable(address);
    }

    @Override
    public void onClosed(final int address)
    {
        dispatcher.onClosed(address);
    }

    @Override
    public void onPacket(final int address, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        wasAuthentic = false;
        buffer.boundsCheck(offset, length); // The fields of the packet are read without further checks.
        clock.onDatagram(length);
        budget.spend(WorkBudget.DATAGRAM + length);
        counters.increment(CounterDescriptor.PACKETS_RECEIVED);
        counters.add(CounterDescriptor.BYTES_RECEIVED, length);
        if (!isHeaderValid(buffer, offset, length))
        {
            rejections.onHeader(address, buffer, offset, length);
            return;
        }

        if (security.usesSessions() && PacketFlyweight.sender(buffer, offset) == localNode.id() &&
            PacketFlyweight.type(buffer, offset) != PacketFlyweight.KEY_EXCHANGE)
        {
            counters.increment(CounterDescriptor.REJECTED_MISDIRECTED); // A node has no session with itself.
            return;
        }

        final int paddedLength = protection.open(buffer, offset, length, peers.discovery().isConfigured(address));
        if (paddedLength < 0)
        {
            rejections.onRejected(address, paddedLength, buffer, offset);
            if (paddedLength == PacketProtection.UNKNOWN_KEY)
            {
                security.connect(address);
            }
            return;
        }

        packet.wrap(address, buffer, offset, paddedLength);
        // The sender ID of a handshake packet is not authenticated, so only the handshake can detect a duplicate ID.
        final boolean isHandshake = packet.type == PacketFlyweight.KEY_EXCHANGE;
        wasAuthentic = !isHandshake;
        if (!isHandshake && packet.sender == localNode.id())
        {
            idRenewal.onPacketWithLocalId(address, packet.number);
            return;
        }
        if (!isHandshake && idRenewal.wasSentUnderFormerId(packet.sender, packet.number))
        {
            idRenewal.onReflected(address, packet.number);
            return;
        }

        final Packet.Validity validity = packet.check();
        if (validity != Packet.Validity.VALID)
        {
            rejections.onBody(address, validity);
        }
        else if (isHandshake)
        {
            peers.onBytes(address, length);
            security.onHandshake(address, buffer, packet.body);
        }
        else if (packet.isLeaving && !peers.hasHadContact())
        {
            // The sender can no longer introduce this node, and its departure is no evidence that the cluster is new.
            counters.increment(CounterDescriptor.REJECTED_MISDIRECTED);
        }
        else if (!security.intercept(address, buffer, offset))
        {
            packet.peer = peers.onPacket(address, packet.sender, length, clock.nowNs());
            if (packet.peer != null)
            {
                onHeader(packet.peer, PacketFlyweight.isNew(buffer, offset));
            }
            else if (!peers.hasSpaceFor(address))
            {
                rejections.onPeerTableFull(address);
            }
            counters.histogram(LatencyDescriptor.HOP).record(clock.nowUs() - packet.sentAtUs);
            dispatcher.onPacket(packet);
            if (packet.peer == null && security.usesSessions() && peers.find(packet.sender) != null)
            {
                // The ACK of a probe has made the sender a peer, and it may never send another packet.
                onHeader(peers.find(packet.sender), PacketFlyweight.isNew(buffer, offset));
            }
        }
    }

    private void onHeader(final Peer peer, final boolean isNew)
    {
        if (!peer.hasTimestamp())
        {
            security.onAdmitted(peer);
        }
        peer.onNewFlag(isNew);
        peer.onTimestamp(packet.sentAtUs, clock.nowNs());
    }

    private boolean isHeaderValid(final DirectBuffer buffer, final int offset, final int length)
    {
        // Handshakes exist only in clusters with certificates.
        return PacketValidator.isHeaderValid(buffer, offset, length) && (security.usesSessions() ||
            PacketFlyweight.type(buffer, offset) < PacketFlyweight.KEY_EXCHANGE);
    }
}
