package io.hearsay.spring;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.Hearsay;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.spring.CacheWiring;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs applications whose caches are configured differently from the guide. */
@Tag("ci")
@Timeout(120)
class CacheWiringTest
{
    private static final String NO_DISCOVERY = "Property hearsay.discovery is not set.*";

    private static ConfigurableApplicationContext start(final Class<?> source, final String... properties)
    {
        final Class<?> base = CachingConfigurer.class.isAssignableFrom(source) ? Caching.class : Shop.class;
        return new SpringApplicationBuilder(base, source).web(WebApplicationType.NONE).properties(
            "spring.main.banner-mode=off", "logging.level.root=off", "hearsay.bind=127.0.0.1:0",
            "hearsay.insecure=true", "hearsay.probeInterval=20ms").properties(properties).run();
    }

    private static void transaction(final ConfigurableApplicationContext shop, final Runnable body)
    {
        assertTrue(shop.getBean(Hearsay.class).awaitInitialSync(Duration.ofSeconds(30)));
        new TransactionTemplate(shop.getBean(CachingTest.Transactions.class))
            .executeWithoutResult(status -> body.run());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCacheThroughAManagerThatIsNotABean(final boolean isLazy)
    {
        try (ConfigurableApplicationContext shop = start(Proxied.class, "spring.main.lazy-initialization=" + isLazy))
        {
            final AtomicInteger loads = new AtomicInteger();
            final CachingTest.Prices prices = shop.getBean(CachingTest.Prices.class);
            shop.getBean(CacheManager.class).getCache("named"); // A cache accepts no snapshot older than itself.
            for (int i = 0; i < 10; i++)
            {
                transaction(shop, () -> prices.fromNamedManager(loads::incrementAndGet));
            }

            assertEquals(1, loads.get());
            assertLinesMatch(List.of(NO_DISCOVERY), shop.getBean(CacheWiring.class).warnings());
        }
    }

    @Test
    void shouldWaitOnceForAllCachesOfATransaction()
    {
        try (ConfigurableApplicationContext shop = start(Proxied.class, "hearsay.cache.await=30s"))
        {
            final Node node = Node.of(shop.getBean(Hearsay.class));
            transaction(shop, () ->
            {
                shop.getBean(CachingTest.Prices.class).clear();
                new HearsayCacheManager(node, "maximumSize=5").getCache("other").evict(1);
                assertEquals(0, node.invalidations().awaitCount());
            });
            assertEquals(1, node.invalidations().awaitCount());

            transaction(shop, () -> TransactionSynchronizationManager.registerSynchronization(
                new TransactionSynchronization()
                {
                    @Override
                    public void afterCompletion(final int status)
                    {
                        List.of(1, 2, 3).forEach(shop.getBean(CacheManager.class).getCache("late")::evict);
                    }
                }));
            assertEquals(2, node.invalidations().awaitCount());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hearsay.cache.sepc=maximumSize=1, not a known cache setting",
        "hearsay.cache.spec.prices=maximumSize=1, not a known cache setting",
        "hearsay.journal.sync=none, Did you mean hearsay.journalSync?",
        "spring.cache.redis.time-to-live=1s, spring.cache.type=redis"})
    void shouldRejectAPropertyWithoutEffect(final String property, final String remedy)
    {
        final Throwable cause = NestedExceptionUtils.getMostSpecificCause(
            assertThrows(RuntimeException.class, () -> start(Shop.class, property).close()));

        assertTrue(cause.getMessage().contains(remedy), cause::toString);
    }

    @ParameterizedTest
    @ValueSource(classes = {CaffeineCacheManager.class, LocalManager.class, LocalResolver.class})
    void shouldWarnAboutALocalManagerAndRejectCacheSettings(final Class<?> source)
    {
        assertWarnings(start(source), "Hearsay does not invalidate .*");

        final Throwable failure =
            assertThrows(IllegalStateException.class, () -> start(source, "hearsay.cache.await=1s").close());
        assertTrue(failure.getMessage().contains("create a HearsayCacheManager"), failure::toString);
    }

    @Test
    void shouldAcceptCacheSettingsIfAnAnnotationNamesTheStartersManager()
    {
        assertWarnings(start(Mixed.class, "hearsay.cache.await=1s"), "Hearsay does not invalidate .*", NO_DISCOVERY);
    }

    @Test
    void shouldWarnAboutUnusedSettings()
    {
        assertWarnings(
            start(Proxied.class, "hearsay.cache.spec=maximumSize=1"),
            NO_DISCOVERY, "Property hearsay.cache.spec has .*");
        assertWarnings(
            start(Shop.class, "hearsay.cache.specs.prices=maximumSize=1", "hearsay.cache.specs.prizes=maximumSize=1"),
            NO_DISCOVERY, "Property hearsay.cache.specs.prizes has no effect.*prices.*");
    }

    private static void assertWarnings(final ConfigurableApplicationContext shop, final String... patterns)
    {
        try (shop)
        {
            assertLinesMatch(List.of(patterns), shop.getBean(CacheWiring.class).warnings());
        }
    }

    @EnableCaching
    @ImportAutoConfiguration(HearsayAutoConfiguration.class)
    static class Caching
    {
    }

    static class LocalManager implements CachingConfigurer
    {
        @Override
        public CacheManager cacheManager()
        {
            return new CaffeineCacheManager();
        }
    }

    static class LocalResolver implements CachingConfigurer
    {
        @Override
        public CacheResolver cacheResolver()
        {
            return new SimpleCacheResolver(new CaffeineCacheManager());
        }
    }

    @Import(CachingTest.Prices.class)
    static class Mixed extends LocalManager
    {
    }

    @Import({Caching.class, CachingTest.Prices.class, CachingTest.Transactions.class})
    static class Shop
    {
    }

    static class Proxied
    {
        @Bean
        CacheManager cacheManager(final Hearsay node)
        {
            return new TransactionAwareCacheManagerProxy(new HearsayCacheManager(node, "maximumSize=100"));
        }
    }
}
