package io.hearsay.internal.platform;

import java.io.File;
import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Arrays;
import java.util.UUID;

import org.agrona.IoUtil;

/** The file operations that differ between operating systems. */
public final class PlatformFiles
{
    private static final String DELETED_SUFFIX = ".hearsay-deleted";

    private PlatformFiles()
    {
    }

    /** Returns true if the file system of a path has Unix owners and permissions. */
    public static boolean isUnix(final Path path)
    {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /** Returns the time at which a file or its attributes last changed, or null if the system does not record it. */
    public static Object changeTime(final Path file) throws IOException
    {
        return isUnix(file) ? Files.getAttribute(file, "unix:ctime") : null;
    }

    /** Returns a key that distinguishes a file from its replacement, or null on Windows. Links are not followed. */
    public static Object key(final Path file) throws IOException
    {
        return Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS).fileKey();
    }

    /**
     * Frees the name of a file that a process may still map, if the file exists. Windows refuses or defers the deletion
     * of such a file, but can rename it. The renamed file then remains until {@link #purge} succeeds.
     */
    public static void unlink(final Path file) throws IOException
    {
        if (Platform.hasPosixFiles() || !Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        {
            Files.deleteIfExists(file);
            return;
        }

        try
        {
            final Path renamed = file.resolveSibling(UUID.randomUUID() + DELETED_SUFFIX);
            Files.move(file, renamed, StandardCopyOption.ATOMIC_MOVE).toFile().delete();
        }
        catch (final NoSuchFileException ignore)
        {
            // Another process has deleted the file first.
        }
    }

    /** Unmaps a file, and completes the deletions that the mapping has delayed, including that of its directory. */
    public static void unmap(final MappedByteBuffer mapped, final Path file)
    {
        final Path directory = Platform.hasPosixFiles() ? null : file.getParent();
        final boolean isDelayed = directory != null && hasUnlinkedFiles(directory);
        IoUtil.unmap(mapped);
        if (isDelayed)
        {
            purge(directory);
            // A running engine has a lock file. The check protects a link, which could be deleted at any time.
            if (Arrays.equals(directory.toFile().list(), new String[0]))
            {
                directory.toFile().delete();
            }
        }
    }

    /** Returns true if a deletion may have failed only because the file is open. That error has no subclass. */
    public static boolean mayBeInUse(final IOException error)
    {
        return !Platform.hasPosixFiles() && error.getClass() == FileSystemException.class;
    }

    /** Deletes the {@linkplain #unlink unlinked} files of a directory that are no longer mapped. */
    public static void purge(final Path directory)
    {
        for (final File file : unlinkedFiles(directory))
        {
            file.delete();
        }
    }

    /** Returns true if {@link #purge} has work to do. */
    public static boolean hasUnlinkedFiles(final Path directory)
    {
        return unlinkedFiles(directory).length > 0;
    }

    private static File[] unlinkedFiles(final Path directory)
    {
        final File[] files = Platform.hasPosixFiles() ?
            null : directory.toFile().listFiles((parent, name) -> name.endsWith(DELETED_SUFFIX));
        return files == null ? new File[0] : files;
    }
}
