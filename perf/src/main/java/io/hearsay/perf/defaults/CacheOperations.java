package io.hearsay.perf.defaults;

import io.hearsay.perf.baselines.Product;
import io.hearsay.perf.baselines.SpringCaches;
import io.hearsay.perf.baselines.StartupWait;
import org.jspecify.annotations.NullMarked;
import org.springframework.cache.Cache;

import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/** Performs the operations of a {@link CachesRig} in a {@link NodeProcess}. Not thread-safe. */
@NullMarked
final class CacheOperations
{
    static final String LARGE = SpringCaches.SERVICE_CACHE;
    static final String SMALL = "small";

    /** The small cache has this many values, which is the starter's default limit. All of them are evicted. */
    private static final int MAX_EVICTED_COUNT = 10_000;

    private final SpringCaches caches;
    private final List<String> keys;
    private final List<String> evictedKeys;
    private final Object[] values;

    /** Fills a cache that has the starter's default expiry and statistics, and room for all keys. */
    CacheOperations(final Product product, final int count, final KeyPattern pattern)
    {
        caches = product.openCaches("maximumSize=" + 2 * count + ",expireAfterWrite=10m,recordStats");
        keys = IntStream.range(0, count).mapToObj(i -> pattern.key(i % 100, i)).toList();
        final int step = Math.ceilDiv(count, MAX_EVICTED_COUNT);
        evictedKeys = IntStream.range(0, count / step).mapToObj(i -> keys.get(i * step)).toList();
        final SpringCaches.Service service = caches.service();
        StartupWait.await(() -> service.find(keys.getFirst()) == service.find(keys.getFirst()), "the cache is in use");
        values = keys.stream().map(service::find).toArray();
    }

    Object serve(final String[] words)
    {
        final Cache cache = caches.cache(words.length > 2 ? words[2] : LARGE);
        return switch (words[1])
        {
            case "get" -> Timing.nanosPerOperation(Contest.SLICE_MS, () -> get(cache));
            case "cacheable" -> Timing.nanosPerOperation(Contest.SLICE_MS, this::callService);
            case "refill" -> refill(cache);
            case "evict" -> evict(cache);
            case "await" -> awaitEvictions(cache);
            default -> throw new IllegalArgumentException("Unknown cache command " + words[1] + ".");
        };
    }

    private int get(final Cache cache)
    {
        boolean isHit = true;
        for (int i = 0; i < values.length; i++)
        {
            isHit &= Objects.requireNonNull(cache.get(keys.get(i))).get() == values[i];
        }
        return Timing.require(isHit, "get", values.length);
    }

    private int callService()
    {
        boolean isHit = true;
        for (int i = 0; i < values.length; i++)
        {
            isHit &= caches.service().find(keys.get(i)) == values[i];
        }
        return Timing.require(isHit, "cacheable", values.length);
    }

    private int refill(final Cache cache)
    {
        evictedKeys.forEach(key -> cache.get(key, Object::new));
        return Timing.require(evictedKeys.stream().allMatch(key -> cache.get(key) != null), "load", evictedKeys.size());
    }

    private long evict(final Cache cache)
    {
        final long startNs = System.nanoTime();
        evictedKeys.forEach(cache::evict);
        return startNs;
    }

    /** Returns the time at which the last key was gone. Fails if the cache was cleared instead. */
    private long awaitEvictions(final Cache cache)
    {
        StartupWait.await(() -> cache.get(evictedKeys.getLast()) == null, "the last eviction has arrived");
        final long endNs = System.nanoTime();
        final boolean hasOthers = keys.size() == evictedKeys.size() || caches.cache(LARGE).get(keys.get(1)) != null;
        Timing.require(hasOthers && evictedKeys.stream().allMatch(key -> cache.get(key) == null), "evict", 0);
        return endNs;
    }
}
