package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.platform.PlatformFiles;
import io.hearsay.internal.shm.FileFailure;

/**
 * Tracks the journal segments on disk, writes their indexes and applies the retention policy. The index of the most
 * recently removed segment is kept. It may be the only record of the positions at which the streams resume after a
 * restart.
 */
final class SegmentCatalog
{
    private static final long INDEX_SUBJECT = "index".hashCode();

    private final JournalContext context;
    private final StreamTable<StreamState> history;
    final ArrayDeque<StoredSegment> segments;
    private final TreeMap<Long, Path> orphanedIndexes;
    private final RemovalNotices notices;
    /** The removed segments whose files remain. Windows cannot delete a segment while a reader has it open. */
    private final ArrayDeque<StoredSegment> undeleted = new ArrayDeque<>();
    private volatile long totalLength;

    SegmentCatalog(
        final JournalContext context,
        final Recovery recovery,
        final StreamTable<StreamState> history,
        final RemovalNotices notices)
    {
        this.context = context;
        this.history = history;
        this.notices = notices;
        segments = recovery.segments;
        orphanedIndexes = recovery.orphanedIndexes();
        totalLength = segments.stream().mapToLong(segment -> segment.length).sum();
    }

    /** Returns the total length of all segments in bytes. Thread-safe. */
    long totalLength()
    {
        return totalLength;
    }

    StoredSegment add(final SegmentFile file)
    {
        final StoredSegment segment =
            new StoredSegment(file.path(), file.firstPosition(), file.length(), history.capacity());
        segment.isActive(true);
        segments.addLast(segment);
        totalLength = totalLength + segment.length;
        return segment;
    }

    /** Writes the missing indexes of all completed segments. Returns false if a write fails. */
    boolean index()
    {
        for (final StoredSegment segment : segments)
        {
            if (!segment.isIndexed() && !segment.isActive() && !write(segment))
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
            if (context.isForced())
            {
                segment.sync(context.disk());
            }
            segment.indexed(SegmentIndex.write(context.disk(), segment, history, context.isForced()));
            context.conditions().clear(Warning.Code.DISK_WRITE_FAILED, INDEX_SUBJECT);
            return true;
        }
        catch (final IOException ex)
        {
            context.conditions().raise(new Warning(Warning.Code.DISK_WRITE_FAILED,
                "Cannot write the index of the journal segment " + segment.path + " and will retry: " +
                FileFailure.describe(ex) + ". Correct this error.", ex).about(INDEX_SUBJECT));
            return false;
        }
    }

    /** Returns true if the oldest segment is too old, or the journal is too large. */
    boolean exceedsLimits(final long nowMs)
    {
        return !segments.isEmpty() && !segments.getFirst().isActive() &&
            (totalLength > context.limits().retainedLength() ||
            nowMs - segments.getFirst().lastMs() > context.limits().retainedMs());
    }

    /** Returns true if the journal takes more than three quarters of the space that is available to it. */
    boolean exceedsVolume()
    {
        final boolean exceeds =
            segments.size() > 1 && totalLength / 3 > context.disk().usableSpace(context.directory());
        if (exceeds && !context.conditions().tryRepeat(Warning.Code.DISK_NEARLY_FULL, 0))
        {
            context.conditions().onError(new Warning(Warning.Code.DISK_NEARLY_FULL,
                "Journal " + context.directory() + " removes " +
                "its oldest messages before it has reached hearsay.journalLength, because its volume is nearly " +
                "full. Enlarge the volume, or reduce the option."));
        }
        return exceeds;
    }

    /**
     * Removes the oldest journal segment if it has an index. First notifies the agent thread, so that it stops
     * requesting the segment's messages. Returns the removed segment, or null if none was removed.
     */
    StoredSegment removeOldest()
    {
        final StoredSegment oldest = segments.getFirst();
        if (!oldest.isIndexed())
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
            context.conditions().onError(ex);
        }

        segments.removeFirst();
        totalLength = totalLength - oldest.length;
        if (!tryDelete(oldest))
        {
            undeleted.add(oldest);
        }
        return oldest;
    }

    /** Tries again to delete the files of removed segments. */
    void retryDeletions()
    {
        if (!undeleted.isEmpty())
        {
            undeleted.removeIf(this::tryDelete);
        }
    }

    private boolean tryDelete(final StoredSegment segment)
    {
        try
        {
            Files.deleteIfExists(segment.path);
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
            return true;
        }
        catch (final IOException ex)
        {
            if (!undeleted.contains(segment) && !PlatformFiles.mayBeInUse(ex))
            {
                context.conditions().onError(ex);
            }
            return false;
        }
    }
}
