package io.hearsay.perf.rig;

import java.lang.management.ManagementFactory;
import java.util.HashMap;
import java.util.Map;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import io.hearsay.perf.baselines.LoadSystem;

/**
 * Resources that this process has used up to a moment. Immutable.
 *
 * @param wallNs    the moment.
 * @param cpuNs     processor time of all threads.
 * @param allocated bytes by thread, without the thread that takes this.
 * @param datagrams sent by the system, NaN if it does not tell.
 * @param bytes     of these, NaN if it does not tell.
 */
record ResourceUsage(long wallNs, long cpuNs, Map<Long, Long> allocated, double datagrams, double bytes)
{
    private static final OperatingSystemMXBean SYSTEM =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    static ResourceUsage now(final LoadSystem system)
    {
        final long[] ids = THREADS.getAllThreadIds();
        final long[] bytes = THREADS.getThreadAllocatedBytes(ids);
        final Map<Long, Long> allocated = new HashMap<>();
        for (int i = 0; i < ids.length; i++)
        {
            if (ids[i] != Thread.currentThread().getId())
            {
                allocated.put(ids[i], bytes[i]);
            }
        }

        return new ResourceUsage(
            System.nanoTime(), SYSTEM.getProcessCpuTime(), allocated, system.datagrams(), system.bytes());
    }

    /** Bytes that all threads which are still alive have allocated since an earlier moment. */
    long allocatedSince(final ResourceUsage before)
    {
        return allocated.entrySet().stream()
            .mapToLong((thread) -> Math.max(0, thread.getValue() - before.allocated.getOrDefault(thread.getKey(), 0L)))
            .sum();
    }
}
