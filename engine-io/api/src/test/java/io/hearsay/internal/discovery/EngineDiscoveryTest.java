package io.hearsay.internal.discovery;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests that real engines form a cluster through each discovery source.
 */
@Tag("ci")
@Timeout(60)
class EngineDiscoveryTest
{
    private static final long TIMEOUT_NS = 100_000_000;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<GossipEngine> engines = new ArrayList<>();

    @TempDir
    private Path directory;
    private int launchCount;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(engines);
    }

    @Test
    void shouldTrackChangesToDiscoveryFile() throws IOException
    {
        final Path file = directory.resolve("peers");
        write(file);
        for (int i = 0; i < 3; i++)
        {
            launch(context -> context.discovery("file:" + file));
        }
        for (int round = 0; round < 5; round++)
        {
            write(file);
            awaitPeers(2);
            engines.remove(round % 3).close();
            write(file);
            awaitPeers(1);
            launch(context -> context.discovery("file:" + file));
        }
        write(file);
        awaitPeers(2);
        assertEquals(List.of(), errors);
        engines.forEach(engine -> assertEquals(0, engine.counter("discovery-failures")));
    }

    @Test
    void shouldCountDiscoveryFailures() throws IOException
    {
        final Path file = directory.resolve("peers");
        launch(context -> context.discovery("file:" + file));
        final GossipEngine engine = engines.get(0);
        Await.until(() -> engine.counter("discovery-failures") > 0, "the missing file to be counted");
        final GossipEngine other = launch(context -> context);
        Files.writeString(file, "not valid\n" + other.localAddress());
        engine.discover();
        awaitPeers(1);
        assertTrue(engine.counter("discovery-failures") >= 2);
        assertTrue(errors.stream().anyMatch((error) -> error.getMessage().startsWith(file + ":1 has an entry")));
    }

    @Test
    void shouldDiscoverPeersFromCustomSource()
    {
        final Set<String> list = ConcurrentHashMap.newKeySet();
        launch(context -> context.discovery(() -> list));
        final GossipEngine other = launch(context -> context);
        assertEquals(0, live(engines.get(0)));
        list.add(other.localAddress());
        engines.get(0).discover();
        awaitPeers(1);
        engines.remove(other);
        other.close();
        list.remove(other.localAddress());
        awaitPeers(0);
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldDiscoverPeersFromDns() throws IOException
    {
        try (NameServer server = new NameServer())
        {
            final AddressSource service = new DnsDiscovery(
                "_hearsay._udp.example", 0, new DnsQuery(server.address()),
                name -> new InetAddress[]{Hosts.of("127.0.0.1")}, 1_000_000, SystemNanoClock.INSTANCE);
            server.service("_hearsay._udp.example", "node.example:9");
            launch(context -> context.discovery(() -> service.lookUp(errors::add).addresses()));
            launch(context -> context.discovery(() -> service.lookUp(errors::add).addresses()));
            final String[] targets = engines.stream()
                .map((engine) -> "node.example" + engine.localAddress().substring(engine.localAddress().indexOf(':')))
                .toArray(String[]::new);
            server.service("_hearsay._udp.example", targets);
            launch(context -> context.discovery(() -> service.lookUp(errors::add).addresses()));
            awaitPeers(2);
            assertEquals(List.of(), errors, "No lookup may fail while the DNS server is running.");
        }
    }

    @Test
    void shouldJoinLiteralSeedWhileAnotherSourceBlocks()
    {
        final GossipEngine seed = launch(context -> context);
        final CompletableFuture<List<String>> response = new CompletableFuture<>();
        launch(context -> context.discovery(seed.localAddress()).discovery(response::get));
        awaitPeers(1);
    }

    @Tag("long")
    @Test
    void shouldReportBlockedLookupAndJoinWhenItCompletes()
    {
        final GossipEngine seed = launch(context -> context);
        final CompletableFuture<List<String>> response = new CompletableFuture<>();
        final GossipEngine engine = launch(context -> context.discovery(response::get));
        Await.until(() -> errors.stream().anyMatch(Warning.class::isInstance), "the report");
        assertEquals(1, engine.counter("discovery-failures"));

        response.complete(List.of(seed.localAddress()));
        awaitPeers(1);
    }

    @Test
    void shouldFormLocalClusterWithoutAdvertisingLoopbackBecauseOfSeed()
    {
        final GossipEngine seed = launch(context -> context.bind("0.0.0.0:0"));
        final String loopbackSeed = seed.localAddress().replace("0.0.0.0", "127.0.0.1");
        launch(context -> context.bind("0.0.0.0:0").discovery(loopbackSeed));
        Await.until(() -> seed.members().size() == 2, "both members");
        assertEquals(
            1,
            seed.members().stream().map(member -> member.address().split(":")[0]).distinct().count(),
            () -> "a loopback seed must not affect the advertised host: " + seed.members());

        launch(context -> context.discovery(loopbackSeed));
        awaitPeers(2);
    }

    private GossipEngine launch(final UnaryOperator<GossipEngine.Context> discovery)
    {
        final Path node = directory.resolve("node-" + launchCount++);
        final GossipEngine engine = GossipEngine.launch(discovery.apply(TestEngines.context(node))
            .option(EngineOption.PEER_TIMEOUT.key(), TIMEOUT_NS + "ns")
            .option(EngineOption.PROBE_INTERVAL.key(), TIMEOUT_NS / 5 + "ns")
            .errorHandler(this::onError));
        engines.add(engine);
        return engine;
    }

    /** An engine may found its own cluster before the test has published the addresses of the others. */
    private void onError(final Throwable error)
    {
        if (!(error instanceof Warning warning && warning.code() == Warning.Code.OLDER_CLUSTER))
        {
            errors.add(error);
        }
    }

    /** Replaces the discovery file with a list of all engines, in which the first entry uses a host name. */
    private void write(final Path file) throws IOException
    {
        final Path next = directory.resolve("next");
        final String text = engines.stream().map(GossipEngine::localAddress).collect(Collectors.joining("\n"));
        Files.writeString(next, "# all of them\n" + text.replaceFirst("127\\.0\\.0\\.1", "localhost"));
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        engines.forEach(GossipEngine::discover);
    }

    private void awaitPeers(final int count)
    {
        Await.until(
            () -> engines.stream().allMatch((engine) -> live(engine) == count),
            count + " live peers on every node");
    }

    private static long live(final GossipEngine engine)
    {
        return engine.counter("peers-live");
    }
}
