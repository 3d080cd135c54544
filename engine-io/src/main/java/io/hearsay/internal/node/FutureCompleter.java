package io.hearsay.internal.node;

import io.hearsay.internal.host.Host;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Completes futures on worker threads. Completing a future runs the application callbacks that are attached to it, and
 * those callbacks may block.
 * <p>
 * Normally one thread completes all futures in order. A periodic check adds a thread whenever futures are waiting and
 * every thread is in a callback. It adds only one, because starting a thread blocks the conductor until that thread is
 * scheduled. The extra threads end when no futures are waiting. If futures keep waiting, the check itself completes
 * them and <em>defers</em> only their stages, as {@link NodeFuture} describes. This class is thread-safe.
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

    /** Stages are deferred once futures have been overdue continuously for this long. */
    private static final long DEFER_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** The node is unhealthy once futures have been overdue continuously for this long. */
    private static final long LAG_NS = TimeUnit.SECONDS.toNanos(5);

    private final WorkerHost workers;
    private final ArrayDeque<NodeFuture<?>> queue = new ArrayDeque<>();

    /** The completed futures whose stages have not run. They are older than all futures in {@link #queue}. */
    private final ArrayDeque<NodeFuture<?>> deferred = new ArrayDeque<>();

    /** The number of futures that the conductor is moving from {@link #queue} to {@link #deferred}. */
    private int deferringCount;
    private final List<CompletionWorker> pool = new ArrayList<>();
    private CompletionWorker idle;

    /** The size of both queues, for threads that must not contend for the lock. */
    private final AtomicInteger queuedCount = new AtomicInteger();
    /**
     * The number of overdue futures. A future is overdue if it has been waiting for a worker thread since before the
     * last periodic check of the thread pool.
     */
    private int overdueCount;
    private boolean hasProgressed;
    private long lastCheckNs;
    private long progressNs;
    private long overdueSinceNs;
    private boolean isClosed;

    /** The conductor's thread while it completes futures without their stages, and otherwise null. */
    private volatile Thread deferringThread;

    private final class CompletionWorker extends Workers.Worker
    {
        /**
         * The worker's current task, which completes one future, or null while the worker is idle. Guarded by the
         * FutureCompleter's lock.
         */
        private NodeFuture<?> running;
        private boolean isRetired;

        @Override
        int doWork()
        {
            int count = 0;
            for (NodeFuture<?> task = next(this, true); task != null; task = next(this, ++count < TASK_LIMIT))
            {
                task.completeWithStages();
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
        final NodeFuture<T> future, final Supplier<? extends T> value, final Supplier<Throwable> failure)
    {
        future.prepare(value, failure);
        queue.add(future);
        queuedCount.lazySet(waitingCount());
    }

    void fail(final NodeFuture<?> future, final Throwable failure)
    {
        submit(future, null, () -> failure);
    }

    /**
     * Completes a future whose outcome derives from other futures. It does so immediately if the calling thread may run
     * application code. Call it at most once for each future.
     *
     * @param value   computes the result, or is null for a null result.
     * @param failure is null if the future succeeds.
     */
    <T> void complete(final NodeFuture<T> future, final Supplier<? extends T> value, final Throwable failure)
    {
        final Supplier<Throwable> failureSupplier = failure == null ? null : () -> failure;
        if (mayBlock())
        {
            future.prepare(value, failureSupplier);
            future.completeWithStages();
        }
        else
        {
            submit(future, value, failureSupplier);
        }
    }

    /** Returns false if the caller is an action of {@link NodeFuture#whenDone} that runs on the conductor. */
    boolean mayBlock()
    {
        return deferringThread != Thread.currentThread();
    }

    /**
     * Wakes or starts worker threads if futures are waiting to be completed. The {@link Conductor} calls this method in
     * every duty cycle.
     */
    void doWork(final long nowNs)
    {
        final CompletionWorker worker;
        boolean isSaturated = false;
        synchronized (this)
        {
            if (!hasQueued())
            {
                return;
            }
            if (pool.isEmpty())
            {
                addWorker();
            }
            if (nowNs - lastCheckNs >= CHECK_INTERVAL_NS)
            {
                lastCheckNs = nowNs;
                checkProgress(nowNs);
                isSaturated = nowNs - overdueSinceNs >= DEFER_NS;
            }
            worker = idle;
        }
        if (worker != null)
        {
            worker.signal();
        }
        if (isSaturated)
        {
            deferStages();
            doWork(nowNs); // The workers may have become idle while both queues were empty.
        }
    }

    /** Returns true if slow or blocked stages have been delaying other stages for several seconds. */
    synchronized boolean isLagging()
    {
        return !deferred.isEmpty() && lastCheckNs - overdueSinceNs >= LAG_NS;
    }

    /** Returns true if {@link #doWork} must be called again soon, because the pool may have to grow. */
    synchronized boolean hasQueued()
    {
        return waitingCount() > 0;
    }

    /** Returns the number of futures that are waiting for a worker thread. */
    int queuedCount()
    {
        return queuedCount.get();
    }

    /**
     * Returns true if all futures submitted for completion are done. Callbacks attached to those futures may still be
     * running or deferred.
     */
    synchronized boolean areAllDone()
    {
        return queue.isEmpty() && pool.stream().allMatch(worker -> worker.running == null || worker.running.isDone());
    }

    synchronized boolean isIdle()
    {
        return !hasQueued() && pool.stream().allMatch(worker -> worker.running == null);
    }

    /** Signals the worker threads to exit once all queued futures have been completed. */
    synchronized void close()
    {
        isClosed = true;
        pool.forEach(CompletionWorker::signal);
    }

    private int waitingCount()
    {
        return deferred.size() + deferringCount + queue.size();
    }

    /** Completes the queued futures without holding the lock, because their internal actions take other locks. */
    private void deferStages()
    {
        deferringThread = Thread.currentThread();
        try
        {
            for (List<NodeFuture<?>> futures = drainQueue(); !futures.isEmpty(); futures = drainQueue())
            {
                futures.forEach(NodeFuture::completeWithoutStages);
                addDeferred(futures);
            }
        }
        finally
        {
            deferringThread = null;
        }
    }

    private synchronized List<NodeFuture<?>> drainQueue()
    {
        final List<NodeFuture<?>> futures = new ArrayList<>(queue);
        deferringCount = futures.size();
        queue.clear();
        return futures;
    }

    private synchronized void addDeferred(final List<NodeFuture<?>> futures)
    {
        deferred.addAll(futures);
        deferringCount = 0;
    }

    private void checkProgress(final long nowNs)
    {
        progressNs = hasProgressed || overdueCount == 0 ? nowNs : progressNs;
        overdueSinceNs = overdueCount == 0 ? nowNs : overdueSinceNs;
        final int maxThreads = nowNs - progressNs >= BLOCKED_NS ? MAX_THREADS : MAX_THREADS_FOR_SLOW_STAGES;
        if (overdueCount > 0 && pool.size() < maxThreads && pool.stream().allMatch(worker -> worker.running != null))
        {
            addWorker();
        }
        overdueCount = waitingCount();
        hasProgressed = false;
    }

    private void addWorker()
    {
        final CompletionWorker worker = new CompletionWorker();
        workers.start("hearsay-futures", worker);
        pool.add(worker);
    }

    /**
     * Records that the worker has finished its previous task. Returns the next future for the worker to complete, or
     * null if there is none.
     */
    private synchronized NodeFuture<?> next(final CompletionWorker worker, final boolean wantsMore)
    {
        hasProgressed |= worker.running != null;
        worker.running = null;
        if (!wantsMore || worker.isRetired)
        {
            return null;
        }

        idle = idle == worker ? null : idle;
        worker.running = deferred.isEmpty() ? queue.poll() : deferred.poll();
        queuedCount.lazySet(waitingCount());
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
