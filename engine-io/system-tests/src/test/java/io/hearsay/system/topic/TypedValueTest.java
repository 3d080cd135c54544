package io.hearsay.system.topic;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests how topics, tables and endpoints treat values that evolve, are modified, or cannot be decoded. */
@Tag("ci")
class TypedValueTest extends SimulatedFixture
{
    private static final Codec<Long> NUMBER = Codec.of(Codec.json(Long.class)::encode, TypedValueTest::parse);

    record OrderV1(String id)
    {
    }

    record OrderV2(String id, boolean isUrgent)
    {
    }

    record Admins(List<String> names)
    {
    }

    private static Long parse(final byte[] bytes)
    {
        final String text = new String(bytes, StandardCharsets.UTF_8);
        return switch (text)
        {
            case "deep" -> throw new StackOverflowError();
            case "long" -> throw new OutOfMemoryError();
            default -> Long.valueOf(text);
        };
    }

    @Test
    void shouldExchangeOldAndNewVersionsOfARecord()
    {
        final Hearsay old = join("old");
        final Hearsay upgraded = join("new");
        final Codec<OrderV1> v1 = Codec.json(OrderV1.class);
        final Codec<OrderV2> v2 = Codec.json(OrderV2.class);
        final Queue<Object> received = new ArrayDeque<>();
        old.topic("down", v1).subscribe(message -> received.add(message.value()));
        upgraded.topic("up", v2).subscribe(message -> received.add(message.value()));
        upgraded.endpoint("e", v2, v2).serveSync(Message::value);
        old.endpoint("e", v1, v1).serveSync(Message::value);

        old.topic("up", v1).publish(new OrderV1("a"));
        assertEquals(new OrderV2("a", false), take(received));
        upgraded.topic("down", v2).publish(new OrderV2("b", true));
        assertEquals(new OrderV1("b"), take(received));

        get(old.table("t", v1).put("a", new OrderV1("a")));
        get(upgraded.table("t", v2).put("b", new OrderV2("b", true)));
        assertEquals(new OrderV2("a", false), upgraded.table("t", v2).get("a"));
        assertEquals(new OrderV1("b"), old.table("t", v1).get("b"));

        assertEquals(new OrderV1("a"), get(old.endpoint("e", v1, v1).request(upgraded.self(), new OrderV1("a"), LONG)));
        assertEquals(
            new OrderV2("b", false),
            get(upgraded.endpoint("e", v2, v2).request(old.self(), new OrderV2("b", true), LONG)));
    }

    @Test
    void shouldGiveEachReaderItsOwnMutableValue()
    {
        final Hearsay a = join("a");
        final Admins original = new Admins(List.of("alice"));
        final Table<Admins> table = a.table("t", Codec.json(Admins.class));
        final Topic<Admins> topic = a.topic("t", Codec.json(Admins.class));
        final Consumer<Admins> modify = admins ->
        {
            events.add(admins.names().toString());
            admins.names().add("mallory");
        };
        for (int i = 0; i < 2; i++)
        {
            topic.subscribe(message -> modify.accept(message.value()));
            table.watch(change -> modify.accept(change.newValue() == null ? change.oldValue() : change.newValue()));
        }

        topic.publish(original);
        get(table.put("k", original));
        await(() -> events.size() == 4, "the listeners");
        modify.accept(table.get("k"));
        modify.accept(table.asMap().get("k"));
        table.asMap().values().forEach(modify);
        modify.accept(table.asMap().remove("k"));

        await(() -> events.size() == 10, "the removal");
        assertEquals(Set.of("[alice]"), Set.copyOf(events));
    }

    @Test
    void shouldCopyArraysFromWritersAndForReaders()
    {
        final Hearsay a = join("a", this::freezable);
        final Table<byte[]> table = a.table("t", Codec.bytes());
        a.topic("t").subscribe(message -> events.add(message.value()));
        a.endpoint("e").serveSync(Message::value);
        final byte[] bytes = {'a'};
        freeze();

        table.put("put", bytes);
        table.putAll(Map.of("putAll", bytes));
        a.topic("t", Codec.bytes()).publish(bytes);
        final CompletableFuture<String> response =
            a.endpoint("e", Codec.bytes(), Codec.text()).request(a.self(), bytes, LONG);
        bytes[0] = 'b';
        table.get("put")[0] = 'c';
        release();

        assertEquals("aa", take(events) + get(response));
        assertArrayEquals(new byte[]{'a'}, table.get("put"));
        assertEquals(Map.of("put", "a", "putAll", "a"), a.table("t").asMap());
    }

