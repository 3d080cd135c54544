package io.hearsay.perf.baselines;

import io.hearsay.Subscription;
import io.hearsay.Table;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** A table of Hearsay's typed API. It uses {@link Table#asMap()} for the operations that only the map has. */
@NullMarked
final class TypedTable<V> extends MapTable<V>
{
    private final Table<V> table;

    TypedTable(final Table<V> table)
    {
        super(table.asMap());
        this.table = table;
    }

    @Override
    public @Nullable Object get(final String key)
    {
        return table.get(key);
    }

    @Override
    public int query(final String prefix)
    {
        return table.entries(prefix).size();
    }

    @Override
    public int watch(final String prefix)
    {
        final AtomicInteger count = new AtomicInteger();
        try (Subscription subscription = table.watch(prefix, _ -> count.incrementAndGet()))
        {
            subscription.ready().join();
        }
        return count.get();
    }

    @Override
    public void put(final String key, final V value)
    {
        table.put(key, value);
    }

    @Override
    public void put(final String key, final V value, final Duration ttl)
    {
        table.put(key, value, ttl);
    }

    @Override
    public void putAll(final Map<String, V> entries)
    {
        table.putAll(entries);
    }

    @Override
    public void remove(final String key)
    {
        table.remove(key);
    }
}
