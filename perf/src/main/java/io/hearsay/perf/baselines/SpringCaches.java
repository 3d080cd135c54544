package io.hearsay.perf.baselines;

import io.hearsay.Hearsay;
import io.hearsay.spring.HearsayAutoConfiguration;
import org.jspecify.annotations.NullMarked;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

import java.util.Map;
import java.util.Objects;

/** A Spring application with caching, which lasts as long as its process. */
@NullMarked
public final class SpringCaches
{
    /** The name of the cache of {@link Service}. */
    public static final String SERVICE_CACHE = "large";

    private final CacheManager manager;
    private final Service service;

    /** A bean with a cached method. */
    @EnableCaching
    public static class Service
    {
        /** Returns a new object, unless the cache has one for the key. */
        @Cacheable(SERVICE_CACHE)
        public Object find(final String key)
        {
            return new Object();
        }
    }

    @ImportAutoConfiguration(HearsayAutoConfiguration.class)
    static class Starter
    {
    }

    private SpringCaches(final AnnotationConfigApplicationContext context)
    {
        context.register(Service.class);
        context.refresh();
        manager = context.getBean(CacheManager.class);
        service = context.getBean(Service.class);
    }

    static SpringCaches ofHearsay(final Hearsay node, final String spec)
    {
        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.getEnvironment().getPropertySources()
            .addFirst(new MapPropertySource("benchmark", Map.of("hearsay.cache.spec", spec)));
        context.registerBean(Hearsay.class, () -> node);
        context.register(Starter.class);
        return new SpringCaches(context);
    }

    static SpringCaches ofCaffeine(final String spec)
    {
        final CaffeineCacheManager manager = new CaffeineCacheManager();
        manager.setCacheSpecification(spec);
        final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.registerBean(CacheManager.class, () -> manager);
        return new SpringCaches(context);
    }

    /** Returns a cache, which is created on first use. */
    public Cache cache(final String name)
    {
        return Objects.requireNonNull(manager.getCache(name));
    }

    /** Returns the proxy of the bean. */
    public Service service()
    {
        return service;
    }
}
