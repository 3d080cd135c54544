package io.hearsay.perf.link;

import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import io.hearsay.system.support.SwitchedNetwork;

/**
 * Compares the broadcast throughput of Hearsay and Aeron in a {@link SwitchedNetwork}, which requires root.
 * The options and their defaults are:
 * <ul>
 * <li><code>systems</code> (hearsay,aeron): the systems, whose order rotates between rounds;</li>
 * <li><code>nodes</code> (16) and <code>mbps</code> (10): the number of hosts and their rate in Mbit/s;</li>
 * <li><code>rounds</code> (3), <code>warmup</code> (8) and <code>seconds</code> (10): the repetitions, and the seconds
 * before and of each measurement.</li>
 * </ul>
 */
public final class ShapedClusterRig implements Rig
{
    /** A message of this length fills a datagram of Hearsay and Aeron almost completely. */
    static final int LENGTH = 1_280;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final Optional<String> unavailableReason = ShapedNetwork.unavailableReason();
        if (unavailableReason.isPresent())
        {
            throw new IOException(unavailableReason.get());
        }

        final List<String> systems = new ArrayList<>(options.texts("systems", "hearsay,aeron"));
        final int nodes = options.number("nodes", 16);
        final int mbps = options.number("mbps", 10);
        for (int round = 1; round <= options.number("rounds", 3); round++)
        {
            for (final String system : systems)
            {
                final Row row = new Row().of("nodes", nodes).of("host Mbit/s", mbps).of("system", system);
                try (SwitchedNetwork network = new SwitchedNetwork(nodes, mbps);
                    Broadcast broadcast = new Broadcast(network, Protocol.named(system)))
                {
                    results.add(measure(network, broadcast, options, row));
                    out.println("round " + round + ": " + row);
                }
            }
            Collections.rotate(systems, 1);
        }
    }

    private static Row measure(
        final SwitchedNetwork network, final Broadcast broadcast, final RigOptions options, final Row row)
        throws IOException
    {
        broadcast.saturate(LENGTH, Transfer.UNLIMITED);
        Endpoint.sleepUntil(System.nanoTime() + TimeUnit.SECONDS.toNanos(options.number("warmup", 8)));
        final List<Deliveries> start = broadcast.deliveries();
        final long startBytes = network.bottleneckBytes();
        final long startNs = System.nanoTime();
        Endpoint.sleepUntil(startNs + TimeUnit.SECONDS.toNanos(options.number("seconds", 10)));
        final List<Deliveries> end = broadcast.deliveries();
        final double linkMbps =
            (network.bottleneckBytes() - startBytes) * Byte.SIZE * 1e3 / (System.nanoTime() - startNs);
        final double mbps = IntStream.range(0, end.size())
            .mapToDouble((i) -> end.get(i).mbpsSince(start.get(i), LENGTH)).min().orElseThrow();

        return row.metric("slowest receiver Mbit/s", mbps)
            .metric("bottleneck Mbit/s", linkMbps)
            .metric("bottleneck bytes per payload byte", linkMbps / mbps)
            .metric("lost or misordered", end.stream().mapToLong((each) -> each.skipped() + each.misordered()).sum());
    }
}
