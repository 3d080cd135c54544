package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

import io.hearsay.internal.shm.InvalidFileException;

/**
 * Reads a journal from any process, also while it is written: it stops at the end, and continues when there is more.
 * Takes no lock and changes nothing. Maps one segment at a time; invalid and removed parts are skipped. One thread.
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
    private long fromMs = Long.MIN_VALUE;

    private JournalReader(final Path directory)
    {
        this.directory = directory;
    }

    /** Open a journal at its oldest record. */
    public static JournalReader open(final Path directory) throws IOException
    {
        SegmentMemory.requireFlags();
        final JournalReader reader = new JournalReader(directory);
        reader.seekToBeginning();
        return reader;
    }

    public void seekToBeginning() throws IOException
    {
        final TreeMap<Long, Path> files = files();
        seek(files.isEmpty() ? 0 : files.firstKey());
    }

    /** Go to a position, or to the first record behind it. */
    public void seek(final long newPosition)
    {
        unmap();
        position = Math.max(0, Math.min(SegmentDescriptor.MAX_POSITION, newPosition));
        fromMs = Long.MIN_VALUE;
    }

    /** Go to a position; an IOException if it is behind the end, or the journal cannot be read. */
    public void seekWithin(final long newPosition) throws IOException
    {
        final long end = endPosition();
        if (newPosition > end)
        {
            throw new IOException(
                "position " + newPosition + " is behind the end of the journal in " + directory + ", " + end);
        }

        seek(newPosition);
    }

    /** Position behind the last record. */
    public long endPosition() throws IOException
    {
        long blankEnd = 0;
        for (final Map.Entry<Long, Path> file : files().descendingMap().entrySet())
        {
            try
            {
                final SegmentFile last = SegmentFile.read(file.getValue(), file.getKey());
                if (last.isBegun() || last.isTruncated())
                {
                    return Math.max(endOfRecords(last), last.isTruncated() ? blankEnd : 0);
                }
                blankEnd = last.firstPosition() + SegmentDescriptor.HEADER_LENGTH;
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // Invalid or deleted: try the previous segment.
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

    /** Go to the first record that is not older than a time in milliseconds since the epoch; later ones may be. */
    public void seekToTime(final long timeMs) throws IOException
    {
        long target = -1;
        for (final Map.Entry<Long, Path> file : files().entrySet())
        {
            if (target >= 0 && (peek(file) != RecordCursor.RECORD || peekedMs >= timeMs))
            {
                break;
            }
            target = file.getKey();
        }

        seek(target);
        fromMs = timeMs;
    }

    /** Read the first record of a segment; nothing if the file is invalid. */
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

    /** Position of the next record, or the end. */
    public long position()
    {
        return position;
    }

    /** Whether the mapped memory holds more. If not, there may be another segment, which only {@link #poll} finds. */
    public boolean isMore()
    {
        return memory != null && cursor.isMore();
    }

    /** Read on. The limit counts invalid records and ends of segments, too. Returns the number read, 0 at the end. */
    public int poll(final JournalHandler handler, final int limit) throws IOException
    {
        int count = 0;
        while (count < limit && (memory != null || enter(handler)))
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
                position = cursor.nextPosition();
                onRecord(result, handler);
            }
            else if (isOpen(result))
            {
                if (!isLeft())
                {
                    return count;
                }
                // Read again: the record may have been completed before the writer moved to the next segment.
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

    private static boolean isOpen(final int result)
    {
        return result == RecordCursor.OPEN || result == RecordCursor.TORN;
    }

    private void onRecord(final int result, final JournalHandler handler)
    {
        if (result == RecordCursor.CORRUPT)
        {
            handler.onSkip(cursor.position(), cursor.nextPosition(), SkipCause.CORRUPT);
        }
        else if (cursor.timeMs() >= fromMs)
        {
            fromMs = Long.MIN_VALUE;
            if (cursor.kind() == RecordDescriptor.RUN)
            {
                handler.onRun(
                    cursor.position(),
                    cursor.isOwn(),
                    cursor.timeMs(),
                    cursor.buffer(),
                    cursor.bodyOffset(),
                    cursor.bodyLength());
            }
            else
            {
                handler.onGap(cursor.position(), cursor.gapCount(), cursor.timeMs());
            }
        }
    }

    /** Whether the writer has continued in a later segment, because this one was damaged or its journal died. */
    private boolean isLeft() throws IOException
    {
        for (final Map.Entry<Long, Path> file : files().tailMap(segment.firstPosition(), false).entrySet())
        {
            try
            {
                if (SegmentFile.read(file.getValue(), file.getKey()).isBegun())
                {
                    return true;
                }
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // Not a later segment.
            }
        }

        return false;
    }

    /** The cause is null if nothing is skipped. */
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

    /** Map the segment of the position, or the next one with records: an empty one may be created anew. */
    private boolean enter(final JournalHandler handler) throws IOException
    {
        SegmentFile blank = null;
        for (final Map.Entry<Long, Path> file : candidates().entrySet())
        {
            try
            {
                final SegmentFile found = SegmentFile.read(file.getValue(), file.getKey());
                if (found.isBegun() || found.isTruncated())
                {
                    if (found.firstPosition() + found.length() > position)
                    {
                        // A segment that was just prepared may have been filled since.
                        final boolean isFilled =
                            blank != null && SegmentFile.read(blank.path(), blank.firstPosition()).isBegun();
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
                // Its contents are skipped once a later segment has records.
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
        while (cursor.nextPosition() < position)
        {
            final int result = cursor.next();
            if (result != RecordCursor.RECORD && result != RecordCursor.CORRUPT)
            {
                break;
            }
        }
        // Data of a removed segment means nothing; the next step detects that, too.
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
