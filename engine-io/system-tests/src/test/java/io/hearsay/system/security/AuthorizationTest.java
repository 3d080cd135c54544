package io.hearsay.system.security;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Counters;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NoResponderException;
import io.hearsay.NotAuthorizedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.Table;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.MessageClaim;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.TestCa;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.system.fixture.CompromisedMember;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The identity of each node is its name. The node "rogue" has no rules file, so it does not check itself. */
class AuthorizationTest extends SimulatedFixture
{
    private static final String RULES = """
        # The writer may do everything.
        writer  publish       prices prices.* 7
        writer  serve         quote
        writer  invalidate    users
        writer  write-tables
        *       publish       audit   # Everybody
        """;

    @TempDir
    Path directory;

    private final TestCa ca = new TestCa("root");

    @BeforeEach
    void writeRules()
    {
        install(RULES);
    }

    @Test
    void shouldAllowWhatTheRulesGrant()
    {
        final Hearsay writer = start("writer");
        final Hearsay reader = start("reader");
        reader.topic("prices.eu").subscribe(message -> events.add(message.value()));
        writer.topic("audit").subscribe(message -> events.add(message.value()));
        writer.endpoint("quote").serveSync(request -> "42");

        get(writer.topic("prices.eu").publish("x".repeat(100_000)));
        assertEquals(100_000, take(events).length());
        reader.topic("audit").send(reader.member("writer").orElseThrow(), "read");
        assertEquals("read", take(events));
        get(writer.table("limits").put("EURUSD", "1"));
        assertEquals("1", start("late").table("limits").get("EURUSD"));
        assertEquals("42", get(reader.endpoint("quote").requestAny("", LONG)));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldFailLocalViolationsAtOnce()
    {
        final Hearsay writer = start("writer");
        final Hearsay reader = start("reader");
        final Member target = reader.member("writer").orElseThrow();
        final NearCache<String, String> cache = NearCache.create(reader, "users", Caffeine.newBuilder());

        assertDenied("reader is not authorized to publish to topic \"prices\"", reader.topic("prices").publish("1"));
        assertDenied("publish to topic \"prices\"", () -> reader.topic("prices").tryPublish("1"));
        assertDenied("publish to topic \"prices\"", () -> reader.topic("prices").send(target, "1"));
        assertDenied("write tables", reader.table("limits").put("EURUSD", "1"));
        assertDenied("write tables", () -> reader.table("limits").asMap().put("EURUSD", "1"));
        assertDenied("serve endpoint \"quote\"", () -> reader.endpoint("quote").serveSync(request -> ""));
        assertDenied("invalidate cache \"users\"", cache.invalidate("alice"));
        assertDenied("writer is not authorized to serve", reader.endpoint("x").request(target, "", LONG));
        assertNull(reader.table("limits").get("EURUSD"));

        simulation.run(Duration.ofSeconds(1));
        assertEquals(0, GossipEngine.of(writer).counter("unauthorized"));
    }

    @Test
    void shouldLetOnlyTableWritersHoldRolesAndCount()
    {
        final Hearsay writer = start("writer");
        final Hearsay reader = start("reader");
        final Counters hits = reader.counters("hits", Duration.ofDays(1));

        assertDenied("write tables", () -> reader.role("feed"));
        assertDenied("write tables", () -> hits.add("alice", 1));

        await(writer.role("feed")::isHeld, "the role");
        writer.counters("hits", Duration.ofDays(1)).add("alice", 2);
        await(() -> hits.get("alice") == 2, "the total");
    }

    @Test
    void shouldCheckTheNumberedTopicsOfPollingClients()
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[8]);
        final Hearsay writer = start("writer");
        final long readerId = start("reader").self().nodeId();
        try (GossipClient client = GossipEngine.of(writer).newClient())
        {
            final MessageClaim claim = client.newClaim();
            assertDenied("publish to topic \"8\"", () -> client.offer(payload, 0, 8, 8));
            assertDenied("publish to topic \"8\"", () -> client.offerTo(readerId, payload, 0, 8, 8));
            assertDenied("serve endpoint \"8\"", () ->
                client.request(readerId, payload, 0, 8, 8, 1_000, TimeUnit.NANOSECONDS, null));
            assertTrue(client.tryClaim(8, 8, GossipClient.RELIABLE, claim) > 0);
            assertDenied("publish to topic \"8\"", claim::commit);

            assertTrue(client.awaitConfirmed(client.offer(payload, 0, 8, 7), LONG.toNanos(), TimeUnit.NANOSECONDS));
        }
    }

    @Test
    void shouldDropAndReportWhatAMemberWithOtherRulesSends()
    {
        final Hearsay reader = start("reader");
        final Hearsay rogue = start("rogue");
        final NearCache<String, String> cache = NearCache.create(reader, "users", Caffeine.newBuilder());
        final NearCache<String, String> rogueCache = NearCache.create(rogue, "users", Caffeine.newBuilder());
        reader.topic("prices").subscribe(message -> events.add("price"));
        reader.topic("audit").subscribe(message -> events.add(message.value()));
        rogue.endpoint("quote").serveSync(request -> "forged");
        simulation.run(Duration.ofSeconds(1));
        cache.get("alice", key -> "cached");

        get(rogue.topic("prices").publish("1"));
        get(rogue.topic("prices").publish("x".repeat(100_000)));
        rogue.topic("prices").send(rogue.member("reader").orElseThrow(), "1");
        get(rogueCache.invalidate("alice"));
        assertFails(NotConfirmedException.class, rogue.table("limits").put("EURUSD", "1"));
        assertFails(NoResponderException.class, reader.endpoint("quote").requestAny("", Duration.ofSeconds(1)));
        get(rogue.topic("audit").publish("allowed"));
        simulation.run(Duration.ofSeconds(10));

        assertEquals(List.of("allowed"), List.copyOf(events));
        assertEquals("cached", cache.getIfPresent("alice"));
        assertNull(reader.table("limits").get("EURUSD"));
        assertEquals(List.of(), reader.endpoint("quote").servers());
        assertEquals(6, GossipEngine.of(reader).counter("unauthorized"));
        assertEquals(
            List.of(
                "publish to topic \"prices\"", "invalidate cache \"users\"", "write tables",
                "serve endpoint \"quote\""),
            errors.stream().map(Throwable::getMessage).filter(text -> text.startsWith("The identity rogue"))
                .map(text -> text.split("authorized to |\\. ")[1]).toList());
    }

    @Test
    void shouldReloadValidRulesAndKeepThemIfTheNextFileIsInvalid()
    {
        final Hearsay writer = start("writer");
        final Hearsay reader = start("reader");
        writer.topic("prices").subscribe(message -> events.add(message.value()));
        install(RULES + "reader publish prices\n");
        simulation.run(Duration.ofSeconds(3));
        install(RULES + "reader subscribe prices\n");
        awaitError("line 7 is invalid");

        get(reader.topic("prices").publish("granted"));
        assertEquals("granted", take(events));
        assertTrue(assertThrows(IllegalArgumentException.class, () -> start("late")).getMessage().contains("line 7"));

        install(RULES);
        simulation.run(Duration.ofSeconds(3));
        assertDenied("publish", reader.topic("prices").publish("withdrawn"));
    }

    @Test
    void shouldCopyTablesOnlyFromAWriter()
    {
        final Hearsay reader = start("reader");
        final Hearsay writer = start("writer");
        get(writer.table("limits").put("EURUSD", "1"));
        final Hearsay late = build("late");
        simulation.network().partition(List.of(host("late").address()), List.of(host("writer").address()));
        late.start();
        simulation.run(Duration.ofSeconds(10));
        assertEquals(Hearsay.State.SYNCING, late.state());

        simulation.network().heal();
        assertTrue(late.awaitInitialSync(LONG));
        assertEquals("1", late.table("limits").get("EURUSD"));
        assertEquals("1", reader.table("limits").get("EURUSD"));
    }

    @Test
    void shouldRevertWritesThatOnlyOutdatedRulesHaveAllowed()
    {
        final Table<String> limits = start("writer").table("limits");
        get(limits.putAll(Map.of("replaced", "1", "removed", "1")));
        final Path outdated = directory.resolve("outdated-rules");
        TestCa.write(outdated, RULES + "outdated write-tables");
        final Table<String> copy = start("outdated").table("limits");
        assertFails("hearsay.authorizationFile", copy.putAll(Map.of("replaced", "2", "added", "2")));
        assertFails(NotConfirmedException.class, copy.remove("removed"));
        simulation.run(Duration.ofSeconds(10));

        TestCa.write(outdated, RULES);
        await(() -> copy.asMap().equals(limits.asMap()), "the writes to be reverted");
        TestCa.write(outdated, RULES + "outdated write-tables");
        install(RULES + "outdated write-tables");
        simulation.run(Duration.ofSeconds(10));

        assertEquals(Map.of("replaced", "1", "removed", "1"), limits.asMap());
        assertEquals(limits.asMap(), copy.asMap());
    }

    @Test
    void shouldNotStartWithAnEndpointThatItMayNotServe()
    {
        final Hearsay reader = build("reader");
        reader.endpoint("quote").serveSync(request -> "");

        assertDenied("serve endpoint \"quote\"", reader::start);
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"reader, abandon", "reader, overlap", "reader, fail", "writer, abandon", "writer, fail"})
    void shouldClearOnlyCachesThatTheMissedMemberMayInvalidate(final String name, final String action)
    {
        final Hearsay node = start("observer");
        final Hearsay member = start(name);
        final NearCache<String, String> users = NearCache.create(node, "users", Caffeine.newBuilder());
        final NearCache<String, String> orders = NearCache.create(node, "orders", Caffeine.newBuilder());
        node.onGap(gap -> events.add(gap.cause().name()));
        simulation.run(Duration.ofSeconds(1));
        users.get("key", key -> "cached");
        orders.get("key", key -> "cached");

        if (action.equals("abandon"))
        {
            new CompromisedMember(member).client().requests().announceAbandoned(1);
            take(events);
        }
        else if (action.equals("overlap"))
        {
            node.topic("audit").subscribe(message -> events.add("delivered"));
            publishOverlappingFragments(member, name);
            assertEquals("INCOMPLETE", take(events));
        }
        else
        {
            simulation.network().partition(List.of(host("observer").address()), List.of(host(name).address()));
        }
        simulation.run(Duration.ofSeconds(20));

        assertEquals(name.equals("writer") ? null : "cached", users.getIfPresent("key"));
        assertEquals("cached", orders.getIfPresent("key"));
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"reader, 0, false", "reader, 1, false", "writer, 0, true", "writer, 1, true"})
    void shouldApplyLagNoticesOnlyToCachesThatTheirSenderMayInvalidate(
        final String name, final int flag, final boolean isBypassed)
    {
        install(RULES + "reader invalidate sessions\nwriter invalidate sessions\n");
        final Hearsay node = start("observer");
        final Hearsay member = start(name);
        final NearCache<String, String> users = filledCache(node, "users");
        final NearCache<String, String> sessions = filledCache(node, "sessions");

        boolean hasMissed = false;
        for (int i = 0; i < 34; i++)
        {
            sendLagNotice(member, node, flag);
            simulation.run(Duration.ofMillis(500));
            hasMissed |= users.getIfPresent("key") == null;
        }

        assertEquals(isBypassed, hasMissed);
        assertNull(sessions.getIfPresent("key"));
        assertEquals(
            List.of(member.self().nodeId()),
            errors.stream().map(Warning.class::cast).map(Warning::memberId).toList());
        await(() -> users.getIfPresent("key") != null && sessions.getIfPresent("key") != null, "the bypass to end");
    }

    @Test
    void shouldNotLetLagNoticesHideOrProlongThoseOfAnotherMember()
    {
        final Hearsay node = start("observer");
        final Hearsay reader = start("reader");
        final Hearsay writer = start("writer");
        final NearCache<String, String> users = filledCache(node, "users");

        final List<Boolean> hits = new ArrayList<>();
        for (int i = 0; i < 6; i++)
        {
            sendLagNotice(reader, node, 0);
            if (i == 1)
            {
                sendLagNotice(writer, node, 0);
            }
            simulation.run(Duration.ofMillis(700));
            node.topic("audit").publish("wakes the node");
            simulation.run(Duration.ofMillis(100));
            hits.add(users.getIfPresent("key") != null);
        }

        assertEquals(List.of(true, false, true, true, true, true), hits);
    }

    private NearCache<String, String> filledCache(final Hearsay node, final String name)
    {
        final NearCache<String, String> cache = NearCache.create(node, name, Caffeine.newBuilder());
        await(() -> cache.get("key", key -> "value") != null && cache.getIfPresent("key") != null, "a cache hit");
        return cache;
    }

    private static void sendLagNotice(final Hearsay from, final Hearsay to, final int flag)
    {
        final long id = to.self().nodeId();
        final UnsafeBuffer body = new UnsafeBuffer(new byte[1 + RangeFlyweight.LENGTH]);
        body.putByte(0, (byte)1);
        RangeFlyweight.put(body, 1, id << 1 | flag, RangeFlyweight.LAG, RangeFlyweight.LAG);
        new CompromisedMember(from).send(id, PacketFlyweight.PULL_SYNC, body.byteArray());
    }

    @Tag("ci")
    @Test
    void shouldAcceptRateOfSlowListenerOfMemberWithoutPermissions()
    {
        final Hearsay writer = start("writer");
        start("reader").topic("prices").subscribe(message -> block());
        for (int i = 0; i < 200 && GossipEngine.of(writer).counter("table-writers") == 0; i++)
        {
            writer.topic("prices").tryPublish("x".repeat(50_000));
            simulation.run(Duration.ofMillis(20));
        }
        release();
        simulation.run(Duration.ofSeconds(5));

        assertEquals(1, GossipEngine.of(writer).counter("table-writers"));
        assertEquals(0, GossipEngine.of(writer).counter("unauthorized"));
    }

    /** Changes the offset of a second fragment in the publisher's log, from which it is then retransmitted. */
    private void publishOverlappingFragments(final Hearsay member, final String name)
    {
        simulation.network().partition(List.of(host("observer").address()), List.of(host(name).address()));
        member.topic("audit").publish("x".repeat(1_200));
        simulation.run(Duration.ofMillis(5));

        final UnsafeBuffer log = CompromisedMember.engineOf(member).store.log().buffer();
        int at = 0;
        while (FragmentFlyweight.distance(log, at) != 1 ||
            FragmentFlyweight.offsetInMessage(log, at) != FragmentFlyweight.BYTES_LENGTH)
        {
            at++;
        }
        FragmentFlyweight.putHeader(log, at, 1, 1, FragmentFlyweight.messageLength(log, at));
        simulation.network().heal();
    }

    private static void assertDenied(final String text, final Executable operation)
    {
        final String message = assertThrows(NotAuthorizedException.class, operation).getMessage();
        assertTrue(message.contains(text), message);
    }

    private static void assertDenied(final String text, final CompletableFuture<?> future)
    {
        final String message = assertFails(NotAuthorizedException.class, future).getMessage();
        assertTrue(message.contains(text), message);
    }

    private void install(final String rules)
    {
        TestCa.write(directory.resolve("rules"), rules);
    }

    private Hearsay start(final String name)
    {
        final Hearsay node = build(name).start();
        nodes.forEach(each -> assertTrue(each.awaitMembers(nodes.size(), LONG) && each.awaitInitialSync(LONG)));
        return node;
    }

    private Hearsay build(final String name)
    {
        final Map<String, String> options = new HashMap<>(Map.of(
            "hearsay.certificates", ca.issue(name).writeTo(directory.resolve(name), ca).toString(),
            "hearsay.allowedIdentities", "*"));
        final Path rules = directory.resolve(name.equals("outdated") ? "outdated-rules" : "rules");
        options.put("hearsay.authorizationFile", name.equals("rogue") ? "" : rules.toString());
        host(name, options);
        return build(name, context -> context);
    }
}
