package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;

import io.hearsay.internal.crypto.keys.PathCheck;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.shm.DirectoryLock;
import org.agrona.SystemUtil;

import static java.nio.file.StandardOpenOption.READ;

/**
 * Locks, lists and syncs a journal directory.
 */
final class JournalDirectory
{
    static final String LOCK_NAME = "lock";

    private JournalDirectory()
    {
    }

    /** Creates the journal directory if necessary, locks it, and deletes leftover temporary files. */
    static DirectoryLock claim(final Path path) throws IOException
    {
        PathCheck.ofProcess().createDirectory(path);
        final DirectoryLock lock = DirectoryLock.tryAcquire(path, LOCK_NAME);
        if (lock == null)
        {
            throw new FileSystemException(path.toString(), null, (DirectoryLock.isHeldByThisProcess(path) ?
                "is already locked by this process" : "is locked by another process") +
                ". Each engine needs a separate journal directory.");
        }

        try
        {
            removeTemporaryFiles(path);
            return lock;
        }
        catch (final IOException | RuntimeException ex)
        {
            lock.close();
            throw ex;
        }
    }

    private static void removeTemporaryFiles(final Path path) throws IOException
    {
        for (final String suffix : new String[]{SegmentDescriptor.SEGMENT_SUFFIX, SegmentDescriptor.INDEX_SUFFIX})
        {
            for (final Path file : list(path, suffix + SegmentDescriptor.TEMPORARY_SUFFIX).values())
            {
                Files.delete(file);
            }
        }
    }

    /** Returns the journal files that have the given suffix, keyed by the start position encoded in each file name. */
    static TreeMap<Long, Path> list(final Path directory, final String suffix) throws IOException
    {
        PathCheck.ofProcess().requireDirectory(directory);
        final TreeMap<Long, Path> files = new TreeMap<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, "*" + suffix))
        {
            for (final Path file : stream)
            {
                final long first = SegmentDescriptor.firstPosition(file.getFileName().toString(), suffix);
                if (first >= 0)
                {
                    files.put(first, file);
                }
            }
        }
        catch (final DirectoryIteratorException ex)
        {
            throw ex.getCause();
        }

        return files;
    }

    /** Syncs the directory entries to disk, so that file creations and renames survive a power failure. */
    static void force(final Disk disk, final Path directory) throws IOException
    {
        if (SystemUtil.isLinux() || SystemUtil.isMac())
        {
            try (FileChannel channel = FileChannel.open(directory, READ))
            {
                disk.force(directory, channel, true);
            }
        }
    }
}
