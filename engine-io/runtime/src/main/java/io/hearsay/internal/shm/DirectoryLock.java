package io.hearsay.internal.shm;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;

import io.hearsay.internal.platform.Platform;
import io.hearsay.internal.platform.ProcessIdentity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Exclusive ownership of a directory, which ends when the owner closes it or the owner's process exits.
 * <p>
 * A file lock alone is insufficient, because POSIX releases it when the process closes any descriptor of the file.
 * The invariant is that an owner has completed these steps in order, and undoes them only in {@link #close()}:
 * <ol>
 * <li>It has registered the directory in the system properties, which all class loaders share. No other copy of this
 * class in the JVM then opens the lock file.</li>
 * <li>It has locked the lock file. This selects one of several concurrent processes, in any container.</li>
 * <li>It has created an empty marker file, and has afterward found no other valid marker. This excludes other
 * processes even if the application releases the file lock, for example by copying the directory. The marker's name is
 * derived from the {@link ProcessIdentity} and the directory's inode, so it is invalid after the process has exited,
 * and in a copy of the directory. Windows needs no marker, because its locks belong to a handle.</li>
 * </ol>
 * Two limits remain. First, only the file lock excludes a process that cannot inspect the owner (from another PID
 * namespace or host), or any process if the disk was too full for the marker. If the application opens the lock
 * file, that protection lapses until the owner's next periodic {@link #renew()}. Second, a marker that outlives
 * {@code close()}, because its directory was renamed or was restored in place, excludes other processes until the
 * former owner exits or the marker is deleted.
 * <p>
 * The names of the property and the marker are shared with other versions of this class, and must not change.
 */
public final class DirectoryLock implements AutoCloseable
{
    /**
     * This prefix resembles neither an option, which would be validated, nor a package, which shading would rename. The
     * process ID invalidates properties that an application passes to a child JVM.
     */
    private static final String PROPERTY_PREFIX = "locked-by-hearsay:" + ProcessHandle.current().pid() + ":";

    private final Properties registry = System.getProperties();
    private final Path directory;
    private final Path file;
    private final String key;
    private final String property;
    /** The locks on two bytes, so that one stays locked while the other is renewed. */
    private final FileLock[] locks = new FileLock[2];
    private FileChannel channel;
    private Path marker;
    private boolean isClosed;

    private DirectoryLock(final Path directory, final String fileName) throws IOException
    {
        this.directory = directory;
        file = directory.resolve(fileName);
        key = key(directory);
        property = PROPERTY_PREFIX + key;
    }

    /** Acquires the lock without blocking. Returns null if this or another process already holds it. */
    public static DirectoryLock tryAcquire(final Path directory, final String fileName) throws IOException
    {
        final DirectoryLock lock = new DirectoryLock(directory.toRealPath(), fileName);
        if (!lock.tryRegister())
        {
            return null;
        }

        boolean isAcquired = false;
        try
        {
            isAcquired = lock.tryLockFile() && (Platform.hasLocksPerHandle() || lock.tryMark());
            return isAcquired ? lock : null;
        }
        finally
        {
            if (!isAcquired)
            {
                lock.close();
            }
        }
    }

    private boolean tryRegister()
    {
        // The file system may give a deleted directory's key to a new directory, so an entry counts only while its
        // path still exists.
        final String path = directory.toString();
        final Object held = registry.putIfAbsent(property, path);
        return held == null || !Files.exists(Path.of(held.toString())) && registry.replace(property, held, path);
    }

    private boolean tryLockFile() throws IOException
    {
        channel = FileChannel.open(
            file, Set.of(READ, WRITE, CREATE, NOFOLLOW_LINKS), MappedFiles.ownerOnly(file, "rw-------"));
        if (!key.equals(key(directory)))
        {
            throw new NoSuchFileException(directory.toString(), null, "was replaced while being locked. Try again.");
        }

        try
        {
            return tryLockByte(0) && tryLockByte(1);
        }
        catch (final OverlappingFileLockException ignore)
        {
            return false; // The owner is in this JVM, but its directory was renamed or the properties were replaced.
        }
    }

    private boolean tryLockByte(final int index) throws IOException
    {
        if (locks[index] != null)
        {
            locks[index].release();
        }
        locks[index] = channel.tryLock(index, 1, false);
        return locks[index] != null;
    }

    /** Restores the file lock in case the application has released it. Thread-safe; performs I/O. */
    public synchronized void renew()
    {
        try
        {
            if (!isClosed && tryLockByte(0))
            {
                tryLockByte(1);
            }
        }
        catch (final IOException | OverlappingFileLockException ignore)
        {
            // The marker still applies, and the next renewal tries again.
        }
    }

    private boolean tryMark() throws IOException
    {
        marker = markerOf(ProcessIdentity.currentPid());
        if (!tryRemoveOtherMarkers())
        {
            return false; // Create no transient file in a directory that its owner may be copying.
        }

        if (marker != null)
        {
            try
            {
                Files.createFile(marker, MappedFiles.ownerOnly(marker, "rw-------"));
            }
            catch (final FileSystemException ignore)
            {
                // Either the marker was restored from a backup, or the disk is full, which must not prevent a start.
            }
        }
        return tryRemoveOtherMarkers();
    }

    /** Deletes invalid markers. Returns false if another process has a valid marker. */
    private boolean tryRemoveOtherMarkers() throws IOException
    {
        final Pattern pattern = Pattern.compile(Pattern.quote(file.getFileName().toString()) + "-(\\d{1,9})-\\d+");
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory))
        {
            for (final Path entry : entries)
            {
                final Matcher name = pattern.matcher(entry.getFileName().toString());
                if (name.matches() && !entry.equals(marker))
                {
                    if (entry.equals(markerOf(Long.parseLong(name.group(1)))))
                    {
                        return false;
                    }
                    entry.toFile().delete(); // An invalid marker is harmless if it cannot be deleted.
                }
            }
            return true;
        }
        catch (final DirectoryIteratorException ex)
        {
            throw ex.getCause();
        }
    }

    /** Returns the only valid marker path for a process ID, or null if no running process is known by that ID. */
    private Path markerOf(final long pid) throws IOException
    {
        final String identity = ProcessIdentity.of(pid);
        if (identity == null)
        {
            return null;
        }

        final CRC32 checksum = new CRC32();
        checksum.update((identity + key).getBytes(UTF_8));
        return directory.resolve(file.getFileName() + "-" + pid + "-" + checksum.getValue());
    }

    /** Returns a key that identifies the directory regardless of the path used to reach it. */
    private static String key(final Path directory) throws IOException
    {
        final Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        return (key == null ? directory.toRealPath() : key).toString();
    }

    public static boolean isHeldByThisProcess(final Path directory) throws IOException
    {
        return System.getProperties().containsKey(PROPERTY_PREFIX + key(directory));
    }

    /**
     * Returns true if the lock file's path still refers to the locked file. The previous owner may have deleted the
     * file after this process opened it but before the lock was acquired.
     */
    boolean isLinked() throws IOException
    {
        final ByteBuffer start = ByteBuffer.allocate(Long.BYTES);
        channel.read(start, 0);
        if (start.getLong(0) != 0)
        {
            throw FileSignature.conflict(file); // A lock file contains only zeros, and is truncated below.
        }

        // Verify that the path still refers to the locked file: give the locked file a pseudorandom length, and check
        // that the path reports that length. Opening the path again would be unsafe, because closing any descriptor of
        // a file releases the process's POSIX lock on the file.
        final long mark = 1 + (System.nanoTime() + ProcessHandle.current().pid() * 7_919 & 0xF_FFFF);
        channel.map(FileChannel.MapMode.READ_WRITE, mark, 0); // Unlike a write, this needs no free space.
        final boolean isLinked = Files.size(file) == mark;
        channel.truncate(0);
        return isLinked;
    }

    /** Releases the directory. Idempotent and thread-safe. */
    @Override
    public synchronized void close() throws IOException
    {
        if (isClosed)
        {
            return; // The marker and the property may already belong to the next owner in this process.
        }

        isClosed = true;
        try
        {
            if (marker != null)
            {
                marker.toFile().delete();
            }
            if (channel != null)
            {
                channel.close();
            }
        }
        finally
        {
            // Test frameworks replace the system properties with a copy, and later restore the original.
            final Properties current = System.getProperties();
            registry.remove(property, directory.toString());
            if (current != registry)
            {
                current.remove(property, directory.toString());
            }
        }
    }
}
