package io.hearsay.system.faults;

import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import com.sun.management.OperatingSystemMXBean;
import io.hearsay.system.check.Interval;

/** Records the periods in which this machine has no processor time to spare, and can therefore delay any thread. */
final class LoadMonitor implements AutoCloseable
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final double BUSY_LOAD = 0.9;

    private final OperatingSystemMXBean system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<Interval> busyPeriods = new ArrayList<>();
    private long sampleNs = RealTime.nowNs();

    LoadMonitor()
    {
        timer.scheduleWithFixedDelay(this::sample, 0, INTERVAL_NS, TimeUnit.NANOSECONDS);
    }

    synchronized List<Interval> busyPeriods()
    {
        return List.copyOf(busyPeriods);
    }

    private synchronized void sample()
    {
        // A late sample reveals a stall that the load does not show, such as that of a virtual machine.
        final long nowNs = RealTime.nowNs();
        if (system.getCpuLoad() >= BUSY_LOAD || nowNs - sampleNs > INTERVAL_NS * 3 / 2)
        {
            final int last = busyPeriods.size() - 1;
            final boolean isContinued = last >= 0 && busyPeriods.get(last).endNs() == sampleNs;
            busyPeriods.add(new Interval(isContinued ? busyPeriods.remove(last).startNs() : sampleNs, nowNs));
        }
        sampleNs = nowNs;
    }

    @Override
    public void close()
    {
        timer.shutdownNow();
    }
}
