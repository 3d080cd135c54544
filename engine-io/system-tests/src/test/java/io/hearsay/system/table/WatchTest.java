package io.hearsay.system.table;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import io.hearsay.Change;
import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.Subscription;
import io.hearsay.Table;
import io.hearsay.TableEntry;
import io.hearsay.TableFullException;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.EntryHeader;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.internal.host.Host;
import io.hearsay.system.fixture.SimulatedFixture;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests slow watchers, chosen keys, the details of an entry, and writes that never block. */
class WatchTest extends SimulatedFixture
{
    private static final String TABLE = "prices";
    private static final int KEY_COUNT = 40;
    private static final Duration CALL = ofMillis(10);

    private final Hearsay node = join("a", this::freezable);
    private final Table<String> table = node.table(TABLE);
    private final ChangeHandler recorder = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> events.add(
        buffer.getStringWithoutLengthUtf8(keyOffset, keyLength) + "=" +
        (valueLength < 0 ? null : buffer.getStringWithoutLengthUtf8(valueOffset, valueLength)));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldShowASlowListenerEveryBusyKeyWithinOnePass(final boolean isAttached)
    {
        final Map<String, Integer> shown = new HashMap<>();
        putAllKeys(0);
        final CompletableFuture<Void> ready = (isAttached ? attach() : node).table(TABLE).watch(change ->
        {
            shown.put(change.key(), Integer.parseInt(change.newValue()));
            Host.CURRENT.get().pause(CALL.toNanos());
        }).ready();

        for (int round = 1; round <= 4 * KEY_COUNT; round++)
        {
            putAllKeys(round);
            simulation.run(CALL);
            if (round > 2 * KEY_COUNT)
            {
                final int oldest = round - KEY_COUNT - 2;
                assertTrue(ready.isDone());
                assertEquals(KEY_COUNT, shown.values().stream().filter(value -> value >= oldest).count());
            }
        }
    }

    @Test
    void shouldShowASlowPollerEveryBusyKeyWithinOnePass()
    {
        try (GossipClient client = connect())
        {
            final SharedTable prices = client.table(TABLE);
            for (int round = 0; round < KEY_COUNT; round++)
            {
                putAllKeys(round);
                simulation.run(CALL);
                assertEquals(1, prices.poll(recorder, 1));
                assertTrue(List.copyOf(events).get(round).endsWith("=" + round), events::toString);
            }

            assertEquals(KEY_COUNT, events.stream().map(event -> event.split("=")[0]).distinct().count());
        }
    }

    @Test
    void shouldPassABlockedListenerOnlyTheNetChanges()
    {
        get(table.putAll(Map.of("a", "1")));
        table.watch(change -> events.add(change.key() + " " + change.oldValue() + " " + change.newValue() + block()));
        awaitBlocked();
        for (final String key : List.of("a", "b", "c", "b", "a"))
        {
            get(table.put(key, "" + simulation.network().nowNs()));
        }
        get(table.remove("b"));
        get(table.put("c", "3"));
        get(table.put("a", "2"));
        simulation.run(CALL);

        release();
        simulation.run(ofSeconds(1));
        assertEquals(List.of("a null 1released", "a 1 2released", "c null 3released"), List.copyOf(events));
    }

    @Test
    void shouldNotRepeatAQuietTableAfterWritesToAnother()
    {
        putAllKeys(0);
        get(table.put("last", "0"));
        try (GossipClient client = connect())
        {
            final SharedTable prices = client.table(TABLE);
            assertEquals(KEY_COUNT + 1, prices.poll(recorder, 100));
            events.clear();
            get(table.remove("last"));
            IntStream.range(0, 300).forEach(i -> get(node.table("busy").put("key", "v".repeat(10_000))));

            assertTrue(prices.awaitChange(0, TimeUnit.SECONDS));
            assertEquals(1, prices.poll(recorder, 100));
            assertEquals(List.of("last=null"), List.copyOf(events));
            assertFalse(prices.awaitChange(0, TimeUnit.SECONDS));
        }
    }

