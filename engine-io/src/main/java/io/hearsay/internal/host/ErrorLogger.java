package io.hearsay.internal.host;

import org.agrona.ErrorHandler;

/** Default error handler: the application's own log, through {@link System.Logger} {@value #NAME}. Any thread. */
public final class ErrorLogger implements ErrorHandler
{
    public static final String NAME = "io.hearsay";
    public static final ErrorLogger INSTANCE = new ErrorLogger();

    private ErrorLogger()
    {
    }

    @Override
    public void onError(final Throwable error)
    {
        final String message = error.getMessage() == null ? error.toString() : error.getMessage();
        System.getLogger(NAME).log(System.Logger.Level.ERROR, message, error);
    }
}
