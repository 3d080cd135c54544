package io.hearsay.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.node.Node;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.reactive.AbstractReactiveTransactionManager;
import org.springframework.transaction.reactive.GenericReactiveTransaction;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs reactive transactions in one of two applications that share a cache. */
@Tag("ci")
@Timeout(120)
class ReactiveTransactionTest
{
    private static final String KEY = "book";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final List<ConfigurableApplicationContext> APPLICATIONS = new ArrayList<>();

    private final Prices prices = APPLICATIONS.get(0).getBean(Prices.class);
    private final Database database = APPLICATIONS.get(0).getBean(Database.class);
    private final Cache local = cache(0);
    private final Cache remote = cache(1);

    @BeforeAll
    static void start(@TempDir final Path directory)
    {
        for (int i = 0; i < 2; i++)
        {
            APPLICATIONS.add(new SpringApplicationBuilder(Shop.class).web(WebApplicationType.NONE).properties(
                "spring.main.banner-mode=off", "logging.level.root=off", "hearsay.bind=127.0.0.1:0",
                "hearsay.insecure=true", "hearsay.probeInterval=100ms", "hearsay.cache.await=30s",
                "hearsay.discovery=" + (i == 0 ? "" : GossipEngine.of(node(0)).localAddress()),
                "hearsay.directory=" + directory.resolve("node" + i)).run());
        }
        assertTrue(node(0).awaitMembers(2, TIMEOUT) && node(1).awaitInitialSync(TIMEOUT));
    }

    @AfterAll
    static void close()
    {
        APPLICATIONS.forEach(ConfigurableApplicationContext::close);
        APPLICATIONS.clear();
    }

    @BeforeEach
    void reset()
    {
        database.duringCommit = () -> {};
        Await.until(
            () ->
            {
                loadEverywhere("old");
                return local.get(KEY) != null && remote.get(KEY) != null;
            },
            "the caches to be usable");
        local.clear();
    }

    @ParameterizedTest
    @ValueSource(strings = {"evict", "early", "flux", "clear", "put", "annotated", "blocking", "direct", "directClear"})
    void shouldDiscardValueThatIsLoadedDuringCommit(final String kind)
    {
        final Mono<?> change = switch (kind)
        {
            case "evict" -> prices.evict(KEY);
            case "early" -> prices.evictEarly(KEY);
            case "flux" -> prices.evictWithFlux(KEY).then();
            case "clear" -> prices.clear();
            case "put" -> prices.put(KEY, "new");
            case "annotated" -> prices.evictInTransaction(KEY);
            case "blocking" -> Mono.fromRunnable(() -> prices.evictBlocking(KEY));
            case "direct" -> Mono.fromRunnable(() -> local.evict(KEY));
            default -> Mono.fromRunnable(local::clear);
        };
        database.duringCommit = () -> loadEverywhere("old");

        inTransaction(change).block();

        assertEquals(kind.equals("put") ? "new" : null, local.get(KEY, String.class));
        assertNull(remote.get(KEY));
    }

    @Test
    void shouldShareLoadedValueOnlyAfterCommit()
    {
        database.duringCommit = () -> assertNull(local.get(KEY));

        assertEquals("new", inTransaction(prices.find(KEY, () -> "new")).block());

        assertEquals("new", prices.find(KEY, () -> "not cached").block());
    }

    @Test
    void shouldShareNothingAfterRollback()
    {
        for (final Mono<String> step : List.of(prices.find(KEY, () -> "new"), prices.put(KEY, "new")))
        {
            assertThrows(ArithmeticException.class, inTransaction(step.then(failure()))::block);
            assertNull(local.get(KEY));
        }
    }

    @Test
    void shouldShareNothingThatNestedTransactionHasRolledBack()
    {
        final Mono<String> nested = TransactionalOperator
            .create(database, new DefaultTransactionDefinition(TransactionDefinition.PROPAGATION_NESTED))
            .transactional(prices.put(KEY, "undone").then(failure())).onErrorComplete();

        assertEquals("old", inTransaction(nested.then(prices.find(KEY, () -> "old"))).block());

        assertNull(local.get(KEY));
    }

    @Test
    void shouldNotShareValueFromSnapshotThatPrecedesInvalidation()
    {
        inTransaction(Mono.fromRunnable(() -> remote.evict(KEY)).then(Mono.defer(() -> prices.find(KEY, () -> "old"))))
            .block();

        assertNull(local.get(KEY));
    }

