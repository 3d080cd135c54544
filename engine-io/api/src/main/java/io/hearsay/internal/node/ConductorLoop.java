package io.hearsay.internal.node;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Service;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.ClientEvents;
import org.agrona.concurrent.NanoClock;

/**
 * Runs the duty cycle of a {@link Conductor}, and sleeps while it is idle. A sleep is preceded by a cycle that starts
 * after the request for a wake-up and finds no work, so no event is missed.
 * <p>
 * Waking a thread takes longer than handling a few messages. While this loop sleeps, the thread of the node's own
 * engine therefore handles its events itself. It wakes the loop only for a backlog or for an earlier deadline, and it
 * never waits for the loop. The two threads exclude each other with a permit.
 */
final class ConductorLoop implements Service
{
    private static final int EVENTS = ClientEvents.DELIVERY | ClientEvents.RECEIPT;

    /** The deadlines are computed from several readings of the clock, so equal ones differ slightly. */
    private static final long DEADLINE_TOLERANCE_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private final Work work;
    private final NanoClock clock;
    private final Signal signal;
    private final NodeClient client;
    private final EventSource events;

    /** Guards {@link #work} and the writes of all fields. It is not reentrant, because a simulation has one thread. */
    private final Semaphore permit = new Semaphore(1);
    private Thread thread;
    private boolean isIdle;
    private volatile long token;
    private volatile long deadlineNs;
    private volatile boolean maySleep;

    /** The work of a conductor. The methods of its duty cycle are never called concurrently. */
    interface Work
    {
        /** The result of {@link #pollEvents()} if the loop's own thread must continue. */
        int UNFINISHED = -1;

        /** Runs one cycle, and returns the amount of work or {@link Host#TERMINATED}. */
        int doWork();

        /** Handles events without blocking or throwing, and returns the amount of work or {@link #UNFINISHED}. */
        int pollEvents();

        /** Returns the nanoseconds until the next cycle must run, even if there are no events. */
        long idleNs();

        /** Returns the {@link ClientEvents} that the loop must wait for besides deliveries and receipts. */
        int optionalEvents();

        /** Runs the host's loop on the conductor's thread, and resumes it after a failure. */
        void supervise(Runnable loop);

        /** Releases the node when its simulated process is killed. */
        void abort();
    }

    ConductorLoop(final NodeClient client, final NanoClock clock, final Work work)
    {
        this.work = work;
        this.clock = clock;
        this.client = client;
        signal = client.attachment().signal();
        events = client.attachment().newWait(EVENTS).source();
    }

    @Override
    public Thread startThread(final Runnable loop)
    {
        return Service.startDaemon("hearsay-conductor", () -> work.supervise(loop));
    }

    @Override
    public void sleep(final long durationNs)
    {
        events.await(token, durationNs);
    }

    @Override
    public void abort()
    {
        work.abort();
    }

    @Override
    public int doWork()
    {
        permit.acquireUninterruptibly();
        try
        {
            thread = Thread.currentThread();
            maySleep = false;
            final boolean isPrepared = isIdle;
            if (isPrepared)
            {
                token = signal.prepare();
                client.connection().awaitEvents(EVENTS | work.optionalEvents());
            }
            final int count = work.doWork();
            isIdle = count == 0;
            if (isPrepared && isIdle)
            {
                deadlineNs = work.idleNs() + clock.nanoTime();
                maySleep = true;
            }
            return count;
        }
        finally
        {
            permit.release();
        }
    }

    @Override
    public long idleNs()
    {
        return maySleep && signal.prepare() == token ? Math.max(0, deadlineNs - clock.nanoTime()) : 0;
    }

    /** Handles the events that the engine has just reported, or wakes the loop. Runs on the engine's thread. */
    void onEngineEvent()
    {
        boolean isHandled = false;
        try
        {
            isHandled = maySleep && permit.tryAcquire() && pollAndRelease();
        }
        finally
        {
            if (!isHandled)
            {
                signal.signal();
            }
        }
    }

    private boolean pollAndRelease()
    {
        try
        {
            // Other threads may be waiting for the same events. Any other signal means that the loop is about to run.
            if (!maySleep || signal.signalExcept(thread) != token + 1 || work.pollEvents() == Work.UNFINISHED)
            {
                return false;
            }

            token++;
            client.connection().awaitEvents(EVENTS | work.optionalEvents());
            return work.pollEvents() == 0 && work.idleNs() + clock.nanoTime() - deadlineNs >= -DEADLINE_TOLERANCE_NS;
        }
        finally
        {
            permit.release();
        }
    }
}
