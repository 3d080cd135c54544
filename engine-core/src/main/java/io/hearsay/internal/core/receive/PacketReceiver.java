package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.core.handshake.KeyExchange;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.probe.Prober;
import io.hearsay.internal.core.pull.Advertiser;
import io.hearsay.internal.core.spi.OriginAuthenticator;
import io.hearsay.internal.core.spi.PacketHandler;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.SenderKeys;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Validates, authenticates and decrypts received packets, and then dispatches them. Invalid packets are dropped and
 * counted by cause.
 */
public final class PacketReceiver implements PacketHandler
{
    private static final int NO_MAC = -1;

    private final CycleClock clock;
    private final LocalNode localNode;
    private final OriginTable origins;
    private final PeerTable peers;
    private final PacketSender sender;
    private final OriginAuthenticator authenticator;
    private final EngineCounters counters;
    private final PacketProtection protection;
    private final Rejections rejections;
    private final Packet packet = new Packet();
    private final UnsafeBuffer hash = new UnsafeBuffer(new byte[OriginAuthenticator.HASH_LENGTH]);
    private final PacketDispatcher dispatcher;
    private final IdRenewal idRenewal;
    /**
     * The component that exchanges per-node encryption keys with peers, or null if all nodes encrypt with the shared
     * cluster key.
     */
    private final KeyExchange keyExchange;
    private final Prober prober;
    private final Advertiser advertiser;
    /** Offset, in the packet being decrypted, of the MAC that the sender computed for this node. */
    private int macOffset;

