package io.hearsay.spring;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.cache.KeyFunction;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.keys.KeyTable;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.node.Node;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.AutoConfigurationImportSelector;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCache;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.AnnotationAttributes;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.data.domain.Limit;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.ScrollPosition;
import org.springframework.data.domain.Sort;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.TransactionStatus;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/** Runs two applications whose caches are backed by the same data source. */
@Tag("ci")
@Timeout(120)
class CachingTest
{
    private static final Map<Object, String> DATABASE = new ConcurrentHashMap<>();
    private static final BlockingQueue<Throwable> ERRORS = new LinkedBlockingQueue<>();

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

    enum Size
    {
        LARGE
    }

    record Product(long id, Size size)
    {
    }

    @AfterEach
    void close()
    {
        applications.forEach(ConfigurableApplicationContext::close);
        DATABASE.clear();
        ERRORS.clear();
    }

    private ConfigurableApplicationContext start(final String... properties)
    {
        final String seed = applications.isEmpty() ? "" : GossipEngine.of(node(0)).localAddress();
        final ConfigurableApplicationContext application = new SpringApplicationBuilder(Shop.class)
            .web(WebApplicationType.NONE).properties(
                "spring.main.banner-mode=off", "logging.level.root=off", "hearsay.bind=127.0.0.1:0",
                "hearsay.insecure=true", "hearsay.discovery=" + seed,
            "hearsay.probeInterval=100ms", // The first node waits for two intervals before it founds a cluster.
                "hearsay.directory=" + directory.resolve("node" + applications.size()))
            .properties(properties).run();
        applications.add(application);
        return application;
    }

    private Hearsay node(final int index)
    {
        return applications.get(index).getBean(Hearsay.class);
    }

    private Prices startPrices(final String... properties)
    {
        final Prices prices = start(properties).getBean(Prices.class);
        IntStream.range(0, applications.size())
            .forEach(i -> assertTrue(node(i).awaitMembers(applications.size(), Duration.ofSeconds(30))));
        return prices;
    }

    private void transaction(final Consumer<TransactionStatus> body)
    {
        new TransactionTemplate(applications.get(0).getBean(Transactions.class)).executeWithoutResult(body);
    }

    /** Waits until the other application has applied the first one's invalidations. */
    private void drain()
    {
        assertTrue(Node.of(node(0)).invalidations().await(Duration.ofSeconds(30)));
    }

    @Test
    void shouldInvalidateOtherMembersOnPutAndEvictButNotOnLoad()
    {
        final Prices a = startPrices();
        final Prices b = startPrices("spring.main.lazy-initialization=true");
        DATABASE.put(1L, "1");
        assertEquals("1", b.price(1, Size.LARGE, () -> {}));
        assertEquals("1", a.price(1, Size.LARGE, () -> {}));
        drain();
        DATABASE.put(1L, "changed without the cache");
        assertEquals("1", b.price(1, Size.LARGE, () -> {}));

        a.update(1, Size.LARGE, "2");
        drain();
        assertEquals("2", b.price(1, Size.LARGE, () -> {}));
        assertEquals("2", a.price(1, Size.LARGE, () -> fail("The written value should be cached.")));

        DATABASE.put(1L, "3");
        a.evict(1, Size.LARGE);
        drain();
        assertEquals("3", b.price(1, Size.LARGE, () -> {}));
    }

    @Test
    void shouldLoadOncePerMemberWhicheverResolverSuppliesTheCache()
    {
        final List<Prices> instances = List.of(startPrices(), startPrices());
        final AtomicInteger loads = new AtomicInteger();
        for (int i = 0; i < 10; i++)
        {
            instances.get(i % 2).price(1, Size.LARGE, loads::incrementAndGet);
            instances.get(i % 2).fromNamedManager(loads::incrementAndGet);
            drain();
        }

        assertEquals(4, loads.get());
    }

