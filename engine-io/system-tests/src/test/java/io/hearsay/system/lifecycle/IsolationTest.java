package io.hearsay.system.lifecycle;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.NotConfirmedException;
import io.hearsay.SubscriptionOptions;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests nodes that are alone or excluded, and the state that they report. */
class IsolationTest extends SimulatedFixture
{
    private static final String KEY_FILE = "hearsay.keyFile";

    private final String addressA = simulation.newAddress();
    private final String addressB = simulation.newAddress();
    private final String bothSeeds = addressA + "," + addressB;
    private final Map<Hearsay, SimulatedHost> hostsByNode = new HashMap<>();

    @Test
    void shouldConfirmAloneAfterFoundingACluster()
    {
        final Hearsay a = start("a", bothSeeds, Map.of());
        simulation.run(ofSeconds(31));

        assertState(Hearsay.State.RUNNING, a);
        assertEquals(1, get(a.table("limits").put("EURUSD", "1")).memberCount());
    }

    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void shouldConfirmAloneWhileRecheckingItsOwnSeedAddress(final boolean hasSilentSeed)
    {
        final Hearsay a = start("a", hasSilentSeed ? bothSeeds : addressA, Map.of());
        a.topic("orders").publish("This message times out if a seed is silent.");
        simulation.run(ofSeconds(31));
        simulation.network().link(addressA, addressA, SimulatedLink.LAN.withLoss(1));

        for (int i = 0; i < 30; i++)
        {
            assertEquals(1, get(a.topic("orders").publish("order")).memberCount());
            assertEquals(hasSilentSeed ? 1 : 0, GossipEngine.of(a).counter("silent-seeds"));
            simulation.run(Duration.ofMillis(500));
        }
    }

    @Test
    void shouldNotConfirmAloneBelowMinMembers()
    {
        final Hearsay a = start("a", bothSeeds, Map.of("hearsay.minMembers", "2"));
        simulation.run(ofSeconds(31));

        assertFails(NotConfirmedException.class, a.table("limits").put("EURUSD", "1"));
    }

    @Test
    void shouldNameCauseOfReceiptThatFailsWhileClosing()
    {
        final Hearsay a = start("a", bothSeeds, Map.of("hearsay.deliveryTimeout", "2s"));
        start("b", bothSeeds, Map.of());
        simulation.run(ofSeconds(3));
        simulation.network().partition(List.of(addressA), List.of(addressB));
        final var receipt = a.topic("orders").publish("order");

        a.close();

        final String message = assertFails(NotConfirmedException.class, receipt).getMessage();
        assertTrue(message.contains("member b") || message.contains("no other member"), message);
    }

    @Test
    void shouldBypassCachesAndNameSilentAddressesBehindAFirewall()
    {
        simulation.network().partition(List.of(addressA), List.of(addressB));
        start("a", bothSeeds, Map.of());
        final Hearsay b = start("b", bothSeeds, Map.of());
        final NearCache<String, String> cache = NearCache.create(b, "prices", Caffeine.newBuilder());
        simulation.run(ofSeconds(40));

        assertFalse(isCaching(cache));
        assertState(Hearsay.State.RUNNING, b);
        assertTrue(b.health().notices().get(0).contains("at " + addressA + " "), b.health()::toString);
        assertTrue(status(b).text().contains(b.health().notices().get(0)));
        assertEquals(1, GossipEngine.of(b).counter("silent-seeds"));

        simulation.network().heal();
        await(() -> !b.health().toString().contains("CONTACT]") && isCaching(cache), "the cache to resume");
    }

    @Test
    void shouldCacheWithoutANoticeIfDiscoveryListsNoOtherNode()
    {
        final Hearsay a = start("a", addressA, Map.of());
        assertTrue(a.awaitInitialSync(LONG));

        assertTrue(isCaching(NearCache.create(a, "prices", Caffeine.newBuilder())));
        assertEquals(List.of(), a.health().notices());
    }

