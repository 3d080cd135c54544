package io.hearsay.internal.sim;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import io.hearsay.internal.shm.MappedFiles;
import org.agrona.CloseHelper;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * Keeps a copy of the state of a directory that would survive a power failure. As in POSIX, syncing a file does not
 * sync its name, and syncing the directory does not sync the contents of its files. A file whose name is durable, but
 * which was never synced, is therefore empty after a power failure. Subdirectories are always durable.
 */
final class DurableFiles implements AutoCloseable
{
    private static final int PAGE_LENGTH = 4_096;

    private final Path directory;
    private final Path copyDirectory;
    private final Map<Object, Inode> inodeByKey = new HashMap<>();
    private Map<Path, Inode> durableEntries = Map.of();
    private int copyCount;

    /** A file, regardless of its name. Only its allocated pages are copied, because a table file is sparse. */
    private static final class Inode implements AutoCloseable
    {
        /** Stays open after the file is deleted, so that the file system cannot reuse the file's key. */
        private final FileChannel live;
        private final FileChannel copy;
        private final BitSet allocatedPages = new BitSet();
        private final BitSet durablePages = new BitSet();
        private long durableLength;

        Inode(final Path file, final Path copyFile) throws IOException
        {
            live = FileChannel.open(file, READ);
            copy = FileChannel.open(copyFile, READ, WRITE, CREATE_NEW, DELETE_ON_CLOSE);
        }

        void sync(final long position, final long length) throws IOException
        {
            final BitSet pages = pages(position, length);
            pages.and(allocatedPages);
            copyPages(live, copy, pages);
            durablePages.or(pages);
            durableLength = live.size();
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(live, copy);
        }
    }

    DurableFiles(final Path directory, final Path copyDirectory)
    {
        this.directory = directory;
        this.copyDirectory = copyDirectory;
    }

    boolean isAllocated(final Path file, final long position, final long length) throws IOException
    {
        final BitSet pages = pages(position, length);
        pages.andNot(inode(file).allocatedPages);
        return pages.isEmpty();
    }

    void allocate(final Path file, final long position, final long length) throws IOException
    {
        inode(file).allocatedPages.or(pages(position, length));
    }

    /** Makes a file's length and the pages that overlap a range durable. */
    void sync(final Path file, final long position, final long length) throws IOException
    {
        inode(file).sync(position, length);
    }

    void syncDirectory() throws IOException
    {
        durableEntries = new HashMap<>();
        for (final Path file : list())
        {
            durableEntries.put(file, inode(file));
        }

        final Set<Inode> linked = Set.copyOf(durableEntries.values());
        inodeByKey.values().stream().filter(inode -> !linked.contains(inode)).forEach(Inode::close);
        inodeByKey.values().retainAll(linked);
    }

    void syncAll() throws IOException
    {
        syncDirectory();
        for (final Inode inode : durableEntries.values())
        {
            inode.sync(0, inode.live.size());
        }
    }

    /** Replaces the contents of the directory with the durable state. */
    void revert() throws IOException
    {
        for (final Path file : list())
        {
            Files.delete(file);
        }
        for (final Map.Entry<Path, Inode> entry : durableEntries.entrySet())
        {
            final Inode old = entry.getValue();
            try (FileChannel channel = FileChannel.open(
                entry.getKey(), Set.of(WRITE, CREATE_NEW), MappedFiles.ownerOnly(directory, "rw-------")))
            {
                if (old.durableLength > 0)
                {
                    channel.write(ByteBuffer.allocate(1), old.durableLength - 1);
                    copyPages(old.copy, channel, old.durablePages);
                }
            }
            inode(entry.getKey()).allocatedPages.or(old.durableLength > 0 ? old.allocatedPages : new BitSet());
        }
        syncAll();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(inodeByKey.values());
    }

    private List<Path> list() throws IOException
    {
        try (Stream<Path> files = Files.list(directory))
        {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private Inode inode(final Path file) throws IOException
    {
        final Object key = Files.readAttributes(file, BasicFileAttributes.class).fileKey();
        if (key == null)
        {
            throw new UnsupportedOperationException("A simulated disk needs a file system with inodes: " + file);
        }
        if (!inodeByKey.containsKey(key))
        {
            inodeByKey.put(key, new Inode(file, copyDirectory.resolve("durable-" + copyCount++)));
        }
        return inodeByKey.get(key);
    }

    private static BitSet pages(final long position, final long length)
    {
        final BitSet pages = new BitSet();
        pages.set((int)(position / PAGE_LENGTH), (int)((position + length + PAGE_LENGTH - 1) / PAGE_LENGTH));
        return pages;
    }

    private static void copyPages(final FileChannel from, final FileChannel to, final BitSet pages) throws IOException
    {
        for (int first = pages.nextSetBit(0); first >= 0; first = pages.nextSetBit(pages.nextClearBit(first)))
        {
            final long end = Math.min(from.size(), (long)pages.nextClearBit(first) * PAGE_LENGTH);
            long position = (long)first * PAGE_LENGTH;
            while (position < end)
            {
                position += from.transferTo(position, end - position, to.position(position));
            }
        }
    }
}
