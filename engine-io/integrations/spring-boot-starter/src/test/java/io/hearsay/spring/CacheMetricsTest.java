package io.hearsay.spring;

import java.lang.ref.WeakReference;
import java.time.Duration;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.spring.NearCacheMetrics;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinder;
import io.micrometer.core.instrument.binder.cache.CacheMeterBinderCompatibilityKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs Micrometer's compatibility kit for cache metrics. */
@Tag("ci")
class CacheMetricsTest extends CacheMeterBinderCompatibilityKit<NearCache<?, ?>>
{
    private static Hearsay node;

    @BeforeAll
    static void start()
    {
        node = Hearsay.builder().bind("127.0.0.1:0").insecure(true).build().start();
        assertTrue(node.awaitInitialSync(Duration.ofSeconds(30)));
    }

    @AfterAll
    static void stop()
    {
        node.close();
    }

    @Override
    public NearCache<?, ?> createCache()
    {
        return NearCache.create(node, "mycache", Caffeine.newBuilder().recordStats());
    }

    @Override
    public CacheMeterBinder<NearCache<?, ?>> binder()
    {
        return new NearCacheMetrics(cache, "mycache", Tags.empty());
    }

    @Override
    public void dereferenceCache()
    {
        final WeakReference<Object> reference = new WeakReference<>(cache);
        cache.close();
        super.dereferenceCache();
        // The kit collects garbage only once, when one of the node's threads may still be visiting the cache.
        Await.until(() ->
        {
            System.gc();
            return reference.refersTo(null);
        }, "the node to release the cache");
    }

    @Override
    public void put(final String key, final String value)
    {
        strings().putWritten(key, value, cache.stamp());
    }

    @Override
    public String get(final String key)
    {
        return strings().getIfPresent(key);
    }

    @SuppressWarnings("unchecked")
    private NearCache<String, String> strings()
    {
        return (NearCache<String, String>)cache;
    }
}
