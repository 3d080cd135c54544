package io.hearsay.internal.host;

/**
 * Reports that an uncaught error terminated a background thread. The message includes the thread name, the error, the
 * consequence and the remedy.
 */
public final class ThreadTerminatedException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    ThreadTerminatedException(final String threadName, final String consequence, final Throwable cause)
    {
        super("Thread " + threadName + " was terminated by " + cause + ": " + consequence, cause);
    }
}
