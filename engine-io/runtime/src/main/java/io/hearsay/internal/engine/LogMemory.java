package io.hearsay.internal.engine;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Unit;
import io.hearsay.internal.host.Memory;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Owns the native memory of the message log. Unlike a direct buffer, it is not filled with zeros, so the operating
 * system provides each page only when the log first reaches it. The log never reads what it has not written.
 */
public final class LogMemory implements AutoCloseable
{
    private final Memory memory;
    private final UnsafeBuffer buffer;
    private boolean isFreed;

    /**
     * Allocates memory for a log of the given length in bytes.
     *
     * @throws IllegalStateException if the operating system refuses the allocation.
     */
    public LogMemory(final int logLength)
    {
        try
        {
            memory = Memory.allocate(logLength);
            buffer = memory.buffer();
        }
        catch (final IllegalStateException ex)
        {
            throw new IllegalStateException(
                "Cannot allocate memory for the message log (" + EngineOption.LOG_LENGTH.key() + "=" +
                Unit.BYTES.format(logLength) + "). Reduce the log length, or raise the process's memory limit.", ex);
        }
    }

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Makes the operating system provide all pages now, so that no message waits for a page fault. */
    public void preTouch()
    {
        buffer.setMemory(0, buffer.capacity(), (byte)0);
    }

    /** Frees the memory. The buffer must not be accessed afterwards. Repeated calls have no effect. */
    @Override
    public synchronized void close()
    {
        if (!isFreed)
        {
            isFreed = true;
            memory.release();
        }
    }
}