    public PacketReceiver(
        final CycleClock clock,
        final LocalNode localNode,
        final OriginTable origins,
        final PeerTable peers,
        final PacketSender sender,
        final OriginAuthenticator authenticator,
        final EngineCounters counters,
        final PacketProtection protection,
        final Rejections rejections,
        final PacketDispatcher dispatcher,
        final IdRenewal idRenewal,
        final KeyExchange keyExchange,
        final Prober prober,
        final Advertiser advertiser)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.origins = origins;
        this.peers = peers;
        this.sender = sender;
        this.authenticator = authenticator;
        this.counters = counters;
        this.protection = protection;
        this.rejections = rejections;
        this.dispatcher = dispatcher;
        this.idRenewal = idRenewal;
        this.keyExchange = keyExchange;
        this.prober = prober;
        this.advertiser = advertiser;
        if (authenticator != null)
        {
            protection.senderCheck(this::isFromSender);
        }
    }

    @Override
    public void onPacket(final int address, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        clock.onDatagram(length);
        counters.increment(CounterDescriptor.PACKETS_RECEIVED);
        counters.add(CounterDescriptor.BYTES_RECEIVED, length);
        final CounterDescriptor violation = checkHeader(buffer, offset, length);
        if (violation != null)
        {
            rejections.onHeader(address, violation, buffer, offset);
            return;
        }

        final int sealedLength = length - PacketFlyweight.macsLength(buffer, offset, length);
        locateMac(buffer, offset, sealedLength, length);
        final int paddedLength = sealedLength < PacketFlyweight.BODY_OFFSET ? PacketProtection.MALFORMED :
            protection.open(buffer, offset, sealedLength, peers.discovery().isConfigured(address));
        if (paddedLength < 0)
        {
            rejections.onRejected(address, paddedLength, buffer, offset);
            if (keyExchange != null && paddedLength == PacketProtection.UNKNOWN_KEY)
            {
                keyExchange.onUnknownKey(address);
            }
            return;
        }

        packet.wrap(address, buffer, offset, paddedLength);
        // A packet whose sender ID equals this node's ID may come from another node with the same ID, such as a cloned
        // VM. Handshake packets bypass this conflict check, because the handshake must complete to prove that the other
        // node exists.
        if (packet.sender == localNode.id() && !packet.isHandshake())
        {
            idRenewal.onPacketWithLocalId(address, packet.number);
            if (packet.type != PacketFlyweight.KEY_EXCHANGE || sender.isUsed(packet.number))
            {
                return;
            }
        }
        else if (!packet.isHandshake() && idRenewal.wasSentUnderFormerId(packet.sender, packet.number))
        {
            idRenewal.onReflected(address, packet.number);
            return;
        }

        final CounterDescriptor bodyViolation = packet.check();
        if (bodyViolation != null)
        {
            rejections.onBody(address, bodyViolation);
        }
        else if (packet.type == PacketFlyweight.KEY_EXCHANGE)
        {
            peers.onBytes(address, length);
            keyExchange.onPacket(address, packet.sender, PacketFlyweight.keyId(buffer, offset), buffer, packet.body);
        }
        else
        {
            packet.peer = peers.onPacket(address, packet.sender, length, clock.nowNs());
            if (packet.peer != null)
            {
                packet.peer.onNewFlag(PacketFlyweight.isNew(buffer, offset));
            }
            counters.histogram(LatencyDescriptor.HOP).record(clock.nowUs() - packet.sentAtUs);
            dispatcher.onPacket(packet);
            if (packet.isLeaving && peers.onDeparted(packet.sender, clock.nowNs()))
            {
                onOriginLeft(packet.sender);
            }
            final Peer unverified = peers.toVerify(packet.sender, address, clock.nowNs());
            if (unverified != null)
            {
                prober.probe(address, unverified, packet.sender);
            }

            // The anti-amplification limit may allow only one packet, so verifying the address comes first.
            if (packet.isProbe())
            {
                dispatcher.onProbe(packet);
            }
        }
    }

    /**
     * Locates the MAC intended for this node among the MACs at the end of the packet. Also resets the header's size
     * field to exclude the MACs, because the sender encrypted the packet before appending them.
     */
    private void locateMac(
        final MutableDirectBuffer buffer, final int offset, final int sealedLength, final int length)
    {
        final int count = (length - sealedLength) / Long.BYTES;
        final int index = count == 1 ? 0 : SenderKeys.memberOf(localNode.id());
        macOffset = index < count ? offset + sealedLength + index * Long.BYTES : NO_MAC;
        PacketFlyweight.size(buffer, offset, sealedLength - PacketFlyweight.LABEL_LENGTH);
    }

    /**
     * Verifies the packet's MAC, whose key only the sender and this node share. Successful decryption does not
     * authenticate the sender, because every member has the sender's symmetric encryption key and could have used it.
     */
    private boolean isFromSender(final DirectBuffer buffer, final int offset, final int paddedLength)
    {
        final int bodyLength = paddedLength - PacketFlyweight.padding(buffer, offset);
        if (bodyLength < 0 || macOffset == NO_MAC)
        {
            return false;
        }

        authenticator.hash(buffer, offset, PacketFlyweight.BODY_OFFSET + bodyLength, hash);
        final long expected = authenticator.mac(PacketFlyweight.sender(buffer, offset), hash);
        return expected != 0 && expected == buffer.getLong(macOffset, BIG_ENDIAN);
    }

    private CounterDescriptor checkHeader(final DirectBuffer buffer, final int offset, final int length)
    {
        final CounterDescriptor violation = PacketValidator.checkHeader(buffer, offset, length);
        final boolean isUnused =
            keyExchange == null && violation == null &&
                PacketFlyweight.type(buffer, offset) == PacketFlyweight.KEY_EXCHANGE;
        return isUnused ? CounterDescriptor.MALFORMED_TYPE : violation;
    }

    /**
     * Starts advertising a departed publisher's messages to peers. The publisher can no longer retransmit, so peers
     * that missed a message must fetch it from the remaining nodes.
     */
    private void onOriginLeft(final long originId)
    {
        final Origin origin = origins.find(originId);
        if (origin != null)
        {
            advertiser.advertise(origin.index());
        }
    }
}
