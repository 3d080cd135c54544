package io.hearsay.internal.core.testing;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Waits in real time for another thread or process. The build forbids other test classes to read the system clock.
 * Thread-safe.
 */
public final class Await
{
    /** The maximum time to wait for a condition. */
    public static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** A condition that performs work, such as a duty cycle, would hardly progress with a pause after every poll. */
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(200);

    /** The pauses grow with the time waited, up to this limit, so that a long wait leaves the CPU to other tests. */
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final int WAIT_TO_PAUSE_RATIO = 64;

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
        final long startNs = System.nanoTime();
        long resumedNs = startNs;
        while (!condition.getAsBoolean())
        {
            final long nowNs = System.nanoTime();
            if (nowNs - startNs > TIMEOUT_NS)
            {
                throw new AssertionError(
                    "Timed out after " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NS) + " s waiting for " + description);
            }
            if (Thread.currentThread().isInterrupted())
            {
                throw new AssertionError("Interrupted while waiting for " + description);
            }
            Thread.onSpinWait();
            if (nowNs - resumedNs >= POLL_NS)
            {
                LockSupport.parkNanos(Math.min(MAX_PAUSE_NS, (nowNs - startNs) / WAIT_TO_PAUSE_RATIO));
                resumedNs = System.nanoTime();
            }
        }
    }
}
