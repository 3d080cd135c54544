package io.hearsay.perf.micro;

import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.InMemoryTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RouteFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Emulates the peers of a benchmarked agent on an {@link InMemoryTransport}. The peers push messages and acknowledge
 * every push in the next duty cycle. Their work is included in the measurement, so they only update a few fields in
 * preallocated datagrams, at a cost that does not depend on the number of peers.
 */
final class BenchmarkPeers implements InMemoryTransport.Link
{
    /** The maximum number of pushes that may be queued between two duty cycles. */
    static final int MAX_QUEUED = 1_024;

    /** The advertised receive window, which is large enough that it never limits the agent. */
    private static final int WINDOW_LENGTH = 1 << 30;

    private final InMemoryTransport transport;
    private final Peer[] peers;
    private final long nodeId;
    private final int entryLength;
    private final int[] waiting;
    private int waitingCount;
    private long nowUs;
    private long sentCopies;
    private long sentPushes;
    private long sentBatches;

    BenchmarkPeers(final int peerCount, final long nodeId, final int messageLength)
    {
        this.nodeId = nodeId;
        entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + messageLength;
        waiting = new int[peerCount];
        transport = new InMemoryTransport(MAX_QUEUED + 2 * peerCount, PacketFlyweight.MAX_PACKET_LENGTH, this)
            .ignorePollLimit();
        peers = new Peer[peerCount];
        for (int i = 0; i < peerCount; i++)
        {
            peers[i] = new Peer(1_000_000_007L * (i + 1));
        }
    }

    /** A preallocated push datagram that is reused with new packet and sequence numbers. */
    static final class Push
    {
        private final int peer;
        private final int count;
        private final UnsafeBuffer buffer;

        private Push(final int peer, final int count, final byte[] bytes)
        {
            this.peer = peer;
            this.count = count;
            buffer = new UnsafeBuffer(BufferUtil.allocateDirectAligned(bytes.length, BitUtil.CACHE_LINE_LENGTH));
            buffer.putBytes(0, bytes);
        }
    }

    /** The state of one peer. */
    private final class Peer
    {
        private final UnsafeBuffer probeAck = newAck(AckFlyweight.PROBE_LENGTH);
        private final UnsafeBuffer cumulativeAck = newAck(AckFlyweight.LENGTH);
        private final long id;
        private long packetNumber;
        private long publishedCount;
        private long pendingProbe = AckFlyweight.NONE;
        private long pendingPacket = AckFlyweight.NONE;
        private int receivedLength;

        /** The highest sequence number of the agent's broadcasts. No datagram is lost, so there are no holes. */
        private long contiguous;

        Peer(final long id)
        {
            this.id = id;
            AckFlyweight.putStream(
                cumulativeAck, PacketFlyweight.BODY_OFFSET + AckFlyweight.POINT_TO_POINT_OFFSET, AckFlyweight.NONE, 0);
        }

        private static UnsafeBuffer newAck(final int bodyLength)
        {
            final int length = PacketFlyweight.BODY_OFFSET + bodyLength + PassThroughProtection.TAG_LENGTH;
            return new UnsafeBuffer(BufferUtil.allocateDirectAligned(length, BitUtil.CACHE_LINE_LENGTH));
        }

        boolean hasPendingAck()
        {
            return pendingProbe != AckFlyweight.NONE || pendingPacket != AckFlyweight.NONE;
        }

        void sendAcks(final int address)
        {
            final int body = PacketFlyweight.BODY_OFFSET;
            if (pendingProbe != AckFlyweight.NONE)
            {
                send(address, probeAck, pendingProbe);
                pendingProbe = AckFlyweight.NONE;
            }
            if (pendingPacket != AckFlyweight.NONE)
            {
                AckFlyweight.putPath(cumulativeAck, body, receivedLength, 0, WINDOW_LENGTH, WINDOW_LENGTH);
                AckFlyweight.putStream(cumulativeAck, body + AckFlyweight.BROADCAST_OFFSET, contiguous, 0);
                send(address, cumulativeAck, pendingPacket);
                pendingPacket = AckFlyweight.NONE;
            }
        }

        private void send(final int address, final UnsafeBuffer ack, final long acknowledgedNumber)
        {
            PacketFlyweight.putHeader(ack, 0, PacketFlyweight.PUSH_ACK, id, packetNumber++, nowUs);
            PacketFlyweight.putProtection(ack, 0, (byte)0, ack.capacity(), 0);
            AckFlyweight.putHeader(ack, PacketFlyweight.BODY_OFFSET, nodeId, acknowledgedNumber);
            transport.enqueue(address, ack, ack.capacity());
        }
    }

