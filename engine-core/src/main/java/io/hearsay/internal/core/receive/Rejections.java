package io.hearsay.internal.core.receive;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.collections.Long2LongCounterMap;

/**
 * Counts refused packets by cause. If no valid packet comes from an address and others from there are refused
 * repeatedly, one of the two nodes is misconfigured. That is reported once per address and cause. All addresses outside
 * discovery count as one, so strangers cause few reports.
 */
public final class Rejections
{
    private static final int CAUSE_BITS = 8;
    private static final int VERSION = 0;
    private static final int FLAGS = (1 << CAUSE_BITS) - 1;

    /** A single packet may have been damaged on its way. */
    private static final int REPORTED_AFTER = 3;

    private final PeerTable peers;
    private final EngineCounters counters;
    private final ErrorHandler errorHandler;
    private final PacketTransport transport;
    private final PacketProtection protection;
    private final Long2LongCounterMap counts = new Long2LongCounterMap(0);

    public Rejections(
        final PeerTable peers,
        final EngineCounters counters,
        final ErrorHandler errorHandler,
        final PacketTransport transport,
        final PacketProtection protection)
    {
        this.peers = peers;
        this.counters = counters;
        this.errorHandler = errorHandler;
        this.transport = transport;
        this.protection = protection;
    }

    /** A packet has an invalid header. */
    void onHeader(final int address, final CounterDescriptor cause, final DirectBuffer packet, final int offset)
    {
        counters.increment(cause);
        if (cause == CounterDescriptor.MALFORMED_VERSION && isNews(address, VERSION))
        {
            tell(address, "speaks version " + PacketFlyweight.version(packet, offset) + " of the protocol, this node " +
                "version " + PacketFlyweight.VERSION + ": run the same release of Hearsay on both");
        }
    }

    /**
     * The protection refused a packet.
     *
     * @param code negative result of {@link PacketProtection#open}.
     */
    void onRefused(final int address, final int code, final DirectBuffer packet, final int offset)
    {
        counters.increment(counterOf(code));
        if (isNews(address, -code))
        {
            final String reason = protection.explain(code, packet, offset);
            if (reason != null)
            {
                tell(address, reason);
            }
        }
    }

    /** A packet is authentic, but its flags or body are invalid. */
    void onBody(final int address, final CounterDescriptor cause)
    {
        counters.increment(cause);
        if (cause == CounterDescriptor.REJECTED_FLAGS && counts.incrementAndGet(key(address, FLAGS)) == 1)
        {
            tell(address, "uses what this release does not know: upgrade this node");
        }
    }

    private boolean isNews(final int address, final int cause)
    {
        final Peer peer = peers.at(address);
        return (peer == null || !peers.isLive(peer)) &&
            counts.incrementAndGet(key(address, cause)) == REPORTED_AFTER;
    }

    private long key(final int address, final int cause)
    {
        final long place = peers.isDiscovered(address) ? address + 1 : 0;
        return place << CAUSE_BITS | cause;
    }

    private void tell(final int address, final String reason)
    {
        final String who = transport.describe(address) +
            (peers.isDiscovered(address) ? "" : " (discovery does not name it)");
        errorHandler.onError(new IllegalStateException("not heard: " + who + " " + reason));
    }

    private static CounterDescriptor counterOf(final int code)
    {
        switch (code)
        {
            case PacketProtection.UNKNOWN_KEY:
                return CounterDescriptor.REJECTED_UNKNOWN_KEY;

            case PacketProtection.ALGORITHM_NOT_ACCEPTED:
                return CounterDescriptor.REJECTED_ALGORITHM;

            case PacketProtection.STALE:
                return CounterDescriptor.REJECTED_STALE;

            case PacketProtection.REPLAYED:
                return CounterDescriptor.REJECTED_REPLAYED;

            case PacketProtection.TOO_OLD:
                return CounterDescriptor.REJECTED_TOO_OLD;

            case PacketProtection.SENDERS_FULL:
                return CounterDescriptor.REJECTED_SENDERS_FULL;

            case PacketProtection.DERIVATIONS_EXHAUSTED:
                return CounterDescriptor.REJECTED_DERIVATIONS;

            case PacketProtection.MALFORMED:
                return CounterDescriptor.MALFORMED_LENGTH;

            default:
                return CounterDescriptor.REJECTED_NOT_AUTHENTIC;
        }
    }
}
