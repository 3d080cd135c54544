package io.hearsay.internal.host;

import java.nio.MappedByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.platform.PlatformFiles;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

/** A region of mapped or private native memory, which is freed when its last owner releases it. Thread-safe. */
public final class Memory
{
    private final AtomicInteger ownerCount = new AtomicInteger(1);
    private final UnsafeBuffer buffer;
    private final Runnable free;

    private Memory(final UnsafeBuffer buffer, final Runnable free)
    {
        this.buffer = buffer;
        this.free = free;
    }

    /** Takes the ownership of a mapping. */
    public static Memory of(final MappedByteBuffer mapped)
    {
        return new Memory(new UnsafeBuffer(mapped), () -> IoUtil.unmap(mapped));
    }

    /** Takes the ownership of a mapping of a file in an engine directory, which may outlive its engine. */
    public static Memory of(final MappedByteBuffer mapped, final Path file)
    {
        return new Memory(new UnsafeBuffer(mapped), () -> PlatformFiles.unmap(mapped, file));
    }

    /**
     * Allocates private memory whose contents are undefined. The operating system provides each page on first use.
     *
     * @throws IllegalStateException if the operating system refuses the allocation.
     */
    public static Memory allocate(final int length)
    {
        final long alignment = 2L * BitUtil.CACHE_LINE_LENGTH;
        try
        {
            final long address = UnsafeApi.allocateMemory(length + alignment);
            return new Memory(
                new UnsafeBuffer(address + alignment & -alignment, length), () -> UnsafeApi.freeMemory(address));
        }
        catch (final OutOfMemoryError ex)
        {
            throw new IllegalStateException(
                "Cannot allocate " + length + " bytes of native memory. Raise the process's memory limit.", ex);
        }
    }

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Adds an owner. Another owner must keep the memory until this method returns. */
    public Memory retain()
    {
        final int count = ownerCount.getAndIncrement();
        assert count > 0 : "The memory has been freed.";
        return this;
    }

    public void release()
    {
        if (ownerCount.decrementAndGet() == 0)
        {
            free.run();
        }
    }
}
