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
     * Validates the records of a journal segment. If {@code history} is not null, applies the records to the
     * state of their streams. The possible results are:
     * <ul>
     * <li>{@link RecordCursor#END}: the segment is complete.</li>
     * <li>{@link RecordCursor#OPEN}: only zeros follow the last record.</li>
     * <li>{@link RecordCursor#TORN}: the last record is incomplete, and only zeros follow it.</li>
     * <li>{@link RecordCursor#BROKEN}: corruption prevents reading the rest of the segment.</li>
     * <li>{@link RecordCursor#REMOVED}: the file was reused for another segment, so the scanned data must be
     * discarded.</li>
     * </ul>
     *
     * @return the result code.
     */
    int scan(final SegmentMemory memory, final StoredSegment segment, final StreamTable<StreamState> history)
    {
        cursor.wrap(memory, segment.firstPosition, SegmentDescriptor.HEADER_LENGTH);
        try
        {
            int result = walk(segment, history);
            int garbage = garbageAfter(result);
            int offset = -1;
            while (garbage >= 0 && offset != cursor.offset())
            {
                // Nonzero bytes follow the last record. They may be newly appended records rather than corruption, so
                // resume scanning.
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

    private int walk(final StoredSegment segment, final StreamTable<StreamState> history)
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

    /** Returns the byte offset in the journal segment at which the most recent scan stopped. */
    int endOffset()
    {
        return cursor.offset();
    }

    /**
     * Searches for nonzero data, starting at an offset that must be a multiple of 8. Returns the offset of the first
     * nonzero 8-byte word, or -1 if only zeros remain. A partial word at the end is checked byte by byte.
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
