package io.hearsay.system.table;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Change;
import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.TableFullException;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests replicated tables through the high-level API. */
class HearsayTableTest extends SimulatedFixture
{
    private void record(final Table<String> table)
    {
        table.watch(change -> events.add(
            change.key() + (change.cause() == Change.Cause.PUT ? "=" + change.newValue() : " " + change.cause())))
            .ready().thenRun(() -> events.add("complete"));
    }

    private static Map<String, String> entries(final int count, final int valueLength)
    {
        return IntStream.range(0, count).boxed()
            .collect(Collectors.toMap(i -> "key-" + i, i -> "v".repeat(valueLength)));
    }

    private static Map<String, String> contents(final Table<String> table)
    {
        final Map<String, String> contents = new HashMap<>();
        table.asMap().forEach((key, value) -> assertNull(contents.put(key, value)));
        return contents;
    }

    @Test
    void shouldReportExceededLimits()
    {
        final Hearsay a = join("a");
        final Table<String> table = a.table("limits");
        Map.<String, Executable>of(
            "key is too long: it has 257 bytes, but the limit is 256", () -> table.put("k".repeat(257), ""),
            "key is too long: it has 258 bytes, but the limit is 256", () -> table.remove("ü".repeat(129)),
            "value is too long: it has 65537 bytes, but the limit is 65536", () -> table.put("k", "v".repeat(65_537)),
            "unpaired surrogate", () -> table.put("\ud800", ""),
            "is reserved", () -> a.table("hearsay.endpoints"))
            .forEach((expected, call) ->
                assertTrue(assertThrows(IllegalArgumentException.class, call).getMessage().contains(expected)));
    }

    @Test
    void shouldReportOldAndNewValuesAndTreatUndecodableOnesAsAbsent()
    {
        final Hearsay a = join("a");
        final Table<Integer> table = a.table("t", Codec.json(Integer.class));
        get(table.put("k", 1));
        table.watch(change -> events.add(change.cause() + " " + change.oldValue() + " " + change.newValue()));
        assertEquals("PUT null 1", take(events));

        table.put("k", 2);
        assertEquals("PUT 1 2", take(events));
        table.remove("k");
        assertEquals("REMOVED 2 null", take(events));
        a.table("t").put("k", "garbage");
        assertThrows(CodecException.class, () -> table.get("k"));
        awaitError("key k");
        table.put("k", 3);
        assertEquals("PUT null 3", take(events));

        for (final String key : List.of("k", "never decodable"))
        {
            errors.clear();
            a.table("t").put(key, "garbage");
            awaitError("key " + key);
        }
        table.remove("never decodable");
        table.put("k", 4);
        assertEquals("UNDECODABLE 3 null", take(events));
        assertEquals("PUT null 4", take(events));
    }

    @Test
    void shouldDecodeAnUnchangedValueOnceAndSeeEveryConfirmedWrite()
    {
        final Table<String> writer = join("a").table("t");
        final AtomicInteger decoded = new AtomicInteger();
        final Table<String> reader = join("b").table("t", Codec.ofImmutable(
            Codec.text()::encode, bytes -> decoded.incrementAndGet() + ":" + Codec.text().decode(bytes)));

        for (int i = 1; i <= 200; i++)
        {
            get(writer.put("key", "" + i));
            assertEquals(i + ":" + i, reader.get("key"));
            get(writer.put("other", ""));
            assertSame(reader.get("key"), reader.get("key"));
        }
    }

    @Test
    void shouldGiveEachReadItsOwnMutableValue()
    {
        final Table<byte[]> writer = join("a").table("t", Codec.bytes());
        final Table<byte[]> reader = join("b").table("t", Codec.bytes());

        for (byte i = 1; i <= 3; i++)
        {
            get(writer.put("key", new byte[]{i}));
            reader.get("key")[0] = -1;
            reader.get("key")[0] = -2;
            reader.entry("key").value()[0] = -3;
            reader.entries("").get("key")[0] = -4;
            assertArrayEquals(new byte[]{i}, reader.get("key"));
        }
    }

