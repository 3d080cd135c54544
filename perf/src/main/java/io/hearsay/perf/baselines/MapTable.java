package io.hearsay.perf.baselines;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A table that a product offers as a {@link Map}. It does what the map lacks as an application would: a query or a new
 * watcher scans the map, and the writer removes a value when it expires.
 */
@NullMarked
class MapTable<V> implements ProductTable<String, V>
{
    private final Map<String, V> map;

    MapTable(final Map<String, V> map)
    {
        this.map = map;
    }

    @Override
    public String key(final String text)
    {
        return text;
    }

    @Override
    public @Nullable Object get(final String key)
    {
        return map.get(key);
    }

    @Override
    public boolean containsKey(final String key)
    {
        return map.containsKey(key);
    }

    @Override
    public int size()
    {
        return map.size();
    }

    @Override
    public boolean isEmpty()
    {
        return map.isEmpty();
    }

    @Override
    public int forEach(final Consumer<Object> consumer)
    {
        int count = 0;
        for (final Map.Entry<String, V> entry : map.entrySet())
        {
            consumer.accept(entry.getValue());
            count++;
        }
        return count;
    }

    @Override
    public int query(final String prefix)
    {
        final Map<String, V> matches = new HashMap<>();
        for (final Map.Entry<String, V> entry : map.entrySet())
        {
            if (entry.getKey().startsWith(prefix))
            {
                matches.put(entry.getKey(), entry.getValue());
            }
        }
        return matches.size();
    }

    @Override
    public int watch(final String prefix)
    {
        return query(prefix);
    }

    @Override
    public void put(final String key, final V value)
    {
        map.put(key, value);
    }

    @Override
    public void put(final String key, final V value, final Duration ttl)
    {
        map.put(key, value);
        ForkJoinPool.commonPool().schedule(() -> remove(key), ttl.toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void putAll(final Map<String, V> entries)
    {
        map.putAll(entries);
    }

    @Override
    public void remove(final String key)
    {
        map.remove(key);
    }
}
