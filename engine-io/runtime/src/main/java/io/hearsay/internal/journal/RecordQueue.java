package io.hearsay.internal.journal;

import java.nio.ByteBuffer;

import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.ringbuffer.RingBufferDescriptor;

/**
 * Passes records from the agent thread to the {@link SegmentWriter}. The agent thread assigns their positions, and so
 * decides where segments end. The type of an entry is the record's kind, and its fields use native byte order:
 * <pre>
 *  position (8)  time (8)  flags (4)  body
 * </pre>
 */
final class RecordQueue
{
    static final int POSITION_OFFSET = 0;
    static final int TIME_OFFSET = POSITION_OFFSET + Long.BYTES;
    static final int FLAGS_OFFSET = TIME_OFFSET + Long.BYTES;
    static final int BODY_OFFSET = FLAGS_OFFSET + Integer.BYTES;

    /** Absorbs the records that arrive during a disk sync. */
    private static final int MAX_LENGTH = 8 * 1024 * 1024;

    final OneToOneRingBuffer ring;
    private final int segmentLength;
    private long segmentEnd;
    private long position;
    private long recordPosition;

    /** The end of a segment in which no further record may be placed. */
    private volatile long abandonedEnd;

    /** Creates a queue whose first record goes to a position in the segment that ends at another position. */
    RecordQueue(final int segmentLength, final long position, final long segmentEnd)
    {
        this.segmentLength = segmentLength;
        this.position = position;
        this.segmentEnd = segmentEnd;
        ring = new OneToOneRingBuffer(new UnsafeBuffer(
            ByteBuffer.allocateDirect(Math.min(MAX_LENGTH, segmentLength) + RingBufferDescriptor.TRAILER_LENGTH)));
    }

    /** Returns the position after the last record. */
    long position()
    {
        return position;
    }

    /** Returns the position at which the last record starts. */
    long recordPosition()
    {
        return recordPosition;
    }

    /** Makes the next record begin a new segment, unless it already does. Called on the maintenance thread. */
    void abandon(final SegmentFile segment)
    {
        abandonedEnd = segment.nextPosition();
    }

    /**
     * Queues a record, and returns the position after it or {@link MessageJournal#FULL}. The result does not depend on
     * the length, because accepting short records would make a full disk appear to have recovered.
     *
     * @param messagePosition follows the body if the flags include {@link RecordDescriptor#FRAGMENTS}.
     */
    long append(
        final byte kind,
        final byte flags,
        final long timeMs,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength,
        final long messagePosition)
    {
        final int trailerLength = (flags & RecordDescriptor.FRAGMENTS) == 0 ? 0 : Long.BYTES;
        final int index = hasCapacity() ?
            ring.tryClaim(kind, BODY_OFFSET + bodyLength + trailerLength) : RingBuffer.INSUFFICIENT_CAPACITY;
        if (index == RingBuffer.INSUFFICIENT_CAPACITY)
        {
            return MessageJournal.FULL;
        }

        final int alignedLength = RecordDescriptor.align(RecordDescriptor.BODY_OFFSET + bodyLength + trailerLength);
        if (segmentEnd - position < alignedLength || segmentEnd == abandonedEnd)
        {
            position = segmentEnd + SegmentDescriptor.HEADER_LENGTH;
            segmentEnd += segmentLength;
        }
        final AtomicBuffer buffer = ring.buffer();
        buffer.putLong(index + POSITION_OFFSET, position);
        buffer.putLong(index + TIME_OFFSET, timeMs);
        buffer.putInt(index + FLAGS_OFFSET, flags);
        buffer.putBytes(index + BODY_OFFSET, body, bodyOffset, bodyLength);
        if (trailerLength > 0)
        {
            buffer.putLong(index + BODY_OFFSET + bodyLength, messagePosition);
        }
        ring.commit(index);
        recordPosition = position;
        position += alignedLength;
        return position;
    }

    /** The longest record may have to be preceded by as much padding. */
    private boolean hasCapacity()
    {
        return ring.capacity() - ring.size() > 3 * RecordDescriptor.MAX_LENGTH;
    }
}
