package io.hearsay.internal.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.RunnableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

import io.hearsay.internal.host.Host;

/**
 * A single-threaded scheduled executor that runs in the virtual time of a simulated host.
 */
final class SimulatedExecutor extends AbstractExecutorService implements ScheduledExecutorService
{
    private final SimulatedHost host;
    private final Runnable afterTask;
    private final PriorityQueue<Task<?>> tasks = new PriorityQueue<>();
    private long nextOrder;
    private boolean isShutdown;

    SimulatedExecutor(final SimulatedHost host, final Runnable afterTask)
    {
        this.host = host;
        this.afterTask = afterTask;
        host.runExecutor(this::cycle, this::idleNs, tasks::clear);
    }

    private final class Task<V> extends FutureTask<V> implements ScheduledFuture<V>
    {
        private final long order = nextOrder++;
        /** The period is 0 for a one-shot task, positive for a fixed rate, and negative for a fixed delay. */
        private final long periodNs;
        private long dueNs;

        Task(final Callable<V> callable, final long delayNs, final long periodNs)
        {
            super(callable);
            this.periodNs = periodNs;
            dueNs = host.nanoTime() + Math.max(0, delayNs);
        }

        @Override
        public void run()
        {
            if (periodNs == 0)
            {
                super.run();
            }
            else if (runAndReset() && !isShutdown)
            {
                dueNs = periodNs > 0 ? dueNs + periodNs : host.nanoTime() - periodNs;
                enqueue(this);
            }
        }

        @Override
        public V get() throws InterruptedException, ExecutionException
        {
            host.await(this::isDone);
            return super.get();
        }

        @Override
        public V get(final long timeout, final TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException
        {
            host.await(this::isDone, unit.toNanos(timeout));
            return super.get(0, unit);
        }

        @Override
        public long getDelay(final TimeUnit unit)
        {
            return unit.convert(dueNs - host.nanoTime(), TimeUnit.NANOSECONDS);
        }

        @Override
        public int compareTo(final Delayed other)
        {
            final Task<?> task = (Task<?>)other;
            return dueNs == task.dueNs ? Long.compare(order, task.order) : Long.compare(dueNs - task.dueNs, 0);
        }
    }

    private int cycle()
    {
        final Task<?> next = tasks.peek();
        if (next == null || next.dueNs - host.nanoTime() > 0)
        {
            return isTerminated() ? Host.TERMINATED : 0;
        }

        tasks.remove().run();
        afterTask.run();
        return 1;
    }

    private long idleNs()
    {
        if (tasks.isEmpty())
        {
            return isShutdown ? 0 : Long.MAX_VALUE;
        }
        return tasks.peek().getDelay(TimeUnit.NANOSECONDS);
    }

    private <V> Task<V> add(final Task<V> task)
    {
        if (isShutdown)
        {
            throw new RejectedExecutionException("Cannot schedule the task because the executor has been shut down.");
        }

        enqueue(task);
        return task;
    }

    private void enqueue(final Task<?> task)
    {
        tasks.add(task);
        host.wake();
    }

    @Override
    protected <T> RunnableFuture<T> newTaskFor(final Runnable runnable, final T value)
    {
        return newTaskFor(Executors.callable(runnable, value));
    }

    @Override
    protected <T> RunnableFuture<T> newTaskFor(final Callable<T> callable)
    {
        return new Task<>(callable, 0, 0);
    }

    @Override
    public void execute(final Runnable command)
    {
        if (command instanceof Task) // submit() has already wrapped the command in a Task.
        {
            add((Task<?>)command);
        }
        else
        {
            schedule(command, 0, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public ScheduledFuture<?> schedule(final Runnable command, final long delay, final TimeUnit unit)
    {
        return schedule(Executors.callable(command), delay, unit);
    }

    @Override
    public <V> ScheduledFuture<V> schedule(final Callable<V> callable, final long delay, final TimeUnit unit)
    {
        return add(new Task<>(callable, unit.toNanos(delay), 0));
    }

    @Override
    public ScheduledFuture<?> scheduleAtFixedRate(
        final Runnable command, final long initialDelay, final long period, final TimeUnit unit)
    {
        return add(new Task<>(Executors.callable(command), unit.toNanos(initialDelay), unit.toNanos(period)));
    }

    @Override
    public ScheduledFuture<?> scheduleWithFixedDelay(
        final Runnable command, final long initialDelay, final long delay, final TimeUnit unit)
    {
        return add(new Task<>(Executors.callable(command), unit.toNanos(initialDelay), -unit.toNanos(delay)));
    }

    @Override
    public void shutdown()
    {
        isShutdown = true;
        tasks.removeIf(task -> task.periodNs != 0);
        host.wake();
    }

    @Override
    public List<Runnable> shutdownNow()
    {
        isShutdown = true;
        final List<Runnable> left = new ArrayList<>(tasks);
        tasks.clear();
        host.wake();
        return left;
    }

    @Override
    public boolean isShutdown()
    {
        return isShutdown;
    }

    @Override
    public boolean isTerminated()
    {
        return isShutdown && tasks.isEmpty();
    }

    @Override
    public boolean awaitTermination(final long timeout, final TimeUnit unit)
    {
        return host.await(this::isTerminated, unit.toNanos(timeout));
    }
}
