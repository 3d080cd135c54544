package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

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
    private StreamTable<StoredRange> ranges;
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

    /** Creates the metadata of an empty journal segment, which lists at most {@code maxOrigins} streams. */
    StoredSegment(final Path path, final long firstPosition, final int length, final int maxOrigins)
    {
        this.path = path;
        this.firstPosition = firstPosition;
        this.length = length;
        endPosition = firstPosition + SegmentDescriptor.HEADER_LENGTH;
        ranges = new StreamTable<>(maxOrigins, StoredRange::new);
    }

    StreamTable<StoredRange> ranges()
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

    /** Adds the record at the cursor to this segment, and applies it to the history unless that is null. */
    void onRecord(final RecordCursor cursor, final StreamTable<StreamState> history)
    {
        final boolean isBatch = cursor.kind() == RecordDescriptor.BATCH;
        if (isBatch)
        {
            ranges.touch(cursor.origin()).include(cursor.firstSequence(), cursor.lastSequence());
        }
        if (history != null && (isBatch || cursor.isStreamPosition() || cursor.isFinalLoss()))
        {
            history.touch(isBatch ? cursor.origin() : cursor.streamOrigin()).onRecord(cursor);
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

    /** Returns a publisher's last sequence number in this segment if that may have messages of a range, or else 0. */
    long lastIfOverlapping(final long origin, final long first, final long last) throws IOException
    {
        if (index != null)
        {
            return index.lastIfOverlapping(origin, first, last);
        }

        final StoredRange range = ranges.get(origin);
        return range != null && range.first() <= last && range.last() >= first ? range.last() : 0;
    }

    int originCount()
    {
        return index == null ? ranges.size() : index.count();
    }

    void forEach(final Consumer<StoredRange> handler) throws IOException
    {
        if (index == null)
        {
            ranges.byAge().forEach(handler);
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
