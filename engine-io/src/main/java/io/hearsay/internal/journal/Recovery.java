package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

/**
 * Finds out what a directory holds when a journal is opened, from the indexes of complete segments and by scanning all
 * others. An unfinished record at the end becomes zeros again, and segments that were never written to are removed. All
 * other damage is reported and stays.
 */
final class Recovery
{
    private final DamageReport damage;
    private final SegmentScan scan;
    private final RangeTable history;
    private final boolean isForced;
    /** In order; the last one may be active. */
    final ArrayDeque<StoredSegment> segments = new ArrayDeque<>();
    private final TreeMap<Long, Path> files;
    private final TreeMap<Long, Path> indexes;
    private long nextFirst;

    private Recovery(final JournalContext context, final RangeTable history, final DamageReport damage)
        throws IOException
    {
        final Path directory = context.directory();
        isForced = context.isForced();
        this.damage = damage;
        this.history = history;
        scan = new SegmentScan(damage);
        files = JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
        indexes = JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX);
    }

    /** Recover, and fill the history with everything that was ever accepted, as far as it is known. */
    static Recovery run(final JournalContext context, final RangeTable history, final DamageReport damage)
        throws IOException
    {
        final Recovery recovery = new Recovery(context, history, damage);
        final long known = recovery.readHistory();
        recovery.removeBlanks();
        for (final Map.Entry<Long, Path> file : recovery.files.entrySet())
        {
            recovery.recover(file.getValue(), file.getKey(), file.getKey() > known);
        }
        return recovery;
    }

    /** From the newest valid index. */
    private long readHistory() throws IOException
    {
        for (final Map.Entry<Long, Path> index : indexes.descendingMap().entrySet())
        {
            try
            {
                final StoredSegment segment = SegmentIndex.read(index.getValue(), index.getKey());
                segment.index.forEachKnown(history::add);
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

    /** Segments are prepared ahead. If nothing was written to one, the previous one continues. */
    private void removeBlanks() throws IOException
    {
        while (!files.isEmpty())
        {
            final Map.Entry<Long, Path> last = files.lastEntry();
            try
            {
                final SegmentFile file = SegmentFile.read(last.getValue(), last.getKey());
                try (SegmentMemory memory = file.mapReadOnly())
                {
                    if (file.isTruncated() ||
                        SegmentScan.firstNotZero(memory.buffer, SegmentDescriptor.HEADER_LENGTH) >= 0)
                    {
                        return;
                    }
                }
                nextFirst = Math.max(nextFirst, file.firstPosition());
                Files.delete(last.getValue());
                files.remove(last.getKey());
            }
            catch (final InvalidFileException ignore)
            {
                return; // reported when it is read
            }
        }
    }

    private void recover(final Path path, final long first, final boolean isBehindHistory) throws IOException
    {
        final SegmentFile file;
        try
        {
            file = SegmentFile.read(path, first);
            if (!segments.isEmpty() && first < segments.getLast().nextPosition())
            {
                throw new InvalidFileException(path + " begins within the segment before it");
            }
        }
        catch (final InvalidFileException ex)
        {
            damage.onUnusable(path, ex);
            addUnreadable(path, first);
            return;
        }

        nextFirst = Math.max(nextFirst, first + file.length());
        if (file.isTruncated())
        {
            damage.onDamage(path, file.fileLength(), "the file ends, it should have " + file.length() + " bytes");
        }
        if (!isIndexed(file, isBehindHistory))
        {
            scan(file, isBehindHistory);
        }
    }

    private void addUnreadable(final Path path, final long first) throws IOException
    {
        final long length = Files.isRegularFile(path, NOFOLLOW_LINKS) ? Files.size(path) : 0;
        final StoredSegment segment =
            new StoredSegment(path, first, (int)Math.min(length, SegmentDescriptor.MAX_LENGTH), history.emptyCopy());
        segment.lastMs = Files.getLastModifiedTime(path, NOFOLLOW_LINKS).toMillis();
        segment.isReadable = false;
        // It may have had any length.
        nextFirst = Math.max(nextFirst, first + SegmentDescriptor.MAX_LENGTH);
        segments.addLast(segment);
    }

    private boolean isIndexed(final SegmentFile file, final boolean isBehindHistory)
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
            // Otherwise it was reported by readHistory.
            if (!isBehindHistory)
            {
                damage.onUnusable(index, ex);
            }
        }

        return false;
    }

    private void scan(final SegmentFile file, final boolean isBehindHistory) throws IOException
    {
        final StoredSegment segment =
            new StoredSegment(file.path(), file.firstPosition(), file.length(), history.emptyCopy());
        final int end;
        try (SegmentMemory memory = file.mapReadOnly())
        {
            end = scan.scan(memory, segment, isBehindHistory ? history : null);
        }
        segments.addLast(segment);
        if (files.lastKey() == file.firstPosition() && !file.isTruncated() && isOpen(end, file))
        {
            segment.takenInOffset = scan.endOffset();
            segment.active = reopen(file, scan.endOffset(), end == RecordCursor.TORN);
        }
        else
        {
            index(segment);
        }
    }

    /** At once, so that the heap never holds the ranges of more than one segment. */
    private void index(final StoredSegment segment)
    {
        try
        {
            if (isForced)
            {
                JournalSync.forceFile(segment.path);
            }
            segment.indexed(SegmentIndex.write(segment, history, isForced));
        }
        catch (final IOException ignore)
        {
            // The journal's thread retries, and reports a failure.
        }
    }

    /** A segment without room for another record has no END record, which the writer detects. */
    private boolean isOpen(final int end, final SegmentFile file)
    {
        return end == RecordCursor.OPEN || end == RecordCursor.TORN ||
            end == RecordCursor.END && file.length() - scan.endOffset() < RecordDescriptor.MIN_ALIGNED_LENGTH;
    }

    private static ActiveSegment reopen(final SegmentFile file, final int endOffset, final boolean isTorn)
        throws IOException
    {
        final SegmentMemory memory = file.map();
        if (isTorn)
        {
            // Clear the length last: after a crash in between, the next start repeats this.
            final int length = -memory.buffer.getInt(endOffset + RecordDescriptor.LENGTH_OFFSET);
            memory.buffer.setMemory(
                endOffset + RecordDescriptor.CRC_OFFSET,
                RecordDescriptor.align(length) - RecordDescriptor.CRC_OFFSET,
                (byte)0);
            memory.buffer.putIntRelease(endOffset + RecordDescriptor.LENGTH_OFFSET, 0);
        }

        return new ActiveSegment(file.path(), file.firstPosition(), file.length(), memory, endOffset);
    }

    /** The segment to continue in; null if a new one has to be created. */
    ActiveSegment active()
    {
        return segments.isEmpty() ? null : segments.getLast().active;
    }

    /** First position of the next segment, behind everything that ever was. */
    long nextFirst()
    {
        return nextFirst;
    }

    /** Indexes of removed segments, by first position. */
    TreeMap<Long, Path> orphanedIndexes()
    {
        final TreeMap<Long, Path> orphans = new TreeMap<>(indexes);
        orphans.keySet().removeAll(files.keySet());
        return orphans;
    }
}
