package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

import io.hearsay.internal.crypto.keys.PathCheck;
import io.hearsay.internal.host.Disk;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.SPARSE;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Creates and opens files for memory mapping. New files are accessible only to their owner, and symbolic links are not
 * followed. All blocks are preallocated, so a full file system causes an exception at creation instead of a SIGBUS on a
 * later memory access.
 */
public final class MappedFiles
{
    private static final int BLOCK_LENGTH = 64 * 1024;

    private MappedFiles()
    {
    }

    /**
     * Creates a zero-filled file. If writing fails, deletes the file and throws an exception that reports the required
     * and the available disk space.
     */
    static FileChannel create(final Disk disk, final Path file, final long length) throws IOException
    {
        return create(disk, file, length, length);
    }

    /** Works like {@link #create(Disk, Path, long)}, but leaves a hole after the given length. */
    static FileChannel create(final Disk disk, final Path file, final long length, final long fileLength)
        throws IOException
    {
        final ByteBuffer zeros = DirectMemory.allocate(BLOCK_LENGTH);
        final FileChannel channel = FileChannel.open(
            file, Set.of(READ, WRITE, CREATE_NEW, SPARSE), ownerOnly(file, "rw-------"));
        try
        {
            final long allocatedLength = disk.needsPreallocation() ? length : 0;
            disk.beforeWrite(file, 0, allocatedLength);
            for (long position = 0; position < allocatedLength;)
            {
                zeros.clear().limit((int)Math.min(BLOCK_LENGTH, length - position));
                position += channel.write(zeros, position);
            }
            channel.write(zeros.clear().limit(fileLength > allocatedLength ? 1 : 0), Math.max(0, fileLength - 1));

            return channel;
        }
        catch (final IOException ex)
        {
            channel.close();
            Files.deleteIfExists(file);
            final long free = file.toAbsolutePath().getParent().toFile().getUsableSpace();
            throw new FileSystemException(file.toString(), null, "needs " + length + " bytes, and " + free +
                " are available: " + ex.getMessage() + ". Enlarge the file system or choose another directory.");
        }
    }

    /**
     * Opens a file for reading and writing, provided that other users cannot modify it. The caller must have checked
     * the permissions of its directory.
     */
    static FileChannel open(final Path file) throws IOException
    {
        JvmFlags.require();
        requireSafePermissions(file);
        return FileChannel.open(file, READ, WRITE, NOFOLLOW_LINKS);
    }

    /**
     * Opens a file for reading, provided that other users cannot modify it. The caller must have checked the
     * permissions of its directory.
     */
    public static FileChannel openReadOnly(final Path file) throws IOException
    {
        requireSafePermissions(file);
        return FileChannel.open(file, READ, NOFOLLOW_LINKS);
    }

    /** Opens a file for reading without checking its owner or permissions. */
    static FileChannel openUntrusted(final Path file) throws IOException
    {
        JvmFlags.require();
        requireRegular(file);
        return FileChannel.open(file, READ, NOFOLLOW_LINKS);
    }

    /** Validates the magic number and the layout version at the start of a mapped file. */
    static void requireLayout(
        final Path path, final String kind, final UnsafeBuffer header, final long magic, final int version)
        throws InvalidFileException
    {
        if (header.getLongVolatile(0) != magic)
        {
            throw new InvalidFileException(path + " is not a valid " + kind + ".");
        }
        if (header.getInt(Long.BYTES) != version)
        {
            throw new InvalidFileException(path + " has layout version " + header.getInt(Long.BYTES) +
                ", but only version " + version + " is supported. Use the Hearsay release that created the file.");
        }
    }

    private static void requireSafePermissions(final Path file) throws IOException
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

    /** Queries the file only once, because a starting or closing engine can delete it at any moment. */
    private static void requireRegular(final Path file) throws IOException
    {
        try
        {
            if (!Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS).isRegularFile())
            {
                throw new InvalidFileException(file + " is not a regular file.");
            }
        }
        catch (final NoSuchFileException ex)
        {
            throw new NoSuchFileException(file.toString(), null, "No such file");
        }
    }

    /**
     * Returns the attributes for creating a file with POSIX permissions such as <code>rw-------</code>. The result is
     * empty if the file system does not support POSIX permissions.
     */
    public static FileAttribute<?>[] ownerOnly(final Path path, final String permissions)
    {
        return PathCheck.ownerOnly(path, permissions);
    }
}
