package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;
import org.agrona.CloseHelper;

/**
 * Reads a journal from any process, even while it is being written. The reader takes no locks, modifies no files and
 * opens one segment at a time. It skips corrupt and removed records. After reaching the end, it can be polled again for
 * new records.
 * <p>
 * The position of an entry in a batch is the position of its record plus its index. A record has more bytes than
 * entries, so these positions are unique. Not thread-safe.
 */
public final class JournalReader implements AutoCloseable
{
    private final Path directory;
    private final RecordCursor cursor = new RecordCursor();
    private final RecordCursor peekCursor = new RecordCursor();
    private long peekedMs;
    private SegmentInput input;
    private long position;
    private boolean isAtRecord;
    private boolean isUnread;
    private long fromMs = Long.MIN_VALUE;

    /** The cluster markers that the directory must have when a segment is opened, or null for any markers. */
    private List<String> pinnedMarkers;
    private Set<String> pinnedTrustIds = Set.of();

    /** Identifies the latest valid record that this reader has passed. The segment is -1 if there is none. */
    private long passedSegment = -1;
    private int passedOffset;
    private int passedCrc;
    private long passedMs;

    /** The start and the checksum of the latest valid record or segment header, and the checksum of the one before. */
    private long checksumPosition = -1;
    private int checksum;
    private int previousChecksum;

    private JournalReader(final Path directory)
    {
        this.directory = directory;
    }

    /** Opens a reader that is positioned at the oldest record. */
    public static JournalReader open(final Path directory) throws IOException
    {
        ByteWindow.requireLibrary();
        final JournalReader reader = new JournalReader(directory);
        reader.seekToBeginning();
        return reader;
    }

    /** Creates another reader of the same journal, at position 0. */
    JournalReader newReader()
    {
        return new JournalReader(directory);
    }

    /**
     * Restricts the reader to the cluster that the journal belongs to now. The reader opens no segment while the
     * directory has the journal of another cluster, which can happen while no engine owns the directory.
     */
    public void pinCluster() throws IOException
    {
        pinnedMarkers = ClusterMarker.list(directory);
        pinnedTrustIds = TrustMarkers.list(directory);
    }

    private boolean hasOtherCluster() throws IOException
    {
        return !pinnedMarkers.equals(ClusterMarker.list(directory)) ||
            TrustMarkers.conflict(pinnedTrustIds, TrustMarkers.list(directory));
    }

    public void seekToBeginning() throws IOException
    {
        final TreeMap<Long, Path> files = files();
        seek(files.isEmpty() ? 0 : files.firstKey());
    }

    /** Moves to the first record or batch entry at or after the given position. */
    public void seek(final long newPosition)
    {
        close();
        position = Math.max(0, Math.min(SegmentDescriptor.MAX_POSITION, newPosition));
        isAtRecord = false;
        fromMs = Long.MIN_VALUE;
        passedSegment = -1;
        checksumPosition = -1;
        checksum = ResumePosition.UNKNOWN_CHECKSUM;
    }

    /** Moves to a position at which a segment or record is known to start, without reading the preceding records. */
    public void seekToRecord(final long recordPosition)
    {
        seek(recordPosition);
        isAtRecord = true;
    }

    /**
     * Moves to a plain position or a {@link ResumePosition} after checking that it belongs to the journal.
     *
     * @throws IOException if the position is beyond the end of the journal, was saved from other records, or the
     *     journal cannot be read.
     */
    public void seekWithin(final long value) throws IOException
    {
        final long end = endPosition();
        final long target = ResumePosition.position(value, end);
        final int expected = ResumePosition.checksum(value);
        if (target == value && target > end)
        {
            throw new IOException(
                "Position " + value + " is beyond the end of the journal in " + directory +
                ", which ends at " + end + ".");
        }
        if (target < 0 || target > end || expected != ResumePosition.UNKNOWN_CHECKSUM && !mayFollow(target, expected))
        {
            throw new IOException(
                "Position " + value + " does not match the journal in " + directory + ". It was saved from another " +
                "journal, or this one has since been deleted, restored or truncated, as by a power failure. Discard " +
                "the position, and replay from a time or from the beginning.");
        }

        seek(target);
        checksum = expected;
    }

