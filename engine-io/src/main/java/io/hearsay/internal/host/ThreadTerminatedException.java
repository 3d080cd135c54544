package io.hearsay.internal.host;

/** An error ended a thread. The message names the thread, the error, the consequence and the remedy. */
public final class ThreadTerminatedException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    ThreadTerminatedException(final String threadName, final String consequence, final Throwable cause)
    {
        super("thread " + threadName + " ended by " + cause + ": " + consequence, cause);
    }
}
