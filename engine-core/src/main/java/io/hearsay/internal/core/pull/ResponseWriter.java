package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.PacketSender;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;

/**
 * Packs parts of runs into a PullResponse and sends it. Peers outside discovery share 16 MB a second: anyone with the
 * cluster's key could otherwise make this node send at full speed.
 */
final class ResponseWriter
{
    private static final long STRANGERS_NS_PER_BYTE = 60;
    /** Unused time that strangers may save up, worth 256 KB. */
    private static final long MAX_SAVED_NS = 16_000_000;

    private final CycleClock clock;
    private final PeerTable peers;
    private final PacketSender sender;
    private final EngineCounters counters;
    private final BatchSlice part = new BatchSlice();
    private long strangersDueNs;
    private int capacity;
    private int length;

    ResponseWriter(
        final CycleClock clock,
        final PeerTable peers,
        final PacketSender sender,
        final EngineCounters counters)
    {
        this.clock = clock;
        this.peers = peers;
        this.sender = sender;
        this.counters = counters;
        strangersDueNs = clock.nowNs();
    }

    /** Whether a peer may be answered now: strangers have to wait for their share. */
    boolean hasShare(final Peer peer)
    {
        return strangersDueNs - clock.nowNs() <= 0 || peers.isDiscovered(peer.address());
    }

    /** Begin a response to a peer. The sender must be ready. */
    void begin(final Peer peer)
    {
        capacity = sender.capacity(peer);
        length = 0;
    }

    int length()
    {
        return length;
    }

    /**
     * Add messages of the run at an offset, as many as fit; all of it if it has a proof.
     *
     * @param from first sequence, which must be in the run.
     * @param to   last sequence; the run may end earlier.
     * @return the number of messages added.
     */
    int add(final DirectBuffer buffer, final int run, final long from, final long to)
    {
        final int skipped = (int)(from - BatchFlyweight.firstSequence(buffer, run));
        final int available = (int)Math.min(to - from + 1, BatchFlyweight.count(buffer, run) - skipped);
        if (BatchFlyweight.hasAuthenticator(buffer, run))
        {
            part.selectRest(buffer, run, PacketValidator.endOfBatch(buffer, run, buffer.capacity()), 0);
        }
        else
        {
            part.select(buffer, run, skipped, available, capacity - length);
        }
        if (length > 0 && part.length() > capacity - length)
        {
            return 0;
        }

        final int hops = Math.min(BatchFlyweight.hops(buffer, run) + 1, 255);
        part.copyTo(sender.packet(), PacketFlyweight.BODY_OFFSET + length, hops);
        length += part.length();
        return Math.min(part.count(), available);
    }

    /**
     * Send the response, which must not be empty.
     *
     * @return false if it was withheld since the peer is not verified.
     */
    boolean sendTo(final Peer peer)
    {
        final boolean isTooLong = length > sender.bodyLength(sender.pathLength(peer));
        counters.add(CounterDescriptor.SEND_TOO_LONG, isTooLong ? 1 : 0);
        sender.seal(PacketFlyweight.PULL_RESPONSE, length, clock.nowUs());
        if (!peers.isDiscovered(peer.address()))
        {
            final long savedNs = Math.min(MAX_SAVED_NS, clock.nowNs() - strangersDueNs);
            strangersDueNs = clock.nowNs() - savedNs + length * STRANGERS_NS_PER_BYTE;
        }
        length = 0;
        final boolean isSent = sender.sendTo(peer.address(), clock.nowNs());
        counters.add(CounterDescriptor.RESPONSES_SENT, isSent ? 1 : 0);
        return isSent;
    }
}
