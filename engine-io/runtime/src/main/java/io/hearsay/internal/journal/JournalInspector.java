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

/**
 * Lists and verifies a journal without modifying it, even while another process is writing to it. Not thread-safe.
 */
public final class JournalInspector
{
    private static final int MAX_ORIGINS = 65_536;

    private final TreeMap<Long, Path> segments;
    private final TreeMap<Long, Path> indexes;
    private final DamageReport damage;
    private final SegmentScan scan;

    /** Opens a journal for inspection. The error handler receives the first eight corruption reports per file. */
    public JournalInspector(final Path directory, final ErrorHandler errorHandler) throws IOException
    {
        requireJournal(directory);
        segments = JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
        indexes = JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX);
        damage = new DamageReport(errorHandler);
        scan = new SegmentScan(damage);
    }

    /** Throws an exception if the directory contains no segment or index file, or a file with an unknown version. */
    public static void requireJournal(final Path directory) throws IOException
    {
        if (JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX).isEmpty() &&
            JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX).isEmpty())
        {
            throw new InvalidFileException(directory + " does not contain a journal. Check the path.");
        }
        FormatVersions.verify(directory);
    }

    /**
     * Returns a summary of each journal segment, taken from the segment's index file. If a segment has no valid index
     * file, its records are scanned instead.
     */
    public List<SegmentSummary> list() throws IOException
    {
        return summaries(false);
    }

    /** Validates every record in the journal, and checks that each segment file matches its index. */
    public List<SegmentSummary> verify() throws IOException
    {
        final List<SegmentSummary> summaries = summaries(true);
        for (final Map.Entry<Long, Path> index : indexes.entrySet())
        {
            // Also validate index files whose journal segments have been removed. After a restart, the node still reads
            // these files to determine which messages it has already received.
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
                    segment.path(), segment.firstPosition(), segment.length(), MAX_ORIGINS) :
                    indexed;
                final boolean isLast = file.getKey().equals(segments.lastKey());
                final int end = isScanned ? scan.scan(segment, isLast, found, null) : RecordCursor.END;
                if (isScanned && indexed != null)
                {
                    compare(found, indexed);
                }
                summaries.add(summary(found, segment.fileLength(), end, damage.count() - before));
            }
            catch (final NoSuchFileException ignore)
            {
                // Skip this segment. The journal's retention policy deleted its file after the directory was listed.
            }
            catch (final InvalidFileException ex)
            {
                damage.onUnusable(file.getValue(), ex);
                summaries.add(new SegmentSummary(
                    file.getValue(), file.getKey(), file.getKey(), 0, SegmentSummary.Contents.EMPTY,
                    SegmentSummary.State.UNREADABLE, 1));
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

    private void compare(final StoredSegment found, final StoredSegment indexed)
    {
        if (found.endPosition() != indexed.endPosition() || found.recordCount() != indexed.recordCount())
        {
            damage.onDamage(found.path, 0, "The index lists " + indexed.recordCount() + " records up to position " +
                indexed.endPosition() + ", but the segment has " + found.recordCount() + " records up to position " +
                found.endPosition() + ".");
        }
    }

    private static SegmentSummary summary(
        final StoredSegment segment, final long fileLength, final int end, final long damageCount)
    {
        final boolean isOpen = end == RecordCursor.OPEN;
        return new SegmentSummary(
            segment.path,
            segment.firstPosition,
            segment.endPosition(),
            fileLength,
            new SegmentSummary.Contents(
                segment.recordCount(), segment.originCount(), segment.firstMs(), segment.lastMs()),
            isOpen ? SegmentSummary.State.OPEN : SegmentSummary.State.COMPLETE,
            damageCount);
    }
}
