package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import net.openhft.chronicle.bytes.BytesStore;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.ControlledMessageHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the queued records, appends them to the segment files, and syncs those files. A step that has failed can be
 * repeated, because it writes the same bytes to the same offsets. Confined to the maintenance thread, except where
 * noted.
 */
final class SegmentWriter
{
    private static final int CHUNK_LENGTH = 256 * 1024;
    private static final long NONE = -1;

    private final JournalContext context;
    private final RecordQueue queue;
    private final SegmentCatalog catalog;
    private final StreamTable<StreamState> history;
    private final DamageReport damage;
    private final ControlledMessageHandler onEntry = this::onEntry;
    private final RecordChecksum checksum = new RecordChecksum();
    private final RecordCursor cursor = new RecordCursor();

    /** The encoded records that follow {@link #endOffset}, of which a failed write may have stored any part. */
    private final ByteWindow chunk = new ByteWindow(CHUNK_LENGTH);
    private int chunkLength;

    /** The segment that is being written, its metadata and its file. All three are null between two segments. */
    private SegmentInput segment;
    private StoredSegment stored;
    private RandomAccessFile file;
    private int endOffset;
    private boolean isAbandoned;

    /** Is true from a failed sync until the unsynced records have been synced and read back. */
    private boolean hasSyncFailed;
    private volatile int lossCount;

    /** The first position of the segment that has to be created once the chunk is written, or {@link #NONE}. */
    private long nextFirst;
    private volatile long writtenPosition;
    private volatile long syncedPosition;

    SegmentWriter(
        final JournalContext context,
        final Recovery recovery,
        final RecordQueue queue,
        final SegmentCatalog catalog,
        final StreamTable<StreamState> history,
        final DamageReport damage) throws IOException
    {
        this.context = context;
        this.queue = queue;
        this.catalog = catalog;
        this.history = history;
        this.damage = damage;
        writtenPosition = queue.position();
        final SegmentFile active = recovery.active();
        nextFirst = active == null ? recovery.nextFirst() : NONE;
        syncedPosition = active == null ? writtenPosition : active.firstPosition();
        if (active != null)
        {
            open(active);
            stored = recovery.segments.getLast();
        }
    }

    /** Returns the position up to which the files have the records. Thread-safe. */
    long writtenPosition()
    {
        return writtenPosition;
    }

    /** Returns the position up to which the records survive a power failure. Thread-safe. */
    long syncedPosition()
    {
        return syncedPosition;
    }

    /** Returns the number of segments that have lost records while they were being written. Thread-safe. */
    int lossCount()
    {
        return lossCount;
    }

    boolean isSynced()
    {
        return stored == null || syncedPosition == writtenPosition;
    }

    /** Returns true if the files have every queued record. */
    boolean isDrained()
    {
        return chunkLength == 0 && nextFirst == NONE && queue.ring.size() == 0;
    }

    /** Writes one chunk, and begins the next segment if that is due. Returns the number of bytes. */
    int write() throws IOException
    {
        if (chunkLength == 0 && nextFirst == NONE)
        {
            // A read stops where the ring wraps around.
            queue.ring.controlledRead(onEntry);
            queue.ring.controlledRead(onEntry);
        }

        final int length = chunkLength;
        if (length > 0)
        {
            writeChunk();
        }
        if (nextFirst == NONE)
        {
            return length;
        }

        if (stored != null)
        {
            complete();
        }
        create();
        return length + SegmentDescriptor.HEADER_LENGTH;
    }

    private ControlledMessageHandler.Action onEntry(
        final int kind, final MutableDirectBuffer buffer, final int index, final int entryLength)
    {
        final long position = buffer.getLong(index + RecordQueue.POSITION_OFFSET);
        final long timeMs = buffer.getLong(index + RecordQueue.TIME_OFFSET);
        if (nextFirst != NONE || CHUNK_LENGTH - chunkLength < RecordDescriptor.align(RecordDescriptor.MAX_LENGTH))
        {
            return ControlledMessageHandler.Action.ABORT;
        }
        if (position >= stored.nextPosition())
        {
            nextFirst = position - SegmentDescriptor.HEADER_LENGTH;
            if (stored.length - endOffset - chunkLength >= RecordDescriptor.MIN_ALIGNED_LENGTH)
            {
                encode(RecordDescriptor.END, 0, timeMs, 0);
            }
            return ControlledMessageHandler.Action.ABORT;
        }

        final int bodyLength = entryLength - RecordQueue.BODY_OFFSET;
        buffer.getBytes(
            index + RecordQueue.BODY_OFFSET, chunk.array, chunkLength + RecordDescriptor.BODY_OFFSET, bodyLength);
        encode(kind, buffer.getInt(index + RecordQueue.FLAGS_OFFSET), timeMs, bodyLength);
        return ControlledMessageHandler.Action.CONTINUE;
    }

