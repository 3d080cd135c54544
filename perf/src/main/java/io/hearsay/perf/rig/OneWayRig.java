package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;
import io.hearsay.system.support.Build;
import org.agrona.CloseHelper;

/**
 * Measures the one-way latency of messages from their scheduled time, or the maximum throughput. Hearsay's polling API
 * and Aeron, with one driver per node, run on spinning threads. Each system is measured directly after its start, and
 * then warms up until its JIT compilers are idle. After that, the systems alternate in slices of 100 ms.
 * <p>
 * Latencies are reported for <i>all</i> messages, and for those that were <i>not preempted</i>, which excludes the
 * windows that {@link PreemptionMonitor} finds. A ratio is the median over the slices, and its ± column is half of the
 * interquartile range. The options and their defaults are:
 * <ul>
 * <li><code>layouts</code> (invoked,per-thread,random,runner,two-publishers,attached): see {@link #layout};</li>
 * <li><code>rate</code> (10000): messages per second and publisher, where 0 measures maximum throughput;</li>
 * <li><code>arrivals</code> (fixed): also random. The layouts random and two-publishers always have random arrivals,
 * because publishers with fixed intervals alternate, which hides the cost of switching between senders;</li>
 * <li><code>size</code> (64): the message length in bytes;</li>
 * <li><code>mtu</code> (1500): limits the UDP payload of both systems as a link with this MTU would, to 1,472 bytes by
 * default. Use 9000 for datagrams of 8 kB;</li>
 * <li><code>baseline</code> (none): further builds of Hearsay, as commits or jars, see {@link Builds};</li>
 * <li><code>first</code> (2): the number of seconds that are reported before the warm-up;</li>
 * <li><code>warmup</code> (15): the maximum seconds of warm-up per system;</li>
 * <li><code>slices</code> (35): the measured slices per system;</li>
 * <li><code>chart</code> (none): the SVG file to which the percentiles are plotted.</li>
 * </ul>
 */
public final class OneWayRig implements Rig
{
    private static final String HEARSAY = "Hearsay";
    private static final String AERON = "Aeron";
    private static final int SECOND_MS = 1_000;
    private static final int SLICE_MS = 100;
    private static final int SETTLE_MS = 10;
    private static final int DRAIN_TIMEOUT_MS = 3_000;

    /** A higher rate reaches the thresholds of the JIT compilers sooner. */
    private static final int WARM_UP_SPEEDUP = 4;
    private static final int WARM_UP_ROUND_MS = 500;

    /** A compilation counts only when it ends, and can take longer than one round. */
    private static final int IDLE_ROUNDS = 3;

    private static final int IP_AND_UDP_HEADER_LENGTH = 28;
    private static final int MAX_DATAGRAM_LENGTH = 8_192;
    private static final int AERON_FRAME_ALIGNMENT = 32;

    private record Layout(String title, int nodes, int publishers, Placement placement, Arrivals arrivals)
    {
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final Arrivals arrivals = Arrivals.named(options.text("arrivals", "fixed"));
        final List<Layout> layouts =
            options.texts("layouts", "invoked,per-thread,random,runner,two-publishers,attached").stream()
                .map((name) -> layout(name, arrivals)).toList();
        final int rate = options.number("rate", 10_000);
        final String chart = options.text("chart", "");
        if (!chart.isEmpty() && rate == Pacing.UNTHROTTLED)
        {
            throw new IllegalArgumentException("Cannot plot latencies with rate=0. Remove the option chart.");
        }
        if (!Object.class.getModule().isOpen("sun.nio.ch", getClass().getModule()))
        {
            out.println("Hearsay cannot use GSO. Add the JVM flag --add-opens java.base/sun.nio.ch=ALL-UNNAMED.");
        }
        if (!PreemptionMonitor.Kernel.isAvailable())
        {
            out.println("Preemptions are detected only on Linux, so no messages are excluded.");
        }

