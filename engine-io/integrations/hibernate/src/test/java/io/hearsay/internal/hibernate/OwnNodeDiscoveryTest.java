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
}
