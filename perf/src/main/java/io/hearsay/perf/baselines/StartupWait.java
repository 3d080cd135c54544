package io.hearsay.perf.baselines;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Waits for a benchmark cluster to start.
 */
public final class StartupWait
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private StartupWait()
    {
    }

    /** Polls a condition, which may also drive the cluster, until it holds. Fails after one minute. */
    public static void await(final BooleanSupplier condition, final String description)
    {
        await(condition, description, 0);
    }

    /** Works like {@link #await(BooleanSupplier, String)} with longer pauses, which leave the CPUs to a measurement. */
    public static void await(final BooleanSupplier condition, final String description, final int pauseMs)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean())
        {
            if (deadlineNs - System.nanoTime() < 0)
            {
                throw new IllegalStateException("Timed out after 60 s waiting until " + description + ".");
            }
            LockSupport.parkNanos(Math.max(POLL_INTERVAL_NS, TimeUnit.MILLISECONDS.toNanos(pauseMs)));
        }
    }
}
