package io.hearsay.internal.host;

import java.util.Objects;

import org.agrona.ErrorHandler;

/**
 * The task of a service thread. It returns when its owner ends it. If it throws, the owner is notified first, so that
 * nothing relies on the thread any longer, and then the error handler.
 */
public final class ServiceTask implements Runnable
{
    private final Runnable work;
    private final Runnable onFailed;
    private final String consequence;
    private final ErrorHandler errorHandler;

    /**
     * @param onFailed declares the service failed; it should allocate nothing, as an OutOfMemoryError may be the
     * reason.
     * @param consequence what no longer works and what to do, the end of a sentence.
     * @param errorHandler gets a {@link ThreadTerminatedException}.
     */
    public ServiceTask(
        final Runnable work, final Runnable onFailed, final String consequence, final ErrorHandler errorHandler)
    {
        HeapExhaustion.preload();
        this.work = Objects.requireNonNull(work);
        this.onFailed = Objects.requireNonNull(onFailed);
        this.consequence = consequence;
        this.errorHandler = errorHandler;
    }

    /** Start a daemon thread for this task. */
    public Thread start(final String name)
    {
        final Thread thread = new Thread(this, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    @Override
    public void run()
    {
        try
        {
            work.run();
        }
        catch (final Throwable ex)
        {
            try
            {
                onFailed.run();
            }
            finally
            {
                HeapExhaustion.awaitRecovery(ex);
                errorHandler.onError(new ThreadTerminatedException(Thread.currentThread().getName(), consequence, ex));
            }
        }
    }
}
