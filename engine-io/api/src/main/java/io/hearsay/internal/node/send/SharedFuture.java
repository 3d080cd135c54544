package io.hearsay.internal.node.send;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import io.hearsay.Receipt;
import io.hearsay.internal.host.Host;
import org.jspecify.annotations.NullMarked;

/**
 * The future that several messages return. One caller must not decide the outcome for the others, so callers cannot
 * complete or cancel it, and a timeout applies to a copy. Thread-safe.
 * <p>
 * A separate future for each message would have to stay reachable until it completes, even if it looks unused, because
 * {@link CompletableFuture#allOf} and <code>thenCompose</code> depend on a future without calling any of its methods.
 */
@NullMarked
final class SharedFuture extends CompletableFuture<Receipt>
{
    private final Host host;
    private final AtomicBoolean isReported = new AtomicBoolean();

    SharedFuture(final Host host)
    {
        this.host = host;
    }

    void confirm(final Receipt receipt)
    {
        super.complete(receipt);
    }

    void fail(final Throwable failure)
    {
        super.completeExceptionally(failure);
    }

    /** Returns true for the one caller that must add the stage which reports a failure. */
    boolean tryClaimReport()
    {
        return isReported.compareAndSet(false, true);
    }

    /** Returns true if a stage or a thread depends on this future, apart from the stage which reports a failure. */
    boolean isObserved()
    {
        return getNumberOfDependents() > (isReported.get() ? 1 : 0);
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture()
    {
        return host.newFuture();
    }

    @Override
    public Executor defaultExecutor()
    {
        return host.newFuture().defaultExecutor();
    }

    @Override
    public Receipt join()
    {
        return copy().join(); // The host determines how a thread waits.
    }

    @Override
    public Receipt get() throws InterruptedException, ExecutionException
    {
        return copy().get();
    }

    @Override
    public Receipt get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        return copy().get(timeout, unit);
    }

    @Override
    public boolean complete(final Receipt value)
    {
        return false;
    }

    @Override
    public boolean completeExceptionally(final Throwable failure)
    {
        return false;
    }

    @Override
    public boolean cancel(final boolean mayInterruptIfRunning)
    {
        return false;
    }

    @Override
    public CompletableFuture<Receipt> completeAsync(final Supplier<? extends Receipt> supplier, final Executor executor)
    {
        return copy().completeAsync(supplier, executor);
    }

    @Override
    public CompletableFuture<Receipt> orTimeout(final long timeout, final TimeUnit unit)
    {
        return copy().orTimeout(timeout, unit);
    }

    @Override
    public CompletableFuture<Receipt> completeOnTimeout(final Receipt value, final long timeout, final TimeUnit unit)
    {
        return copy().completeOnTimeout(value, timeout, unit);
    }
}