    @Test
    void shouldTreatEveryDirectPutAsAWrite()
    {
        startPrices("hearsay.cache.await=30s");
        startPrices("hearsay.cache.await=30s");
        final Cache a = applications.get(0).getBean(CacheManager.class).getCache("manual");
        final Cache b = applications.get(1).getBean(CacheManager.class).getCache("manual");
        for (final Consumer<Runnable> scope :
            List.<Consumer<Runnable>>of(Runnable::run, body -> transaction(status -> body.run())))
        {
            b.get(1, () -> "same");
            scope.accept(() -> a.put(1, "same"));
            assertEquals("same", a.get(1, String.class));
            assertNull(b.get(1));

            a.put(1, "new");
            b.put(1, "same"); // This load has raced with the last write.
            assertNull(a.get(1, () -> null));
            assertNull(b.get(1, () -> null));
        }
    }

    @Test
    void shouldDistinguishSpringsKeysAndThoseWithAKeyFunction()
    {
        startPrices("hearsay.cache.await=30s");
        startPrices();
        final Cache a = applications.get(0).getBean(CacheManager.class).getCache("manual");
        final Cache b = applications.get(1).getBean(CacheManager.class).getCache("manual");
        final List<Object> keys = List.of(
            SimpleKey.EMPTY, PageRequest.of(0, 5), PageRequest.of(1, 5), PageRequest.of(1, 5, Sort.by("id")),
            Sort.by("id"), Sort.by("id").descending(), Pageable.unpaged(), Limit.of(1), Limit.of(2),
            new SimpleKey("a", Limit.unlimited()), ClassUtils.getMethod(Prices.class, "clear"),
            ScrollPosition.offset(), ScrollPosition.offset(0), ScrollPosition.offset(1), ScrollPosition.keyset(),
            ScrollPosition.forward(Map.of("id", 1)), ScrollPosition.forward(Map.of("id", 2)),
            ScrollPosition.backward(Map.of("id", 1)),
            new SimpleKey(1, Path.of("a")), new SimpleKey(1, Path.of("b")));
        a.clear();
        for (final Object key : keys)
        {
            keys.forEach(each -> b.get(each, () -> "value"));
            a.evict(key);
            assertEquals(List.of(key), keys.stream().filter(each -> b.get(each) == null).toList());
        }
        assertFalse(ERRORS.toString().contains("KeyFunction"), ERRORS::toString);
    }

    @Test
    void shouldCloseCachesWithTheirContext()
    {
        final ConfigurableApplicationContext application = start();
        final CaffeineCache cache = (CaffeineCache)application.getBean(CacheManager.class).getCache("c");
        cache.get(1, () -> "value");
        assertEquals(1, cache.getNativeCache().estimatedSize());

        application.close();

        assertEquals(0, cache.getNativeCache().estimatedSize());
    }

    @Test
    void shouldServeTheCountsOfACacheWithTheNodesMetrics() throws IOException
    {
        final Cache cache = start().getBean(CacheManager.class).getCache("c");
        IntStream.range(0, 3).forEach(i -> cache.get(1, () -> "value"));
        cache.clear();

        final String metrics = new StatusPage(
            GossipEngine.of(node(0)).directory(), Host.REAL, Node.of(node(0)).ownerView()).metrics();

        assertTrue(metrics.contains("hearsay_cache_reads_total{cache=\"c\",result=\"hit\"} 2"), metrics);
        assertTrue(metrics.contains("hearsay_cache_clears_total{cache=\"c\",cause=\"invalidation\"} 1"), metrics);
    }