    @Test
    void shouldBoundAPollThatSkipsManyRecords()
    {
        IntStream.range(0, 2_500).forEach(i -> table.put("other-" + i, "v"));
        get(table.put("room", "v"));
        try (GossipClient client = connect())
        {
            final SharedTable prices = client.table(TABLE);
            prices.watchPrefix(bytes("room/"), 0, 5);
            assertEquals(List.of(9, 9, 0), IntStream.range(0, 3).mapToObj(i -> prices.poll(recorder, 9)).toList());

            IntStream.range(0, 2_500).forEach(i -> node.table("another").put("room/" + i, "v"));
            get(table.put("room/1", "v"));
            assertEquals(List.of(9, 9, 1), IntStream.range(0, 3).mapToObj(i -> prices.poll(recorder, 9)).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWatchOnlyTheChosenKeys(final boolean isAttached)
    {
        get(table.putAll(Map.of("AA", "1", "AAPL", "1")));
        final Table<String> watched = (isAttached ? attach() : node).table(TABLE);
        final List<String> keys = new ArrayList<>(List.of("AA", "IBM"));
        final Subscription watch = watched.watchKeys(keys, change -> events.add(change.key() + change.newValue()));
        keys.clear();
        get(watch.ready());
        get(watched.watchKeys(List.of(), change -> events.add("none")).ready());

        get(table.putAll(Map.of("A", "2", "AAPL", "2", "IBM", "2")));
        get(table.remove("AA"));
        simulation.run(CALL);
        watch.close();
        get(table.put("IBM", "3"));
        simulation.run(CALL);

        assertEquals(List.of("AA1", "IBM2", "AAnull"), List.copyOf(events));
        assertThrows(IllegalArgumentException.class, () -> watched.watchKeys(List.of("k".repeat(257)), change -> {}));
    }

    @Test
    void shouldPollOnlyTheChosenKeys()
    {
        get(table.putAll(Map.of("AA", "1", "AAPL", "1")));
        try (GossipClient client = connect())
        {
            final SharedTable chosen = client.table(TABLE);
            final SharedTable all = client.table(TABLE);
            chosen.watchKeys(List.of(bytes("AA"), bytes("IBM")));
            assertThrows(IllegalArgumentException.class, () -> chosen.watchKeys(List.of(bytes("k".repeat(257)))));
            assertEquals(1, chosen.poll(recorder, 10));
            get(table.putAll(Map.of("AAPL", "2", "IBM", "2")));

            assertEquals(3, all.poll((buffer, keyOffset, keyLength, valueOffset, valueLength) -> {}, 10));
            assertEquals(1, chosen.poll(recorder, 10));
            assertEquals(List.of("AA=1", "IBM=2"), List.copyOf(events));
        }
    }

    @Test
    void shouldReportTheWriterTimeAndExpiryOfAnEntry()
    {
        final Hearsay writer = join("b");
        final Instant before = now();
        get(writer.table(TABLE).put("lease", "1", ofSeconds(60)));
        get(writer.table(TABLE).putEphemeral("owned", "2"));
        simulation.run(ofSeconds(5));
        final List<Change<String>> changes = new ArrayList<>();
        get(table.watchKeys(List.of("lease"), changes::add).ready());

        final TableEntry<String> lease = table.entry("lease");
        assertEquals("lease=1", lease.key() + "=" + lease.value());
        assertEquals(writer.self().nodeId(), lease.nodeId());
        assertNear(before, lease.writtenAt());
        assertNear(before.plusSeconds(60), lease.expiresAt());
        assertEquals(lease.writtenAt(), writer.table(TABLE).entry("lease").writtenAt());
        assertEquals(lease.writtenAt(), changes.get(0).writtenAt());
        assertFalse(lease.isEphemeral());
        assertTrue(table.entry("owned").isEphemeral());
        assertNull(table.entry("owned").expiresAt());
        assertNull(table.entry("absent"));

        try (GossipClient client = connect())
        {
            final SharedTable prices = client.table(TABLE);
            final EntryHeader header = prices.header();
            final ChangeHandler check = (buffer, keyOffset, keyLength, valueOffset, valueLength) ->
            {
                assertEquals(writer.self().nodeId(), header.nodeId());
                assertNear(before, Instant.ofEpochMilli(header.writtenAtUs() / 1_000));
                assertEquals(buffer.getByte(keyOffset) == 'o', header.isEphemeral());
                assertEquals(header.isEphemeral(), header.expiresAtUs() == EntryHeader.NO_EXPIRY);
            };
            assertEquals(2, prices.poll(check, 10));
            assertEquals(2, prices.forEach(check));
        }

        table.remove("lease");
        await(() -> changes.size() == 2, "the removal");
        assertNull(changes.get(1).writtenAt());
        assertEquals(0, changes.get(1).nodeId());
    }

    @Test
    void shouldNotShowTheHeaderOfAnotherKeyWithoutAValue()
    {
        get(table.put("lease", "1", ofSeconds(60)));
        get(table.putEphemeral("owned", "2"));
        get(table.put("removed", "3"));
        try (GossipClient client = connect())
        {
            final SharedTable prices = client.table(TABLE);
            assertEquals(3, prices.poll(recorder, 10));
            get(table.remove("removed"));
            assertEquals("1", prices.get("lease"));
            assertEquals(1, prices.poll((buffer, keyOffset, keyLength, valueOffset, valueLength) ->
                assertEmpty(prices.header()), 10));

            freeze();
            assertTrue(prices.remove("lease") > 0);
            for (final String key : List.of("absent", "removed", "lease", "k".repeat(257)))
            {
                assertEquals("2", prices.get("owned"));
                assertNull(prices.get(key));
                assertEmpty(prices.header());
            }
            assertEquals(1, prices.size());
            assertEmpty(prices.header());
            release();
        }
    }

    @Test
    void shouldDescribeAWriteThatTheEngineHasYetToApply()
    {
        freeze();
        table.put("lease", "1", ofSeconds(60));

        assertEquals(node.self().nodeId(), table.entry("lease").nodeId());
        assertNear(now(), table.entry("lease").writtenAt());
        assertNear(now().plusSeconds(60), table.entry("lease").expiresAt());
    }

    @Test
    void shouldTryToPutWithoutBlocking()
    {
        final Table<String> remote = join("b").table(TABLE);
        freeze();
        final Instant before = now();
        assertTrue(table.tryPut("lease", "1", ofSeconds(60)));
        int count = 0;
        while (table.tryPut("key-" + count, "v".repeat(10_000)))
        {
            count++;
        }
        assertEquals(before, now());
        assertNull(table.get("key-" + count));

        release();
        get(table.put("last", "1"));
        assertEquals(count + 2, remote.asMap().size());
        assertNear(before.plusSeconds(60), remote.entry("lease").expiresAt());
        assertThrows(IllegalArgumentException.class, () -> table.tryPut("k".repeat(257), "1"));
        assertThrows(IllegalArgumentException.class, () -> table.tryPut("key", "1", Duration.ZERO));
        node.close();
        assertThrows(NodeClosedException.class, () -> table.tryPut("key", "1"));
    }

    @Test
    void shouldThrowIfATriedPutDoesNotFit()
    {
        final Table<String> small = join("b", context -> context.option("hearsay.tableLength", "64k")).table(TABLE);

        assertThrows(TableFullException.class, () -> IntStream.range(0, 1_000).forEach(i ->
        {
            small.tryPut("key-" + i, "v".repeat(400));
            simulation.run(ofMillis(1));
        }));
    }

    private void putAllKeys(final int round)
    {
        IntStream.range(0, KEY_COUNT).forEach(i -> assertTrue(table.tryPut("key-" + i, "" + round)));
    }

    private Hearsay attach()
    {
        return create("service", builder -> builder.attach(GossipEngine.of(node).directory())).start();
    }

    private GossipClient connect()
    {
        return host("a").call(() -> GossipEngine.of(node).newClient());
    }

    private Instant now()
    {
        return Instant.ofEpochMilli(host("a").time());
    }

    private static void assertEmpty(final EntryHeader header)
    {
        assertEquals(0, header.nodeId());
        assertEquals(0, header.writtenAtUs());
        assertEquals(EntryHeader.NO_EXPIRY, header.expiresAtUs());
        assertFalse(header.isEphemeral());
    }

    private static void assertNear(final Instant expected, final Instant actual)
    {
        assertEquals(0, Duration.between(expected, actual).toMillis(), 20);
    }

    private static UnsafeBuffer bytes(final String text)
    {
        return new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
    }
}
