package io.hearsay.perf.rig;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Product;
import org.agrona.concurrent.Agent;

/**
 * Generates load on the nodes in this process and collects the results. For each measurement, a control thread calls
 * {@link #prepare}, {@link #publish}, {@link #drain} and {@link #result}.
 * <p>
 * The parent process sets the start time, so {@link System#nanoTime()} must be a system-wide clock, as on Linux.
 */
final class LoadDriver implements AutoCloseable
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final long PUBLISHING_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);

    private final LoadSpec spec;
    private final DeliveryTracker tracker;
    private final Product system;
    private final List<Publisher> publishers = new ArrayList<>();
    private final DutyThreads threads;
    private int measurement;
    private int rate;
    private ResourceUsage before;
    private ResourceUsage after;
    private long lastNs;

    /** Starts the nodes and waits until they are connected. */
    LoadDriver(final LoadSpec spec, final Path engineDirectory)
    {
        this.spec = spec;
        tracker = new DeliveryTracker(spec);
        system = Baselines.start(spec, engineDirectory, tracker);
        final List<Agent> applications = new ArrayList<>();
        final List<Agent> engines = new ArrayList<>();
        for (int node = 0; node < spec.nodes(); node++)
        {
            final Publisher application = new Publisher(system, node, spec.size());
            applications.add(application);
            engines.add(system.engine(node));
            if (node < spec.publishers())
            {
                publishers.add(application);
            }
        }
        threads = new DutyThreads(
            DutyThreads.groups(spec.placement(), applications, engines, spec.publishers()), spec.idleMode());
    }

    /**
     * Resets the counters for a new measurement and returns the current time. The measurement number must differ from
     * the previous number. See {@link Pacing} for the rate.
     */
    long prepare(final int nextMeasurement, final int nextRate)
    {
        measurement = nextMeasurement;
        rate = nextRate;
        tracker.prepare(measurement, rate == Pacing.UNTHROTTLED ? Publisher.LATENCY_SAMPLE_MASK : 0);
        before = ResourceUsage.now(system);
        return before.wallNs();
    }

    /** Publishes for a duration and returns the number of messages that each publisher offered. */
    long[] publish(final long startNs, final long durationNs, final Arrivals arrivals, final int seed)
    {
        final Pacing pacing = new Pacing(rate, startNs, startNs + durationNs, spec.capacity());
        final List<Publisher.Job> jobs = new ArrayList<>();
        for (final Publisher publisher : publishers)
        {
            final Publisher.Job job = new Publisher.Job(measurement, pacing.of(arrivals, seed, jobs.size()));
            jobs.add(job);
            publisher.publish(job);
        }
        if (pacing.isPaced())
        {
            LockSupport.parkNanos(pacing.endNs() - System.nanoTime()); // Polling would preempt the measured threads.
        }
        while (jobs.stream().anyMatch((job) -> job.offered() < 0))
        {
            threads.rethrowFailure();
            if (System.nanoTime() - startNs - durationNs > PUBLISHING_TIMEOUT_NS)
            {
                throw new IllegalStateException(
                    "A publisher stalled: it had not finished 60 s after the end of the measurement.");
            }
            LockSupport.parkNanos(POLL_INTERVAL_NS);
        }

        return jobs.stream().mapToLong(Publisher.Job::offered).toArray();
    }

    /**
     * Waits until the nodes have delivered all offered messages, or until no message has arrived within the
     * timeout. Records the time of the last delivery with a resolution of 0.5 ms.
     */
    void drain(final long drainTimeoutNs, final long[] offered)
    {
        final long expected = tracker.expected(offered);
        long received = tracker.received();
        lastNs = System.nanoTime();
        while (received < expected && System.nanoTime() - lastNs < drainTimeoutNs)
        {
            threads.rethrowFailure();
            LockSupport.parkNanos(POLL_INTERVAL_NS);
            final long now = tracker.received();
            if (now != received)
            {
                received = now;
                lastNs = System.nanoTime();
            }
        }
        after = ResourceUsage.now(system);
    }

    DutyThreads threads()
    {
        return threads;
    }

    /** See {@link DeliveryCounter#samples()}. */
    long[][] samples()
    {
        return tracker.samples();
    }

    LoadResult result(final long[] offered)
    {
        threads.rethrowFailure();
        return new LoadResult(
            lastNs,
            tracker.received(),
            tracker.duplicates(),
            tracker.delivered(offered),
            tracker.latencies(),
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
