package io.hearsay.internal.shm;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.TableMemory;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableLayout;
import io.hearsay.internal.core.table.TableReader;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.host.Memory;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.channels.FileChannel.MapMode.READ_ONLY;
import static java.nio.channels.FileChannel.MapMode.READ_WRITE;

/**
 * A mapping of <code>table.dat</code>, which contains the replicated table that the engine writes and clients read. The
 * file is in the engine directory. It is sparse: it has its maximum length from the start, so that clients map it only
 * once, but blocks are allocated as the table grows. The header uses native byte order.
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
 *  |   table memory, see {@link TableLayout}                      ...
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class TableFile implements TableMemory, AutoCloseable
{
    public static final String FILE_NAME = "table.dat";

    // The magic number that identifies a table file: the ASCII bytes of "HEARSAYT" as a big-endian long.
    private static final long MAGIC = 0x4845_4152_5341_5954L;
    private static final int LAYOUT_VERSION = 4;
    private static final int MAGIC_OFFSET = 0;
    private static final int VERSION_OFFSET = MAGIC_OFFSET + Long.BYTES;
    private static final int LENGTH_OFFSET = VERSION_OFFSET + Integer.BYTES;
    private static final int MEMORY_OFFSET = PageAlignment.PAGE_SIZE;

    private static final int BLOCK_LENGTH = 64 * 1024;
    private static final int CLIENT_HEADROOM = 8 * 1024 * 1024;
    private static final int AHEAD_HEADROOM = 4 * CLIENT_HEADROOM;
    private static final int MAX_AHEAD_LENGTH = 4 * 1024 * 1024;

    private final AtomicLong generation = new AtomicLong();
    private final Memory region;
    private final UnsafeBuffer memory;
    private final int tableLength;

    /** Null if the file is open for reading only. */
    private final Writing writing;
    /** Guards allocation. It is fair, so that an engine that has caught up waits for one block at most. */
    private final ReentrantLock lock = new ReentrantLock(true);
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final Runnable aheadTask = this::allocateAhead;
    /** The length of the memory that can be written. Nothing but allocation accesses the rest. */
    private volatile int allocatedLength;
    /** The length of the memory that the table has requested. */
    private volatile int reservedLength;
    private Executor background;
    private boolean isClosed;

    /**
     * The state of a file that is open for writing. It uses a <code>RandomAccessFile</code>, because interrupting the
     * agent thread would close a channel. A table in private memory has only the seed.
     */
    private record Writing(Disk disk, File path, RandomAccessFile file, byte[] block, long hashSeed)
    {
    }

    private TableFile(final Memory region, final int tableLength, final Writing writing)
    {
        this.region = region;
        this.tableLength = tableLength;
        this.writing = writing;
        memory = new UnsafeBuffer(region.buffer(), MEMORY_OFFSET, new TableLayout(tableLength).memoryLength());
    }

    /**
     * Creates an empty table file. It is written under a temporary name, so that no reader sees a partial header.
     *
     * @param hashSeed a secret random number.
     */
    public static TableFile create(final Disk disk, final Path directory, final int tableLength, final long hashSeed)
        throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        final Path temporary = path.resolveSibling(FILE_NAME + ".new");
        final int initialLength = MEMORY_OFFSET + new TableLayout(tableLength).initialLength();
        try (FileChannel channel = MappedFiles.create(disk, temporary, initialLength, fileLength(tableLength)))
        {
            final ByteBuffer header = ByteBuffer.allocate(LENGTH_OFFSET + Integer.BYTES).order(ByteOrder.nativeOrder());
            header.putLong(MAGIC_OFFSET, MAGIC).putInt(VERSION_OFFSET, LAYOUT_VERSION);
            header.putInt(LENGTH_OFFSET, tableLength);
            channel.write(header, 0);
        }
        Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);

        try (FileChannel channel = MappedFiles.open(path))
        {
            final RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
            try
            {
                return wrap(
                    path, map(path, channel, READ_WRITE),
                    new Writing(disk, path.toFile(), file, new byte[BLOCK_LENGTH], hashSeed));
            }
            catch (final IOException ex)
            {
                file.close();
                throw ex;
            }
        }
    }

    /** Creates an empty table that only this process can read. */
    static TableFile createPrivate(final int tableLength, final long hashSeed)
    {
        final TableFile table = new TableFile(
            Memory.allocate((int)fileLength(tableLength)), tableLength, new Writing(null, null, null, null, hashSeed));
        table.reserve(0, new TableLayout(tableLength).initialLength());
        return table;
    }

    /** Returns the free space in bytes without which a new table file could hardly grow. */
    static long requiredSpace(final int tableLength)
    {
        return MEMORY_OFFSET + new TableLayout(tableLength).initialLength() + CLIENT_HEADROOM;
    }

    /** Returns a view of this open file for a reader, which must be closed separately. */
    public TableFile share()
    {
        return new TableFile(region.retain(), tableLength, null);
    }

    /** Opens the table file in the given directory in read-only mode. */
    public static TableFile openReadOnly(final Path directory) throws IOException
    {
        final Path path = directory.resolve(FILE_NAME);
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            return wrap(path, map(path, channel, READ_ONLY), null);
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

    private static TableFile wrap(final Path path, final MappedByteBuffer mapped, final Writing writing)
        throws InvalidFileException
    {
        try
        {
            final UnsafeBuffer header = new UnsafeBuffer(mapped, 0, MEMORY_OFFSET);
            MappedFiles.requireLayout(path, "table file", header, MAGIC, LAYOUT_VERSION);
            final int length = header.getInt(LENGTH_OFFSET);
            if (Integer.bitCount(length) != 1 || length < EngineOption.TABLE_LENGTH.min() ||
                fileLength(length) != mapped.capacity())
            {
                throw new InvalidFileException(path + " is truncated or corrupt. Restart the engine." +
                    Warning.KEEP_TABLES);
            }

            return new TableFile(Memory.of(mapped, path), length, writing);
        }
        catch (final InvalidFileException ex)
        {
            IoUtil.unmap(mapped);
            throw ex;
        }
    }

    private static long fileLength(final int tableLength)
    {
        return MEMORY_OFFSET + PageAlignment.align(new TableLayout(tableLength).memoryLength());
    }

    /** Returns a counter with which readers in the engine's process can detect changes without accessing the file. */
    public AtomicLong generation()
    {
        return generation;
    }

    @Override
    public void onRecordReplaced()
    {
        generation.incrementAndGet();
    }

    @Override
    public UnsafeBuffer buffer()
    {
        return memory;
    }

    /** Allocates space before the table needs it. The executor must finish its tasks before this file is closed. */
    public void reserveAheadOn(final Executor executor)
    {
        background = executor;
        scheduleAhead();
    }

    /** Accesses the file only if the space has not been allocated ahead, because a refusal would reject a write. */
    @Override
    public boolean reserve(final int offset, final int length)
    {
        final int end = offset + length;
        // Leave space for another client, such as the command-line tool with which an operator removes keys.
        if (end > allocatedLength && !allocateTo(end, Math.min(offset, CLIENT_HEADROOM)))
        {
            return false;
        }

        reservedLength = Math.max(reservedLength, end);
        scheduleAhead();
        return true;
    }

    private void scheduleAhead()
    {
        if (background != null && isScheduled.compareAndSet(false, true))
        {
            background.execute(aheadTask);
        }
    }

    /** Stops early if space is scarce, because other engines and clients may need it first. */
    private void allocateAhead()
    {
        isScheduled.set(false);
        final int end = Math.min(memory.capacity(), reservedLength + Math.min(reservedLength / 2, MAX_AHEAD_LENGTH));
        boolean hasSpace = true;
        while (hasSpace && allocatedLength < end)
        {
            hasSpace = allocateTo(Math.min(memory.capacity(), allocatedLength + BLOCK_LENGTH), AHEAD_HEADROOM);
        }
    }

    private boolean allocateTo(final int end, final int headroom)
    {
        lock.lock();
        try
        {
            if (end > allocatedLength && allocate(allocatedLength, end - allocatedLength, headroom))
            {
                allocatedLength = end;
            }
            return end <= allocatedLength;
        }
        finally
        {
            lock.unlock();
        }
    }

    /**
     * Allocates the blocks of a range by writing its contents back. A full file system then causes an error here,
     * instead of a SIGBUS when the mapping is written.
     */
    private boolean allocate(final int offset, final int length, final int headroom)
    {
        if (writing.file == null)
        {
            memory.setMemory(offset, length, (byte)0);
            return true;
        }
        if (writing.disk.usableSpace(writing.path.toPath()) < headroom && writing.path.exists())
        {
            return false;
        }

        try
        {
            writing.disk.beforeWrite(writing.path.toPath(), MEMORY_OFFSET + offset, length);
            for (int done = 0; done < length && writing.disk.needsPreallocation(); done += BLOCK_LENGTH)
            {
                final int count = Math.min(BLOCK_LENGTH, length - done);
                writing.file.seek(MEMORY_OFFSET + offset + done);
                writing.file.readFully(writing.block, 0, count);
                writing.file.seek(MEMORY_OFFSET + offset + done);
                writing.file.write(writing.block, 0, count);
            }
            return true;
        }
        catch (final IOException ex)
        {
            return false;
        }
    }

    @Override
    public long hashSeed()
    {
        return writing.hashSeed;
    }

    /** Creates a reader, which must not be used after this file has been closed. */
    public TableReader newReader(final NanoClock engineClock)
    {
        return new TableReader(memory, tableLength, engineClock);
    }

    /** Creates a reader that returns each entry until the engine has expired it. */
    public TableReader newReader()
    {
        return newReader(() -> Long.MIN_VALUE);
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
            region.release();
            CloseHelper.quietClose(writing == null ? null : writing.file);
        }
    }
}
