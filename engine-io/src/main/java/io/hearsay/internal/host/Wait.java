package io.hearsay.internal.host;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import org.agrona.concurrent.AgentInvoker;

/**
 * Waits for the engine to make progress, first by spinning and then by parking for increasing intervals.
 *
 * @param host the source of time and pauses.
 * @param engineInvoker the invoker that runs the engine during the wait, or null if another thread runs the engine.
 */
public record Wait(Host host, AgentInvoker engineInvoker)
{
    /**
     * The sentinel value that the supplier passed to {@link #await} returns if the engine or client is closed. This
     * value ends the wait.
     */
    public static final long CLOSED = -1;

    private static final long SPIN_NS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int PARKS_PER_WAIT = 8;

    /**
     * Waits until the supplier returns at least the target value. Returns false if the wait times out, the thread is
     * interrupted, or the supplier returns {@link #CLOSED}.
     */
    public boolean await(final long target, final long timeoutNs, final LongSupplier value)
    {
        final long startNs = host.nanoTime();
        long now = value.getAsLong();
        while (now < target && now != CLOSED && pause(startNs, timeoutNs))
        {
            now = value.getAsLong();
        }

        return now != CLOSED && now >= target;
    }

    /**
     * Pauses briefly between two checks of an awaited condition. If the calling thread is responsible for running the
     * engine, first runs one engine duty cycle, and skips the pause if the cycle did any work. Returns false on timeout
     * or interrupt.
     */
    public boolean pause(final long startNs, final long timeoutNs)
    {
        final long elapsedNs = host.nanoTime() - startNs;
        if (elapsedNs >= timeoutNs || Thread.currentThread().isInterrupted())
        {
            return false;
        }

        if (engineInvoker == null || engineInvoker.invoke() == 0)
        {
            host.pause(elapsedNs < SPIN_NS ? 0 : Math.min(MAX_PARK_NS, elapsedNs / PARKS_PER_WAIT));
        }
        return true;
    }
}
