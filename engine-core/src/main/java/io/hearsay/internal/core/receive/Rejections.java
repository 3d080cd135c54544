package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.ExclusionCause;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.node.Isolation;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.spi.PairwiseProtection;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongCounterMap;

/**
 * Counts rejected packets by cause, and logs likely misconfigurations. An error is logged if this node repeatedly
 * rejects packets from an address that is not a live peer's address.
 * <p>
 * Each address that discovery returned has its own row per cause. All other addresses share a single row per cause, so
 * that unknown senders cannot hide a listed one.
 */
public final class Rejections
{
    private static final int CAUSE_BITS = 8;
    private static final int VERSION = 0;
    private static final int FLAGS = (1 << CAUSE_BITS) - 1;
    private static final int CERTIFICATES = FLAGS - 1;
    private static final int PEER_TABLE = FLAGS - 2;

    /**
     * Number of packets from an address that must be rejected for the same cause before an error is logged. One
     * rejection is not enough, because the packet may simply have been corrupted in transit.
     */
    private static final int REPORTED_AFTER = 3;
    private static final long LONG_PAUSE_NS = 10_000 * CycleClock.MS_NS;

    private final CycleClock clock;
    private final PeerTable peers;
    private final EngineCounters counters;
    private final Conditions conditions;
    private final PacketTransport transport;
    private final PacketProtection protection;
    private final Isolation isolation;
    private final Long2LongCounterMap counts = new Long2LongCounterMap(0);

    public Rejections(
        final Env env,
        final PeerTable peers,
        final PacketTransport transport,
        final PacketProtection protection,
        final Isolation isolation)
    {
        this.peers = peers;
        clock = env.clock();
        counters = env.counters();
        conditions = env.conditions();
        this.transport = transport;
        this.protection = protection;
        this.isolation = isolation;
    }

    /** Records a packet with an invalid header. */
    void onHeader(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        counters.increment(CounterDescriptor.REJECTED_MALFORMED);
        if (!PacketValidator.isLengthValid(packet, offset, length))
        {
            return;
        }

        final boolean isSameVersion = PacketFlyweight.version(packet, offset) == PacketFlyweight.VERSION;
        if (!isSameVersion && shouldReport(address, VERSION))
        {
            report(address, VERSION,
                "the sender uses protocol version " + PacketFlyweight.version(packet, offset) +
                ", but this node uses version " + PacketFlyweight.VERSION + ". Run the same Hearsay release on both.");
        }
        else if (isSameVersion &&
            PacketFlyweight.type(packet, offset) == PacketFlyweight.KEY_EXCHANGE && shouldReport(address, CERTIFICATES))
        {
            report(address, CERTIFICATES,
                "the sender uses certificates, but this node does not. Set hearsay.certificates on both.");
        }
    }

    /**
     * Records a packet that failed authentication, decryption or replay protection.
     *
     * @param code the negative result of {@link PacketProtection#open}.
     */
    void onRejected(final int address, final int code, final DirectBuffer packet, final int offset)
    {
        counters.increment(counterOf(code));
        // A packet that waited in the socket while this node was paused says nothing about the sender's clock.
        final boolean hasWaited = code == PacketProtection.STALE && clock.receiveDelayNs() >= LONG_PAUSE_NS;
        if (code == PacketProtection.STALE ? !hasWaited : isSeedWithOtherKey(address, code, packet, offset))
        {
            isolation.onRejected(
                address, code == PacketProtection.STALE ? ExclusionCause.CLOCK_SKEW : ExclusionCause.KEY_MISMATCH);
        }
        if (!hasWaited && shouldReport(address, -code))
        {
            final String reason = protection.explain(code, packet, offset);
            if (reason != null)
            {
                report(address, -code, reason);
            }
        }
    }

    /** Counts a packet that passed authentication but was rejected because of unsupported flags or a malformed body. */
    void onBody(final int address, final Packet.Validity validity)
    {
        counters.increment(CounterDescriptor.REJECTED_MALFORMED);
        if (validity == Packet.Validity.UNKNOWN_FLAG &&
            !conditions.tryRepeat(Warning.Code.REJECTED_PACKET, key(address, FLAGS)))
        {
            report(address, FLAGS,
                "the sender uses a protocol feature that this release does not support. Upgrade this node.");
        }
    }

    /** Records an authentic packet of a node that cannot become a peer. The peer table has already counted it. */
    void onPeerTableFull(final int address)
    {
        if (shouldReport(address, PEER_TABLE))
        {
            report(address, PEER_TABLE, "the peer table is full, so the sender cannot join this node. " +
                "Increase hearsay.maxPeers. Every seed address and every recently failed member also takes an entry.");
        }
    }

    /** With certificates, an unknown key is normal until the handshake has finished, and then has no explanation. */
    private boolean isSeedWithOtherKey(final int address, final int code, final DirectBuffer packet, final int offset)
    {
        return counterOf(code) == CounterDescriptor.REJECTED_UNKNOWN_KEY && !peers.hasHadContact() &&
            peers.discovery().isConfigured(address) &&
            (!(protection instanceof PairwiseProtection) || protection.explain(code, packet, offset) != null);
    }

    private boolean shouldReport(final int address, final int cause)
    {
        final Peer peer = peers.at(address);
        final long key = key(address, cause);
        if (peer != null && peers.isLive(peer) || conditions.tryRepeat(Warning.Code.REJECTED_PACKET, key))
        {
            return false;
        }
        return counts.incrementAndGet(key) % REPORTED_AFTER == 0;
    }

    private long key(final int address, final int cause)
    {
        final long addressKey = peers.isDiscovered(address) ? address + 1 : 0;
        return addressKey << CAUSE_BITS | cause;
    }

    private void report(final int address, final int cause, final String reason)
    {
        final String source = transport.describe(address) +
            (peers.isDiscovered(address) ? "" : " (not listed by discovery)");
        conditions.onError(new Warning(Warning.Code.REJECTED_PACKET,
            "Rejected packet from " + source + ": " + reason).about(key(address, cause)));
    }

    private static CounterDescriptor counterOf(final int code)
    {
        return switch (code)
        {
            case PacketProtection.UNKNOWN_KEY, PacketProtection.ALGORITHM_NOT_ACCEPTED ->
                CounterDescriptor.REJECTED_UNKNOWN_KEY;
            case PacketProtection.STALE -> CounterDescriptor.REJECTED_STALE;
            case PacketProtection.REPLAYED -> CounterDescriptor.REJECTED_REPLAYED;
            case PacketProtection.TOO_OLD, PacketProtection.SENDERS_FULL, PacketProtection.DERIVATIONS_EXHAUSTED ->
                CounterDescriptor.REJECTED_OVER_LIMIT;
            case PacketProtection.MALFORMED -> CounterDescriptor.REJECTED_MALFORMED;
            default -> CounterDescriptor.REJECTED_NOT_AUTHENTIC;
        };
    }
}
