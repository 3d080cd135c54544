package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import org.agrona.IoUtil;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the journal of a lone node with Chronicle Queue, and its receipts with those of JetStream, as a
 * {@link Contest}. <code>perf/README.md</code> describes the rows. The journals are in the temporary directory.
 * <p>
 * The <code>sizes</code> (500000x100) are numbers of messages with their lengths. Hearsay runs with each
 * <code>journalSync</code> in <code>sync</code> (interval). The row <code>start</code> first writes
 * <code>megabytes</code> (1000).
 */
@NullMarked
public final class JournalRig implements Rig
{
    private static final List<String> WARM = List.of("append", "replay", "durable", "receipt");
    private static final int START_MESSAGE_LENGTH = 1_000;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final Path directory = Files.createTempDirectory("hearsay-journals-");
        try (Contest contest =
            new Contest(options, results, Stream.concat(WARM.stream(), Stream.of("start")).toList()))
        {
            final List<String> policies = options.texts("sync", "interval");
            for (final Size size : Size.of(options, "500000"))
            {
                for (final String row : contest.selected(WARM))
                {
                    final String peer = row.equals("receipt") ? "jetstream" : "chronicle";
                    measure(contest, contenders(contest, peer, policies, directory), row, size);
                }
            }
            if (contest.isSelected("start"))
            {
                final int megabytes = options.number("megabytes", 1_000);
                measureStarts(contest, contenders(contest, "chronicle", policies, directory), megabytes);
            }
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    /** Returns Hearsay's contenders with each policy, and the peer. Each has a new directory. */
    private static List<Contender> contenders(
        final Contest contest, final String peer, final List<String> policies, final Path parent) throws IOException
    {
        final List<Contender> contenders = new ArrayList<>();
        for (final Contender contender : contest.contenders(peer))
        {
            final boolean isPeer = contender.system().equals(peer);
            for (final String policy : isPeer ? policies.subList(0, 1) : policies)
            {
                final Contender configured = contender.with(
                    "-Dhearsay.journal=" + Files.createTempDirectory(parent, "journal-"),
                    "-Dhearsay.journalSync=" + policy);
                contenders.add(isPeer ? configured : configured.labeled(contender.label() + ", " + policy));
            }
        }
        return contenders;
    }

    private static void measure(
        final Contest contest, final List<Contender> contenders, final String row, final Size size) throws IOException
    {
        final String arguments = " " + size.count() + " " + size.length();
        try (Contest.Clusters clusters = contest.start(contenders, 1))
        {
            if (row.equals("replay"))
            {
                clusters.forEach(cluster -> cluster.call(0, "journal append" + arguments));
            }
            final String name = row + ", " + (row.equals("receipt") ? size.length() + " bytes" : size);
            contest.measure(clusters, name, Figure.NANOS, "journal " + row + arguments);
        }
    }

    /** Times a new process until its first receipt, because a product may postpone the opening of its files. */
    private static void measureStarts(final Contest contest, final List<Contender> contenders, final int megabytes)
        throws IOException
    {
        for (final Contender contender : contenders)
        {
            try (ProcessCluster cluster = contender.start(1))
            {
                final int count = megabytes * (1_000_000 / START_MESSAGE_LENGTH);
                cluster.call(0, "journal append " + count + " " + START_MESSAGE_LENGTH);
            }
        }
        contest.inRounds(contenders, contender ->
        {
            final long startNs = System.nanoTime();
            try (ProcessCluster cluster = contender.start(1))
            {
                cluster.call(0, "journal append 1 " + START_MESSAGE_LENGTH);
                final double durationMs = (System.nanoTime() - startNs) / 1e6;
                contest.add("start, " + megabytes + " MB", Figure.MILLIS, contender.label(), durationMs);
            }
        });
    }
}
