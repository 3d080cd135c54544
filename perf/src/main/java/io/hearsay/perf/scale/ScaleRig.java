package io.hearsay.perf.scale;

import java.io.PrintStream;
import java.time.Duration;
import java.util.List;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;

/**
 * Measures broadcast and membership in simulated clusters ({@link ScaleCluster}). The options are {@code nodes},
 * {@code publishers}, {@code loss} in percent and {@code zones}, which are lists, {@code megabytes} per measurement,
 * {@code runs}, and the hosts' rate {@code mbps}. With {@code megabytes=0}, only membership is measured.
 * <p>
 * Very large clusters need a smaller {@code logLength} to fit into memory, and a longer time between duty cycles
 * ({@code cycleUs}) to finish within minutes.
 */
public final class ScaleRig implements Rig
{
    private static final double SECOND_NS = 1e9;
    private static final double MS_NS = 1e6;
    private static final double PERCENT = 100;
    private static final int MESSAGES_PER_MB = 1_000_000 / ScaleCluster.MESSAGE_LENGTH;
    private static final Duration SETTLE = Duration.ofSeconds(3);
    private static final Duration IDLE = Duration.ofSeconds(5);
    private static final int SINGLE_LENGTH = 100;

    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final int messages = options.number("megabytes", 10) * MESSAGES_PER_MB;
        final List<Integer> losses = options.numbers("loss", "0,1");
        final List<Integer> publisherCounts = options.numbers("publishers", "1,8");
        final List<Integer> zoneCounts = options.numbers("zones", "1");
        final int runs = options.number("runs", 1);
        for (final int size : options.numbers("nodes", "16,64"))
        {
            for (int i = 0; i < zoneCounts.size() * runs; i++)
            {
                final int zones = zoneCounts.get(i / runs);
                try (ScaleCluster cluster = new ScaleCluster(size, zones, options, 1 + i % runs))
                {
                    final Row membership = new Row().of("nodes", size).of("zones", zones)
                        .metric("join s", cluster.awaitMembers() / SECOND_NS);
                    out.println("joined: " + membership);
                    cluster.run(SETTLE);
                    if (messages > 0)
                    {
                        cluster.connectClients();
                        membership.metric(
                            "single ms", cluster.publish(1, 1, SINGLE_LENGTH, Duration.ofNanos(10_000)) / MS_NS);
                        losses.forEach((loss) -> publisherCounts.forEach(
                            (publishers) -> report(
                                throughput(cluster, size, zones, loss, publishers, messages), results, out)));
                    }
                    report(measureFailure(cluster, size, membership), results, out);
                }
            }
        }
    }

    private static void report(final Row row, final Results results, final PrintStream out)
    {
        results.add(row);
        out.println(row);
    }

    private static Row throughput(
        final ScaleCluster cluster,
        final int size,
        final int zones,
        final int loss,
        final int publishers,
        final int messages)
    {
        cluster.loss(loss / PERCENT);
        final long copies = cluster.sum("payload-copies");
        final long datagrams = cluster.sentDatagrams();
        final long crossZoneCopies = cluster.crossZoneCopies();
        final long elapsedNs =
            cluster.publish(publishers, messages / publishers, ScaleCluster.MESSAGE_LENGTH, Duration.ofMillis(1));
        cluster.loss(0);
        cluster.run(Duration.ofMillis(200));

        final double count = messages / publishers * publishers;

        return new Row().of("nodes", size).of("zones", zones).of("loss %", loss).of("publishers", publishers)
            .metric("MB/s", count / MESSAGES_PER_MB / (elapsedNs / SECOND_NS))
            .metric("copies", (cluster.sum("payload-copies") - copies) / count / (size - 1))
            .metric("datagrams", (cluster.sentDatagrams() - datagrams) / count / (size - 1))
            .metric("copies per remote zone", (cluster.crossZoneCopies() - crossZoneCopies) / count / (zones - 1));
    }

    /** Measures the idle traffic, and then the time and traffic in which the failure of a third is detected. */
    private static Row measureFailure(final ScaleCluster cluster, final int size, final Row row)
    {
        cluster.run(SETTLE);
        final long start = cluster.sentDatagrams();
        cluster.run(IDLE);
        final long end = cluster.sentDatagrams();
        cluster.kill(size / 3);
        final double seconds = cluster.awaitMembers() / SECOND_NS;
        cluster.run(IDLE);

        return row.metric("idle/s", (double)(end - start) / size / IDLE.toSeconds())
            .metric("detection s", seconds)
            .metric("failure/s", (cluster.sentDatagrams() - end) / (seconds + IDLE.toSeconds()) / (size - size / 3));
    }
}
