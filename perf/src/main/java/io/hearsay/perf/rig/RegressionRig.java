package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import org.agrona.IoUtil;

/**
 * Compares the maximum throughput of the working tree with that of a commit, and fails if it is more than 10% lower.
 * Each side runs its own version of {@link HeadToHeadRig} in a new JVM, in alternating rounds. The result of a round
 * is the median of five bursts. Options:
 * <ul>
 * <li><code>baseline</code>: the commit to compare with, HEAD by default;</li>
 * <li><code>rounds</code>: the maximum number of measurements per side, 25. The run ends as soon as the result is
 * statistically significant, which takes at least five rounds;</li>
 * <li><code>variants</code> (OCB 8192), <code>nodes</code> (3), <code>sizes</code> (64), <code>warmup</code> (16),
 * <code>seconds</code> (2), <code>placement</code>, <code>idle</code>: as for {@link HeadToHeadRig}, but with a single
 * value each.</li>
 * </ul>
 */
public final class RegressionRig implements Rig
{
    private static final int MEASURED_BURSTS = 5;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final int rounds = options.number("rounds", 25);
        final String revision = options.text("baseline", "HEAD");
        final int seconds = options.number("seconds", 2);
        // The warm-up consists of discarded measurements, so that it is the same for every version of the rig.
        final int warmUpBursts = options.number("warmup", 16) / Math.max(1, seconds);
        final List<String> parameters = List.of(
            "systems=hearsay",
            "rates=0" + ",0".repeat(warmUpBursts + MEASURED_BURSTS - 1),
            "variants=" + options.text("variants", "OCB 8192"),
            "nodes=" + options.number("nodes", 3),
            "sizes=" + options.number("sizes", 64),
            "warmup=1",
            "seconds=" + seconds,
            "placement=" + options.text("placement", "app|engines"),
            "idle=" + options.text("idle", "spinning"));

        final Path directory = Files.createTempDirectory("hearsay-baseline-");
        try
        {
            out.println("Building " + revision + " in " + directory);
            final Build baseline = Build.ofCommit(revision, directory);
            final Build candidate = Build.ofWorkingTree();
            out.println("HeadToHead: " + String.join(", ", parameters) + ", at most " + rounds + " rounds");
            out.println("Machine: " + Results.model() + ", " + Runtime.getRuntime().availableProcessors() +
                " processors, JDK " + Runtime.version());

            final Comparison comparison = alternate(rounds, baseline, candidate, build ->
            {
                final double throughput =
                    Comparison.parseThroughput(build.runHeadToHead(parameters), warmUpBursts, MEASURED_BURSTS);
                out.println(build.label() + ": " + throughput + " M messages/s");
                results.add(new Row().of("build", build.label()).metric(LoadResult.THROUGHPUT, throughput));
                return throughput;
            });
            out.println(comparison.summary());
            comparison.requireNoRegression();
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    /** Reverses the order in every other round, so that a drift in machine speed affects both builds. */
    static Comparison alternate(
        final int rounds, final Build baseline, final Build candidate, final Measurement measurement) throws IOException
    {
        if (rounds < 1)
        {
            throw new IllegalArgumentException("rounds must be at least 1: " + rounds);
        }

        final List<Double> before = new ArrayList<>();
        final List<Double> after = new ArrayList<>();
        for (int round = 0; round < rounds && (round == 0 || !compare(before, after).isConclusive()); round++)
        {
            for (final Build build : round % 2 == 0 ? List.of(baseline, candidate) : List.of(candidate, baseline))
            {
                (build == baseline ? before : after).add(measurement.throughput(build));
            }
        }
        return compare(before, after);
    }

    private static Comparison compare(final List<Double> before, final List<Double> after)
    {
        return new Comparison(new Samples(before), new Samples(after));
    }

    @FunctionalInterface
    interface Measurement
    {
        double throughput(Build build) throws IOException;
    }
}
