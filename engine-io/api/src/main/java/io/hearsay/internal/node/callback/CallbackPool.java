package io.hearsay.internal.node.callback;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

import io.hearsay.internal.host.HandoverFuture;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;

/**
 * Runs application code on threads that are started on demand, and adds a thread whenever one is blocked. Thread-safe.
 * <p>
 * Tasks start in order, and at most <code>parallelism</code> of them run at a time. A task that is still running at two
 * consecutive checks no longer counts toward that limit, as if it had used a
 * {@link java.util.concurrent.ForkJoinPool.ManagedBlocker}. While several tasks block together, the limit nearly
 * doubles with each check, so that a task does not wait long behind hundreds of tasks that all block.
 */
public final class CallbackPool implements Executor
{
    public static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Protects the process from exhausting its memory or its thread quota. */
    private static final int MAX_THREADS = 1_024;
    private static final int CONGESTED_COUNT = 32;
    private static final long KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(60);

    private final String threadName;
    private final int parallelism;
    private final Host host;
    private final BooleanSupplier isEngineThread;
    private final Runnable onWaiting;
    private final Queue<Runnable> tasks = new ArrayDeque<>();

    /** The quick tasks that were submitted during congestion. They alternate with the others. */
    private final Queue<Runnable> quickTasks = new ArrayDeque<>();
    private boolean wasQuick;
    private final List<Worker> workers = new ArrayList<>();

    /** The workers without a task. The one that finished most recently is the first. */
    private final ArrayDeque<Worker> idle = new ArrayDeque<>();
    private final List<Thread> threads = new ArrayList<>();

    /** The steps by which the queued series exceed one task each. */
    private int extraStepCount;
    private volatile int waitingCount;
    private int activeCount;
    private int activeLimit;
    private long checkNs;
    private boolean isClosed;

    /**
     * Tasks that a worker runs without taking the pool's lock between them. A series stays at the head of the queue
     * until its last step has been taken, so that another worker continues it if a step blocks.
     */
    private static final class Series implements Runnable
    {
        private final AtomicInteger next;
        private final int end;
        private final int length;
        private final IntConsumer step;

        Series(final int start, final int end, final IntConsumer step)
        {
            this.end = end;
            this.step = step;
            next = new AtomicInteger(start);
            length = end - start;
        }

        boolean hasNext()
        {
            return next.get() < end;
        }

        /** Runs one step, unless another worker has taken the last one. */
        @Override
        public void run()
        {
            final int index = next.getAndIncrement();
            if (index < end)
            {
                step.accept(index);
            }
        }
    }

    private final class Worker implements Service
    {
        private volatile Runnable task;
        private volatile boolean isRetired;
        private Runnable waker = host::wake;
        private long idleSinceNs;
        private volatile boolean wasChecked;
        private volatile boolean isBlocked;

        @Override
        public int doWork()
        {
            if (task == null)
            {
                return isRetired ? Host.TERMINATED : 0;
            }

            run(task);
            while (task instanceof Series series && series.hasNext() && !isBlocked)
            {
                if (wasChecked)
                {
                    wasChecked = false;
                }
                run(series);
            }
            onFinished(this);
            return 1;
        }

        private void run(final Runnable current)
        {
            try
            {
                current.run();
            }
            catch (final Throwable ignore)
            {
                // Tasks report their own failures, so this is a failure to report one, such as an exhausted heap.
            }
            Thread.interrupted();
        }

        @Override
        public long idleNs()
        {
            return task == null && !isRetired ? Long.MAX_VALUE : 0;
        }

        @Override
        public Thread startThread(final Runnable loop)
        {
            return Service.startDaemon(threadName, loop);
        }
    }

