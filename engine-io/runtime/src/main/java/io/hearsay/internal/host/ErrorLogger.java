package io.hearsay.internal.host;

import io.hearsay.internal.core.spi.EventLog;

/**
 * The default error handler, which writes to the {@link System.Logger} named {@value #NAME}. Thread-safe.
 */
public final class ErrorLogger implements EventLog
{
    public static final String NAME = "io.hearsay";
    public static final ErrorLogger INSTANCE = new ErrorLogger();

    private ErrorLogger()
    {
    }

    /** Returns the text of an application's exception, or its class name if its <code>toString</code> throws. */
    public static String describe(final Throwable failure)
    {
        try
        {
            return failure.toString();
        }
        catch (final Throwable ignore)
        {
            return failure.getClass().getName();
        }
    }

    /** Logs a normal event at level INFO. */
    @Override
    public void onEvent(final String message)
    {
        Log.info(NAME, message);
    }

    @Override
    public void onError(final Throwable error)
    {
        final String message = error.getMessage() == null ? error.toString() : error.getMessage();
        Log.error(NAME, message, error);
    }
}