    /** Returns false if another record precedes a position. A record that is missing or corrupt proves nothing. */
    private boolean mayFollow(final long target, final int expected) throws IOException
    {
        final Map.Entry<Long, Path> file = files().lowerEntry(target);
        if (file == null)
        {
            return true;
        }
        try (SegmentInput other = SegmentFile.read(file.getValue(), file.getKey()).open())
        {
            boolean isMatch = ResumePosition.shorten(other.segment.crc()) == expected;
            peekCursor.wrap(other, SegmentDescriptor.HEADER_LENGTH);
            while (peekCursor.nextPosition() < target)
            {
                final int result = peekCursor.next();
                if (result != RecordCursor.RECORD && result != RecordCursor.CORRUPT)
                {
                    // A poll reports the rest of a damaged segment as skipped.
                    return isMatch || result != RecordCursor.END || target > other.segment.nextPosition();
                }
                isMatch = result == RecordCursor.CORRUPT || ResumePosition.shorten(peekCursor.crc()) == expected;
            }
            return isMatch || target > other.segment.nextPosition();
        }
        catch (final InvalidFileException | NoSuchFileException ignore)
        {
            return true;
        }
    }

    /** Returns the checksum for a {@link ResumePosition} that is at or after the start of the latest record. */
    public int checksumBefore(final long atPosition)
    {
        return atPosition > checksumPosition ? checksum : previousChecksum;
    }

    /** Returns the position after the last record. */
    public long endPosition() throws IOException
    {
        for (final Map.Entry<Long, Path> file : files().descendingMap().entrySet())
        {
            try (SegmentInput last = SegmentFile.read(file.getValue(), file.getKey()).open())
            {
                peekCursor.wrap(last, SegmentDescriptor.HEADER_LENGTH);
                int result = peekCursor.next();
                while (result == RecordCursor.RECORD || result == RecordCursor.CORRUPT)
                {
                    result = peekCursor.next();
                }
                return result == RecordCursor.OPEN ? peekCursor.nextPosition() : last.segment.nextPosition();
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // This segment is invalid or was deleted, so try the previous segment.
            }
        }

        return 0;
    }

    /**
     * Moves to the first record appended at or after the given time, in milliseconds since the epoch. All following
     * records are then read regardless of their timestamps, which can be earlier if the system clock jumped backward.
     */
    public void seekToTime(final long timeMs) throws IOException
    {
        Map.Entry<Long, Path> target = null;
        for (final Map.Entry<Long, Path> file : files().entrySet())
        {
            if (target != null && (peek(file) != RecordCursor.RECORD || peekedMs >= timeMs))
            {
                break;
            }
            target = file;
        }

        seekToRecord(0);
        position = target == null ? 0 : skipOlderRecords(target, timeMs);
        fromMs = timeMs;
    }

    /** Returns the position after a segment's leading records that are valid and precede a time. */
    private long skipOlderRecords(final Map.Entry<Long, Path> file, final long timeMs) throws IOException
    {
        long end = file.getKey();
        try (SegmentInput other = SegmentFile.read(file.getValue(), file.getKey()).open())
        {
            peekCursor.wrap(other, SegmentDescriptor.HEADER_LENGTH);
            while (peekCursor.next() == RecordCursor.RECORD && peekCursor.timeMs() < timeMs)
            {
                end = peekCursor.nextPosition();
                onPassed(peekCursor);
            }
        }
        catch (final InvalidFileException | NoSuchFileException ignore)
        {
            // The next poll reports the segment as skipped.
        }
        return end;
    }

    /**
     * Reads the timestamp of a segment's first record into {@link #peekedMs}, and returns the result code of
     * {@link RecordCursor#next}. An invalid file is treated as an empty segment.
     */
    private int peek(final Map.Entry<Long, Path> file) throws IOException
    {
        try (SegmentInput other = SegmentFile.read(file.getValue(), file.getKey()).open())
        {
            peekCursor.wrap(other, SegmentDescriptor.HEADER_LENGTH);
            final int result = peekCursor.next();
            peekedMs = result == RecordCursor.RECORD ? peekCursor.timeMs() : 0;
            return result;
        }
        catch (final InvalidFileException | NoSuchFileException ignore)
        {
            return RecordCursor.OPEN;
        }
    }

