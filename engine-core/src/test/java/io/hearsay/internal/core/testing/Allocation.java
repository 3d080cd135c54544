package io.hearsay.internal.core.testing;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.function.LongSupplier;

import com.sun.management.ThreadMXBean;

/**
 * Measures the heap allocation of code that runs on the test thread.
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
     * Repeats a workload until one repetition allocates at most {@code limit} bytes. Allocation by JIT compilation and
     * growing pools stops after a few repetitions, whereas steady-state allocation fails the assertion.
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

        assertTrue(
            allocated <= limit, "Expected at most " + limit + " allocated bytes, but the batches allocated:" + seen);
    }
}
