package io.hearsay.internal.hibernate;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;

import io.hearsay.Hearsay;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.cache.Invalidations;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.EmbeddedId;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.StatelessSession;
import org.hibernate.Version;
import org.hibernate.annotations.Cache;
import org.hibernate.annotations.CacheConcurrencyStrategy;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.NaturalId;
import org.hibernate.annotations.NaturalIdCache;
import org.hibernate.cfg.Configuration;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

/** Runs two session factories with their own nodes on one database. Commits wait, so no test needs to. */
@Timeout(120)
class SecondLevelCacheTest
{
    private static final AtomicInteger NODES = new AtomicInteger();
    private static final String URL = "jdbc:h2:mem:shop;DB_CLOSE_DELAY=-1";
    private static final List<SessionFactory> FACTORIES = new ArrayList<>();

    @TempDir
    static Path directory;

    private static SessionFactory a;
    private static SessionFactory b;

    @Entity(name = "Product")
    @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
    @NaturalIdCache
    static class Product
    {
        @Id
        long id;

        @NaturalId(mutable = true)
        String code;
        int price;

        @ElementCollection
        @Cache(usage = CacheConcurrencyStrategy.READ_WRITE)
        Set<String> tags = new HashSet<>();
    }

    @Embeddable
    record Slot(int shelf, String bin)
    {
    }

    @Entity(name = "Stock")
    @Cache(usage = CacheConcurrencyStrategy.NONSTRICT_READ_WRITE)
    static class Stock
    {
        @EmbeddedId
        Slot slot;
        int amount;
    }

    @Entity(name = "Country")
    @Immutable
    @Cache(usage = CacheConcurrencyStrategy.READ_ONLY)
    static class Country
    {
        @Id
        String code;
    }

    @BeforeAll
    static void startBoth()
    {
        a = start(Map.of("hibernate.hbm2ddl.auto", "create"));
        b = start(Map.of());
        FACTORIES.forEach(factory -> assertTrue(node(factory).awaitMembers(2, Duration.ofSeconds(30)) &&
            node(factory).awaitInitialSync(Duration.ofSeconds(30))));
    }

    @AfterAll
    static void closeAll()
    {
        FACTORIES.forEach(SessionFactory::close);
    }

    @Test
    void shouldLoadAnEntityOncePerMemberUntilItChanges()
    {
        create(1);
        FACTORIES.forEach(factory -> factory.getStatistics().clear());
        for (int i = 0; i < 10; i++)
        {
            assertEquals(200, price(a, 1) + price(b, 1));
        }
        assertEquals(1, a.getStatistics().getPrepareStatementCount());
        assertEquals(1, b.getStatistics().getPrepareStatementCount());

        change(1, product -> product.price = 90);

        assertEquals(180, price(a, 1) + price(b, 1));
    }

    @Test
    void shouldInvalidateCollectionsAndNaturalIds()
    {
        create(2);
        assertEquals(Set.of(), tags(2));
        assertEquals(2, byCode("code-2").id);
        b.getStatistics().clear();
        assertEquals(Set.of(), tags(2));
        assertEquals(2, byCode("code-2").id);
        assertEquals(0, b.getStatistics().getPrepareStatementCount());

        change(2, product ->
        {
            product.tags.add("new");
            product.code = "renamed";
        });

        assertEquals(Set.of("new"), tags(2));
        assertNull(byCode("code-2"));
    }

    @Test
    void shouldInvalidateOnlyTheChangedCompositeKey()
    {
        for (final String bin : List.of("x", "y"))
        {
            final Stock stock = new Stock();
            stock.slot = new Slot(1, bin);
            a.inTransaction(session -> session.persist(stock));
            b.inTransaction(session -> session.find(Stock.class, stock.slot));
        }

        a.inTransaction(session -> session.find(Stock.class, new Slot(1, "x")).amount = 5);

        assertFalse(b.getCache().containsEntity(Stock.class, new Slot(1, "x")));
        assertTrue(b.getCache().containsEntity(Stock.class, new Slot(1, "y")));
    }

    @Test
    void shouldInvalidateDeletionsAndBulkUpdates()
    {
        final Country country = new Country();
        country.code = "NO";
        a.inTransaction(session -> session.persist(country));
        b.inTransaction(session -> session.find(Country.class, "NO"));
        assertTrue(b.getCache().containsEntity(Country.class, "NO"));
        create(3);
        price(b, 3);

        a.inTransaction(session ->
        {
            session.remove(session.find(Country.class, "NO"));
            session.createMutationQuery("update Product set price = 7 where id = 3").executeUpdate();
        });

        assertNull(b.fromTransaction(session -> session.find(Country.class, "NO")));
        assertEquals(7, price(b, 3));
    }

    @Test
    void shouldKeepNeitherTheOldNorTheUncommittedStateOfARow()
    {
        create(4);
        try (Session writer = a.openSession())
        {
            writer.beginTransaction();
            writer.find(Product.class, 4L).price = 1;
            writer.flush();
            writer.clear();
            assertEquals(200, price(a, 4) + price(b, 4));
            assertEquals(1, writer.find(Product.class, 4L).price);
            assertEquals(100, price(a, 4));

            writer.getTransaction().commit();
        }

        assertEquals(2, price(a, 4) + price(b, 4));
    }