    @Test
    void shouldShareImmutableValuesBetweenInstancesOfATable()
    {
        final Hearsay a = join("a");
        final Table<OrderV1> table = a.table("t", Codec.json(OrderV1.class));
        get(table.put("k", new OrderV1("a")));

        assertSame(table.get("k"), a.table("t", Codec.json(OrderV1.class)).get("k"));
        assertSame(a.table("t").get("k"), a.table("t").get("k"));
    }

    @Test
    void shouldReleaseValuesThatAreNoLongerCurrentWithoutAnotherRead()
    {
        final Table<String> table = join("a").table("t");
        final Hearsay b = join("b");
        final Table<String> writer = b.table("t");
        final Map<String, String> kept =
            IntStream.range(0, 1_500).boxed().collect(Collectors.toMap(i -> "kept-" + i, i -> "v"));
        get(writer.putAll(kept));
        kept.keySet().forEach(table::get);
        get(writer.putAll(Map.of("removed", "v", "replaced", "v")));
        get(writer.put("expired", "v", Duration.ofSeconds(1)));
        get(writer.putEphemeral("owned", "v"));
        final List<WeakReference<String>> values = Stream.of("removed", "replaced", "expired", "owned")
            .map(key -> new WeakReference<>(Objects.requireNonNull(table.get(key)))).toList();
        final String current = table.get("kept-0");

        writer.remove("removed");
        get(writer.put("replaced", "w"));
        b.close();
        simulation.run(Duration.ofSeconds(4));

        assertEquals(0, countRetained(values));
        assertSame(current, table.get("kept-0"));
    }

    @Test
    void shouldLimitTheCachedValuesOfAllTablesTogether()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.tableLength", "256k"));
        get(a.table("t").put("k", "v".repeat(1_000)));
        final List<Table<String>> tables = IntStream.range(0, 2_000)
            .mapToObj(i -> a.table("t", Codec.<String>ofImmutable(Codec.text()::encode, Codec.text()::decode)))
            .toList();

        final long count = countRetained(tables.stream().map(table -> new WeakReference<>(table.get("k"))).toList());

