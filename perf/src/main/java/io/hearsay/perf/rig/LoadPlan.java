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
 * Steps for every cluster: start it in new processes, warm it up with a flood, measure it at each rate.
 *
 * @param rates      to measure, as in {@link Pacing}.
 * @param measureMs  milliseconds to publish at each rate.
 * @param warmUpMs   milliseconds to publish before that, as fast as possible.
 * @param patienceMs milliseconds without a delivery after which missing messages count as lost.
 * @param moreFlags  of the JVMs, beside {@link #FLAGS} and those of this one.
 */
record LoadPlan(List<Integer> rates, int measureMs, int warmUpMs, int patienceMs, List<String> moreFlags)
{
    /** The same for all systems: room for what the rig counts, and the collector with the best throughput. */
    static final List<String> FLAGS = List.of("-Xms2g", "-Xmx2g", "-XX:+UseParallelGC");

    static final String SYSTEM = "system";
    static final String NODES = "nodes";
    static final String PLACEMENT = "placement";
    static final String ERROR = "error";

    /** Warm-up at each paced rate, which takes other paths than a flood. */
    private static final int SETTLE_MS = 300;

    private static final int TIMEOUT_MS = 60_000;

    /**
     * Add a row per rate to the results. A cluster that fails, or takes much longer than planned, adds a row with its
     * error.
     */
    void run(final LoadSpec spec, final int round, final Results results, final PrintStream out)
    {
        final List<String> flags = new ArrayList<>(FLAGS);
        flags.addAll(moreFlags);
        final ScheduledExecutorService watchdog = new ScheduledThreadPoolExecutor(1);
        try (Cluster cluster = new Cluster(spec, patienceMs, flags))
        {
            watchdog.schedule(cluster::close, timeoutMs(), TimeUnit.MILLISECONDS);
            cluster.start();
            if (warmUpMs > 0)
            {
                cluster.measure(Math.min(rates.get(0), Pacing.FLOOD), warmUpMs, new Row());
            }
            for (final int rate : rates)
            {
                if (rate > 0)
                {
                    cluster.measure(rate, SETTLE_MS, new Row());
                }
                final Row row = row(spec).of(
                    "rate", rate == Pacing.FLOOD ? "flood" : rate == Pacing.PING_PONG ? "ping-pong" : rate);
                cluster.measure(rate, measureMs, row);
                results.add(row);
                out.println(progress(spec, round, rate, row));
            }
        }
        catch (final IOException ex)
        {
            final Row row = row(spec).of(ERROR, ex.getMessage());
            results.add(row);
            out.println("round " + round + ' ' + row.what());
        }
        finally
        {
            watchdog.shutdownNow();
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
        return TIMEOUT_MS + warmUpMs + (long)rates.size() * (measureMs + SETTLE_MS + 2L * patienceMs);
    }

    /** {@link Comparison} parses this line from the output of other commits, so its format must stay compatible. */
    static String progress(final LoadSpec spec, final int round, final int rate, final Row row)
    {
        return String.format(
            Locale.ROOT,
            "round %d %-9s %-8s %d nodes %4d B %7s: %8.4f M/s, p50 %.1f us, %.0f ns of %.2f CPUs, %.1f B, " +
            "lost %.0f, dup %.0f",
            round, spec.system(), spec.variant(), spec.nodes(), spec.size(),
            rate == Pacing.PING_PONG ? "in turn" : rate + "/s",
            row.figure(LoadResult.THROUGHPUT), row.figure(LoadResult.MEDIAN), row.figure(LoadResult.PROCESSOR_TIME),
            row.figure(LoadResult.PROCESSORS), row.figure(LoadResult.ALLOCATED), row.figure(LoadResult.LOST),
            row.figure(LoadResult.DUPLICATES));
    }
}
