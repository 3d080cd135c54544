package io.hearsay.perf.rig;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.Table;
import io.hearsay.engine.GossipEngine;
import io.hearsay.perf.baselines.MemoryDirectory;
import org.agrona.IoUtil;

/**
 * Measures how long a node in a new JVM takes to fetch a table, and how many bytes it transfers to repair ten
 * differences after a restart from its table file. Values have 100 bytes. All engine options have their defaults,
 * except that <code>tableLength</code> is raised if the entries need it. The options and their defaults are:
 * <ul>
 * <li><code>entries</code> (100000,1000000): the table sizes;</li>
 * <li><code>rounds</code> (5): the number of joins for each size.</li>
 * </ul>
 */
public final class TableSyncRig implements Rig
{
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String TABLE = "instruments";
    private static final int BATCH = 10_000;
    private static final int DIFFERENCES = 10;
    private static final int DEFAULT_CAPACITY = 150_000;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        for (final int count : options.numbers("entries", "100000,1000000"))
        {
            try (MemoryDirectory directory = MemoryDirectory.create();
                Hearsay seed = builder(directory.path().resolve("seed"), count).build().start())
            {
                final Table<String> table = seed.table(TABLE);
                for (int first = 0; first < count; first += BATCH)
                {
                    table.putAll(entries(first, Math.min(count, first + BATCH), "a")).join();
                }
                for (int round = 1; round <= options.number("rounds", 5); round++)
                {
                    try (MemoryDirectory joiner = MemoryDirectory.create())
                    {
                        final double[] first = join(seed, joiner.path(), count);
                        keepOnlyTable(joiner.path().resolve("journal"));
                        table.putAll(entries(0, DIFFERENCES, "b")).join();
                        final double[] repair = join(seed, joiner.path(), count);
                        results.add(new Row().of("entries", count)
                            .metric("startup ms", first[0])
                            .metric("sync ms", first[1])
                            .metric("repair kB", repair[2] / 1_000));
                    }
                    out.println("round " + round);
                }
            }
        }
    }

    /** Deletes the journaled messages, so that the node cannot catch up by resuming the seed's stream. */
    private static void keepOnlyTable(final Path journal) throws IOException
    {
        try (Stream<Path> files = Files.list(journal))
        {
            files.filter(file -> !file.endsWith("table.checkpoint"))
                .forEach(file -> IoUtil.delete(file.toFile(), false));
        }
    }

    private static Map<String, String> entries(final int first, final int end, final String letter)
    {
        final Map<String, String> entries = new HashMap<>();
        for (int i = first; i < end; i++)
        {
            entries.put("key-" + (10_000_000 + i), letter.repeat(100));
        }
        return entries;
    }

    private static HearsayBuilder builder(final Path directory, final int count)
    {
        final HearsayBuilder builder = Hearsay.builder()
            .bind("127.0.0.1:0").directory(directory).passphrase("shared passphrase for loopback benchmarks");
        return count <= DEFAULT_CAPACITY ? builder : builder.tableLength(1 << 30);
    }

    private static double[] join(final Hearsay seed, final Path directory, final int count) throws IOException
    {
        try (ChildJvm child = ChildJvm.start(
            List.of(), TableSyncRig.class, GossipEngine.of(seed).localAddress(), directory.toString(),
                Integer.toString(count)))
        {
            return List.of(child.call("join").split(" ")).stream().mapToDouble(Double::parseDouble).toArray();
        }
    }

    /** Runs the joining node. The arguments are the seed's address, a directory and the expected number of entries. */
    public static void main(final String[] args) throws IOException
    {
        ChildJvm.serve(request -> measureJoin(args[0], Path.of(args[1]), Integer.parseInt(args[2])));
    }

    private static String measureJoin(final String seed, final Path directory, final int count)
    {
        final long startNs = System.nanoTime();
        try (Hearsay node = builder(directory.resolve("node"), count)
            .journal(directory.resolve("journal")).option("hearsay.discovery", seed).build().start())
        {
            final long joinedNs = System.nanoTime();
            final boolean isSynced = node.awaitInitialSync(TIMEOUT);
            final long syncedNs = System.nanoTime();
            final long length = GossipEngine.of(node).counter("bytes-received") +
                GossipEngine.of(node).counter("bytes-sent");
            if (!isSynced || node.table(TABLE).asMap().size() != count)
            {
                throw new IllegalStateException("The node has not received all " + count + " entries.");
            }
            return (joinedNs - startNs) / 1e6 + " " + (syncedNs - joinedNs) / 1e6 + " " + length;
        }
    }
}