        final List<Row> plotted = new ArrayList<>();
        try (Builds builds = new Builds(options))
        {
            for (final Layout layout : layouts)
            {
                final long startNs = System.nanoTime();
                try (Run run = new Run(layout, rate, options, results))
                {
                    plotted.addAll(run.measure(builds.baselines()));
                }
                out.printf("%s took %.1f s.%n", layout.title, (System.nanoTime() - startNs) / 1e9);
            }
        }
        if (!chart.isEmpty())
        {
            Files.writeString(Path.of(chart), LatencyChart.plot(plotted, rate));
        }
    }

    /** The application's threads run embedded engines. Other engines share one thread, as in an AgentRunner. */
    private static Layout layout(final String name, final Arrivals arrivals)
    {
        return switch (name)
        {
            case "invoked" -> new Layout("Embedded, 2 engines on one thread", 2, 1, Placement.ALL, arrivals);
            case "per-thread" ->
                new Layout("Embedded, one engine per thread", 2, 1, Placement.PUBLISHER_OTHERS, arrivals);
            case "random" -> new Layout(
                "Embedded, one per thread, random arrivals", 2, 1, Placement.PUBLISHER_OTHERS, Arrivals.RANDOM);
            case "runner" -> new Layout("AgentRunner, 3 engines", 3, 1, Placement.APP_ENGINES, arrivals);
            case "two-publishers" ->
                new Layout("AgentRunner, 3 engines, 2 random publishers", 3, 2, Placement.APP_ENGINES, Arrivals.RANDOM);
            case "attached" -> new Layout("Attached, 3 engines", 3, 1, Placement.ATTACHED, arrivals);
            default -> throw new IllegalArgumentException("Invalid option layouts=" + name +
                ". Use invoked, per-thread, random, runner, two-publishers or attached.");
        };
    }

    /** Returns the longest UDP payload that both systems can send over IPv4 without fragmentation. */
    static int datagramLength(final int mtu)
    {
        return Math.min(MAX_DATAGRAM_LENGTH, mtu - IP_AND_UDP_HEADER_LENGTH) & -AERON_FRAME_ALIGNMENT;
    }

    /** The clusters of one layout. All of them rest, except for the cluster that is being measured. */
    private static final class Run implements AutoCloseable
    {
        private final Map<String, Cluster> clusters = new LinkedHashMap<>();
        private final Layout layout;
        private final int rate;
        private final RigOptions options;
        private final Results results;
        private final OneWayReport report;

        Run(final Layout layout, final int rate, final RigOptions options, final Results results)
        {
            this.layout = layout;
            this.rate = rate;
            this.options = options;
            this.results = results;
            report = new OneWayReport(layout.title, rate == Pacing.UNTHROTTLED);
        }

        /** Adds all results, and returns the rows of the single slices. */
        List<Row> measure(final List<Build> baselines) throws IOException
        {
            final int length = datagramLength(options.number("mtu", 1_500));
            start(HEARSAY, spec("hearsay", "OCB " + length), List.of());
            start(AERON, spec("aeron-mdc", "MTU " + length + " each"), List.of());
            for (final Build build : baselines)
            {
                start(build.label(), spec("hearsay", "OCB " + length), build.flags());
            }

            final Map<String, Row> warmUps = warmUp();
            final Map<String, Long> compiledMs = new LinkedHashMap<>();
            for (final String system : clusters.keySet())
            {
                compiledMs.put(system, clusters.get(system).compiledMs());
            }
            final Map<String, List<Slice>> slices = measureSlices();
            for (final String system : clusters.keySet())
            {
                results.add(warmUps.get(system)
                    .metric("compiler ms before the slices", compiledMs.get(system))
                    .metric("during the slices", clusters.get(system).compiledMs() - compiledMs.get(system)));
            }

            final List<Row> rows = report.slices(slices);
            rows.forEach(results::add);
            report.pooled(slices).forEach(results::add);
            report.ratios(slices, HEARSAY, AERON).forEach(results::add);
            baselines.forEach((build) -> report.ratios(slices, build.label(), AERON).forEach(results::add));
            baselines.forEach((build) -> report.ratios(slices, HEARSAY, build.label()).forEach(results::add));
            return rows;
        }

