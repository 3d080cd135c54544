package io.hearsay.perf.rig;

import java.io.IOException;
import java.util.Collection;
import java.util.stream.Collectors;

import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.Result;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.NoBenchmarksException;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;

/**
 * Runs JMH benchmarks and adds one result row per iteration. A row contains the time per operation and the allocation
 * per operation, averaged over all iterations.
 */
public final class JmhRun
{
    /** The heading of the column with the benchmark name and parameters. */
    static final String BENCHMARK = "benchmark";

    /** The heading of the column with the allocated bytes per operation. */
    static final String ALLOCATED = "B";

    private static final String BYTES_PER_OPERATION = "gc.alloc.rate.norm";

    private JmhRun()
    {
    }

    /** Runs the selected benchmarks. Returns false if no benchmark matches the options. */
    public static boolean run(final ChainedOptionsBuilder options, final Results results) throws IOException
    {
        try
        {
            add(new Runner(options.addProfiler(GCProfiler.class).shouldFailOnError(true).build()).run(), results);
            return true;
        }
        catch (final NoBenchmarksException ignore)
        {
            return false;
        }
        catch (final RunnerException ex)
        {
            throw new IOException(ex.getMessage(), ex);
        }
    }

    private static void add(final Collection<RunResult> runs, final Results results)
    {
        for (final RunResult run : runs)
        {
            final String name = name(run.getParams());
            final Result<?> allocated = run.getSecondaryResults().get(BYTES_PER_OPERATION);
            final double bytes = allocated == null ? Double.NaN : allocated.getScore();
            run.getBenchmarkResults().stream().flatMap((fork) -> fork.getIterationResults().stream())
                .forEach((iteration) -> results.add(new Row()
                    .of(BENCHMARK, name)
                    .metric("ns", iteration.getPrimaryResult().getScore())
                    .metric(ALLOCATED, bytes)));
        }
    }

    /** Formats a benchmark's class, method and parameters for the result table. */
    private static String name(final BenchmarkParams params)
    {
        final String name = params.getBenchmark();
        return name.substring(name.lastIndexOf('.', name.lastIndexOf('.') - 1) + 1) +
            params.getParamsKeys().stream().sorted()
                .map((key) -> ' ' + key + '=' + params.getParam(key))
                .collect(Collectors.joining());
    }
}
