package io.hearsay.system.table;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.NotSyncedException;
import io.hearsay.Table;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.system.fixture.SimulatedFixture;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a node does not report a key as absent before it has copied the tables. */
class InitialCopyTest extends SimulatedFixture
{
    private static final String TABLE = "flags";

    private final Table<String> remote = join("seed").table(TABLE);

    static Stream<Named<Function<Table<String>, Boolean>>> reads()
    {
        return Stream.of(
            Named.of("get", table -> "on".equals(table.get("flag"))),
            Named.of("getOrDefault", table -> table.asMap().getOrDefault("flag", "off").equals("on")),
            Named.of("containsKey", table -> table.asMap().containsKey("flag")),
            Named.of("containsValue", table -> table.asMap().containsValue("on")),
            Named.of("size", table -> table.asMap().size() == 1),
            Named.of("isEmpty", table -> !table.asMap().isEmpty()),
            Named.of("keys", table -> table.asMap().keySet().iterator().hasNext()),
            Named.of("entries", table -> table.entries("f").size() == 1));
    }

    @BeforeEach
    void putFlag()
    {
        get(remote.put("flag", "on"));
    }

    @ParameterizedTest
    @MethodSource("reads")
    void shouldFindAnExistingKeyRightAfterTheStart(final Function<Table<String>, Boolean> read)
    {
        assertTrue(read.apply(start("owner").table(TABLE)));
        assertTrue(read.apply(attach(start("engine")).table(TABLE)));
    }

    @Tag("ci")
    @Test
    void shouldNameTheSilentSeedAfterWaitingLongEnoughForAFirstSeed()
    {
        final Table<String> table = startIsolated().table(TABLE);
        final long startNs = simulation.network().nowNs();
        final String message = assertThrows(NotSyncedException.class, () -> table.get("flag")).getMessage();
        assertTrue(message.contains("\"flags\"") && message.contains(host("seed").address()), message);
        assertTrue(message.contains("hearsay.discovery lists"), message);
        assertEquals(35, secondsSince(startNs), 1);

        assertThrows(NotSyncedException.class, () -> table.asMap().size());
        assertEquals(45, secondsSince(startNs), 1);
    }

    @Tag("ci")
    @Test
    void shouldAnswerOnAFirstSeedThatWaitsForAnotherSeed()
    {
        final String address = simulation.newAddress();
        final Hearsay first = simulation.newHost("first", address, address + "," + simulation.newAddress(), Map.of())
            .call(() -> Hearsay.builder().errorHandler(errors::add).build().start());
        nodes.add(first);
        assertNull(first.table(TABLE).get("flag"));
    }

    @Test
    void shouldNeitherDelayWritesNorReadsOfPresentKeys()
    {
        get(remote.putAll(Map.of("old", "1", "older", "1")));
        simulation.run(ofSeconds(1));
        final Table<String> table = startIsolated().table(TABLE);
        final long startNs = simulation.network().nowNs();
        assertNull(table.asMap().put("own", "1"));
        assertNull(table.asMap().remove("old"));
        table.asMap().keySet().removeAll(List.of("older", 7));
        assertEquals("1", table.get("own"));
        assertEquals(0, secondsSince(startNs));

        simulation.network().heal();
        await(() -> remote.asMap().equals(Map.of("flag", "on", "own", "1")), "the writes");
    }

    @Test
    void shouldThrowAtOnceInThePollingApi()
    {
        final Hearsay node = startIsolated();
        try (GossipClient client = host("new").call(() -> GossipEngine.of(node).newClient()))
        {
            final SharedTable table = client.table(TABLE);
            assertTrue(table.put("own", "1") > 0);
            assertEquals("1", table.get("own"));
            assertNotSynced("has not copied", () -> table.get("flag"), table::size);

            simulation.network().heal();
            assertTrue(node.awaitInitialSync(LONG));
            assertEquals("on", table.get("flag"));
            assertNull(table.get("absent"));
        }
    }

    @Test
    void shouldSendTheRemovalOfAKeyThatHasNotArrived()
    {
        final Map<String, String> view = join("late").table(TABLE).asMap();
        simulation.network().partition(List.of(host("seed").address()), List.of(host("late").address()));
        remote.putAll(Map.of("a", "1", "b", "1", "c", "1"));
        simulation.run(ofSeconds(1));

        assertNull(view.remove("a"));
        assertFalse(view.keySet().remove("b"));
        assertFalse(view.keySet().removeAll(List.of("c")));
        simulation.network().heal();
        await(() -> remote.asMap().equals(Map.of("flag", "on")), "the removals");
    }

    private static void assertNotSynced(final String cause, final Executable... reads)
    {
        for (final Executable read : reads)
        {
            final String message = assertThrows(NotSyncedException.class, read).getMessage();
            assertTrue(message.contains(cause), message);
        }
    }

    @Test
    void shouldThrowAtOnceInADirectCallback()
    {
        final Hearsay node = startIsolated();
        final Table<String> table = node.table(TABLE);
        table.watch(change -> table.get("flag"), Hearsay.directExecutor());
        table.put("own", "1");
        awaitError("a direct callback must not block");
        assertTrue(errors.toString().contains("has not copied"), errors::toString);
    }

    @Test
    void shouldEndTheWaitWhenTheNodeCloses()
    {
        final Hearsay node = startIsolated();
        final Table<String> table = node.table(TABLE);
        table.watch(change -> node.close());
        table.put("own", "1");
        assertThrows(NodeClosedException.class, () -> table.get("flag"));
    }

    @Test
    void shouldNotWaitForAMemberThatDelaysTheRestOfTheInitialSync()
    {
        join("unreachable");
        simulation.network().partition(List.of(host("unreachable").address()), List.of(host("new").address()));
        final Hearsay node = start("new");
        assertNull(node.table(TABLE).get("absent"));
        assertFalse(node.awaitInitialSync(ZERO));
        assertTrue(node.awaitInitialSync(ofSeconds(10)));
    }

    private Hearsay start(final String name)
    {
        return build(name, context -> context).start();
    }

    private Hearsay startIsolated()
    {
        simulation.network().partition(List.of(host("seed").address()), List.of(host("new").address()));
        return start("new");
    }

    private Hearsay attach(final Hearsay owner)
    {
        return create("service", builder -> builder.attach(GossipEngine.of(owner).directory())).start();
    }

    private long secondsSince(final long startNs)
    {
        return TimeUnit.NANOSECONDS.toSeconds(simulation.network().nowNs() - startNs);
    }
}
