package io.hearsay.internal.crypto.protection;

import java.nio.ByteOrder;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.cipher.Algorithm;
import io.hearsay.internal.crypto.cipher.CipherFactory;
import io.hearsay.internal.crypto.cipher.JdkCrypto;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;

import static io.hearsay.internal.core.options.ProtocolParameters.REPLAY_WINDOW;
import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.MAX_PACKET_LENGTH;

/**
 * Protects the packets of a cluster with certificates (PROTOCOL.md, "Sessions"). A unicast packet is encrypted with a
 * key that only its sender and receiver know. A multicast packet is encrypted with the sender's key, which all peers
 * know, so it also carries a MAC for each receiver.
 * <p>
 * Only the agent thread uses this class. It allocates only when a key is added or first used.
 */
public final class Sessions implements AutoCloseable
{
    private static final long SWEEP_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final SuiteRing ring;
    private final int capacity;
    private final Long2ObjectHashMap<PeerSessions> peers = new Long2ObjectHashMap<>();
    private final CipherFactory ciphers = new CipherFactory(MAX_PACKET_LENGTH);
    private final MessageDigest digest = JdkCrypto.newDigest("SHA-256");
    private final byte[] hashed = new byte[MAX_PACKET_LENGTH];
    private final byte[] hash = new byte[digest.getDigestLength()];

    private long localId;
    private ClusterKey senderSecret;
    private SessionKey senderKey;
    private long nowNs;
    private long sweptNs;

    /**
     * The secrets that a handshake has produced, which {@link #add} erases.
     *
     * @param peerSenderKey the peer's sender key if this node was the initiator, and otherwise null.
     */
    public record Secrets(ClusterKey sending, ClusterKey receiving, ClusterKey peerSenderKey) implements AutoCloseable
    {
        @Override
        public void close()
        {
            CloseHelper.closeAll(sending, receiving, peerSenderKey);
        }
    }

    Sessions(final Settings settings, final SuiteRing ring)
    {
        this.ring = ring;
        capacity = SenderTable.capacity(settings.getInt(EngineOption.MAX_SENDERS), Runtime.getRuntime().maxMemory());
    }

    /** Ends all sessions, and sets the node ID under which this node will send. */
    public void reset(final long nodeId)
    {
        localId = nodeId;
        peers.values().forEach(PeerSessions::close);
        peers.clear();
    }

    /** Replaces the key of this node's multicast packets, and takes ownership of the new one. */
    public void senderKey(final ClusterKey secret)
    {
        CloseHelper.closeAll(senderSecret, senderKey);
        senderSecret = secret;
        senderKey = new SessionKey(secret, localId, ciphers, null);
    }

    /** Returns a copy of this node's sender key, which the caller must erase. */
    public byte[] senderKey()
    {
        return senderSecret.bytes().clone();
    }

    /** Adds a session. If there are too many peers, the one that has been silent for the longest time is dropped. */
    public void add(final long peerId, final Secrets secrets)
    {
        if (!peers.containsKey(peerId) && peers.size() >= capacity)
        {
            remove(Collections.max(peers.keySet(), Comparator.comparingLong(this::silentNs)));
        }

        final PeerSessions peer = peers.computeIfAbsent(peerId, (long id) -> new PeerSessions(nowNs));
        try (secrets)
        {
            final SessionKey sending = new SessionKey(secrets.sending, localId, ciphers, null);
            final SessionKey receiving = newReceivingKey(secrets.receiving, peerId);
            final boolean isInitiator = secrets.peerSenderKey != null;
            peer.add(new Session(sending, receiving, secrets.sending, secrets.receiving, nowNs), isInitiator);
            if (isInitiator)
            {
                peer.addSenderKey(newReceivingKey(secrets.peerSenderKey, peerId), nowNs);
            }
        }
    }

    public void remove(final long peerId)
    {
        CloseHelper.close(peers.remove(peerId));
    }

    public boolean canSendTo(final long peerId)
    {
        return sendingSession(peerId) != null;
    }

    /** Returns the time since a peer's last packet, or {@link Long#MAX_VALUE} if there is no session with it. */
    public long silentNs(final long peerId)
    {
        final PeerSessions peer = peers.get(peerId);
        return peer == null ? Long.MAX_VALUE : nowNs - peer.receivedNs();
    }

    @Override
    public void close()
    {
        reset(localId);
        CloseHelper.closeAll(senderSecret, senderKey);
        ciphers.wipe();
    }

    void onCycle(final long cycleNs)
    {
        nowNs = cycleNs;
        if (nowNs - sweptNs >= SWEEP_INTERVAL_NS)
        {
            sweptNs = nowNs;
            for (final Iterator<PeerSessions> iterator = peers.values().iterator(); iterator.hasNext();)
            {
                final PeerSessions peer = iterator.next();
                if (!peer.expire(nowNs))
                {
                    peer.close();
                    iterator.remove();
                }
            }
        }
    }

