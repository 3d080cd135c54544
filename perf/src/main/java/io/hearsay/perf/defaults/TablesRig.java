package io.hearsay.perf.defaults;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import org.jspecify.annotations.NullMarked;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the reads of a table with those of a <code>ConcurrentHashMap</code>, and its writes and copies with those of
 * the <code>peer</code> (jgroups), as a {@link Contest}. <code>perf/README.md</code> describes the rows.
 * <p>
 * Each combination of the <code>sizes</code>, the <code>codecs</code> (bytes) and the {@link KeyPattern}s in
 * <code>keys</code> (short) has its own processes. The default {@link Size}s depend on the row.
 */
@NullMarked
public final class TablesRig implements Rig
{
    static final String[] FLAGS = {"-Xmx1g", "-Dhearsay.tableLength=512m"};

    private static final List<String> READS =
        List.of("get", "get-while-writing", "contains", "size", "is-empty", "iterate", "prefix", "watch");
    private static final List<String> WRITES = List.of("put", "overwrite", "remove", "expiry");
    private static final List<String> COLD = List.of("put-all", "memory", "copy");
    private static final int MAX_WRITE_REHEARSALS = 5;

    record Data(Size size, String codec, String keys)
    {
        String name(final String row)
        {
            return row + ", " + size + ", " + codec + ", " + keys + " keys";
        }

        /** Opens the table on all nodes, and creates the entries on the first. */
        void prepare(final ProcessCluster cluster) throws IOException
        {
            for (int i = 0; i < cluster.nodeCount(); i++)
            {
                cluster.call(i, "open-table " + codec);
            }
            cluster.call(0, "table prepare " + size.count() + " " + size.length() + " " + keys);
        }
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final String peer = options.text("peer", "jgroups");
        try (Contest contest =
            new Contest(options, results, Stream.of(READS, WRITES, COLD).flatMap(List::stream).toList()))
        {
            for (final Data data : data(options, contest.selected(READS), "1000,150000"))
            {
                measureReads(contest, data);
            }
            for (final Data data : data(options, contest.selected(WRITES), "100000"))
            {
                measureWrites(contest, peer, data);
            }
            for (final Data data : data(options, contest.selected(COLD), "300000,100000x1000"))
            {
                contest.inRounds(contenders(contest, peer), contender -> measureCold(contest, contender, data));
            }
        }
    }

    private static List<Data> data(final RigOptions options, final List<String> rows, final String defaultSizes)
    {
        final List<Data> data = new ArrayList<>();
        for (final Size size : rows.isEmpty() ? List.<Size>of() : Size.of(options, defaultSizes))
        {
            for (final String codec : options.texts("codecs", "bytes"))
            {
                for (final String keys : options.texts("keys", "short"))
                {
                    data.add(new Data(size, codec, keys));
                }
            }
        }
        return data;
    }

    private static List<Contender> contenders(final Contest contest, final String peer) throws IOException
    {
        return contest.contenders(peer).stream().map(contender -> contender.with(FLAGS)).toList();
    }

    private static void measureReads(final Contest contest, final Data data) throws IOException
    {
        try (Contest.Clusters clusters = contest.start(contenders(contest, "map"), 1))
        {
            clusters.forEach(cluster ->
            {
                data.prepare(cluster);
                write(cluster, "put-all", data.size.count());
                cluster.call(0, "table touch");
            });
            for (final String row : contest.selected(READS))
            {
                contest.measure(clusters, data.name(row), Figure.NANOS, "table read " + row);
            }
        }
    }

    private static void measureWrites(final Contest contest, final String peer, final Data data) throws IOException
    {
        // Every turn starts and ends with an empty table.
        final List<String> writes = WRITES.stream()
            .filter(row -> row.equals("put") || row.equals("remove") || contest.isSelected(row)).toList();
        try (Contest.Clusters clusters = contest.start(contenders(contest, peer), 2))
        {
            clusters.forEach(data::prepare);
            clusters.forEach(cluster -> Contest.rehearse(cluster, MAX_WRITE_REHEARSALS, _ ->
            {
                for (final String row : writes)
                {
                    write(cluster, row, data.size.count());
                }
            }));
            contest.inSlices(clusters.byLabel().entrySet(), turn ->
            {
                for (final String row : writes)
                {
                    final double nanos = write(turn.getValue(), row, data.size.count());
                    if (contest.isSelected(row))
                    {
                        contest.add(data.name(row), Figure.NANOS, turn.getKey(), nanos);
                    }
                }
            });
        }
    }

    private static void measureCold(final Contest contest, final Contender contender, final Data data)
        throws IOException
    {
        final String label = contender.label();
        if (contest.isSelected("put-all"))
        {
            try (ProcessCluster cluster = contender.start(2))
            {
                data.prepare(cluster);
                contest.add(data.name("put-all"), Figure.NANOS, label, write(cluster, "put-all", data.size.count()));
            }
        }
        if (contest.isSelected("copy") || contest.isSelected("memory"))
        {
            try (ProcessCluster cluster = contender.start(1))
            {
                final double emptyBytes = cluster.memoryBytes(0);
                data.prepare(cluster);
                write(cluster, "put-all", data.size.count());
                final long startNs = System.nanoTime();
                cluster.addNode();
                cluster.call(1, "open-table " + data.codec);
                final long endNs = Long.parseLong(cluster.call(1, "table await 1 " + data.size.count()));
                contest.add(data.name("copy"), Figure.MILLIS, label, (endNs - startNs) / 1e6);
                final double tableBytes = cluster.memoryBytes(1) - emptyBytes;
                contest.add(data.name("memory"), Figure.BYTES, label, tableBytes / data.size.count());
            }
        }
    }

    /** Returns the nanoseconds per entry until the last node has applied all writes, without the time to live. */
    static double write(final ProcessCluster cluster, final String operation, final int count)
        throws IOException
    {
        final boolean isExpiry = operation.equals("expiry");
        final int marker = cluster.nextMarker();
        final String await = "table await " + marker + " " + (isExpiry || operation.equals("remove") ? 0 : count);
        final long startNs = Long.parseLong(cluster.call(0, "table write " + operation + " " + marker));
        final long endNs = Long.parseLong(cluster.call(cluster.nodeCount() - 1, await));
        cluster.call(0, await);
        return (double)(endNs - startNs - (isExpiry ? TableOperations.TTL.toNanos() : 0)) / count;
    }
}
