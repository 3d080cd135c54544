package io.hearsay.perf.gateway;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.internal.crypto.keys.KeyFile;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;
import org.jspecify.annotations.NullMarked;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * Measures a gateway that has joined a node in this process. The option <code>parts</code> selects among
 * <code>get</code>, which needs <code>wrk</code>, <code>event</code>, <code>streams</code>, and <code>kill</code>,
 * which needs <code>curl</code>.
 */
@NullMarked
public final class GatewayRig implements Rig
{
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Pattern RATE = Pattern.compile("Requests/sec: +([0-9.]+)");
    private static final int TABLE_LENGTH = 4_000_000;
    private static final int MAX_KEYS = 10_000;

    /** Makes wrk cycle through the keys, with requests that it has formatted in advance. */
    private static final String SCRIPT = """
        local requests, index = {}, 0
        function init(args)
          for i = 1, tonumber(args[1]) do requests[i] = wrk.format(nil, wrk.path .. (i - 1)) end
        end
        function request()
          index = (index + 7919) % #requests
          return requests[index + 1]
        end
        """;

    /** The node in this process, and its files. */
    private record Peer(Hearsay node, Path directory)
    {
        GatewayProcess startGateway() throws IOException
        {
            await(() -> node.members().size() == 1);
            final GatewayProcess gateway = new GatewayProcess(directory, List.of(
                "--key-file=" + directory.resolve("key"), "--bind=127.0.0.1:0", "--discovery=" + node.self().address(),
                "--directory=" + Files.createTempDirectory(directory, "gateway")));
            node.awaitMembers(2, TIMEOUT);
            return gateway;
        }
    }

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        final List<String> parts = options.texts("parts", "get,event,streams,kill");
        final List<Integer> lengths = parts.contains("get") ? options.numbers("size", "100,16000") : List.of();
        final Path directory = Files.createTempDirectory("hearsay-gateway");
        KeyFile.generate(directory.resolve("key"));
        try (Hearsay node = Hearsay.builder().bind("127.0.0.1:0").keyFile(directory.resolve("key"))
            .directory(directory.resolve("peer")).errorHandler(_ -> {}).build().start())
        {
            final Peer peer = new Peer(node, directory);
            try (GatewayProcess gateway = peer.startGateway())
            {
                for (final int length : lengths)
                {
                    measureGet(peer, gateway, length, options, results);
                }
                if (parts.contains("event"))
                {
                    results.add(measureEvent(node.table("latency"), gateway, options.number("events", 5_000)));
                }
                if (parts.contains("streams"))
                {
                    results.add(measureStreams(node, gateway, options.number("streams", 2_000)));
                }
            }
            for (int i = 0; parts.contains("kill") && i < options.number("kills", 3); i++)
            {
                measureKills(peer, results);
            }
        }
        finally
        {
            IoUtil.delete(directory.toFile(), true);
        }
    }

    private static void measureGet(
        final Peer peer, final GatewayProcess gateway, final int length, final RigOptions options,
        final Results results) throws IOException
    {
        final int keyCount = Math.min(MAX_KEYS, TABLE_LENGTH / length);
        peer.node.table("get-" + length).putAll(IntStream.range(0, keyCount).boxed()
            .collect(Collectors.toMap(i -> "key-" + i, _ -> "v".repeat(length)))).join();
        final Path script = Files.writeString(peer.directory.resolve("keys.lua"), SCRIPT);
        final String path = "/v1/tables/get-" + length + "/key-";
        try (ChildJvm constant = ChildJvm.start(List.of(), List.of("-Xmx256m"), ConstantServer.class, "" + length))
        {
            final String constantUrl = "http://127.0.0.1:" + constant.call("port") + path;
            final String gatewayUrl = "http://127.0.0.1:" + gateway.port() + path;
            for (int round = -options.number("warmup", 7); round < options.number("rounds", 7); round++)
            {
                final double baseline = wrk(script, constantUrl, keyCount);
                final double rate = wrk(script, gatewayUrl, keyCount);
                if (round >= 0)
                {
                    results.add(new Row().of("GET of bytes", length).of("keys", keyCount).metric("gateway/s", rate)
                        .metric("constant/s", baseline).metric("ratio", rate / baseline));
                }
            }
        }
    }

    private static double wrk(final Path script, final String url, final int keyCount) throws IOException
    {
        final Process process = new ProcessBuilder("wrk", "-t1", "-c32", "-d1s", "-H", GatewayProcess.AUTHORIZATION,
            "-s", script.toString(), url, "--", String.valueOf(keyCount)).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        final Matcher rate = RATE.matcher(output);
        if (!rate.find() || output.contains("Non-2xx") || output.contains("Socket errors"))
        {
            throw new IOException("Some requests have failed:\n" + output);
        }
        return Double.parseDouble(rate.group(1));
    }

    /** Times single puts with a pause between them, after twice as many for warming up. */
    private static Row measureEvent(final Table<String> table, final GatewayProcess gateway, final int count)
        throws IOException
    {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(4_096);
        final long[] latenciesNs = new long[count];
        try (SocketChannel channel = gateway.openStream("/v1/tables/latency?watch"))
        {
            final EventCounter events = new EventCounter(channel);
            while (!events.isReady())
            {
                events.read(buffer);
            }
            for (int i = 0; i < 3 * count; i++)
            {
                LockSupport.parkNanos(i < 2 * count ? 0 : TimeUnit.MILLISECONDS.toNanos(1));
                final long startNs = System.nanoTime();
                table.put("key-" + i % 100, "value-" + i);
                while (events.dataCount() <= i)
                {
                    events.read(buffer);
                }
                latenciesNs[i % count] = System.nanoTime() - startNs;
            }
        }
        Arrays.sort(latenciesNs);
        return new Row().of("puts until the event", count)
            .metric("p50 ms", latenciesNs[count / 2] / 1e6).metric("p99 ms", latenciesNs[count * 99 / 100] / 1e6);
    }

    /**
     * Half of the streams subscribe and half watch. One in twenty never reads, and also selects 50 MB of bulk data, so
     * that its socket buffers overflow. The run fails unless every other stream receives all its events without a gap.
     */
    private static Row measureStreams(final Hearsay node, final GatewayProcess gateway, final int count)
        throws IOException
    {
        final int messageCount = 1_000;
        final int putCount = 100;
        final List<SocketChannel> channels = new ArrayList<>();
        final List<EventCounter> readers = new ArrayList<>();
        try (Selector selector = Selector.open())
        {
            for (int i = 0; i < count; i++)
            {
                final boolean isStopped = i % 40 < 2;
                final String path = i % 2 == 0 ? "/v1/topics?prefix=" : "/v1/tables/s?watch&prefix=";
                channels.add(gateway.openStream(path + (isStopped ? "s." : "s.small")));
                if (!isStopped)
                {
                    readers.add(new EventCounter(channels.getLast()));
                    channels.getLast().configureBlocking(false)
                        .register(selector, SelectionKey.OP_READ, readers.getLast());
                }
            }
            readUntil(selector, () -> readers.stream().allMatch(EventCounter::isReady));

            final long startNs = System.nanoTime();
            final CompletableFuture<Void> writes =
                CompletableFuture.runAsync(() -> write(node, messageCount, putCount));
            final long expected = (long)readers.size() / 2 * (messageCount + putCount);
            readUntil(selector, () -> readers.stream().mapToLong(EventCounter::dataCount).sum() == expected);
            writes.join();
            return new Row().of("streams", count).of("stopped", count - readers.size()).of("events, all read", expected)
                .metric("seconds", (System.nanoTime() - startNs) / 1e9).metric("peak RSS MB", peakRssMb(gateway.pid()));
        }
        finally
        {
            CloseHelper.closeAll(channels);
        }
    }

    private static void write(final Hearsay node, final int messageCount, final int putCount)
    {
        final String bulk = "b".repeat(50_000);
        for (int i = 0; i < messageCount; i++)
        {
            node.topic("s.bulk").publish(bulk).join();
            node.table("s").put("s.bulk", bulk);
            node.topic("s.small").publish("m".repeat(100));
            if (i % (messageCount / putCount) == 0)
            {
                node.table("s").put("s.small" + i, "v".repeat(100));
            }
        }
    }

    private static void readUntil(final Selector selector, final BooleanSupplier isDone) throws IOException
    {
        final ByteBuffer buffer = ByteBuffer.allocateDirect(65_536);
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!isDone.getAsBoolean())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IOException("The streams have not received all events within " + TIMEOUT);
            }
            selector.select(100);
            for (final SelectionKey key : selector.selectedKeys())
            {
                ((EventCounter)key.attachment()).read(buffer);
            }
            selector.selectedKeys().clear();
        }
    }

    private static double peakRssMb(final long pid) throws IOException
    {
        final Path status = Path.of("/proc/" + pid + "/status");
        return Files.notExists(status) ? Double.NaN : Files.readAllLines(status).stream()
            .filter(line -> line.startsWith("VmHWM:"))
            .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1_024.0).findFirst().orElse(Double.NaN);
    }

    private static void measureKills(final Peer peer, final Results results) throws IOException
    {
        final Table<String> table = peer.node.table("kill");
        try (GatewayProcess gateway = peer.startGateway())
        {
            final Process client = hold(gateway, table);
            results.add(timeKill("client", client::destroyForcibly, table));
            hold(gateway, table);
            results.add(timeKill("gateway", gateway::close, table));
        }
        try (GatewayProcess gateway =
            new GatewayProcess(peer.directory, List.of("--attach=" + peer.directory.resolve("peer"))))
        {
            hold(gateway, table);
            results.add(timeKill("attached gateway", gateway::close, table));
        }
    }

    /** Starts a client that holds an ephemeral entry until it or the gateway ends. */
    private static Process hold(final GatewayProcess gateway, final Table<String> table) throws IOException
    {
        final Process client = new ProcessBuilder("curl", "-sN", "-H", GatewayProcess.AUTHORIZATION, "-X", "PUT",
            "http://127.0.0.1:" + gateway.port() + "/v1/tables/kill/key?ephemeral").start();
        client.getInputStream().read();
        await(() -> table.get("key") != null);
        return client;
    }

    private static Row timeKill(final String victim, final Runnable kill, final Table<String> table)
    {
        final long startNs = System.nanoTime();
        kill.run();
        await(() -> table.get("key") == null);
        return new Row().of("killed", victim).metric("ms until its entry is gone", (System.nanoTime() - startNs) / 1e6);
    }

    private static void await(final BooleanSupplier condition)
    {
        final long deadlineNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean())
        {
            if (System.nanoTime() - deadlineNs > 0)
            {
                throw new IllegalStateException("The cluster has not reached the expected state within " + TIMEOUT);
            }
            LockSupport.parkNanos(TimeUnit.MICROSECONDS.toNanos(200));
        }
    }
}
