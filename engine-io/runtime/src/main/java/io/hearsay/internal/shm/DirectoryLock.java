package io.hearsay.internal.shm;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exclusive ownership of a directory, enforced by a file lock that the kernel releases when the process exits.
 * <p>
 * POSIX also releases the lock when the process closes any descriptor of the lock file. A second, failed attempt to
 * lock the directory from the same process would therefore unlock it. To prevent that, this class remembers which
 * directories the process has locked, and does not open their lock files again.
 */
public final class DirectoryLock implements AutoCloseable
{
    /**
     * Maps the file key (inode) of each directory locked by this process to the directory's path. The file system may
     * give a deleted directory's key to a new directory, so an entry counts only while its path still exists.
     */
    private static final Map<Object, Path> HELD = new ConcurrentHashMap<>();

    private final Path directory;
    private final Path file;
    private final Object key;
    private final FileChannel channel;

    private DirectoryLock(final Path directory, final Path file, final Object key, final FileChannel channel)
    {
        this.directory = directory;
        this.file = file;
        this.key = key;
        this.channel = channel;
    }

    /** Acquires the lock without blocking. Returns null if this or another process already holds it. */
    public static DirectoryLock tryAcquire(final Path directory, final String fileName) throws IOException
    {
        final Object key = key(directory);
        final Path path = directory.toRealPath();
        final Path held = HELD.putIfAbsent(key, path);
        if (held != null && (Files.exists(held) || !HELD.replace(key, held, path)))
        {
            return null;
        }

        DirectoryLock lock = null;
        boolean isAcquired = false;
        try
        {
            final Path file = directory.resolve(fileName);
            lock = new DirectoryLock(path, file, key, FileChannel.open(
                file, Set.of(READ, WRITE, CREATE, NOFOLLOW_LINKS), MappedFiles.ownerOnly(file, "rw-------")));
            isAcquired = lock.channel.tryLock() != null;
            return isAcquired ? lock : null;
        }
        finally
        {
            if (lock == null)
            {
                HELD.remove(key, path);
            }
            else if (!isAcquired)
            {
                lock.close();
            }
        }
    }

    /** Returns a key that identifies the directory regardless of the path used to reach it. */
    private static Object key(final Path directory) throws IOException
    {
        final Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        return key == null ? directory.toRealPath() : key;
    }

    public static boolean isHeldByThisProcess(final Path directory) throws IOException
    {
        return HELD.containsKey(key(directory));
    }

    /**
     * Returns true if the lock file's path still refers to the locked file. The previous owner may have deleted the
     * file after this process opened it but before the lock was acquired.
     */
    boolean isLinked() throws IOException
    {
        // Verify that the path still refers to the locked file: give the locked file a pseudorandom length, and check
        // that the path reports that length. Opening the path again would be unsafe, because closing any descriptor of
        // a file releases the process's POSIX lock on the file.
        final long mark = 1 + (System.nanoTime() + ProcessHandle.current().pid() * 7_919 & 0xF_FFFF);
        channel.write(ByteBuffer.allocate(1), mark - 1);
        final boolean isLinked = Files.size(file) == mark;
        channel.truncate(0);
        return isLinked;
    }

    @Override
    public void close() throws IOException
    {
        try
        {
            channel.close();
        }
        finally
        {
            // Remove the directory from this process's set of locked directories, even if a thread interrupt has
            // already closed the lock file.
            HELD.remove(key, directory);
        }
    }
}
