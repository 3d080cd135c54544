package io.hearsay.internal.host;

import io.hearsay.internal.core.spi.EventLog;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.ErrorHandler;

/**
 * The default error handler, which writes to the {@link System.Logger} named {@value #NAME}. Thread-safe.
 */
public final class ErrorLogger implements EventLog
{
    public static final String NAME = "io.hearsay";

    /** Logs on another thread, so that a duty cycle never waits for the logger. */
    public static final ErrorLogger INSTANCE = new ErrorLogger(false);

    /** Logs on the calling thread, which must be allowed to block. */
    public static final ErrorLogger BLOCKING = new ErrorLogger(true);

    private static final long FLUSH_TIMEOUT_MS = 1_000;
    private static final LogQueue QUEUE = new LogQueue(count -> BLOCKING.onError(new Warning(
        Warning.Code.ERRORS_DISCARDED,
        "Discarded " + count + " log records because the logger was too slow. Check the log's destination.")));

    private final boolean mayBlock;

    private ErrorLogger(final boolean mayBlock)
    {
        this.mayBlock = mayBlock;
    }

    /** Waits up to a second for the queued records. Call it after closing a component, because the JVM may exit. */
    public static void flush()
    {
        QUEUE.flush(FLUSH_TIMEOUT_MS);
    }

    /** Passes an error to an application's handler. If the handler throws, both exceptions are logged instead. */
    public static void report(final ErrorHandler handler, final Throwable error)
    {
        try
        {
            handler.onError(error);
        }
        catch (final Throwable ex)
        {
            INSTANCE.onError(error);
            if (ex != error)
            {
                INSTANCE.onError(ex);
            }
        }
    }

    /** Returns the text of an application's exception, or its class name if its <code>toString</code> throws. */
    public static String describe(final Throwable failure)
    {
        return EscapedException.describe(failure);
    }

    /** Logs a normal event at level INFO. */
    @Override
    public void onEvent(final String message)
    {
        log(() -> Log.info(NAME, message));
    }

    @Override
    public void onError(final Throwable error)
    {
        log(() -> Log.error(NAME, error.getMessage() == null ? error.toString() : error.getMessage(), error));
    }

    private void log(final Runnable call)
    {
        // The logger takes no virtual time, whereas a real thread would make a simulation's log nondeterministic.
        if (mayBlock || Host.CURRENT.get() != Host.REAL)
        {
            call.run();
        }
        else
        {
            QUEUE.submit(call);
        }
    }
}
