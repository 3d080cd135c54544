package io.hearsay.system.table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that an ephemeral key is visible for exactly as long as it has an owner. */
class SharedKeyTest extends SimulatedFixture
{
    private static final String TABLE = "online";
    private static final String KEY = "alice";

    private final Hearsay nodeA = join("a");
    private final Hearsay nodeB = join("b");
    private final Table<String> a = nodeA.table(TABLE);
    private final Table<String> b = nodeB.table(TABLE);
    private final Hearsay nodeC = join("c");
    private final Table<String> observer = nodeC.table(TABLE);
    private final List<String> removals = new ArrayList<>();

    private enum Departure
    {
        WITHDRAW, CLOSE, KILL, VANISH
    }

    private enum Absence
    {
        PAUSE, PARTITION
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheKeyVisibleWhenTheLatestOwnerLeaves(final Departure departure)
    {
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        final List<Table<String>> tables = List.of(a, observer, join("late").table(TABLE));
        watchRemovals(tables);

        depart(departure, "b", nodeB);
        assertTakenOver(tables, "a");
    }

    /** The step of its clock makes the owner change its ID, and write its value again before the put arrives. */
    @Test
    void shouldKeepAPutFromASlowClockWhileTheOwnerRewritesItsValue()
    {
        host("c").clock().jumpUs(-5_000_000);
        simulation.run(ofSeconds(10));
        get(b.putEphemeral(KEY, "b"));
        link("b", "c", SimulatedLink.LAN.withDelay(300_000_000, 300_000_000));
        link("a", "c", SimulatedLink.LAN.withDelay(300_000_000, 300_000_000));

        observer.put(KEY, "plain");
        host("b").clock().jumpUs(-2_000_000);

        simulation.run(ofSeconds(15));
        List.of(a, b, observer).forEach(table -> assertEquals("plain", table.get(KEY)));
    }

    @Test
    void shouldShowTheRemainingValueOnceTheWithdrawalIsConfirmed()
    {
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        final CompletionStage<Receipt> receipt = b.withdraw(KEY);
        assertNotNull(b.get(KEY));

        get(receipt);
        for (final Table<String> table : List.of(a, b, observer))
        {
            assertEquals("a", table.get(KEY));
            assertEquals(nodeA.self().nodeId(), table.entry(KEY).nodeId());
        }
    }

