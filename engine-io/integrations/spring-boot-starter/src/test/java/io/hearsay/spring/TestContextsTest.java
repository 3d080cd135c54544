package io.hearsay.spring;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.spring.CacheWiring;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Keeps several test contexts open that have the properties of a production deployment. */
@Tag("ci")
@Timeout(120)
class TestContextsTest
{
    private static void assertStandalone(final Hearsay node)
    {
        assertTrue(node.awaitInitialSync(Duration.ofSeconds(30)));
        assertTrue(GossipEngine.of(node).localAddress().startsWith("127.0.0.1:"));
        node.topic("limits").publish("1").join();
    }

    @Test
    void shouldStartStandaloneNodesInApplicationsAndSlices()
    {
        final TestContext application = new TestContextManager(Application.class).getTestContext();
        final TestContext slice = new TestContextManager(Slice.class).getTestContext();
        try
        {
            assertStandalone(application.getApplicationContext().getBean(Hearsay.class));
            assertEquals(List.of(), application.getApplicationContext().getBean(CacheWiring.class).warnings());

            final ConfigurableApplicationContext beans = (ConfigurableApplicationContext)slice.getApplicationContext();
            assertFalse(beans.getBeanFactory().containsSingleton("hearsay"));
            assertStandalone(beans.getBean(Hearsay.class));
            assertEquals(Duration.ofSeconds(1), beans.getBean(CacheSettings.class).await());
        }
        finally
        {
            application.markApplicationContextDirty(null);
            slice.markApplicationContextDirty(null);
        }
    }

    @Test
    void shouldKeepTheConfigurationIfTheTestSetsTheDiscovery()
    {
        final TestContext joining = new TestContextManager(Joining.class).getTestContext();

        final Throwable cause = NestedExceptionUtils.getMostSpecificCause(
            assertThrows(IllegalStateException.class, joining::getApplicationContext));

        assertTrue(cause.getMessage().contains("MIN_MEMBERS"), cause::toString);
    }

    @ContextConfiguration(classes = Production.class, initializers = Production.class)
    static class Slice
    {
    }

    @HearsayTest
    static class Application extends Slice
    {
    }

    @TestPropertySource(properties = "hearsay.discovery=")
    static class Joining extends Application
    {
    }

    @EnableCaching
    static class Production implements ApplicationContextInitializer<ConfigurableApplicationContext>
    {
        @Override
        public void initialize(final ConfigurableApplicationContext context)
        {
            context.getEnvironment().getPropertySources().addLast(new MapPropertySource("production", Map.of(
                "hearsay.bind", "192.0.2.1:7400", "hearsay.discovery", "jdbc", "hearsay.node-name", "shop",
                "hearsay.key-file", "${KEY_FILE}", "hearsay.min-members", "${MIN_MEMBERS}",
                "hearsay.journal", "journal", "hearsay.cache.await", "1s")));
        }

        @Bean
        HearsayBuilder builder()
        {
            return Hearsay.builder().keyFile(Path.of("missing.key"));
        }
    }
}
