package io.hearsay.internal.shm;

import static java.nio.channels.FileChannel.MapMode.READ_ONLY;
import static java.nio.channels.FileChannel.MapMode.READ_WRITE;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.table.TableStore;
import org.agrona.ErrorHandler;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A mapping of <code>table.dat</code>, which contains the replicated table that the engine writes and clients read. If
 * journaling is enabled, the file is in the journal directory and survives restarts. Otherwise it is in the engine
 * directory. The header uses native byte order.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                             magic                             |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                        layout version                         |
 *  +---------------------------------------------------------------+
 *  |                  tableLength                                  |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 4096              |
 *  +---------------------------------------------------------------+
 *  |   memory of a {@link TableStore}                             ...
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class TableFile implements AutoCloseable
{
    public static final String FILE_NAME = "table.dat";

    // The magic number that identifies a table file: the ASCII bytes of "HEARSAYT" as a big-endian long.
    private static final long MAGIC = 0x4845_4152_5341_5954L;
    private static final int LAYOUT_VERSION = 1;
    private static final int MAGIC_OFFSET = 0;
    private static final int VERSION_OFFSET = MAGIC_OFFSET + Long.BYTES;
    private static final int LENGTH_OFFSET = VERSION_OFFSET + Integer.BYTES;
    private static final int MEMORY_OFFSET = PageAlignment.PAGE_SIZE;

    private final MappedByteBuffer mapped;
    private final UnsafeBuffer memory;
    private final int tableLength;
    private boolean isClosed;

    private TableFile(final MappedByteBuffer mapped, final int tableLength)
    {
        this.mapped = mapped;
        this.tableLength = tableLength;
        memory = new UnsafeBuffer(mapped, MEMORY_OFFSET, TableStore.memoryLength(tableLength));
    }

    /**
     * Opens the table file that was persisted before a restart, or creates a new file. If <code>tableLength</code> has
     * increased, the existing entries are copied to a larger file.
     */
    public static TableFile open(
        final Path directory, final int tableLength, final EngineCounters counters, final ErrorHandler errorHandler)
        throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        final TableFile existing = Files.notExists(path, LinkOption.NOFOLLOW_LINKS) ? null : openToWrite(path);
        if (existing != null && existing.tableLength == tableLength)
        {
            return existing;
        }

        try (existing)
        {
            if (existing != null && existing.tableLength > tableLength)
            {
                throw new InvalidFileException(path + " was created with a larger hearsay.tableLength. Set it to " +
                    existing.tableLength + ", or delete the file if another node has a copy of the table.");
            }
            return create(path, existing, tableLength, counters, errorHandler);
        }
    }

    private static TableFile openToWrite(final Path path) throws IOException
    {
        try (FileChannel channel = MappedFiles.open(path))
        {
            return wrap(path, map(path, channel, READ_WRITE).load());
        }
    }

    /** Writes the file under a temporary name and then renames it, so that a crash cannot leave a partial file. */
    private static TableFile create(
        final Path path,
        final TableFile existing,
        final int tableLength,
        final EngineCounters counters,
        final ErrorHandler errorHandler) throws IOException
    {
        final Path temporary = path.resolveSibling(FILE_NAME + ".new");
        Files.deleteIfExists(temporary);
        try (FileChannel channel = MappedFiles.create(temporary, fileLength(tableLength)))
        {
            final TableFile file = new TableFile(map(path, channel, READ_WRITE).load(), tableLength);
            final UnsafeBuffer header = new UnsafeBuffer(file.mapped, 0, MEMORY_OFFSET);
            header.putLong(MAGIC_OFFSET, MAGIC);
            header.putInt(VERSION_OFFSET, LAYOUT_VERSION);
            header.putInt(LENGTH_OFFSET, tableLength);
            if (existing != null)
            {
                new TableStore(tableLength, file.memory, counters, errorHandler)
                    .copy(existing.memory, existing.tableLength);
                file.mapped.force();
            }
            Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
            return file;
        }
    }

    /**
     * Opens an engine's <code>table.dat</code> in read-only mode, given the engine's directory. If the engine has a
     * journal, the file is read from the journal directory.
     */
    public static TableFile ofEngine(final Path directory) throws IOException
    {
        final Path journal = EngineDirectory.journalOf(directory);
        return openReadOnly(journal == null ? directory : journal);
    }

    /** Opens the table file in the given directory in read-only mode. */
    public static TableFile openReadOnly(final Path directory) throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            return wrap(path, map(path, channel, READ_ONLY));
        }
    }

    private static MappedByteBuffer map(final Path path, final FileChannel channel, final FileChannel.MapMode mode)
        throws IOException
    {
        if (channel.size() < MEMORY_OFFSET || channel.size() > Integer.MAX_VALUE)
        {
            throw new InvalidFileException(
                path + " is not a valid table file: its length is " + channel.size() + " bytes.");
        }

        return channel.map(mode, 0, channel.size());
    }

    private static TableFile wrap(final Path path, final MappedByteBuffer mapped) throws InvalidFileException
    {
        try
        {
            final UnsafeBuffer header = new UnsafeBuffer(mapped, 0, MEMORY_OFFSET);
            MappedFiles.requireLayout(path, "table file", header, MAGIC, LAYOUT_VERSION);
            final int length = header.getInt(LENGTH_OFFSET);
            if (Integer.bitCount(length) != 1 || length < 0 || fileLength(length) != mapped.capacity())
            {
                throw new InvalidFileException(
                    path +
                    " is truncated or corrupt. If another node has a copy of the table, delete the file and restart " +
                    "the engine.");
            }

            return new TableFile(mapped, length);
        }
        catch (final InvalidFileException ex)
        {
            IoUtil.unmap(mapped);
            throw ex;
        }
    }

    private static long fileLength(final int tableLength)
    {
        return MEMORY_OFFSET + PageAlignment.align(TableStore.memoryLength(tableLength));
    }

    public UnsafeBuffer memory()
    {
        return memory;
    }

    public int tableLength()
    {
        return tableLength;
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            IoUtil.unmap(mapped);
        }
    }
}
