package io.hearsay;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.host.Host;

/**
 * Completes futures on worker threads, because completing a future runs the application's dependent stages.
 * <p>
 * Normally one thread completes all futures in order. While slow or blocked stages occupy every thread, the number of
 * threads doubles at each check, so the delay for other futures is logarithmic in the number of blocked stages. Surplus
 * threads end when the queue is empty. Thread-safe.
 */
final class FutureCompleter
{
    private static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * Above this size, the thread pool grows only if all dependent stages are blocked. Additional threads do not help
     * stages that contend for a CPU or lock.
     */
    private static final int MAX_THREADS_FOR_SLOW_STAGES = 64;

    private final Workers workers;
    private final ArrayDeque<Completion<?>> queue = new ArrayDeque<>();
    private final List<CompletionWorker> pool = new ArrayList<>();
    private CompletionWorker idle;
    /** Number of queued completions that were already queued at the previous check. */
    private int overdueCount;
    private boolean hasProgressed;
    private long lastCheckNs;
    private boolean isClosed;

    private record Completion<T>(CompletableFuture<T> future, T value, String failure)
    {
        void run()
        {
            try
            {
                if (failure == null)
                {
                    future.complete(value);
                }
                else
                {
                    future.completeExceptionally(new IllegalStateException(failure));
                }
            }
            catch (final Throwable ex)
            {
                // CompletableFuture can leak a stage's failure, for example if the exception's toString() throws.
                future.completeExceptionally(ex);
            }
        }
    }

    private final class CompletionWorker extends Workers.Worker
    {
        /** The completion that this worker is running, or null. Guarded by the enclosing FutureCompleter. */
        private Completion<?> running;
        private boolean isRetired;

        @Override
        int doWork()
        {
            int count = 0;
            for (Completion<?> task = next(this, true); task != null; task = next(this, ++count < TASK_LIMIT))
            {
                task.run();
                Thread.interrupted();
            }

            return count == 0 && isRetired ? Host.TERMINATED : count;
        }
    }

    FutureCompleter(final Workers workers, final long nowNs)
    {
        this.workers = workers;
        lastCheckNs = nowNs;
    }

    <T> void complete(final CompletableFuture<T> future, final T value)
    {
        add(new Completion<>(future, value, null));
    }

    void fail(final CompletableFuture<?> future, final String reason)
    {
        add(new Completion<>(future, null, reason));
    }

    /** Wakes or adds threads for the queued completions. The conductor calls this method in every duty cycle. */
    void doWork(final long nowNs)
    {
        final CompletionWorker worker;
        synchronized (this)
        {
            if (queue.isEmpty())
            {
                return;
            }
            if (pool.isEmpty())
            {
                grow(1);
            }
            if (nowNs - lastCheckNs >= CHECK_INTERVAL_NS)
            {
                lastCheckNs = nowNs;
                checkProgress();
            }
            worker = idle;
        }
        if (worker != null)
        {
            worker.signal();
        }
    }

    /** Returns true if every future has its result, although dependent stages may still be running. */
    synchronized boolean areAllDone()
    {
        return queue.isEmpty() &&
            pool.stream().allMatch(worker -> worker.running == null || worker.running.future.isDone());
    }

    synchronized boolean isIdle()
    {
        return queue.isEmpty() && pool.stream().allMatch(worker -> worker.running == null);
    }

    /** Lets the threads end as soon as the queue is empty. */
    synchronized void close()
    {
        isClosed = true;
        pool.forEach(CompletionWorker::signal);
    }

    private synchronized void add(final Completion<?> completion)
    {
        queue.add(completion);
    }

    private void checkProgress()
    {
        if (overdueCount > 0 && (!hasProgressed || pool.size() < MAX_THREADS_FOR_SLOW_STAGES) &&
            pool.stream().allMatch(worker -> worker.running != null))
        {
            grow(Math.min(pool.size(), queue.size()));
        }
        overdueCount = queue.size();
        hasProgressed = false;
    }

    private void grow(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            final CompletionWorker worker = new CompletionWorker();
            workers.start("hearsay-futures", worker);
            pool.add(worker);
        }
    }

    /** Finishes the worker's previous completion, and returns its next completion or null. */
    private synchronized Completion<?> next(final CompletionWorker worker, final boolean wantsMore)
    {
        hasProgressed |= worker.running != null;
        worker.running = null;
        if (!wantsMore || worker.isRetired)
        {
            return null;
        }

        idle = idle == worker ? null : idle;
        worker.running = queue.poll();
        if (worker.running != null)
        {
            overdueCount = Math.max(0, overdueCount - 1);
        }
        else if (idle == null && !isClosed)
        {
            idle = worker;
        }
        else
        {
            worker.isRetired = true;
            pool.remove(worker);
        }

        return worker.running;
    }
}
