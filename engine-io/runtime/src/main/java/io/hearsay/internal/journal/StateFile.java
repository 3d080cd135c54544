package io.hearsay.internal.journal;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicReference;
import java.util.zip.CRC32C;

import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.shm.MappedFiles;
import org.agrona.CloseHelper;

/**
 * A file in the journal directory that is replaced atomically as a whole. Its fields are big-endian:
 * <pre>
 *  magic (8)  version (4)  contents  CRC-32C of all preceding bytes (4)
 * </pre>
 * Any thread may call {@link #offer}. The other methods are for one thread at a time.
 */
final class StateFile
{
    /** The ASCII bytes of "HEARSAYS". */
    static final long MAGIC = 0x4845_4152_5341_5953L;
    static final int VERSION = 1;

    private static final int HEADER_LENGTH = Long.BYTES + Integer.BYTES;
    private static final int BLOCK_LENGTH = 64 * 1024;
    private static final String DAMAGED_SUFFIX = ".damaged";
    private static final String STALE_SUFFIX = ".stale";

    final Path path;
    private final Path temporary;
    private final Path staleMarker;
    private final JournalContext context;
    private final DamageReport damage;
    private final CRC32C crc = new CRC32C();
    private final AtomicReference<byte[]> offered = new AtomicReference<>();

    /** The temporary file, or null if no replacement is in progress. */
    private RandomAccessFile file;
    private boolean isStale;

    /** Decodes the contents of a file whose checksum is correct. They are not trusted, and can end with extensions. */
    interface Decoder
    {
        void decode(DataInputStream contents) throws IOException;
    }

    StateFile(final JournalContext context, final String name, final DamageReport damage)
    {
        this.context = context;
        this.damage = damage;
        path = context.directory().resolve(name);
        temporary = JournalDirectory.temporaryOf(path);
        staleMarker = path.resolveSibling(name + STALE_SUFFIX);
        isStale = Files.isRegularFile(staleMarker, LinkOption.NOFOLLOW_LINKS);
    }

    boolean exists()
    {
        return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
    }

    /**
     * Decodes the file. Returns false if it does not exist, or if it is damaged, in which case it is set aside.
     *
     * @param consequence the sentence that tells an operator what follows from damage.
     */
    boolean read(final Decoder decoder, final String consequence) throws IOException
    {
        Files.deleteIfExists(temporary);
        if (!exists())
        {
            return false;
        }

        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            verify(channel);
            final DataInputStream in = new DataInputStream(
                new BufferedInputStream(Channels.newInputStream(channel.position(0)), BLOCK_LENGTH));
            if (in.readLong() != MAGIC || in.readInt() != VERSION)
            {
                throw new InvalidFileException("It has an unknown format.");
            }
            decoder.decode(in);
            return true;
        }
        catch (final InvalidFileException | EOFException ex)
        {
            final Path aside = path.resolveSibling(path.getFileName() + DAMAGED_SUFFIX);
            Files.move(path, aside, StandardCopyOption.REPLACE_EXISTING);
            damage.onUnusable(path, new IOException(path + " is damaged, and was renamed to " + aside.getFileName() +
                ". " + (ex instanceof EOFException ? "It is truncated." : ex.getMessage()) + " " + consequence));
            return false;
        }
    }

    private void verify(final FileChannel channel) throws IOException
    {
        final InputStream in = Channels.newInputStream(channel);
        final byte[] block = new byte[BLOCK_LENGTH];
        crc.reset();
        for (long remaining = Math.max(HEADER_LENGTH, channel.size() - Integer.BYTES); remaining > 0;)
        {
            final int count = in.read(block, 0, (int)Math.min(remaining, block.length));
            if (count < 0)
            {
                throw new EOFException();
            }
            crc.update(block, 0, count);
            remaining -= count;
        }
        if (new DataInputStream(in).readInt() != (int)crc.getValue())
        {
            throw new InvalidFileException("Its checksum is wrong.");
        }
    }

    /** Schedules new contents for {@link #flush()}, in place of any that have not been written yet. */
    void offer(final byte[] contents)
    {
        offered.set(contents);
    }

    boolean isFlushed()
    {
        return offered.get() == null;
    }

    /** Writes the offered contents, and returns false if there are none. They remain offered after a failure. */
    boolean flush() throws IOException
    {
        final byte[] contents = offered.get();
        if (contents != null)
        {
            replace(contents);
            offered.compareAndSet(contents, null);
        }
        return contents != null;
    }

    /** Returns true if an earlier process has closed without being able to replace the current contents. */
    boolean isStale()
    {
        return isStale;
    }

    /** Records that the offered contents will never be written. The marker is empty, so it fits on a full disk. */
    void markStaleIfUnflushed() throws IOException
    {
        if (!isFlushed() && !isStale && exists())
        {
            context.disk().beforeWrite(path, 0, 0);
            JournalDirectory.create(staleMarker).close();
            if (context.isForced())
            {
                JournalDirectory.force(context.disk(), context.directory());
            }
        }
    }

    void replace(final byte[] contents) throws IOException
    {
        try
        {
            begin();
            append(contents, contents.length);
            commit();
        }
        finally
        {
            abort();
        }
    }

    void begin() throws IOException
    {
        abort();
        file = JournalDirectory.create(temporary);
        crc.reset();
        append(ByteBuffer.allocate(HEADER_LENGTH).putLong(MAGIC).putInt(VERSION).array(), HEADER_LENGTH);
    }

    void append(final byte[] bytes, final int length) throws IOException
    {
        context.disk().beforeWrite(temporary, file.getFilePointer(), length);
        file.write(bytes, 0, length);
        crc.update(bytes, 0, length);
    }

    void commit() throws IOException
    {
        append(ByteBuffer.allocate(Integer.BYTES).putInt((int)crc.getValue()).array(), Integer.BYTES);
        file.close();
        JournalDirectory.commit(context, path);
        file = null;
        if (isStale)
        {
            Files.deleteIfExists(staleMarker);
            isStale = false;
        }
    }

    /** Deletes the replacement that is in progress, if any. */
    void abort()
    {
        if (file != null)
        {
            CloseHelper.quietClose(file);
            CloseHelper.quietClose(() -> Files.deleteIfExists(temporary));
            file = null;
        }
    }
}
