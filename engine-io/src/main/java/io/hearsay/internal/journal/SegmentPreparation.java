package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;

import io.hearsay.internal.shm.MappedFiles;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Preallocates the next journal segment in bounded steps on the maintenance thread. A temporary file is filled with
 * zeros, renamed and mapped, and then every page is touched. Writing the zeros reserves the disk space. With a sparse
 * file, an append would cause a SIGBUS if the disk were full.
 */
final class SegmentPreparation implements AutoCloseable
{
    private static final int BLOCK_LENGTH = 1024 * 1024;
    /**
     * The maximum number of 1 MiB blocks of zeros written per maintenance cycle while the next journal segment is being
     * preallocated. The value must be high enough for that segment to be ready before the current segment fills up.
     */
    private static final int MAX_STEP_BLOCKS = 8;
    private static final int PAGE_LENGTH = 4_096;

    private final JournalContext context;
    private final int length;
    private final SpareFile spare;
    private final ByteBuffer block = ByteBuffer.allocateDirect(BLOCK_LENGTH);
    private FileChannel channel;
    private Path path;
    private Path temporary;
    private long firstPosition;
    private long createdMs;
    private int written;

    SegmentPreparation(final JournalContext context, final SpareFile spare)
    {
        this.context = context;
        length = context.limits().segmentLength();
        this.spare = spare;
    }

    boolean isInProgress()
    {
        return channel != null;
    }

    /** Starts preallocating a segment. If this fails, no temporary file remains. */
    void begin(final long first, final long nowMs) throws IOException
    {
        firstPosition = first;
        createdMs = nowMs;
        written = 0;
        path = context.directory().resolve(SegmentDescriptor.segmentName(first));
        temporary = spare.take();
        if (temporary == null || !reuse())
        {
            temporary = path.resolveSibling(path.getFileName() + SegmentDescriptor.TEMPORARY_SUFFIX);
            channel = FileChannel.open(
                temporary, Set.of(WRITE, CREATE, TRUNCATE_EXISTING), MappedFiles.ownerOnly(temporary, "rw-------"));
        }
    }

    private boolean reuse() throws IOException
    {
        try
        {
            if (context.isForced())
            {
                // This file belonged to a removed segment and was renamed for reuse. Sync the rename before overwriting
                // the file, or a power failure could bring back the old segment with corrupt contents.
                JournalDirectory.force(context.disk(), context.directory());
            }
            channel = FileChannel.open(temporary, WRITE, NOFOLLOW_LINKS);
            // Clear the old segment's header before overwriting its records. A reader that still maps the file checks
            // the header after copying each record, and discards the copy if the header has changed.
            block.clear().limit(SegmentDescriptor.HEADER_LENGTH);
            BlockWriter.writeFully(channel, block, 0);
            return true;
        }
        catch (final NoSuchFileException ignore)
        {
            return false;
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    /**
     * Writes the next few blocks of the segment that is being preallocated. Returns the segment once it is ready, or
     * null if more steps are needed. On failure, the file is deleted.
     */
    ActiveSegment step() throws IOException
    {
        try
        {
            for (int i = 0; i < MAX_STEP_BLOCKS && written < length; i++)
            {
                writeBlock();
            }
            return written < length ? null : finish();
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    private void writeBlock() throws IOException
    {
        block.clear();
        if (written == 0)
        {
            SegmentDescriptor.putHeader(new UnsafeBuffer(block), firstPosition, length, createdMs);
        }
        context.disk().beforeWrite(temporary, written, BLOCK_LENGTH);
        context.blockWriter().write(channel, block, written);
        if (written == 0)
        {
            new UnsafeBuffer(block).setMemory(0, SegmentDescriptor.HEADER_LENGTH, (byte)0);
        }
        written += BLOCK_LENGTH;
    }

    private ActiveSegment finish() throws IOException
    {
        channel.close();
        channel = null;
        Files.move(temporary, path, ATOMIC_MOVE);
        final SegmentMemory memory;
        try
        {
            if (context.isForced())
            {
                // Sync the directory, because syncing a file does not persist its directory entry.
                JournalDirectory.force(context.disk(), context.directory());
            }
            memory = SegmentMemory.map(path, length, length, false);
        }
        catch (final IOException ex)
        {
            Files.deleteIfExists(path);
            throw ex;
        }

        touch(memory.buffer);
        return new ActiveSegment(path, firstPosition, length, memory, SegmentDescriptor.HEADER_LENGTH);
    }

    /** Writes to every page in advance, so that appends on the agent thread do not cause page faults. */
    private void touch(final UnsafeBuffer buffer)
    {
        for (int offset = PAGE_LENGTH - Long.BYTES; offset < length; offset += PAGE_LENGTH)
        {
            buffer.putLong(offset, 0);
        }
    }

    /** Deletes the temporary file of a partially preallocated segment. */
    @Override
    public void close()
    {
        if (temporary != null)
        {
            new UnsafeBuffer(block).setMemory(0, SegmentDescriptor.HEADER_LENGTH, (byte)0);
            try
            {
                if (channel != null)
                {
                    channel.close();
                }
                Files.deleteIfExists(temporary);
            }
            catch (final IOException ignore)
            {
                // Ignore the failure, because leftover temporary files are deleted at the next startup.
            }
            channel = null;
            temporary = null;
        }
    }
}
