package io.hearsay.internal.node;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.hearsay.internal.engine.EngineTask;
import io.hearsay.internal.host.Host;

/**
 * Runs a node's duty cycle and its callbacks on the engine's thread. A shutdown has to wait for the engine, so both
 * move to dedicated threads when the node begins to close or the engine stops.
 * <p>
 * A callback that waits during back pressure reenters this task, because the back pressure may end only when this node
 * reads its messages. Workers that replace a waiting worker get dedicated threads, which bounds the recursion.
 */
final class EngineThreadTask implements EngineTask, WorkerHost
{
    private final ConnectionReference connection;
    private final Workers workers;
    private final IntSupplier work;
    private final LongSupplier idleNs;
    private final List<Guest> guests = new CopyOnWriteArrayList<>();
    private final Semaphore removal = new Semaphore(0);
    private boolean isRemoved;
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
        final ConnectionReference connection, final Workers workers, final IntSupplier work, final LongSupplier idleNs)
    {
        this.connection = connection;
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
            worker.sharedWaker = connection::wakeConductor;
            guests.add(new Guest(name, worker));
            connection.wakeConductor();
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
            final int count = poll();
            return count != Host.TERMINATED ? count + runGuests() : depth > 1 ? 0 : count;
        }
        finally
        {
            depth = depth - 1;
        }
    }

    private int poll()
    {
        token = connection.get().signal().prepare();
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
            final Guest guest = guests.get(i);
            if (!guest.isRunning)
            {
                guest.isRunning = true;
                final int guestCount = guest.worker.doWork();
                guest.isRunning = false;
                count += Math.abs(guestCount);
                if (guestCount == Host.TERMINATED)
                {
                    guests.remove(guest);
                }
            }
        }

        return count;
    }

    @Override
    public long idleNs()
    {
        return connection.get().signal().prepare() == token ? Math.max(0, idleNs.getAsLong()) : 0;
    }

    @Override
    public void onRemoved()
    {
        removal.release();
    }

    /** Waits until the engine's thread has stopped running this task, and then gives each worker a thread. */
    void awaitRemoval()
    {
        removal.acquireUninterruptibly();
        handOver();
    }

    /** Gives each worker a thread. The engine's thread must not be running this task. */
    synchronized void handOver()
    {
        isRemoved = true;
        for (final Guest guest : guests)
        {
            guest.worker.sharedWaker = null;
            workers.start(guest.name, guest.worker);
        }
        guests.clear();
    }
}