    /** Completes the record at the end of the chunk, whose body is in place. */
    private void encode(final int kind, final int flags, final long timeMs, final int bodyLength)
    {
        final BytesStore<?, byte[]> bytes = chunk.store;
        final int at = chunkLength;
        final int length = RecordDescriptor.BODY_OFFSET + bodyLength;
        chunkLength += RecordDescriptor.align(length);
        bytes.writeInt(at + RecordDescriptor.LENGTH_OFFSET, length);
        bytes.writeLong(at + RecordDescriptor.TIME_OFFSET, timeMs);
        bytes.writeByte(at + RecordDescriptor.KIND_OFFSET, (byte)kind);
        bytes.writeByte(at + RecordDescriptor.FLAGS_OFFSET, (byte)flags);
        bytes.writeShort(at + RecordDescriptor.RESERVED_OFFSET, (short)0);
        bytes.zeroOut(at + length, chunkLength);
        bytes.writeInt(at + RecordDescriptor.CRC_OFFSET, checksum.of(chunk.array, at, length, segment.segment.crc()));
    }

    private void writeChunk() throws IOException
    {
        checkLength();
        context.disk().beforeWrite(stored.path, endOffset, chunkLength);
        file.seek(endOffset);
        file.write(chunk.array, 0, chunkLength);

        segment.onLoaded(endOffset, chunkLength);
        cursor.wrap(segment, endOffset);
        while (cursor.nextHeader() == RecordCursor.RECORD)
        {
            stored.onRecord(cursor, history);
        }
        endOffset += chunkLength;
        chunkLength = 0;
        writtenPosition = stored.endPosition();
    }

    void checkLength() throws IOException
    {
        if (file != null && !isAbandoned && file.length() < endOffset)
        {
            abandon(file.length(), "The file was truncated while the journal was writing to it.");
        }
    }

    /** Records that follow a hole could not be found, so the journal leaves a segment that has lost records. */
    private void abandon(final long offset, final String cause)
    {
        isAbandoned = true;
        queue.abandon(segment.segment);
        lossCount = lossCount + 1;
        damage.onDamage(stored.path, offset, cause + " The records after this offset are lost.");
    }

    void sync() throws IOException
    {
        final long position = writtenPosition;
        try
        {
            stored.sync(context.disk());
        }
        catch (final IOException ex)
        {
            hasSyncFailed = true;
            throw ex;
        }
        if (hasSyncFailed && !isAbandoned)
        {
            checkUnsyncedRecords();
        }
        hasSyncFailed = false;
        syncedPosition = position;
    }

    /** Finds any records that the kernel discarded before {@link SegmentSync} could write them again. */
    private void checkUnsyncedRecords() throws IOException
    {
        int offset = (int)Math.max(SegmentDescriptor.HEADER_LENGTH, syncedPosition - stored.firstPosition);
        try (SegmentInput input = segment.segment.open())
        {
            cursor.wrap(input, offset);
            while (offset < endOffset && cursor.next() == RecordCursor.RECORD)
            {
                offset = (int)(cursor.nextPosition() - stored.firstPosition);
            }
        }
        catch (final NoSuchFileException ignore)
        {
            // All of the unsynced records are lost.
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
        if (stored.firstPosition + offset < stored.endPosition())
        {
            abandon(offset, "The operating system discarded data after a failed sync.");
        }
    }

    /** The index is written before the next segment, so that its stream states cover no record that can be lost. */
    private void complete() throws IOException
    {
        if (context.isForced())
        {
            sync();
        }
        stored.isActive(false);
        close();
        catalog.index();
    }

    private void create() throws IOException
    {
        final Path path = context.directory().resolve(SegmentDescriptor.segmentName(nextFirst));
        final Path temporary = JournalDirectory.temporaryOf(path);
        final int length = context.limits().segmentLength();
        final UnsafeBuffer header = new UnsafeBuffer(new byte[SegmentDescriptor.HEADER_LENGTH]);
        SegmentDescriptor.putHeader(header, nextFirst, length, context.timing().epochClock().time());
        try (RandomAccessFile created = JournalDirectory.create(temporary))
        {
            context.disk().beforeWrite(temporary, 0, header.capacity());
            created.write(header.byteArray());
        }
        catch (final IOException ex)
        {
            Files.deleteIfExists(temporary);
            throw ex;
        }
        JournalDirectory.commit(context, path);

        open(new SegmentFile(path, nextFirst, length, header.capacity(), header.getInt(SegmentDescriptor.CRC_OFFSET)));
        stored = catalog.add(segment.segment);
        nextFirst = NONE;
    }

    private void open(final SegmentFile opened) throws IOException
    {
        CloseHelper.quietClose(file);
        segment = SegmentInput.of(opened, chunk);
        file = new RandomAccessFile(opened.path().toFile(), "rw");
        endOffset = (int)opened.fileLength();
        isAbandoned = false;
    }

    void close()
    {
        CloseHelper.quietClose(file);
        file = null;
        segment = null;
        stored = null;
    }
}
