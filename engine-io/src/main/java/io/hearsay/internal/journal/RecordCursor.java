package io.hearsay.internal.journal;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Iterates over the records of a segment whose contents are untrusted and may change at any time, so a record is copied
 * before it is checked. Each step advances by at least one record or returns why it cannot. One thread.
 */
final class RecordCursor
{
    /** A valid run or gap. */
    static final int RECORD = 0;

    /** The segment is complete. */
    static final int END = 1;

    /** Nothing was written here yet. The cursor stays. */
    static final int OPEN = 2;

    /** A record is incomplete, perhaps forever. The cursor stays. */
    static final int TORN = 3;

    /** A record with a wrong checksum or an invalid body was skipped. */
    static final int CORRUPT = 4;

    /** The length is impossible, so nothing behind it can be found. The cursor stays. */
    static final int BROKEN = 5;

    /** The file was reused for another segment: what was read since is not of this one. */
    static final int REMOVED = 6;

    /** A record's header and run header, which tell whose messages it holds. */
    private static final int PREFIX_LENGTH = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;

    private final RecordImage image = new RecordImage();
    private final UnsafeBuffer record = image.buffer;
    private UnsafeBuffer segment;
    private long firstPosition;
    private int segmentCrc;
    private int limit;
    private int offset;
    private int nextOffset;
    private int length;

    /** Start at the offset of a record. */
    void wrap(final SegmentMemory memory, final long first, final int atOffset)
    {
        segment = memory.buffer;
        firstPosition = first;
        segmentCrc = segment.getInt(SegmentDescriptor.CRC_OFFSET);
        limit = segment.capacity();
        moveTo(atOffset);
    }

    void moveTo(final int atOffset)
    {
        offset = atOffset;
        nextOffset = atOffset;
    }

    /** Whether the next record is complete. */
    boolean isMore()
    {
        return limit - nextOffset >= RecordDescriptor.MIN_ALIGNED_LENGTH &&
            segment.getIntVolatile(nextOffset + RecordDescriptor.LENGTH_OFFSET) > 0;
    }

    /** Release the segment's memory. The last record's copy stays. */
    void release()
    {
        segment = null;
    }

    int next()
    {
        final int result = find();
        return isRemoved() ? REMOVED : result;
    }

    private int find()
    {
        final int state = enter();
        if (state != RECORD)
        {
            return state;
        }

        image.take(segment, offset, length);
        return image.crc(length, segmentCrc) == record.getInt(RecordDescriptor.CRC_OFFSET) ? contents() : CORRUPT;
    }

    /** Advance to the next record, if there can be one here. */
    private int enter()
    {
        offset = nextOffset;
        if (limit - offset < RecordDescriptor.MIN_ALIGNED_LENGTH)
        {
            return END;
        }

        length = segment.getIntVolatile(offset + RecordDescriptor.LENGTH_OFFSET);
        if (length == 0)
        {
            return OPEN;
        }
        if (length < 0)
        {
            return isPlausible(-length) ? TORN : BROKEN;
        }
        if (!isPlausible(length))
        {
            return BROKEN;
        }

        nextOffset = offset + RecordDescriptor.align(length);
        return RECORD;
    }

    /** Next record of what this process wrote, without checking the body; or {@link #END}, or another state. */
    int nextOwn()
    {
        final int state = enter();
        if (state != RECORD)
        {
            return state;
        }

        image.take(segment, offset, Math.min(length, PREFIX_LENGTH));
        if (kind() == RecordDescriptor.END)
        {
            return END;
        }
        return kind() == RecordDescriptor.RUN && length < PREFIX_LENGTH ? CORRUPT : RECORD;
    }

    /** Whether the file belongs to another segment by now. Check after a read: a new owner changes the header first. */
    boolean isRemoved()
    {
        VarHandle.loadLoadFence();
        // Check the magic, too: a header of zeros has the first position of the first segment.
        return segment.getLong(SegmentDescriptor.MAGIC_OFFSET) != SegmentDescriptor.MAGIC ||
            segment.getInt(SegmentDescriptor.CRC_OFFSET) != segmentCrc ||
            segment.getLong(SegmentDescriptor.FIRST_OFFSET) != firstPosition;
    }

    /** The most negative number stays negative, and is invalid. */
    private boolean isPlausible(final int value)
    {
        return value >= RecordDescriptor.BODY_OFFSET && value <= RecordDescriptor.MAX_LENGTH &&
            RecordDescriptor.align(value) <= limit - offset;
    }

    private int contents()
    {
        switch (kind())
        {
            case RecordDescriptor.RUN:
                final int end = PacketValidator.endOfBatch(record, RecordDescriptor.BODY_OFFSET, length, length);
                return end == length ? RECORD : CORRUPT;

            case RecordDescriptor.GAP:
                return bodyLength() == RecordDescriptor.GAP_LENGTH && gapCount() > 0 ? RECORD : CORRUPT;

            case RecordDescriptor.END:
                return bodyLength() == 0 ? END : CORRUPT;

            default:
                return CORRUPT;
        }
    }

    /** Copy of the current record until the next step; after {@link #nextOwn} only its headers. */
    UnsafeBuffer buffer()
    {
        return record;
    }

    int bodyOffset()
    {
        return RecordDescriptor.BODY_OFFSET;
    }

    UnsafeBuffer segment()
    {
        return segment;
    }

    /** Offset of what the last step found. */
    int offset()
    {
        return offset;
    }

    int nextOffset()
    {
        return nextOffset;
    }

    long position()
    {
        return firstPosition + offset;
    }

    long nextPosition()
    {
        return firstPosition + nextOffset;
    }

    /** Length of the current record with its header; negative if it is torn. */
    int length()
    {
        return length;
    }

    byte kind()
    {
        return record.getByte(RecordDescriptor.KIND_OFFSET);
    }

    boolean isOwn()
    {
        return (record.getByte(RecordDescriptor.FLAGS_OFFSET) & RecordDescriptor.OWN) != 0;
    }

    long timeMs()
    {
        return record.getLong(RecordDescriptor.TIME_OFFSET);
    }

    int bodyLength()
    {
        return length - RecordDescriptor.BODY_OFFSET;
    }

    long gapCount()
    {
        return record.getLong(bodyOffset());
    }

    long origin()
    {
        return BatchFlyweight.origin(record, bodyOffset());
    }

    long firstSequence()
    {
        return BatchFlyweight.firstSequence(record, bodyOffset());
    }

    long lastSequence()
    {
        return firstSequence() + BatchFlyweight.count(record, bodyOffset()) - 1;
    }
}
