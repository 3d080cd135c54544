package io.hearsay.perf.baselines;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Adapts a replicated table to the benchmarks. Writes block only during back pressure. Not thread-safe.
 *
 * @param <K> the form in which an application of this product holds its keys.
 * @param <V> the type of the values.
 */
@NullMarked
public interface ProductTable<K, V>
{
    /** Converts a key or a prefix, which the benchmarks do before they start the clock. */
    K key(String text);

    /** Returns the value or a buffer with a copy of it, or null if the key is absent. */
    @Nullable Object get(K key);

    /** Returns true if the key has a value. */
    boolean containsKey(K key);

    /** Returns the number of entries in the local replica. */
    int size();

    /** Returns true if the local replica has no entries. */
    default boolean isEmpty()
    {
        return size() == 0;
    }

    /** Passes every value to a consumer, and returns their number. */
    int forEach(Consumer<Object> consumer);

    /** Finds the entries whose keys start with a prefix, and returns their number. */
    int query(K prefix);

    /** Watches a prefix until the existing entries have been delivered, and returns their number. */
    int watch(K prefix);

    /** Sets the value of a key. */
    void put(K key, V value);

    /** Sets a value that expires. */
    void put(K key, V value, Duration ttl);

    /** Sets all values of a map. */
    default void putAll(final Map<K, V> entries)
    {
        entries.forEach(this::put);
    }

    /** Removes a key. */
    void remove(K key);
}
