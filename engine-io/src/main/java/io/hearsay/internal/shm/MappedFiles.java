package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

import io.hearsay.internal.crypto.keys.PathCheck;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Creates and opens files to be mapped: accessible by their owner only, never through a symbolic link, and with all
 * blocks allocated, so that a full file system is an exception here and not a fault on a later access to memory.
 */
public final class MappedFiles
{
    private static final int BLOCK_LENGTH = 64 * 1024;

    private MappedFiles()
    {
    }

    /** Create a file and fill it with zeros. If that fails it is deleted, and the exception names the free space. */
    static FileChannel create(final Path file, final long length) throws IOException
    {
        final FileChannel channel = FileChannel.open(
            file, Set.of(READ, WRITE, CREATE_NEW), ownerOnly(file, "rw-------"));
        try
        {
            final ByteBuffer zeros = ByteBuffer.allocateDirect(BLOCK_LENGTH);
            for (long position = 0; position < length;)
            {
                zeros.clear().limit((int)Math.min(BLOCK_LENGTH, length - position));
                position += channel.write(zeros, position);
            }

            return channel;
        }
        catch (final IOException ex)
        {
            channel.close();
            Files.deleteIfExists(file);
            final long free = file.toAbsolutePath().getParent().toFile().getUsableSpace();
            throw new FileSystemException(file.toString(), null, "needs " + length + " bytes, " + free +
                " are free there: " + ex.getMessage() + ": enlarge the file system or choose another directory");
        }
    }

    /** Open a file for reading and writing, if nobody else can change it. Its directory must have been checked. */
    static FileChannel open(final Path file) throws IOException
    {
        JvmFlags.require();
        requireOwn(file);
        return FileChannel.open(file, READ, WRITE, NOFOLLOW_LINKS);
    }

    /** Open a file for reading, if nobody else can change it. Its directory must have been checked. */
    public static FileChannel openReadOnly(final Path file) throws IOException
    {
        requireOwn(file);
        return FileChannel.open(file, READ, NOFOLLOW_LINKS);
    }

    /** Open a file for reading, whoever can change it. */
    static FileChannel openForeign(final Path file) throws IOException
    {
        JvmFlags.require();
        requireRegular(file);
        return FileChannel.open(file, READ, NOFOLLOW_LINKS);
    }

    /** Check the start of a mapped file: its magic, and its layout version behind that. */
    static void requireLayout(
        final Path path, final String kind, final UnsafeBuffer header, final long magic, final int version)
        throws InvalidFileException
    {
        if (header.getLongVolatile(0) != magic)
        {
            throw new InvalidFileException(path + " is no " + kind);
        }
        if (header.getInt(Long.BYTES) != version)
        {
            throw new InvalidFileException(path + " has layout version " + header.getInt(Long.BYTES) +
                ", this program understands " + version);
        }
    }

    private static void requireOwn(final Path file) throws IOException
    {
        requireRegular(file);
        try
        {
            PathCheck.ofProcess().requireFile(file);
        }
        catch (final NoSuchFileException ex)
        {
            throw ex;
        }
        catch (final FileSystemException ex)
        {
            throw new InvalidFileException(FileFailure.describe(ex));
        }
    }

    private static void requireRegular(final Path file) throws IOException
    {
        if (Files.notExists(file, NOFOLLOW_LINKS))
        {
            throw new NoSuchFileException(file.toString(), null, "there is no such file");
        }
        if (Files.exists(file, NOFOLLOW_LINKS) && !Files.isRegularFile(file, NOFOLLOW_LINKS))
        {
            throw new InvalidFileException(file + " is no regular file");
        }
    }

    /** Attributes that restrict a new file to its owner, as <code>ls -l</code> writes them, where they exist. */
    public static FileAttribute<?>[] ownerOnly(final Path path, final String permissions)
    {
        return PathCheck.ownerOnly(path, permissions);
    }
}