    /**
     * Creates a pool without threads.
     *
     * @param isEngineThread returns true on a thread that must not start others. That would block it, and they would
     *     inherit its priority and CPU affinity.
     * @param onWaiting wakes the thread that calls {@link #doWork}, because a task has found no thread.
     */
    public CallbackPool(
        final String threadName,
        final int parallelism,
        final Host host,
        final BooleanSupplier isEngineThread,
        final Runnable onWaiting)
    {
        this.isEngineThread = isEngineThread;
        this.threadName = threadName;
        this.parallelism = parallelism;
        activeLimit = parallelism;
        this.host = host;
        this.onWaiting = onWaiting;
        checkNs = host.nanoTime();
    }

    /** Queues a task that may not start before the next {@link #doWork}, which saves a wake-up for each task. */
    public void submit(final Runnable task)
    {
        submit(task, false);
    }

    /** Works like {@link #submit(Runnable)}, but lets a quick task overtake thousands of waiting slow ones. */
    synchronized void submit(final Runnable task, final boolean isQuick)
    {
        (isQuick && isCongested() ? quickTasks : tasks).add(task);
        countWaiting();
    }

    /** Returns true if many tasks are waiting for a thread. */
    boolean isCongested()
    {
        return waitingCount >= CONGESTED_COUNT;
    }

    long nanoTime()
    {
        return host.nanoTime();
    }

    /**
     * Submits a task that completes a future. A thread that is waiting for the future runs the task instead, unless it
     * would overtake an earlier one.
     */
    public void submit(final CompletableFuture<?> future, final Runnable completion)
    {
        if (!isAwaited(future) || !((HandoverFuture<?>)future).tryHandOver(completion))
        {
            submit(completion);
        }
    }

    /**
     * Works like {@link #submit(CompletableFuture, Runnable)} for each future in a range of a list.
     *
     * @param completion completes the future at an index.
     */
    public void submitAll(
        final List<? extends CompletableFuture<?>> futures,
        final int start,
        final int end,
        final IntConsumer completion)
    {
        int index = start;
        while (index < end && (index == end - 1 || isAwaited(futures.get(index))))
        {
            final int single = index++;
            submit(futures.get(single), () -> completion.accept(single));
        }
        if (index < end)
        {
            synchronized (this)
            {
                extraStepCount += end - index - 1;
                submit(new Series(index, end, completion));
            }
        }
    }

    private boolean isAwaited(final CompletableFuture<?> future)
    {
        return future instanceof HandoverFuture<?> handover && handover.hasWaiter() && isIdle();
    }

    @Override
    public void execute(final Runnable task)
    {
        submit(task);
        flush();
    }

    /** Starts the queued tasks from any thread. */
    public void flush()
    {
        dispatch();
        if (waitingCount > 0)
        {
            onWaiting.run();
        }
    }

    /** Starts the queued tasks. While some remain, this method must be called every {@link #CHECK_INTERVAL_NS}. */
    public void doWork(final long nowNs)
    {
        if (waitingCount > 0)
        {
            dispatch();
        }
        if (waitingCount > 0)
        {
            detectBlockedWorkers(nowNs);
            dispatch();
        }
    }

    /** Returns the number of tasks that have no thread yet. All steps of a series count until it has ended. */
    public int waitingCount()
    {
        return waitingCount;
    }

    /** Returns true if tasks are waiting although the pool cannot grow any further. */
    public synchronized boolean isSaturated()
    {
        return waitingCount > 0 && idle.isEmpty() && workers.size() == MAX_THREADS;
    }

    /** Returns true if every task has finished or is blocked. The caller must keep calling {@link #doWork}. */
    public synchronized boolean isIdleOrBlocked()
    {
        detectBlockedWorkers(host.nanoTime());
        return waitingCount == 0 && activeCount == 0;
    }

    public synchronized boolean isIdle()
    {
        return waitingCount == 0 && idle.size() == workers.size();
    }

    /** Ends the threads that have had no task for a minute, except for one. */
    public synchronized void shrink(final long nowNs)
    {
        while (idle.size() > 1 && nowNs - idle.getLast().idleSinceNs >= KEEP_ALIVE_NS)
        {
            retire(idle.removeLast());
        }
    }

