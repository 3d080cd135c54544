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
 * never waits for the loop.
 * <p>
 * Likewise, the engine's monitor runs the timers of an idle node when it wakes up for its own checks. The file system
 * can block the monitor, so the loop still wakes up every few seconds, and takes over if the monitor is overdue. All
 * three threads exclude each other with a permit.
 */
final class ConductorLoop implements Service
{
    private static final int EVENTS = ClientEvents.DELIVERY | ClientEvents.RECEIPT;

    /** The deadlines are computed from several readings of the clock, so equal ones differ slightly. */
    private static final long DEADLINE_TOLERANCE_NS = TimeUnit.MICROSECONDS.toNanos(500);
    /** Only a sleep of at least this length is left to the monitor, which checks its files at every tick. */
    private static final long MIN_TICK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long STANDBY_NS = TimeUnit.SECONDS.toNanos(3);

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
    /** The time by which some thread must run the next cycle. */
    private long deadlineNs;
    /** The end of the loop's sleep. It is after the deadline if the monitor is responsible for the next cycle. */
    private volatile long wakeNs;
    private boolean isOnStandby;
    /** The time of the monitor's next tick. Only the monitor writes it, and needs no permit for that. */
    private volatile long tickNs;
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

        /** Works like {@link #pollEvents()}, but also runs the timers that are due. */
        int pollTimers();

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
        tickNs = clock.nanoTime() - 1;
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
                planSleep();
                maySleep = true;
            }
            return count;
        }
        finally
        {
            permit.release();
        }
    }

    private void planSleep()
    {
        final long idleNs = work.idleNs();
        final long nowNs = clock.nanoTime();
        final long tickDelayNs = tickNs - nowNs;
        deadlineNs = nowNs + idleNs;
        isOnStandby = idleNs >= MIN_TICK_NS && tickDelayNs >= 0 && tickDelayNs <= idleNs;
        wakeNs = isOnStandby ? nowNs + STANDBY_NS : deadlineNs;
    }

    @Override
    public long idleNs()
    {
        return maySleep && signal.prepare() == token ? Math.max(0, wakeNs - clock.nanoTime()) : 0;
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

    /** Runs a cycle for a loop that is on standby, and returns the time of the next tick. Runs on the monitor. */
    long onTick(final long latestNs)
    {
        tickNs = latestNs;
        boolean isHandled = false;
        try
        {
            isHandled = permit.tryAcquire() && tickAndRelease();
        }
        finally
        {
            if (!isHandled)
            {
                signal.signal();
            }
        }

        return tickNs;
    }

    private boolean tickAndRelease()
    {
        try
        {
            if (!isOnStandby || !maySleep || signal.prepare() != token)
            {
                return true;
            }

            client.connection().awaitEvents(EVENTS | work.optionalEvents());
            final long idleNs = work.pollTimers() == 0 ? work.idleNs() : 0;
            if (idleNs < MIN_TICK_NS)
            {
                return false;
            }

            deadlineNs = clock.nanoTime() + idleNs;
            if (deadlineNs - tickNs < 0)
            {
                tickNs = deadlineNs;
            }
            return true;
        }
        finally
        {
            permit.release();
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
