package io.hearsay.spring.jpa;

import java.time.Duration;

import io.hearsay.Hearsay;
import jakarta.persistence.EntityManagerFactory;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs Spring Boot's JPA slice with the properties of a production deployment, as an application's own test would. */
@DataJpaTest(showSql = false)
@Timeout(60)
class RepositorySliceTest
{
    @Autowired
    private ProductRepository products;

    @Autowired
    private EntityManagerFactory factory;

    @Autowired
    private Hearsay node;

    @Test
    void shouldStartAStandaloneNodeForHibernate()
    {
        products.save(new Product(1, "lamp"));

        assertEquals("lamp", products.findById(1L).orElseThrow().name());
        assertTrue(node.self().address().startsWith("127.0.0.1:"), node.self()::address);
    }

    @Test
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void shouldCacheAnEntityUntilItIsUpdated()
    {
        assertTrue(node.awaitInitialSync(Duration.ofSeconds(30)));
        final Statistics statistics = factory.unwrap(SessionFactory.class).getStatistics();
        products.save(new Product(2, "desk"));
        products.findById(2L);
        statistics.clear();

        assertEquals("desk", products.findById(2L).orElseThrow().name());
        assertEquals(1, statistics.getSecondLevelCacheHitCount());
        assertEquals(0, statistics.getPrepareStatementCount());

        products.save(new Product(2, "standing desk"));

        assertEquals("standing desk", products.findById(2L).orElseThrow().name());
    }
}