    @Test
    void shouldNeitherResendNorAwaitInvalidationsUntilThereIsAMember()
    {
        final Hearsay b = start("b", addressA, Map.of());
        final NearCache<Integer, String> cache = NearCache.create(b, "prices", Caffeine.newBuilder());
        IntStream.range(0, 100).forEach(cache::invalidate);
        final long startNs = simulation.network().nowNs();

        assertFalse(Node.of(b).invalidations().await(LONG));
        assertEquals(startNs, simulation.network().nowNs());
        simulation.run(ofSeconds(60));

        assertState(Hearsay.State.SYNCING, b);
        assertEquals(100 + TestEngines.STARTUP_MESSAGES, GossipEngine.of(b).counter("messages-published"));
    }

    @Test
    void shouldWarnWhenAFounderMeetsAnOlderCluster()
    {
        final Hearsay a = start("a", addressA, Map.of());
        final Hearsay b = start("b", addressA, Map.of());
        simulation.run(ofSeconds(5));
        assertFalse(hasWarning(Warning.Code.OLDER_CLUSTER));
        a.close();
        hostsByNode.get(b).suspend(ofSeconds(3));

        start("a", addressA, Map.of());

        awaitWarning(Warning.Code.OLDER_CLUSTER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"key", "clock"})
    void shouldNotFoundAClusterBesideASeedWhosePacketsItRejects(final String cause)
    {
        final Hearsay a = start("a", bothSeeds, Map.of());
        simulation.run(ofSeconds(31));
        final SimulatedHost host = simulation.newHost("b", addressB, bothSeeds,
            cause.equals("key") ? Map.of(KEY_FILE, simulation.newKeyFile("other").toString()) : Map.of());
        host.clock().skewUs(cause.equals("clock") ? 120_000_000 : 0);
        final Hearsay b = start(host, node -> {});
        simulation.run(ofSeconds(90));

        assertState(Hearsay.State.RUNNING, a);
        assertExcluded(cause, b);
        assertFalse(b.awaitInitialSync(Duration.ZERO));

        a.close();
        await(() -> b.state() == Hearsay.State.RUNNING, "the node to found a cluster");
    }

    @Test
    void shouldJoinOnceTheKeyFileOfAnExcludedNodeIsRestored() throws IOException
    {
        final Path correct = simulation.newKeyFile("correct.key");
        final Path wrong = simulation.newKeyFile("wrong.key");
        start("a", bothSeeds, Map.of(KEY_FILE, correct.toString()));
        final Hearsay b = start("b", bothSeeds, Map.of(KEY_FILE, wrong.toString()));
        awaitProblem(b, "key");

        Files.writeString(wrong, Files.readString(correct) + "\n");

        await(() -> b.state() == Hearsay.State.RUNNING && b.members().size() == 2, "the node to join");
    }

    @Test
    void shouldExcludeOnlyTheNodeWhoseClockHasStepped()
    {
        final Hearsay a = start("a", bothSeeds, Map.of());
        final Hearsay b = start("b", bothSeeds, Map.of());
        simulation.run(ofSeconds(5));
        hostsByNode.get(a).clock().skewUs(2_000_000);
        simulation.run(ofSeconds(15));

        hostsByNode.get(b).clock().skewUs(120_000_000);
        simulation.run(ofSeconds(90));

        assertState(Hearsay.State.RUNNING, a);
        assertExcluded("clock", b);
        hostsByNode.get(b).clock().skewUs(0);
        awaitHealthy(b);
    }

