package io.hearsay.system.faults;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import static java.time.Duration.ofMillis;

/** The clock of the fault tests. On Linux, all processes share its origin, so their timestamps are comparable. */
final class RealTime
{
    private static final Duration POLL_INTERVAL = ofMillis(50);

    private RealTime()
    {
    }

    static long nowNs()
    {
        return System.nanoTime();
    }

    /** Lets time pass, for the duration of a fault or to pace a workload. */
    static void pass(final Duration duration)
    {
        final long deadlineNs = nowNs() + duration.toNanos();
        for (long leftNs = duration.toNanos(); leftNs > 0; leftNs = deadlineNs - nowNs())
        {
            LockSupport.parkNanos(leftNs);
        }
    }

    /** Waits for a condition, and returns false if the timeout passes first. */
    static boolean await(final BooleanSupplier condition, final Duration timeout)
    {
        final long deadlineNs = nowNs() + timeout.toNanos();
        while (!condition.getAsBoolean())
        {
            if (nowNs() > deadlineNs)
            {
                return false;
            }
            pass(POLL_INTERVAL);
        }
        return true;
    }
}
