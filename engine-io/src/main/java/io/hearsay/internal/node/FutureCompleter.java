package io.hearsay.internal.node;

import io.hearsay.internal.host.Host;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Completes futures on worker threads. Completing a future runs the application callbacks that are attached to it, and
 * those callbacks may block.
 * <p>
 * Normally one thread completes all futures in order. A periodic check doubles the number of threads whenever futures
 * are waiting and every thread is stuck in a callback. The extra threads end when no futures are waiting. This class is
 * thread-safe.
 */
final class FutureCompleter
{
    static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /**
     * The soft limit on the number of threads that run the callbacks of futures. While callbacks keep finishing, more
     * threads would only compete for CPUs or locks. The thread pool grows beyond this limit only if every thread is
     * blocked.
     */
    private static final int MAX_THREADS_FOR_SLOW_STAGES = 64;

    /** The threads count as blocked, rather than slow, if none has finished a callback for this long. */
    private static final long BLOCKED_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The hard limit, which protects the process from exhausting its memory or its thread quota. */
    private static final int MAX_THREADS = 1_024;

    private final WorkerHost workers;
    private final ArrayDeque<Completion<?>> queue = new ArrayDeque<>();
    private final List<CompletionWorker> pool = new ArrayList<>();
    private CompletionWorker idle;

    /** The size of the queue, for threads that must not contend for the lock. */
    private final AtomicInteger queuedCount = new AtomicInteger();
    /**
     * The number of overdue futures. A future is overdue if it has been waiting for a worker thread since before the
     * last periodic check of the thread pool.
     */
    private int overdueCount;
    private boolean hasProgressed;
    private long lastCheckNs;
    private long progressNs;
    private boolean isClosed;

    private record Completion<T>(CompletableFuture<T> future, Supplier<? extends T> value, Supplier<Throwable> failure)
    {
        void run()
        {
            try
            {
                if (failure == null)
                {
                    future.complete(value == null ? null : value.get());
                }
                else
                {
                    future.completeExceptionally(failure.get());
                }
            }
            catch (final Throwable ex)
            {
                // The exception is usually from a codec. One can also escape from a dependent stage, for example if its
                // toString() throws.
                future.completeExceptionally(ex);
            }
        }
    }

    private final class CompletionWorker extends Workers.Worker
    {
        /**
         * The worker's current task, which completes one future, or null while the worker is idle. Guarded by the
         * FutureCompleter's lock.
         */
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

    FutureCompleter(final WorkerHost workers, final long nowNs)
    {
        this.workers = workers;
        lastCheckNs = nowNs;
    }

    /**
     * Queues the completion of a future.
     *
     * @param value   computes the result on a worker thread, or is null for a null result.
     * @param failure creates the exception on a worker thread, or is null if the future succeeds.
     */
    synchronized <T> void submit(
        final CompletableFuture<T> future, final Supplier<? extends T> value, final Supplier<Throwable> failure)
    {
        queue.add(new Completion<>(future, value, failure));
        queuedCount.lazySet(queue.size());
    }

    void fail(final CompletableFuture<?> future, final Throwable failure)
    {
        submit(future, null, () -> failure);
    }

    /**
     * Wakes or starts worker threads if futures are waiting to be completed. The {@link Conductor} calls this method in
     * every duty cycle.
     */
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
                checkProgress(nowNs);
            }
            worker = idle;
        }
        if (worker != null)
        {
            worker.signal();
        }
    }

    /** Returns true if {@link #doWork} must be called again soon, because the pool may have to grow. */
    synchronized boolean hasQueued()
    {
        return !queue.isEmpty();
    }

    /** Returns the number of futures that are waiting for a worker thread. */
    int queuedCount()
    {
        return queuedCount.get();
    }

    /**
     * Returns true if all futures submitted for completion are done. Callbacks attached to those futures may still be
     * running.
     */
    synchronized boolean areAllDone()
    {
        return queue.isEmpty() &&
            pool.stream().allMatch(worker -> worker.running == null || worker.running.future.isDone());
    }

    synchronized boolean isIdle()
    {
        return queue.isEmpty() && pool.stream().allMatch(worker -> worker.running == null);
    }

    /** Signals the worker threads to exit once all queued futures have been completed. */
    synchronized void close()
    {
        isClosed = true;
        pool.forEach(CompletionWorker::signal);
    }

    private void checkProgress(final long nowNs)
    {
        progressNs = hasProgressed || overdueCount == 0 ? nowNs : progressNs;
        if (overdueCount > 0 && (nowNs - progressNs >= BLOCKED_NS || pool.size() < MAX_THREADS_FOR_SLOW_STAGES) &&
            pool.stream().allMatch(worker -> worker.running != null))
        {
            grow(Math.min(Math.min(pool.size(), queue.size()), MAX_THREADS - pool.size()));
            progressNs = nowNs;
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

    /**
     * Records that the worker has finished its previous task. Returns the next future for the worker to complete, or
     * null if there is none.
     */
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
        queuedCount.lazySet(queue.size());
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
