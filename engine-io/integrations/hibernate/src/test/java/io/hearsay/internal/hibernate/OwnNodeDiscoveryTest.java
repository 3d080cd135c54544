package io.hearsay.internal.hibernate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;

import org.h2.jdbcx.JdbcDataSource;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(120)
class OwnNodeDiscoveryTest
{
    @Test
    void shouldRegisterThroughHibernatesDataSource() throws IOException, SQLException
    {
        final String guide = Files.readString(Path.of("../../docs/operations/DISCOVERY.md"));
        final JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:own-node");
        final Configuration configuration = new Configuration();
        configuration.getProperties().putAll(Map.of(
            "jakarta.persistence.nonJtaDataSource", database, "hibernate.cache.region.factory_class", "hearsay",
            "hearsay.discovery", "jdbc", "hearsay.bind", "127.0.0.1:0", "hearsay.insecure", "true",
            "hearsay.probeInterval", "20ms"));

        try (Connection connection = database.getConnection(); Statement sql = connection.createStatement())
        {
            sql.execute(guide.split("```sql")[1].split("`")[0]);
            try (SessionFactory factory = configuration.buildSessionFactory())
            {
                final HearsayRegionFactory regions =
                    (HearsayRegionFactory)factory.unwrap(SessionFactoryImplementor.class).getCache().getRegionFactory();
                assertTrue(regions.node().awaitInitialSync(Duration.ofSeconds(30)));
                assertTrue(sql.executeQuery("SELECT address FROM hearsay_discovery").next());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "hearsay.cluster, '\"shop\"', hearsay.cluster", "hearsay.journal, ~/journal, hearsay.journal",
        "\u00ef\u00bb\u00bfhearsay.cluster, shop, Did you mean hearsay.cluster",
        "hearsay.cache.await, 5, hearsay.cache.await"})
    void shouldNameAmbiguousSetting(final String key, final String value, final String expected)
    {
        final Configuration configuration = new Configuration();
        configuration.getProperties().putAll(Map.of(
            "hibernate.connection.url", "jdbc:h2:mem:", "hibernate.cache.region.factory_class", "hearsay",
            "hearsay.bind", "127.0.0.1:0", "hearsay.insecure", "true", key, value));

        Throwable failure = assertThrows(RuntimeException.class, () ->
        {
            try (SessionFactory factory = configuration.buildSessionFactory())
            {
                factory.openSession().close(); // Hibernate reports a failed start at the cache's first use.
            }
        });
        final StringBuilder messages = new StringBuilder();
        for (; failure != null; failure = failure.getCause())
        {
            messages.append(failure.getMessage());
        }
        assertTrue(messages.toString().contains(expected), messages::toString);
    }
}
