package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;
import org.agrona.ErrorHandler;

/** Lists and verifies a journal that another process may be writing, without changing it. One thread. */
public final class JournalInspector
{
    private static final int MAX_ORIGINS = 65_536;

    private final TreeMap<Long, Path> segments;
    private final TreeMap<Long, Path> indexes;
    private final DamageReport damage;
    private final SegmentScan scan;

    /** Open a journal. The error handler gets the first few cases of damage in each file. */
    public JournalInspector(final Path directory, final ErrorHandler errorHandler) throws IOException
    {
        requireJournal(directory);
        segments = JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
        indexes = JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX);
        damage = new DamageReport(errorHandler);
        scan = new SegmentScan(damage);
    }

    /** Check that a directory has a journal, damaged or not. */
    public static void requireJournal(final Path directory) throws IOException
    {
        if (JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX).isEmpty() &&
            JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX).isEmpty())
        {
            throw new InvalidFileException(directory + " holds no journal");
        }
    }

    /** List the segments by their indexes; only segments without one are read. */
    public List<SegmentSummary> list() throws IOException
    {
        return summaries(false);
    }

    /** Read and check all segments, and compare them with their indexes. */
    public List<SegmentSummary> verify() throws IOException
    {
        final List<SegmentSummary> summaries = summaries(true);
        for (final Map.Entry<Long, Path> index : indexes.entrySet())
        {
            // A lone index holds the history of removed segments.
            if (!segments.containsKey(index.getKey()))
            {
                readIndex(index.getKey());
            }
        }

        return summaries;
    }

    public long damageCount()
    {
        return damage.count();
    }

    private List<SegmentSummary> summaries(final boolean isEachRead) throws IOException
    {
        final List<SegmentSummary> summaries = new ArrayList<>();
        for (final Map.Entry<Long, Path> file : segments.entrySet())
        {
            final long before = damage.count();
            try
            {
                final SegmentFile segment = SegmentFile.read(file.getValue(), file.getKey());
                final StoredSegment indexed = readIndex(file.getKey());
                final boolean isScanned = indexed == null || isEachRead;
                final StoredSegment found = isScanned ? new StoredSegment(
                    segment.path(), segment.firstPosition(), segment.length(), new RangeTable(MAX_ORIGINS, 1)) :
                    indexed;
                final int end = isScanned ? scan(segment, found) : RecordCursor.END;
                if (end == RecordCursor.REMOVED)
                {
                    continue; // retention removed it
                }
                if (isScanned && indexed != null)
                {
                    compare(found, indexed);
                }
                summaries.add(summary(found, segment.fileLength(), end, damage.count() - before));
            }
            catch (final NoSuchFileException ignore)
            {
                // Retention removed it.
            }
            catch (final InvalidFileException ex)
            {
                damage.onUnusable(file.getValue(), ex);
                summaries.add(new SegmentSummary(
                    file.getValue(), file.getKey(), file.getKey(), 0, 0, 0, 0, 0, SegmentSummary.State.UNREADABLE, 1));
            }
        }

        return summaries;
    }

    private StoredSegment readIndex(final long firstPosition)
    {
        final Path index = indexes.get(firstPosition);
        try
        {
            return index == null ? null : SegmentIndex.read(index, firstPosition);
        }
        catch (final NoSuchFileException ignore)
        {
            return null;
        }
        catch (final IOException ex)
        {
            damage.onUnusable(index, ex);
            return null;
        }
    }

    private int scan(final SegmentFile file, final StoredSegment segment) throws IOException
    {
        if (file.isTruncated())
        {
            damage.onDamage(file.path(), file.fileLength(), "the file ends, it should have " + file.length() +
                " bytes");
        }
        try (SegmentMemory memory = file.mapReadOnly())
        {
            return scan.scan(memory, segment, null);
        }
    }

    private void compare(final StoredSegment found, final StoredSegment indexed)
    {
        if (found.endPosition != indexed.endPosition || found.recordCount != indexed.recordCount)
        {
            damage.onDamage(found.path, 0, "its index knows " + indexed.recordCount + " records up to position " +
                indexed.endPosition + ", but it holds " + found.recordCount + " up to " + found.endPosition);
        }
    }

    private static SegmentSummary summary(
        final StoredSegment segment, final long fileLength, final int end, final long damageCount) throws IOException
    {
        final boolean isOpen = end == RecordCursor.OPEN || end == RecordCursor.TORN;
        return new SegmentSummary(
            segment.path,
            segment.firstPosition,
            segment.endPosition,
            fileLength,
            segment.recordCount,
            segment.originCount(),
            segment.firstMs,
            segment.lastMs,
            isOpen ? SegmentSummary.State.OPEN : SegmentSummary.State.COMPLETE,
            damageCount);
    }
}
