package io.hearsay.internal.spring;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.LoadingCache;
import io.hearsay.Hearsay;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Provides the Caffeine caches that hold the entries. Spring's Caffeine manager creates them, so that an application's
 * settings and customizers have the same effect as without Hearsay. Not thread-safe.
 */
public final class NativeCaches
{
    /** The customizer interface of Spring Boot 3 and 4. */
    private static final List<String> CUSTOMIZERS = List.of(
        "org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer",
        "org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer");

    private final Manager manager = new Manager();
    private final Function<String, Caffeine<Object, Object>> overrides;

    /** Records which caches use the common loader, because Caffeine does not expose the loader of a cache. */
    private static final class Manager extends CaffeineCacheManager
    {
        private final Map<Object, CacheLoader<Object, Object>> loaders = new IdentityHashMap<>();
        private CacheLoader<Object, Object> commonLoader;

        @Override
        public void setCacheLoader(final CacheLoader<Object, Object> loader)
        {
            commonLoader = loader;
            super.setCacheLoader(loader);
        }

        @Override
        protected org.springframework.cache.Cache createCaffeineCache(final String name)
        {
            final org.springframework.cache.Cache cache = super.createCaffeineCache(name);
            loaders.put(cache, commonLoader);
            return cache;
        }
    }

    /**
     * Provides only the named caches, or any cache if there are no names.
     *
     * @param overrides returns the builder of a cache that has separate settings, or null.
     * @param loader loads the values that are missing, or is null.
     */
    public NativeCaches(
        final Caffeine<Object, Object> builder,
        final Function<String, Caffeine<Object, Object>> overrides,
        final CacheLoader<Object, Object> loader,
        final Collection<String> names)
    {
        this.overrides = overrides;
        manager.setCaffeine(builder);
        manager.setCacheLoader(loader);
        manager.setCacheNames(names.isEmpty() ? null : names);
    }

    /** Applies the beans of type <code>CacheManagerCustomizer&lt;CaffeineCacheManager&gt;</code>. */
    public void customize(final BeanFactory beans)
    {
        CUSTOMIZERS.stream().filter(name -> ClassUtils.isPresent(name, null))
            .map(name -> ClassUtils.resolveClassName(name, null)).forEach(type -> customize(beans, type));
    }

    private void customize(final BeanFactory beans, final Class<?> type)
    {
        final Method customize = ClassUtils.getMethod(type, "customize", CacheManager.class);
        beans.getBeanProvider(ResolvableType.forClassWithGenerics(type, CaffeineCacheManager.class)).orderedStream()
            .forEach(customizer -> ReflectionUtils.invokeMethod(customize, customizer, manager));
    }

    /** Returns the names of the caches that exist from the start. */
    public List<String> names()
    {
        return List.copyOf(manager.getCacheNames());
    }

    /** Connects a cache to a node. Returns null if the application permits no cache of that name. */
    public HearsayCache connect(final Hearsay node, final String name, final CacheTransactions transactions)
    {
        if (!(manager.getCache(name) instanceof CaffeineCache local))
        {
            return null;
        }

        final CacheLoader<Object, Object> loader = manager.loaders.get(local);
        final Caffeine<Object, Object> builder = overrides.apply(name);
        final Cache<Object, Object> entries =
            builder == null ? local.getNativeCache() : loader == null ? builder.build() : builder.build(loader);
        if (entries instanceof LoadingCache && loader == null)
        {
            throw new IllegalStateException("The cache " + name + " has a loader that Hearsay cannot protect from " +
                "concurrent invalidations. Define the loader as a CacheLoader bean, or use @Cacheable.");
        }
        return new HearsayCache(node, name, entries, loader, local.isAllowNullValues(), transactions);
    }
}