    @Test
    void shouldDropAnOutdatedDirectPutAfterASecondMissOrFromAnotherThread()
    {
        startPrices("hearsay.cache.await=30s");
        startPrices();
        final Cache writer = applications.get(0).getBean(CacheManager.class).getCache("manual");
        final Cache reader = applications.get(1).getBean(CacheManager.class).getCache("manual");
        assertNull(reader.get(1));
        assertNull(reader.get(2));
        writer.clear();
        assertNull(reader.get(1));
        reader.put(1, "old");
        CompletableFuture.runAsync(() -> reader.put(2, "old")).join();

        assertNull(reader.get(1));
        assertNull(reader.get(2));
        reader.put(1, "new");
        assertEquals("new", reader.get(1, String.class));
    }

    @Test
    void shouldDropAnOutdatedDirectPutAfterManyOtherMisses()
    {
        startPrices("hearsay.cache.await=30s");
        startPrices();
        final Cache writer = applications.get(0).getBean(CacheManager.class).getCache("manual");
        final Cache reader = applications.get(1).getBean(CacheManager.class).getCache("manual");
        assertNull(reader.get("slow"));
        for (int key = 0; key < 20_000; key++)
        {
            reader.get(key);
        }

        writer.evict("slow");
        reader.put("slow", "old");

        assertNull(reader.get("slow"));
    }

    @Test
    void shouldDropADirectPutThatRacedWithAnotherThreadInACluster()
    {
        final Cache cache = start().getBean(CacheManager.class).getCache("manual");
        final List<Runnable> changes = List.of(() -> cache.evict(1), cache::clear, () -> cache.put(1, "new"));
        assertNull(cache.get(0));
        CompletableFuture.runAsync(cache::clear).join();
        cache.put(0, "as in Caffeine");
        assertNotNull(cache.get(0));

        startPrices();
        drain();
        for (final Runnable change : changes)
        {
            assertNull(cache.get(1));
            CompletableFuture.runAsync(change).join();
            cache.put(1, "old");
            assertNull(cache.get(1));

            change.run();
            cache.put(1, "own");
            assertEquals("own", cache.get(1, String.class));
            cache.evict(1);
        }
    }

    @Test
    void shouldWarnOnlyAboutDirectPutsThatFollowAMiss() throws InterruptedException
    {
        startPrices("hearsay.cache.await=30s");
        startPrices("hearsay.cache.await=30s");
        for (final String name : List.of("updated", "loaded"))
        {
            for (int i = 0; i < 20; i++)
            {
                final Cache cache = applications.get(i % 2).getBean(CacheManager.class).getCache(name);
                cache.get(name.equals("updated") ? "another key" : "key");
                cache.put("key", i);
            }
        }

        String error = "";
        while (!error.contains("keep evicting each other"))
        {
            error = ERRORS.take().getMessage();
        }
        assertTrue(error.contains("get(key, loader)") && error.contains("loaded"), error);
    }

    @Test
    void shouldDisconnectTheCachesThatAResetRemoves()
    {
        final HearsayCacheManager manager = start().getBean(HearsayCacheManager.class);
        final List<String> names = new ArrayList<>();
        manager.getCache("removed");

        manager.resetCaches();

        manager.getCache("added");
        manager.observe((name, cache) -> names.add(name));
        assertEquals(List.of("added"), names);
    }

    @Test
    void shouldOfferTheTypesOfCaffeinesManager()
    {
        final ConfigurableApplicationContext shop = start("spring.cache.cache-names=fixed");
        final CaffeineCacheManager manager = shop.getBean(CaffeineCacheManager.class);
        manager.setCacheSpecification("maximumSize=5");
        final CaffeineCache cache = (CaffeineCache)manager.getCache("fixed");
        cache.put(1, "one");

        assertEquals(5, cache.getNativeCache().policy().eviction().orElseThrow().getMaximum());
        assertEquals(1, shop.getBean(MeterRegistry.class).get("cache.puts").functionCounter().count());
    }

