package io.hearsay.internal.engine;

import java.lang.invoke.VarHandle;
import java.util.Queue;
import java.util.concurrent.Executor;

import org.agrona.ErrorHandler;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

/**
 * Passes an engine's file operations to a background thread, which runs them in order. The engine's thread runs them
 * itself if there is no such thread or the queue is full, so that no task is lost and unreleased memory is bounded.
 */
public final class FileTasks implements Executor
{
    static final int CAPACITY = 256;

    private final Queue<Runnable> queue = new OneToOneConcurrentArrayQueue<>(CAPACITY);
    private final ErrorHandler errorHandler;
    /** Wakes the background thread, or is null if there is none. */
    private volatile Runnable waker;

    FileTasks(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
    }

    /** Leaves further tasks to a thread that calls {@link #drain()} when it is woken. */
    public void start(final Runnable threadWaker)
    {
        waker = threadWaker;
    }

    /** Queues a task without allocating. Only the engine's thread may call this method. */
    @Override
    public void execute(final Runnable task)
    {
        while (!queue.offer(task))
        {
            drain();
        }

        VarHandle.fullFence(); // Either a concurrent stop() finds the task, or this thread finds no waker.
        final Runnable current = waker;
        if (current == null)
        {
            drain();
        }
        else
        {
            current.run();
        }
    }

    /** Returns once all queued tasks have finished, with the number that the caller has run. Thread-safe. */
    public int drain()
    {
        for (int count = 0; true; count++)
        {
            try
            {
                if (!runNext())
                {
                    return count;
                }
            }
            catch (final Throwable ex)
            {
                errorHandler.onError(ex); // The lock is not held here, because the handler may close the engine.
            }
        }
    }

    private synchronized boolean runNext()
    {
        final Runnable task = queue.poll();
        if (task != null)
        {
            task.run();
        }
        return task != null;
    }

    public boolean isStopped()
    {
        return waker == null;
    }

    /** Finishes the queued tasks, and leaves further ones to the engine's thread. Thread-safe and idempotent. */
    public void stop()
    {
        final Runnable previous = waker;
        waker = null;
        drain();
        if (previous != null)
        {
            previous.run();
        }
    }
}
