package io.hearsay.perf.rig;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.LoadSystem;
import io.hearsay.perf.baselines.ProcessLayout;
import org.agrona.concurrent.Agent;

/**
 * The nodes of a cluster that are in this process, under load. One thread, beside those that work, takes it through
 * each measurement: {@link #prepare}, {@link #publish} where there are publishers, {@link #settle}, {@link #figures}.
 * <p>
 * Latency between processes relies on {@link System#nanoTime()} being one clock for the whole machine, as on Linux.
 */
final class LoadDriver implements AutoCloseable
{
    private static final long LOOK_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long PUBLISHING_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final LoadSpec spec;
    private final ProcessLayout site;
    private final DeliveryTracker ledger;
    private final LoadSystem system;
    private final List<Publisher> publishers = new ArrayList<>();
    private final DutyThreads threads;
    private int measurement;
    private int rate;
    private ResourceUsage before;
    private ResourceUsage after;
    private long lastNs;

    /** Start the nodes, and wait until they know all others. */
    LoadDriver(final LoadSpec spec, final ProcessLayout site)
    {
        this.spec = spec;
        this.site = site;
        ledger = new DeliveryTracker(spec, site);
        system = Baselines.start(spec, site, ledger);
        final List<Agent> applications = new ArrayList<>();
        final List<Agent> engines = new ArrayList<>();
        for (int node = 0; node < spec.nodes(); node++)
        {
            if (site.has(node))
            {
                final Publisher application = new Publisher(system, ledger, node, spec.size());
                applications.add(application);
                engines.add(system.engine(node));
                if (node < spec.publishers())
                {
                    publishers.add(application);
                }
            }
        }
        threads = new DutyThreads(
            DutyThreads.groups(spec.placement(), applications, engines, spec.publishers()), spec.idling());
    }

    /**
     * Count from now on, and return the time. The measurement has another number than the one before; the rate is as in
     * {@link Pacing}.
     */
    long prepare(final int nextMeasurement, final int nextRate)
    {
        measurement = nextMeasurement;
        rate = nextRate;
        ledger.prepare(measurement, rate == Pacing.FLOOD ? Publisher.FLOOD_SAMPLE_MASK : 0);
        before = ResourceUsage.now(system);
        return before.wallNs();
    }

    /** Publish, and return how many messages each publisher here offered. */
    long[] publish(final long startNs, final long durationNs)
    {
        final Pacing pacing = new Pacing(rate, startNs, startNs + durationNs, spec.capacity());
        final List<Publisher.Order> orders = new ArrayList<>();
        for (final Publisher publisher : publishers)
        {
            final Publisher.Order order = new Publisher.Order(measurement, pacing);
            orders.add(order);
            publisher.publish(order);
        }
        while (orders.stream().anyMatch((order) -> order.offered() < 0))
        {
            threads.requireHealth();
            if (System.nanoTime() - startNs - durationNs > PUBLISHING_TIMEOUT_NS)
            {
                throw new IllegalStateException("a publisher stands still");
            }
            LockSupport.parkNanos(LOOK_NS);
        }

        return orders.stream().mapToLong(Publisher.Order::offered).toArray();
    }

    /**
     * Wait until everything that was offered, by publisher, is delivered here, or nothing has come for a while. The
     * time of the last delivery is exact to half a millisecond.
     */
    void settle(final long patienceNs, final long[] offered)
    {
        final long owed = ledger.owed(offered);
        long received = ledger.received();
        lastNs = System.nanoTime();
        while (received < owed && System.nanoTime() - lastNs < patienceNs)
        {
            threads.requireHealth();
            LockSupport.parkNanos(LOOK_NS);
            final long now = ledger.received();
            if (now != received)
            {
                received = now;
                lastNs = System.nanoTime();
            }
        }
        after = ResourceUsage.now(system);
    }

    LoadResult figures(final long[] offered)
    {
        threads.requireHealth();
        // A process that expects nothing does not know when the last delivery was made.
        final boolean isOwed = site.isOneProcess() || ledger.owed(offered) > 0;
        return new LoadResult(
            isOwed ? lastNs : before.wallNs(),
            ledger.received(),
            ledger.duplicates(),
            ledger.delivered(offered),
            ledger.latencies(),
            after.wallNs() - before.wallNs(),
            after.cpuNs() - before.cpuNs(),
            after.allocatedSince(before),
            after.datagrams() - before.datagrams(),
            after.bytes() - before.bytes());
    }

    @Override
    public void close()
    {
        threads.close();
        system.close();
    }
}
