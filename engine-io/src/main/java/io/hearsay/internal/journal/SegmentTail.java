package io.hearsay.internal.journal;

/**
 * Scans newly appended journal records to collect the sequence numbers of their messages. These sequence numbers are
 * needed to index the journal segment and to detect duplicate messages after a restart. Runs on the maintenance thread.
 */
final class SegmentTail
{
    private static final int MAX_STEP_LENGTH = 16 * 1024 * 1024;

    private final StreamTable<StreamState> history;
    private final DamageReport damage;
    private final RecordCursor cursor = new RecordCursor();
    private StoredSegment segment;

    SegmentTail(final StreamTable<StreamState> history, final DamageReport damage)
    {
        this.history = history;
        this.damage = damage;
    }

    /** Scans a bounded number of newly appended records. Returns the number of bytes scanned. */
    int follow(final StoredSegment stored)
    {
        final ActiveSegment active = stored.active();
        if (stored != segment)
        {
            segment = stored;
            cursor.wrap(active.memory, stored.firstPosition, stored.scannedOffset());
        }

        final int from = cursor.nextOffset();
        final int limit = Math.min(active.endOffset(), from + MAX_STEP_LENGTH);
        while (cursor.nextOffset() < limit)
        {
            final int result = cursor.nextHeader();
            if (result == RecordCursor.RECORD)
            {
                segment.onRecord(cursor, history);
                // Mark the record as scanned only after processing it, so that the record is retried if processing
                // throws an OutOfMemoryError.
                segment.scannedOffset(cursor.nextOffset());
            }
            else
            {
                if (result != RecordCursor.END)
                {
                    // Another process has overwritten the segment file while this engine was running.
                    damage.onDamage(
                        stored.path, cursor.offset(),
                        "A journal record was modified by another process after it was appended. Ensure that only " +
                        "the engine writes to the journal directory.");
                }
                cursor.moveTo(active.endOffset());
            }
        }

        stored.scannedOffset(cursor.nextOffset());
        return cursor.nextOffset() - from;
    }

    /**
     * Returns true if the file of a memory-mapped journal segment has been truncated. The first call that detects the
     * truncation also marks the segment as lost and reports an error.
     */
    boolean isTruncated(final StoredSegment stored)
    {
        if (!stored.active().isLost() && stored.active().memory.isTruncated())
        {
            stored.active().markLost();
            damage.onDamage(
                stored.path, 0, "The file was truncated while the journal was writing to it. Its records are lost.");
        }

        return stored.active().isLost();
    }

    /** Drops the reference to the current segment before it is unmapped. */
    void release()
    {
        segment = null;
        cursor.release();
    }
}
