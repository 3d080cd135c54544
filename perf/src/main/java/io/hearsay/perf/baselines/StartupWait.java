package io.hearsay.perf.baselines;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Waits for a cluster to come up, with a deadline.
 */
final class StartupWait
{
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long LOOK_NS = TimeUnit.MICROSECONDS.toNanos(20);

    private StartupWait()
    {
    }

    /** Poll the condition, which may do the work that makes it true, until it holds; fail after a minute. */
    static void await(final BooleanSupplier condition, final String what)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT_NS;
        while (!condition.getAsBoolean())
        {
            if (deadlineNs - System.nanoTime() < 0)
            {
                throw new IllegalStateException("not in time: " + what);
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }
}
