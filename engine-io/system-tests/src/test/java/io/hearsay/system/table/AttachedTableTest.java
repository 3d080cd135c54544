package io.hearsay.system.table;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NotConfirmedException;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the tables, ephemeral entries and endpoints of attached processes while they and their engine come and go. */
@Tag("ci")
class AttachedTableTest extends PollingFixture
{
    private static final String TABLE = "services";

    private final Path directory = simulation.directory().resolve("shared");
    private Hearsay peer;
    private Table<String> remote;
    private Hearsay engine;
    private int engineCount;

    enum End
    {
        CLOSE, KILL, TIMEOUT
    }

    @BeforeEach
    void startCluster()
    {
        peer = join("peer");
        remote = peer.table(TABLE);
        get(remote.put("fixed", "1"));
        startEngine();
        assertTrue(engine.awaitInitialSync(LONG));
    }

    private void startEngine()
    {
        engine = build("engine-" + ++engineCount, context -> context.directory(directory)).start();
    }

    /** Replaces the engine with an engine that cannot sync until the network is healed. */
    private void restartInIsolation(final boolean isKilled)
    {
        if (isKilled)
        {
            kill(engine);
        }
        else
        {
            close(engine);
        }
        separate("peer", "engine-" + (engineCount + 1));
        startEngine();
        simulation.run(ofSeconds(2));
    }

    private Hearsay service(final String name)
    {
        final Hearsay node = create(name, builder -> builder.attach(directory).errorHandler(errors::add)).start();
        assertTrue(node.awaitInitialSync(LONG));
        return node;
    }

    private GossipClient connect()
    {
        final ClientContext context = new ClientContext().reattach(true).publishOnly(true).errorHandler(errors::add);
        return host("client").call(() -> GossipClient.attach(directory, context));
    }

