package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Builds;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.DoubleStream;

import static io.hearsay.perf.defaults.ProcessCluster.NODES;
import static io.hearsay.perf.defaults.ProcessCluster.pauseMs;
import static io.hearsay.perf.defaults.ProcessCluster.percentile;

/**
 * Compares the <code>systems</code> (hearsay and jgroups) and the {@link Builds} in <code>baseline</code> (none), with
 * three processes each. It reports the median and the quartiles of each {@link Figure}, and of the ratios between the
 * first system and the others. <code>perf/README.md</code> describes the systems and the <code>workloads</code>.
 * <p>
 * The workload <code>start</code> uses <code>rounds</code> (3) new clusters of each contender. For the others, one
 * cluster of each contender runs the selected workloads until its JIT compilers are idle, but for at most
 * <code>warmup</code> (15) seconds. The clusters then alternate in <code>slices</code> (11) short measurements of each
 * workload. If <code>profile</code> names a directory, each node writes a flight recording of the slices into it.
 */
public final class DefaultsRig implements Rig
{
    private static final String START = "start";
    private static final String IDLE = "idle";
    private static final String COUNTS = "counts";
    private static final String DEFAULT_WORKLOADS =
        "start,flood,json,1k,threads,topics,open-requests,64k,1m,request-1m,request,put,echo,idle";
    private static final String LONG_MESSAGES = "-Dhearsay.publicationRingLength=32m";

    private static final int FIRST_COUNT = 1_000;
    private static final int FIRST_FLOOD_MS = 1_000;
    private static final int SETTLE_MS = 2_000;
    private static final int IDLE_SLICES = 5;
    private static final int IDLE_SLICE_MS = 2_000;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> names = options.texts("workloads", DEFAULT_WORKLOADS);
        final List<Workload> workloads =
            names.stream().filter(name -> !List.of(START, IDLE, COUNTS).contains(name)).map(Workload::of).toList();
        final Map<String, ProcessCluster> clusters = new LinkedHashMap<>();
        final Figures figures = new Figures();
        try (Builds builds = new Builds(options))
        {
            final List<Contender> contenders = Contender.of(options.texts("systems", "hearsay,jgroups"), builds);
            try
            {
                if (names.contains(START))
                {
                    measureStarts(contenders, options.number("rounds", 3), figures);
                }
                if (names.equals(List.of(START)))
                {
                    return;
                }

                for (final Contender contender : contenders)
                {
                    final ProcessCluster cluster =
                        (workloads.contains(Workload.FLOOD_16M) ? contender.with(LONG_MESSAGES) : contender).start();
                    clusters.put(contender.label(), cluster);
                    final Row ramp = new Row().of("system", contender.label());
                    cluster.warmUp(workloads, options.number("warmup", 15), ramp);
                    results.add(ramp);
                    out.println(ramp);
                }
                startProfiles(clusters, options.text("profile", ""));
                measureSteadyState(clusters, workloads, options.number("slices", 11), figures);
                if (names.contains(IDLE))
                {
                    measureIdle(clusters, figures);
                }
                for (final String label : names.contains(COUNTS) ? clusters.keySet() : List.<String>of())
                {
                    clusters.get(label).count(label).forEach(results::add);
                }
            }
            finally
            {
                figures.report(contenders.stream().map(Contender::label).toList(), results);
                CloseHelper.closeAll(clusters.values());
            }
        }
    }

    /** Lets the clusters alternate in slices of each workload. A slice is too short for a p99, so that covers all. */
    static void measureSteadyState(
        final Map<String, ProcessCluster> clusters, final List<Workload> workloads, final int sliceCount,
        final Figures figures) throws IOException
    {
        for (final Workload workload : workloads)
        {
            final Map<String, DoubleStream.Builder> latenciesUs = new LinkedHashMap<>();
            for (final String label : clusters.keySet())
            {
                latenciesUs.put(label, DoubleStream.builder());
                clusters.get(label).rehearse(workload); // Another workload may have changed the compiled code.
            }
            Contest.alternate(clusters.keySet(), sliceCount, label ->
            {
                final ProcessCluster.Slice slice = clusters.get(label).measure(workload);
                slice.figures().forEach((figure, value) -> figures.add(workload.toString(), figure, label, value));
                Arrays.stream(slice.latenciesUs()).forEach(latenciesUs.get(label));
            });
            if (!workload.isFlood())
            {
                latenciesUs.forEach((label, all) ->
                    figures.add(workload.toString(), Figure.P99, label, percentile(all.build().toArray(), 99)));
            }
        }
    }

    private static void measureStarts(final List<Contender> contenders, final int roundCount, final Figures figures)
        throws IOException
    {
        for (int round = 0; round < roundCount; round++)
        {
            for (final Contender contender : contenders)
            {
                try (ProcessCluster cluster = contender.start())
                {
                    final String label = contender.label();
                    pauseMs(SETTLE_MS);
                    figures.add(START, Figure.START, label, cluster.startMs(0));
                    figures.add(START, Figure.JOIN, label, cluster.startMs(1));
                    figures.add(START, Figure.MEMORY, label, cluster.usage().residentMegabytes() / NODES);

                    final int rate = Workload.ONE_WAY.rate();
                    final double[] first =
                        Arrays.stream(cluster.latenciesUs(Workload.ONE_WAY, rate, rate)).limit(FIRST_COUNT).toArray();
                    figures.add(START, Figure.P50, label, percentile(first, 50));
                    figures.add(START, Figure.P99, label, percentile(first, 99));
                    figures.add(
                        START, Figure.RATE, label, cluster.flood(Workload.FLOOD, FIRST_FLOOD_MS).thousandsPerSecond());
                }
            }
        }
    }

    /** Idle clusters do not disturb each other, so they are measured at the same time. */
    private static void measureIdle(final Map<String, ProcessCluster> clusters, final Figures figures)
        throws IOException
    {
        pauseMs(SETTLE_MS);
        final Map<String, ProcessUsage> previous = new LinkedHashMap<>();
        for (int i = 0; i <= IDLE_SLICES; i++)
        {
            for (final String label : clusters.keySet())
            {
                final ProcessUsage usage = clusters.get(label).usage();
                final ProcessUsage before = previous.put(label, usage);
                if (before != null)
                {
                    figures.add(IDLE, Figure.WAKE_UPS, label, usage.wakeUpsPerSecondSince(before) / NODES);
                    figures.add(IDLE, Figure.IDLE_CPU, label, usage.cpuPercentSince(before) / NODES);
                }
            }
            pauseMs(i < IDLE_SLICES ? IDLE_SLICE_MS : 0);
        }
    }

    private static void startProfiles(final Map<String, ProcessCluster> clusters, final String directory)
        throws IOException
    {
        if (!directory.isEmpty())
        {
            for (final String label : clusters.keySet())
            {
                clusters.get(label)
                    .startProfiles(Files.createDirectories(Path.of(directory)).resolve(label.replaceAll("\\W", "-")));
            }
        }
    }
}
