package io.hearsay.perf;

import io.hearsay.perf.coordination.CoordinationRig;
import io.hearsay.perf.cycles.CycleTimesRig;
import io.hearsay.perf.defaults.CachesRig;
import io.hearsay.perf.defaults.CliRig;
import io.hearsay.perf.defaults.DefaultsRig;
import io.hearsay.perf.defaults.JournalRig;
import io.hearsay.perf.defaults.RegressionRig;
import io.hearsay.perf.defaults.TablesRig;
import io.hearsay.perf.defaults.TransportRig;
import io.hearsay.perf.files.FileFanOutRig;
import io.hearsay.perf.files.FilesRig;
import io.hearsay.perf.gateway.GatewayRig;
import io.hearsay.perf.link.FaultyMemberRig;
import io.hearsay.perf.link.ShapedClusterRig;
import io.hearsay.perf.link.ShapedLinkRig;
import io.hearsay.perf.rig.ExchangeRig;
import io.hearsay.perf.rig.HeadToHeadRig;
import io.hearsay.perf.rig.JmhRun;
import io.hearsay.perf.rig.OneWayRig;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.scale.GrowthRig;
import io.hearsay.perf.scale.MemoryRig;
import io.hearsay.perf.scale.ScaleRig;
import org.openjdk.jmh.runner.options.ChainedOptionsBuilder;
import org.openjdk.jmh.runner.options.CommandLineOptionException;
import org.openjdk.jmh.runner.options.CommandLineOptions;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs the JMH benchmarks and {@link Rig}s whose class names match a regular expression, and prints the results as
 * Markdown tables. Accepts the JMH command-line options; <code>-p name=value</code> also configures rigs. <code>-p
 * out=FILE</code> additionally writes all measurements as JSON.
 * <p>
 * Without an expression, or with the argument <code>short</code>, each JMH benchmark runs briefly with a reduced set of
 * parameters. This takes a few minutes, and the results are not precise enough to publish.
 */
public final class Benchmarks
{
    private static final List<Rig> RIGS = List.of(
        new CachesRig(), new CliRig(), new CoordinationRig(), new CycleTimesRig(), new DefaultsRig(), new ExchangeRig(),
        new FaultyMemberRig(), new FileFanOutRig(), new FilesRig(), new GatewayRig(), new GrowthRig(),
        new HeadToHeadRig(), new JournalRig(), new MemoryRig(), new OneWayRig(), new RegressionRig(), new ScaleRig(),
        new ShapedClusterRig(), new ShapedLinkRig(), new TablesRig(), new TransportRig());
    private static final String SHORT = "short";
    private static final Map<String, String[]> SHORT_PARAMETERS = Map.of(
        "algorithm", new String[]{"AES_256_OCB"},
        "bodyLength", new String[]{"64", "8100"},
        "peers", new String[]{"64"});

    private Benchmarks()
    {
    }

    /** Runs the benchmarks that the JMH command-line arguments select. */
    public static void main(final String[] args) throws CommandLineOptionException, IOException
    {
        final CommandLineOptions commandLine = new CommandLineOptions(args);
        final RigOptions options = new RigOptions((name) -> parameter(commandLine, name));
        final String file = options.text("out", "");
        final Results results = new Results();
        try
        {
            run(commandLine, options, results, System.out);
        }
        finally
        {
            System.out.print(results);
            if (!file.isEmpty())
            {
                results.write(Path.of(file), options.used());
            }
        }
    }

    private static void run(
        final CommandLineOptions commandLine, final RigOptions options, final Results results, final PrintStream out)
        throws IOException
    {
        if (isShort(commandLine.getIncludes()))
        {
            JmhRun.run(shortRun(commandLine), results);
            return;
        }

        final List<Rig> rigs = rigs(commandLine.getIncludes());
        if (!JmhRun.run(new OptionsBuilder().parent(commandLine), results) && rigs.isEmpty())
        {
            throw new IllegalArgumentException(
                "No benchmark matches " + commandLine.getIncludes() + ". See perf/measure for the names.");
        }

        for (final Rig rig : rigs)
        {
            rig.run(options, results, out);
        }
    }

    static boolean isShort(final Collection<String> includes)
    {
        return includes.isEmpty() || List.copyOf(includes).equals(List.of(SHORT));
    }

    static List<Rig> rigs(final List<String> includes)
    {
        return RIGS.stream()
            .filter((rig) -> includes.stream()
                .anyMatch((regex) -> Pattern.compile(regex).matcher(rig.getClass().getName()).find()))
            .toList();
    }

    /** Returns the options for a brief run of every JMH benchmark. Explicit command-line options take precedence. */
    static ChainedOptionsBuilder shortRun(final CommandLineOptions commandLine)
    {
        final ChainedOptionsBuilder options = new OptionsBuilder()
            .forks(commandLine.getForkCount().orElse(1))
            .warmupIterations(commandLine.getWarmupIterations().orElse(3))
            .warmupTime(commandLine.getWarmupTime().orElse(TimeValue.milliseconds(300)))
            .measurementIterations(commandLine.getMeasurementIterations().orElse(5))
            .measurementTime(commandLine.getMeasurementTime().orElse(TimeValue.milliseconds(200)))
            .timeUnit(TimeUnit.NANOSECONDS)
            .verbosity(commandLine.verbosity().orElse(VerboseMode.SILENT));
        SHORT_PARAMETERS.forEach((name, values) -> options.param(
            name, commandLine.getParameter(name).orElse(List.of(values)).toArray(String[]::new)));
        commandLine.getBenchModes().forEach(options::mode);
        return options;
    }

    private static String parameter(final CommandLineOptions commandLine, final String name)
    {
        return commandLine.getParameter(name).hasValue() ?
            String.join(",", commandLine.getParameter(name).get()) : null;
    }
}
