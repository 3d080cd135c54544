package io.hearsay.spring;

import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import io.hearsay.Hearsay;
import io.hearsay.cache.NearCache;
import io.hearsay.internal.spring.CacheTransactions;
import io.hearsay.internal.spring.HearsayCache;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.CacheableOperation;

/**
 * Provides local caches whose evictions and updates invalidate the same key on every member. Each cache is a
 * {@link NearCache}, which describes the guarantees and the supported keys. Thread-safe.
 * <p>
 * The starter creates this manager if caching is enabled. An application that defines a <code>CachingConfigurer</code>
 * should return {@link #cacheResolver()} from it.
 */
public final class HearsayCacheManager implements CacheManager, BeanFactoryAware, SmartInitializingSingleton
{
    /** The Caffeine specification that applies unless <code>hearsay.cache.spec</code> is set. */
    public static final String DEFAULT_SPEC = "maximumSize=10000,expireAfterWrite=10m";

    private final Hearsay node;
    private final CaffeineSpec spec;
    private final Map<String, HearsayCache> caches = new ConcurrentHashMap<>();
    private final CacheTransactions transactions =
        CacheTransactions.create(() -> caches.values().stream().map(HearsayCache::getNativeCache));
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
        if (spec.contains("weakKeys"))
        {
            throw new IllegalArgumentException("Invalid cache specification " + spec + ": remove weakKeys.");
        }
        this.node = node;
        this.spec = CaffeineSpec.parse(spec);
        Caffeine.from(this.spec).build(); // Reports conflicting settings at startup instead of on first use.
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
    public Cache getCache(final String name)
    {
        return cache(name);
    }

    @Override
    public Collection<String> getCacheNames()
    {
        return Set.copyOf(caches.keySet());
    }

    /**
     * Returns a resolver that passes the kind of each operation to the caches. Without it, a cache cannot
     * distinguish a loaded value from an update, so every load invalidates the key on the other members.
     *
     * @return the resolver for <code>CachingConfigurer.cacheResolver()</code>.
     */
    public CacheResolver cacheResolver()
    {
        return context -> context.getOperation().getCacheNames().stream()
            .map(name -> cache(name).forInvocation(context.getOperation() instanceof CacheableOperation)).toList();
    }

    private HearsayCache cache(final String name)
    {
        return caches.computeIfAbsent(
            name, ignore -> new HearsayCache(name, NearCache.create(node, name, Caffeine.from(spec)), transactions));
    }
}
