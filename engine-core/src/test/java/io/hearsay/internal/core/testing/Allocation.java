package io.hearsay.internal.core.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

import com.sun.management.ThreadMXBean;

/**
 * Measures what a step allocates on the thread of the test.
 */
public final class Allocation
{
    private static final ThreadMXBean THREADS = (ThreadMXBean)ManagementFactory.getThreadMXBean();

    private Allocation()
    {
    }

    public static long of(final Runnable step)
    {
        final long before = THREADS.getCurrentThreadAllocatedBytes();
        step.run();
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    public static void assertEndsAtZero(final int maxBatches, final Runnable batch)
    {
        assertEndsAt(0, maxBatches, batch);
    }

    /**
     * Repeat a batch until it allocates at most a number of bytes. What the JVM allocates while it compiles, and pools
     * while they grow, ends after some batches; what the tested code allocates does not.
     */
    public static void assertEndsAt(final long limit, final int maxBatches, final Runnable batch)
    {
        assertMeasurementEndsAt(limit, maxBatches, () -> of(batch));
    }

    /** Like {@link #assertEndsAt}, for a batch that measures itself and returns the allocated bytes. */
    public static void assertMeasurementEndsAt(final long limit, final int maxBatches, final LongSupplier batch)
    {
        final StringBuilder seen = new StringBuilder();
        long allocated = Long.MAX_VALUE;
        for (int i = 0; i < maxBatches && allocated > limit; i++)
        {
            allocated = batch.getAsLong();
            seen.append(' ').append(allocated);
        }

        assertTrue(allocated <= limit, "at most " + limit + " bytes expected, allocated by each batch:" + seen);
    }
}
