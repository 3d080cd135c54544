package io.hearsay.internal.host;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A future for which a {@link DirectCall} cannot wait. Its dependent stages inherit this property. Thread-safe. */
public class GuardedFuture<T> extends CompletableFuture<T>
{
    @Override
    public <U> CompletableFuture<U> newIncompleteFuture()
    {
        return new GuardedFuture<>();
    }

    @Override
    public T join()
    {
        checkWait(Long.MAX_VALUE);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException
    {
        checkWait(Long.MAX_VALUE);
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        checkWait(timeout);
        return super.get(timeout, unit);
    }

    /** Throws an exception if a wait with a timeout in any unit would block a direct callback. */
    protected final void checkWait(final long timeout)
    {
        if (timeout > 0 && !isDone())
        {
            DirectCall.forbid("wait for a future");
        }
    }
}
