package io.hearsay.internal.sim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.host.Host;

/**
 * A future that advances virtual time while a caller waits for it or for one of its dependent stages.
 */
final class SimulatedFuture<T> extends CompletableFuture<T>
{
    private final SimulatedHost host;

    SimulatedFuture(final SimulatedHost host)
    {
        this.host = host;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture()
    {
        return new SimulatedFuture<>(host);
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
        host.await(this::isDone);
        return super.join();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException
    {
        host.await(this::isDone);
        return super.get();
    }

    @Override
    public T get(final long timeout, final TimeUnit unit)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        host.await(this::isDone, unit.toNanos(timeout));
        return super.get(0, unit);
    }
}
