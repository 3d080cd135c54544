package io.hearsay.internal.host;

import java.util.Objects;

import org.agrona.ErrorHandler;

/**
 * Wraps the main loop of a background thread to handle its failure. If the loop throws, this wrapper first runs a
 * callback that marks the thread as failed, so that other code stops relying on the thread. The wrapper then reports
 * the error.
 */
public final class ServiceTask implements Runnable
{
    private final Runnable work;
    private final Runnable onFailed;
    private final String consequence;
    private final ErrorHandler errorHandler;

    /**
     * Creates a task for a background thread.
     *
     * @param work the thread's main loop.
     * @param onFailed marks the service as failed. It should not allocate, because the heap may be exhausted.
     * @param consequence the end of the error message, which states what no longer works and how to recover.
     * @param errorHandler receives a {@link ThreadTerminatedException} if the loop throws.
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

    /** Starts a daemon thread that runs this task. */
    public Thread start(final String name)
    {
        return Service.startDaemon(name, this);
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