    @Test
    void shouldFindAKeyWithoutDecodingItUntilItIsGone()
    {
        final Table<String> writer = join("a").table("t");
        final Table<Integer> reader = join("b").table("t", Codec.ofImmutable(
            number -> Codec.text().encode("" + number), bytes -> Integer.valueOf(Codec.text().decode(bytes))));
        final Map<String, Integer> map = reader.asMap();

        get(writer.put("key", "no number"));
        assertTrue(map.containsKey("key"));
        assertThrows(CodecException.class, () -> reader.get("key"));
        get(writer.put("key", "1"));
        assertTrue(map.containsKey("key"));
        assertEquals(1, reader.get("key"));
        get(writer.remove("key"));
        assertFalse(map.containsKey("key"));

        reader.put("own", 2);
        assertFalse(map.isEmpty());
        await(() -> writer.get("own") != null, "the write");
        assertTrue(map.containsKey("own"));
        reader.remove("own");
        assertFalse(map.containsKey("own"));
        assertTrue(map.isEmpty());
    }

    @Test
    void shouldReadATableThatIsLargerThanTheCache()
    {
        final Hearsay node = join("a", context -> context.option("hearsay.tableLength", "1m"));
        final Table<String> table = node.table("t");
        final int count = 7_500;

        for (final String value : List.of("1", "2"))
        {
            get(table.putAll(IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> "" + i, i -> value))));
            final Table<String> second = node.table("t", Codec.ofImmutable(Codec.text()::encode, Codec.text()::decode));
            for (int i = 0; i < 3 * count; i++)
            {
                assertEquals(value, table.get("" + i % count));
                assertEquals(value, second.get("" + i % count));
            }
        }
    }

    @Test
    void shouldAcceptUnlimitedKeyChurn()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Table<String> sessions = a.table("sessions");
        for (int round = 0; round < Seeded.count(30, 300); round++)
        {
            final List<CompletableFuture<Receipt>> receipts = new ArrayList<>();
            for (int i = 0; i < 200; i++)
            {
                receipts.add(sessions.put(round + "-" + i, "user"));
                receipts.add(sessions.remove(round + "-" + i));
            }
            receipts.forEach(SimulatedFixture::get);
        }

        assertEquals(0, b.table("sessions").asMap().size());
    }

    @Tag("long")
    @Test
    void shouldHold100000EntriesAndCopyThemToANewNode()
    {
        final Map<String, String> entries = entries(100_000, 100);
        get(join("a").table("instruments").putAll(entries));

        assertEquals(entries, contents(join("b").table("instruments")));
    }

    @Test
    void shouldReturnAReceiptForManyEntries()
    {
        final Table<String> table = join("a").table("t");
        join("b");

        assertEquals(2, get(table.putAll(entries(10, 10))).memberCount());
        assertEquals(0, get(table.putAll(Map.of())).memberCount());
    }

    @Test
    void shouldStoreEveryConfirmedPutOfALoadBeyondCapacity()
    {
        final Table<String> a = join("a", context -> context.option("hearsay.tableLength", "1m")).table("t");
        final Table<String> b = join("b", context -> context.option("hearsay.tableLength", "1m")).table("t");
        final Map<String, CompletableFuture<Receipt>> puts = new HashMap<>();
        entries(1_000, 1_000).forEach((key, value) -> puts.put(key, a.put(key, value)));

        puts.forEach((key, put) ->
            assertEquals(get(put.handle((receipt, error) -> error == null)), b.get(key) != null));
        assertTrue(b.asMap().size() > 250 && b.asMap().size() < 1_000);
        assertFails(TableFullException.class, a.putAll(entries(1_000, 1_000)));
        assertThrows(TableFullException.class, () -> a.asMap().put("new", "v".repeat(2_000)));
        assertEquals(b.asMap(), join("c", context -> context.option("hearsay.tableLength", "1m")).table("t").asMap());
    }

    @Test
    void shouldReadOwnWritesBeforeTheEngineHasAppliedThem()
    {
        final Table<String> table = join("a", this::freezable).table("t");
        get(table.putAll(Map.of("kept", "1", "changed", "1", "removed", "1")));
        assertEquals("11", table.get("changed") + table.get("removed"));
        assertEquals("11", table.get("changed") + table.get("removed")); // Now from the cache.
        freeze();

        table.put("changed", "2");
        table.put("added", "2", NEVER);
        table.remove("removed");

        assertEquals("22", table.get("added") + table.get("changed"));
        assertNull(table.get("removed"));
        assertEquals(Map.of("kept", "1", "changed", "2", "added", "2"), contents(table));
        assertEquals(3, table.asMap().size());
    }

    @Test
    void shouldNotifyAWatcherWhenItsSnapshotIsComplete()
    {
        final Hearsay a = join("a");
        get(a.table("t").putAll(entries(1_000, 1)));
        final Hearsay b = build("b", context -> context);

        record(b.table("t"));
        b.start();

        int count = 0;
        while (!take(events).equals("complete"))
        {
            count++;
        }
        assertEquals(1_000, count);
    }

    @Test
    void shouldReportTheCauseOfEachRemoval()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        record(a.table("t"));
        assertEquals("complete", take(events));
        for (final String key : List.of("removed", "expiring", "owned"))
        {
            b.table("t").putEphemeral(key, "1");
            assertEquals(key + "=1", take(events));
        }

        b.table("t").remove("removed");
        assertEquals("removed REMOVED", take(events));
        b.table("t").put("expiring", "2", Duration.ofMillis(200));
        await(() -> events.remove("expiring EXPIRED"), "the expiry");
        b.close();
        await(() -> events.remove("owned OWNER_ABSENT"), "the ephemeral entry to disappear");

        assertEquals(0, a.table("t").asMap().size());
        assertThrows(IllegalArgumentException.class, () -> a.table("t").put("key", "value", Duration.ZERO));
    }

    @Test
    void shouldReportARemovalThatWasPurgedWhileTheWatcherWasBlocked()
    {
        final Table<String> table = join("a").table("t");
        get(table.put("removed", "1"));
        table.watch(change -> events.add(change.key() + "=" + change.newValue() + " " + block()));
        awaitBlocked();

        table.put("kept", "1");
        table.remove("removed");
        IntStream.range(0, 20_000).forEach(i -> table.remove("x".repeat(200) + i));
        get(table.remove("last"));
        release();

        await(() -> events.contains("removed=null released"), "the removal");
        simulation.run(Duration.ofSeconds(1));
        assertEquals(3, events.size(), events::toString);
    }

    @Test
    void shouldReportTheWriterOfEachValue()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        get(b.table("t").put("k", "1"));

        a.table("t").watch(change -> events.add("" + change.nodeId()));

        assertEquals("" + b.self().nodeId(), take(events));
        a.table("t").put("k", "2");
        assertEquals("" + a.self().nodeId(), take(events));
        a.table("t").remove("k");
        assertEquals("0", take(events));
    }

    @Test
    void shouldNotReturnACachedValueAfterItHasDisappeared()
    {
        final Table<String> reader = join("a").table("t");
        final Hearsay b = join("b");
        get(b.table("t").putEphemeral("owned", "1"));
        get(b.table("t").put("removed", "1"));
        assertEquals("11", reader.get("owned") + reader.get("removed"));

        get(b.table("t").remove("removed"));
        assertNull(reader.get("removed"));
        b.close();
        await(() -> reader.get("owned") == null, "the ephemeral entry to be hidden");
    }

    @Test
    void shouldNotReturnACachedValueAfterItsMemoryWasReused()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.tableLength", "64k"));
        final Table<String> writer = join("b", context -> context.option("hearsay.tableLength", "64k")).table("t");
        final List<Table<String>> readers = new ArrayList<>();
        for (int i = 0; i < 500; i++)
        {
            // Each reader caches a different record. All records have the same length, so their offsets are reused.
            get(writer.put("key", "" + (1_000 + i)));
            readers.add(a.table("t", Codec.ofImmutable(Codec.text()::encode, Codec.text()::decode)));
            for (final Table<String> reader : i % 100 == 99 ? readers : readers.subList(i, i + 1))
            {
                assertEquals("" + (1_000 + i), reader.get("key"));
            }
        }
    }
}
