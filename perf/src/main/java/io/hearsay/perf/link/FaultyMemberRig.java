package io.hearsay.perf.link;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import io.hearsay.system.support.SwitchedNetwork;

/**
 * Measures the healthy receivers of a 5 MB/s stream while one member pauses, has a thin link or crashes. It requires
 * root, and <code>RESULTS.md</code> explains the results. The options and their defaults are:
 * <ul>
 * <li><code>systems</code> (hearsay,hearsay-max-lag,aeron-min,aeron-max,jgroups): the systems, whose order rotates
 * between rounds;</li>
 * <li><code>nodes</code> (3): the number of hosts, including the publisher and the faulty member;</li>
 * <li><code>rounds</code> (3) and <code>warmup</code> (4): the repetitions, and the seconds before the first
 * phase;</li>
 * <li><code>thinSeconds</code> (7) and <code>seconds</code> (2): the durations of the thin link and of each other
 * phase. The thin link lasts longer so that the backlog exceeds the buffers of every system;</li>
 * <li><code>chart</code> (none): the SVG file to which the medians are plotted.</li>
 * </ul>
 */
public final class FaultyMemberRig implements Rig
{
    private static final int LENGTH = 5_000;
    private static final int MESSAGES_PER_SECOND = 1_000;
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1) / MESSAGES_PER_SECOND;
    private static final int HOST_MBPS = 1_000;
    private static final int THIN_MBPS = 20;
    private static final String PAUSE_SECONDS = "0.8";
    /** A receiver has caught up when it is at most this number of messages behind the schedule. */
    private static final int CAUGHT_UP_MESSAGES = 50;
    /** Exceeds <code>maxLag</code>, so that a member that has caught up is in sync before the next fault. */
    private static final long SETTLE_NS = TimeUnit.MILLISECONDS.toNanos(700);
    private static final long POLL_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long RECOVERY_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);

    /** The faults in the order in which one cluster undergoes them. */
    private enum Fault
    {
        NONE, PAUSE, THIN_LINK, CRASH
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<Protocol> protocols = new ArrayList<>(
            options.texts("systems", "hearsay,hearsay-max-lag,aeron-min,aeron-max,jgroups").stream()
                .map(Protocol::named).toList());
        final int nodes = options.number("nodes", 3);
        final int warmup = options.number("warmup", 4);
        final int seconds = options.number("seconds", 2);
        final int thinSeconds = options.number("thinSeconds", 7);
        if (nodes < 3 || seconds == 0 || thinSeconds == 0)
        {
            throw new IllegalArgumentException(
                "Invalid options " + options.used() + ". Use at least 3 nodes, and phases of at least 1 second.");
        }
        final Optional<String> unavailableReason = ShapedNetwork.unavailableReason();
        if (unavailableReason.isPresent())
        {
            throw new IOException(unavailableReason.get());
        }

        for (int round = 1; round <= options.number("rounds", 3); round++)
        {
            for (final Protocol protocol : protocols)
            {
                try (SwitchedNetwork network = new SwitchedNetwork(nodes, HOST_MBPS);
                    Broadcast broadcast = new Broadcast(network, protocol))
                {
                    final Trial trial = new Trial(network, broadcast, broadcast.publish(LENGTH, INTERVAL_NS));
                    for (final Row row : trial.run(protocol, warmup, seconds, thinSeconds, out))
                    {
                        results.add(row);
                        out.println("round " + round + ": " + row);
                    }
                }
            }
            Collections.rotate(protocols, 1);
        }

        final String chart = options.text("chart", "");
        if (!chart.isEmpty())
        {
            final String title = "A stream of 5 kB messages at 5 MB/s while one of " + nodes +
                " members is faulty: medians of " + options.number("rounds", 3) + " rounds";
            Files.writeString(Path.of(chart), FaultyMemberChart.plot(results.rows(), title));
        }
    }

    /** A finished phase, with the faulty member's losses and loss reports, which are NaN if they are unknown. */
    private record Outcome(Fault fault, Phase phase, double lost, double reports, double recoverySeconds)
    {
        Row toRow(final Protocol protocol, final List<long[]> healthy)
        {
            return new Row().of("system", protocol.label())
                .of("fault", fault.name().toLowerCase(Locale.ROOT).replace('_', ' '))
                .metric("p50 ms", highest(healthy, (each) -> phase.latencyMs(each, 50)))
                .metric("p99 ms", highest(healthy, (each) -> phase.latencyMs(each, 99)))
                .metric("max ms", highest(healthy, (each) -> phase.latencyMs(each, 100)))
                .metric("MB/s",
                    healthy.stream().mapToDouble((each) -> phase.megabytesPerSecond(each, LENGTH)).min().orElseThrow())
                .metric("healthy lost", highest(healthy, phase::lost))
                .metric("faulty lost", lost)
                .metric("faulty reports", reports)
                .metric("recovery s", recoverySeconds);
        }

        private static double highest(final List<long[]> healthy, final ToDoubleFunction<long[]> metric)
        {
            return healthy.stream().mapToDouble(metric).max().orElseThrow();
        }
    }

    /** One cluster whose stream started at the given time. Its last host is the faulty member. */
    private record Trial(SwitchedNetwork network, Broadcast broadcast, long startNs)
    {
        List<Row> run(
            final Protocol protocol, final int warmup, final int seconds, final int thinSeconds, final PrintStream out)
            throws IOException
        {
            final List<Outcome> outcomes = new ArrayList<>();
            Endpoint.sleepUntil(startNs + TimeUnit.SECONDS.toNanos(warmup));
            boolean hasRecovered = awaitRecovery(scheduledAt(System.nanoTime()));
            for (final Fault fault : Fault.values())
            {
                if (!hasRecovered)
                {
                    out.println("Skipped " + fault + " for " + protocol.label() +
                        ", because a receiver has not caught up: " + broadcast.deliveries());
                    continue;
                }
                Endpoint.sleepUntil(System.nanoTime() + (fault == Fault.PAUSE ? 0 : SETTLE_NS));
                final Outcome outcome = measure(fault, fault == Fault.THIN_LINK ? thinSeconds : seconds);
                outcomes.add(outcome);
                hasRecovered = Double.isFinite(outcome.recoverySeconds());
            }

            // Fetching the latencies delays deliveries, so it follows the last phase.
            final List<long[]> healthy = new ArrayList<>();
            for (int host = 1; host < network.hostCount() - 1; host++)
            {
                healthy.add(broadcast.latenciesNs(host));
            }
            return outcomes.stream().map((outcome) -> outcome.toRow(protocol, healthy)).toList();
        }

        private Outcome measure(final Fault fault, final int seconds) throws IOException
        {
            final int host = network.hostCount() - 1;
            final Deliveries before = broadcast.deliveries().get(host - 1);
            final int first = scheduledAt(System.nanoTime());
            final Phase phase = new Phase(first, first + seconds * MESSAGES_PER_SECOND, INTERVAL_NS);
            final long endNs = startNs + phase.limit() * INTERVAL_NS;
            if (fault == Fault.PAUSE)
            {
                // One shell sends both signals, so the member resumes even if this JVM is killed.
                final long pid = broadcast.lastPid();
                network.host(host).run(
                    "trap '' INT TERM; kill -STOP " + pid + "; sleep " + PAUSE_SECONDS + "; kill -CONT " + pid);
            }
            else if (fault == Fault.THIN_LINK)
            {
                network.limitRate(host, THIN_MBPS);
                Endpoint.sleepUntil(endNs);
                network.limitRate(host, HOST_MBPS);
            }
            else if (fault == Fault.CRASH)
            {
                broadcast.killLast();
            }
            Endpoint.sleepUntil(endNs);

            final boolean hasRecovered = awaitRecovery(phase.limit());
            final double recoverySeconds = hasRecovered ? (System.nanoTime() - endNs) / 1e9 : Double.POSITIVE_INFINITY;
            if (fault == Fault.CRASH)
            {
                return new Outcome(fault, phase, Double.NaN, Double.NaN, recoverySeconds);
            }

            final Deliveries after = broadcast.deliveries().get(host - 1);
            final double lost = hasRecovered ? after.skipped() - before.skipped() : Double.NaN;
            return new Outcome(fault, phase, lost, after.gaps() - before.gaps(), recoverySeconds);
        }

        /** Waits until every live receiver has reached the limit and caught up. Returns false after the timeout. */
        private boolean awaitRecovery(final int limit) throws IOException
        {
            final long deadlineNs = System.nanoTime() + RECOVERY_TIMEOUT_NS;
            while (System.nanoTime() - deadlineNs < 0)
            {
                final List<Deliveries> all = broadcast.deliveries();
                if (all.stream().anyMatch((each) -> each.misordered() > 0))
                {
                    throw new IllegalStateException("Messages were duplicated or reordered: " + all);
                }
                if (all.stream().allMatch((each) ->
                    each.small() + each.skipped() >= Math.max(limit, scheduledAt(each.timeNs()) - CAUGHT_UP_MESSAGES)))
                {
                    return true;
                }
                Endpoint.sleepUntil(System.nanoTime() + POLL_INTERVAL_NS);
            }
            return false;
        }

        private int scheduledAt(final long timeNs)
        {
            return (int)((timeNs - startNs) / INTERVAL_NS);
        }
    }
}