    @Test
    void shouldReadOwnWriteInsteadOfSharedValue()
    {
        loadEverywhere("old");
        final Mono<String> read = prices.find(KEY, () -> "new")
            .doOnNext(value -> assertEquals("old", local.get(KEY, String.class)));

        assertEquals("new", inTransaction(prices.put(KEY, "new").then(read)).block());
    }

    @Test
    void shouldRepeatEvictionAfterRetriedTransaction()
    {
        final AtomicInteger commits = new AtomicInteger();
        database.duringCommit = () ->
        {
            loadEverywhere("old");
            assertTrue(commits.incrementAndGet() > 1, "The first commit fails.");
        };

        inTransaction(prices.evict(KEY)).retry(1).block();

        assertEquals(2, commits.get());
        assertNull(remote.get(KEY));
    }

    @Test
    void shouldCallMethodOnceAndImmediatelyWithoutTransaction()
    {
        final AtomicInteger calls = new AtomicInteger();
        final Mono<Integer> result = prices.count(calls);
        assertEquals(1, calls.get());

        assertEquals(List.of(1, 1), result.repeat(1).collectList().block());
    }

    private <T> Mono<T> inTransaction(final Mono<T> body)
    {
        return TransactionalOperator.create(database).transactional(body);
    }

    private static Mono<String> failure()
    {
        return Mono.error(new ArithmeticException());
    }

    private void loadEverywhere(final String value)
    {
        Node.of(node(0)).invalidations().await(TIMEOUT);
        local.get(KEY, () -> value);
        remote.get(KEY, () -> value);
    }

    private static Hearsay node(final int index)
    {
        return APPLICATIONS.get(index).getBean(Hearsay.class);
    }

    private static Cache cache(final int index)
    {
        return APPLICATIONS.get(index).getBean(CacheManager.class).getCache("prices");
    }

    static class Prices
    {
        @Cacheable(cacheNames = "prices", key = "#p0")
        public Mono<String> find(final String id, final Supplier<String> row)
        {
            return Mono.fromSupplier(row);
        }

        @CachePut(cacheNames = "prices", key = "#p0")
        public Mono<String> put(final String id, final String price)
        {
            return Mono.just(price);
        }

        @CacheEvict("prices")
        public Mono<Void> evict(final String id)
        {
            return Mono.empty();
        }

        @CacheEvict(cacheNames = "prices", beforeInvocation = true)
        public Mono<Void> evictEarly(final String id)
        {
            return Mono.empty();
        }

        @CacheEvict("prices")
        public Flux<String> evictWithFlux(final String id)
        {
            return Flux.just("a", "b");
        }

        @Transactional
        @CacheEvict("prices")
        public Mono<Void> evictInTransaction(final String id)
        {
            return Mono.empty();
        }

        @CacheEvict("prices")
        public void evictBlocking(final String id)
        {
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public Mono<Void> clear()
        {
            return Mono.empty();
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public Mono<Integer> count(final AtomicInteger calls)
        {
            return Mono.just(calls.incrementAndGet());
        }
    }

    /** Commits on another thread, as an R2DBC driver does. */
    @SuppressWarnings("serial")
    static class Database extends AbstractReactiveTransactionManager
    {
        volatile Runnable duringCommit;

        @Override
        protected Object doGetTransaction(final TransactionSynchronizationManager manager)
        {
            return manager.isActualTransactionActive();
        }

        @Override
        protected boolean isExistingTransaction(final Object transaction)
        {
            return (Boolean)transaction;
        }

        @Override
        protected Mono<Void> doBegin(
            final TransactionSynchronizationManager manager, final Object tx, final TransactionDefinition definition)
        {
            return Mono.empty();
        }

        @Override
        protected Mono<Void> doCommit(
            final TransactionSynchronizationManager manager, final GenericReactiveTransaction status)
        {
            return Mono.<Void>fromRunnable(duringCommit).subscribeOn(Schedulers.boundedElastic());
        }

        @Override
        protected Mono<Void> doRollback(
            final TransactionSynchronizationManager manager, final GenericReactiveTransaction status)
        {
            return Mono.empty();
        }
    }

    @EnableCaching
    @EnableTransactionManagement
    @Import({Prices.class, Database.class})
    @ImportAutoConfiguration(HearsayAutoConfiguration.class)
    static class Shop
    {
    }
}
