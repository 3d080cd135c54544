package io.hearsay.internal.host;

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;

/**
 * A future that the first thread to wait for it can complete itself. Completing a future runs its dependent stages,
 * which the node's threads must not do, so a waiting thread would otherwise be woken through a third one. Thread-safe.
 */
public final class HandoverFuture<T> extends GuardedFuture<T>
{
    private static final Runnable NOTHING = () -> {};

    @SuppressWarnings("rawtypes")
    private static final AtomicReferenceFieldUpdater<HandoverFuture, CompletableFuture> HANDOVER =
        AtomicReferenceFieldUpdater.newUpdater(HandoverFuture.class, CompletableFuture.class, "handover");

    /**
     * Receives the task that the first waiting thread must run, or is null until a thread waits. The application cannot
     * add stages to it, so any thread may complete it.
     */
    private volatile CompletableFuture<Runnable> handover;

    /** Returns true if a thread is waiting, and would not have to run any stage of the application. */
    public boolean hasWaiter()
    {
        final CompletableFuture<Runnable> current = handover;
        return current != null && !current.isDone() && getNumberOfDependents() <= 1;
    }

    /** Returns true if a waiting thread will run the task, which must complete this future without blocking. */
    public boolean tryHandOver(final Runnable completion)
    {
        final CompletableFuture<Runnable> current = handover;
        return current != null && current.complete(completion);
    }

    @Override
    public T join()
    {
        checkWait(Long.MAX_VALUE);
        if (beginWait())
        {
            handover.join().run();
        }
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException
    {
        checkWait(Long.MAX_VALUE);
        if (beginWait())
        {
            try
            {
                handover.get();
            }
            catch (final InterruptedException ignore)
            {
                Thread.currentThread().interrupt(); // The next call throws, unless the result has just arrived.
            }
            endWait();
        }
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        checkWait(timeout);
        Objects.requireNonNull(unit, "unit");
        if (!beginWait())
        {
            return super.get(timeout, unit);
        }

        try
        {
            handover.get(timeout, unit);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
        catch (final TimeoutException ignore)
        {
            // The result may be there nevertheless, if a slow stage has delayed the notification.
        }
        endWait();
        if (!isDone() && Thread.interrupted())
        {
            throw new InterruptedException();
        }
        return super.get(0, unit);
    }

    private boolean beginWait()
    {
        if (isDone() || handover != null)
        {
            return false;
        }

        final CompletableFuture<Runnable> created = new CompletableFuture<>();
        handle((value, failure) -> created.complete(NOTHING)); // Any other thread may also complete this future.
        return HANDOVER.compareAndSet(this, null, created);
    }

    /** A task may have arrived just as the wait was interrupted or timed out, and it must still run. */
    private void endWait()
    {
        handover.complete(NOTHING);
        handover.join().run();
    }
}
