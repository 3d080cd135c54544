package io.hearsay.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.sql.DataSource;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.spring.CacheWiring;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceInitializationAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs applications with <code>hearsay.discovery=jdbc</code>, whose table Spring Boot creates from a script. */
@Tag("ci")
@Timeout(120)
class DiscoveryDatabaseTest
{
    @TempDir
    Path directory;

    @ImportAutoConfiguration(HearsayAutoConfiguration.class)
    static class WithoutDatabase
    {
    }

    @ImportAutoConfiguration({
        HearsayAutoConfiguration.class, DataSourceAutoConfiguration.class,
        DataSourceInitializationAutoConfiguration.class})
    @EnableCaching
    static class WithDatabase
    {
    }

    static class WithBuilder extends WithDatabase
    {
        @Bean
        HearsayBuilder builder(final DataSource database)
        {
            return Hearsay.builder().jdbcDiscovery(database);
        }
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "false, true"})
    void shouldRegisterAfterSchemaExistsAndDeregisterBeforePoolCloses(final boolean isLazy, final boolean hasBuilder)
        throws IOException
    {
        final String guide = Files.readString(Path.of("../../docs/operations/DISCOVERY.md"));
        final Path schema = Files.writeString(directory.resolve("schema.sql"), guide.split("```sql")[1].split("`")[0]);
        final String[] properties = {
            "spring.main.lazy-initialization=" + isLazy, "spring.sql.init.schema-locations=" + schema.toUri(),
            "spring.datasource.url=jdbc:h2:mem:discovery-" + isLazy, "spring.datasource.hikari.auto-commit=false"};

        try (ConfigurableApplicationContext first = start(WithDatabase.class, properties))
        {
            try (ConfigurableApplicationContext second =
                start(hasBuilder ? WithBuilder.class : WithDatabase.class, properties))
            {
                assertTrue(second.getBean(Hearsay.class).awaitMembers(2, Duration.ofSeconds(30)));
            }

            assertEquals(List.of(), first.getBean(CacheWiring.class).warnings());
            final Hearsay node = first.getBean(Hearsay.class);
            assertEquals(0, GossipEngine.of(node).counter("discovery-failures"));
            assertEquals(List.of(node.self().address()), new JdbcTemplate(first.getBean(DataSource.class))
                .queryForList("SELECT address FROM hearsay_discovery", String.class));
        }
    }

    @Test
    void shouldFailWithoutDataSource()
    {
        final Throwable failure = assertThrows(RuntimeException.class, () -> start(WithoutDatabase.class));

        assertTrue(NestedExceptionUtils.getMostSpecificCause(failure).getMessage().contains("spring.datasource.url"));
    }

    private static ConfigurableApplicationContext start(final Class<?> application, final String... properties)
    {
        return new SpringApplicationBuilder(application).web(WebApplicationType.NONE).properties(properties).run(
            "--spring.main.banner-mode=off", "--logging.level.root=off", "--hearsay.discovery=jdbc",
            "--hearsay.bind=127.0.0.1:0", "--hearsay.insecure=true", "--hearsay.probe-interval=20ms");
    }
}
