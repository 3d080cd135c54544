package io.hearsay.internal.engine;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Unit;
import io.hearsay.internal.host.Host;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Owns the direct memory of the message log. The engine frees the memory when it closes, so that restarting an engine
 * does not depend on garbage collection.
 */
public final class LogMemory implements AutoCloseable
{
    private final UnsafeBuffer buffer;

    /**
     * Allocates zeroed memory for a log of the given length in bytes.
     *
     * @throws IllegalStateException if the JVM does not have enough direct memory.
     */
    public LogMemory(final Host host, final int logLength)
    {
        try
        {
            buffer = new UnsafeBuffer(host.allocateDirect(logLength));
        }
        catch (final OutOfMemoryError ex)
        {
            throw new IllegalStateException(
                "Cannot allocate direct memory for the message log (" + EngineOption.LOG_LENGTH.key() + "=" +
                Unit.BYTES.format(logLength) + "). Reduce the log length or increase -XX:MaxDirectMemorySize, " +
                "which defaults to the maximum heap size.", ex);
        }
    }

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Frees the memory. The buffer must not be accessed afterwards. Repeated calls have no effect. */
    @Override
    public void close()
    {
        BufferUtil.free(buffer);
    }
}
