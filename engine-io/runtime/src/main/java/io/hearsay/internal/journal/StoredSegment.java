package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;

import io.hearsay.internal.host.Disk;

/**
 * The in-memory metadata of a segment on disk. Confined to the maintenance thread.
 */
final class StoredSegment
{
    final Path path;
    final long firstPosition;
    final int length;
    private final SegmentSync sync;
    /**
     * The sequence number ranges of the messages in this journal segment, or null once the ranges have been written to
     * the segment's index file.
     */
    private StreamTable<StoredRange> ranges;
    /** The segment's index, or null until the segment is complete and indexed. */
    private SegmentIndex index;
    /** True while the writer may append to the segment. */
    private boolean isActive;
    /** True if the segment's header is valid. The records of a segment with an invalid header are ignored. */
    private boolean isReadable = true;
    /** The journal position after the last scanned record. */
    private long endPosition;
    private long firstMs;
    private long lastMs;
    private long recordCount;

    /** Creates the metadata of an empty journal segment, which lists at most {@code maxOrigins} streams. */
    StoredSegment(final Path path, final long firstPosition, final int length, final int maxOrigins)
    {
        this.path = path;
        this.firstPosition = firstPosition;
        this.length = length;
        sync = new SegmentSync(path);
        endPosition = firstPosition + SegmentDescriptor.HEADER_LENGTH;
        ranges = new StreamTable<>(maxOrigins, StoredRange::new);
    }

    void sync(final Disk disk) throws IOException
    {
        sync.sync(disk);
    }

    StreamTable<StoredRange> ranges()
    {
        return ranges;
    }

    SegmentIndex index()
    {
        return index;
    }

    boolean isActive()
    {
        return isActive;
    }

    void isActive(final boolean value)
    {
        isActive = value;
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
        if (history != null && (isBatch || cursor.isStreamPosition() || cursor.kind() == RecordDescriptor.LOST))
        {
            history.touch(isBatch ? cursor.origin() : cursor.streamOrigin()).onRecord(cursor);
        }
        final long timeMs = cursor.timeMs();
        if (recordCount == 0)
        {
            firstMs = timeMs;
        }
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