    /**
     * Continues after a restart of the writer. If the journal was deleted or truncated in the meantime, the writer
     * reuses positions that this reader has passed. The reader then moves back to the first record that is newer than
     * those it has read, and returns true.
     */
    boolean rewindIfReplaced() throws IOException
    {
        final TreeMap<Long, Path> files = files();
        if (passedSegment < 0 ? position > SegmentDescriptor.HEADER_LENGTH && position > endPosition() :
            !isPassedRecordIntact(files))
        {
            seekToTime(Math.max(fromMs, passedSegment < 0 ? Long.MIN_VALUE : passedMs + 1));
            return true;
        }
        if (input != null && files.containsKey(input.segment.firstPosition()))
        {
            // The open file, and the bytes that have been read ahead, may be outdated.
            isAtRecord = position == cursor.nextPosition();
            close();
        }
        return false;
    }

    private boolean isPassedRecordIntact(final TreeMap<Long, Path> files) throws IOException
    {
        final Path path = directory.resolve(SegmentDescriptor.segmentName(passedSegment));
        try (SegmentInput other = SegmentFile.read(path, passedSegment).open())
        {
            peekCursor.wrap(other, passedOffset);
            return peekCursor.next() == RecordCursor.RECORD && peekCursor.crc() == passedCrc;
        }
        catch (final InvalidFileException | NoSuchFileException ignore)
        {
            // Retention removes segments too, but the journal then continues at a higher position.
            return files.higherKey(passedSegment) != null;
        }
    }

    private void onPassed(final RecordCursor record)
    {
        passedSegment = record.position() - record.offset();
        passedOffset = record.offset();
        passedCrc = record.crc();
        passedMs = record.timeMs();
        onChecksum(record.position(), passedCrc);
    }

    private void onChecksum(final long start, final int crc)
    {
        if (start != checksumPosition)
        {
            checksumPosition = start;
            previousChecksum = checksum;
            checksum = ResumePosition.shorten(crc);
        }
    }

    /** Returns the position of the next record to read, or the end position if all records have been read. */
    public long position()
    {
        return position;
    }

    /**
     * Returns true if the reader has already read the beginning of another record from the file. Even if this method
     * returns false, {@link #poll} may find records.
     */
    public boolean hasNext()
    {
        return input != null && cursor.hasNext();
    }

    /**
     * Reads up to <code>limit</code> records. Returns the amount of work done, or 0 at the end of the journal. Each
     * record read, corrupt record skipped and segment finished counts as one unit of work.
     */
    public int poll(final JournalHandler handler, final int limit) throws IOException
    {
        int count = 0;
        isUnread = false;
        while (count < limit && !isUnread && (input != null || enter(handler)))
        {
            int result = cursor.next();
            if (result == RecordCursor.OPEN)
            {
                // Listing the directory is slow, so a reader that follows the writer avoids it.
                if (count > 0 || !hasWriterMovedOn())
                {
                    return count;
                }
                result = cursor.next(); // The writer may have completed this segment since the previous read.
            }

            count++;
            if (result == RecordCursor.RECORD || result == RecordCursor.CORRUPT)
            {
                final int skippedCount = (int)(position - cursor.position());
                position = cursor.nextPosition();
                onRecord(result, skippedCount, handler);
            }
            else
            {
                leave(handler, result != RecordCursor.END);
            }
        }

        return count;
    }

    /** Returns {@link RecordCursor#messagePosition()} for the batch that is being handled. */
    long messagePosition()
    {
        return cursor.messagePosition();
    }

    /** Ends the current poll, and lets the next one repeat the batch that is being handled at the given position. */
    void unread(final long batchPosition)
    {
        cursor.moveTo(cursor.offset());
        position = batchPosition;
        isUnread = true;
    }

