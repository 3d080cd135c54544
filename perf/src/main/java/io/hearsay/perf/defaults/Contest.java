package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Builds;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.RigOptions;
import org.agrona.CloseHelper;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Lets contenders take turns at the rows of a rig, and reports each row on closing, relative to its last contender.
 * <p>
 * The option <code>rows</code> selects rows, and <code>systems</code> and <code>baseline</code> the interfaces and
 * builds of Hearsay. A row has <code>slices</code> (5) measurements of each contender, or <code>rounds</code> (1) if
 * each needs new processes. If <code>profile</code> names a directory, each process writes a flight recording into it.
 */
@NullMarked
final class Contest implements AutoCloseable
{
    static final int SLICE_MS = 100;
    private static final int MIN_REHEARSALS = 2;
    private static final int MAX_REHEARSALS = 20;
    private static final long MAX_REHEARSING_NS = TimeUnit.SECONDS.toNanos(6);
    private static final int IDLE_COMPILER_PERCENT = 10;

    private final RigOptions options;
    private final Results results;
    private final List<String> rows;
    private final Builds builds;
    private final Figures figures = new Figures();

    /** An action of one contender. */
    interface Turn<T>
    {
        void take(T contender) throws IOException;
    }

    /** The clusters of all contenders, by their labels. */
    record Clusters(Map<String, ProcessCluster> byLabel) implements AutoCloseable
    {
        void forEach(final Turn<ProcessCluster> turn) throws IOException
        {
            for (final ProcessCluster cluster : byLabel.values())
            {
                turn.take(cluster);
            }
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(byLabel.values());
        }
    }

    Contest(final RigOptions options, final Results results, final List<String> allRows) throws IOException
    {
        this.options = options;
        this.results = results;
        rows = options.texts("rows", String.join(",", allRows));
        if (!allRows.containsAll(rows))
        {
            throw new IllegalArgumentException("Invalid option rows=" + rows + ". Use some of " + allRows + ".");
        }
        builds = new Builds(options);
    }

    /** Gives each contender a number of turns. The order alternates, so that a drift affects all of them alike. */
    static <T> void alternate(final Collection<T> contenders, final int count, final Turn<T> turn) throws IOException
    {
        final List<T> order = new ArrayList<>(contenders);
        for (int i = 0; i < count; i++)
        {
            for (final T contender : order)
            {
                turn.take(contender);
            }
            Collections.reverse(order);
        }
    }

    /** Returns those of some rows that the options select. */
    List<String> selected(final List<String> candidates)
    {
        return candidates.stream().filter(rows::contains).toList();
    }

    boolean isSelected(final String row)
    {
        return rows.contains(row);
    }

    /** Returns the selected contenders of Hearsay, followed by the given peers. */
    List<Contender> contenders(final String... peers) throws IOException
    {
        final List<Contender> contenders = new ArrayList<>(Contender.of(options.texts("systems", "hearsay"), builds));
        Stream.of(peers).forEach(peer -> contenders.add(new Contender(peer, peer, List.of())));
        final String profiles = options.text("profile", "");
        if (!profiles.isEmpty())
        {
            final Path directory = Files.createDirectories(Path.of(profiles));
            contenders.replaceAll(contender -> contender.with(
                "-Xlog:jfr+startup=off", "-XX:StartFlightRecording=settings=profile,filename=" +
                directory.resolve(contender.label().replaceAll("\\W", "-") + "-%p.jfr")));
        }
        return contenders;
    }

    /** Starts a cluster of each contender, whose nodes subscribe to nothing. */
    Clusters start(final List<Contender> contenders, final int nodeCount) throws IOException
    {
        final Clusters clusters = new Clusters(new LinkedHashMap<>());
        try
        {
            for (final Contender contender : contenders)
            {
                clusters.byLabel.put(contender.label(), contender.start(nodeCount));
            }
            return clusters;
        }
        catch (final IOException | RuntimeException ex)
        {
            clusters.close();
            throw ex;
        }
    }

    /** Repeats an action until the JIT compilers of a cluster are nearly idle during it, or until a limit. */
    static void rehearse(final ProcessCluster cluster, final int maxCount, final Turn<ProcessCluster> action)
        throws IOException
    {
        final long startNs = System.nanoTime();
        for (int i = 1; i <= maxCount && System.nanoTime() - startNs < MAX_REHEARSING_NS; i++)
        {
            final ProcessUsage before = cluster.usage();
            action.take(cluster);
            if (i >= MIN_REHEARSALS && cluster.usage().compilerPercentSince(before) < IDLE_COMPILER_PERCENT)
            {
                return;
            }
        }
    }

    /** Rehearses and then measures a command of the first node, which responds with a figure. */
    void measure(final Clusters clusters, final String row, final Figure figure, final String command)
        throws IOException
    {
        clusters.forEach(cluster -> rehearse(cluster, MAX_REHEARSALS, _ -> cluster.call(0, command)));
        inSlices(
            clusters.byLabel.entrySet(), turn -> add(row, figure, turn.getKey(), turn.getValue().number(0, command)));
    }

    <T> void inSlices(final Collection<T> contenders, final Turn<T> turn) throws IOException
    {
        alternate(contenders, options.number("slices", 5), turn);
    }

    <T> void inRounds(final List<T> contenders, final Turn<T> turn) throws IOException
    {
        alternate(contenders, options.number("rounds", 1), turn);
    }

    void add(final String row, final Figure figure, final String label, final double value)
    {
        figures.add(row, figure, label, value);
    }

    @Override
    public void close()
    {
        figures.reportAgainstLast(results);
        builds.close();
    }
}
