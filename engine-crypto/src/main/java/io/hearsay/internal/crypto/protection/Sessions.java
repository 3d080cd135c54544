package io.hearsay.internal.crypto.protection;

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
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.LongArrayList;

import static io.hearsay.internal.core.options.ProtocolParameters.REPLAY_WINDOW;
import static io.hearsay.internal.core.wire.PacketFlyweight.BODY_OFFSET;
import static io.hearsay.internal.core.wire.PacketFlyweight.MAX_PACKET_LENGTH;

/**
 * Protects the packets of a cluster with certificates (PROTOCOL.md, "Sessions"). Each packet is encrypted with a key
 * that only its sender and receiver know.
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

    private final LongArrayList rekeyDue = new LongArrayList();
    private long localId;
    private long nowNs;
    private long sweptNs;

    /** The secrets that a handshake has produced, which {@link #add} erases. */
    public record Secrets(ClusterKey sending, ClusterKey receiving) implements AutoCloseable
    {
        @Override
        public void close()
        {
            CloseHelper.closeAll(sending, receiving);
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

    /** Adds a session. If there are too many peers, the one that has been silent for the longest time is dropped. */
    public void add(final long peerId, final Secrets secrets, final boolean isInitiator)
    {
        if (!peers.containsKey(peerId) && peers.size() >= capacity)
        {
            remove(Collections.max(peers.keySet(), Comparator.comparingLong(this::silentNs)));
        }

        final PeerSessions peer = peers.computeIfAbsent(peerId, (long id) -> new PeerSessions(nowNs));
        try (secrets)
        {
            final SessionKey sending = new SessionKey(secrets.sending, localId, ciphers, null);
            final SessionKey receiving =
                new SessionKey(secrets.receiving, peerId, ciphers, new ReplayWindow(REPLAY_WINDOW));
            peer.add(new Session(sending, receiving, nowNs), isInitiator);
        }
    }

    public void remove(final long peerId)
    {
        CloseHelper.close(peers.remove(peerId));
    }

    public boolean isRekeyDue()
    {
        return !rekeyDue.isEmpty();
    }

    /** Removes and returns a peer whose session has sealed half of its packets. Requires {@link #isRekeyDue()}. */
    public long pollRekeyDue()
    {
        return rekeyDue.removeAt(rekeyDue.size() - 1);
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
        if (session == null)
        {
            return PairwiseProtection.NO_SESSION;
        }

        final Algorithm algorithm = ring.sending().algorithm();
        if (session.sending.sealedCount() == algorithm.maxPacketsPerKey() / 2)
        {
            rekeyDue.addLong(receiver);
        }
        return session.sending.seal(algorithm, packet, bodyLength);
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

        final Session session = peer.find(PacketFlyweight.keyId(packet, offset));
        final int result =
            session == null ? PacketProtection.UNKNOWN_KEY : session.receiving.open(algorithm, packet, offset, length);
        if (result >= 0)
        {
            peer.onReceived(session, nowNs);
        }

        return result;
    }

    private Session sendingSession(final long peerId)
    {
        final PeerSessions peer = peers.get(peerId);
        final Session session = peer == null ? null : peer.sending();
        final boolean isUsable =
            session != null && session.sending.sealedCount() < ring.sending().algorithm().maxPacketsPerKey();
        return isUsable ? session : null;
    }
}
