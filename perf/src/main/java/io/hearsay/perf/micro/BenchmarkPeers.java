package io.hearsay.perf.micro;

import java.nio.ByteOrder;

import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.InMemoryTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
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

    private static final int MAX_ACKS_LENGTH = 4_096;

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
    private long acknowledgedCount;

    BenchmarkPeers(final int peerCount, final long nodeId, final int messageLength)
    {
        this.nodeId = nodeId;
        entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + messageLength;
        waiting = new int[peerCount];
        transport = new InMemoryTransport(MAX_QUEUED + peerCount, PacketFlyweight.MAX_PACKET_LENGTH, this)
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

    /**
     * The state of one peer. ACKs are double-buffered, because the agent may send pushes while it reads earlier ACKs.
     */
    private final class Peer
    {
        private final UnsafeBuffer[] acks = {newAcks(), newAcks()};
        private final long id;
        private int openAcks;
        private int acksEnd = PacketFlyweight.BODY_OFFSET;
        private long packetNumber;
        private long publishedCount;

        Peer(final long id)
        {
            this.id = id;
        }

        private static UnsafeBuffer newAcks()
        {
            return new UnsafeBuffer(BufferUtil.allocateDirectAligned(MAX_ACKS_LENGTH, BitUtil.CACHE_LINE_LENGTH));
        }

        /** Appends an ACK record, and returns true if it is the first record in the pending datagram. */
        boolean acknowledge(final long pushNumber, final int count)
        {
            final UnsafeBuffer buffer = acks[openAcks];
            final boolean isFirst = acksEnd == PacketFlyweight.BODY_OFFSET;
            if (isFirst)
            {
                buffer.putLong(acksEnd, nodeId, ByteOrder.BIG_ENDIAN);
                acksEnd += AckFlyweight.TO_LENGTH;
            }
            AckFlyweight.put(buffer, acksEnd, pushNumber, count);
            acksEnd += AckFlyweight.LENGTH;
            return isFirst;
        }

        void sendAcks(final int address)
        {
            final UnsafeBuffer buffer = acks[openAcks];
            final int length = acksEnd + PassThroughProtection.TAG_LENGTH;
            PacketFlyweight.putHeader(buffer, 0, PacketFlyweight.PUSH_ACK, id, packetNumber++, nowUs);
            PacketFlyweight.putProtection(buffer, 0, (byte)0, length, 0);
            openAcks ^= 1;
            acksEnd = PacketFlyweight.BODY_OFFSET;
            transport.enqueue(address, buffer, length);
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
        PacketFlyweight.putHeader(
            push.buffer, 0, PacketFlyweight.PUSH_MESSAGE, peer.id, peer.packetNumber++, nowUs);
        if (push.count > 0)
        {
            BatchFlyweight.putHeader(push.buffer, PacketFlyweight.BODY_OFFSET, origin, firstSequence, 0, 1, push.count);
        }
        transport.enqueue(push.peer, push.buffer, push.buffer.capacity());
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

    /** Returns the number of pushes, including probes, that the peers have acknowledged. */
    long acknowledgedCount()
    {
        return acknowledgedCount;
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
        if (PacketFlyweight.type(packet, offset) == PacketFlyweight.PUSH_MESSAGE)
        {
            final int end = offset + length - PassThroughProtection.TAG_LENGTH;
            int count = 0;
            int at = offset + PacketFlyweight.BODY_OFFSET;
            while (at < end)
            {
                final int batchSize = BatchFlyweight.count(packet, at);
                at += BatchFlyweight.HEADER_LENGTH + batchSize * entryLength;
                count += batchSize;
                sentBatches++;
            }
            if (at != end)
            {
                throw new IllegalStateException(
                    "The agent sent a push that contains data other than benchmark messages.");
            }

            sentCopies += count;
            sentPushes += count > 0 ? 1 : 0;
            acknowledgedCount++;
            final int newCount = count == 0 ? AckFlyweight.PROBE : count;
            if (peers[address].acknowledge(PacketFlyweight.packetNumber(packet, offset), newCount))
            {
                waiting[waitingCount++] = address;
            }
        }
    }
}