    /** Returns true if the caller is one of the threads. A simulation starts no threads. */
    public synchronized boolean isCurrentThread()
    {
        return threads.contains(Thread.currentThread());
    }

    /** Makes each thread end as soon as it finds no task. */
    public synchronized void close()
    {
        isClosed = true;
        while (!idle.isEmpty())
        {
            retire(idle.remove());
        }
    }

    /** Interrupts every thread. Returns true if all have ended. */
    public synchronized boolean interruptAll()
    {
        threads.removeIf(thread -> !thread.isAlive());
        threads.forEach(Thread::interrupt);
        return threads.isEmpty();
    }

    private void dispatch()
    {
        for (Worker worker = assignNext(); worker != null; worker = assignNext())
        {
            worker.waker.run();
        }
    }

    private synchronized Worker assignNext()
    {
        removeEndedSeries();
        if (waitingCount == 0 || activeCount >= activeLimit || isSaturated())
        {
            return null;
        }
        if (idle.isEmpty() && isEngineThread.getAsBoolean())
        {
            onWaiting.run();
            return null;
        }

        final Worker worker = idle.isEmpty() ? start() : idle.removeFirst();
        assignTo(worker);
        return worker;
    }

    private void assignTo(final Worker worker)
    {
        wasQuick = !quickTasks.isEmpty() && (!wasQuick || tasks.isEmpty());
        final Queue<Runnable> queue = wasQuick ? quickTasks : tasks;
        if (worker.wasChecked || worker.isBlocked) // Writing a volatile field costs a fence.
        {
            worker.wasChecked = false;
            worker.isBlocked = false;
        }
        worker.task = queue.element() instanceof Series series ? series : queue.remove();
        activeCount++;
        countWaiting();
    }

    private void removeEndedSeries()
    {
        if (extraStepCount > 0 && tasks.peek() instanceof Series series && !series.hasNext())
        {
            tasks.remove();
            extraStepCount -= series.length - 1;
            countWaiting();
        }
    }

    private void countWaiting()
    {
        waitingCount = tasks.size() + quickTasks.size() + extraStepCount;
        if (waitingCount == 0)
        {
            activeLimit = parallelism;
        }
    }

    private Worker start()
    {
        final Worker worker = new Worker();
        final Thread thread = host.start(worker);
        if (thread != null)
        {
            worker.waker = () -> LockSupport.unpark(thread);
            threads.removeIf(other -> !other.isAlive());
            threads.add(thread);
        }

        workers.add(worker);
        return worker;
    }

    private synchronized void onFinished(final Worker worker)
    {
        activeCount -= worker.isBlocked ? 0 : 1;
        removeEndedSeries();
        if (waitingCount > 0 && activeCount < activeLimit)
        {
            assignTo(worker);
            return;
        }

        worker.task = null;
        if (isClosed)
        {
            retire(worker);
        }
        else
        {
            worker.idleSinceNs = host.nanoTime();
            idle.addFirst(worker);
        }
    }

    private synchronized void detectBlockedWorkers(final long nowNs)
    {
        if (nowNs - checkNs >= CHECK_INTERVAL_NS)
        {
            checkNs = nowNs;
            final int previousCount = activeCount;
            for (final Worker worker : workers)
            {
                if (worker.task != null && worker.wasChecked && !worker.isBlocked)
                {
                    worker.isBlocked = true;
                    activeCount--;
                }
                worker.wasChecked = true;
            }
            final int newlyBlockedCount = previousCount - activeCount;
            activeLimit = Math.max(parallelism, 2 * newlyBlockedCount - 1);
        }
    }

    private void retire(final Worker worker)
    {
        workers.remove(worker);
        worker.isRetired = true;
        worker.waker.run();
    }
}
