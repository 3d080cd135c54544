package io.hearsay.internal.host;

import java.io.IOException;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.LongSupplier;

/**
 * The storage device that holds a journal or an engine directory. The files are always real. The test kit overrides the
 * default methods to simulate a device that is full, hangs or loses power.
 */
public interface Disk
{
    /** A device of the machine that this JVM runs on. */
    Disk REAL = new Disk() {};

    /** Returns the length of new journal segments in bytes. */
    default int segmentLength()
    {
        return 64 * 1024 * 1024;
    }

    /** Returns true if the device may become full, so that a file needs its blocks before it is mapped. */
    default boolean needsPreallocation()
    {
        return true;
    }

    /**
     * Called before a range of an existing file is written with system calls.
     *
     * @throws IOException if a simulated device has no space for the range.
     */
    default void beforeWrite(final Path file, final long position, final long length) throws IOException
    {
    }

    /**
     * Registers a writer that stores to a mapped file. A simulated device detects the stores by polling, so that the
     * hot path needs no hook.
     *
     * @param version returns a number that changes when the writer has stored data, even after the file is closed.
     */
    default void onMapped(final LongSupplier version)
    {
    }

    /** Waits until a simulated device responds. Threads that were already waiting for it resume first. */
    default void awaitDevice()
    {
    }

    /** Syncs a file or a directory, like {@link FileChannel#force}. */
    default void force(final Path path, final FileChannel channel, final boolean hasMetadata) throws IOException
    {
        channel.force(hasMetadata);
    }

    /** Syncs a range of a file that is mapped from its start, like {@link MappedByteBuffer#force(int, int)}. */
    default void force(final Path file, final MappedByteBuffer mapped, final int position, final int length)
        throws IOException
    {
        mapped.force(position, length);
    }
}
