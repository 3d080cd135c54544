package io.hearsay.internal.host;

/** An error ended a thread. The message names the thread, the error, the consequence and the remedy. */
public final class ThreadEndedException extends IllegalStateException
{
    private static final long serialVersionUID = 1L;

    ThreadEndedException(final String threadName, final String consequence, final Throwable cause)
    {
        super("thread " + threadName + " ended by " + cause + ": " + consequence, cause);
    }
}
