package io.hearsay.internal.engine;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.ThreadTerminatedException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;

/**
 * Writes errors to the distinct error log of <code>engine.dat</code>, then calls the embedder's handler, or, without
 * one, {@link ErrorLogger} once per distinct text. Any thread; a failure in here ends none of them. The lock keeps the
 * log from being written after its memory is released.
 */
public final class EngineErrors implements ErrorHandler, AutoCloseable
{
    /** More than the log has room for. Further ones go to the embedder's handler only. */
    private static final int MAX_DISTINCT = 1_024;

    private final Map<String, Throwable> firstByText = new HashMap<>();
    private final CounterReader counters;
    private final ErrorHandler next;
    private final boolean isDistinctOnly;
    private DistinctErrorLog log;

    /** Without a <code>next</code> handler, {@link ErrorLogger} gets each distinct error once. */
    public EngineErrors(final AtomicBuffer buffer, final CounterReader counters, final ErrorHandler next)
    {
        this(buffer, counters, next == null ? ErrorLogger.INSTANCE : next, next == null);
    }

    /** With <code>isDistinctOnly</code>, the <code>next</code> handler does not receive repetitions of an error. */
    public EngineErrors(
        final AtomicBuffer buffer, final CounterReader counters, final ErrorHandler next, final boolean isDistinctOnly)
    {
        this.isDistinctOnly = isDistinctOnly;
        this.counters = counters;
        this.next = next;
        log = new DistinctErrorLog(buffer, SystemEpochClock.INSTANCE);
    }

    @Override
    public void onError(final Throwable throwable)
    {
        if (throwable instanceof ThreadTerminatedException)
        {
            counters.increment(CounterDescriptor.THREADS_FAILED);
        }

        final boolean isNew = log(throwable);
        if (isNew || !isDistinctOnly)
        {
            tell(next, throwable);
        }
    }

    /** The log distinguishes errors by their stacks, so it gets the first one of each text again. */
    private synchronized boolean log(final Throwable throwable)
    {
        try
        {
            final String text = throwable.toString();
            final boolean isNew = !firstByText.containsKey(text) && firstByText.size() < MAX_DISTINCT;
            if (isNew)
            {
                firstByText.put(text, throwable);
            }
            if (log != null)
            {
                log.record(firstByText.getOrDefault(text, throwable));
            }
            return isNew;
        }
        catch (final OutOfMemoryError ignore)
        {
            return true; // better reported twice than never
        }
    }

    private static void tell(final ErrorHandler handler, final Throwable throwable)
    {
        try
        {
            handler.onError(throwable);
        }
        catch (final Throwable ex)
        {
            if (ex != throwable)
            {
                ex.addSuppressed(throwable);
            }
            ex.printStackTrace();
        }
    }

    /** Stop writing to the log; its memory may be released. Idempotent. */
    @Override
    public synchronized void close()
    {
        log = null;
    }
}
