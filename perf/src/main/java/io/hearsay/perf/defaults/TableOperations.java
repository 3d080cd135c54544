package io.hearsay.perf.defaults;

import io.hearsay.Codec;
import io.hearsay.perf.baselines.Product;
import io.hearsay.perf.baselines.ProductTable;
import io.hearsay.perf.baselines.StartupWait;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Performs the operations of a {@link TablesRig} in a {@link NodeProcess}. Not thread-safe. */
@NullMarked
final class TableOperations<K, V>
{
    static final Duration TTL = Duration.ofMillis(500);

    /** The number of entries that have the same prefix. */
    private static final int GROUP_SIZE = 150;
    private static final int BATCH_SIZE = 1_000;
    private static final long WRITE_INTERVAL_NS = 1_000_000;

    private final ProductTable<K, V> table;
    private final Function<String, V> values;
    private final Map<K, V> entries = new LinkedHashMap<>();
    private final List<K> readKeys = new ArrayList<>();
    private final List<K> prefixes = new ArrayList<>();
    private int nextKey;
    private int nextPrefix;
    private long writtenNs = System.nanoTime();

    /** Keeps the JIT compiler from removing the allocation of a result. */
    private @Nullable Object[] sink = new Object[1];

    /** A JSON value. JGroups uses Java serialization for it. */
    public record Item(int id, String text) implements Serializable
    {
    }

    private TableOperations(final ProductTable<K, V> table, final Function<String, V> values)
    {
        this.table = table;
        this.values = values;
    }

    Object serve(final String[] words)
    {
        return switch (words[1])
        {
            case "prepare" -> prepare(Integer.parseInt(words[2]), Integer.parseInt(words[3]), KeyPattern.of(words[4]));
            case "write" -> write(words[2], Integer.parseInt(words[3]));
            case "await" -> await(Integer.parseInt(words[2]), Integer.parseInt(words[3]));
            case "touch" -> touch();
            case "read" -> read(words[2]);
            default -> throw new IllegalArgumentException("Unknown table command " + words[1] + ".");
        };
    }

    /** Opens the product's table, and waits until it has been copied from the other nodes. */
    static TableOperations<?, ?> open(final Product product, final String codec) throws Exception
    {
        return switch (codec)
        {
            case "text" -> new TableOperations<>(product.openTable(Codec.text()), text -> text);
            case "bytes" ->
                new TableOperations<>(product.openTable(Codec.bytes()), text -> text.getBytes(StandardCharsets.UTF_8));
            case "json" ->
                new TableOperations<>(product.openTable(Codec.json(Item.class)), text -> new Item(4711, text));
            default -> throw new IllegalArgumentException("Unknown codec " + codec + ". Use text, bytes or json.");
        };
    }

    /**
     * Creates the entries without writing them. Reads use equal keys that are other objects, in a random order, so that
     * no product profits from comparing references or from the order in which it has stored the entries.
     */
    private int prepare(final int count, final int valueLength, final KeyPattern pattern)
    {
        final int groupCount = Math.max(1, count / GROUP_SIZE);
        final List<Integer> order = new ArrayList<>(IntStream.range(0, count).boxed().toList());
        for (final int i : order)
        {
            final String text = (i + "v".repeat(valueLength)).substring(0, valueLength);
            entries.put(table.key(pattern.key(i % groupCount, i)), values.apply(text));
        }
        Collections.shuffle(order, new Random(1));
        order.forEach(i -> readKeys.add(table.key(pattern.key(i % groupCount, i))));
        IntStream.range(0, groupCount).forEach(group -> prefixes.add(table.key(pattern.prefix(group))));
        return count;
    }

    /** Writes every entry, followed by a marker that replaces the previous one. Returns the time of the start. */
    private long write(final String operation, final int marker)
    {
        final long startNs = System.nanoTime();
        switch (operation)
        {
            case "put", "overwrite" -> entries.forEach(table::put);
            case "put-all" -> table.putAll(entries);
            case "remove" -> entries.keySet().forEach(table::remove);
            case "expiry" -> entries.forEach((key, value) -> table.put(key, value, TTL));
            default -> throw new IllegalArgumentException("Unknown write " + operation + ".");
        }
        table.remove(marker(marker - 1));
        table.put(marker(marker), values.apply("marker"));
        return startNs;
    }

    /** Returns the time at which the replica had a marker and a number of other entries. */
    private long await(final int marker, final int count)
    {
        final K key = marker(marker);
        StartupWait.await(() -> table.containsKey(key), "the last write has arrived", 1);
        final long[] timeNs = new long[1];
        StartupWait.await(
            () ->
            {
                timeNs[0] = System.nanoTime();
                return table.size() == count + 1;
            },
            "the table has " + count + " entries", 5);
        return timeNs[0];
    }

    /** Reads every key once, as it was written, so that a product with a cache fills it with those keys. */
    private int touch()
    {
        entries.keySet().forEach(table::get);
        return entries.size();
    }

    /** Repeats a read for a slice, and returns the nanoseconds per call, or per entry of an iteration. */
    private double read(final String operation)
    {
        return Timing.nanosPerOperation(Contest.SLICE_MS, switch (operation)
        {
            case "get" -> this::get;
            case "get-while-writing" -> this::getWhileWriting;
            case "contains" -> this::containsKey;
            case "size" -> () -> Timing.require(table.size() == entries.size() + 1, operation, 1);
            case "is-empty" -> () -> Timing.require(!table.isEmpty(), operation, 1);
            case "iterate" -> this::iterate;
            case "prefix" -> () -> Timing.require(isGroup(table.query(nextPrefix())), operation, 1);
            case "watch" -> () -> Timing.require(isGroup(table.watch(nextPrefix())), operation, 1);
            default -> throw new IllegalArgumentException("Unknown read " + operation + ".");
        });
    }

    private int get()
    {
        final @Nullable Object[] results = newSink();
        boolean isFound = true;
        for (int i = 0; i < BATCH_SIZE; i++)
        {
            results[0] = table.get(nextKey());
            isFound &= results[0] != null;
        }
        return Timing.require(isFound, "get", BATCH_SIZE);
    }

    private int getWhileWriting()
    {
        if (System.nanoTime() - writtenNs >= WRITE_INTERVAL_NS)
        {
            writtenNs = System.nanoTime();
            table.put(marker(1), values.apply("marker"));
        }
        return get();
    }

    private int containsKey()
    {
        boolean isFound = true;
        for (int i = 0; i < BATCH_SIZE; i++)
        {
            isFound &= table.containsKey(nextKey());
        }
        return Timing.require(isFound, "contains", BATCH_SIZE);
    }

    private int iterate()
    {
        final @Nullable Object[] results = newSink();
        final int count = table.forEach(value -> results[0] = value);
        return Timing.require(count == entries.size() + 1, "iterate", count);
    }

    /** A store into a new array costs the garbage collector less than one into an old object. */
    private @Nullable Object[] newSink()
    {
        sink = new Object[1];
        return sink;
    }

    private boolean isGroup(final int count)
    {
        return Math.abs(count - entries.size() / prefixes.size()) <= 1;
    }

    private K nextKey()
    {
        if (nextKey == readKeys.size())
        {
            nextKey = 0;
        }
        return readKeys.get(nextKey++);
    }

    private K nextPrefix()
    {
        nextPrefix = (nextPrefix + 1) % prefixes.size();
        return prefixes.get(nextPrefix);
    }

    private K marker(final int number)
    {
        return table.key("marker-" + number);
    }
}