    /** A node that has the new key still receives probes, although the other node has dropped it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldExcludeOnlyTheNodeThatHasRefusedItsKeyFile(final boolean hasNewKey) throws IOException
    {
        final Path fileA = simulation.newKeyFile("a.key");
        final Path fileB = simulation.newKeyFile("b.key");
        final String oldKey = Files.readString(fileA) + "\n";
        final String newKey = Files.readString(fileB) + "\n";
        Files.writeString(fileA, oldKey + newKey);
        Files.writeString(fileB, hasNewKey ? oldKey + newKey : oldKey);
        final Hearsay a = start("a", bothSeeds, Map.of(KEY_FILE, fileA.toString()));
        final Hearsay b = start("b", bothSeeds, Map.of(KEY_FILE, fileB.toString()));
        simulation.run(ofSeconds(5));
        Files.writeString(fileB, "malformed");
        simulation.run(ofSeconds(30));
        assertState(Hearsay.State.RUNNING, b);

        Files.writeString(fileA, newKey);
        simulation.run(ofSeconds(30));

        assertState(Hearsay.State.RUNNING, a);
        assertExcluded("key file", b);
        Files.writeString(fileB, newKey + oldKey);
        awaitHealthy(b);
    }

    @Test
    void shouldBeReadyWhileADurableListenerCatchesUp()
    {
        final SimulatedHost host = simulation.newHost(
            "a", addressA, "", Map.of("hearsay.journal", simulation.directory().resolve("journal").toString()));
        final Consumer<Hearsay> subscribe = node -> node.topic("orders")
            .subscribe(message -> host.pause(20_000_000), SubscriptionOptions.defaults().durable("billing"));
        final Hearsay first = start(host, subscribe);
        IntStream.range(0, 500).forEach(i -> first.topic("orders").publish("order"));
        first.close();

        final Hearsay second = start(host, subscribe);
        assertTrue(second.awaitInitialSync(LONG));

        await(() -> status(second).isReady(), "the node to be ready");
        assertState(Hearsay.State.RUNNING, second);
        assertFalse(second.durableSubscriptions().get(0).lag().isZero());
    }

    @Test
    void shouldKeepTheStateOfTheOwnerWhileAnAttachedNodeIsDegraded()
    {
        final Hearsay a = start("a", "", Map.of());
        final Hearsay attached = hostsByNode.get(a).call(
            () -> Hearsay.builder().attach(GossipEngine.of(a).directory()).errorHandler(errors::add).build().start());
        nodes.add(attached);
        attached.endpoint("orders").serveSync(request ->
        {
            block();
            return "";
        });
        simulation.run(ofSeconds(1));
        a.endpoint("orders").requestAny("order", LONG);
        simulation.run(ofSeconds(5));

        assertEquals(Hearsay.State.DEGRADED, attached.state());
        assertState(Hearsay.State.RUNNING, a);
    }

    private Hearsay start(final String name, final String seeds, final Map<String, String> options)
    {
        return start(simulation.newHost(name, name.equals("a") ? addressA : addressB, seeds, options), node -> {});
    }

    private Hearsay start(final SimulatedHost host, final Consumer<Hearsay> beforeStart)
    {
        final Hearsay node = host.call(() -> Hearsay.builder().errorHandler(errors::add).build());
        nodes.add(node);
        hostsByNode.put(node, host);
        beforeStart.accept(node);
        return node.start();
    }

    private static boolean isCaching(final NearCache<String, String> cache)
    {
        cache.get("key", key -> "old");
        return cache.get("key", key -> "new").equals("old");
    }

    private StatusPage.Status status(final Hearsay node)
    {
        return new StatusPage(GossipEngine.of(node).directory(), hostsByNode.get(node)).status();
    }

    /** Checks the probe and the member record first, because a call of the API would refresh both. */
    private void assertState(final Hearsay.State state, final Hearsay node)
    {
        simulation.run(ofSeconds(1));
        assertEquals(state == Hearsay.State.RUNNING, status(node).isReady());
        assertEquals(
            state.name().toLowerCase(Locale.ROOT), ((MemberSnapshot)node.self()).entry().get(MemberEntry.STATE));
        assertEquals(state, node.state());
    }

    private void assertExcluded(final String cause, final Hearsay node)
    {
        assertState(Hearsay.State.DEGRADED, node);
        assertTrue(node.health().problems().get(0).contains(cause), node.health()::toString);
        assertTrue(hasWarning(Warning.Code.EXCLUDED));
    }
}
