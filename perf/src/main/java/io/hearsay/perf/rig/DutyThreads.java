package io.hearsay.perf.rig;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.Placement;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;

/**
 * Runs the duty cycles of agents on background threads until closed. An exception terminates the affected thread, and
 * the first exception is recorded. The caller starts and closes the agents.
 */
final class DutyThreads implements AutoCloseable
{
    private static final long JOIN_TIMEOUT_MS = 10_000;
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(400);

    /** Only every 16th cycle reads the clock to monitor preemptions. */
    private static final int MONITOR_MASK = 15;

    private final AtomicReference<Throwable> error = new AtomicReference<>();
    private final List<Thread> threads = new ArrayList<>();
    private final List<PreemptionMonitor> monitors = new ArrayList<>();
    private volatile boolean isRunning = true;
    private volatile boolean isResting;

    /** Starts one thread per group of agents, skipping empty groups and null agents. */
    DutyThreads(final List<List<Agent>> groups, final IdleMode idleMode)
    {
        for (final List<Agent> group : groups)
        {
            final Agent[] agents = group.stream().filter(Objects::nonNull).toArray(Agent[]::new);
            if (agents.length > 0)
            {
                final PreemptionMonitor monitor = new PreemptionMonitor(System::nanoTime);
                monitors.add(monitor);
                final Thread thread = new Thread(() -> run(agents, idleMode, monitor), "rig-" + threads.size());
                thread.setDaemon(true);
                threads.add(thread);
            }
        }
        threads.forEach(Thread::start);
    }

    /** Groups the applications and engines by thread. Both lists must start with the publishing nodes. */
    static List<List<Agent>> groups(
        final Placement placement, final List<Agent> applications, final List<Agent> engines, final int publishers)
    {
        final int nodes = applications.size();
        return switch (placement)
        {
            case APP_ENGINES -> List.of(applications, engines);
            case ALL, ATTACHED -> List.of(concat(applications, engines));
            case PUBLISHER_OTHERS -> List.of(
                concat(applications.subList(0, publishers), engines.subList(0, publishers)),
                concat(applications.subList(publishers, nodes), engines.subList(publishers, nodes)));
        };
    }

    private static List<Agent> concat(final List<Agent> first, final List<Agent> second)
    {
        final List<Agent> both = new ArrayList<>(first);
        both.addAll(second);
        return both;
    }

    private void run(final Agent[] agents, final IdleMode idleMode, final PreemptionMonitor monitor)
    {
        final IdleStrategy idleStrategy = idleMode.strategy();
        final boolean isMonitored = idleMode == IdleMode.SPINNING && PreemptionMonitor.Kernel.isAvailable();
        try (PreemptionMonitor.Kernel kernel = isMonitored ? new PreemptionMonitor.Kernel() : null)
        {
            int cycle = 0;
            while (isRunning)
            {
                int work = 0;
                for (final Agent agent : agents)
                {
                    work += agent.doWork();
                }
                idleStrategy.idle(work);
                if (isMonitored && (++cycle & MONITOR_MASK) == 0)
                {
                    monitor.poll(kernel);
                }
                if (isResting)
                {
                    LockSupport.parkNanos(REST_NS);
                }
            }
        }
        catch (final Throwable ex)
        {
            error.compareAndSet(null, ex);
        }
    }

    /** While they rest, the threads leave the processors to another cluster, and only prevent timeouts. */
    void rest(final boolean shouldRest)
    {
        isResting = shouldRest;
        threads.forEach(LockSupport::unpark);
    }

    /** Returns the start and end of each window since a time in which a spinning thread was preempted. */
    long[] preemptedWindows(final long sinceNs)
    {
        return monitors.stream().map((monitor) -> monitor.windowsSince(sinceNs)).flatMapToLong(Arrays::stream)
            .toArray();
    }

    /** Throws an exception if any benchmark thread has failed. */
    void rethrowFailure()
    {
        final Throwable first = error.get();
        if (first != null)
        {
            throw new IllegalStateException("A benchmark thread failed: " + first, first);
        }
    }

    @Override
    public void close()
    {
        isRunning = false;
        rest(false);
        try
        {
            for (final Thread thread : threads)
            {
                thread.join(JOIN_TIMEOUT_MS);
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }
}
