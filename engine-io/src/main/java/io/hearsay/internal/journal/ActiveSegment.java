package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.host.Disk;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A journal segment that is mapped for writing. The maintenance thread creates and closes it, and the agent thread
 * appends to it.
 */
final class ActiveSegment implements AutoCloseable
{
    final Path path;
    final long firstPosition;
    final int length;
    final SegmentMemory memory;
    final UnsafeBuffer buffer;
    /** The checksum in the segment header at the time the segment was mapped. */
    final int crc;
    private final AtomicInteger endOffset;
    private volatile boolean isFull;
    private int forcedOffset;
    private volatile boolean isLost;

    ActiveSegment(
        final Path path, final long firstPosition, final int length, final SegmentMemory memory, final int endOffset)
    {
        this.path = path;
        this.firstPosition = firstPosition;
        this.length = length;
        this.memory = memory;
        this.endOffset = new AtomicInteger(endOffset);
        buffer = memory.buffer;
        crc = buffer.getInt(SegmentDescriptor.CRC_OFFSET);
    }

    int endOffset()
    {
        return endOffset.get();
    }

    long endPosition()
    {
        return firstPosition + endOffset.get();
    }

    /** Makes the offset after the last committed record visible to other threads. Called on the agent thread. */
    void endOffset(final int offset)
    {
        endOffset.setRelease(offset);
    }

    /** Syncs all bytes before the offset to disk. Called on the maintenance thread. */
    void force(final Disk disk, final int offset) throws IOException
    {
        memory.force(disk, forcedOffset, offset);
        forcedOffset = offset;
    }

    /** Records that the agent thread will append no more records to this segment. */
    void markFull()
    {
        isFull = true;
    }

    /** Records that the file was truncated, so its mapping must not be accessed. Called on the maintenance thread. */
    void markLost()
    {
        isLost = true;
    }

    boolean isLost()
    {
        return isLost;
    }

    boolean isFull()
    {
        return isFull;
    }

    @Override
    public void close()
    {
        memory.unmap();
    }
}
