package io.hearsay.internal.node.file;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongUnaryOperator;

import io.hearsay.NodeClosedException;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The thread of a store, which alternates between submitted tasks and a duty cycle. It may block. Thread-safe. */
@NullMarked
final class AgentThread implements Service, Executor
{
    private static final int TASKS_PER_CYCLE = 256;

    private final Host host;
    private final String name;
    private final Consumer<Throwable> errorHandler;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> termination;
    private LongUnaryOperator cycle = _ -> Long.MAX_VALUE;
    private Runnable onStop = () -> {};
    private Runnable onAbort = () -> {};
    private long dueNs;
    private volatile @Nullable Thread thread;
    private volatile boolean isStopping;

    AgentThread(final Host host, final String name, final Consumer<Throwable> errorHandler)
    {
        this.host = host;
        this.name = name;
        this.errorHandler = errorHandler;
        termination = host.newFuture();
    }

    /**
     * Starts the thread.
     *
     * @param dutyCycle receives the time, and returns the longest time until it must run again.
     * @param stop      runs last on the thread.
     * @param abort     runs instead if a simulated process is killed.
     */
    void start(final LongUnaryOperator dutyCycle, final Runnable stop, final Runnable abort)
    {
        cycle = dutyCycle;
        onStop = stop;
        onAbort = abort;
        dueNs = host.nanoTime();
        host.start(this);
    }

    /** Queues a task, which is dropped if the thread stops first. */
    @Override
    public void execute(final Runnable task)
    {
        if (!isStopping)
        {
            tasks.add(task);
            wake();
        }
    }

    /** Makes the thread stop, and returns a future that completes once it has. */
    CompletableFuture<Void> stop()
    {
        isStopping = true;
        wake();
        return termination;
    }

    boolean isStopping()
    {
        return isStopping;
    }

    private void wake()
    {
        LockSupport.unpark(thread);
        host.wake();
    }

    @Override
    public int doWork()
    {
        final boolean isLastCycle = isStopping;
        try
        {
            if (isLastCycle)
            {
                onStop.run();
            }
            else
            {
                for (int i = 0; i < TASKS_PER_CYCLE && !tasks.isEmpty(); i++)
                {
                    tasks.remove().run();
                }
                final long nowNs = host.nanoTime();
                dueNs = nowNs + cycle.applyAsLong(nowNs);
            }
        }
        catch (final NodeClosedException _)
        {
            isStopping = true;
        }
        catch (final RuntimeException | Error ex)
        {
            // The state may be inconsistent. Stopping fails the futures, and takes this holder out of the receipts.
            isStopping = true;
            errorHandler.accept(new IllegalStateException(
                "The thread " + name + " has failed, so its file store is closed. Open the store again.", ex));
        }
        if (isLastCycle)
        {
            tasks.clear();
            termination.complete(null);
            return Host.TERMINATED;
        }
        return idleNs() == 0 ? 1 : 0;
    }

    @Override
    public long idleNs()
    {
        return isStopping || !tasks.isEmpty() ? 0 : Math.max(0, dueNs - host.nanoTime());
    }

    @Override
    public Thread startThread(final Runnable loop)
    {
        return Service.startDaemon(name, () ->
        {
            thread = Thread.currentThread();
            loop.run();
        });
    }

    @Override
    public void abort()
    {
        isStopping = true;
        onAbort.run();
    }
}
