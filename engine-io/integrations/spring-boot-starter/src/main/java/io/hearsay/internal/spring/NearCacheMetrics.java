package io.hearsay.internal.spring;

import java.util.Locale;
import java.util.function.ToLongFunction;

import io.hearsay.ClearCause;
import io.hearsay.cache.NearCache;
import io.hearsay.cache.NearCacheStats;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.micrometer.core.instrument.search.Search;

/** Registers Micrometer's standard meters for a cache, and the clears and bypassed reads. */
public final class NearCacheMetrics extends CacheMeterBinder<NearCache<?, ?>>
{
    public NearCacheMetrics(final NearCache<?, ?> cache, final String name, final Iterable<Tag> tags)
    {
        super(cache, name, tags);
    }

    /** Replaces the meters of an earlier cache of this name, or those that Spring Boot has bound to Caffeine. */
    public void rebind(final MeterRegistry registry)
    {
        Search.in(registry).name(name -> name.matches("cache\\.(size|gets|puts|evictions|bypasses|clears)"))
            .tags(getTagsWithCacheName()).meters().forEach(registry::remove);
        bindTo(registry);
    }

    /** The meters must not keep the cache from being collected. */
    private long read(final ToLongFunction<NearCacheStats> statistic)
    {
        final NearCache<?, ?> cache = getCache();
        return cache == null ? 0 : statistic.applyAsLong(cache.stats());
    }

    @Override
    protected Long size()
    {
        return read(NearCacheStats::size);
    }

    @Override
    protected long hitCount()
    {
        return read(NearCacheStats::hits);
    }

    @Override
    protected Long missCount()
    {
        return read(NearCacheStats::misses);
    }

    @Override
    protected Long evictionCount()
    {
        return read(NearCacheStats::evictions);
    }

    @Override
    protected long putCount()
    {
        return read(NearCacheStats::puts);
    }

    @Override
    protected void bindImplementationSpecificMetrics(final MeterRegistry registry)
    {
        FunctionCounter.builder("cache.bypasses", getCache(), measured -> measured.stats().bypassedReads())
            .tags(getTagsWithCacheName())
            .description("The reads that ignored the cache, because the node was not receiving invalidations")
            .register(registry);
        for (final ClearCause cause : ClearCause.values())
        {
            FunctionCounter.builder("cache.clears", getCache(), measured -> measured.stats().clears().get(cause))
                .tags(getTagsWithCacheName()).tag("cause", cause.name().toLowerCase(Locale.ROOT))
                .description("The number of times that all entries were removed")
                .register(registry);
        }
    }
}
