package io.hearsay.system.lifecycle;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.MemberUnreachableException;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests what the users of a cluster notice while its members start and stop. */
class DeploymentTest extends SimulatedFixture
{
    @Test
    void shouldAnswerAcceptedRequestsBeforeClosing()
    {
        final Hearsay client = join("client");
        final Hearsay server = join("server");
        get(server.endpoint("charge").serve(request ->
        {
            events.add(request.value());
            final CompletableFuture<Void> delay = new CompletableFuture<>();
            host("server").newScheduler("timer").schedule(() -> delay.complete(null), 300, TimeUnit.MILLISECONDS);
            return delay.thenCompose(ignore -> server.table("paid").put(request.value(), "yes"))
                .thenApply(receipt -> "charged");
        }).ready());
        final List<CompletableFuture<String>> responses =
            IntStream.range(0, 20).mapToObj(i -> client.endpoint("charge").requestAny("order-" + i, NEVER)).toList();
        await(() -> events.size() == 20, "the requests to be accepted");

        server.close();

        responses.forEach(response -> assertEquals("charged", get(response)));
        assertEquals(20, client.table("paid").asMap().size());
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldNotWaitForAHandlerThatClosesItsNode()
    {
        final Hearsay client = join("client");
        final Hearsay server = join("server");
        get(server.endpoint("shutdown").serveSync(request ->
        {
            server.close();
            return "closed";
        }).ready());
        final long startNs = simulation.network().nowNs();

        assertFails(MemberUnreachableException.class, client.endpoint("shutdown").requestAny("", NEVER));

        assertTrue(simulation.network().nowNs() - startNs < ofSeconds(1).toNanos());
    }

    /** On a slow and lossy link, some requests are still on their way when their server has left. */
    @Test
    void shouldExecuteEachRequestOnceWhileServersLeave()
    {
        final Endpoint<String, String> echo = join("client").endpoint("echo");
        final List<Hearsay> servers = IntStream.range(0, 5).mapToObj(i -> join("server-" + i)).toList();
        servers.forEach(server -> get(server.endpoint("echo").serveSync(request ->
        {
            events.add(request.value());
            return request.value();
        }).ready()));
        simulation.network().defaultLink(SimulatedLink.LAN.withDelay(5_000_000, 9_000_000).withLoss(0.1));
        final List<CompletableFuture<String>> responses = new ArrayList<>();

        for (int i = 0; i < 2_000; i++)
        {
            responses.add(echo.requestAny("request-" + i, NEVER));
            if (i % 500 == 100)
            {
                host("server-" + i / 500).newScheduler("main").execute(servers.get(i / 500)::close);
            }
            simulation.run(ofMillis(1));
        }

        responses.forEach(CompletableFuture::join);
        assertEquals(2_000, Set.copyOf(events).size());
        assertEquals(2_000, events.size());
    }

    @Test
    void shouldNotChooseAServerBeforeItHasTheTables()
    {
        final Hearsay first = join("first");
        get(first.table("limits").putAll(
            IntStream.range(0, 2_000).boxed().collect(Collectors.toMap(i -> "key-" + i, i -> "v".repeat(500)))));
        get(serveLookups(first).ready());
        final Endpoint<String, String> lookup = join("client").endpoint("lookup");
        simulation.network().defaultLink(SimulatedLink.LAN.withDelay(20_000_000, 20_000_000));
        final Hearsay second = build("second", context -> context);
        serveLookups(second);
        final List<CompletableFuture<String>> responses = new ArrayList<>();

        for (second.start(); second.state() != Hearsay.State.RUNNING; simulation.run(ofMillis(5)))
        {
            responses.add(lookup.requestAny("key-" + responses.size() % 2_000, NEVER));
        }

        assertEquals(2, lookup.servers().size());
        responses.forEach(response -> assertEquals("found", get(response)));
    }

    private static Subscription serveLookups(final Hearsay node)
    {
        final Table<String> limits = node.table("limits");
        return node.endpoint("lookup").serveSync(request -> limits.get(request.value()) == null ? "missing" : "found");
    }

    @Test
    void shouldAvoidAServerWhoseHandlerIsBlocked()
    {
        final Hearsay client = join("client");
        get(join("blocked").endpoint("name").serveSync(request -> block()).ready());
        get(join("healthy").endpoint("name").serveSync(request -> "healthy").ready());
        request(client, "blocked", "name", "", NEVER);
        simulation.run(ofSeconds(2));

        IntStream.range(0, 20).mapToObj(i -> client.endpoint("name").requestAny("", ofSeconds(1))).toList()
            .forEach(response -> assertEquals("healthy", get(response)));
    }

    @Test
    void shouldAvoidAServerThatHasStoppedResponding()
    {
        final Endpoint<String, String> name = join("client").endpoint("name");
        List.of("crashing", "healthy")
            .forEach(server -> get(join(server).endpoint("name").serveSync(request -> server).ready()));
        host("crashing").vanish();
        final List<CompletableFuture<String>> responses = new ArrayList<>();

        for (int i = 0; i < 200; i++)
        {
            responses.add(name.requestAny("", ofMillis(100)).exceptionally(failure -> "failed"));
            simulation.run(ofMillis(20));
        }

        assertEquals(1, responses.stream().map(SimulatedFixture::get).filter("failed"::equals).count());
    }

    @Test
    void shouldAdvertiseEndpointsWithoutTablesOrMemberEvents()
    {
        final Hearsay client = join("client");
        final Hearsay server = join("server");
        client.onMember((event, member) -> events.add(event.name()));

        IntStream.range(0, 256).mapToObj(i -> server.endpoint("e" + i).serveSync(request -> "e" + i).ready()).toList()
            .forEach(SimulatedFixture::get);

        assertEquals("e255", get(client.endpoint("e255").requestAny("", NEVER)));
        assertThrows(IllegalStateException.class, () -> server.endpoint("one more").serveSync(request -> ""));
        assertEquals(0, GossipEngine.of(client).counter("table-used"));
        assertEquals(List.of("JOINED", "JOINED"), List.copyOf(events));
    }

    /** The messages are still in the node's queue, so that no peer can know of them without the final number. */
    @Test
    void shouldReportGapForMessagesThatALeavingNodeAbandons()
    {
        final Hearsay leaving = join("leaving", context -> context.option("hearsay.closeTimeout", "100ms"));
        final Hearsay staying = join("staying");
        staying.onGap(gap -> events.add(gap.cause().name()));
        simulation.network().defaultLink(SimulatedLink.LAN.withDelay(20_000_000, 20_000_000));
        IntStream.range(0, 3_000).forEach(i -> leaving.topic("bulk").tryPublish("x".repeat(1_000)));

        leaving.close();

        assertEquals("LOST", take(events));
    }

    @Test
    void shouldReportTwoLiveMembersWithOneName()
    {
        join("a", context -> context.option("hearsay.nodeName", "orders"));
        join("b", context -> context.option("hearsay.nodeName", "orders"));

        awaitError("Two live members have the name orders");
    }

    @Test
    void shouldNotReportTheNameOfAReplacedMember()
    {
        join("seed");
        join("old", context -> context.option("hearsay.nodeName", "orders"));
        simulation.run(ofSeconds(1));
        host("old").kill();

        build("new", context -> context.option("hearsay.nodeName", "orders")).start();
        simulation.run(LONG);

        assertEquals(List.of(), List.copyOf(errors));
    }

    /** Containers on different hosts get the same private address from their default bridge networks. */
    @ParameterizedTest
    @CsvSource({
        "172.17.0.2:7400, Two live members have the address 172.17.0.2:7400",
        "172.17.0.2:7400, advertises the same address as this node. A node behind NAT",
        "172.17.0.3:7400, has never responded to this node"})
    void shouldReportMembersThatAdvertiseUnreachableAddresses(final String address, final String error)
    {
        join("seed");
        for (final String advertised : List.of("172.17.0.2:7400", address))
        {
            final SimulatedHost host = simulation.newHost(
                "n" + nodes.size(), simulation.newAddress(), host("seed").address(),
                Map.of("hearsay.advertise", advertised));
            nodes.add(host.call(() -> Hearsay.builder().errorHandler(errors::add).build().start()));
        }

        awaitError(error);
    }

    @Test
    void shouldBypassCachesWhileCatchingUpAfterAFailure()
    {
        final Hearsay publisher = join("publisher");
        final Hearsay returning = join("returning");
        final NearCache<String, String> cache = NearCache.create(returning, "prices", Caffeine.newBuilder());
        final List<String> isolated = List.of(host("returning").address());
        simulation.network().partition(isolated, List.of(host("publisher").address()));
        await(() -> publisher.members().size() == 1, "the failure");
        IntStream.range(0, 3_000).forEach(i -> publisher.topic("bulk").publish("x".repeat(1_000)));
        returning.topic("bulk").subscribe(message -> events.add(""));
        simulation.network().heal();
        simulation.network().defaultLink(SimulatedLink.LAN.withDelay(100_000_000, 100_000_000));

        await(() -> events.size() >= 1_000, "the catch-up to begin");
        assertEquals("first", cache.get("key", key -> "first"));
        assertEquals("second", cache.get("key", key -> "second"));
        assertEquals(Hearsay.State.RUNNING, returning.state());
        assertEquals(1, get(publisher.topic("small").publish("not delayed")).memberCount());

        await(() -> cache.get("key", key -> "loaded") != null && cache.getIfPresent("key") != null, "caching");
        assertEquals(3_000, events.size());
    }

    @Test
    void shouldConfirmAloneOnceTheOnlyPeerHasFailed()
    {
        final Hearsay survivor = join("survivor");
        join("crashing");

        host("crashing").kill();

        assertEquals(1, get(survivor.table("t").put("pending", "1")).memberCount());
        assertEquals(1, get(survivor.table("t").put("later", "2")).memberCount());
    }

    @Test
    void shouldWaitForEverySeedBeforeFoundingACluster()
    {
        final List<String> addresses = IntStream.range(0, 3).mapToObj(i -> simulation.newAddress()).toList();
        final List<Hearsay> founders = IntStream.range(0, 2).mapToObj(i -> startAt(addresses, i)).toList();

        assertFalse(founders.get(0).awaitInitialSync(ofSeconds(25)));
        founders.forEach(node -> assertTrue(node.awaitInitialSync(ofSeconds(10))));

        awaitError("have not responded: " + addresses.get(2) + ".");
    }

    @Tag("ci")
    @Test
    void shouldFoundAClusterAloneOnlyAsASeed()
    {
        final Hearsay seed = startAt(List.of(simulation.newAddress(), simulation.newAddress()), 0);
        final SimulatedHost host = simulation.newHost("b", simulation.newAddress(), simulation.newAddress(), Map.of());
        final Hearsay outsider = host.call(() -> Hearsay.builder().errorHandler(errors::add).build().start());
        nodes.add(outsider);

        assertFalse(outsider.awaitInitialSync(Duration.ofMinutes(1)));

        assertEquals(Hearsay.State.RUNNING, seed.state());
    }

    @Test
    void shouldNotFoundAClusterWithAnotherNewNodeIfTheSeedFailsBeforeSendingADigest()
    {
        final Table<String> limits = join("seed").table("limits");
        IntStream.range(0, 1_000).forEach(i -> get(limits.put("key-" + i, " ".repeat(1_000))));
        final String seed = host("seed").address();
        final String first = host("first").address();
        final List<Hearsay> joiners = List.of(build("first", context -> context), build("second", context -> context));
        simulation.network().filter((from, to, packet) -> !from.equals(seed) || !to.equals(first) ||
            packet[PacketFlyweight.TYPE_OFFSET] != PacketFlyweight.PULL_SYNC);
        joiners.get(0).start();
        simulation.run(ofSeconds(1));
        joiners.get(1).start();
        await(() -> joiners.get(1).member("first").isPresent(), "the new nodes to meet");
        simulation.network().filter((from, to, packet) -> !from.equals(seed));

        simulation.run(Duration.ofMinutes(1));
        joiners.forEach(node -> assertEquals(Hearsay.State.SYNCING, node.state()));

        simulation.network().filter((from, to, packet) -> true);
        joiners.forEach(node -> assertTrue(node.awaitInitialSync(LONG)));
        joiners.forEach(node -> assertEquals(1_000, node.table("limits").asMap().size()));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldDeliverToTheFirstNodeWhatLaterNodesConfirmedBeforeReachingIt(
        final boolean isPaused, final boolean isReady)
    {
        final List<String> addresses = IntStream.range(0, 3).mapToObj(i -> simulation.newAddress()).toList();
        final SimulatedHost host = simulation.newHost("founder", addresses.get(0), addresses.get(0), Map.of());
        final Hearsay founder = host.call(() -> Hearsay.builder().errorHandler(errors::add).build());
        nodes.add(founder);
        founder.topic("orders").subscribe(message -> events.add(message.value()));
        founder.start();
        simulation.run(ofMillis(isReady ? 4_000 : 500));
        assertEquals(isReady ? Hearsay.State.RUNNING : Hearsay.State.SYNCING, founder.state());
        if (isPaused)
        {
            host.suspend(ofSeconds(8));
        }
        else
        {
            simulation.network().partition(addresses.subList(0, 1), addresses.subList(1, 3));
        }

        final Hearsay publisher = startAt(addresses, 1);
        assertTrue(startAt(addresses, 2).awaitMembers(2, LONG));
        assertEquals(2, get(publisher.topic("orders").publish("early")).memberCount());
        simulation.network().heal();
        assertTrue(publisher.awaitMembers(3, LONG));
        get(publisher.topic("orders").publish("late"));

        await(() -> events.contains("late"), "the second message");
        assertEquals(List.of("early", "late"), List.copyOf(events));
    }

    private Hearsay startAt(final List<String> seeds, final int index)
    {
        final SimulatedHost host = simulation.newHost("n" + index, seeds.get(index), String.join(",", seeds), Map.of());
        final Hearsay node = host.call(() -> Hearsay.builder().errorHandler(errors::add).build().start());
        nodes.add(node);
        return node;
    }
}
