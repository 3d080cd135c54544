package io.hearsay.perf.files;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.Endpoint;
import io.hearsay.FileStore;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.engine.GossipEngine;
import io.hearsay.perf.rig.ChildJvm;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/** A child process with a node that has default options and a file store. */
@NullMarked
public final class HearsayHolder
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long PROBE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Hearsay node;
    private final FileStore store;
    private final Endpoint<String, String> echo;
    private CompletableFuture<Histogram> probe = new CompletableFuture<>();
    private volatile boolean isProbing;

    private HearsayHolder(final Hearsay node, final Path directory)
    {
        this.node = node;
        store = node.files("bench", directory);
        echo = node.endpoint("echo");
        echo.serveSync(_ -> "pong");
    }

    /** The arguments are the node's name, the parent of its directories, and the seed's address if there is a seed. */
    public static void main(final String[] args) throws IOException
    {
        final Path parent = Path.of(args[1]);
        try (Hearsay node = Hearsay.builder().nodeName(args[0]).bind("127.0.0.1:0").keyFile(parent.resolve("key"))
            .option("hearsay.discovery", args.length > 2 ? args[2] : "").build())
        {
            final HearsayHolder holder = new HearsayHolder(node, parent.resolve(args[0]));
            node.start();
            holder.store.ready().join();
            ChildJvm.serve(holder::respond);
        }
    }

    private String respond(final String request)
    {
        final String[] words = request.split(" ", 2);
        return switch (words[0])
        {
            case "address" -> node.self().address();
            case "put" -> Integer.toString(store.put("file", Path.of(words[1])).join().memberCount());
            case "remove" -> Integer.toString(store.remove("file").join().memberCount());
            case "counter" -> Long.toString(GossipEngine.of(node).counter(words[1]));
            case "probe" -> startProbe(node.member(words[1]).orElseThrow());
            case "p99" -> stopProbe();
            default -> throw new IllegalArgumentException("Unknown request: " + request);
        };
    }

    /** Sends small requests on a schedule, and counts each from its scheduled time, so that a stall is not omitted. */
    private String startProbe(final Member server)
    {
        isProbing = true;
        probe = CompletableFuture.supplyAsync(() ->
        {
            final Histogram latencies = new Histogram(3);
            for (long dueNs = System.nanoTime(); isProbing; dueNs += PROBE_INTERVAL_NS)
            {
                LockSupport.parkNanos(dueNs - System.nanoTime());
                final long startNs = Math.min(dueNs, System.nanoTime());
                echo.request(server, "ping", TIMEOUT).thenRun(() -> record(latencies, System.nanoTime() - startNs));
            }
            echo.request(server, "ping", TIMEOUT).join();
            return latencies;
        }, task -> new Thread(task, "probe").start());
        return "";
    }

    private static synchronized void record(final Histogram latencies, final long latencyNs)
    {
        latencies.recordValue(latencyNs);
    }

    private String stopProbe()
    {
        isProbing = false;
        return Long.toString(probe.join().getValueAtPercentile(99));
    }
}
