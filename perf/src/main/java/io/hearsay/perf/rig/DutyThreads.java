package io.hearsay.perf.rig;

import java.util.ArrayList;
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

    private final AtomicReference<Throwable> error = new AtomicReference<>();
    private final List<Thread> threads = new ArrayList<>();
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
                final Thread thread = new Thread(() -> run(agents, idleMode.strategy()), "rig-" + threads.size());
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

    private void run(final Agent[] agents, final IdleStrategy idleStrategy)
    {
        try
        {
            while (isRunning)
            {
                int work = 0;
                for (final Agent agent : agents)
                {
                    work += agent.doWork();
                }
                idleStrategy.idle(work);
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
