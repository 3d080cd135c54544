package io.hearsay.perf.defaults;

import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.system.support.Build;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Compares whole runs of the command-line tool with those of a {@link PlainTool}, as a {@link Contest}.
 * <code>perf/README.md</code> describes the rows.
 * <p>
 * The option <code>jars</code> lists the tools, by default the one of this build. The <code>sizes</code> are numbers of
 * lines with their lengths, by default 1000000x200 for <code>publish</code> and 100000 for <code>table-list</code>. The
 * option <code>keys</code> (short) names a {@link KeyPattern}.
 */
@NullMarked
public final class CliRig implements Rig
{
    private static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final int MAX_REHEARSALS = 3;

    /** A row, with the arguments of the tool and of its baseline, and the lines that the tool must at least print. */
    private record Task(String row, List<String> arguments, List<String> plainArguments, int lineCount)
    {
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> jars = options.texts("jars", Build.JAR.toString());
        try (Contest contest = new Contest(options, results, List.of("members", "publish", "table-list"));
            MemoryDirectory files = MemoryDirectory.create();
            ProcessCluster cluster = contest.contenders().getFirst().with(TablesRig.FLAGS).start(1))
        {
            final Path input = Files.createFile(files.path().resolve("input"));
            if (contest.isSelected("members"))
            {
                measure(contest, cluster, jars, input, new Task("members", List.of("members"), List.of(), 1));
            }
            for (final Size size : contest.isSelected("publish") ? Size.of(options, "1000000x200") : List.<Size>of())
            {
                Files.write(input, Collections.nCopies(size.count(), "v".repeat(size.length())));
                measure(contest, cluster, jars, input, new Task(
                    "publish, " + size, List.of("publish", "--topic", "lines"), List.of("read"), 0));
            }
            for (final Size size : contest.isSelected("table-list") ? Size.of(options, "100000") : List.<Size>of())
            {
                new TablesRig.Data(size, "text", options.text("keys", "short")).prepare(cluster);
                TablesRig.write(cluster, "put-all", size.count());
                measure(contest, cluster, jars, input, new Task(
                    "table-list, " + size, List.of("table", "list", "entries"),
                    List.of("print", "" + size.count(), "" + size.length()), size.count()));
                TablesRig.write(cluster, "remove", size.count());
            }
        }
    }

    private static void measure(
        final Contest contest, final ProcessCluster cluster, final List<String> jars, final Path input, final Task task)
        throws IOException
    {
        final Map<String, List<String>> commands = new LinkedHashMap<>();
        for (final String jar : jars)
        {
            commands.put(jar, join(
                List.of(JAVA, "-jar", jar), task.arguments, List.of("--directory", cluster.engineDirectory(0))));
        }
        final URI classes = URI.create(PlainTool.class.getProtectionDomain().getCodeSource().getLocation().toString());
        final List<String> plainJava = List.of(JAVA, "-cp", Path.of(classes).toString());
        commands.put("plain Java", join(plainJava, List.of(PlainTool.class.getName()), task.plainArguments));

        final List<String> first = commands.values().iterator().next();
        Contest.rehearse(cluster, MAX_REHEARSALS, _ -> execute(first, input, task.lineCount));
        contest.inSlices(commands.entrySet(), command -> contest.add(
            task.row, Figure.MILLIS, command.getKey(),
            execute(command.getValue(), input, jars.contains(command.getKey()) ? task.lineCount : 0)));
    }

    /** Returns the milliseconds from the launch of a process until its exit. Its output goes to a file in memory. */
    private static double execute(final List<String> command, final Path input, final int lineCount) throws IOException
    {
        final Path output = input.resolveSibling("output");
        Files.deleteIfExists(output);
        final long startNs = System.nanoTime();
        final int exitCode = new ProcessBuilder(command).redirectInput(input.toFile()).redirectOutput(output.toFile())
            .redirectError(ProcessBuilder.Redirect.INHERIT).start().onExit().join().exitValue();
        final double durationMs = (System.nanoTime() - startNs) / 1e6;
        try (Stream<String> lines = Files.lines(output))
        {
            Timing.require(exitCode == 0 && lines.count() >= lineCount, String.join(" ", command), 0);
        }
        return durationMs;
    }

    private static List<String> join(final List<String> first, final List<String> second, final List<String> third)
    {
        return Stream.of(first, second, third).flatMap(List::stream).toList();
    }
}
