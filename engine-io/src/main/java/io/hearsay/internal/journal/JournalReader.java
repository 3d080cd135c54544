package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;

/**
 * Reads a journal from any process, even while it is being written. The reader takes no locks, modifies no files and
 * maps one segment at a time. It skips corrupt and removed records. After reaching the end, it can be polled again for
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
    private SegmentFile segment;
    private SegmentMemory memory;
    private long position;
    private boolean isAtRecord;
    private boolean isUnread;
    private long fromMs = Long.MIN_VALUE;

    private JournalReader(final Path directory)
    {
        this.directory = directory;
    }

    /** Opens a reader that is positioned at the oldest record. */
    public static JournalReader open(final Path directory) throws IOException
    {
        SegmentMemory.requireFlags();
        final JournalReader reader = new JournalReader(directory);
        reader.seekToBeginning();
        return reader;
    }

    /** Creates another reader of the same journal, at position 0. */
    JournalReader newReader()
    {
        return new JournalReader(directory);
    }

    public void seekToBeginning() throws IOException
    {
        final TreeMap<Long, Path> files = files();
        seek(files.isEmpty() ? 0 : files.firstKey());
    }

    /** Moves to the first record or batch entry at or after the given position. */
    public void seek(final long newPosition)
    {
        unmap();
        position = Math.max(0, Math.min(SegmentDescriptor.MAX_POSITION, newPosition));
        isAtRecord = false;
        fromMs = Long.MIN_VALUE;
    }

    /** Moves to a position at which a segment or record is known to start, without reading the preceding records. */
    void seekToRecord(final long recordPosition)
    {
        seek(recordPosition);
        isAtRecord = true;
    }

    /**
     * Moves to a position after checking that it is within the journal.
     *
     * @throws IOException if the position is beyond the end of the journal, or the journal cannot be read.
     */
    public void seekWithin(final long newPosition) throws IOException
    {
        final long end = endPosition();
        if (newPosition > end)
        {
            throw new IOException(
                "Position " + newPosition + " is beyond the end of the journal in " + directory +
                ", which ends at " + end + ".");
        }

        seek(newPosition);
    }

    /** Returns the position after the last record. */
    public long endPosition() throws IOException
    {
        long blankEnd = 0;
        for (final Map.Entry<Long, Path> file : files().descendingMap().entrySet())
        {
            try
            {
                final SegmentFile last = SegmentFile.read(file.getValue(), file.getKey());
                if (last.hasRecords() || last.isTruncated())
                {
                    return Math.max(endOfRecords(last), last.isTruncated() ? blankEnd : 0);
                }
                blankEnd = last.firstPosition() + SegmentDescriptor.HEADER_LENGTH;
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // This segment is invalid or was deleted, so try the previous segment.
            }
        }

        return blankEnd;
    }

    private long endOfRecords(final SegmentFile last) throws IOException
    {
        try (SegmentMemory other = last.mapReadOnly())
        {
            peekCursor.wrap(other, last.firstPosition(), SegmentDescriptor.HEADER_LENGTH);
            int result = peekCursor.next();
            while (result == RecordCursor.RECORD || result == RecordCursor.CORRUPT)
            {
                result = peekCursor.next();
            }

            return isOpen(result) ? peekCursor.nextPosition() : last.firstPosition() + last.length();
        }
        finally
        {
            peekCursor.release();
        }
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

        seekToRecord(target == null ? 0 : skipOlderRecords(target, timeMs));
        fromMs = timeMs;
    }

    /** Returns the position after a segment's leading records that are valid and precede a time. */
    private long skipOlderRecords(final Map.Entry<Long, Path> file, final long timeMs) throws IOException
    {
        long end = file.getKey();
        try (SegmentMemory other = SegmentFile.read(file.getValue(), file.getKey()).mapReadOnly())
        {
            peekCursor.wrap(other, file.getKey(), SegmentDescriptor.HEADER_LENGTH);
            while (peekCursor.next() == RecordCursor.RECORD && peekCursor.timeMs() < timeMs)
            {
                end = peekCursor.nextPosition();
            }
        }
        catch (final InvalidFileException | NoSuchFileException ignore)
        {
            // The next poll reports the segment as skipped.
        }
        finally
        {
            peekCursor.release();
        }
        return end;
    }

    /**
     * Reads the timestamp of a segment's first record into {@link #peekedMs}, and returns the result code of
     * {@link RecordCursor#next}. An invalid file is treated as an empty segment.
     */
    private int peek(final Map.Entry<Long, Path> file) throws IOException
    {
        try (SegmentMemory other = SegmentFile.read(file.getValue(), file.getKey()).mapReadOnly())
        {
            peekCursor.wrap(other, file.getKey(), SegmentDescriptor.HEADER_LENGTH);
            final int result = peekCursor.next();
            peekedMs = result == RecordCursor.RECORD ? peekCursor.timeMs() : 0;
            return result;
        }
        catch (final InvalidFileException | NoSuchFileException ignore)
        {
            return RecordCursor.OPEN;
        }
        finally
        {
            peekCursor.release();
        }
    }

    /** Returns the position of the next record to read, or the end position if all records have been read. */
    public long position()
    {
        return position;
    }

    /**
     * Returns true if the journal segment being read has another committed record. Even if this method returns false,
     * {@link #poll} may find records in a later segment.
     */
    public boolean hasNext()
    {
        return memory != null && cursor.hasNext();
    }

    /**
     * Reads up to <code>limit</code> records. Returns the amount of work done, or 0 at the end of the journal. Each
     * record read, corrupt record skipped and segment finished counts as one unit of work.
     */
    public int poll(final JournalHandler handler, final int limit) throws IOException
    {
        int count = 0;
        isUnread = false;
        while (count < limit && !isUnread && (memory != null || enter(handler)))
        {
            final int result = cursor.next();
            if (result == RecordCursor.REMOVED)
            {
                count++;
                leave(handler, SkipCause.REMOVED);
            }
            else if (result == RecordCursor.RECORD || result == RecordCursor.CORRUPT)
            {
                count++;
                final int skippedCount = (int)(position - cursor.position());
                position = cursor.nextPosition();
                onRecord(result, skippedCount, handler);
            }
            else if (isOpen(result))
            {
                // Listing the directory is slow, so a reader that follows the writer avoids it.
                if (count > 0 || !hasWriterMovedOn())
                {
                    return count;
                }
                // Check this segment once more before leaving it. Since the previous read, the writer may have
                // committed another record here and then moved to the next segment.
                if (isOpen(cursor.next()))
                {
                    leave(handler, segment.isTruncated() ? SkipCause.CORRUPT : null);
                }
                else
                {
                    cursor.moveTo(cursor.offset());
                }
            }
            else
            {
                count++;
                final boolean isCorrupt = result == RecordCursor.BROKEN || segment.isTruncated();
                leave(handler, isCorrupt ? SkipCause.CORRUPT : null);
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

    private static boolean isOpen(final int result)
    {
        return result == RecordCursor.OPEN || result == RecordCursor.TORN;
    }

    private void onRecord(final int result, final int skippedCount, final JournalHandler handler)
    {
        if (result == RecordCursor.CORRUPT)
        {
            handler.onSkip(cursor.position(), cursor.nextPosition(), SkipCause.CORRUPT);
        }
        else if (!cursor.isStreamPosition() && cursor.timeMs() >= fromMs)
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

    /**
     * Returns true if the journal writer has written records to a segment after the segment being read. The reader
     * cannot rely on an end-of-segment marker to detect this, because the marker may be absent after corruption or a
     * crash.
     */
    private boolean hasWriterMovedOn() throws IOException
    {
        for (final Map.Entry<Long, Path> file : files().tailMap(segment.firstPosition(), false).entrySet())
        {
            try
            {
                if (SegmentFile.read(file.getValue(), file.getKey()).hasRecords())
                {
                    return true;
                }
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // Ignore segment files that are invalid or have been deleted.
            }
        }

        return false;
    }

    /**
     * Moves the reader to the end of the current segment. If {@code cause} is not null, notifies the handler that the
     * unread part of the segment was skipped.
     */
    private void leave(final JournalHandler handler, final SkipCause cause)
    {
        final long end = segment.firstPosition() + segment.length();
        final int minLength = cause == SkipCause.REMOVED ? RecordDescriptor.MIN_ALIGNED_LENGTH : 1;
        if (cause != null && end - position >= minLength)
        {
            handler.onSkip(position, end, cause);
        }
        position = end;
        unmap();
    }

    /**
     * Maps the first nonempty segment at or after the current position, and returns false if there is none. Empty
     * segments are not mapped, because a restarting engine may replace them, which would leave this reader waiting on a
     * deleted file.
     */
    private boolean enter(final JournalHandler handler) throws IOException
    {
        SegmentFile blank = null;
        for (final Map.Entry<Long, Path> file : candidates().entrySet())
        {
            try
            {
                final SegmentFile found = SegmentFile.read(file.getValue(), file.getKey());
                if (found.hasRecords() || found.isTruncated())
                {
                    if (found.firstPosition() + found.length() > position)
                    {
                        // If this loop passed over an empty segment, check that segment again before moving to a later
                        // one. The writer may have filled it in the meantime, and its records must not be skipped.
                        final boolean isFilled =
                            blank != null && SegmentFile.read(blank.path(), blank.firstPosition()).hasRecords();
                        map(isFilled ? blank : found, handler);
                        return true;
                    }
                }
                else if (blank == null && found.firstPosition() + found.length() > position)
                {
                    blank = found;
                }
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // Ignore the unreadable segment here. The handler is notified of the skipped positions when the reader
                // reaches a later segment that contains records.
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

    private void map(final SegmentFile found, final JournalHandler handler) throws IOException
    {
        memory = found.mapReadOnly();
        segment = found;
        cursor.wrap(memory, found.firstPosition(), SegmentDescriptor.HEADER_LENGTH);
        if (found.firstPosition() > position)
        {
            handler.onSkip(position, found.firstPosition(), SkipCause.REMOVED);
            position = found.firstPosition();
        }
        if (isAtRecord && position > cursor.nextPosition())
        {
            cursor.moveTo((int)(position - found.firstPosition()));
        }
        while (cursor.nextPosition() < position)
        {
            final int result = cursor.next();
            if (result == RecordCursor.RECORD && cursor.hasEntry(position - cursor.position()) ||
                result == RecordCursor.CORRUPT && cursor.nextPosition() > position)
            {
                cursor.moveTo(cursor.offset()); // The rest of this record has yet to be read or reported.
                return;
            }
            if (result != RecordCursor.RECORD && result != RecordCursor.CORRUPT)
            {
                break;
            }
        }
        // If the segment was removed during this seek, the cursor may have read invalid data, so keep the old position.
        // The next read detects and reports the removal.
        position = cursor.isRemoved() ? position : cursor.nextPosition();
    }

    private TreeMap<Long, Path> files() throws IOException
    {
        return JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
    }

    private void unmap()
    {
        if (memory != null)
        {
            cursor.release();
            memory.close();
            memory = null;
            segment = null;
        }
    }

    @Override
    public void close()
    {
        unmap();
    }
}
