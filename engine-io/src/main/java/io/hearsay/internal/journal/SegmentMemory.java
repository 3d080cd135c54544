package io.hearsay.internal.journal;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import net.openhft.chronicle.bytes.MappedBytesStore;
import net.openhft.chronicle.bytes.MappedFile;
import net.openhft.chronicle.core.io.BackgroundResourceReleaser;
import net.openhft.chronicle.core.io.ReferenceOwner;
import io.hearsay.internal.host.Disk;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The memory mapping of a journal segment. Chronicle Bytes is used so that the file can be unmapped explicitly, without
 * waiting for garbage collection. One thread creates, syncs and closes the mapping. Another thread may access the
 * memory while the mapping is open.
 */
final class SegmentMemory implements AutoCloseable
{
    private static final String PROPERTIES_FILE_KEY = "system.properties";
    private static final String NO_FILE = "/dev/null";
    private static final String LIBRARY =
        "The journal requires net.openhft:chronicle-bytes on the class path. Use the version from hearsay-bom.";
    private static final String FLAGS = "The journal requires the JVM flags" +
        " --add-exports java.base/sun.nio.ch=ALL-UNNAMED --add-exports java.base/jdk.internal.ref=ALL-UNNAMED" +
        " --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.base/java.lang.reflect=ALL-UNNAMED";

    static
    {
        // Prevent Chronicle Bytes from loading a system.properties file from the working directory.
        if (System.getProperty(PROPERTIES_FILE_KEY) == null)
        {
            System.setProperty(PROPERTIES_FILE_KEY, NO_FILE);
        }
    }

    private final ReferenceOwner owner = ReferenceOwner.temporary("segment");
    private final MappedFile file;
    private final MappedBytesStore store;
    final UnsafeBuffer buffer;
    private final int length;
    private MappedByteBuffer forced;
    private boolean isClosed;

    private SegmentMemory(final MappedFile file, final MappedBytesStore store, final int length)
    {
        this.file = file;
        this.store = store;
        this.length = length;
        store.reserve(owner);
        buffer = new UnsafeBuffer(store.addressForRead(0), length);
    }

    /** Throws a descriptive exception if Chronicle Bytes or the JVM flags that it requires are missing. */
    static void requireFlags() throws IOException
    {
        final Module base = Object.class.getModule();
        try
        {
            final Module library = MappedFile.class.getModule();
            if (base.isExported("sun.nio.ch", library) && base.isOpen("java.lang.reflect", library))
            {
                return;
            }
        }
        catch (final LinkageError ex)
        {
            throw new IOException(LIBRARY, ex);
        }

        throw new IOException(FLAGS);
    }

    /**
     * Maps a segment and makes its first <code>limit</code> bytes accessible. The limit must not exceed the file
     * length, because an access beyond the end of the file causes a SIGBUS.
     */
    static SegmentMemory map(final Path path, final int length, final int limit, final boolean isReadOnly)
        throws IOException
    {
        MappedFile file = null;
        try
        {
            // Avoid MappedFile.ofSingle, whose mapping is never released in Chronicle Bytes 2026.4.
            file = MappedFile.of(path.toFile(), length, 0, isReadOnly);
            final ReferenceOwner opening = ReferenceOwner.temporary("open");
            final MappedBytesStore store = file.acquireByteStore(opening, 0);
            final SegmentMemory memory = new SegmentMemory(file, store, limit);
            store.release(opening);
            return memory;
        }
        catch (final FileNotFoundException ignore)
        {
            throw new NoSuchFileException(path.toString());
        }
        catch (final IOException | RuntimeException ex)
        {
            if (file != null)
            {
                file.releaseLast();
            }
            throw new IOException(path + " cannot be mapped: " + ex.getMessage(), ex);
        }
        catch (final AssertionError | LinkageError ex)
        {
            requireFlags();
            throw new IOException(FLAGS, ex);
        }
    }

    /**
     * Syncs only the given byte range to disk. Syncing the whole file would make later appends about 40 times slower:
     * the kernel write-protects each page that it syncs, so the next write to that page causes a page fault.
     */
    void force(final Disk disk, final int from, final int to) throws IOException
    {
        try
        {
            if (forced == null)
            {
                if (isTruncated())
                {
                    // Fail instead of mapping the truncated file. Mapping would grow the file back to its full length
                    // and hide that data was lost.
                    throw new IOException(file.file() + " was truncated while the journal was writing to it.");
                }
                // Map the file a second time through the JDK, only to call force(). Chronicle's MappedBytes.sync has no
                // effect without the JNA library.
                forced = file.raf().getChannel().map(FileChannel.MapMode.READ_WRITE, 0, length);
            }
            disk.force(file.file().toPath(), forced, from, to - from);
        }
        catch (final UncheckedIOException ex)
        {
            throw ex.getCause();
        }
    }

    /** Returns true if the file has been truncated, in which case accessing the mapping can cause a SIGBUS. */
    boolean isTruncated()
    {
        try
        {
            return file.raf().length() < length;
        }
        catch (final IOException ignore)
        {
            return true;
        }
    }

    /** Closes the segment, and waits until Chronicle Bytes has finished unmapping it in the background. Idempotent. */
    void unmap()
    {
        close();
        BackgroundResourceReleaser.releasePendingResources();
    }

    /** Schedules the segment to be unmapped. Its memory must not be accessed afterward. Idempotent. */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            buffer.wrap(0, 0);
            BufferUtil.free(forced);
            forced = null;
            store.release(owner);
            file.releaseLast();
        }
    }
}
