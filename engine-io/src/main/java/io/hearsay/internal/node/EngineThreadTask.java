package io.hearsay.internal.node;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.engine.EngineTask;
import io.hearsay.internal.host.Host;

/**
 * Runs a node's duty cycle and its callbacks on the engine's thread. A shutdown has to wait for the engine, so both
 * move to dedicated threads when the node begins to close or the engine stops. They also move if a callback blocks the
 * engine's thread, so that timeouts, health checks and the other listeners keep working.
 * <p>
 * A callback that waits during back pressure reenters this task, because the back pressure may end only when this node
 * reads its messages. Workers that replace a waiting worker get dedicated threads, which bounds the recursion.
 */
final class EngineThreadTask implements EngineTask, WorkerHost
{
    private static final long CHECK_INTERVAL_MS = 500;

    /** A worker is blocked once this many checks have found it in the same call. A process pause counts only once. */
    private static final int BLOCKED_CHECKS = 3;

    private final EngineClient client;
    private final Workers workers;
    private final IntSupplier work;
    private final LongSupplier idleNs;
    private final List<Guest> guests = new CopyOnWriteArrayList<>();
    private final Semaphore removal = new Semaphore(0);
    private volatile boolean isRemoved;

    /** True while the engine's thread runs a worker, rather than the duty cycle. Guarded by this object's lock. */
    private boolean isInWorker;

    /** The number of checks since {@link #isInWorker} was last written. Guarded by this object's lock. */
    private int checkCount;
    private boolean isPolling;
    private volatile int depth;
    private long token;

    private static final class Guest
    {
        private final String name;
        private final Workers.Worker worker;
        private boolean isRunning;

        Guest(final String name, final Workers.Worker worker)
        {
            this.name = name;
            this.worker = worker;
        }
    }

    /**
     * Creates a task.
     *
     * @param work runs one cycle, and returns the amount of work or {@link Host#TERMINATED}.
     * @param idleNs returns the nanoseconds until the next cycle must run, even if there are no events.
     */
    EngineThreadTask(
        final EngineClient client, final Workers workers, final IntSupplier work, final LongSupplier idleNs)
    {
        this.client = client;
        this.workers = workers;
        this.work = work;
        this.idleNs = idleNs;
    }

    @Override
    public synchronized void start(final String name, final Workers.Worker worker)
    {
        if (isRemoved || depth > 1)
        {
            workers.start(name, worker);
        }
        else
        {
            worker.sharedWaker = client::wakePoller;
            guests.add(new Guest(name, worker));
            client.wakePoller();
        }
    }

    @Override
    public int doWork()
    {
        if (isPolling)
        {
            return 0;
        }

        depth = depth + 1;
        try
        {
            final int count = setInWorker(false) ? poll() : Host.TERMINATED;
            return count != Host.TERMINATED ? count + runGuests() : depth > 1 ? 0 : count;
        }
        finally
        {
            depth = depth - 1;
            setInWorker(depth > 0);
        }
    }

    /** Records what the engine's thread does next. Returns false if the duty cycle has moved to another thread. */
    private synchronized boolean setInWorker(final boolean isWorkerNext)
    {
        isInWorker = isWorkerNext;
        checkCount = 0;
        return !isRemoved;
    }

    private int poll()
    {
        token = client.signal().prepare();
        isPolling = true;
        try
        {
            return work.getAsInt();
        }
        finally
        {
            isPolling = false;
        }
    }

    private int runGuests()
    {
        int count = 0;
        for (int i = 0; i < guests.size(); i++)
        {
            final Guest guest = enter(i);
            if (guest != null)
            {
                int guestCount = 0;
                try
                {
                    guestCount = guest.worker.doWork();
                }
                finally
                {
                    exit(guest, guestCount == Host.TERMINATED);
                }
                count += Math.abs(guestCount);
            }
        }

        return count;
    }

    /** Returns the guest with an index and marks it as running, or returns null if this thread may not run it. */
    private synchronized Guest enter(final int index)
    {
        if (isRemoved || guests.get(index).isRunning)
        {
            return null;
        }

        setInWorker(true);
        guests.get(index).isRunning = true;
        return guests.get(index);
    }

    private synchronized void exit(final Guest guest, final boolean isTerminated)
    {
        setInWorker(false);
        guest.isRunning = false;
        if (isTerminated)
        {
            guests.remove(guest);
        }
        else if (isRemoved)
        {
            handOver();
        }
    }

    @Override
    public long idleNs()
    {
        return !isRemoved && client.signal().prepare() == token ? Math.max(0, idleNs.getAsLong()) : 0;
    }

    @Override
    public void onRemoved()
    {
        removal.release();
    }

    /**
     * Waits until the engine's thread has stopped running this task or is blocked in a worker, and then gives each
     * worker a thread. The caller must then run the duty cycle.
     *
     * @return true if the engine's thread is blocked.
     */
    boolean awaitRemoval()
    {
        while (!tryAcquireRemoval())
        {
            if (handOverIfBlocked())
            {
                return true;
            }
        }
        handOver();
        return false;
    }

    private boolean tryAcquireRemoval()
    {
        try
        {
            return removal.tryAcquire(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
        }
        catch (final InterruptedException ignore)
        {
            return false; // The conductor's thread ends only when its node closes.
        }
    }

    private synchronized boolean handOverIfBlocked()
    {
        final boolean isBlocked = isInWorker && ++checkCount >= BLOCKED_CHECKS;
        if (isBlocked)
        {
            handOver();
        }
        return isBlocked;
    }

    /**
     * Gives each worker a thread. A worker that is running on the engine's thread gets its thread when it returns. The
     * engine's thread must not be in the node's duty cycle.
     */
    synchronized void handOver()
    {
        isRemoved = true;
        for (final Guest guest : guests)
        {
            if (!guest.isRunning)
            {
                guest.worker.sharedWaker = null;
                workers.start(guest.name, guest.worker);
                guests.remove(guest);
            }
        }
    }
}
