package io.hearsay;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.internal.host.Host;

/** Starts and tracks the threads on which a node runs application code. Thread-safe. */
final class Workers
{
    private final Host host;
    private final List<Thread> threads = new ArrayList<>();

    /** A duty cycle whose thread blocks while there is no work. A simulated host polls the cycle instead. */
    abstract static class Worker
    {
        /** Maximum number of tasks per duty cycle. */
        static final int TASK_LIMIT = 256;

        private volatile Thread thread;
        private volatile boolean needsSignal;

        /** Returns the amount of work done, or {@link Host#TERMINATED}. Must not throw. */
        abstract int doWork();

        /** Ensures that another duty cycle starts after this call. */
        final void signal()
        {
            if (needsSignal)
            {
                needsSignal = false;
                LockSupport.unpark(thread);
            }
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
                    // One more cycle runs before parking, to find work that was added without a signal.
                    needsSignal = work == 0;
                }
            }
        }
    }

    Workers(final Host host)
    {
        this.host = host;
    }

    synchronized void start(final String name, final Worker worker)
    {
        if (!host.tryRun(worker::doWork, () -> {}))
        {
            final Thread thread = new Thread(worker::run, name);
            thread.setDaemon(true);
            worker.thread = thread;
            thread.start();
            threads.removeIf(other -> !other.isAlive());
            threads.add(thread);
        }
    }

    /** Returns true if the caller is a worker. Always false on a simulated host. */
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