    @Test
    void shouldNeverReturnAnOldValueAfterAChangeThatWaits()
    {
        final Prices a = startPrices("hearsay.cache.await=30s");
        final Prices b = startPrices();
        for (int i = 0; i < 300; i++)
        {
            final String price = Integer.toString(i);
            if (i % 2 == 0)
            {
                transaction(status -> a.update(1, Size.LARGE, price));
            }
            else
            {
                DATABASE.put(1L, price);
                a.evict(1, Size.LARGE);
            }
            assertEquals(price, b.price(1, Size.LARGE, () -> {}));
        }
    }

    @Test
    void shouldConfigureAndMeasureACacheThatIsCreatedLater()
    {
        final ConfigurableApplicationContext shop = start("hearsay.cache.specs.smallCache=maximumSize=5");
        final Cache cache = shop.getBean(CacheManager.class).getCache("smallCache");
        cache.clear();

        assertEquals(5, ((com.github.benmanes.caffeine.cache.Cache<?, ?>)cache.getNativeCache())
            .policy().eviction().orElseThrow().getMaximum());
        assertEquals(1, shop.getBean(MeterRegistry.class).get("cache.clears")
            .tags("cache", "smallCache", "cause", "invalidation").functionCounter().count());
    }

    @Test
    void shouldNotStoreALoadThatRacedWithAnEviction()
    {
        final Prices a = startPrices();
        final Prices b = startPrices();
        DATABASE.put(1L, "old");

        assertEquals("old", b.price(1, Size.LARGE, () ->
        {
            a.update(1, Size.LARGE, "new");
            drain();
        }));

        assertEquals("new", b.price(1, Size.LARGE, () -> {}));
    }

    @Test
    void shouldCacheNullsAndFuturesUnderRecordKeys()
    {
        final Prices a = startPrices();
        final Prices b = startPrices();
        final Product product = new Product(1, Size.LARGE);
        assertNull(b.name(product));
        assertNull(b.nameAsync(product).join());
        DATABASE.put(product, "hat");
        assertNull(b.name(product));
        assertNull(b.nameAsync(product).join());

        a.clear();
        drain();

        assertEquals("hat", b.name(product));
        assertEquals("hat", b.nameAsync(product).join());
    }

    @Test
    void shouldInvalidateAgainWhenATransactionCompletes()
    {
        final Prices a = startPrices();
        final Prices b = startPrices();
        DATABASE.put(1L, "old");

        transaction(status ->
        {
            a.evict(1, Size.LARGE);
            drain();
            CompletableFuture.runAsync(() -> b.price(1, Size.LARGE, () -> {})).join();
            DATABASE.put(1L, "committed");
        });
        drain();

        assertEquals("committed", b.price(1, Size.LARGE, () -> {}));
    }

    @Test
    void shouldCacheALoadOnlyIfItsTransactionCommits()
    {
        final Prices prices = startPrices("spring.main.lazy-initialization=true");
        final Product product = new Product(1, Size.LARGE);
        for (final String value : List.of("rolled back", "committed"))
        {
            prices.clear();
            prices.evict(1, Size.LARGE);
            transaction(status ->
            {
                DATABASE.putAll(Map.of(1L, value, product, value));
                assertEquals(value + value, prices.price(1, Size.LARGE, () -> {}) + prices.name(product));
                if (value.equals("rolled back"))
                {
                    status.setRollbackOnly();
                }
            });

            DATABASE.putAll(Map.of(1L, "reloaded", product, "reloaded"));
            final String expected = value.equals("committed") ? value : "reloaded";
            assertEquals(expected + expected, prices.price(1, Size.LARGE, () -> {}) + prices.name(product));
        }
    }

    @Test
    void shouldDiscardASharedLoadAtARollback()
    {
        final Prices prices = startPrices();
        final Product product = new Product(1, Size.LARGE);
        prices.clear();

        transaction(status ->
        {
            DATABASE.put(product, "rolled back");
            prices.name(product);
            DATABASE.put(product, "committed");
            assertEquals("rolled back", CompletableFuture.supplyAsync(() -> prices.name(product)).join());
            status.setRollbackOnly();
        });

        assertEquals("committed", prices.name(product));
    }

