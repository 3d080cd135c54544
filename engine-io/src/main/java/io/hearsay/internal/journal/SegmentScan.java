package io.hearsay.internal.journal;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Validates all records of a segment during recovery or inspection, and reports any corruption. Not thread-safe.
 */
final class SegmentScan
{
    private final DamageReport damage;
    private final RecordCursor cursor = new RecordCursor();

    SegmentScan(final DamageReport damage)
    {
        this.damage = damage;
    }

    /**
     * Scans a segment, and adds its sequence ranges to the deduplication history unless that is null.
     *
     * @return {@link RecordCursor#END} if the segment is complete, {@link RecordCursor#OPEN} if only zeros follow the
     *     last record, {@link RecordCursor#TORN} if only zeros follow an uncommitted record,
     *     {@link RecordCursor#BROKEN} if the remainder is corrupt, or {@link RecordCursor#REMOVED} if the file was
     *     reused and the results must be discarded.
     */
    int scan(final SegmentMemory memory, final StoredSegment segment, final RangeTable history)
    {
        cursor.wrap(memory, segment.firstPosition, SegmentDescriptor.HEADER_LENGTH);
        try
        {
            int result = walk(segment, history);
            int garbage = garbageAfter(result);
            int offset = -1;
            while (garbage >= 0 && offset != cursor.offset())
            {
                // The unexpected bytes may be records that were appended during the scan, so resume scanning.
                offset = cursor.offset();
                result = walk(segment, history);
                garbage = garbageAfter(result);
            }

            if (result == RecordCursor.REMOVED || garbage >= 0 && cursor.isRemoved())
            {
                return RecordCursor.REMOVED;
            }
            if (result == RecordCursor.BROKEN)
            {
                damage.onDamage(
                    segment.path, cursor.offset(), "Invalid record length. The rest of the segment is skipped.");
            }
            else if (garbage >= 0)
            {
                damage.onDamage(segment.path, garbage, "Unexpected data after the last record at offset " +
                    cursor.offset() + ". The rest of the segment is skipped.");
                return RecordCursor.BROKEN;
            }
            return result;
        }
        finally
        {
            cursor.release();
        }
    }

    private int walk(final StoredSegment segment, final RangeTable history)
    {
        int result = cursor.next();
        while (result == RecordCursor.RECORD || result == RecordCursor.CORRUPT)
        {
            if (result == RecordCursor.CORRUPT)
            {
                damage.onDamage(
                    segment.path, cursor.offset(), "Skipped a record with a CRC mismatch or an invalid body.");
            }
            else
            {
                segment.onRecord(cursor, history);
            }
            result = cursor.next();
        }

        return result;
    }

    private int garbageAfter(final int result)
    {
        return switch (result)
        {
            case RecordCursor.OPEN -> firstNotZero(cursor.segment(), cursor.offset());
            case RecordCursor.TORN -> firstNotZero(
                cursor.segment(), cursor.offset() + RecordDescriptor.align(-cursor.length()));
            default -> -1;
        };
    }

    /** Returns the offset at which the most recent scan stopped. */
    int endOffset()
    {
        return cursor.offset();
    }

    /**
     * Returns the offset of the first nonzero 8-byte word or trailing byte, or -1 if all remaining bytes are zero. The
     * start offset must be a multiple of 8.
     */
    static int firstNotZero(final UnsafeBuffer buffer, final int from)
    {
        int at = from;
        for (; at <= buffer.capacity() - Long.BYTES; at += Long.BYTES)
        {
            if (buffer.getLong(at) != 0)
            {
                return at;
            }
        }
        for (; at < buffer.capacity(); at++)
        {
            if (buffer.getByte(at) != 0)
            {
                return at;
            }
        }

        return -1;
    }
}
