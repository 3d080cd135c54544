package io.hearsay.internal.journal;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.internal.core.spi.MessageJournal;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Appends records. Agent's thread, except for {@link #offer}. Without a next segment there is no room. */
final class SegmentWriter
{
    private final AtomicReference<ActiveSegment> next = new AtomicReference<>();
    private final RecordImage image = new RecordImage();
    private ActiveSegment active;
    private long position;
    private long noRoomCount;

    /** Continue behind the last record. The segment is null if there is none yet. */
    SegmentWriter(final ActiveSegment active, final long position)
    {
        this.active = active;
        this.position = position;
    }

    /** Provide the next segment. Journal's thread. */
    void offer(final ActiveSegment segment)
    {
        next.set(segment);
    }

    /** Whether the next segment was taken, so that another one is needed. Journal's thread. */
    boolean wantsNext()
    {
        return next.get() == null;
    }

    /** Whether there is a segment to write to. Call it before the agent's thread starts. */
    boolean hasSegment()
    {
        return active != null || next.get() != null;
    }

    /** Take back the next segment if it was not taken, or null. Journal's thread, after the agent's has ended. */
    ActiveSegment takeBack()
    {
        return next.getAndSet(null);
    }

    long position()
    {
        return position;
    }

    /** How often there was no room. Agent's thread. */
    long noRoomCount()
    {
        return noRoomCount;
    }

    long append(
        final byte kind,
        final byte flags,
        final long timeMs,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength)
    {
        final int length = RecordDescriptor.BODY_OFFSET + bodyLength;
        final int alignedLength = RecordDescriptor.align(length);
        if (active != null && active.isLost())
        {
            active.full();
            active = null;
        }
        if ((active == null || active.length - active.endOffset() < alignedLength) && !roll(timeMs))
        {
            noRoomCount++;
            return MessageJournal.FULL;
        }

        image.buffer.putBytes(RecordDescriptor.BODY_OFFSET, body, bodyOffset, bodyLength);
        return commit(length, kind, flags, timeMs);
    }

    /** Complete a record whose body is written. */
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
        // The length must reach the file before the rest, also for a reader after a crash.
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
            active.full();
        }
        next.set(null);
        if (segment.isLost())
        {
            // Truncated before anything was written to it.
            segment.full();
            active = null;
            return false;
        }

        active = segment;
        return true;
    }
}
