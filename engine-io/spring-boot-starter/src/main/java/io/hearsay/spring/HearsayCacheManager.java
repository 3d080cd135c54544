package io.hearsay.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

import com.github.benmanes.caffeine.cache.CaffeineSpec;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.node.Invalidations;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.spring.CacheTransactions;
import io.hearsay.internal.spring.HearsayCache;
import io.hearsay.internal.spring.NativeCaches;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;

/**
 * Provides local Caffeine caches whose evictions and updates invalidate the same key on every member. Each cache is a
 * {@link NearCache}, which describes the guarantees. Its native cache is Caffeine's, and must only be read. The starter
 * creates this manager if caching is enabled. Thread-safe.
 */
public final class HearsayCacheManager implements CacheManager, BeanFactoryAware, SmartInitializingSingleton
{
    /** The Caffeine specification that applies unless the application sets another. */
    public static final String DEFAULT_SPEC = CacheSettings.DEFAULT_SPEC;

    private final Function<String, HearsayCache> factory;
    private final CacheTransactions transactions;
    private final Map<String, HearsayCache> caches = new ConcurrentHashMap<>();
    private final List<BiConsumer<String, NearCache<?, ?>>> observers = new ArrayList<>();
    private BeanFactory beans;

    /**
     * Creates a manager that creates each cache on first use.
     *
     * @param node the node, which need not have started.
     * @param spec the size limit and expiry of each cache, in the format of {@link CaffeineSpec}.
     * @throws IllegalArgumentException if the specification is invalid or uses weak keys.
     */
    public HearsayCacheManager(final Hearsay node, final String spec)
    {
        this(node, new NativeCaches(CacheSettings.parse(spec), name -> null, null, List.of()), Duration.ZERO);
    }

    HearsayCacheManager(final Hearsay node, final NativeCaches natives, final Duration await)
    {
        final Invalidations invalidations = Node.of(node).invalidations();
        transactions = new CacheTransactions(() -> InvalidatedCache.stamp(invalidations), await);
        factory = name -> natives.connect(node, name, transactions);
        natives.names().forEach(this::create);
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
    public @Nullable Cache getCache(final String name)
    {
        final HearsayCache cache = caches.get(name);
        return cache == null ? create(name) : cache;
    }

    @Override
    public Collection<String> getCacheNames()
    {
        return Set.copyOf(caches.keySet());
    }

    /** Passes every present and future cache to an observer. */
    synchronized void observe(final BiConsumer<String, NearCache<?, ?>> observer)
    {
        observers.add(observer);
        caches.forEach((name, cache) -> observer.accept(name, cache.nearCache()));
    }

    private synchronized HearsayCache create(final String name)
    {
        final HearsayCache cache = caches.containsKey(name) ? null : factory.apply(name);
        if (cache != null)
        {
            caches.put(name, cache);
            observers.forEach(observer -> observer.accept(name, cache.nearCache()));
        }
        return caches.get(name);
    }
}