    @Test
    void shouldKeepTheKeyVisibleWhenAValueIsWithdrawnImmediately()
    {
        get(a.putEphemeral(KEY, "a"));
        watchRemovals(List.of(a, b, observer));

        b.putEphemeral(KEY, "b");
        b.withdraw(KEY);
        assertNotNull(b.get(KEY));
        assertTakenOver(List.of(a, b, observer), "a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheKeyVisibleBetweenTheClientsOfOneEngine(final boolean closes)
    {
        final Hearsay service = attach();
        get(a.putEphemeral(KEY, "a"));
        get(service.table(TABLE).putEphemeral(KEY, "service"));
        watchRemovals(List.of(a, observer));

        depart(closes ? Departure.CLOSE : Departure.WITHDRAW, "service", service);
        assertTakenOver(List.of(a, observer), "a");
    }

    @Test
    void shouldKeepEveryKeyVisibleThroughSeveralDepartures()
    {
        final Hearsay nodeD = join("d");
        for (final Hearsay owner : List.of(nodeA, nodeB, nodeD))
        {
            IntStream.range(0, 1_000).forEach(i -> owner.table(TABLE).putEphemeral(KEY + i, "v".repeat(400)));
            simulation.run(ofSeconds(1));
        }
        watchRemovals(List.of(a, observer));

        nodeD.close();
        simulation.run(ofSeconds(2));
        host("b").kill();
        simulation.run(ofSeconds(10));
        assertEquals(List.of(), removals);
        assertEquals(1_000, observer.asMap().size());
    }

    @Test
    void shouldBroadcastALargeTakeoverThroughASlowLink()
    {
        final Hearsay nodeD = join("d");
        for (final Hearsay owner : List.of(nodeA, nodeB, nodeD))
        {
            IntStream.range(0, 200).forEach(i -> get(owner.table(TABLE).putEphemeral(KEY + i, "v".repeat(8_000))));
        }
        watchRemovals(List.of(a, observer));
        Stream.of("a", "b").forEach(name ->
            simulation.network().limitHost(host(name).address(), new LinkRate(20_000_000, 128 * 1024)));
        final long syncCount = GossipEngine.of(nodeC).counter("table-syncs");

        nodeD.close();
        simulation.run(ofSeconds(10));
        assertEquals(syncCount, GossipEngine.of(nodeC).counter("table-syncs"));
        assertEquals(List.of(), removals);
        assertEquals(200, observer.asMap().size());
    }

    @ParameterizedTest
    @EnumSource
    void shouldNotRevealTheValueOfAnOwnerThatHasLeft(final Departure departure)
    {
        get(b.putEphemeral(KEY, "b"));
        get(a.putEphemeral(KEY, "a"));
        depart(departure, "b", nodeB);
        simulation.run(ofSeconds(departure == Departure.VANISH ? 7 : 1));

        get(a.withdraw(KEY));
        assertNull(a.get(KEY));
        assertNull(observer.get(KEY));
    }

    @Test
    void shouldNotRevealTheValueOfAClientThatHasEnded()
    {
        final Hearsay service = attach();
        get(service.table(TABLE).putEphemeral(KEY, "service"));
        get(b.putEphemeral(KEY, "b"));
        service.close();
        simulation.run(ofMillis(200));

        get(b.withdraw(KEY));
        assertNull(observer.get(KEY));
    }

    @Test
    void shouldNotRevealAValueFromBeforeARemoval()
    {
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        get(observer.remove(KEY));
        get(b.putEphemeral(KEY, "again"));

        get(b.withdraw(KEY));
        List.of(a, b, observer).forEach(table -> assertNull(table.get(KEY)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b", "c"})
    void shouldNotRevealAValueFromBeforeARemovalThatArrivesLate(final String receiver)
    {
        final Table<String> remover = join("d").table(TABLE);
        get(b.putEphemeral(KEY, "old"));
        link("d", receiver, SimulatedLink.LAN.withDelay(50_000_000, 50_000_000));
        remover.remove(KEY);
        simulation.run(ofMillis(10));
        get(a.putEphemeral(KEY, "new"));
        simulation.run(ofSeconds(1));

        get(a.withdraw(KEY));
        List.of(a, b, observer).forEach(table -> assertNull(table.get(KEY)));
    }

    @ParameterizedTest
    @CsvSource({
        "PARTITION, true, true", "PARTITION, true, false", "PARTITION, false, true", "PARTITION, false, false",
        "PAUSE, true, true", "PAUSE, false, false"})
    void shouldNotRevealAValueWhoseOwnerHasLostItsRemovalInAGap(
        final Absence absence, final boolean isRemoval, final boolean withdrawsMeanwhile)
    {
        final Hearsay remover = join("d");
        get(b.putEphemeral(KEY, "old"));
        final List<String> values = new ArrayList<>();
        beAbsent(absence, () ->
        {
            get(isRemoval ? remover.table(TABLE).remove(KEY) : remover.table(TABLE).put(KEY, "plain"));
            observer.watch(change -> values.add(change.newValue()));
            get(a.putEphemeral(KEY, "new"));
            if (withdrawsMeanwhile)
            {
                get(a.withdraw(KEY));
            }
            IntStream.range(0, 5_000).forEach(_ -> remover.table("bulk").put("key", "v".repeat(4_000)));
        });
        simulation.run(ofSeconds(15));
        assertTrue(GossipEngine.of(nodeB).counter("gaps-declared") > 0);

        get(a.withdraw(KEY));
        simulation.run(ofSeconds(5));
        List.of(a, b, observer).forEach(table -> assertNull(table.get(KEY)));
        assertFalse(values.contains("old"), values::toString);
    }

    @Test
    void shouldRemoveTheKeyWhenAllOwnersAreKilled()
    {
        final Table<String> other = join("d").table(TABLE);
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        host("a").kill();
        host("b").kill();
        simulation.run(ofSeconds(1));

        assertNull(observer.get(KEY));
        assertNull(other.get(KEY));
    }

    @Test
    void shouldShowTheKeyOnANodeThatReachesOnlyTheEarlierOwner()
    {
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        watchRemovals(List.of(observer));
        breakLink("b", "c");
        breakLink("b", "late");
        final Hearsay late = build("late", context -> context).start();
        simulation.run(ofSeconds(60));

        assertEquals(List.of(), removals);
        assertEquals("b", observer.get(KEY));
        assertEquals("b", late.table(TABLE).get(KEY));

        a.withdraw(KEY);
        simulation.run(ofMillis(200));
        assertNull(observer.get(KEY));

        get(a.putEphemeral(KEY, "again"));
        b.putEphemeral(KEY, "last");
        await(() -> "last".equals(observer.get(KEY)), "the latest value");
        host("a").kill();
        simulation.run(ofMillis(500));
        assertNull(observer.get(KEY));
    }

    @ParameterizedTest
    @EnumSource(names = {"KILL", "VANISH"})
    void shouldKeepOneValueWhileTheOwnersCannotReachEachOther(final Departure departure)
    {
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        watchRemovals(List.of(a, b, observer));
        breakLink("a", "b");
        simulation.run(ofSeconds(7)); // Each owner can take over once, because the other one may have crashed.
        final List<String> values = new ArrayList<>();
        observer.watch(change -> values.add(change.newValue()));
        simulation.run(ofSeconds(60));
        assertEquals(1, values.size(), values::toString);

        final Map<String, Hearsay> owners = new HashMap<>(Map.of("a", nodeA, "b", nodeB));
        depart(departure, values.getFirst(), owners.remove(values.getFirst()));
        simulation.run(ofSeconds(5));
        owners.forEach((name, node) -> assertTakenOver(List.of(node.table(TABLE), observer), name));
    }

    @ParameterizedTest
    @EnumSource
    void shouldReturnToTheLatestValueAfterEachAbsenceOfItsOwner(final Absence absence)
    {
        final Table<String> other = join("d").table(TABLE);
        List.of(other, a).forEach(table -> get(table.putEphemeral(KEY, "earlier")));
        get(b.putEphemeral(KEY, "b"));
        watchRemovals(List.of(a, b, observer));
        for (int i = 0; i < 2; i++)
        {
            beAbsent(absence, () -> assertEquals("earlier", observer.get(KEY)));
            assertTakenOver(List.of(a, b, observer), "b");
        }

        beAbsent(absence, () -> a.putEphemeral(KEY, "later"));
        assertTakenOver(List.of(a, b, observer), "later");
    }

    @ParameterizedTest
    @EnumSource(names = {"WITHDRAW", "CLOSE"})
    void shouldReturnToTheLatestValueAfterSeveralTakeovers(final Departure departure)
    {
        final Map<String, Hearsay> others = Map.of("a", nodeA, "d", join("d"));
        Stream.of("a", "d").forEach(name -> get(others.get(name).table(TABLE).putEphemeral(KEY, name)));
        get(b.putEphemeral(KEY, "b"));
        join("e");
        breakLink("b", "e");

        beAbsent(Absence.PARTITION, () -> depart(departure, observer.get(KEY), others.get(observer.get(KEY))));
        assertTakenOver(List.of(b, observer), "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {6, 7, 8, 17})
    void shouldReturnToTheLatestValueAfterManyTakeovers(final int count)
    {
        final Map<String, Table<String>> owners = new HashMap<>();
        IntStream.range(0, count).forEach(i -> owners.put("owner-" + i, join("owner-" + i).table(TABLE)));
        simulation.run(ofSeconds(2));
        owners.forEach((name, table) -> table.putEphemeral(KEY, name));
        simulation.run(ofMillis(1));
        get(b.putEphemeral(KEY, "b"));
        simulation.run(ofSeconds(2));

        host("b").suspend(ofSeconds(15 + 2 * count));
        simulation.run(ofSeconds(12));
        while (owners.size() > 1)
        {
            get(owners.remove(observer.get(KEY)).withdraw(KEY));
            simulation.run(ofSeconds(2));
        }
        assertTakenOver(List.of(a, b, observer), "b");
    }

    @Test
    void shouldKeepTheLatestValueWhileAnEarlierOwnerFailsRepeatedly()
    {
        final Table<String> earliest = join("d").table(TABLE);
        List.of(earliest, b).forEach(table -> get(table.putEphemeral(KEY, "earlier")));
        get(a.putEphemeral(KEY, "a"));
        for (int i = 0; i < 4; i++)
        {
            beAbsent(Absence.PARTITION, () -> assertEquals("earlier", b.get(KEY)));
            assertTakenOver(List.of(a, b, observer), "a");
        }
    }

    @Test
    void shouldKeepTheKeyVisibleIfTheRemainingOwnerHasNotNoticedItsFailure()
    {
        get(a.putEphemeral(KEY, "a"));
        get(b.putEphemeral(KEY, "b"));
        simulation.run(ofSeconds(20));
        host("a").suspend(ofMillis(4_900));
        await(() -> nodeC.members().size() == 2, "the failure of the paused owner");
        simulation.run(ofSeconds(15));
        watchRemovals(List.of(observer));

        get(b.withdraw(KEY));
        assertTakenOver(List.of(observer), "a");
    }

    @Test
    void shouldKnowTheRemainingOwnersAfterAGap()
    {
        final Hearsay owner = join("owner");
        final Table<String> table = owner.table(TABLE);
        final List<String> keys = List.of(KEY, "withdrawn", "new");
        keys.subList(0, 2).forEach(key -> get(table.putEphemeral(key, "owner")));
        keys.subList(0, 2).forEach(key -> get(b.putEphemeral(key, "b")));
        final Hearsay paused = join("paused");
        watchRemovals(List.of(paused.table(TABLE)));

        host("paused").suspend(ofSeconds(4));
        table.withdraw("withdrawn");
        table.putEphemeral("new", "owner");
        simulation.run(ofMillis(100));
        b.putEphemeral("new", "b");
        simulation.run(ofMillis(100));
        IntStream.range(0, 5_000).forEach(_ -> owner.table("bulk").put("key", "v".repeat(4_000)));
        simulation.run(ofSeconds(20));
        assertTrue(GossipEngine.of(paused).counter("gaps-declared") > 0);

        keys.forEach(key -> get(b.withdraw(key)));
        assertEquals(Map.of(KEY, "owner", "new", "owner"), paused.table(TABLE).entries(""));
        simulation.run(ofSeconds(1));
        assertEquals(List.of("withdrawn on node 0"), removals);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 60})
    void shouldShowAnOwnersValueAfterEachConfirmedWrite(final int maxPauseMs)
    {
        final List<Table<String>> tables = List.of(a, b, observer, join("d").table(TABLE));
        final Map<Integer, String> owned = new HashMap<>();
        final Random random = new Random(maxPauseMs);
        for (int step = 0; step < 300; step++)
        {
            final int node = random.nextInt(tables.size());
            if (random.nextInt(5) < 2)
            {
                owned.put(node, node + "-" + step);
                get(tables.get(node).putEphemeral(KEY, node + "-" + step));
            }
            else
            {
                owned.remove(node);
                get(tables.get(node).withdraw(KEY));
            }

            for (final Table<String> table : tables)
            {
                final String value = table.get(KEY);
                assertTrue(value == null ? owned.isEmpty() : owned.containsValue(value),
                    "after step " + step + ", a node has " + value + " instead of one of " + owned);
            }
            simulation.run(ofMillis(random.nextInt(maxPauseMs + 1)));
        }
    }

    private void beAbsent(final Absence absence, final Runnable meanwhile)
    {
        final String name = "b";
        final List<String> others = List.of("a", "c", "d");
        switch (absence)
        {
            case PAUSE -> host(name).suspend(ofSeconds(8));
            case PARTITION -> others.forEach(other -> breakLink(name, other));
        }
        simulation.run(ofSeconds(7));
        meanwhile.run();
        simulation.run(ofSeconds(1));
        others.forEach(other -> link(name, other, SimulatedLink.LAN));
    }

    private void breakLink(final String first, final String second)
    {
        link(first, second, SimulatedLink.LAN.withLoss(1));
    }

    private void link(final String first, final String second, final SimulatedLink link)
    {
        simulation.network().link(host(first).address(), host(second).address(), link);
        simulation.network().link(host(second).address(), host(first).address(), link);
    }

    private Hearsay attach()
    {
        return create("service", builder -> builder.attach(GossipEngine.of(nodeA).directory())).start();
    }

    private void depart(final Departure departure, final String name, final Hearsay node)
    {
        switch (departure)
        {
            case WITHDRAW -> get(node.table(TABLE).withdraw(KEY));
            case CLOSE -> node.close();
            case KILL -> host(name).kill();
            case VANISH -> host(name).vanish();
        }
    }

    private void watchRemovals(final List<Table<String>> tables)
    {
        tables.forEach(table -> table.watch(change ->
        {
            if (change.newValue() == null)
            {
                removals.add(change.key() + " on node " + tables.indexOf(table));
            }
        }));
        simulation.run(ofSeconds(1));
    }

    private void assertTakenOver(final List<Table<String>> tables, final String value)
    {
        simulation.run(ofSeconds(15));
        assertEquals(List.of(), removals);
        tables.forEach(table -> assertEquals(value, table.get(KEY)));
    }
}
