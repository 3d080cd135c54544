package io.hearsay.internal.client.connection;

import java.lang.invoke.VarHandle;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.function.ToLongFunction;

import io.hearsay.engine.GossipClient;
import io.hearsay.internal.core.rings.Fragmenter;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.wire.Unchecked;
import io.hearsay.internal.shm.ClientFile;
import io.hearsay.internal.shm.PublicationMemory;
import io.hearsay.internal.shm.ReceiptHistory;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RecordDescriptor;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Writes to one publication ring of a client's connection, and reads its receipts. Thread-safe. A writer must
 * {@linkplain Connection#enter() enter} the connection first.
 */
public final class Publication
{
    /** An upper bound on the bytes that headers and alignment add to a message or a fragment. */
    public static final int MAX_RECORD_OVERHEAD = 64;
    private static final long NO_TAIL = -1;

    private final Connection connection;
    private final EngineLink link;
    private final ClientFile file;
    private final PublicationMemory memory;
    private final ManyToOneRingBuffer ring;
    private final UnsafeBuffer bytes;
    private final int capacity;
    private final ReceiptHistory receipts;

    /**
     * The offset added to ring positions before they are returned to the application. Each new connection's ring starts
     * at 0, and this offset keeps the returned positions increasing.
     */
    private long firstPosition;
    private long confirmedBefore;

    /** The state that the rings of a connection share. */
    interface Connection
    {
        boolean enter();

        void exit();

        void exit(long threadId);

        boolean isAttached();

        /** Returns true until either side has ended the connection, even if the engine is silent. */
        boolean isOpen();

        boolean isConnected();

        long disconnectedResult();

        void requirePublish(int topic, DirectBuffer buffer, int offset, int length);
    }

    Publication(
        final Connection connection, final EngineLink link, final ClientFile file, final PublicationMemory memory)
    {
        this.link = link;
        this.connection = connection;
        this.file = file;
        this.memory = memory;
        ring = memory.ring();
        bytes = (UnsafeBuffer)ring.buffer();
        capacity = ring.capacity();
        receipts = memory.receipts();
    }

    /** Continues the positions of the same ring of a lost connection. */
    void continueFrom(final Publication previous)
    {
        confirmedBefore = previous.confirmedPosition();
        firstPosition = previous.firstPosition +
            previous.read(self -> self.ring.producerPosition() + self.ring.capacity(), 0);
    }

    /** Claims space in the publication ring. Returns the index of the record, or a negative result code. */
    long claim(final int length, final int topic, final int flags)
    {
        if (length > GossipClient.MAX_CLAIM_LENGTH)
        {
            return GossipClient.TOO_LONG;
        }
        if (!connection.isAttached())
        {
            return connection.disconnectedResult();
        }

        final int index = ring.tryClaim(
            PublicationDescriptor.MESSAGE_TYPE_ID,
            PublicationDescriptor.payloadOffset(flags) + length);
        if (index < 0)
        {
            return onRingFull(flags);
        }

        ring.buffer().putInt(index + PublicationDescriptor.TOPIC_OFFSET, topic);
        ring.buffer().putInt(index + PublicationDescriptor.FLAGS_OFFSET, flags);
        return index;
    }

    /** Publishes a message of any length. Returns the position after the message, or a negative result code. */
    public long offer(final DirectBuffer buffer, final int offset, final int length, final int topic, final int flags)
    {
        return offer(Fragmenter.NO_HEADER, buffer, offset, length, topic, flags);
    }

    /** Publishes a message that consists of a prefix, which may be empty, and a part of a buffer. */
    long offer(
        final DirectBuffer prefix,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final int flags)
    {
        if (length > GossipClient.MAX_CLAIM_LENGTH - prefix.capacity())
        {
            return offerFragmented(prefix, buffer, offset, length, topic, flags);
        }

        final int totalLength = prefix.capacity() + length;
        final int recordLength = RecordDescriptor.HEADER_LENGTH + PublicationDescriptor.PAYLOAD_OFFSET + totalLength;
        final int aligned = BitUtil.align(recordLength, RecordDescriptor.ALIGNMENT);
        final long tail = connection.isAttached() ? tryAdvanceTail(aligned) : NO_TAIL;
        if (tail == NO_TAIL)
        {
            final long index = claim(totalLength, topic, flags);
            return index < 0 ? index : putAndCommit((int)index, prefix, buffer, offset, length);
        }

        // This is the protocol of ManyToOneRingBuffer, without its repeated bounds checks and readings of the tail.
        final int record = (int)tail & capacity - 1;
        final int body = record + RecordDescriptor.HEADER_LENGTH;
        Unchecked.putIntRelease(bytes, RecordDescriptor.lengthOffset(record), -recordLength);
        VarHandle.releaseFence();
        Unchecked.putInt(bytes, RecordDescriptor.typeOffset(record), PublicationDescriptor.MESSAGE_TYPE_ID);
        Unchecked.putInt(bytes, body + PublicationDescriptor.TOPIC_OFFSET, topic);
        Unchecked.putInt(bytes, body + PublicationDescriptor.FLAGS_OFFSET, flags);
        put(body + PublicationDescriptor.PAYLOAD_OFFSET, prefix, buffer, offset, length);
        if (Unchecked.getIntVolatile(bytes, RecordDescriptor.lengthOffset(record)) != -recordLength)
        {
            return connection.disconnectedResult(); // The engine has presumed this client dead.
        }
        Unchecked.putIntRelease(bytes, RecordDescriptor.lengthOffset(record), recordLength);
        return onWritten(tail + aligned, flags);
    }

    private void put(
        final int index, final DirectBuffer prefix, final DirectBuffer buffer, final int offset, final int length)
    {
        final int prefixLength = prefix.capacity();
        if (prefixLength > 0)
        {
            bytes.putBytes(index, prefix, 0, prefixLength);
        }
        bytes.putBytes(index + prefixLength, buffer, offset, length);
    }

    /** Claims space if that needs no padding, no new head and no retry. Returns the old tail or {@link #NO_TAIL}. */
    private long tryAdvanceTail(final int length)
    {
        final int tailOffset = capacity + RingBufferDescriptor.TAIL_POSITION_OFFSET;
        final long tail = Unchecked.getLongVolatile(bytes, tailOffset);
        final long head = Unchecked.getLongVolatile(bytes, capacity + RingBufferDescriptor.HEAD_CACHE_POSITION_OFFSET);
        final boolean fits = length <= capacity - ((int)tail & capacity - 1) && length <= capacity - (tail - head);
        final boolean isValid = tail >= 0 && (tail & RecordDescriptor.ALIGNMENT - 1) == 0;
        return isValid && fits && bytes.compareAndSetLong(tailOffset, tail, tail + length) ? tail : NO_TAIL;
    }

    /**
     * Publishes a message as several fragments. Returns the stream position after the message, or a negative result
     * code.
     */
    private long offerFragmented(
        final DirectBuffer prefix,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final int flags)
    {
        if (length > maxMessageLength() - prefix.capacity())
        {
            return GossipClient.TOO_LONG;
        }
        if (!connection.isAttached())
        {
            return connection.disconnectedResult();
        }

        return onWritten(Fragmenter.write(ring, topic, flags, 0, prefix, buffer, offset, length), flags);
    }

    private long onWritten(final long end, final int flags)
    {
        if (end == Fragmenter.FULL)
        {
            return onRingFull(flags);
        }

        link.wakeEngine();
        return connection.isOpen() ?
            firstPosition + end : connection.disconnectedResult();
    }

    /** Returns true if the ring can take messages of all these lengths, even if the longest message has to wrap. */
    public boolean hasCapacity(final int[] lengths)
    {
        final LongSummaryStatistics records = Arrays.stream(lengths)
            .mapToLong(length -> length + MAX_RECORD_OVERHEAD * (1L + length / GossipClient.MAX_CLAIM_LENGTH))
            .summaryStatistics();
        return records.getSum() + records.getMax() <= ring.capacity() - ring.size();
    }

    public int maxMessageLength()
    {
        return Fragmenter.maxMessageLength(ring);
    }

    /**
     * Publishes a point-to-point message. Returns the position after the message, or a negative result code.
     *
     * @param header the bytes that precede those in the buffer, such as the header of a request. It may be empty.
     */
    long offerTo(
        final long destinationId,
        final DirectBuffer header,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic)
    {
        final int headerLength = header.capacity();
        if (length > maxMessageLength() - headerLength)
        {
            return GossipClient.TOO_LONG;
        }
        if (!connection.isAttached())
        {
            return connection.disconnectedResult();
        }

        final int totalLength = headerLength + length;
        if (totalLength > GossipClient.MAX_CLAIM_LENGTH)
        {
            final long end = Fragmenter.writeTo(ring, destinationId, topic, header, buffer, offset, length);
            return onWritten(end, PublicationDescriptor.POINT_TO_POINT);
        }

        final long index = claim(totalLength, topic, PublicationDescriptor.POINT_TO_POINT);
        if (index < 0)
        {
            return index;
        }

        final int headerOffset = (int)index + PublicationDescriptor.payloadOffset(PublicationDescriptor.POINT_TO_POINT);
        ring.buffer().putLong(headerOffset - PublicationDescriptor.TO_LENGTH, destinationId);
        put(headerOffset, header, buffer, offset, length);
        final long position = positionAfter((int)index, PublicationDescriptor.TO_LENGTH + totalLength);
        return release((int)index, true) ? position : connection.disconnectedResult();
    }

    /** Returns the result for a message that exceeds the rate of a slow listener. */
    public long onPaced(final int flags)
    {
        if (!connection.enter())
        {
            return GossipClient.CLOSED;
        }

        try
        {
            return connection.isAttached() ? onRingFull(flags) : connection.disconnectedResult();
        }
        finally
        {
            connection.exit();
        }
    }

    private long onRingFull(final int flags)
    {
        if ((flags & PublicationDescriptor.BEST_EFFORT) != 0)
        {
            file.countDropped();
            return GossipClient.DROPPED;
        }

        return GossipClient.BACK_PRESSURED;
    }

    /**
     * Converts a claimed message's ring buffer index to the stream position at which the message ends. Many positions
     * map to the same index, because the ring wraps around. The most recent of these positions is the correct one,
     * because the ring cannot reuse a message's space before the message is committed.
     */
    long positionAfter(final int index, final int length)
    {
        final long tail = ring.producerPosition();
        final int end =
            BitUtil.align(index + PublicationDescriptor.PAYLOAD_OFFSET + length, RecordDescriptor.ALIGNMENT);
        return firstPosition + tail - (tail - end & ring.capacity() - 1);
    }

    /**
     * Returns the position in the client's outgoing message stream up to which every live node has acknowledged the
     * client's reliable messages. Messages up to {@link #unconfirmedPosition()} are an exception: their delivery is
     * uncertain.
     */
    public long confirmedPosition()
    {
        final long confirmed = read(self -> self.receipts.confirmedPosition(), 0);
        return confirmed == 0 ? confirmedBefore : firstPosition + confirmed;
    }

    /** Returns the position up to which messages had been confirmed when the previous connection was replaced. */
    public long confirmedBefore()
    {
        return confirmedBefore;
    }

    /**
     * Returns the stream position just after this client's last message whose delivery could not be confirmed. If the
     * client has reconnected to the engine, all messages from before the reconnection count as unconfirmed.
     */
    public long unconfirmedPosition()
    {
        return firstPosition + read(self -> self.receipts.unconfirmedPosition(), 0);
    }

    /**
     * Returns the combined {@link ReceiptOutcome} of the messages in an inclusive range of stream positions. The
     * outcomes of messages that were published through a previous connection are unknown.
     */
    public int outcome(final long first, final long last)
    {
        if (first <= firstPosition)
        {
            return ReceiptOutcome.UNKNOWN;
        }
        if (!connection.enter())
        {
            return ReceiptOutcome.PENDING;
        }

        try
        {
            return receipts.outcome(first - firstPosition, last - firstPosition);
        }
        finally
        {
            connection.exit();
        }
    }

    /** Works like {@link ReceiptHistory#lastWithSameOutcome} with stream positions. */
    public long lastWithSameOutcome(final long position)
    {
        if (position <= firstPosition || !connection.enter())
        {
            return position;
        }
        try
        {
            return firstPosition + receipts.lastWithSameOutcome(position - firstPosition);
        }
        finally
        {
            connection.exit();
        }
    }

    /**
     * Copies a message into claimed ring buffer space and commits the message. Returns the stream position after the
     * message, or a negative result code.
     */
    private long putAndCommit(
        final int index, final DirectBuffer prefix, final DirectBuffer buffer, final int offset, final int length)
    {
        put(index + PublicationDescriptor.PAYLOAD_OFFSET, prefix, buffer, offset, length);
        final long position = positionAfter(index, prefix.capacity() + length);
        return release(index, true) ? position : connection.disconnectedResult();
    }

    /**
     * Commits or aborts a message for which this client has claimed ring buffer space. Returns false if the engine has
     * disconnected the client, or has skipped the message because the client's heartbeat timed out. In rare cases, the
     * engine publishes a committed message even though this method returns false.
     */
    private boolean release(final int index, final boolean isPublished)
    {
        try
        {
            if (isPublished)
            {
                ring.commit(index);
            }
            else
            {
                ring.abort(index);
            }
            link.wakeEngine();
            return connection.isOpen();
        }
        catch (final IllegalStateException ignore)
        {
            // This exception means that the engine presumed this client dead and skipped the client's uncommitted
            // message in the ring buffer.
            return false;
        }
    }

    void wrapPayload(final DirectBuffer buffer, final int index, final int length)
    {
        buffer.wrap(ring.buffer(), index + PublicationDescriptor.PAYLOAD_OFFSET, length);
    }

    /**
     * Commits a message that was written into reserved ring buffer space. Then releases the reference that kept the
     * ring buffer mapped during the write.
     */
    boolean commit(final int index, final int length)
    {
        try
        {
            // The name of a topic is in the payload, so it is not known when the space is claimed.
            final int topic = ring.buffer().getInt(index + PublicationDescriptor.TOPIC_OFFSET);
            connection.requirePublish(topic, ring.buffer(), index + PublicationDescriptor.PAYLOAD_OFFSET, length);
        }
        catch (final RuntimeException ex)
        {
            abort(index, Thread.currentThread().threadId());
            throw ex;
        }

        final boolean isPublished = release(index, true);
        connection.exit();
        return isPublished;
    }

    void abort(final int index, final long claimant)
    {
        release(index, false);
        connection.exit(claimant);
    }

    /** Returns the position up to which the engine has read the publication ring. */
    public long publishedPosition()
    {
        return firstPosition + read(self -> self.ring.consumerPosition(), 0);
    }

    public boolean hasFreedSpaceSince(final long position)
    {
        return connection.isConnected() &&
            (publishedPosition() != position || read(self -> self.ring.size(), 1) == 0);
    }

    /** Works like {@link #publishedPosition()} for a caller that has entered the connection. */
    public long consumerPosition()
    {
        return firstPosition + ring.consumerPosition();
    }

    public boolean isCongested(final long nodeId)
    {
        return read(self -> self.memory.isCongested(nodeId) ? 1 : 0, 0) != 0;
    }

    private long read(final ToLongFunction<Publication> getter, final long ifClosed)
    {
        if (!connection.enter())
        {
            return ifClosed;
        }

        try
        {
            return getter.applyAsLong(this);
        }
        finally
        {
            connection.exit();
        }
    }
}
