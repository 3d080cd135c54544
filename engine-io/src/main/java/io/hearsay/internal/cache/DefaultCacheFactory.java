package io.hearsay.internal.cache;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.provider.CacheFactory;

/** Implements {@link NearCache#create}. This class is loaded only if a cache is used, because Caffeine is optional. */
public final class DefaultCacheFactory implements CacheFactory<Hearsay, Caffeine<Object, Object>, NearCache<?, ?>>
{
    @Override
    public NearCache<?, ?> newCache(final Hearsay node, final String name, final Caffeine<Object, Object> builder)
    {
        return new InvalidatedCache<>(node, name, builder.build(), key -> key);
    }
}
