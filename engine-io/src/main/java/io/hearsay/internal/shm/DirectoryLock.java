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
 * Exclusive ownership of a directory, enforced by a file lock that the kernel releases when the process exits. POSIX
 * also releases the lock when the process closes any descriptor of the file, so this class tracks the locked
 * directories to avoid opening a lock file twice.
 */
public final class DirectoryLock implements AutoCloseable
{
    /**
     * The paths of the directories locked by this process, by file key (inode). The path is needed because the file
     * system may reuse the key of a deleted directory.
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
        // Reopening and closing the file would release the lock. Instead, give the file a distinctive length through
        // the channel, and check that length through the path.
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
            HELD.remove(key, directory); // This is also required if an interrupt has already closed the channel.
        }
    }
}
