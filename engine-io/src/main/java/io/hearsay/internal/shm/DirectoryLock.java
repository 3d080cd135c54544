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
 * Exclusive ownership of a directory, by the kernel's lock on a file in it, until the process dies. The lock ends when
 * any channel of its file is closed, so the process knows the directories that it holds.
 */
public final class DirectoryLock implements AutoCloseable
{
    /** Path of each directory that this process holds, by its key, which another one gets once it is deleted. */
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

    /** Acquire the lock without waiting; null if somebody holds it. */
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

    /** The same for every path that leads to the directory. */
    private static Object key(final Path directory) throws IOException
    {
        final Object key = Files.readAttributes(directory, BasicFileAttributes.class).fileKey();
        return key == null ? directory.toRealPath() : key;
    }

    public static boolean isHeldHere(final Path directory) throws IOException
    {
        return HELD.containsKey(key(directory));
    }

    /** Whether the locked file still has its name: its previous owner may have deleted it between open and lock. */
    boolean isNamed() throws IOException
    {
        // Opening the file again would release the lock, so its length tells whether name and channel are the same.
        final long mark = 1 + (System.nanoTime() + ProcessHandle.current().pid() * 7_919 & 0xF_FFFF);
        channel.write(ByteBuffer.allocate(1), mark - 1);
        final boolean isNamed = Files.size(file) == mark;
        channel.truncate(0);
        return isNamed;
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
            HELD.remove(key, directory); // also if an interrupt closed the channel
        }
    }
}
