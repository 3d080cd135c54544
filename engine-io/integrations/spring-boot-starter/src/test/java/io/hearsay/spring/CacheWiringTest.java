package io.hearsay.spring;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.Hearsay;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.spring.CacheWiring;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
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
@Timeout(120)
class CacheWiringTest
{
    private static ConfigurableApplicationContext start(final Class<?> source, final String... properties)
    {
        return new SpringApplicationBuilder(Shop.class, source).web(WebApplicationType.NONE).properties(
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
            assertEquals(List.of(), shop.getBean(CacheWiring.class).warnings());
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

    @Test
    void shouldWarnAboutLocalManagersAndUnusedSettings()
    {
        assertWarnings(start(CaffeineCacheManager.class, "hearsay.cache.await=1s"),
            "Hearsay does not invalidate .*", "Property hearsay.cache.await has no effect.*");
        assertWarnings(start(Proxied.class, "hearsay.cache.spec=maximumSize=1"), "Property hearsay.cache.spec has .*");
        assertWarnings(
            start(Shop.class, "hearsay.cache.specs.prices=maximumSize=1", "hearsay.cache.specs.prizes=maximumSize=1"),
            "Property hearsay.cache.specs.prizes has no effect.*prices.*");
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
    @Import({CachingTest.Prices.class, CachingTest.Transactions.class})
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
