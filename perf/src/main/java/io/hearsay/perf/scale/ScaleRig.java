package io.hearsay.perf.scale;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;

/**
 * Broadcasts one 100-byte message to hundreds of simulated nodes, and prints the theoretical dissemination time for
 * comparison. The results are averages per node: <i>copies</i> counts received payloads, <i>datagrams</i> excludes
 * periodic syncs and probes, and <i>KiB</i> is the memory without the log. The <i>RTT</i> columns show the time to
 * reach 99% and 100% of the nodes. The options and their defaults are:
 * <ul>
 * <li><code>nodes</code> (100,300): the cluster sizes;</li>
 * <li><code>loss</code> (0,1,5,20): the packet loss rates in percent;</li>
 * <li><code>runs</code> (3): the number of seeds;</li>
 * <li><code>chart</code>: an SVG file in which to plot the last cluster size at the first nonzero loss rate.</li>
 * </ul>
 */
public final class ScaleRig implements Rig
{
    private static final double PERCENT = 100.0;
    private static final double KIB = 1_024.0;
    private static final double SECOND_NS = 1e9;
    private static final double MOST = 0.99;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<Integer> sizes = options.numbers("nodes", "100,300");
        final List<Integer> losses = options.numbers("loss", "0,1,5,20");
        final int runs = options.number("runs", 3);
        for (final int size : sizes)
        {
            out.printf(
                Locale.ROOT,
                "%d nodes, expected without loss: push (Pittel) %.1f rounds, push-pull (Karp et al.) %.1f rounds%n",
                size, GossipModel.pushRounds(size), GossipModel.pushPullRounds(size));
            for (final int loss : losses)
            {
                for (int seed = 1; seed <= runs; seed++)
                {
                    results.add(row(size, loss, seed));
                }
            }
        }

        final String chart = options.text("chart", "");
        if (!chart.isEmpty())
        {
            final int loss = losses.stream().filter((each) -> each > 0).findFirst().orElse(0);
            Files.writeString(Path.of(chart), chart(sizes.get(sizes.size() - 1), loss));
        }
    }

    private static Row row(final int size, final int loss, final int seed)
    {
        final long startNs = System.nanoTime();
        final BroadcastSimulation.Result result = simulate(size, loss, Dissemination.HEARSAY, seed);
        return new Row()
            .of("nodes", size)
            .of("loss", loss + " %")
            .metric("copies", result.copies())
            .metric("datagrams", result.datagrams())
            .metric("bytes", result.bytes())
            .metric("99 % (RTT)", result.roundTrips(MOST, size - 1))
            .metric("all (RTT)", result.roundTrips(1, size - 1))
            .metric("KiB", result.bytesPerNode() / KIB)
            .metric("seconds to simulate", (System.nanoTime() - startNs) / SECOND_NS);
    }

    private static BroadcastSimulation.Result simulate(
        final int size, final int loss, final Dissemination dissemination, final long seed)
    {
        try (BroadcastSimulation simulation = new BroadcastSimulation(size, loss / PERCENT, dissemination, seed))
        {
            return simulation.run();
        }
    }

    private static String chart(final int size, final int loss)
    {
        final CoverageChart chart = new CoverageChart(size, loss / PERCENT);
        for (final Dissemination dissemination : Dissemination.values())
        {
            chart.add(dissemination.title(), simulate(size, loss, dissemination, 1));
        }

        return chart.svg();
    }
}