        private LoadSpec spec(final String system, final String variant)
        {
            return new LoadSpec(
                system, variant, layout.nodes, layout.publishers, options.number("size", 64), layout.placement,
                IdleMode.SPINNING, rate == Pacing.UNTHROTTLED ? 1 << 24 : 1 << 21);
        }

        /** Starts a cluster and measures its first seconds, during which it does not rest. */
        private void start(final String system, final LoadSpec spec, final List<String> flags) throws IOException
        {
            final List<String> allFlags = new ArrayList<>(flags);
            allFlags.add("-XX:-UsePerfData"); // Otherwise, every JVM preempts a spinning thread 20 times per second.
            final Cluster cluster = new Cluster(spec, DRAIN_TIMEOUT_MS, allFlags);
            clusters.put(system, cluster);
            cluster.start();
            for (int second = 1; second <= options.number("first", 2); second++)
            {
                results.add(
                    report.firstSecond(system, second, cluster.slice(rate, layout.arrivals, second, SECOND_MS)));
            }
            cluster.rest(true);
        }

        /** The clusters alternate, so that the compilers of one cluster also work during the rounds of the others. */
        private Map<String, Row> warmUp() throws IOException
        {
            final int maxRounds = options.number("warmup", 15) * SECOND_MS / WARM_UP_ROUND_MS;
            final Map<String, List<Long>> compiledMs = new LinkedHashMap<>();
            for (final String system : clusters.keySet())
            {
                compiledMs.put(system, new ArrayList<>(List.of(clusters.get(system).compiledMs())));
            }
            for (int round = 0; round < maxRounds; round++)
            {
                for (final String system : clusters.keySet())
                {
                    if (!areCompilersIdle(compiledMs.get(system)))
                    {
                        final Cluster cluster = clusters.get(system);
                        slice(cluster, WARM_UP_SPEEDUP * rate, round, WARM_UP_ROUND_MS - SLICE_MS);
                        slice(cluster, rate, round, SLICE_MS);
                        compiledMs.get(system).add(cluster.compiledMs());
                    }
                }
            }

            final Map<String, Row> rows = new LinkedHashMap<>();
            compiledMs.forEach((system, totals) -> rows.put(system, report.row(system)
                .of("compilers", areCompilersIdle(totals) ? "idle" : "still busy")
                .metric("warm-up s", (totals.size() - 1.0) * WARM_UP_ROUND_MS / SECOND_MS)));
            return rows;
        }

        /** Takes the total compilation time before the warm-up and after each of its rounds. */
        private static boolean areCompilersIdle(final List<Long> totalsMs)
        {
            final int last = totalsMs.size() - 1;
            return last >= IDLE_ROUNDS && Compilers.areIdle(
                totalsMs.get(last) - totalsMs.get(last - IDLE_ROUNDS),
                TimeUnit.MILLISECONDS.toNanos(IDLE_ROUNDS * WARM_UP_ROUND_MS));
        }

        private Map<String, List<Slice>> measureSlices() throws IOException
        {
            final List<String> order = new ArrayList<>(clusters.keySet());
            final Map<String, List<Slice>> slices = new LinkedHashMap<>();
            order.forEach((system) -> slices.put(system, new ArrayList<>()));
            for (int round = 0; round < options.number("slices", 35); round++)
            {
                for (final String system : order)
                {
                    slices.get(system).add(slice(clusters.get(system), rate, round, SLICE_MS));
                }
                Collections.rotate(order, 1); // Every system takes every position, so a drift affects all alike.
            }
            return slices;
        }

        private Slice slice(final Cluster cluster, final int sliceRate, final int seed, final int durationMs)
            throws IOException
        {
            cluster.rest(false);
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SETTLE_MS)); // Overdue timers run first.
            final Slice slice = cluster.slice(sliceRate, layout.arrivals, seed, durationMs);
            cluster.rest(true);
            return slice;
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(clusters.values());
        }
    }
}
