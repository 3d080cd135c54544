package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.perf.rig.Builds;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;

import static io.hearsay.perf.defaults.ProcessCluster.LOW_RATE;
import static io.hearsay.perf.defaults.ProcessCluster.MEDIUM_RATE;
import static io.hearsay.perf.defaults.ProcessCluster.pauseMs;
import static io.hearsay.perf.defaults.ProcessCluster.percentile;

/**
 * Runs three processes of each product with default settings and 64-byte messages. It reports four tables:
 * <ol>
 * <li>The start, in <code>rounds</code> (3) new clusters of each product: the time until the first process has started
 * its node, an idle node's CPU use and resident memory <code>settle</code> (10) seconds later, and the one-way latency
 * of the first 1,000 broadcasts at 1,000 per second.</li>
 * <li>The ramp. One cluster of each product runs all operations until its JIT compilers are idle, but for at most
 * <code>warmup</code> (120) seconds.</li>
 * <li>The steady state. These clusters alternate in <code>slices</code> (9) short measurements of requests and puts at
 * 100 per second, of a broadcast and its echo at 10,000 per second, and of a flood.</li>
 * <li>The context switches, allocation, datagrams and system calls of one request and one put.</li>
 * </ol>
 * The default <code>systems</code> are hearsay, hazelcast, jgroups, nats and nio. NATS needs <code>nats-server</code>
 * on the path, and the system calls need <code>strace</code>. The system <code>hearsay-no-warm-up</code> omits
 * Hearsay's built-in warm-up. The option <code>baseline</code> (none) adds {@link Builds} of Hearsay, and a table of
 * the ratios between the slices of <code>hearsay</code> and those of each baseline.
 */
public final class DefaultsRig implements Rig
{
    static final String REQUEST = "request p50 µs";
    static final String PUT = "put p50 µs";
    static final String ECHO = "echo p50 µs";
    static final String FLOOD = "thousand messages/s";

    private static final int COLD_COUNT = 1_000;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        try (Builds builds = new Builds(options))
        {
            final List<String> systems = options.texts("systems", "hearsay,hazelcast,jgroups,nats,nio");
            measure(Contender.of(systems, builds), options, results, out);
        }
    }

    private static void measure(
        final List<Contender> systems, final RigOptions options, final Results results, final PrintStream out)
        throws IOException
    {
        for (int round = 1; round <= options.number("rounds", 3); round++)
        {
            for (final Contender system : systems)
            {
                report(measureStart(system, options.number("settle", 10)), results, out);
            }
        }

        final int sliceCount = options.number("slices", 9);
        final Map<String, ProcessCluster> clusters = new LinkedHashMap<>();
        try
        {
            for (final Contender system : sliceCount == 0 ? List.<Contender>of() : systems)
            {
                clusters.put(system.label(), system.start());
                final Row ramp = new Row().of("system", system.label());
                clusters.get(system.label()).warmUp(options.number("warmup", 120), ramp);
                report(ramp, results, out);
            }
            final List<Row> rows = measureSteadyState(clusters, sliceCount);
            rows.forEach(row -> report(row, results, out));
            systems.stream().filter(Contender::isBaseline).forEach(system -> addRatios(rows, system.label(), results));
        }
        finally
        {
            CloseHelper.closeAll(clusters.values());
        }
    }

    private static void addRatios(final List<Row> rows, final String baseline, final Results results)
    {
        final List<Row> own = slices(rows, "hearsay");
        final List<Row> other = slices(rows, baseline);
        for (int i = 0; i < own.size(); i++)
        {
            final Row row = new Row().of("hearsay relative to", baseline);
            for (final String metric : List.of(REQUEST, PUT, ECHO, FLOOD))
            {
                row.metric(metric.replace(" µs", ""), own.get(i).metric(metric) / other.get(i).metric(metric));
            }
            results.add(row);
        }
    }

    private static List<Row> slices(final List<Row> rows, final String system)
    {
        return rows.stream().filter(row -> system.equals(row.parameter("system")) && row.parameter("per") == null)
            .toList();
    }

    /** Returns a row for each slice of each cluster, followed by the rows of their counts. */
    static List<Row> measureSteadyState(final Map<String, ProcessCluster> clusters, final int sliceCount)
        throws IOException
    {
        final List<Row> rows = new ArrayList<>();
        final List<String> order = new ArrayList<>(clusters.keySet());
        for (int slice = 0; slice < sliceCount; slice++)
        {
            for (final String system : order)
            {
                rows.add(measureSlice(clusters.get(system), new Row().of("system", system)));
            }
            Collections.reverse(order); // A drift in the machine's speed then affects all clusters alike.
        }
        for (final String system : clusters.keySet())
        {
            rows.addAll(clusters.get(system).count(system));
        }
        return rows;
    }

    private static Row measureSlice(final ProcessCluster cluster, final Row row) throws IOException
    {
        row.metric(REQUEST, percentile(cluster.latenciesUs("request", LOW_RATE / 2, LOW_RATE), 50))
            .metric(PUT, percentile(cluster.latenciesUs("put", LOW_RATE / 2, LOW_RATE), 50));
        final ProcessUsage before = cluster.usage();
        final double[] echoes = cluster.latenciesUs("echo", MEDIUM_RATE / 2, MEDIUM_RATE);
        row.metric(ECHO, percentile(echoes, 50)).metric("echo p99 µs", percentile(echoes, 99))
            .metric("echoing CPU %", cluster.usage().cpuPercentSince(before));
        final ProcessCluster.Flood flood = cluster.flood(1_000);
        return row.metric(FLOOD, flood.thousandsPerSecond()).metric("lost %", flood.lostPercent());
    }

    private static Row measureStart(final Contender system, final int settleSeconds) throws IOException
    {
        try (ProcessCluster cluster = system.start())
        {
            pauseMs(1_000L * settleSeconds);
            final ProcessUsage before = cluster.usage();
            pauseMs(300L * settleSeconds);
            final ProcessUsage after = cluster.usage();
            final double[] cold = cluster.latenciesUs("publish", COLD_COUNT, COLD_COUNT);
            return new Row().of("system", system.label()).metric("start ms", cluster.startMs())
                .metric("idle CPU %", after.cpuPercentSince(before)).metric("idle RSS MB", after.residentMegabytes())
                .metric("first 1,000: p50 µs", percentile(cold, 50));
        }
    }

    private static void report(final Row row, final Results results, final PrintStream out)
    {
        results.add(row);
        out.println(row);
    }
}
