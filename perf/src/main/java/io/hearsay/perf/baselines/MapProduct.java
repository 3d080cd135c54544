package io.hearsay.perf.baselines;

import io.hearsay.Codec;
import org.jspecify.annotations.NullMarked;

import java.util.concurrent.ConcurrentHashMap;

/** A lone {@link ConcurrentHashMap}, in which JGroups' <code>ReplicatedHashMap</code> also keeps its entries. */
@NullMarked
final class MapProduct implements Product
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
    public void close()
    {
    }
}