    @Test
    void shouldNotCacheALoadFromASnapshotThatPrecedesAnInvalidation()
    {
        final Prices prices = startPrices();
        prices.update(2, Size.LARGE, "creates the cache");
        DATABASE.put(1L, "snapshot");

        transaction(status ->
        {
            CompletableFuture.runAsync(() -> prices.evict(1, Size.LARGE)).join();
            assertEquals("snapshot", prices.price(1, Size.LARGE, () -> {}));
        });

        DATABASE.put(1L, "current");
        assertEquals("current", prices.price(1, Size.LARGE, () -> {}));
    }

    @Test
    void shouldNotExposeAnUncommittedPut()
    {
        final Prices prices = startPrices();

        transaction(status ->
        {
            prices.update(1, Size.LARGE, "uncommitted");
            DATABASE.put(1L, "committed");
            assertEquals(
                "committed", CompletableFuture.supplyAsync(() -> prices.price(1, Size.LARGE, () -> {})).join());
        });
    }

    @Test
    void shouldNotStoreADirectPutThatRacedWithAnotherMember()
    {
        startPrices();
        startPrices();
        final Cache cache = applications.get(1).getBean(CacheManager.class).getCache("manual");
        assertNull(cache.get("key"));
        assertNull(cache.get("another key"));

        applications.get(0).getBean(CacheManager.class).getCache("manual").evict("key");
        drain();
        assertNull(cache.putIfAbsent("key", "old"));

        assertNull(cache.get("key"));
        assertNull(cache.putIfAbsent("key", "new"));
        assertEquals("new", cache.putIfAbsent("key", "ignored").get());
    }

    @Test
    void shouldKeepTheValuesOfOtherMembersOnPutIfAbsent()
    {
        startPrices();
        startPrices();
        final Cache cache = applications.get(1).getBean(CacheManager.class).getCache("manual");
        cache.putIfAbsent("key", "value");

        applications.get(0).getBean(CacheManager.class).getCache("manual").putIfAbsent("key", "value");
        drain();

        assertEquals("value", cache.get("key", String.class));
    }

    @Test
    void shouldSendTheEvictionsOfBeansThatAreBeingDestroyed()
    {
        final Prices a = startPrices();
        final Prices b = startPrices();
        DATABASE.put(1L, "old");
        b.price(1, Size.LARGE, () -> {});
        DATABASE.put(1L, "new");
        applications.get(0).getBean(Catalog.class).onDestroy = () -> a.evict(1, Size.LARGE);

        applications.get(0).close();

        Await.until(() -> b.price(1, Size.LARGE, () -> {}).equals("new"), "the eviction");
    }

    @Test
    void shouldCallALazyListenerOfAConfiguredTopicOnItsExecutor() throws InterruptedException
    {
        final ConfigurableApplicationContext shop = start("spring.main.lazy-initialization=true", "shop.topic=new");

        node(0).topic("new", Codec.json(Product.class)).publish(new Product(7, Size.LARGE));

        assertEquals(new Product(7, Size.LARGE), shop.getBean(Catalog.class).products.take());
    }

    @Test
    void shouldAcceptAPassphrase() throws IOException
    {
        start("hearsay.insecure=false", "hearsay.passphrase=a long secret of many words");

        assertEquals("AES-256-OCB", KeyTable.read(GossipEngine.of(node(0)).directory()).get(0).algorithm().label());
    }

    @Test
    void shouldCreateNoBeansWhenDisabled()
    {
        final String hibernate = "spring.jpa.properties.hibernate.cache.";
        final ConfigurableApplicationContext shop =
            start("hearsay.enabled=false", hibernate + "region.factory_class=hearsay");

        assertEquals(Map.of(), shop.getBeansOfType(Hearsay.class));
        assertEquals("false", shop.getEnvironment().getProperty(hibernate + "use_second_level_cache"));
        assertEquals(NoOpCacheManager.class, shop.getBean(CacheManager.class).getClass());
    }

