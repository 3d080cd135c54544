package io.hearsay.internal.node;

import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.host.EventSource;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import io.hearsay.internal.shm.ClientEvents;

/**
 * Runs the duty cycle of a {@link Conductor}, and sleeps while it is idle. A sleep is preceded by a cycle that starts
 * after the request for a wake-up and finds no work, so no event is missed.
 */
final class ConductorLoop
{
    private static final int EVENTS = ClientEvents.DELIVERY | ClientEvents.RECEIPT;

    private final IntSupplier work;
    private final LongSupplier idleNs;
    private final IntSupplier optionalEvents;
    private final Signal signal;
    private final EngineClient client;
    private final EventSource events;
    private long token;
    private boolean isIdle;
    private boolean maySleep;

    /**
     * Creates a loop.
     *
     * @param work runs one cycle, and returns the amount of work or {@link Host#TERMINATED}.
     * @param idleNs returns the nanoseconds until the next cycle must run, even if there are no events.
     */
    ConductorLoop(
        final EngineClient client,
        final IntSupplier work,
        final LongSupplier idleNs,
        final IntSupplier optionalEvents)
    {
        this.work = work;
        this.idleNs = idleNs;
        this.optionalEvents = optionalEvents;
        this.client = client;
        signal = client.signal();
        events = client.events(EVENTS);
    }

    /** Runs cycles on the calling thread until the conductor has terminated. */
    void run()
    {
        while (cycle() != Host.TERMINATED)
        {
            Thread.interrupted();
            final long durationNs = sleepNs();
            if (durationNs > 0)
            {
                events.await(token, durationNs);
            }
        }
    }

    int cycle()
    {
        final boolean isPrepared = isIdle;
        if (isPrepared)
        {
            token = signal.prepare();
            client.awaitEvents(EVENTS | optionalEvents.getAsInt());
        }
        final int count = work.getAsInt();
        isIdle = count == 0;
        maySleep = isPrepared && isIdle;
        return count;
    }

    /** Returns the nanoseconds until the next cycle, unless an event occurs first. */
    long sleepNs()
    {
        return maySleep && signal.prepare() == token ? Math.max(0, idleNs.getAsLong()) : 0;
    }
}
