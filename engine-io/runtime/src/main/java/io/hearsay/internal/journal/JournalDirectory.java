package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

import io.hearsay.internal.crypto.keys.PathCheck;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.shm.DirectoryLock;
import io.hearsay.internal.shm.FileSignature;
import io.hearsay.internal.shm.MappedFiles;

import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Locks, lists and syncs a journal directory.
 */
final class JournalDirectory
{
    static final String LOCK_NAME = "lock";

    private static final List<String> STATE_FILE_NAMES = List.of(
        RememberedMembers.FILE_NAME, StoredOffers.FILE_NAME, StoredPosition.FILE_NAME, TableCheckpoints.FILE_NAME);

    /** The mode for opening a file to sync it. Linux and macOS allow fsync on a read-only descriptor. */
    private static final OpenOption SYNC_MODE = Platform.hasPosixFiles() ? READ : WRITE;

    private JournalDirectory()
    {
    }

    /**
     * Creates the journal directory if necessary, locks it, records its cluster, and deletes leftover temporary files.
     * The directory of another cluster or with an unknown format is refused before any file changes.
     */
    static DirectoryLock claim(final JournalContext context) throws IOException
    {
        final Path path = context.directory();
        createDirectory(context.disk(), path);
        verify(context);
        requireNoForeignFiles(path);
        final DirectoryLock lock = DirectoryLock.tryAcquire(path, LOCK_NAME);
        if (lock == null)
        {
            throw new FileSystemException(path.toString(), null, (DirectoryLock.isHeldByThisProcess(path) ?
                "is already locked by this process" : "is locked by another process") +
                ". After a restart, wait until the previous node has stopped. Other nodes need separate directories.");
        }

        try
        {
            // Another node may have used the directory before this node acquired the lock.
            final boolean hasClusterMarker = verify(context);
            if (!hasClusterMarker)
            {
                ClusterMarker.create(path, context.cluster());
            }
            if (TrustMarkers.record(context) || !hasClusterMarker)
            {
                force(context.disk(), path); // No journal data may outlive the markers, whatever the sync policy.
            }
            removeTemporaryFiles(path);
            return lock;
        }
        catch (final IOException | RuntimeException ex)
        {
            lock.close();
            throw ex;
        }
    }

    /** Syncs the names of new directories, without which a power failure could remove the whole journal. */
    private static void createDirectory(final Disk disk, final Path path) throws IOException
    {
        final List<Path> parents = new ArrayList<>();
        for (Path child = path.toAbsolutePath(); child.getParent() != null && Files.notExists(child);)
        {
            child = child.getParent();
            parents.add(child);
        }
        PathCheck.ofProcess().createDirectory(path);
        for (final Path parent : parents)
        {
            if (Files.isReadable(parent))
            {
                force(disk, parent);
            }
        }
    }

    /** Checks that a node may use its directory, and returns true if the directory has a cluster marker. */
    private static boolean verify(final JournalContext context) throws IOException
    {
        FormatVersions.verify(context.directory());
        final boolean hasClusterMarker = ClusterMarker.verify(context.directory(), context.cluster());
        TrustMarkers.verify(context, hasClusterMarker);
        return hasClusterMarker;
    }

    /** Protects the files that recovery would delete. Only a directory with a lock file can have incomplete files. */
    private static void requireNoForeignFiles(final Path path) throws IOException
    {
        for (final String name : STATE_FILE_NAMES)
        {
            final Path file = temporaryOf(path.resolve(name));
            if (Files.notExists(path.resolve(LOCK_NAME)) && !FileSignature.of(file).isDisposable())
            {
                throw FileSignature.conflict(file);
            }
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
        final TreeMap<Long, Path> files = new TreeMap<>();
        for (final String name : names(directory))
        {
            final long first = SegmentDescriptor.firstPosition(name, suffix);
            if (first >= 0)
            {
                files.put(first, directory.resolve(name));
            }
        }

        return files;
    }

    static List<String> names(final Path directory) throws IOException
    {
        PathCheck.ofProcess().requireDirectory(directory);
        final List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory))
        {
            stream.forEach(file -> names.add(file.getFileName().toString()));
        }
        catch (final DirectoryIteratorException ex)
        {
            throw ex.getCause();
        }

        return names;
    }

    /** Returns true if a node restores messages or state from the file with the given name. */
    static boolean isDataFile(final String name)
    {
        return STATE_FILE_NAMES.contains(name) ||
            SegmentDescriptor.firstPosition(name, SegmentDescriptor.SEGMENT_SUFFIX) >= 0 ||
            SegmentDescriptor.firstPosition(name, SegmentDescriptor.INDEX_SUFFIX) >= 0;
    }

    /** Syncs a file through a channel of its own, which an interrupt may close without harm. */
    static void forceFile(final Disk disk, final Path path) throws IOException
    {
        try (FileChannel channel = FileChannel.open(path, SYNC_MODE, LinkOption.NOFOLLOW_LINKS))
        {
            disk.force(path, channel, false);
        }
        catch (final IOException ex)
        {
            if (Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS))
            {
                throw ex;
            }
            // The file was deleted or replaced, so there is nothing to sync.
        }
    }

    /** Creates an empty file that only its owner can access, in place of any file of that name. */
    static RandomAccessFile create(final Path path) throws IOException
    {
        Files.deleteIfExists(path);
        Files.createFile(path, MappedFiles.ownerOnly(path, "rw-------"));
        return new RandomAccessFile(path.toFile(), "rw");
    }

    static Path temporaryOf(final Path path)
    {
        return path.resolveSibling(path.getFileName() + SegmentDescriptor.TEMPORARY_SUFFIX);
    }

    /** Renames the {@linkplain #temporaryOf temporary file} of a path, so that a crash cannot leave a partial file. */
    static void commit(final JournalContext context, final Path path) throws IOException
    {
        if (context.isForced())
        {
            forceFile(context.disk(), temporaryOf(path));
        }
        Files.move(temporaryOf(path), path, StandardCopyOption.ATOMIC_MOVE);
        if (context.isForced())
        {
            force(context.disk(), context.directory());
        }
    }

    /** Syncs the directory entries to disk, so that file creations and renames survive a power failure. */
    static void force(final Disk disk, final Path directory) throws IOException
    {
        if (Platform.hasPosixFiles())
        {
            try (FileChannel channel = FileChannel.open(directory, READ))
            {
                disk.force(directory, channel, true);
            }
        }
    }
}
