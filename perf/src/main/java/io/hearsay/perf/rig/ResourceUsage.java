package io.hearsay.perf.rig;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.hearsay.perf.baselines.Product;

/**
 * A snapshot of the cumulative resource usage of this process.
 *
 * @param wallNs the time of the snapshot.
 * @param cpuNs the CPU time of all threads.
 * @param allocated the allocated bytes by thread ID, excluding the thread that took the snapshot.
 * @param datagrams the number of datagrams sent, or NaN if unavailable.
 * @param bytes the UDP payload bytes sent, or NaN if unavailable.
 */
record ResourceUsage(long wallNs, long cpuNs, Map<Long, Long> allocated, double datagrams, double bytes)
{
    private static final OperatingSystemMXBean SYSTEM =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    static ResourceUsage now(final Product system)
    {
        final long[] ids = THREADS.getAllThreadIds();
        final long[] bytes = THREADS.getThreadAllocatedBytes(ids);
        final Map<Long, Long> allocated = new HashMap<>();
        for (int i = 0; i < ids.length; i++)
        {
            if (ids[i] != Thread.currentThread().threadId())
            {
                allocated.put(ids[i], bytes[i]);
            }
        }

        return new ResourceUsage(
            System.nanoTime(), SYSTEM.getProcessCpuTime(), allocated, system.datagrams(), system.bytes());
    }

    /** Returns the bytes allocated since an earlier snapshot by threads that are still alive. */
    long allocatedSince(final ResourceUsage before)
    {
        return allocated.entrySet().stream()
            .mapToLong((thread) -> Math.max(0, thread.getValue() - before.allocated.getOrDefault(thread.getKey(), 0L)))
            .sum();
    }
}
