package io.hearsay.examples.spring;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.MetricsServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.SpringBootVersion;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.context.ConfigurableApplicationContext;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the example and checks the health indicator on Spring Boot 3.5. */
@Tag("ci")
@Timeout(120)
class CatalogTest
{
    @Test
    void shouldEvictOnTheOtherInstance()
    {
        final List<String> output = new ArrayList<>();

        Catalog.run(output::add);

        assertEquals(2, output.size());
        final int queries = Integer.parseInt(output.get(0).replace("Queries for 1,000 reads: ", ""));
        assertTrue(queries >= 1 && queries < 1_000, output.get(0));
        assertEquals("The other instance sees 90", output.get(1));
    }

    @Test
    void shouldContributeToTheReadinessGroup()
    {
        assertTrue(SpringBootVersion.getVersion().startsWith("3.5."));
        try (ConfigurableApplicationContext application = Catalog.start(
            "", "management.endpoint.health.group.readiness.include=hearsay", "spring.jmx.enabled=true",
            "hearsay.probe-interval=20ms"))
        {
            final HealthEndpoint endpoint = application.getBean(HealthEndpoint.class);
            final Hearsay node = application.getBean(Hearsay.class);
            assertTrue(node.awaitInitialSync(Duration.ofSeconds(30)));
            assertEquals("UP", endpoint.healthForPath("readiness").getStatus().getCode());

            node.close();

            assertEquals("DOWN", endpoint.healthForPath("readiness").getStatus().getCode());
        }
    }

    @Test
    void shouldServeMetricsWithThePrometheusVersionOfSpringBoot() throws IOException
    {
        try (ConfigurableApplicationContext application = Catalog.start("");
            MetricsServer server = MetricsServer.start(
                new InetSocketAddress("127.0.0.1", 0), GossipEngine.of(application.getBean(Hearsay.class)).directory(),
                Host.REAL, Throwable::printStackTrace);
            InputStream body = URI.create("http://127.0.0.1:" + server.port() + "/metrics").toURL().openStream())
        {
            assertTrue(new String(body.readAllBytes(), StandardCharsets.UTF_8).contains("hearsay_peers_live"));
        }
    }
}
