package io.hearsay.internal.host;

import java.util.concurrent.locks.LockSupport;

/**
 * Background work that a host runs in a loop. A service defines its duty cycle and its deadline, but has no loop of
 * its own, so a simulation runs the same code as a real thread.
 */
public interface Service
{
    /** Runs one duty cycle, and returns the work count or {@link Host#TERMINATED}. */
    int doWork();

    /**
     * Returns the nanoseconds until the next cycle must run, 0 if there is input other than datagrams, or
     * {@link Long#MAX_VALUE} if there is no deadline. The host calls this method after a cycle without work. A
     * simulated host also calls it after any cycle of an engine, and after each {@link Host#wake()}.
     */
    long idleNs();

    /** Blocks a real thread until it is woken, or for at most the result of {@link #idleNs()}. May return early. */
    default void sleep(final long durationNs)
    {
        if (durationNs == Long.MAX_VALUE)
        {
            LockSupport.park(this);
        }
        else
        {
            LockSupport.parkNanos(this, durationNs);
        }
    }

    /**
     * Starts the real thread, which determines the service's name and the handling of its failures.
     *
     * @param loop runs the service until it terminates or throws. It can be run again after a failure.
     */
    Thread startThread(Runnable loop);

    /** Releases the service's memory and files when a simulated process is killed. */
    default void abort()
    {
    }

    /** Starts a daemon thread. */
    static Thread startDaemon(final String name, final Runnable task)
    {
        final Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }
}
