package io.hearsay.internal.core.rings;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.ManyToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

import static org.agrona.concurrent.ringbuffer.RecordDescriptor.ALIGNMENT;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.HEADER_LENGTH;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.lengthOffset;
import static org.agrona.concurrent.ringbuffer.RecordDescriptor.typeOffset;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.HEAD_POSITION_OFFSET;
import static org.agrona.concurrent.ringbuffer.RingBufferDescriptor.TAIL_POSITION_OFFSET;

/**
 * Splits a message that exceeds the maximum payload length into fragments, and writes each fragment to a publication
 * ring as one record. Space for all records is claimed atomically, and the first record is committed last. The engine
 * reads records in order, so it never starts to publish a partially written message, even if the client dies.
 * Thread-safe, and safe to use alongside other producers of the same ring.
 */
public final class Fragmenter
{
    /** Returned if the ring does not currently have enough free space for the message. */
    public static final long FULL = -1;

    /** An empty buffer to pass for a message that has no header. */
    public static final DirectBuffer NO_HEADER = new UnsafeBuffer(0, 0);

    private Fragmenter()
    {
    }

    /** Returns the maximum message length for a ring. A message of half the capacity always fits into an empty ring. */
    public static int maxMessageLength(final RingBuffer ring)
    {
        return Math.min(FragmentFlyweight.MAX_MESSAGE_LENGTH, ring.capacity() / 2);
    }

    /**
     * Writes a broadcast message that is longer than {@link BatchFlyweight#MAX_PAYLOAD_LENGTH}. Returns the ring
     * position after the message, or {@link #FULL}.
     */
    public static long write(
        final ManyToOneRingBuffer ring,
        final int topic,
        final int flags,
        final DirectBuffer source,
        final int offset,
        final int length)
    {
        return write(ring, topic, flags, 0, NO_HEADER, source, offset, length);
    }

    /**
     * Writes a point-to-point message. Returns the ring position after the message, or {@link #FULL}.
     *
     * @param header the request or response header that precedes the payload.
     */
    public static long writeTo(
        final ManyToOneRingBuffer ring,
        final long destination,
        final int topic,
        final DirectBuffer header,
        final DirectBuffer source,
        final int offset,
        final int length)
    {
        return write(ring, topic, PublicationDescriptor.POINT_TO_POINT, destination, header, source, offset, length);
    }

    /** Writes a message, which is a broadcast unless the flags include {@link PublicationDescriptor#POINT_TO_POINT}. */
    public static long write(
        final ManyToOneRingBuffer ring,
        final int topic,
        final int flags,
        final long destination,
        final DirectBuffer header,
        final DirectBuffer source,
        final int offset,
        final int payloadLength)
    {
        final AtomicBuffer buffer = ring.buffer();
        final int capacity = ring.capacity();
        final int length = header.capacity() + payloadLength;
        final int fragmentOffset = HEADER_LENGTH + PublicationDescriptor.payloadOffset(flags);
        final int bytesOffset = fragmentOffset + FragmentFlyweight.HEADER_LENGTH;
        final int stride = BitUtil.align(bytesOffset + FragmentFlyweight.BYTES_LENGTH, ALIGNMENT);
        final int last = (length - 1) / FragmentFlyweight.BYTES_LENGTH;
        final int claimed = last * stride + BitUtil.align(bytesOffset + bytesLength(last, length), ALIGNMENT);
        long tail;
        int start;
        int countBeforeEnd;
        int padding;
        do
        {
            tail = buffer.getLongVolatile(capacity + TAIL_POSITION_OFFSET);
            start = (int)tail & capacity - 1;
            final int untilEnd = capacity - start;
            countBeforeEnd = claimed <= untilEnd ? last + 1 : Math.min(last, untilEnd / stride);
            padding = claimed <= untilEnd ? 0 : untilEnd - countBeforeEnd * stride;
            if (claimed + padding > capacity - (tail - buffer.getLongVolatile(capacity + HEAD_POSITION_OFFSET)))
            {
                return FULL;
            }
        }
        while (!buffer.compareAndSetLong(capacity + TAIL_POSITION_OFFSET, tail, tail + claimed + padding));

        // Write all record lengths before any payload. If this client dies, the engine finds the next record by
        // scanning for a nonzero length field, and could otherwise mistake payload bytes for a length.
        if (padding > 0)
        {
            claim(buffer, capacity - padding, padding, RingBuffer.PADDING_MSG_TYPE_ID);
            buffer.putIntRelease(lengthOffset(capacity - padding), padding);
        }
        for (int i = 0; i <= last; i++)
        {
            final int record = recordOffset(i, start, countBeforeEnd, stride);
            claim(buffer, record, bytesOffset + bytesLength(i, length), PublicationDescriptor.MESSAGE_TYPE_ID);
        }
        for (int i = 0; i <= last; i++)
        {
            final int record = recordOffset(i, start, countBeforeEnd, stride);
            final int body = record + HEADER_LENGTH;
            final int written = i * FragmentFlyweight.BYTES_LENGTH;
            final int headerLength = Math.min(Math.max(0, header.capacity() - written), bytesLength(i, length));
            buffer.putInt(body + PublicationDescriptor.TOPIC_OFFSET, topic);
            buffer.putInt(body + PublicationDescriptor.FLAGS_OFFSET, flags | PublicationDescriptor.FRAGMENT);
            // Write the destination unconditionally, although only point-to-point records have this field. In a
            // broadcast record, the next statement overwrites these bytes with the fragment header.
            buffer.putLong(body + PublicationDescriptor.PAYLOAD_OFFSET, destination);
            FragmentFlyweight.putHeader(buffer, record + fragmentOffset, 0, written, length);
            if (headerLength > 0)
            {
                buffer.putBytes(record + bytesOffset, header, written, headerLength);
            }
            buffer.putBytes(
                record + bytesOffset + headerLength,
                source,
                offset + Math.max(0, written - header.capacity()),
                bytesLength(i, length) - headerLength);
        }
        for (int i = last; i >= 0; i--)
        {
            final int record = recordOffset(i, start, countBeforeEnd, stride);
            final int recordLength = bytesOffset + bytesLength(i, length);
            if (buffer.getIntVolatile(lengthOffset(record)) != -recordLength)
            {
                // Do not commit the remaining fragments. The engine considers this client dead and has already skipped
                // them.
                break;
            }
            buffer.putIntRelease(lengthOffset(record), recordLength);
        }

        return tail + claimed + padding;
    }

    private static void claim(final AtomicBuffer buffer, final int record, final int length, final int typeId)
    {
        buffer.putIntRelease(lengthOffset(record), -length);
        VarHandle.releaseFence();
        buffer.putInt(typeOffset(record), typeId);
    }

    private static int recordOffset(
        final int fragmentIndex, final int start, final int countBeforeEnd, final int stride)
    {
        return fragmentIndex < countBeforeEnd ? start + fragmentIndex * stride :
            (fragmentIndex - countBeforeEnd) * stride;
    }

    private static int bytesLength(final int fragmentIndex, final int messageLength)
    {
        return Math.min(FragmentFlyweight.BYTES_LENGTH, messageLength - fragmentIndex * FragmentFlyweight.BYTES_LENGTH);
    }
}
