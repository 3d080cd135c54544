package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.baselines.LoadSpec;

/**
 * Starts a cluster in new processes, warms it up, and measures it at each rate.
 *
 * @param rates the publishing rates, as defined by {@link Pacing}.
 * @param measureMs the publishing time per rate, in milliseconds.
 * @param warmUpMs the warm-up time in milliseconds.
 * @param drainTimeoutMs the time without a delivery after which missing messages count as lost.
 * @param moreFlags JVM flags in addition to {@link #FLAGS} and the flags of this JVM.
 */
record LoadPlan(List<Integer> rates, int measureMs, int warmUpMs, int drainTimeoutMs, List<String> moreFlags)
{
    /** The JVM flags for all systems: enough heap for the delivery bitmaps, and the throughput garbage collector. */
    static final List<String> FLAGS = List.of("-Xms2g", "-Xmx2g", "-XX:+UseParallelGC");

    static final String SYSTEM = "system";
    static final String NODES = "nodes";
    static final String PLACEMENT = "placement";
    static final String ERROR = "error";

    /** The extra warm-up time for each fixed rate, which uses other code paths than maximum throughput. */
    private static final int SETTLE_MS = 300;

    private static final int WARM_UP_BURST_MS = 2_000;
    private static final int TIMEOUT_MS = 60_000;

    /** Adds one result row per rate, or an error row if the cluster fails or times out. */
    void run(final LoadSpec spec, final int round, final Results results, final PrintStream out)
    {
        final List<String> flags = new ArrayList<>(FLAGS);
        flags.addAll(moreFlags);
        final ScheduledExecutorService watchdog = new ScheduledThreadPoolExecutor(1);
        try (Cluster cluster = new Cluster(spec, drainTimeoutMs, flags))
        {
            watchdog.schedule(cluster::close, timeoutMs(), TimeUnit.MILLISECONDS);
            cluster.start();
            warmUp(cluster);
            for (final int rate : rates)
            {
                if (rate > 0)
                {
                    cluster.measure(rate, SETTLE_MS, new Row());
                }
                final Row row = row(spec).of(
                    "rate", rate == Pacing.UNTHROTTLED ? "max" : rate);
                cluster.measure(rate, measureMs, row);
                results.add(row);
                out.println(progress(spec, round, rate, row));
            }
        }
        catch (final IOException ex)
        {
            final Row row = row(spec).of(ERROR, ex.getMessage());
            results.add(row);
            out.println("round " + round + ' ' + row.parameters());
        }
        finally
        {
            watchdog.shutdownNow();
        }
    }

    /**
     * Alternates between bursts at maximum throughput and the fixed rates. The first change of load reaches branches
     * that the JIT compiler has omitted, so a single burst would leave their recompilation to the measurement.
     */
    private void warmUp(final Cluster cluster) throws IOException
    {
        for (int remainingMs = warmUpMs; remainingMs > 0; remainingMs -= WARM_UP_BURST_MS)
        {
            cluster.measure(
                Pacing.UNTHROTTLED, Math.min(remainingMs, WARM_UP_BURST_MS), new Row());
            for (final int rate : rates)
            {
                if (rate > 0)
                {
                    cluster.measure(rate, SETTLE_MS, new Row());
                    remainingMs -= SETTLE_MS;
                }
            }
        }
    }

    private static Row row(final LoadSpec spec)
    {
        return new Row()
            .of(SYSTEM, spec.system())
            .of("variant", spec.variant())
            .of(NODES, spec.nodes())
            .of("size", spec.size())
            .of(PLACEMENT, spec.placement().label());
    }

    private long timeoutMs()
    {
        return TIMEOUT_MS + warmUpMs + (long)rates.size() * (measureMs + SETTLE_MS + 2L * drainTimeoutMs);
    }

    private static String progress(final LoadSpec spec, final int round, final int rate, final Row row)
    {
        return String.format(
            Locale.ROOT,
            "round %d %-9s %-8s %d nodes %4d B %7s: %8.4f M/s, p50 %.1f us, %.0f ns of %.2f CPUs, %.1f B, " +
            "lost %.0f, dup %.0f",
            round, spec.system(), spec.variant(), spec.nodes(), spec.size(),
            rate + "/s",
            row.metric(LoadResult.THROUGHPUT), row.metric(LoadResult.MEDIAN), row.metric(LoadResult.PROCESSOR_TIME),
            row.metric(LoadResult.PROCESSORS), row.metric(LoadResult.ALLOCATED), row.metric(LoadResult.LOST),
            row.metric(LoadResult.DUPLICATES));
    }
}
