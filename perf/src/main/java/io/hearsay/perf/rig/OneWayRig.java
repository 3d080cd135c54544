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
import org.agrona.CloseHelper;

/**
 * Measures the one-way latency of 64-byte messages from their scheduled time. Hearsay's polling API and Aeron, with one
 * driver per node, alternate in slices of 100 ms on spinning threads. The options and their defaults are:
 * <ul>
 * <li><code>layouts</code> (invoked,runner,attached,per-thread): see {@link #layout};</li>
 * <li><code>rate</code> (10000): messages per second, where 0 measures maximum throughput;</li>
 * <li><code>slices</code> (35) and <code>warmup</code> (45): the measured and the discarded slices per system;</li>
 * <li><code>chart</code> (none): the SVG file to which the percentiles are plotted.</li>
 * </ul>
 */
public final class OneWayRig implements Rig
{
    static final String LAYOUT = "layout";

    private static final String HEARSAY = "Hearsay";
    private static final int SLICE_MS = 100;
    private static final int SETTLE_MS = 10;
    private static final int DRAIN_TIMEOUT_MS = 3_000;

    private record Layout(String title, int nodes, Placement placement)
    {
        LoadSpec spec(final String system, final String variant)
        {
            return new LoadSpec(system, variant, nodes, 1, 64, placement, IdleMode.SPINNING, 1 << 21);
        }
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<Layout> layouts =
            options.texts("layouts", "invoked,runner,attached,per-thread").stream().map(OneWayRig::layout).toList();
        final List<Row> all = new ArrayList<>();
        try
        {
            for (final Layout layout : layouts)
            {
                final long startNs = System.nanoTime();
                for (final Map<String, Row> slice : measure(layout, options))
                {
                    slice.forEach((system, row) -> all.add(summarize(layout, system, row, slice.get(HEARSAY))));
                }
                out.printf("%s took %.1f s.%n", layout.title, (System.nanoTime() - startNs) / 1e9);
            }
        }
        finally
        {
            all.forEach(results::add);
        }
        final String chart = options.text("chart", "");
        if (!chart.isEmpty())
        {
            Files.writeString(Path.of(chart), LatencyChart.plot(all, options.number("rate", 10_000)));
        }
    }

    private static Layout layout(final String name)
    {
        return switch (name)
        {
            case "invoked" -> new Layout("Invoked by the application, 2 nodes", 2, Placement.ALL);
            case "runner" -> new Layout("On an agent thread, 3 nodes", 3, Placement.APP_ENGINES);
            case "attached" -> new Layout("Attached from another process, 3 nodes", 3, Placement.ATTACHED);
            case "per-thread" -> new Layout("One engine per thread, 2 nodes", 2, Placement.PUBLISHER_OTHERS);
            default -> throw new IllegalArgumentException(
                "Invalid option layouts=" + name + ". Use invoked, runner, attached or per-thread.");
        };
    }

    private static Row summarize(final Layout layout, final String system, final Row measured, final Row hearsay)
    {
        final Row row = new Row().of(LAYOUT, layout.title).of(LoadPlan.SYSTEM, system);
        LatencyChart.PERCENTILES.forEach((name) -> row.metric(name + " µs", measured.metric(name + " µs")));
        return row.metric(LoadResult.THROUGHPUT, measured.metric(LoadResult.THROUGHPUT))
            .metric(LoadResult.LOST, measured.metric(LoadResult.LOST))
            .metric("Hearsay's p50 / this", hearsay.metric(LoadResult.MEDIAN) / measured.metric(LoadResult.MEDIAN));
    }

    private static List<Map<String, Row>> measure(final Layout layout, final RigOptions options) throws IOException
    {
        final Map<String, Cluster> clusters = new LinkedHashMap<>();
        try
        {
            start(clusters, HEARSAY, layout.spec("hearsay", "OCB 8192"));
            start(clusters, "Aeron", layout.spec("aeron-mdc", "MTU 8192 each"));

            final int rate = options.number("rate", 10_000);
            final int warmUpCount = options.number("warmup", 45);
            final List<String> order = new ArrayList<>(clusters.keySet());
            final List<Map<String, Row>> slices = new ArrayList<>();
            for (int i = 0; i < warmUpCount + options.number("slices", 35); i++)
            {
                final Map<String, Row> slice = new LinkedHashMap<>();
                clusters.keySet().forEach((system) -> slice.put(system, new Row()));
                for (final String system : order)
                {
                    // A higher rate reaches the thresholds of the JIT compiler sooner.
                    measureSlice(clusters.get(system), i < warmUpCount / 2 ? 4 * rate : rate, slice.get(system));
                }
                slices.add(slice);
                Collections.reverse(order); // A drift in the machine's speed then affects all clusters alike.
            }
            return slices.subList(warmUpCount, slices.size());
        }
        finally
        {
            CloseHelper.closeAll(clusters.values());
        }
    }

    private static void start(final Map<String, Cluster> clusters, final String system, final LoadSpec spec)
        throws IOException
    {
        final Cluster cluster = new Cluster(spec, DRAIN_TIMEOUT_MS, List.of());
        clusters.put(system, cluster);
        cluster.start();
        cluster.rest(true);
    }

    private static void measureSlice(final Cluster cluster, final int rate, final Row row) throws IOException
    {
        cluster.rest(false);
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(SETTLE_MS)); // Overdue timers run first.
        cluster.measure(rate, SLICE_MS, row);
        cluster.rest(true);
    }
}
