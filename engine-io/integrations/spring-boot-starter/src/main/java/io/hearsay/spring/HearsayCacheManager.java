package io.hearsay.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

import com.github.benmanes.caffeine.cache.AsyncCache;
import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.spring.CacheTransactions;
import io.hearsay.internal.spring.CacheWiring;
import io.hearsay.internal.spring.HearsayCache;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.Cache;
import org.springframework.cache.caffeine.CaffeineCacheManager;

/**
 * Provides local Caffeine caches whose evictions and updates invalidate the same key on every member. Each cache is a
 * {@link NearCache}, which describes the guarantees. Its native cache is Caffeine's, and must only be read. The starter
 * creates this manager if caching is enabled. Thread-safe.
 */
public final class HearsayCacheManager extends CaffeineCacheManager
    implements BeanFactoryAware, SmartInitializingSingleton
{
    /** The Caffeine specification that applies unless the application sets another. */
    public static final String DEFAULT_SPEC = CacheSettings.DEFAULT_SPEC;

    private final Hearsay node;
    private final CacheSettings settings;
    private final CacheTransactions transactions;
    private final Map<String, HearsayCache> caches = new ConcurrentHashMap<>();
    private final List<BiConsumer<String, NearCache<?, ?>>> observers = new ArrayList<>();
    private BeanFactory beans;
    private volatile CacheLoader<Object, Object> commonLoader;

    /**
     * Creates a manager that creates each cache on first use. If the node is a bean, the manager follows the
     * application's transactions, {@code hearsay.cache.await} and {@code hearsay.cache.specs}, even inside a proxy.
     *
     * @param node the node, which need not have started.
     * @param spec the size limit and expiry of each cache, in the format of {@link CaffeineSpec}.
     * @throws IllegalArgumentException if the specification is invalid or uses weak keys.
     */
    public HearsayCacheManager(final Hearsay node, final String spec)
    {
        Objects.requireNonNull(node, "node");
        Objects.requireNonNull(spec, "spec");
        final CacheWiring.Shared shared = CacheWiring.register(Node.of(node), this, spec);
        this.node = node;
        settings = shared.settings().get();
        transactions = shared.transactions();
        setCacheSpecification(spec);
    }

    @Override
    public void setBeanFactory(final BeanFactory beanFactory)
    {
        beans = beanFactory;
    }

    /** Registers with the application's transaction managers, so that loads within transactions can be cached. */
    @Override
    public void afterSingletonsInstantiated()
    {
        if (beans instanceof ListableBeanFactory listable)
        {
            transactions.observe(listable);
        }
    }

    @Override
    public void setCacheLoader(final CacheLoader<Object, Object> loader)
    {
        commonLoader = loader; // Caffeine does not expose the loader of a cache.
        super.setCacheLoader(loader);
    }

    @Override
    public void removeCache(final String name)
    {
        disconnect(name);
        super.removeCache(name);
    }

    @Override
    public void resetCaches()
    {
        final Map<String, HearsayCache> removed = new HashMap<>(caches);
        removed.keySet().retainAll(getCacheNames()); // Another thread may be creating a cache.
        super.resetCaches();
        removed.keySet().removeAll(getCacheNames());
        removed.forEach((name, cache) ->
        {
            caches.remove(name, cache);
            cache.nearCache().close();
        });
    }

    @Override
    protected Cache createCaffeineCache(final String name)
    {
        return connect(name, createNativeCaffeineCache(name), commonLoader);
    }

    @Override
    protected Cache adaptCaffeineCache(
        final String name, final com.github.benmanes.caffeine.cache.Cache<Object, Object> entries)
    {
        return connect(name, entries, null);
    }

    @Override
    protected Cache adaptCaffeineCache(final String name, final AsyncCache<Object, Object> entries)
    {
        return connect(name, entries.synchronous(), null);
    }

    /** Passes every present and future cache to an observer. */
    synchronized void observe(final BiConsumer<String, NearCache<?, ?>> observer)
    {
        observers.add(observer);
        caches.forEach((name, cache) -> observer.accept(name, cache.nearCache()));
    }

    private synchronized Cache connect(
        final String name,
        final com.github.benmanes.caffeine.cache.Cache<Object, Object> configured,
        final @Nullable CacheLoader<Object, Object> loader)
    {
        final com.github.benmanes.caffeine.cache.Cache<Object, Object> entries;
        if (!settings.specs().containsKey(name))
        {
            entries = configured;
        }
        else if (loader == null)
        {
            entries = settings.builder(name).build();
        }
        else
        {
            entries = settings.builder(name).build(loader);
        }
        if (entries instanceof LoadingCache && loader == null)
        {
            throw new IllegalStateException("The cache " + name + " has a loader that Hearsay cannot protect from " +
                "concurrent invalidations. Define the loader as a CacheLoader bean, or use @Cacheable.");
        }

        disconnect(name);
        final HearsayCache cache =
            new HearsayCache(node, name, entries, loader, isAllowNullValues(), settings.keyFunctions(), transactions);
        caches.put(name, cache);
        observers.forEach(observer -> observer.accept(name, cache.nearCache()));
        return cache;
    }

    private void disconnect(final String name)
    {
        Optional.ofNullable(caches.remove(name)).ifPresent(cache -> cache.nearCache().close());
    }
}