    @Test
    void shouldInvalidateAgainAfterEachTransactionOfAStatelessSession()
    {
        assumeFalse(Version.getVersionString().startsWith("6."), "Stateless writes bypass every cache in Hibernate 6");
        create(40);
        try (StatelessSession writer = a.openStatelessSession())
        {
            for (int price = 101; price <= 102; price++)
            {
                writer.beginTransaction();
                final Product product = writer.get(Product.class, 40L);
                product.price = price;
                writer.update(product);
                assertEquals(2 * (price - 1), price(a, 40) + price(b, 40));

                writer.getTransaction().commit();

                assertEquals(2 * price, price(a, 40) + price(b, 40));
            }
        }
    }

    @Test
    void shouldNotCacheALoadWhoseTransactionBeganBeforeAChange()
    {
        create(5);
        b.inTransaction(session ->
        {
            change(5, product -> product.price = 1);
            session.find(Product.class, 5L); // With snapshot isolation, this would be the old row.
        });

        assertFalse(b.getCache().containsEntity(Product.class, 5L));
    }

    @Tag("ci")
    @Test
    void shouldRejectTheQueryCacheAndReadWriteWithoutWaiting()
    {
        assertStartFails(Map.of("hibernate.cache.use_query_cache", "true"), "use_query_cache=false");
        assertStartFails(Map.of("hearsay.cache.await", "0s"), "hearsay.cache.await=1s");
    }

    @Test
    void shouldNameTheMissingBeanAndAnUnknownSetting()
    {
        assertStartFails(Map.of("hearsay.insecure", "false"), "found no Hearsay bean");
        assertStartFails(Map.of("hearsay.cache.sepc", "maximumSize=1"), "not a known cache setting");
    }

    @Test
    void shouldWaitOnceAfterTheCommitWhateverIsEvicted()
    {
        LongStream.range(100, 110).forEach(SecondLevelCacheTest::create);
        assertEquals(100, byCode("code-100").id);
        final Invalidations invalidations = Node.of(node(a)).invalidations();
        final long count = invalidations.awaitCount();

        a.inTransaction(session ->
        {
            LongStream.range(100, 110).forEach(id -> session.remove(session.find(Product.class, id)));
            session.flush();
            session.createNativeMutationQuery("delete from Stock where amount < 0").executeUpdate();
            a.getCache().evictAllRegions();
            assertEquals(count, invalidations.awaitCount());
        });
        assertEquals(count + 1, invalidations.awaitCount());
        assertNull(byCode("code-100"));

        a.inStatelessTransaction(
            session -> session.createMutationQuery("update Product set price = 0 where id < 0").executeUpdate());
        assertEquals(count + 2, invalidations.awaitCount());

        a.getCache().evictEntityData(Product.class, 100L);
        assertEquals(count + 3, invalidations.awaitCount());
    }

    private static void assertStartFails(final Map<String, String> properties, final String remedy)
    {
        Throwable cause = assertThrows(RuntimeException.class, () -> start(properties));
        while (cause.getCause() != null)
        {
            cause = cause.getCause();
        }
        assertTrue(cause.getMessage().contains(remedy), cause.toString());
    }

    private static SessionFactory start(final Map<String, String> properties)
    {
        final Configuration configuration = new Configuration()
            .addAnnotatedClass(Product.class).addAnnotatedClass(Stock.class).addAnnotatedClass(Country.class)
            .setProperty("hibernate.connection.url", URL)
            .setProperty("hibernate.generate_statistics", "true")
            .setProperty("hibernate.cache.region.factory_class", "hearsay")
            .setProperty("hearsay.cache.await", "30s")
            .setProperty("hearsay.bind", "127.0.0.1:0")
            .setProperty("hearsay.insecure", "true")
            .setProperty("hearsay.warmUp", "false")
            .setProperty("hearsay.directory", directory.resolve("node" + NODES.incrementAndGet()).toString())
            .setProperty("hearsay.discovery", FACTORIES.size() == 1 ? node(a).self().address() : "");
        properties.forEach(configuration::setProperty);
        FACTORIES.add(configuration.buildSessionFactory());
        return FACTORIES.get(FACTORIES.size() - 1);
    }

    private static Hearsay node(final SessionFactory factory)
    {
        return ((HearsayRegionFactory)((SessionFactoryImplementor)factory).getCache().getRegionFactory()).node();
    }

    private static void create(final long id)
    {
        final Product product = new Product();
        product.id = id;
        product.code = "code-" + id;
        product.price = 100;
        a.inTransaction(session -> session.persist(product));
    }

    private static void change(final long id, final Consumer<Product> change)
    {
        a.inTransaction(session -> change.accept(session.find(Product.class, id)));
    }

    private static int price(final SessionFactory factory, final long id)
    {
        return factory.fromTransaction(session -> session.find(Product.class, id).price);
    }

    private static Set<String> tags(final long id)
    {
        return b.fromTransaction(session -> Set.copyOf(session.find(Product.class, id).tags));
    }

    @SuppressWarnings({"deprecation", "removal"}) // The replacement does not exist in Hibernate 6.
    private static Product byCode(final String code)
    {
        return b.fromTransaction(session -> session.bySimpleNaturalId(Product.class).load(code));
    }
}
