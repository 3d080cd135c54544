package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;

import io.hearsay.internal.core.spi.MessageJournal.RangeHandler;

/**
 * The in-memory metadata of a segment on disk. Confined to the maintenance thread.
 */
final class StoredSegment
{
    final Path path;
    final long firstPosition;
    final int length;
    /**
     * The sequence number ranges of the messages in this journal segment, or null once the ranges have been written to
     * the segment's index file.
     */
    private RangeTable ranges;
    /** The segment's index, or null until the segment is complete and indexed. */
    private SegmentIndex index;
    /**
     * The writable memory mapping of the segment file. It becomes null once the segment is full and all its records
     * have been scanned to build the segment's index.
     */
    private ActiveSegment active;
    /** True if the segment's header is valid. The records of a segment with an invalid header are ignored. */
    private boolean isReadable = true;
    /** The journal position after the last scanned record. */
    private long endPosition;
    /**
     * The end position of the data that was still waiting to be flushed to disk when this segment was unmapped, or 0 if
     * no flush is needed.
     */
    private long unforcedEnd;
    /** The offset up to which the segment's records have been scanned. */
    private int scannedOffset = SegmentDescriptor.HEADER_LENGTH;
    private long firstMs;
    private long lastMs;
    private long recordCount;

    /**
     * Creates the metadata of an empty journal segment. Until the segment's index file is written, {@code ranges}
     * tracks the sequence numbers of the messages in the segment.
     */
    StoredSegment(final Path path, final long firstPosition, final int length, final RangeTable ranges)
    {
        this.path = path;
        this.firstPosition = firstPosition;
        this.length = length;
        endPosition = firstPosition + SegmentDescriptor.HEADER_LENGTH;
        this.ranges = ranges;
    }

    RangeTable ranges()
    {
        return ranges;
    }

    SegmentIndex index()
    {
        return index;
    }

    ActiveSegment active()
    {
        return active;
    }

    void active(final ActiveSegment value)
    {
        active = value;
    }

    boolean isReadable()
    {
        return isReadable;
    }

    void isReadable(final boolean value)
    {
        isReadable = value;
    }

    long endPosition()
    {
        return endPosition;
    }

    void endPosition(final long value)
    {
        endPosition = value;
    }

    long unforcedEnd()
    {
        return unforcedEnd;
    }

    void unforcedEnd(final long value)
    {
        unforcedEnd = value;
    }

    int scannedOffset()
    {
        return scannedOffset;
    }

    void scannedOffset(final int value)
    {
        scannedOffset = value;
    }

    long firstMs()
    {
        return firstMs;
    }

    void firstMs(final long value)
    {
        firstMs = value;
    }

    long lastMs()
    {
        return lastMs;
    }

    void lastMs(final long value)
    {
        lastMs = value;
    }

    long recordCount()
    {
        return recordCount;
    }

    void recordCount(final long value)
    {
        recordCount = value;
    }

    /**
     * Adds the journal record at the cursor to this segment's statistics. If the record contains messages, their
     * sequence numbers are recorded for this segment, and also in <code>history</code> if that argument is not null.
     * Start positions, skipped messages and losses are recorded only in <code>history</code>.
     */
    void onRecord(final RecordCursor cursor, final RangeTable history)
    {
        if (cursor.kind() == RecordDescriptor.BATCH)
        {
            if (history != null)
            {
                history.add(cursor.origin(), cursor.firstSequence(), cursor.lastSequence());
                history.get(cursor.origin()).onAppended(cursor.timeMs());
            }
            ranges.add(cursor.origin(), cursor.firstSequence(), cursor.lastSequence());
        }
        else if (cursor.kind() == RecordDescriptor.START && history != null)
        {
            history.start(cursor.streamOrigin(), cursor.streamSequence());
        }
        else if (cursor.kind() == RecordDescriptor.SKIPPED && history != null)
        {
            history.add(cursor.streamOrigin(), 1, cursor.streamSequence());
            history.get(cursor.streamOrigin()).onAppended(cursor.timeMs());
        }
        else if (cursor.isFinalLoss() && history != null)
        {
            history.onLost(cursor.streamOrigin(), cursor.lastLost());
        }
        final long timeMs = cursor.timeMs();
        firstMs = recordCount == 0 ? timeMs : firstMs;
        lastMs = Math.max(lastMs, timeMs);
        recordCount++;
        endPosition = cursor.nextPosition();
    }

    long nextPosition()
    {
        return firstPosition + length;
    }

    /**
     * Counts a publisher's messages that are known to be in this journal segment, within the given inclusive range of
     * sequence numbers.
     */
    long countWithin(final long origin, final long first, final long last) throws IOException
    {
        if (index != null)
        {
            return index.countWithin(origin, first, last);
        }

        final OriginRanges found = ranges.get(origin);
        return found == null ? 0 : found.countWithin(first, last);
    }

    int originCount() throws IOException
    {
        return index == null ? ranges.size() : index.originCount();
    }

    void forEach(final RangeHandler handler) throws IOException
    {
        if (index == null)
        {
            ranges.forEach(handler);
        }
        else
        {
            index.forEach(handler);
        }
    }

    /**
     * Unmaps this journal segment. The caller must have scanned all its records first.
     *
     * @param needsForce true if the segment's file still has to be synced to disk later.
     */
    void close(final boolean needsForce)
    {
        unforcedEnd = needsForce ? active.endPosition() : 0;
        active.close();
        active = null;
    }

    /** Returns true if all appended records have been scanned. Requires {@link #active} to be non-null. */
    boolean isScanned()
    {
        return active.isLost() || scannedOffset >= active.endOffset();
    }

    /** Returns true if the segment has an index, or needs no index because it is unreadable. */
    boolean isIndexed()
    {
        return index != null || !isReadable;
    }

    /** Switches lookups to the segment's index file, and frees the in-memory copy of the segment's sequence ranges. */
    void indexed(final SegmentIndex segmentIndex)
    {
        index = segmentIndex;
        ranges = null;
    }

}
