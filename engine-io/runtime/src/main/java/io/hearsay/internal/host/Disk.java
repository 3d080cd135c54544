package io.hearsay.internal.host;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * The storage device that holds a journal or an engine directory. The files are always real. The test kit overrides the
 * default methods to simulate a device that is full, hangs or loses power.
 */
public interface Disk
{
    /** A device of the machine that this JVM runs on. */
    Disk REAL = new Disk() {};

    /** Returns the length of new journal segments in bytes, unless the volume is too small for it. */
    default int segmentLength()
    {
        return 64 * 1024 * 1024;
    }

    /** Returns the bytes that this process can still write to the file system of a path. */
    default long usableSpace(final Path path)
    {
        return path.toFile().getUsableSpace();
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

    /** Waits until a simulated device responds. Threads that were already waiting for it resume first. */
    default void awaitDevice()
    {
    }

    /** Syncs a file or a directory, like {@link FileChannel#force}. */
    default void force(final Path path, final FileChannel channel, final boolean hasMetadata) throws IOException
    {
        channel.force(hasMetadata);
    }
}
