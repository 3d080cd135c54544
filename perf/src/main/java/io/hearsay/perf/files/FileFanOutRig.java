package io.hearsay.perf.files;

import java.io.ByteArrayInputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/**
 * Sends a file to many nodes in virtual time, and compares the time with that of one copy at the link's full rate.
 * <p>
 * Options: <code>receivers</code> and <code>megabytes</code> are lists, <code>mbit</code> is the rate of each node's
 * link, <code>jitter</code> is the most microseconds by which each datagram is delayed at random, and
 * <code>seeds</code> is the number of runs.
 */
@NullMarked
public final class FileFanOutRig implements Rig
{
    private static final long DELAY_NS = 100_000;
    private static final long QUEUE_LENGTH = 1024 * 1024;
    private static final long IDLE_PROBE_NS = 200_000_000;
    private static final double NS_PER_MS = 1e6;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out)
    {
        final long bitsPerSecond = options.number("mbit", 1_000) * 1_000_000L;
        final long jitterNs = options.number("jitter", 0) * 1_000L;
        for (final int receiverCount : options.numbers("receivers", "16"))
        {
            for (final int megabytes : options.numbers("megabytes", "50"))
            {
                for (int seed = 1; seed <= options.number("seeds", 1); seed++)
                {
                    try (Simulation simulation = Simulation.inline(seed))
                    {
                        simulation.network().defaultLink(SimulatedLink.LAN.withDelay(DELAY_NS, DELAY_NS + jitterNs));
                        final Row row =
                            measure(simulation, receiverCount, new byte[megabytes * 1_000_000], bitsPerSecond);
                        out.println(row);
                        results.add(row);
                    }
                }
            }
        }
    }

    private static Row measure(
        final Simulation simulation, final int receiverCount, final byte[] contents, final long bitsPerSecond)
    {
        final List<Hearsay> nodes = new ArrayList<>();
        final List<FileStore> stores = new ArrayList<>();
        for (int i = 0; i <= receiverCount; i++)
        {
            final String name = "node-" + i;
            final String address = simulation.newAddress();
            final String seed = i == 0 ? "" : nodes.getFirst().self().address();
            simulation.network().limitHost(address, new LinkRate(bitsPerSecond, QUEUE_LENGTH));
            nodes.add(simulation.newHost(name, address, seed, Map.of()).call(() -> Hearsay.builder().build().start()));
            stores.add(nodes.getLast().files("bench", simulation.directory().resolve("files-" + i)));
        }
        stores.forEach(store -> store.ready().join());
        simulation.run(Duration.ofSeconds(2));
        new SplittableRandom(1).nextBytes(contents);

        nodes.getFirst().endpoint("echo").serveSync(_ -> "pong").ready().join();
        final Hearsay requester = nodes.getLast();
        final long idleStartNs = simulation.network().nowNs();
        final double idleMs =
            probe(simulation, requester, () -> simulation.network().nowNs() - idleStartNs > IDLE_PROBE_NS);

        final GossipEngine source = GossipEngine.of(nodes.getFirst());
        final long sentLength = source.counter("bytes-sent");
        final long startNs = simulation.network().nowNs();
        final CompletableFuture<Long> endNs = stores.getFirst().put("file", new ByteArrayInputStream(contents))
            .thenApply(_ -> simulation.network().nowNs());
        final double busyMs = probe(simulation, requester, endNs::isDone);
        final double elapsedMs = (endNs.join() - startNs) / NS_PER_MS;
        final double copyMs = 1e3 * contents.length * Byte.SIZE / bitsPerSecond;
        return new Row().of("receivers", receiverCount).of("MB", contents.length / 1_000_000)
            .metric("ms", elapsedMs).metric("times one copy", elapsedMs / copyMs)
            .metric("copies from source", (source.counter("bytes-sent") - sentLength) / (double)contents.length)
            .metric("idle p99 ms", idleMs).metric("busy p99 ms", busyMs);
    }

    /** Sends a small request to the publisher every millisecond, and returns the p99 of the latency in milliseconds. */
    private static double probe(final Simulation simulation, final Hearsay node, final BooleanSupplier isDone)
    {
        final Member server = node.member("node-0").orElseThrow();
        final Histogram latencies = new Histogram(3);
        CompletableFuture<Void> last;
        do
        {
            final long startNs = simulation.network().nowNs();
            last = node.endpoint("echo").request(server, "ping", Duration.ofSeconds(30))
                .thenRun(() -> latencies.recordValue(simulation.network().nowNs() - startNs));
            simulation.run(Duration.ofMillis(1));
        }
        while (!isDone.getAsBoolean());
        last.join();
        return latencies.getValueAtPercentile(99) / NS_PER_MS;
    }
}
