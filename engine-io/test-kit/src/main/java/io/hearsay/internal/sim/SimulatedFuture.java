package io.hearsay.internal.sim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.host.Host;

/** Lets virtual time pass while somebody waits for it, or for a stage that follows from it. */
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

    /** Of the stages whose names end in Async. */
    @Override
    public Executor defaultExecutor()
    {
        return (command) -> host.runs(() ->
        {
            command.run();
            return Host.ENDED;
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
