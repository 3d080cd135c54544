package io.hearsay.internal.node;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.internal.host.Host;

/** Starts and tracks the threads on which a node runs application code. Thread-safe. */
final class Workers implements WorkerHost
{
    private final Host host;
    private final List<Thread> threads = new ArrayList<>();

    /**
     * A task that runs repeatedly on a dedicated thread, which parks while there is no work. In a simulation, the
     * simulator calls the task directly and no thread is started.
     */
    abstract static class Worker
    {
        /** The maximum number of tasks that a worker runs in one call to {@link #doWork()}. */
        static final int TASK_LIMIT = 256;

        private volatile Runnable unparker;
        private volatile boolean needsSignal;

        /** Wakes the thread that the worker shares with others, or is null if the worker does not share one. */
        volatile Runnable sharedWaker;

        /**
         * Runs one iteration of this worker's loop. Returns the amount of work done, or {@link Host#TERMINATED} to end
         * the loop. Must not throw.
         */
        abstract int doWork();

        /** Wakes the worker's thread if necessary, so that {@link #doWork()} runs at least once after this call. */
        final void signal()
        {
            final Runnable waker = sharedWaker;
            if (waker != null)
            {
                waker.run();
            }
            else if (needsSignal)
            {
                needsSignal = false;
                unparker.run();
            }
        }

        /** Runs one iteration on a simulated thread, which may then sleep unless it was signaled in the meantime. */
        private int cycle()
        {
            needsSignal = true;
            return doWork();
        }

        private void run()
        {
            for (int work = doWork(); work != Host.TERMINATED; work = doWork())
            {
                if (work == 0 && needsSignal)
                {
                    Thread.interrupted();
                    LockSupport.park(this);
                }
                else
                {
                    // If there was no work, set needsSignal so that other threads wake this thread when they add work.
                    // The loop then checks for work once more before parking, because work added just before the flag
                    // was set causes no wake-up.
                    needsSignal = work == 0;
                }
            }
        }
    }

    Workers(final Host host)
    {
        this.host = host;
    }

    @Override
    public synchronized void start(final String name, final Worker worker)
    {
        worker.unparker = host::wake;
        if (!host.tryRun(worker::cycle, () -> worker.needsSignal ? Long.MAX_VALUE : 0, () -> {}))
        {
            final Thread thread = new Thread(worker::run, name);
            thread.setDaemon(true);
            worker.unparker = () -> LockSupport.unpark(thread);
            thread.start();
            threads.removeIf(other -> !other.isAlive());
            threads.add(thread);
        }
    }

    /**
     * Returns true if the calling thread is one of the worker threads. Always returns false in a simulation, which
     * starts no threads.
     */
    synchronized boolean isCurrentThread()
    {
        return threads.contains(Thread.currentThread());
    }

    /** Interrupts every running thread. Returns true if all threads have ended. */
    synchronized boolean interruptAll()
    {
        threads.removeIf(thread -> !thread.isAlive());
        threads.forEach(Thread::interrupt);
        return threads.isEmpty();
    }
}