    /** Creates a reusable push with the given number of messages. A push without messages is a probe. */
    Push newPush(final int peer, final int count)
    {
        final PacketBuilder datagram = PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, peers[peer].id, 0, 0);
        if (count > 0)
        {
            datagram.batch(0, 0, 1, new byte[count][entryLength - BatchFlyweight.ENTRY_HEADER_LENGTH]);
        }
        return new Push(peer, count, datagram.bytes());
    }

    /** Creates a reusable push that the agent has to relay to the whole cluster. */
    Push newRoutedPush(final int peer, final int count, final int fanout)
    {
        return new Push(peer, count, PacketBuilder.of(PacketFlyweight.PUSH_MESSAGE, peers[peer].id, 0, 0)
            .route(0, RouteFlyweight.MAX_POSITION, fanout)
            .batch(0, 0, 1, new byte[count][entryLength - BatchFlyweight.ENTRY_HEADER_LENGTH]).bytes());
    }

    /** Queues a push with the sending peer's next messages for the next duty cycle. */
    void queue(final Push push)
    {
        final Peer peer = peers[push.peer];
        queue(push, peer.id, peer.publishedCount + 1);
        peer.publishedCount += push.count;
    }

    /** Queues a push with messages of the given origin for the next duty cycle. */
    void queue(final Push push, final long origin, final long firstSequence)
    {
        final Peer peer = peers[push.peer];
        final byte flags = PacketFlyweight.flags(push.buffer, 0);
        PacketFlyweight.putHeader(
            push.buffer, 0, PacketFlyweight.PUSH_MESSAGE, peer.id, peer.packetNumber++, nowUs);
        PacketFlyweight.flags(push.buffer, 0, flags);
        if (push.count > 0)
        {
            BatchFlyweight.putHeader(
                push.buffer, PacketFlyweight.firstBatch(push.buffer, 0), origin, firstSequence, 0, 1, push.count);
        }
        transport.enqueue(push.peer, push.buffer, push.buffer.capacity());
    }

    /** Queues a PullSync that advertises the first messages of a new stream, so that the agent starts the stream. */
    void advertise(final int peerIndex, final long origin, final long highest)
    {
        final Peer peer = peers[peerIndex];
        final byte[] bytes = PacketBuilder.of(PacketFlyweight.PULL_SYNC, peer.id, peer.packetNumber++, nowUs)
            .status(origin, 1, highest).bytes();
        transport.enqueue(peerIndex, new UnsafeBuffer(bytes), bytes.length);
    }

    void nowUs(final long epochUs)
    {
        nowUs = epochUs;
    }

    int peerCount()
    {
        return peers.length;
    }

    /** Returns the total number of messages that the peers have published. */
    long publishedCount()
    {
        long sum = 0;
        for (final Peer peer : peers)
        {
            sum += peer.publishedCount;
        }

        return sum;
    }

    /** Returns the number of messages that the agent has sent, counted once per receiver. */
    long sentCopies()
    {
        return sentCopies;
    }

    /** Returns the number of push datagrams with messages that the agent has sent. */
    long sentPushes()
    {
        return sentPushes;
    }

    /** Returns the number of message batches that the agent has sent. */
    long sentBatches()
    {
        return sentBatches;
    }

    PacketTransport transport()
    {
        return transport;
    }

    @Override
    public void beforePoll()
    {
        for (int i = 0; i < waitingCount; i++)
        {
            peers[waiting[i]].sendAcks(waiting[i]);
        }
        waitingCount = 0;
    }

    @Override
    public void onSend(final int address, final DirectBuffer packet, final int offset, final int length)
    {
        final Peer peer = peers[address];
        final boolean wasWaiting = peer.hasPendingAck();
        final byte type = PacketFlyweight.type(packet, offset);
        final long number = PacketFlyweight.packetNumber(packet, offset);
        final int body = offset + PacketFlyweight.BODY_OFFSET;
        final int end = offset + length - PassThroughProtection.TAG_LENGTH;
        if (type == PacketFlyweight.PUSH_MESSAGE && body == end)
        {
            peer.pendingProbe = number;
        }
        else if (type == PacketFlyweight.PUSH_MESSAGE)
        {
            onPush(peer, packet, PacketFlyweight.firstBatch(packet, offset), end);
            peer.receivedLength += PacketFlyweight.firstBatch(packet, offset) - body;
            peer.pendingPacket = number;
        }
        else if (type == PacketFlyweight.PULL_SYNC &&
            (PacketFlyweight.flags(packet, offset) & PacketFlyweight.ACK_NOW) != 0)
        {
            onSync(peer, packet, body, end);
            peer.pendingPacket = number;
        }
        if (!wasWaiting && peer.hasPendingAck())
        {
            waiting[waitingCount++] = address;
        }
    }

    private void onPush(final Peer peer, final DirectBuffer packet, final int body, final int end)
    {
        int at = body;
        while (at < end)
        {
            final int count = BatchFlyweight.count(packet, at);
            if (BatchFlyweight.origin(packet, at) == nodeId)
            {
                peer.contiguous = BatchFlyweight.firstSequence(packet, at) + count - 1;
            }
            if (BatchFlyweight.isInternalTopic(BatchFlyweight.topic(packet, at)))
            {
                at = BatchFlyweight.skipEntries(packet, at + BatchFlyweight.HEADER_LENGTH, count);
            }
            else
            {
                at += BatchFlyweight.HEADER_LENGTH + count * entryLength;
                sentCopies += count;
                sentBatches++;
            }
        }
        if (at != end)
        {
            throw new IllegalStateException("The agent sent a push that contains data other than benchmark messages.");
        }
        sentPushes++;
        peer.receivedLength += end - body;
    }

    /** Acknowledges the agent's member entry without pulling it, if it was published before this peer was live. */
    private void onSync(final Peer peer, final DirectBuffer packet, final int body, final int end)
    {
        for (int at = StatusFlyweight.firstStatus(packet, body); at < end; at += StatusFlyweight.LENGTH)
        {
            if (StatusFlyweight.origin(packet, at) == nodeId)
            {
                peer.contiguous = Math.max(peer.contiguous, Math.min(1, StatusFlyweight.highest(packet, at)));
            }
        }
    }
}
