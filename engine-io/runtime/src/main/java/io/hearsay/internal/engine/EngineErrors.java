package io.hearsay.internal.engine;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.ThreadTerminatedException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;

/**
 * Records errors in the distinct error log of <code>engine.dat</code>, and forwards them to the application's error
 * handler or to {@link ErrorLogger}.
 * <p>
 * This class is thread-safe, and exceptions from the handler do not propagate to the caller. Synchronization prevents
 * writes to the error log after its memory has been unmapped.
 */
public final class EngineErrors implements EventLog, AutoCloseable
{
    private final CounterReader counters;
    private final ErrorHandler next;
    private DistinctErrorLog log;

    /** Creates a handler that forwards every error to <code>next</code>, or to the logger if that is null. */
    public EngineErrors(final AtomicBuffer buffer, final CounterReader counters, final ErrorHandler next)
    {
        this.counters = counters;
        this.next = next == null ? ErrorLogger.INSTANCE : next;
        log = new DistinctErrorLog(buffer, SystemEpochClock.INSTANCE);
    }

    @Override
    public void onError(final Throwable throwable)
    {
        if (throwable instanceof ThreadTerminatedException)
        {
            counters.increment(CounterDescriptor.THREADS_FAILED);
        }
        record(throwable);
        ErrorLogger.report(next, throwable);
    }

    @Override
    public void onEvent(final String message)
    {
        (next instanceof EventLog events ? events : ErrorLogger.INSTANCE).onEvent(message);
    }

    @Override
    public void onEpisode(final String message)
    {
        (next instanceof EventLog events ? events : ErrorLogger.INSTANCE).onEpisode(message);
    }

    private synchronized void record(final Throwable throwable)
    {
        try
        {
            if (log != null)
            {
                log.record(throwable);
            }
        }
        catch (final OutOfMemoryError ignore)
        {
            // The handler may still be able to report the error.
        }
    }

    /** Stops writing to the error log, so that its memory can be unmapped. Idempotent. */
    @Override
    public synchronized void close()
    {
        log = null;
    }
}
