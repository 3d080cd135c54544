package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Map;
import java.util.TreeMap;

/**
 * Tracks the journal segments on disk, writes their indexes and applies the retention policy. The index of the most
 * recently removed segment is kept. It may be the only record of the positions at which the streams resume after a
 * restart.
 */
final class SegmentCatalog
{
    private final JournalContext context;
    private final StreamTable<StreamState> history;
    final ArrayDeque<StoredSegment> segments;
    /** The newest segments, which are still mapped or not yet synced to disk. */
    final ArrayList<StoredSegment> pending = new ArrayList<>();
    private final TreeMap<Long, Path> orphanedIndexes;
    private final RemovalNotices notices;
    /** Keeps the file of a removed segment for reuse. */
    final SpareFile spare;
    private volatile long totalLength;
    private boolean isIndexFailing;

    SegmentCatalog(
        final JournalContext context,
        final Recovery recovery,
        final StreamTable<StreamState> history,
        final RemovalNotices notices)
    {
        spare = new SpareFile(context.limits().segmentLength());
        this.context = context;
        this.history = history;
        this.notices = notices;
        segments = recovery.segments;
        orphanedIndexes = recovery.orphanedIndexes();
        long sum = 0;
        for (final StoredSegment segment : segments)
        {
            sum += segment.length;
            if (segment.active() == null && !segment.isIndexed() && context.isForced())
            {
                segment.unforcedEnd(segment.endPosition());
            }
            if (segment.active() != null || segment.unforcedEnd() > 0)
            {
                pending.add(segment);
            }
        }
        totalLength = sum;
    }

    /**
     * Returns the position up to which the journal is known to be on disk at startup. This is the start of the oldest
     * segment that may still need a disk sync. If no segment needs a sync, the {@code position} argument is returned
     * unchanged.
     */
    long forcedPosition(final long position)
    {
        return pending.isEmpty() ? position : pending.get(0).firstPosition;
    }

    /** Returns the total length of all segments in bytes. Thread-safe. */
    long totalLength()
    {
        return totalLength;
    }

    void add(final ActiveSegment active)
    {
        final StoredSegment segment =
            new StoredSegment(active.path, active.firstPosition, active.length, history.capacity());
        segment.active(active);
        pending.add(segment);
        segments.addLast(segment);
        totalLength = totalLength + segment.length;
    }

    /** Removes the unused preallocated segment from the list of journal segments. */
    void removeLast()
    {
        final StoredSegment unused = segments.removeLast();
        pending.remove(unused);
        totalLength = totalLength - unused.length;
    }

    /** Writes the missing indexes of all completed segments. Returns false if a write fails. */
    boolean index()
    {
        for (final StoredSegment segment : segments)
        {
            if (!segment.isIndexed() && segment.active() == null && segment.unforcedEnd() == 0 && !write(segment))
            {
                return false;
            }
        }

        return true;
    }

    private boolean write(final StoredSegment segment)
    {
        try
        {
            segment.indexed(SegmentIndex.write(context.disk(), segment, history, context.isForced()));
            isIndexFailing = false;
            return true;
        }
        catch (final IOException ex)
        {
            if (!isIndexFailing)
            {
                isIndexFailing = true;
                context.errorHandler().onError(new IOException(
                    "Cannot write the index of the journal segment " + segment.path + " and will retry: " +
                    ex.getMessage() + ". Check the free disk space and the permissions.", ex));
            }
            return false;
        }
    }

    /**
     * Removes the oldest journal segment if that segment is too old or the journal is too large. First notifies the
     * agent thread, so that it stops requesting the segment's messages. Returns the removed segment, or null if none
     * was removed.
     */
    StoredSegment applyRetention(final long nowMs)
    {
        final StoredSegment oldest = segments.peekFirst();
        if (oldest == null || !oldest.isIndexed() || oldest.active() != null ||
            totalLength <= context.limits().retainedLength() &&
                nowMs - oldest.lastMs() <= context.limits().retainedMs())
        {
            return null;
        }
        try
        {
            if (!notices.offer(oldest))
            {
                return null;
            }
        }
        catch (final IOException ex)
        {
            // Remove the journal segment even though the agent thread could not be notified of the removal. That thread
            // may still request messages from the segment, which is harmless: the journal returns only messages that
            // still exist.
            context.errorHandler().onError(ex);
        }

        segments.removeFirst();
        totalLength = totalLength - oldest.length;
        delete(oldest);
        return oldest;
    }

    private void delete(final StoredSegment segment)
    {
        try
        {
            if (!spare.keep(segment))
            {
                Files.deleteIfExists(segment.path);
            }
            orphanedIndexes.put(
                segment.firstPosition, context.directory().resolve(SegmentDescriptor.indexName(segment.firstPosition)));
            if (segment.isReadable())
            {
                final Map<Long, Path> indexes = orphanedIndexes.headMap(segment.firstPosition);
                for (final Path index : indexes.values())
                {
                    Files.deleteIfExists(index);
                }
                indexes.clear();
            }
        }
        catch (final IOException ex)
        {
            context.errorHandler().onError(ex);
        }
    }
}