    int sealFor(final long receiver, final MutableDirectBuffer packet, final int bodyLength)
    {
        final Session session = sendingSession(receiver);
        return session == null ?
            PairwiseProtection.NO_SESSION : session.sending.seal(ring.sending().algorithm(), packet, bodyLength);
    }

    /** The size field is authenticated without the trailer, so sealing again for other receivers reuses no nonce. */
    int sealForGroup(final LongArrayList receivers, final MutableDirectBuffer packet, final int bodyLength)
    {
        final Algorithm algorithm = ring.sending().algorithm();
        PacketFlyweight.flags(packet, 0, (byte)(PacketFlyweight.flags(packet, 0) | PacketFlyweight.HAS_MACS));
        final int sealedLength = senderKey.seal(algorithm, packet, bodyLength);
        hash(packet, 0, sealedLength);

        int count = 0;
        for (int i = 0; i < receivers.size(); i++)
        {
            final Session session = sendingSession(receivers.getLong(i));
            if (session != null)
            {
                packet.putLong(sealedLength + count++ * Long.BYTES, session.sendingMac(hash), ByteOrder.BIG_ENDIAN);
            }
        }
        final int length = sealedLength + PacketFlyweight.macsLength(count);
        packet.putByte(length - 1, (byte)count);
        PacketFlyweight.putProtection(packet, 0, algorithm.number(), length, senderKey.id());

        return length;
    }

    int open(final MutableDirectBuffer packet, final int offset, final int length)
    {
        if (length < BODY_OFFSET || length > MAX_PACKET_LENGTH ||
            PacketFlyweight.size(packet, offset) != length - PacketFlyweight.LABEL_LENGTH)
        {
            return PacketProtection.MALFORMED;
        }

        final Algorithm algorithm = ring.accepted(PacketFlyweight.algorithm(packet, offset));
        final PeerSessions peer = peers.get(PacketFlyweight.sender(packet, offset));
        if (algorithm == null || peer == null)
        {
            return algorithm == null ? PacketProtection.ALGORITHM_NOT_ACCEPTED : PacketProtection.UNKNOWN_KEY;
        }
        if ((PacketFlyweight.flags(packet, offset) & PacketFlyweight.HAS_MACS) != 0)
        {
            return openMulticast(peer, algorithm, packet, offset, length);
        }

        final Session session = peer.find(PacketFlyweight.keyId(packet, offset));
        return session == null ? PacketProtection.UNKNOWN_KEY :
            onOpened(peer, session, session.receiving.open(algorithm, packet, offset, length));
    }

    private int openMulticast(
        final PeerSessions peer,
        final Algorithm algorithm,
        final MutableDirectBuffer packet,
        final int offset,
        final int length)
    {
        final SessionKey key = peer.findSenderKey(PacketFlyweight.keyId(packet, offset));
        final int count = packet.getByte(offset + length - 1) & 0xFF;
        final int sealedLength = length - PacketFlyweight.macsLength(count);
        if (key == null || sealedLength < BODY_OFFSET)
        {
            return key == null ? PacketProtection.UNKNOWN_KEY : PacketProtection.MALFORMED;
        }

        PacketFlyweight.putProtection(packet, offset, algorithm.number(), sealedLength, key.id());
        hash(packet, offset, sealedLength);
        final Session session = peer.findByMac(hash, packet, offset + sealedLength, count);

        return session == null ?
            PacketProtection.NOT_AUTHENTIC : onOpened(peer, session, key.open(algorithm, packet, offset, sealedLength));
    }

    private int onOpened(final PeerSessions peer, final Session session, final int result)
    {
        if (result >= 0)
        {
            peer.onReceived(session, nowNs);
        }

        return result;
    }

    private Session sendingSession(final long peerId)
    {
        final PeerSessions peer = peers.get(peerId);
        return peer == null ? null : peer.sending();
    }

    private SessionKey newReceivingKey(final ClusterKey secret, final long peerId)
    {
        return new SessionKey(secret, peerId, ciphers, new ReplayWindow(REPLAY_WINDOW));
    }

    /** The MACs cover a hash of the whole packet, because a node with the sender key can find colliding tags. */
    private void hash(final DirectBuffer packet, final int offset, final int length)
    {
        packet.getBytes(offset, hashed, 0, length);
        digest.update(hashed, 0, length);
        try
        {
            digest.digest(hash, 0, hash.length);
        }
        catch (final DigestException ex)
        {
            throw new IllegalStateException("Failed to compute a SHA-256 digest.", ex);
        }
    }
}
