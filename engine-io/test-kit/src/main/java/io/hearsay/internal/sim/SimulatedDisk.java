package io.hearsay.internal.sim;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

import io.hearsay.internal.host.Disk;
import io.hearsay.internal.shm.MappedFiles;
import io.hearsay.internal.simnet.SimulatedNetwork;

/**
 * A storage device for one journal directory, which outlives the processes that {@linkplain SimulatedHost#mount mount}
 * it. The files are real, and stand for the page cache. Their contents become durable when a process syncs them, and
 * when the kernel writes them back, which it does every {@link #WRITEBACK_INTERVAL} after the creation of the disk.
 */
public final class SimulatedDisk
{
    /** The interval at which all unsynced changes become durable, as with the default settings of Linux. */
    public static final Duration WRITEBACK_INTERVAL = Duration.ofSeconds(30);

    /**
     * The length of journal segments in a simulation. Short segments make a start cheap, and let a short scenario reach
     * the end of a segment.
     */
    public static final int SEGMENT_LENGTH = 1024 * 1024;

    /** The device for all other directories. It has no faults, so it needs neither syncs nor preallocation. */
    static final Disk FAULTLESS = new Disk()
    {
        @Override
        public int segmentLength()
        {
            return SEGMENT_LENGTH;
        }

        @Override
        public boolean needsPreallocation()
        {
            return false;
        }

        @Override
        public void force(final Path path, final FileChannel channel, final boolean hasMetadata)
        {
        }

        @Override
        public long usableSpace(final Path path)
        {
            return Long.MAX_VALUE;
        }
    };

    private final SimulatedNetwork network;
    private final Path directory;
    private final DurableFiles files;
    private Mount mount;
    private long fullUntilNs;
    private long hungUntilNs;
    private long remainingOperations = Long.MAX_VALUE;
    private boolean isDirty;

    SimulatedDisk(final SimulatedNetwork network, final Path root)
    {
        this.network = network;
        directory = root.resolve("files");
        try
        {
            Files.createDirectory(root, MappedFiles.ownerOnly(root, "rwx------"));
            Files.createDirectory(directory, MappedFiles.ownerOnly(root, "rwx------"));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        files = new DurableFiles(directory, root);
        network.schedule(WRITEBACK_INTERVAL.toNanos(), this::writeBack);
    }

    /** Returns the directory to use as the <code>journal</code> option. */
    public Path directory()
    {
        return directory;
    }

    /** Makes every allocation of space fail for a time. Space that was allocated earlier can still be written. */
    public void fill(final Duration duration)
    {
        fullUntilNs = Math.max(fullUntilNs, network.nowNs() + duration.toNanos());
    }

    /**
     * Makes the device unresponsive for a time. A write or sync system call blocks the calling thread, which may be the
     * thread that starts a node. Reads come from the page cache.
     */
    public void hang(final Duration duration)
    {
        hungUntilNs = Math.max(hungUntilNs, network.nowNs() + duration.toNanos());
    }

    /** Makes the device hang for good at the write or sync that follows a number of others. */
    public void hangAfter(final int operationCount)
    {
        remainingOperations = operationCount;
    }

    /** Returns true while the device does not respond. */
    public boolean isHung()
    {
        return network.nowNs() < hungUntilNs || remainingOperations < 0;
    }

    /**
     * Discards the file contents, creations, renames and deletions that are not durable.
     *
     * @throws IllegalStateException if a node is using this disk.
     */
    public void losePower()
    {
        requireUnused();
        remainingOperations = Long.MAX_VALUE;
        try
        {
            files.revert();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    Mount mount(final SimulatedHost host)
    {
        requireUnused();
        mount = new Mount(host);
        return mount;
    }

    void close()
    {
        files.close();
    }

    private void requireUnused()
    {
        if (mount != null && mount.host.isBound())
        {
            throw new IllegalStateException(
                "The node at " + mount.host.address() + " is using " + directory + ". Kill or close it first.");
        }
    }

    private void writeBack()
    {
        network.schedule(WRITEBACK_INTERVAL.toNanos(), this::writeBack);
        if (isDirty && !isHung())
        {
            isDirty = false;
            try
            {
                files.syncAll();
            }
            catch (final IOException ex)
            {
                throw new UncheckedIOException(ex);
            }
        }
    }

    /** The view of the disk from one process. A killed process releases its files, but can no longer write them. */
    final class Mount implements Disk
    {
        private final SimulatedHost host;

        private Mount(final SimulatedHost host)
        {
            this.host = host;
        }

        boolean isDiskHung()
        {
            return isHung();
        }

        boolean contains(final Path path)
        {
            return directory.equals(path);
        }

        @Override
        public int segmentLength()
        {
            return SEGMENT_LENGTH;
        }

        @Override
        public long usableSpace(final Path path)
        {
            return Long.MAX_VALUE;
        }

        @Override
        public void awaitDevice()
        {
            while (isHung() && !host.isDead())
            {
                host.blockInCall(
                    remainingOperations < 0 ? WRITEBACK_INTERVAL.toNanos() : hungUntilNs - network.nowNs());
            }
        }

        @Override
        public void beforeWrite(final Path file, final long position, final long length) throws IOException
        {
            remainingOperations--;
            awaitDevice();
            if (host.isDead())
            {
                throw new IOException("The process was killed");
            }
            if (network.nowNs() < fullUntilNs && !files.isAllocated(file, position, length))
            {
                throw new IOException("No space left on device");
            }

            files.allocate(file, position, length);
            isDirty = true;
        }

        @Override
        public void force(final Path path, final FileChannel channel, final boolean hasMetadata) throws IOException
        {
            if (!contains(path))
            {
                sync(path, 0, channel.size());
            }
            else if (canSync())
            {
                files.syncDirectory();
            }
        }

        private void sync(final Path file, final long position, final long length) throws IOException
        {
            if (canSync())
            {
                files.sync(file, position, length);
            }
        }

        private boolean canSync()
        {
            remainingOperations--;
            awaitDevice();
            return !host.isDead();
        }
    }
}
