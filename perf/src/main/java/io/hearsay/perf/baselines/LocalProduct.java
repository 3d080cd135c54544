package io.hearsay.perf.baselines;

import io.hearsay.Codec;
import org.jspecify.annotations.NullMarked;

import java.util.concurrent.ConcurrentHashMap;

/** The collections of a lone process: a {@link ConcurrentHashMap} as its table, and Caffeine as its cache. */
@NullMarked
final class LocalProduct implements Product
{
    @Override
    public int memberCount()
    {
        return 1;
    }

    @Override
    public <V> ProductTable<?, V> openTable(final Codec<V> codec)
    {
        return new MapTable<>(new ConcurrentHashMap<String, V>());
    }

    @Override
    public SpringCaches openCaches(final String spec)
    {
        return SpringCaches.ofCaffeine(spec);
    }

    @Override
    public void close()
    {
    }
}