        assertTrue(count > 0 && count < 256, "retained: " + count);
        Reference.reachabilityFence(tables);
    }

    private static long countRetained(final List<WeakReference<String>> values)
    {
        System.gc();
        return values.stream().filter(value -> !value.refersTo(null)).count();
    }

    @Tag("long")
    @Test
    void shouldNotRetainRemovedValuesForReadersOrWatchers()
    {
        final Hearsay a = join("a");
        final Table<String> table = a.table("t");
        table.watch(change -> events.add(change.key()));
        a.table("t", Codec.<String>of(Codec.text()::encode, bytes -> bytes.length > 1_000 ? "" : null))
            .watch(change -> events.add(change.key()));
        final long before = usedHeap();

        for (int i = 0; i < 400; i++)
        {
            final String key = "document-" + i;
            table.put(key, "x".repeat(64_000));
            assertEquals(key + key, take(events) + take(events));
            table.get(key);
            table.put(key, "undecodable for the second watcher");
            assertEquals(key + key, take(events) + take(events));
            table.remove(key);
            assertEquals(key, take(events));
            errors.clear();
        }
        simulation.run(Duration.ofSeconds(3));

        final long growth = usedHeap() - before;
        assertTrue(growth < 12 << 20, "The heap grew by " + growth + " bytes");
        Reference.reachabilityFence(table);
    }

    private static long usedHeap()
    {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void shouldRejectEveryReadModifyWriteAndKeepTheExpiry()
    {
        final Table<String> table = join("a").table("t");
        final Map<String, String> map = table.asMap();
        get(table.put("k", "v", Duration.ofSeconds(2)));
        final List<Executable> operations = new ArrayList<>(List.of(
            () -> map.merge("k", "w", String::concat),
            () -> map.compute("k", String::concat),
            () -> map.computeIfAbsent("k", key -> "w"),
            () -> map.computeIfPresent("k", String::concat),
            () -> map.putIfAbsent("k", "w"),
            () -> map.replace("k", "w"),
            () -> map.replace("k", "v", "w"),
            () -> map.replaceAll(String::concat),
            () -> map.remove("k", "v"),
            () -> map.entrySet().iterator().next().setValue("w")));
        for (final Collection<?> view : List.<Collection<?>>of(map.values(), map.entrySet()))
        {
            operations.addAll(List.of(
                () -> view.remove("v"), () -> view.removeIf(element -> false), () -> view.removeAll(Set.of()),
                () -> view.retainAll(Set.of()), () -> view.iterator().remove()));
        }

        for (final Executable operation : operations)
        {
            final String message = assertThrows(UnsupportedOperationException.class, operation).getMessage();
            assertTrue(message.contains("Table.put") || message.contains("remove(key)"), message);
        }
        assertEquals(Map.of("k", "v"), map);
        await(map::isEmpty, "the expiry");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,000", "deep", "long"})
    void shouldConfineAnUndecodableValueToReadsOfItsKey(final String invalid)
    {
        final Hearsay a = join("a");
        final Map<String, Long> map = a.table("t", NUMBER).asMap();
        final Map<String, Long> valid = Map.of("a", 1L, "c", 3L);
        map.putAll(valid);
        map.put("b", 2L);
        get(a.table("t", NUMBER).watch(change -> events.add(change.cause() + " " + change.oldValue())).ready());
        events.clear();
        a.table("t").putAll(Map.of("b", invalid, "d", invalid));
        assertEquals("UNDECODABLE 2", take(events));
        awaitError("key b");
        awaitError("key d");
        errors.clear();

        assertThrows(CodecException.class, () -> map.get("b"));
        assertEquals(Set.of("a", "b", "c", "d"), map.keySet());
        assertEquals(valid, new HashMap<>(map));
        assertEquals(valid, Map.copyOf(map));
        assertArrayEquals(new Long[]{1L, 3L}, map.values().toArray());
        assertEquals(List.of(1L, 3L), map.values().stream().toList());
        assertEquals("{a=1, c=3}", map.toString());
        assertEquals(valid.hashCode(), map.hashCode());
        assertEquals(map, a.table("t", NUMBER).asMap());
        assertNotEquals(map, Map.of("a", 1L, "b", 2L, "c", 3L, "d", 4L));
        assertTrue(map.containsValue(3L) && !map.containsValue(2L));
        awaitError("Cannot decode a value of table \"t\"");

        assertNull(map.put("b", 2L));
        assertNull(map.remove("d"));
        assertEquals(Map.of("a", 1L, "b", 2L, "c", 3L), map);
        assertEquals("PUT null", take(events));
    }

    @Test
    void shouldValidateAllEntriesBeforeWritingAny()
    {
        final Hearsay a = join("a", context -> context.option("hearsay.tableLength", "64k"));
        final Table<String> table =
            a.table("t", Codec.of(value -> value.isEmpty() ? null : Codec.text().encode(value), Codec.text()::decode));

        assertNothingWritten(table, "k".repeat(256) + "x", "v", IllegalArgumentException.class);
        assertNothingWritten(table, "key\ud800", "v", IllegalArgumentException.class);
        assertNothingWritten(table, "beyond any limit", "v".repeat(65_537), IllegalArgumentException.class);
        assertNothingWritten(table, "beyond this table's limit", "v".repeat(2_000), IllegalArgumentException.class);
        assertNothingWritten(table, "not encodable", "", CodecException.class);
        assertNothingWritten(table, "without a value", null, NullPointerException.class);
    }

    private static void assertNothingWritten(
        final Table<String> table, final String key, final String value, final Class<? extends Exception> type)
    {
        final Map<String, String> entries = new LinkedHashMap<>(Map.of("valid", "v"));
        entries.put(key, value);
        for (final Executable putAll :
            List.<Executable>of(() -> table.putAll(entries), () -> table.asMap().putAll(entries)))
        {
            final String message = assertThrows(type, putAll).getMessage();
            assertTrue(message.contains(key.substring(0, Math.min(key.length(), 256))), message);
            assertEquals(Map.of(), table.asMap());
        }
    }
}
