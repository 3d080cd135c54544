package io.hearsay.internal.sim;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;

import io.hearsay.internal.simnet.SimulatedNetwork;
import org.agrona.LangUtil;

/**
 * Lets any number of simulated threads block independently. The event loop runs in a coroutine. When an event blocks,
 * its coroutine is suspended and a new one continues the loop. Coroutines are Java threads that pass control
 * explicitly, so exactly one runs at a time and the run stays deterministic. Code must not block while it holds a
 * monitor that another simulated thread needs.
 */
final class CoroutineScheduler implements Scheduler
{
    private final SimulatedNetwork network;
    private final ExecutorService carriers = Executors.newCachedThreadPool(task ->
    {
        final Thread thread = new Thread(task, "simulation-carrier");
        thread.setDaemon(true);
        return thread;
    });
    private final Set<Coroutine> suspended = new LinkedHashSet<>();
    /** The running coroutine, or null while the test's thread has control. */
    private Coroutine current;

    CoroutineScheduler(final SimulatedNetwork network)
    {
        this.network = network;
    }

    @Override
    public void sleep(final long durationNs)
    {
        if (current != null)
        {
            current.suspend(durationNs);
            return;
        }

        final long limitNs = network.nowNs() + durationNs;
        Coroutine loop;
        do
        {
            loop = start(() -> runEvents(limitNs));
        }
        while (loop.hasBlocked);
    }

    /** Runs a task in a new coroutine, and returns when the task has blocked or ended. */
    void spawn(final Runnable task)
    {
        start(task);
    }

    boolean isInCoroutine()
    {
        return current != null;
    }

    /** The action runs the interrupted thread, and returns when that thread has blocked again or ended. */
    @Override
    public Runnable interrupter()
    {
        return current == null ? () -> {} : current::resume;
    }

    @Override
    public void close()
    {
        while (!suspended.isEmpty())
        {
            suspended.iterator().next().resume();
        }
        carriers.shutdown();
    }

    private Coroutine start(final Runnable task)
    {
        final Coroutine coroutine = new Coroutine(task);
        carriers.execute(coroutine);
        coroutine.resume();
        return coroutine;
    }

    private void runEvents(final long limitNs)
    {
        final Coroutine loop = current;
        while (!loop.hasBlocked && network.step(limitNs))
        {
            // Process simulation events until an event handler blocks this coroutine. Another coroutine then takes
            // over the event loop.
        }
    }

    private final class Coroutine implements Runnable
    {
        private final Semaphore resumed = new Semaphore(0);
        private final Semaphore yielded = new Semaphore(0);
        private final Runnable task;
        private boolean hasBlocked;
        private long resumeCount;
        private Throwable failure;

        Coroutine(final Runnable task)
        {
            this.task = task;
        }

        @Override
        public void run()
        {
            resumed.acquireUninterruptibly();
            try
            {
                task.run();
            }
            catch (final Throwable ex)
            {
                failure = ex;
            }
            finally
            {
                yielded.release();
            }
        }

        void suspend(final long durationNs)
        {
            hasBlocked = true;
            suspended.add(this);
            final long expectedCount = resumeCount;
            network.schedule(durationNs, () ->
            {
                if (resumeCount == expectedCount)
                {
                    resume();
                }
            });
            yielded.release();
            resumed.acquireUninterruptibly();
        }

        /** Runs this coroutine until it blocks again or ends. */
        void resume()
        {
            final Coroutine caller = current;
            current = this;
            resumeCount++;
            suspended.remove(this);
            resumed.release();
            yielded.acquireUninterruptibly();
            current = caller;
            if (failure != null)
            {
                LangUtil.rethrowUnchecked(failure);
            }
        }
    }
}