    /**
     * Selects the auto-configurations that affect caches and their metrics, so that the applications do not each start
     * a database and the actuator. It matches simple names, because Spring Boot 3 and 4 use different packages.
     */
    static class CacheAutoConfigurations extends AutoConfigurationImportSelector
    {
        private static final Pattern NAMES = Pattern.compile(
            ".*\\.(Hearsay\\w*|Aop|Transaction|Cache|CacheMetrics|Metrics|\\w+MetricsExport|CompositeMeterRegistry)" +
            "AutoConfiguration");

        protected List<String> getCandidateConfigurations(
            final AnnotationMetadata metadata, final AnnotationAttributes attributes)
        {
            return super.getCandidateConfigurations(metadata, attributes).stream()
                .filter(NAMES.asMatchPredicate()).toList();
        }

        protected AnnotationAttributes getAttributes(final AnnotationMetadata metadata)
        {
            return new AnnotationAttributes(Map.of("exclude", new String[0], "excludeName", new String[0]));
        }
    }

    @Configuration
    @EnableCaching
    @Import({CacheAutoConfigurations.class, Prices.class, Catalog.class, Transactions.class})
    static class Shop implements CachingConfigurer
    {
        @Bean
        HearsayBuilder builder()
        {
            return Hearsay.builder().errorHandler(ERRORS::add);
        }

        @Bean
        KeyFunction<Path> pathKeys()
        {
            return new KeyFunction<>(Path.class, Path::toString);
        }

        @Bean
        Executor worker()
        {
            return task -> new Thread(task, "worker").start();
        }
    }

    /** Runs Spring's transaction lifecycle without a database. */
    @SuppressWarnings("serial")
    static class Transactions extends AbstractPlatformTransactionManager
    {
        @Override
        protected Object doGetTransaction()
        {
            return new Object();
        }

        @Override
        protected void doBegin(final Object transaction, final TransactionDefinition definition)
        {
        }

        @Override
        protected void doCommit(final DefaultTransactionStatus status)
        {
        }

        @Override
        protected void doRollback(final DefaultTransactionStatus status)
        {
        }
    }

    static class Catalog implements DisposableBean
    {
        private final BlockingQueue<Product> products = new LinkedBlockingQueue<>();
        private Runnable onDestroy = () -> {};

        @Override
        public void destroy()
        {
            onDestroy.run();
        }

        @HearsayListener(value = "${shop.topic:products}", executor = "worker")
        void onProduct(final Product product)
        {
            assertEquals("worker", Thread.currentThread().getName());
            products.add(product);
        }
    }

    static class Prices
    {
        @Cacheable(cacheNames = "prices", key = "new org.springframework.cache.interceptor.SimpleKey(#id, #size)")
        public String price(final long id, final Size size, final Runnable afterRead)
        {
            final String price = DATABASE.get(id);
            afterRead.run();
            return price;
        }

        @CachePut(cacheNames = "prices", key = "new org.springframework.cache.interceptor.SimpleKey(#id, #size)")
        public String update(final long id, final Size size, final String price)
        {
            DATABASE.put(id, price);
            return price;
        }

        @Cacheable(cacheNames = "named", cacheManager = "cacheManager", key = "'key'")
        public String fromNamedManager(final Runnable load)
        {
            load.run();
            return "value";
        }

        @CacheEvict("prices")
        public void evict(final long id, final Size size)
        {
        }

        @Cacheable(cacheNames = "names", sync = true)
        public String name(final Product product)
        {
            return DATABASE.get(product);
        }

        @Cacheable("futures")
        public CompletableFuture<String> nameAsync(final Product product)
        {
            return CompletableFuture.completedFuture(DATABASE.get(product));
        }

        @CacheEvict(cacheNames = {"names", "futures"}, allEntries = true)
        public void clear()
        {
        }
    }
}
