package io.hearsay.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Policy;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs every test with the starter's cache manager, and with the Caffeine manager that it replaces. */
@Tag("ci")
@Timeout(120)
@ParameterizedClass
@ValueSource(classes = {HearsayCacheManager.class, CaffeineCacheManager.class})
class CaffeineParityTest
{
    private static final AtomicInteger LOADS = new AtomicInteger();
    private static ConfigurableApplicationContext application;
    private static CompletableFuture<String> response;

    @Parameter
    Class<?> type;

    private CacheManager manager;
    private Cache cache;
    private Service service;

    @BeforeParameterizedClassInvocation
    static void start(final Class<?> type)
    {
        application = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).properties(
            "spring.main.banner-mode=off", "logging.level.root=off", "hearsay.bind=127.0.0.1:0",
            "hearsay.insecure=true", "spring.cache.cache-names=values,others,warmed",
            "spring.cache.caffeine.spec=maximumSize=2000,expireAfterWrite=1h,recordStats")
            .properties(type == CaffeineCacheManager.class ? Map.of("spring.cache.type", "caffeine") : Map.of()).run();
    }

    @AfterParameterizedClassInvocation
    static void stop()
    {
        application.close();
    }

    @BeforeEach
    void reset()
    {
        manager = application.getBean(CacheManager.class);
        service = application.getBean(Service.class);
        cache = manager.getCache("values");
        cache.clear();
        LOADS.set(0);
        response = new CompletableFuture<>();
    }

    @Test
    void shouldApplyTheSettingsOfSpringBoot()
    {
        final Policy<?, ?> policy = ((com.github.benmanes.caffeine.cache.Cache<?, ?>)cache.getNativeCache()).policy();

        assertEquals(type, manager.getClass());
        assertEquals(Set.of("values", "others", "warmed", "custom"), Set.copyOf(manager.getCacheNames()));
        assertNull(manager.getCache("unknown"));
        assertEquals(2_000, policy.eviction().orElseThrow().getMaximum());
        assertEquals(Duration.ofHours(1), policy.expireAfterWrite().orElseThrow().getExpiresAfter());
    }

    @Test
    void shouldApplyACustomizer()
    {
        assertEquals(3, ((com.github.benmanes.caffeine.cache.Cache<?, ?>)manager.getCache("custom").getNativeCache())
            .policy().eviction().orElseThrow().getMaximum());
    }

    @Test
    void shouldKeepALoadWhileAnotherKeyOfAnUnknownClassChanges()
    {
        final Path loaded = Path.of("a");

        cache.get(loaded, () -> CompletableFuture.supplyAsync(() -> cache.evictIfPresent(Path.of("b"))).join());

        assertEquals(false, cache.get(loaded, Boolean.class));
    }

    @Test
    void shouldKeepEveryPut()
    {
        assertNull(cache.get("key"));
        cache.put("key", 1);
        cache.put("key", 2);
        assertEquals(2, cache.get("key", Integer.class));

        assertNull(cache.get(0));
        cache.clear();
        IntStream.range(0, 1_000).forEach(i -> cache.put(i, i));
        assertEquals(1_000, IntStream.range(0, 1_000).filter(i -> cache.get(i) != null).count());
    }

    @Test
    void shouldReportPreviousValues()
    {
        final Object key = new Object();
        assertNull(cache.putIfAbsent(key, null));
        assertNull(cache.putIfAbsent(key, "ignored").get());
        assertNull(cache.get(new Object()));
        assertTrue(cache.evictIfPresent(key));
        assertFalse(cache.evictIfPresent(key));
        assertFalse(cache.invalidate());
    }

    @Test
    void shouldShareAnAsynchronousLoad()
    {
        final List<CompletableFuture<String>> results = new ArrayList<>();
        for (int i = 0; i < 50; i++)
        {
            results.add(service.future("future"));
            results.add(service.mono("mono").toFuture());
        }

        response.complete("value");

        results.forEach(result -> assertEquals("value", result.join()));
        assertEquals("value", service.mono("mono").block());
        assertEquals(2, LOADS.get());
    }

    @Test
    void shouldCacheAFlux()
    {
        response.complete("value");
        assertEquals(List.of("value"), service.flux("key").collectList().block());
        assertEquals(List.of("value"), service.flux("key").collectList().block());
        assertEquals(1, LOADS.get());
    }

    @Test
    void shouldPropagateAndForgetAFailedLoad()
    {
        final IllegalStateException failure = new IllegalStateException("expected");
        final Callable<String> failing = () ->
        {
            throw failure;
        };
        assertSame(
            failure, assertThrows(Cache.ValueRetrievalException.class, () -> cache.get("key", failing)).getCause());
        if (application.getBeansOfType(HearsayCacheManager.class).isEmpty())
        {
            cache.evict("key"); // Caffeine's executor may remove the failed load after the caller has returned.
        }
        response.completeExceptionally(failure);
        assertSame(failure, assertThrows(IllegalStateException.class, () -> service.mono("key").block()));

        assertEquals("value", cache.get("key", () -> "value"));
    }

    @Test
    void shouldLoadOnceWithinATransaction()
    {
        new TransactionTemplate(application.getBean(CachingTest.Transactions.class)).executeWithoutResult(status ->
        {
            assertEquals(List.of(1, 1, 2, 2), List.of(
                service.load("a"), service.load("a"), service.loadSync("b"), service.loadSync("b")));
            service.store("c", 1);
            assertTrue(cache.evictIfPresent("c"));
            service.store("a", 7);
            assertEquals(7, service.load("a"));
        });

        assertEquals(List.of(7, 2), List.of(service.load("a"), service.loadSync("b")));
    }

    @Test
    void shouldShareSynchronizedLoadsAmongConcurrentTransactions()
    {
        final TransactionTemplate template =
            new TransactionTemplate(application.getBean(CachingTest.Transactions.class));
        final List<CompletableFuture<String>> results = new ArrayList<>();
        final Runnable load = () ->
        {
            assertEquals(1, service.loadSync("key"));
            results.add(service.future("future"));
        };

        template.executeWithoutResult(status ->
        {
            load.run();
            CompletableFuture.runAsync(() -> template.executeWithoutResult(other -> load.run())).join();
        });
        response.complete("value");

        assertEquals(List.of("value", "value"), results.stream().map(CompletableFuture::join).toList());
        assertEquals(2, LOADS.get());
    }

    @Test
    void shouldKeepThePutsOfATransactionThatReloadsTheCache()
    {
        final List<Object> keys = Stream.generate(Object::new).limit(100).toList();
        new TransactionTemplate(application.getBean(CachingTest.Transactions.class)).executeWithoutResult(status ->
        {
            cache.clear();
            keys.forEach(key -> cache.put(key, "value"));
            assertNull(manager.getCache("others").putIfAbsent("lock", "first"));
            assertEquals(
                "first", CompletableFuture.supplyAsync(() -> manager.getCache("others").putIfAbsent("lock", "second"))
                .join().get());
        });

        assertEquals(keys, keys.stream().filter(key -> cache.get(key) != null).toList());
        assertTrue(manager.getCache("others").evictIfPresent("lock"));
    }

    @Test
    void shouldKeepAPutThatFollowsAClearByTheSameMethodAndOneFromTheStartup()
    {
        service.replaceAll("key");

        assertEquals("key", cache.get("key", String.class));
        assertEquals("warm", manager.getCache("warmed").get("key", String.class));
    }

    @Test
    void shouldRegisterTheStandardMeters()
    {
        final MeterRegistry registry = application.getBean(MeterRegistry.class);
        final Cache others = manager.getCache("others");
        others.get("key", () -> "value");
        others.get("key");
        others.get("key");

        assertEquals(List.of(2.0, 1.0), Stream.of("hit", "miss").map(result -> registry.get("cache.gets")
            .tags("cache", "others", "name", "others", "cache.manager", "cacheManager", "result", result)
            .functionCounter().count()).toList());
        assertEquals(1, registry.get("cache.size").tag("cache", "others").gauge().value());
    }

    @Configuration
    @EnableAutoConfiguration
    @EnableCaching
    @Import({Service.class, CachingTest.Transactions.class})
    static class Application
    {
        @Bean
        InitializingBean warmer(final CacheManager manager)
        {
            return () -> manager.getCache("warmed").put("key", "warm");
        }

        @Bean
        CacheManagerCustomizer<CaffeineCacheManager> asynchronous()
        {
            return manager ->
            {
                manager.setAsyncCacheMode(true);
                manager.setCacheNames(List.of("values", "others", "warmed"));
                manager.registerCustomCache("custom", Caffeine.newBuilder().maximumSize(3).build());
            };
        }
    }

    @CacheConfig("values")
    static class Service
    {
        @Cacheable
        public int load(final String key)
        {
            return LOADS.incrementAndGet();
        }

        @Cacheable(sync = true)
        public int loadSync(final String key)
        {
            return LOADS.incrementAndGet();
        }

        @CachePut
        @CacheEvict(allEntries = true, beforeInvocation = true)
        public String replaceAll(final String key)
        {
            return key;
        }

        @CachePut(key = "#p0")
        public int store(final String key, final int value)
        {
            return value;
        }

        @Cacheable(sync = true)
        public CompletableFuture<String> future(final String key)
        {
            LOADS.incrementAndGet();
            return response;
        }

        @Cacheable(sync = true)
        public Mono<String> mono(final String key)
        {
            return Mono.fromFuture(() -> future(key));
        }

        @Cacheable
        public Flux<String> flux(final String key)
        {
            return mono(key).flux();
        }
    }
}
