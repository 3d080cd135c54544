package io.hearsay.internal.engine;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.ThreadTerminatedException;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.AtomicBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.errors.DistinctErrorLog;

/**
 * Records errors in the distinct error log of <code>engine.dat</code> and forwards them to the application's error
 * handler. If the application has no handler, each distinct error is logged once through {@link ErrorLogger}.
 * <p>
 * This class is thread-safe, and exceptions from the handler do not propagate to the caller. Synchronization prevents
 * writes to the error log after its memory has been unmapped.
 */
public final class EngineErrors implements EventLog, AutoCloseable
{
    /**
     * The maximum number of distinct error messages that are remembered in order to recognize repeated errors. Once the
     * limit is reached, one new error per interval replaces the oldest, and the others are only counted.
     */
    private static final int MAX_DISTINCT = 1_024;
    private static final long EVICTION_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Map<String, Throwable> firstByText = new LinkedHashMap<>();
    private final AtomicLong omittedCount = new AtomicLong();
    private final NanoClock clock = Host.CURRENT.get();
    private final CounterReader counters;
    private final ErrorHandler next;
    private final boolean isDistinctOnly;
    private DistinctErrorLog log;
    private long admittedNs;

    /**
     * Creates a handler that forwards every error to <code>next</code>. If <code>next</code> is null, the first
     * occurrence of each error goes to {@link ErrorLogger} instead.
     */
    public EngineErrors(final AtomicBuffer buffer, final CounterReader counters, final ErrorHandler next)
    {
        this(buffer, counters, next == null ? ErrorLogger.INSTANCE : next, next == null);
    }

    /** Forwards errors to <code>next</code>, omitting repeated errors if <code>isDistinctOnly</code> is set. */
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
            reportOmitted();
            ErrorLogger.report(next, throwable);
        }
    }

    @Override
    public void onEvent(final String message)
    {
        (next instanceof EventLog events ? events : ErrorLogger.INSTANCE).onEvent(message);
    }

    /**
     * Records an error in the error log, and returns true if no earlier error had the same text. Agrona's error log
     * creates a separate entry for each stack trace. To get one entry per text, this method always passes Agrona the
     * first exception that had the text.
     */
    private synchronized boolean log(final Throwable throwable)
    {
        try
        {
            final String text = throwable.toString();
            final boolean isNew = !firstByText.containsKey(text) && tryAdmit();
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
            // Memory ran out while checking or recording the error. Treat the error as new, because a duplicate report
            // is better than no report.
            return true;
        }
    }

    /** Returns true if a new error can be remembered, and otherwise counts it. */
    private boolean tryAdmit()
    {
        if (firstByText.size() == MAX_DISTINCT)
        {
            if (clock.nanoTime() - admittedNs < EVICTION_INTERVAL_NS)
            {
                omittedCount.incrementAndGet();
                return false;
            }
            firstByText.remove(firstByText.keySet().iterator().next());
        }
        admittedNs = clock.nanoTime();
        return true;
    }

    private void reportOmitted()
    {
        final long count = omittedCount.getAndSet(0);
        if (count > 0 && isDistinctOnly)
        {
            ErrorLogger.report(next, new Warning(Warning.Code.ERRORS_DISCARDED,
                "Discarded " + count + " errors to limit the log's growth. Set an error handler to receive them all."));
        }
    }

    /** Stops writing to the error log, so that its memory can be unmapped. Idempotent. */
    @Override
    public void close()
    {
        synchronized (this)
        {
            log = null;
        }
        reportOmitted();
    }
}
