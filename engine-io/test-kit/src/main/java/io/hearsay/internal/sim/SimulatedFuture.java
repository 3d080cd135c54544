package io.hearsay.internal.sim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;

import io.hearsay.internal.host.Host;

/**
 * A future that advances virtual time while a caller waits for it or for one of its dependent stages.
 */
final class SimulatedFuture<T> extends CompletableFuture<T>
{
    private final Host host;
    private final Consumer<BooleanSupplier> wait;
    private final ObjLongConsumer<BooleanSupplier> timedWait;

    /**
     * Creates an incomplete future.
     *
     * @param wait      advances virtual time until a condition holds.
     * @param timedWait does the same for at most the given number of nanoseconds.
     */
    SimulatedFuture(
        final Host host, final Consumer<BooleanSupplier> wait, final ObjLongConsumer<BooleanSupplier> timedWait)
    {
        this.host = host;
        this.wait = wait;
        this.timedWait = timedWait;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture()
    {
        return new SimulatedFuture<>(host, wait, timedWait);
    }

    /** Returns an executor that runs this future's asynchronous callbacks on a simulated thread. */
    @Override
    public Executor defaultExecutor()
    {
        return (command) -> host.tryRun(() ->
        {
            command.run();
            return Host.TERMINATED;
        }, () -> {});
    }

    @Override
    public T join()
    {
        wait.accept(this::isDone);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException
    {
        wait.accept(this::isDone);
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        timedWait.accept(this::isDone, unit.toNanos(timeout));
        return super.get(0, unit);
    }
}
