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
 * Generates load on the nodes in this process and collects the results. For each measurement, a control thread calls
 * {@link #prepare}, {@link #publish} (if the process has publishers), {@link #settle} and {@link #figures}.
 * <p>
 * Latency measurements between processes require {@link System#nanoTime()} to be a system-wide clock, as on Linux.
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

    /** Starts the local nodes and waits until they are connected to all other nodes. */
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
     * Resets the counters for a new measurement and returns the current time. The measurement number must differ from
     * the previous number. See {@link Pacing} for the rate.
     */
    long prepare(final int nextMeasurement, final int nextRate)
    {
        measurement = nextMeasurement;
        rate = nextRate;
        ledger.prepare(measurement, rate == Pacing.FLOOD ? Publisher.FLOOD_SAMPLE_MASK : 0);
        before = ResourceUsage.now(system);
        return before.wallNs();
    }

    /** Publishes for a duration and returns the number of messages that each local publisher offered. */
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
                throw new IllegalStateException(
                    "A publisher stalled: it had not finished 60 s after the end of the measurement.");
            }
            LockSupport.parkNanos(LOOK_NS);
        }

        return orders.stream().mapToLong(Publisher.Order::offered).toArray();
    }

    /**
     * Waits until the local nodes have delivered all offered messages, or until no message has arrived within the
     * timeout. Records the time of the last delivery with a resolution of 0.5 ms.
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
        // A process that only publishes must not contribute to the time of the last delivery.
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
