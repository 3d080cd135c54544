package io.hearsay.internal.journal;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Appends records to the active segment. An append fails if that segment is full and the next segment is not ready.
 * Methods are called on the agent thread unless documented otherwise.
 */
final class SegmentWriter
{
    private final AtomicReference<ActiveSegment> next = new AtomicReference<>();
    private final RecordImage image = new RecordImage();
    private ActiveSegment active;
    private long position;
    private long recordPosition;

    /** Is true once a record did not fit. Accepting smaller ones would make a full disk appear to have recovered. */
    private boolean isExhausted;

    /**
     * Creates a writer that appends at the given journal position. The {@code active} argument is the segment to append
     * to, or null if no segment exists yet.
     */
    SegmentWriter(final ActiveSegment active, final long position)
    {
        this.active = active;
        this.position = position;
    }

    /**
     * Gives the writer a preallocated journal segment to use when the current segment is full. Called on the
     * maintenance thread.
     */
    void offer(final ActiveSegment segment)
    {
        next.set(segment);
    }

    /** Returns true if the writer needs another preallocated segment. Called on the maintenance thread. */
    boolean wantsNext()
    {
        return next.get() == null;
    }

    /** Returns true if a segment is available for appending. Must be called before the agent thread starts. */
    boolean hasSegment()
    {
        return active != null || next.get() != null;
    }

    /**
     * Takes the spare, preallocated journal segment from this writer, or returns null if there is none. The journal's
     * maintenance thread calls this method after appending has stopped.
     */
    ActiveSegment takeBack()
    {
        return next.getAndSet(null);
    }

    long position()
    {
        return position;
    }

    /**
     * Appends a record, and returns the position after it or {@link MessageJournal#FULL}.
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
        final int bodyEnd = RecordDescriptor.BODY_OFFSET + bodyLength;
        final int length = bodyEnd + ((flags & RecordDescriptor.FRAGMENTS) == 0 ? 0 : Long.BYTES);
        final int alignedLength = RecordDescriptor.align(length);
        if (active != null && active.isLost())
        {
            active.markFull();
            active = null;
        }
        isExhausted = (isExhausted || active == null || active.length - active.endOffset() < alignedLength) &&
            !roll(timeMs);
        if (isExhausted)
        {
            return MessageJournal.FULL;
        }

        image.buffer.putBytes(RecordDescriptor.BODY_OFFSET, body, bodyOffset, bodyLength);
        image.buffer.putLong(bodyEnd, messagePosition);
        recordPosition = active.endPosition();
        return commit(length, kind, flags, timeMs);
    }

    /** Returns the position at which the most recently appended record starts. */
    long recordPosition()
    {
        return recordPosition;
    }

    /**
     * Completes the buffered record by filling in its header, and copies the record to the segment. Returns the journal
     * position after the record.
     */
    private long commit(final int length, final byte kind, final byte flags, final long timeMs)
    {
        final ActiveSegment segment = active;
        final UnsafeBuffer record = image.buffer;
        record.putLong(RecordDescriptor.TIME_OFFSET, timeMs);
        record.putByte(RecordDescriptor.KIND_OFFSET, kind);
        record.putByte(RecordDescriptor.FLAGS_OFFSET, flags);
        record.putShort(RecordDescriptor.RESERVED_OFFSET, (short)0);
        record.putInt(RecordDescriptor.CRC_OFFSET, image.crc(length, segment.crc));
        store(segment.buffer, segment.endOffset(), record, length);
        final int end = segment.endOffset() + RecordDescriptor.align(length);
        segment.endOffset(end);
        position = segment.firstPosition + end;
        return position;
    }

    private static void store(final UnsafeBuffer segment, final int offset, final UnsafeBuffer record, final int length)
    {
        segment.putInt(offset + RecordDescriptor.LENGTH_OFFSET, -length);
        // A negative length marks the record as incomplete. The fence ensures that this marker is stored before the
        // contents, so that recovery can recognize a partially written record.
        VarHandle.storeStoreFence();
        segment.putBytes(
            offset + RecordDescriptor.CRC_OFFSET,
            record,
            RecordDescriptor.CRC_OFFSET,
            length - RecordDescriptor.CRC_OFFSET);
        segment.putIntRelease(offset + RecordDescriptor.LENGTH_OFFSET, length);
    }

    private boolean roll(final long timeMs)
    {
        final ActiveSegment segment = next.get();
        if (segment == null)
        {
            return false;
        }

        if (active != null)
        {
            if (active.length - active.endOffset() >= RecordDescriptor.MIN_ALIGNED_LENGTH)
            {
                commit(RecordDescriptor.BODY_OFFSET, RecordDescriptor.END, (byte)0, timeMs);
            }
            active.markFull();
        }
        next.set(null);
        if (segment.isLost())
        {
            // The preallocated segment is unusable because its file was truncated. Mark it as full so that nothing is
            // written to it.
            segment.markFull();
            active = null;
            return false;
        }

        active = segment;
        return true;
    }
}