    private void onRecord(final int result, final int skippedCount, final JournalHandler handler)
    {
        if (result == RecordCursor.CORRUPT)
        {
            handler.onSkip(cursor.position(), cursor.nextPosition(), SkipCause.CORRUPT);
            return;
        }
        onPassed(cursor);
        if (!cursor.isStreamPosition() && !cursor.isOptional() && cursor.timeMs() >= fromMs)
        {
            fromMs = Long.MIN_VALUE;
            if (cursor.kind() == RecordDescriptor.BATCH)
            {
                onBatch(cursor.hasEntry(skippedCount) ? skippedCount : 0, handler);
            }
            else if (cursor.kind() == RecordDescriptor.LOST)
            {
                handler.onLost(
                    cursor.position(), cursor.streamOrigin(), cursor.streamSequence(), cursor.lastLost(),
                    cursor.timeMs());
            }
            else
            {
                handler.onGap(cursor.position(), cursor.gapCount(), cursor.timeMs());
            }
        }
    }

    private void onBatch(final int skippedCount, final JournalHandler handler)
    {
        if (skippedCount > 0)
        {
            cursor.removeEntries(skippedCount);
        }
        handler.onBatch(
            cursor.position() + skippedCount,
            cursor.isLocal(),
            cursor.timeMs(),
            cursor.buffer(),
            cursor.bodyOffset(),
            cursor.bodyLength());
    }

    /** Returns true if a later segment exists. The current one has no end record if it is damaged. */
    private boolean hasWriterMovedOn() throws IOException
    {
        return files().higherKey(input.segment.firstPosition()) != null;
    }

    /** Moves the reader to the end of the current segment. */
    private void leave(final JournalHandler handler, final boolean isCorrupt)
    {
        final long end = input.segment.nextPosition();
        if (isCorrupt && end > position)
        {
            handler.onSkip(position, end, SkipCause.CORRUPT);
        }
        position = end;
        close();
    }

    /** Opens the first segment that ends after the current position, and returns false if there is none. */
    private boolean enter(final JournalHandler handler) throws IOException
    {
        if (pinnedMarkers != null && hasOtherCluster())
        {
            return false;
        }

        for (final Map.Entry<Long, Path> file : candidates().entrySet())
        {
            try
            {
                final SegmentFile found = SegmentFile.read(file.getValue(), file.getKey());
                if (found.nextPosition() > position)
                {
                    open(found, handler);
                    return true;
                }
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // The handler is notified of the skipped positions when the reader reaches a later segment.
            }
        }

        return false;
    }

    private TreeMap<Long, Path> candidates() throws IOException
    {
        final TreeMap<Long, Path> files = files();
        final Long floor = files.floorKey(position);
        return floor == null ? files : new TreeMap<>(files.tailMap(floor, true));
    }

    private void open(final SegmentFile found, final JournalHandler handler) throws IOException
    {
        input = found.open();
        cursor.wrap(input, SegmentDescriptor.HEADER_LENGTH);
        if (found.firstPosition() > position)
        {
            handler.onSkip(position, found.firstPosition(), SkipCause.REMOVED);
            position = found.firstPosition();
        }
        if (isAtRecord && position > cursor.nextPosition())
        {
            cursor.moveTo((int)(position - found.firstPosition()));
        }
        else
        {
            onChecksum(found.firstPosition(), found.crc());
        }
        while (cursor.nextPosition() < position)
        {
            final int result = cursor.next();
            if (result == RecordCursor.RECORD)
            {
                onPassed(cursor);
            }
            final boolean isInRecord = result == RecordCursor.RECORD && cursor.hasEntry(position - cursor.position());
            final boolean isInDamage = result == RecordCursor.CORRUPT && cursor.nextPosition() > position;
            if (isInRecord || isInDamage)
            {
                cursor.moveTo(cursor.offset()); // The rest of this record has yet to be read or reported.
                return;
            }
            if (result != RecordCursor.RECORD && result != RecordCursor.CORRUPT)
            {
                cursor.moveTo(cursor.offset()); // The next poll finds out how the segment ends.
                break;
            }
        }
        position = cursor.nextPosition();
    }

    private TreeMap<Long, Path> files() throws IOException
    {
        return JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
    }

    @Override
    public void close()
    {
        CloseHelper.close(input);
        input = null;
    }
}
