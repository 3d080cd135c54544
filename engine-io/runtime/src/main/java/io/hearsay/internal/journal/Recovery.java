package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.host.Disk;
import io.hearsay.internal.shm.InvalidFileException;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Rebuilds a journal's state at startup by reading the indexes and scanning the segments that have no valid index.
 * Recovery cuts off an incomplete final record. Any other corruption is reported and left unchanged.
 */
final class Recovery
{
    private final DamageReport damage;
    private final SegmentScan scan;
    private final StreamTable<StreamState> history;
    private final Disk disk;
    private final boolean isForced;
    /** The journal segments found during recovery, oldest first. The last segment may be open for appending. */
    final ArrayDeque<StoredSegment> segments = new ArrayDeque<>();
    private final TreeMap<Long, Path> files;
    private final TreeMap<Long, Path> indexes;
    private long nextFirst;
    private SegmentFile active;

    private Recovery(final JournalContext context, final StreamTable<StreamState> history, final DamageReport damage)
        throws IOException
    {
        final Path directory = context.directory();
        disk = context.disk();
        isForced = context.isForced();
        this.damage = damage;
        this.history = history;
        scan = new SegmentScan(damage);
        files = JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
        indexes = JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX);
    }

    /**
     * Recovers the journal at startup. Also restores the state of each stream.
     */
    static Recovery run(final JournalContext context, final StreamTable<StreamState> history, final DamageReport damage)
        throws IOException
    {
        final Recovery recovery = new Recovery(context, history, damage);
        final long known = recovery.readHistory();
        for (final Map.Entry<Long, Path> file : recovery.files.entrySet())
        {
            recovery.recover(file.getValue(), file.getKey(), file.getKey() > known);
        }
        return recovery;
    }

    /**
     * Loads the state of each stream from the newest valid index file. Returns the start position of the segment that
     * this index describes, or -1 if there is no valid index.
     */
    private long readHistory() throws IOException
    {
        for (final Map.Entry<Long, Path> index : indexes.descendingMap().entrySet())
        {
            try
            {
                final StoredSegment segment = SegmentIndex.read(index.getValue(), index.getKey());
                segment.index().readHistory(history);
                nextFirst = segment.nextPosition();
                return segment.firstPosition;
            }
            catch (final IOException ex)
            {
                damage.onUnusable(index.getValue(), ex);
            }
        }

        return -1;
    }

    private void recover(final Path path, final long first, final boolean isAfterHistory) throws IOException
    {
        final SegmentFile file;
        try
        {
            file = SegmentFile.read(path, first);
            if (!segments.isEmpty() && first < segments.getLast().nextPosition())
            {
                throw new InvalidFileException(path + " overlaps the previous journal segment and is ignored.");
            }
        }
        catch (final InvalidFileException ex)
        {
            damage.onUnusable(path, ex);
            addUnreadable(path, first);
            return;
        }

        nextFirst = Math.max(nextFirst, first + file.length());
        if (!isIndexed(file, isAfterHistory))
        {
            scan(file, isAfterHistory);
        }
    }

    private void addUnreadable(final Path path, final long first) throws IOException
    {
        final long length = Files.isRegularFile(path, NOFOLLOW_LINKS) ? Files.size(path) : 0;
        final StoredSegment segment =
            new StoredSegment(path, first, (int)Math.min(length, SegmentDescriptor.MAX_LENGTH), history.capacity());
        segment.lastMs(Files.getLastModifiedTime(path, NOFOLLOW_LINKS).toMillis());
        segment.isReadable(false);
        // The length of the unreadable segment is unknown. Assume the maximum length, so that the positions of a new
        // segment cannot overlap this segment.
        nextFirst = Math.max(nextFirst, first + SegmentDescriptor.MAX_LENGTH);
        segments.addLast(segment);
    }

    private boolean isIndexed(final SegmentFile file, final boolean isAfterHistory)
    {
        final Path index = indexes.get(file.firstPosition());
        if (index == null)
        {
            return false;
        }

        try
        {
            final StoredSegment segment = SegmentIndex.read(index, file.firstPosition());
            if (segment.length == file.length())
            {
                segments.addLast(segment);
                return true;
            }
        }
        catch (final IOException ex)
        {
            // Report the invalid index file only if readHistory() has not already reported it. That method reads the
            // index files from newest to oldest, and reports each invalid file until it finds a valid one.
            if (!isAfterHistory)
            {
                damage.onUnusable(index, ex);
            }
        }

        return false;
    }

    private void scan(final SegmentFile file, final boolean isAfterHistory) throws IOException
    {
        final StoredSegment segment =
            new StoredSegment(file.path(), file.firstPosition(), file.length(), history.capacity());
        final boolean isLast = files.lastKey() == file.firstPosition();
        final int end = scan.scan(file, isLast, segment, isAfterHistory ? history : null);
        segments.addLast(segment);
        // A segment with no space for its end record can be resumed too, because the first append leaves it.
        final boolean isFull =
            end == RecordCursor.END && file.length() - scan.endOffset() < RecordDescriptor.MIN_ALIGNED_LENGTH;
        if (isLast && (end == RecordCursor.OPEN || isFull))
        {
            try (RandomAccessFile access = new RandomAccessFile(file.path().toFile(), "rw"))
            {
                access.setLength(scan.endOffset());
            }
            segment.isActive(true);
            active = new SegmentFile(file.path(), file.firstPosition(), file.length(), scan.endOffset(), file.crc());
        }
        else
        {
            index(segment);
        }
    }

    /**
     * Writes a journal segment's index file as soon as recovery has scanned the segment. The index lists ranges of
     * sequence numbers. Writing it immediately avoids keeping the ranges of all segments on the heap.
     */
    private void index(final StoredSegment segment)
    {
        try
        {
            if (isForced)
            {
                segment.sync(disk);
            }
            segment.indexed(SegmentIndex.write(disk, segment, history, isForced));
        }
        catch (final IOException ignore)
        {
            // A failure to write the segment's index can be ignored here. The journal's maintenance thread retries the
            // write, and reports an error if the retry fails.
        }
    }

    /** Returns the segment in which appending resumes at the end of the file, or null if a new segment is needed. */
    SegmentFile active()
    {
        return active;
    }

    /**
     * Returns the journal position at which the next new segment must start to avoid overlapping any earlier segment.
     */
    long nextFirst()
    {
        return nextFirst;
    }

    /** Returns the index files whose segments have been removed, keyed by the start position of the removed segment. */
    TreeMap<Long, Path> orphanedIndexes()
    {
        final TreeMap<Long, Path> orphans = new TreeMap<>(indexes);
        orphans.keySet().removeAll(files.keySet());
        return orphans;
    }
}
