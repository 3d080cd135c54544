package io.hearsay.internal.sim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

import io.hearsay.internal.host.GuardedFuture;

/**
 * A future that advances virtual time while a caller waits for it or for one of its dependent stages.
 */
final class SimulatedFuture<T> extends GuardedFuture<T>
{
    private final Executor executor;
    private final Consumer<BooleanSupplier> wait;
    private final ObjLongConsumer<BooleanSupplier> timedWait;

    /**
     * Creates an incomplete future.
     *
     * @param wait      advances virtual time until a condition holds.
     * @param timedWait does the same for at most the given number of nanoseconds.
     */
    SimulatedFuture(
        final Executor executor,
        final Consumer<BooleanSupplier> wait,
        final ObjLongConsumer<BooleanSupplier> timedWait)
    {
        this.executor = executor;
        this.wait = wait;
        this.timedWait = timedWait;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture()
    {
        return new SimulatedFuture<>(executor, wait, timedWait);
    }

    /** Returns an executor that runs this future's asynchronous callbacks on a simulated thread. */
    @Override
    public Executor defaultExecutor()
    {
        return executor;
    }

    @Override
    public T join()
    {
        checkWait(Long.MAX_VALUE);
        wait.accept(this::isDone);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException
    {
        checkWait(Long.MAX_VALUE);
        wait.accept(this::isDone);
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        checkWait(timeout);
        timedWait.accept(this::isDone, unit.toNanos(timeout));
        return super.get(0, unit);
    }
}
