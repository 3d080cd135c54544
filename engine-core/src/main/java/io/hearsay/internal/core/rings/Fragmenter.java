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
 * Writes a message that is longer than one payload to a publication ring, as a record for each part. All of them are
 * claimed at once and the first one is committed last. So the engine sees the whole message, and nothing of it if the
 * client dies before that. Any thread, beside others that use the ring itself.
 */
public final class Fragmenter
{
    /** No room for the message now. */
    public static final long NO_ROOM = -1;

    /** For a message without a header. */
    public static final DirectBuffer NO_HEADER = new UnsafeBuffer(0, 0);

    private Fragmenter()
    {
    }

    /** Longest message that a publication ring takes: one of half its size always fits into an empty ring. */
    public static int maxMessageLength(final RingBuffer ring)
    {
        return Math.min(FragmentFlyweight.MAX_MESSAGE_LENGTH, ring.capacity() / 2);
    }

    /**
     * Writes a message that is longer than {@link BatchFlyweight#MAX_PAYLOAD_LENGTH}. Returns the ring's position
     * behind it, or {@link #NO_ROOM}.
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
     * Like {@link #write(ManyToOneRingBuffer, int, int, DirectBuffer, int, int)}, to one node.
     *
     * @param header that precedes the payload in the message: of a request or an answer.
     */
    public static long writeTo(
        final ManyToOneRingBuffer ring,
        final long to,
        final int topic,
        final DirectBuffer header,
        final DirectBuffer source,
        final int offset,
        final int length)
    {
        return write(ring, topic, PublicationDescriptor.POINT_TO_POINT, to, header, source, offset, length);
    }

    /** Writes to everyone, or, with {@link PublicationDescriptor#POINT_TO_POINT}, to one node. */
    public static long write(
        final ManyToOneRingBuffer ring,
        final int topic,
        final int flags,
        final long to,
        final DirectBuffer header,
        final DirectBuffer source,
        final int offset,
        final int payloadLength)
    {
        final AtomicBuffer buffer = ring.buffer();
        final int capacity = ring.capacity();
        final int length = header.capacity() + payloadLength;
        final int partOffset = HEADER_LENGTH + PublicationDescriptor.payloadOffset(flags);
        final int bytesOffset = partOffset + FragmentFlyweight.HEADER_LENGTH;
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
                return NO_ROOM;
            }
        }
        while (!buffer.compareAndSetLong(capacity + TAIL_POSITION_OFFSET, tail, tail + claimed + padding));

        // all lengths come first: whoever skips the claim of a dead client must not take a payload for a length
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
            final int headerLength = i == 0 ? header.capacity() : 0;
            buffer.putInt(body + PublicationDescriptor.TOPIC_OFFSET, topic);
            buffer.putInt(body + PublicationDescriptor.FLAGS_OFFSET, flags | PublicationDescriptor.FRAGMENT);
            buffer.putLong(body + PublicationDescriptor.PAYLOAD_OFFSET, to); // overwritten if it is to everyone
            FragmentFlyweight.putHeader(buffer, record + partOffset, 0, written, length);
            buffer.putBytes(record + bytesOffset, header, 0, headerLength);
            buffer.putBytes(
                record + bytesOffset + headerLength,
                source,
                offset + written - header.capacity() + headerLength,
                bytesLength(i, length) - headerLength);
        }
        for (int i = last; i >= 0; i--)
        {
            final int record = recordOffset(i, start, countBeforeEnd, stride);
            final int recordLength = bytesOffset + bytesLength(i, length);
            if (buffer.getIntVolatile(lengthOffset(record)) != -recordLength)
            {
                break; // the engine took this client for dead and skipped the claim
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

    private static int recordOffset(final int part, final int start, final int countBeforeEnd, final int stride)
    {
        return part < countBeforeEnd ? start + part * stride : (part - countBeforeEnd) * stride;
    }

    private static int bytesLength(final int part, final int messageLength)
    {
        return Math.min(FragmentFlyweight.BYTES_LENGTH, messageLength - part * FragmentFlyweight.BYTES_LENGTH);
    }
}
