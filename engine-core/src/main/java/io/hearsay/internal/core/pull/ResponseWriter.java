package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;
import io.hearsay.internal.core.security.signing.Segments;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.BatchSlice;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;

/**
 * Packs message batches into a PullResponse packet and sends the packet. Responses to peers that are not listed by
 * discovery share a rate limit of 16 MB/s. Without the limit, any holder of the cluster key could saturate this node's
 * uplink by sending pull requests.
 */
final class ResponseWriter
{
    private static final long UNLISTED_NS_PER_BYTE = 60;
    /**
     * The burst allowance of the rate limiter for pull responses, expressed as sending time. At the limit of 16 MB/s,
     * this time corresponds to about 256 KB.
     */
    private static final long MAX_SAVED_NS = 16_000_000;

    private final CycleClock clock;
    private final PeerTable peers;
    private final PacketSender sender;
    private final BatchSlice slice = new BatchSlice();
    private long unlistedDueNs;
    private int capacity;
    private int length;

    /** Is created when a signed batch first exceeds a packet. */
    private Segments segments;

    ResponseWriter(final Env env, final PeerTable peers, final PacketSender sender)
    {
        clock = env.clock();
        this.peers = peers;
        this.sender = sender;
        unlistedDueNs = env.clock().nowNs();
    }

    /** Returns true if the path's windows and the rate limit allow a response packet to a peer now. */
    boolean canSend(final Peer peer)
    {
        return peer.path().canRespond(clock.nowNs()) &&
            (unlistedDueNs - clock.nowNs() <= 0 || peers.isDiscovered(peer.address()));
    }

    /** Returns true if the packet, which then contains a single batch, is longer than the peer's path MTU. */
    boolean exceedsMtu(final Peer peer)
    {
        return length > sender.bodyLength(sender.pathMtu(peer));
    }

    /** Starts a response packet to a peer. The packet sender must be ready. */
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
     * Copies the messages that a peer requested from a batch into the response packet, until the packet is full. If the
     * batch carries its publisher's signature, it is copied whole, or in {@link Segments} if it exceeds a packet.
     *
     * @param from the first requested sequence number, which must be in the batch.
     * @param to the last requested sequence number, which may be beyond the batch.
     * @return the number of requested messages that were copied.
     */
    int add(final DirectBuffer buffer, final int batch, final long from, final long to)
    {
        final int skipped = (int)(from - BatchFlyweight.firstSequence(buffer, batch));
        final int available = (int)Math.min(to - from + 1, BatchFlyweight.count(buffer, batch) - skipped);
        if (BatchFlyweight.hasAuthenticator(buffer, batch))
        {
            final int end =
                PacketValidator.endOfStoredBatch(buffer, batch, buffer.capacity(), BatchFlyweight.MAX_PAYLOAD_LENGTH);
            if (end - batch > capacity && Segments.isDivisible(buffer, batch))
            {
                return Math.min(addSegment(buffer, batch, skipped), available);
            }
            slice.selectRest(buffer, batch, end, 0);
        }
        else
        {
            slice.select(buffer, batch, skipped, available, capacity - length);
        }
        if (length > 0 && slice.length() > capacity - length)
        {
            return 0;
        }

        final int hops = Math.min(BatchFlyweight.hops(buffer, batch) + 1, 255);
        slice.copyTo(sender.packet(), PacketFlyweight.BODY_OFFSET + length, hops);
        BatchFlyweight.clearDenied(sender.packet(), PacketFlyweight.BODY_OFFSET + length);
        length += slice.length();
        return Math.min(slice.count(), available);
    }

    private int addSegment(final DirectBuffer buffer, final int batch, final int skipped)
    {
        if (segments == null)
        {
            segments = new Segments();
        }
        segments.divide(buffer, batch);
        final int segment = segments.segmentOf(skipped);
        if (length > 0 && segments.length(segment) > capacity - length)
        {
            return 0;
        }

        segments.copyTo(segment, sender.packet(), PacketFlyweight.BODY_OFFSET + length,
            Math.min(BatchFlyweight.hops(buffer, batch) + 1, 255));
        length += segments.length(segment);
        return segments.endIndex(segment) - skipped;
    }

    /** Sends the response packet, which must not be empty. */
    void sendTo(final Peer peer)
    {
        assert canSend(peer) : "A pull response exceeds the limits of its path";
        final boolean requestsAck = peer.path().needsAck(length);
        final long packetNumber = sender.seal(PacketFlyweight.PULL_RESPONSE, length, requestsAck, clock.nowUs());
        if (!peers.isDiscovered(peer.address()))
        {
            final long savedNs = Math.min(MAX_SAVED_NS, clock.nowNs() - unlistedDueNs);
            unlistedDueNs = clock.nowNs() - savedNs + length * UNLISTED_NS_PER_BYTE;
        }
        sender.sendTo(peer.address(), clock.nowNs());
        peer.path().onResponded();
        peer.path().onSent(packetNumber, length, requestsAck, clock.nowNs());
        length = 0;
    }
}
