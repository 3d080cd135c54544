package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.PollingProcess;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import io.hearsay.system.support.Build;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Compares the working tree with the commit <code>baseline</code> (HEAD) within five minutes, and fails if it has
 * regressed. The working tree's benchmarks run against both libraries, which alternate in short slices:
 * <ul>
 * <li>the polling API on one thread, whose times may grow by 10%, and which must not allocate more;</li>
 * <li>the typed API in three processes, as in {@link DefaultsRig}. Its counts may grow by 10%. Its times depend on the
 * scheduler, and may grow by 30%.</li>
 * </ul>
 */
public final class RegressionRig implements Rig
{
    private static final double MAX_RATIO = 1.1;
    private static final double MAX_SCHEDULED_RATIO = 1.3;
    private static final int POLLING_WARM_UP_SECONDS = 20;
    private static final int POLLING_SLICES = 41;
    private static final int TYPED_WARM_UP_SECONDS = 35;
    private static final int TYPED_SLICES = 15;
    private static final List<Workload> WORKLOADS =
        List.of(Workload.REQUEST, Workload.PUT, Workload.ECHO, Workload.FLOOD);

    /** The system calls and context switches depend on scheduling, so a single count can mislead. */
    private static final int COUNT_ROUNDS = 3;
    private static final List<String> POLLING_TIMES = List.of("polled message ns", "polled request ns");
    private static final String POLLING_ALLOCATION = "bytes per polled message";

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final Path directory = Files.createTempDirectory("hearsay-baseline-");
        try
        {
            final List<Build> builds =
                List.of(Build.ofCommit(options.text("baseline", "HEAD"), directory), Build.ofWorkingTree());
            out.println("Comparing " + builds.get(1).label() + " with " + builds.get(0).label() + " on " +
                Results.model() + ", " + Runtime.getRuntime().availableProcessors() + " processors, JDK " +
                Runtime.version());
            final List<Row> polling = measurePolling(builds);
            final Figures figures = new Figures();
            final List<Row> counts = measureTyped(builds, figures, results);
            polling.forEach(results::add);
            figures.report(List.of(builds.get(1).label(), builds.get(0).label()), results);
            counts.forEach(results::add);

            final Comparison comparison = compare(builds, polling, figures, counts);
            out.println(comparison);
            comparison.requireNoRegression();
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private static Comparison compare(
        final List<Build> builds, final List<Row> polling, final Figures figures, final List<Row> counts)
    {
        final Comparison comparison = new Comparison();
        final Build before = builds.get(0);
        final Build after = builds.get(1);
        for (final String time : POLLING_TIMES)
        {
            comparison.add(time, values(polling, before, time), values(polling, after, time), MAX_RATIO, 0);
        }
        comparison.add(POLLING_ALLOCATION, values(polling, before, POLLING_ALLOCATION),
            values(polling, after, POLLING_ALLOCATION), MAX_RATIO, 0.1);

        for (final Workload workload : WORKLOADS)
        {
            comparison.add(
                workload + (workload.isFlood() ? " time per message" : " p50"), times(figures, workload, before),
                times(figures, workload, after), MAX_SCHEDULED_RATIO, 0);
        }

        for (final String operation : List.of("request", "put"))
        {
            final List<Row> rows = counts.stream().filter(row -> operation.equals(row.parameter("per"))).toList();
            for (final String count : ProcessCluster.COUNTS)
            {
                comparison.add(
                    count + " per " + operation, values(rows, before, count), values(rows, after, count), MAX_RATIO, 0);
            }
        }
        return comparison;
    }

    private static List<Double> times(final Figures figures, final Workload workload, final Build build)
    {
        if (workload.isFlood())
        {
            return figures.values(workload.toString(), Figure.RATE, build.label()).stream()
                .map(rate -> 1 / rate).toList();
        }
        return figures.values(workload.toString(), Figure.P50, build.label());
    }

    private static List<Double> values(final List<Row> rows, final Build build, final String metric)
    {
        return rows.stream().filter(row -> build.label().equals(row.parameter("system")))
            .map(row -> row.metric(metric)).filter(value -> !value.isNaN()).toList();
    }

    private static List<Row> measurePolling(final List<Build> builds) throws IOException
    {
        final List<ChildJvm> processes = new ArrayList<>();
        try
        {
            for (final Build build : builds)
            {
                processes.add(ChildJvm.start(List.of(), build.flags(), PollingProcess.class));
            }
            warmUp(processes);

            final List<Row> rows = new ArrayList<>();
            for (int i = 0; i < 2 * POLLING_SLICES; i++)
            {
                final int index = (i + i / 2) % 2; // The order is ABBA, so that a drift in speed affects both builds.
                final String[] values = processes.get(index).call("measure").split(" ");
                rows.add(new Row().of("system", builds.get(index).label())
                    .metric(POLLING_TIMES.get(0), Double.parseDouble(values[0]))
                    .metric(POLLING_TIMES.get(1), Double.parseDouble(values[1]))
                    .metric(POLLING_ALLOCATION, Double.parseDouble(values[2])));
            }
            return rows;
        }
        finally
        {
            CloseHelper.closeAll(processes);
        }
    }

    /** The processes alternate, because their engines run only during a command and would time out otherwise. */
    private static void warmUp(final List<ChildJvm> processes) throws IOException
    {
        boolean areCompilersIdle = false;
        for (int second = 0; second < POLLING_WARM_UP_SECONDS && !areCompilersIdle; second++)
        {
            areCompilersIdle = true;
            for (final ChildJvm process : processes)
            {
                areCompilersIdle &= Boolean.parseBoolean(process.call("warm-up"));
            }
        }
    }

    /** Adds the times to the figures, and returns the counts. */
    private static List<Row> measureTyped(final List<Build> builds, final Figures figures, final Results results)
        throws IOException
    {
        final Map<String, ProcessCluster> clusters = new LinkedHashMap<>();
        try
        {
            for (final Build build : builds)
            {
                clusters.put(build.label(), new ProcessCluster("hearsay", build.flags()));
                final Row ramp = new Row().of("system", build.label());
                clusters.get(build.label()).warmUp(WORKLOADS, TYPED_WARM_UP_SECONDS, ramp);
                results.add(ramp);
            }
            DefaultsRig.measureSteadyState(clusters, WORKLOADS, TYPED_SLICES, figures);
            final List<Row> rows = new ArrayList<>();
            for (int round = 0; round < COUNT_ROUNDS; round++)
            {
                for (final Build build : builds)
                {
                    rows.addAll(clusters.get(build.label()).count(build.label()));
                }
            }
            return rows;
        }
        finally
        {
            CloseHelper.closeAll(clusters.values());
        }
    }
}