    private void putEphemeral(final SharedTable table, final String key, final String value)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer((key + value).getBytes(StandardCharsets.UTF_8));
        await(() -> table.putEphemeral(bytes, 0, key.length(), bytes, key.length(), value.length()) > 0, "space");
    }

    private void recover(final Hearsay service)
    {
        simulation.network().heal();
        await(() -> service.state() == Hearsay.State.RUNNING, "the recovery");
        simulation.run(ofSeconds(1));
    }

    private void recordChanges(final Table<String> table)
    {
        get(table.watch(change ->
            events.add(change.key() + "=" + (change.newValue() == null ? change.cause() : change.newValue()))).ready());
        events.clear();
    }

    private void assertChanges(final String... expected)
    {
        assertEquals(List.of(expected), events.stream().sorted().toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShowEarlierWritesToListenersAfterEngineRestart(final boolean isDirect)
    {
        final Hearsay service = service("service");
        final Table<String> table = service.table(TABLE);
        final List<String> read = new ArrayList<>();
        final SubscriptionOptions options = SubscriptionOptions.defaults();
        service.topic("loaded").subscribe(
            message -> read.add(message.value() + "=" + table.get(message.value())),
            isDirect ? options.executor(Hearsay.directExecutor()) : options);

        kill(engine);
        startEngine();
        await(() -> engine.members().size() > 1, "the new engine's join");
        for (int i = 0; i < 20; i++)
        {
            remote.put("key" + i, "new");
            peer.topic("loaded").publish("key" + i);
            simulation.run(ofMillis(50));
        }
        await(() -> read.contains("key19=new"), "the last message");

        assertTrue(read.size() > 10, read::toString);
        assertEquals(List.of(), read.stream().filter(text -> !text.endsWith("=new")).toList());
    }

    @Test
    void shouldNotBlameAListenerThatWaitsForTheTablesOfANewEngine()
    {
        final Hearsay service = service("service");
        final List<CompletableFuture<Void>> calls = new ArrayList<>();
        service.topic("notices").subscribeAsync(message ->
        {
            calls.add(new CompletableFuture<>());
            return calls.get(calls.size() - 1);
        }, SubscriptionOptions.defaults());
        restartInIsolation(true);
        List.of("first", "second").forEach(service.topic("notices")::publish);
        simulation.run(ofSeconds(8));
        assertEquals(List.of(), calls);

        simulation.network().heal();
        await(() -> !calls.isEmpty(), "the first call");
        simulation.run(ofMillis(500));

        assertFalse(service.health().notices().toString().contains("listener"), service.health()::toString);
        calls.get(0).complete(null);
        await(() -> calls.size() == 2, "the second call");
        calls.get(1).complete(null);
    }

    @Test
    void shouldNameTheSyncIfAWaitingListenerSlowsItsPublishers()
    {
        final Hearsay service = service("service");
        final List<byte[]> received = new ArrayList<>();
        service.topic("bulk", Codec.bytes()).subscribe(message -> received.add(message.value()));
        restartInIsolation(true);
        final Topic<byte[]> bulk = engine.topic("bulk", Codec.bytes());
        int count = 0;
        for (int i = 0; i < 3_000 && !hasWarning(Warning.Code.SLOW_LISTENER); i++)
        {
            count += bulk.tryPublish(new byte[16_000]) ? 1 : 0;
            simulation.run(ofMillis(10));
        }

        final String notices = service.health().notices().toString();
        assertTrue(notices.contains("is waiting for the initial sync"), notices);
        assertFalse(notices.contains("cannot keep up"), notices);
        recover(service);
        assertEquals(count, received.size());
    }

    @Test
    void shouldNotRestoreValueThatWasWithdrawnWithoutEngine()
    {
        final Hearsay service = service("service");
        final Table<String> table = service.table(TABLE);
        get(table.putEphemeral("alice", "online"));
        get(table.putEphemeral("bob", "online"));

        kill(engine);
        simulation.run(ofSeconds(1));
        assertFails(NotConfirmedException.class, table.withdraw("alice"));
        startEngine();
        recover(service);
        simulation.run(ofSeconds(10));

        assertEquals(Map.of("fixed", "1", "bob", "online"), remote.entries(""));
        close(service);
        assertTrue(table.withdraw("bob").isCompletedExceptionally());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReadLastReplicaUntilNewEngineHasSynced(final boolean isKilled)
    {
        final Hearsay service = service("service");
        final Table<String> table = service.table(TABLE);
        service.endpoint("quote").serveSync(request -> "1.09");
        get(table.putEphemeral("own", "up"));
        get(service("sibling").table(TABLE).putEphemeral("sibling", "up"));
        get(remote.putEphemeral("peer", "up"));
        get(peer.table("unopened").put("key", "value"));
        recordChanges(table);

        for (int i = 0; i < 2; i++)
        {
            restartInIsolation(isKilled);
            awaitProblem(service, "has reattached");
            assertEquals(Hearsay.State.DEGRADED, service.state());
            assertFalse(Node.of(service).invalidations().isUsable());
            assertEquals("1", table.get("fixed"));
            assertEquals(Map.of("fixed", "1", "own", "up", "sibling", "up", "peer", "up"), Map.copyOf(table.asMap()));
            assertEquals("value", service.table("unopened").get("key"));
        }
        get(remote.put("fixed", "2"));
        recover(service);

        assertChanges("fixed=2");
        assertTrue(Node.of(service).invalidations().isUsable());
        assertEquals("2", table.get("fixed"));
        assertEquals("up", remote.get("own"));
        assertEquals("1.09", get(peer.endpoint("quote").requestAny("EURUSD", LONG)));
    }

    @Test
    void shouldNotRestoreAValueThatWasWithdrawnDuringARestart()
    {
        final Hearsay service = service("service");
        final Table<String> table = service.table(TABLE);
        get(table.putEphemeral("own", "up"));
        get(table.putEphemeral("shared", "service"));
        get(remote.putEphemeral("shared", "peer"));

        restartInIsolation(true);
        List.of("own", "shared", "fixed").forEach(table::withdraw);
        final Map<String, String> expected = Map.of("fixed", "1", "shared", "peer");
        assertNull(table.get("own"));
        assertEquals(expected, table.entries(""));

        recover(service);
        simulation.run(ofSeconds(6));
        assertEquals(expected, remote.entries(""));
        get(remote.withdraw("shared"));
        simulation.run(ofSeconds(5));
        assertEquals(Map.of("fixed", "1"), table.entries(""));
    }

    @ParameterizedTest
    @CsvSource({"false, -30", "false, 30", "true, -30", "true, 30"})
    void shouldExpireEntryOnTimeWhenClockStepsWithoutEngine(final boolean isRestarted, final int stepSeconds)
    {
        final Table<String> table = service("service").table(TABLE);
        get(remote.put("lease", "1", ofSeconds(3)));
        if (isRestarted)
        {
            restartInIsolation(true);
        }
        else
        {
            simulation.run(ofSeconds(2));
            host("engine-1").suspend(ofSeconds(2));
        }

        host("service").clock().jumpUs(stepSeconds * 1_000_000L);
        assertEquals("1", table.get("lease"));
        simulation.run(ofMillis(1_100));

        assertNull(table.get("lease"));
        assertEquals("1", table.get("fixed"));
    }

    @ParameterizedTest
    @ValueSource(ints = {-30, 30})
    void shouldNotExtendTimeToLiveOfPendingWriteWhenClockSteps(final int stepSeconds)
    {
        final Table<String> table = engine.table(TABLE);
        host("engine-1").suspend(ofSeconds(1));
        table.put("lease", "1", ofSeconds(4));
        table.put("endless", "2", ofSeconds(Long.MAX_VALUE));

        host("engine-1").clock().jumpUs(stepSeconds * 1_000_000L);
        assertEquals("1", table.get("lease"));
        simulation.run(ofMillis(3_900));
        if (stepSeconds > 0) // A clock that is behind can shorten the time, because the new node ID is not a peer yet.
        {
            assertEquals("1", table.get("lease"));
            assertEquals("1", remote.get("lease"));
        }
        simulation.run(ofMillis(200));

        assertNull(table.get("lease"));
        assertNull(remote.get("lease"));
        assertEquals("2", remote.get("endless"));
    }

    @Test
    void shouldDistinguishExpiryFromRemovalAfterEngineRestart()
    {
        final Hearsay service = service("service");
        get(remote.put("short", "1", ofSeconds(1)));
        get(remote.put("long", "2", ofSeconds(1_000)));
        get(remote.putEphemeral("owned", "3"));
        recordChanges(service.table(TABLE));

        restartInIsolation(true);
        remote.withdraw("owned");
        remote.remove("long");
        remote.remove("fixed");
        recover(service);

        assertChanges("fixed=REMOVED", "long=REMOVED", "owned=OWNER_ABSENT", "short=EXPIRED");
    }

    @Test
    void shouldReadOwnWritesAndLimitThemWhileReadingLastReplica()
    {
        final SharedTable table = connect().table(TABLE);
        putEphemeral(table, "updated", "old");
        putEphemeral(table, "removed", "old");
        restartInIsolation(false);

        putEphemeral(table, "updated", "new");
        assertTrue(table.remove("removed") > 0);
        for (int i = 0; i < 4; i++)
        {
            assertTrue(table.put("large", "x".repeat(60_000)) > 0);
            simulation.run(ofMillis(100));
        }
        assertEquals(GossipClient.BACK_PRESSURED, table.put("large", "x".repeat(60_000)));
        assertEquals("new", table.get("updated"));
        assertNull(table.get("removed"));
        assertEquals(3, table.size());
        assertFalse(table.awaitInitialSync(0, TimeUnit.NANOSECONDS));

        simulation.network().heal();
        assertTrue(table.awaitInitialSync(LONG.toNanos(), TimeUnit.NANOSECONDS));
        assertEquals("new", table.get("updated"));
        assertNull(table.get("removed"));
        assertTrue(table.put("large", "x".repeat(60_000)) > 0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldRestoreOnlyEntriesThatNobodyHasChanged(final End end)
    {
        final Hearsay service = service("service");
        final Table<String> table = service.table(TABLE);
        service.endpoint("quote").serveSync(request -> "1.09");
        List.of("kept", "own removal", "early", "late", "replaced", "shared")
            .forEach(key -> get(table.putEphemeral(key, "service")));
        get(table.remove("own removal"));
        get(remote.remove("early"));
        if (end == End.TIMEOUT)
        {
            host("service").suspend(ofSeconds(20));
        }
        else
        {
            restartInIsolation(end == End.KILL);
        }
        await(() -> remote.get("kept") == null, "the owner's absence");
        get(remote.remove("late"));
        get(remote.put("replaced", "peer"));
        get(remote.putEphemeral("shared", "peer"));
        recordChanges(remote);

        recover(service);
        assertChanges("kept=service");
        assertEquals("1.09", get(peer.endpoint("quote").requestAny("EURUSD", LONG)));
        close(peer);
        await(() -> "service".equals(table.get("shared")), "the remaining owner's value");
    }

    @ParameterizedTest
    @EnumSource
    void shouldRestoreTheLatestValueOfAKeyThatAnotherOwnerHasTakenOver(final End end)
    {
        final Hearsay service = service("service");
        get(remote.putEphemeral("shared", "peer"));
        get(service.table(TABLE).putEphemeral("shared", "service"));
        for (int i = 0; i < 3; i++)
        {
            if (end == End.TIMEOUT)
            {
                host("service").suspend(ofSeconds(20));
            }
            else
            {
                restartInIsolation(end == End.KILL);
            }
            await(() -> "peer".equals(remote.get("shared")), "the takeover");

            recover(service);
            simulation.run(ofSeconds(10));
            assertEquals("service", remote.get("shared"));
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldNotRestoreAValueWhoseRemovalHasBeenOverwritten(final boolean isKilled, final boolean withdrawsMeanwhile)
    {
        final Hearsay service = service("service");
        get(service.table(TABLE).putEphemeral("shared", "old"));
        restartInIsolation(isKilled);
        remote.remove("shared");
        remote.putEphemeral("shared", "new");
        if (withdrawsMeanwhile)
        {
            remote.withdraw("shared");
        }
        simulation.run(ofSeconds(1));
        recover(service);
        simulation.run(ofSeconds(5));

        get(remote.withdraw("shared"));
        simulation.run(ofSeconds(5));
        assertNull(remote.get("shared"));
        assertNull(service.table(TABLE).get("shared"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotRestoreAValueAfterManyOtherRemovals(final boolean isKilled)
    {
        final Hearsay service = service("service");
        get(service.table(TABLE).putEphemeral("own", "up"));
        if (isKilled)
        {
            kill(engine);
        }
        else
        {
            close(engine);
        }
        get(remote.remove("own"));
        simulation.run(ofSeconds(60));
        for (int i = 0; i < 40_000; i++)
        {
            remote.put("session-" + i, "x".repeat(900));
            remote.remove("session-" + i);
        }

        startEngine();
        recover(service);
        simulation.run(ofSeconds(5));
        assertEquals(Map.of("fixed", "1"), remote.entries(""));
    }

    /** The removed keys fill the store of every node, and each joining node copies them. */
    @Test
    void shouldAskToKeepRemovalsOnlyForAnEngineWithAttachedProcesses()
    {
        service("service");
        simulation.run(ofSeconds(1));
        final Hearsay late = build("late", context -> context).start();
        await(() -> late.state() == Hearsay.State.RUNNING && late.members().size() == 3, "the join");

        assertEquals(List.of("engine-1"), late.members().stream()
            .filter(member -> ((MemberSnapshot)member).entry().is(MemberEntry.ATTACHED)).map(Member::name).toList());
    }

    /** The write is offered before the removal, but the paused engine gives it a later version. */
    @Test
    void shouldRestoreAWriteToAnUnsyncedEngineWithItsActualVersion()
    {
        final Hearsay service = service("service");
        restartInIsolation(true);
        host("engine-2").suspend(ofMillis(500));
        service.table(TABLE).putEphemeral("own", "up");
        simulation.run(ofMillis(100));
        remote.remove("own");
        simulation.run(ofSeconds(1));

        restartInIsolation(true);
        recover(service);

        assertEquals("up", remote.get("own"));
    }

    @Test
    void shouldNotRestoreAValueThatWasRemovedOnAnUnsyncedEngine()
    {
        final Hearsay service = service("service");
        final Hearsay sibling = service("sibling");
        restartInIsolation(true);
        service.table(TABLE).putEphemeral("own", "up");
        service.table(TABLE).putEphemeral("kept", "up");
        simulation.run(ofMillis(100));
        sibling.table(TABLE).remove("own");
        simulation.run(ofMillis(100));

        restartInIsolation(true);
        recover(service);

        assertEquals(Map.of("fixed", "1", "kept", "up"), remote.entries(""));
    }

    @Test
    void shouldRestoreEntriesWhenNoReplicaHasSurvived()
    {
        final SharedTable table = connect().table(TABLE);
        IntStream.range(0, 5_000).forEach(i -> putEphemeral(table, "key-" + i, "up"));
        putEphemeral(table, "large", "x".repeat(60_000));
        await(() -> remote.get("large") != null, "the writes");
        get(remote.remove("key-7"));
        close(peer);
        close(engine);

        final SimulatedHost seed =
            simulation.newHost("seed", simulation.newAddress(), "", Map.of("hearsay.tableLength", "1m"));
        nodes.add(seed.call(() -> Hearsay.builder().directory(directory).build().start()));
        awaitError("Cannot restore 1 ephemeral");
        assertEquals(4_999, table.size());
        assertNull(table.get("key-7"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldWithdrawOnlyOwnershipOfClientThatEnds(final End end)
    {
        final Hearsay service = service("service");
        final Hearsay sibling = service("sibling");
        get(service.endpoint("quote").serveSync(request -> "service").ready());
        get(sibling.endpoint("quote").serveSync(request -> "sibling").ready());
        get(sibling.table(TABLE).putEphemeral("earlier", "sibling"));
        get(remote.putEphemeral("remote", "peer"));
        List.of("own", "earlier", "later", "remote")
            .forEach(key -> get(service.table(TABLE).putEphemeral(key, "service")));
        get(service.table(TABLE).put("plain", "service"));
        get(sibling.table(TABLE).putEphemeral("later", "sibling"));
        recordChanges(remote);

        nodes.remove(service);
        switch (end)
        {
            case CLOSE -> service.close();
            case KILL -> host("service").kill();
            default -> host("service").suspend(NEVER);
        }
        await(() -> events.contains("remote=peer"), "the withdrawal");
        assertEquals(Set.of("earlier=sibling", "own=OWNER_ABSENT", "remote=peer"), Set.copyOf(events));
        assertEquals("sibling", get(peer.endpoint("quote").requestAny("EURUSD", LONG)));

        close(sibling);
        simulation.run(ofSeconds(1));
        assertEquals(Map.of("fixed", "1", "plain", "service", "remote", "peer"), engine.table(TABLE).asMap());
    }

    @Test
    void shouldNotAllocateForEphemeralWrites()
    {
        final SharedTable table = connect().table(TABLE);
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[200]);
        Allocation.assertMeasurementEndsAt(0, 20, () ->
        {
            simulation.run(ofMillis(100));
            return Allocation.of(() ->
            {
                for (int i = 0; i < 100; i++)
                {
                    assertTrue(table.remove(bytes, 0, 8) > 0);
                    bytes.putLong(0, bytes.getLong(0) + 1);
                    assertTrue(table.putEphemeral(bytes, 0, 8, bytes, 0, 2 * i) > 0);
                    assertTrue(table.putEphemeral(bytes, 8, 1 + i % 10, bytes, 0, i) > 0);
                }
            });
        });
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldReleaseReplicasOfPreviousEngines() throws IOException
    {
        final Hearsay service = service("service");
        restartInIsolation(false);
        restartInIsolation(false);
        assertEquals(1, deletedMappingCount());
        recover(service);
        assertEquals(0, deletedMappingCount());

        restartInIsolation(false);
        close(service);
        assertEquals(0, deletedMappingCount());
    }

    private long deletedMappingCount() throws IOException
    {
        return Files.readAllLines(Path.of("/proc/self/maps")).stream()
            .filter(line -> line.contains(directory + "/table.dat (deleted)")).count();
    }
}
