package io.hearsay.examples.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;

/**
 * Demonstrates reliable, encrypted broadcast over a lossy network. Several nodes join a cluster through one seed node
 * and publish the lines of a file in round-robin order. The seed node shuts down after half of the lines. The demo
 * checks that every remaining node still receives an exact copy of the file.
 */
public final class Demo
{
    private static final String ALGORITHM = "AES-256-OCB";
    private static final String TOPIC = "lines";
    private static final int MAX_LINES_IN_FLIGHT = 256;

    private final List<Node> nodes = new ArrayList<>();
    private final AtomicInteger confirmedCount = new AtomicInteger();
    private final DemoCluster cluster;
    private final DemoInput input;
    private final PrintStream out;
    private int publishedCount;

    private record Node(String name, Hearsay hearsay, ReceivedFile file)
    {
    }

    private Demo(final DemoCluster cluster, final DemoInput input, final PrintStream out)
    {
        this.cluster = cluster;
        this.input = input;
        this.out = out;
    }

    /**
     * Runs the demo with the system properties {@code demo.input}, {@code demo.nodes}, {@code demo.loss},
     * {@code demo.transport}, {@code demo.repeat} and {@code demo.timeout}.
     */
    public static void main(final String[] args) throws InterruptedException
    {
        DemoRunner.main(Demo::run);
    }

    static String run(final DemoRunner settings, final PrintStream out) throws IOException
    {
        final int count = (int)settings.number("demo.nodes", 5, 3, 64);
        final long loss = settings.number("demo.loss", 5, 0, 100);
        final String transport = settings.text("demo.transport", "udp");
        final int repeat = (int)settings.number("demo.repeat", 1, 1, 1_000_000);
        final Path file = Path.of(settings.text("demo.input", "README.md"));
        final DemoInput input = DemoInput.read(file, repeat);
        final String sha256 = input.sha256();
        out.printf(Locale.ROOT, "Sending %s: %d lines, SHA-256 %.16s%n", file.getFileName(), input.total(), sha256);

        try (DemoCluster cluster = new DemoCluster(settings.timeoutNs()))
        {
            final Demo demo = new Demo(cluster, input, out);
            demo.join(count, loss, transport);
            demo.publishUpTo(input.total() / 2);
            demo.stopSeed();
            demo.publishUpTo(input.total());
            demo.verify(sha256);
        }

        return String.format(Locale.ROOT, "nodes=%d lines=%d copies=%d lost=0 duplicated=0 algorithm=%s loss=%d%%",
            count, input.total(), count - 1, ALGORITHM, loss);
    }

    private void join(final int count, final long loss, final String transport) throws IOException
    {
        for (int i = 0; i < count; i++)
        {
            final HearsayBuilder builder = cluster.newBuilder(i)
                .algorithm(ALGORITHM)
                .option("hearsay.transport", transport)
                .option("hearsay.injectedLossPercent", Long.toString(loss));
            if (i > 0)
            {
                builder.discovery(seedAddress());
            }

            final String name = "node-" + i;
            final ReceivedFile file = new ReceivedFile();
            final Hearsay hearsay = cluster.closeLater(builder.build());
            hearsay.topic(TOPIC).subscribe(message -> file.add(message.value()));
            hearsay.onGap(gap -> cluster.onError(new DemoFailure(name + " lost messages: " + gap)));
            nodes.add(new Node(name, hearsay.start(), file));
        }

        awaitMembers();
        out.println(count + " nodes formed a cluster over " + transport.toUpperCase(Locale.ROOT) +
            " through one seed, node-0 at " + seedAddress());
    }

    private String seedAddress()
    {
        return GossipEngine.of(nodes.get(0).hearsay).localAddress();
    }

    private void awaitMembers()
    {
        for (final Node node : nodes)
        {
            cluster.await(
                () -> node.hearsay.members().size() == nodes.size(),
                node.name + " does not list " + nodes.size() + " members");
        }
    }

    private void publishUpTo(final int end)
    {
        cluster.exchange(() -> publishNext(end), this::deliveredCount, end);
        cluster.await(() -> confirmedCount.get() == end, "some lines were not confirmed");
        out.println(end + " lines are delivered and confirmed on all " + nodes.size() + " running nodes");
    }

    private int publishNext(final int end)
    {
        if (publishedCount == end || publishedCount - deliveredCount() >= MAX_LINES_IN_FLIGHT)
        {
            return 0;
        }

        final int number = publishedCount++;
        nodes.get(number % nodes.size()).hearsay.topic(TOPIC).publish(number + ":" + input.line(number))
            .thenRun(confirmedCount::incrementAndGet)
            .exceptionally(error ->
            {
                cluster.onError(error);
                return null;
            });
        return 1;
    }

    private long deliveredCount()
    {
        return nodes.stream().mapToInt(node -> node.file.lineCount()).min().orElseThrow();
    }

    private void stopSeed()
    {
        nodes.remove(0).hearsay.close();
        out.println("The seed has stopped");
    }

    private void verify(final String sha256)
    {
        awaitMembers();
        out.println("node        lines  SHA-256           datagrams received  dropped on purpose");
        for (final Node node : nodes)
        {
            final GossipEngine engine = GossipEngine.of(node.hearsay);
            out.printf(Locale.ROOT, "%-7s  %8d  %.16s  %18d  %18d%n",
                node.name, node.file.lineCount(), node.file.verify(node.name, sha256),
                engine.counter("packets-received"), engine.counter("transport-loss-injected"));
        }
    }
}
