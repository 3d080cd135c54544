package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.UncheckedIOException;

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
     * <li>{@link RecordCursor#OPEN}: nothing, zeros or an incomplete record follow the last record.</li>
     * <li>{@link RecordCursor#BROKEN}: corruption prevents reading the rest of the segment.</li>
     * </ul>
     *
     * @param isLast true if the segment may still be growing.
     */
    int scan(
        final SegmentFile file,
        final boolean isLast,
        final StoredSegment segment,
        final StreamTable<StreamState> history) throws IOException
    {
        try (SegmentInput input = file.open())
        {
            cursor.wrap(input, SegmentDescriptor.HEADER_LENGTH);
            final int result = walk(segment, history);
            if (result == RecordCursor.BROKEN)
            {
                damage.onDamage(
                    segment.path, cursor.offset(), "Invalid record length. The rest of the segment is skipped.");
            }
            return result == RecordCursor.OPEN && !isTailIntact(input, isLast) ? RecordCursor.BROKEN : result;
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
    }

    private boolean isTailIntact(final SegmentInput input, final boolean isLast)
    {
        // Bytes beyond the length that the file had at first may have been appended since.
        final int garbage = cursor.length() == 0 && cursor.offset() + Integer.BYTES <= input.segment.fileLength() ?
            input.firstNotZero(cursor.offset()) : SegmentInput.MISSING;
        if (garbage != SegmentInput.MISSING)
        {
            damage.onDamage(input.segment.path(), garbage, "Unexpected data after the last record at offset " +
                cursor.offset() + ". The rest of the segment is skipped.");
        }
        else if (!isLast)
        {
            damage.onDamage(input.segment.path(), cursor.offset(), "The file is truncated. It has no end record.");
        }
        return garbage == SegmentInput.MISSING && isLast;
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

    /** Returns the byte offset in the journal segment at which the most recent scan stopped. */
    int endOffset()
    {
        return cursor.offset();
    }
}
