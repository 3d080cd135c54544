package io.hearsay.internal.core.testing;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Waits in real time for another thread or process. The build forbids other test classes to read the system clock.
 * Thread-safe.
 */
public final class Await
{
    /** The maximum time to wait for a condition. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    /**
     * On a busy machine, each yield costs a time slice. A condition that performs work, such as a duty cycle, would
     * hardly progress if the thread yielded after every poll.
     */
    private static final long YIELD_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    private Await()
    {
    }

    /**
     * Polls a condition until it holds.
     *
     * @param condition the condition, which may also perform work.
     * @param description a description of the awaited state for the failure message.
     * @throws AssertionError if {@link #TIMEOUT_NS} elapses or the thread is interrupted.
     */
    public static void until(final BooleanSupplier condition, final String description)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        long yieldedNs = System.nanoTime();
        while (!condition.getAsBoolean())
        {
            if (deadlineNs - System.nanoTime() < 0)
            {
                throw new AssertionError(
                    "Timed out after " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) + " s waiting for " + description);
            }
            if (Thread.currentThread().isInterrupted())
            {
                throw new AssertionError("Interrupted while waiting for " + description);
            }
            Thread.onSpinWait();
            if (System.nanoTime() - yieldedNs >= YIELD_INTERVAL_NS)
            {
                Thread.yield();
                yieldedNs = System.nanoTime();
            }
        }
    }
}
