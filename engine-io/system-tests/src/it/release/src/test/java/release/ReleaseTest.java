package release;

import io.aeron.Aeron;
import io.hearsay.Hearsay;
import io.hearsay.aeron.AeronBridge;
import io.hearsay.engine.GossipEngine;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

import java.nio.file.Path;
import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Uses each staged library in the way that its guide describes. */
@Timeout(120)
class ReleaseTest
{
    private static final String PASSPHRASE = "plum anvil fjord gecko bishop";

    @TempDir
    Path directory;

    @Test
    void shouldReplicateTableBetweenSpringApplicationAndJournaledNode()
    {
        try (Hearsay node = Hearsay.builder().bind("127.0.0.1:0").passphrase(PASSPHRASE)
            .journal(directory.resolve("journal")).build().start();
            ConfigurableApplicationContext context = SpringApplication.run(
                Application.class, "--hearsay.bind=127.0.0.1:0", "--hearsay.passphrase=" + PASSPHRASE,
                "--hearsay.discovery=" + GossipEngine.of(node).localAddress()))
        {
            final Hearsay bean = context.getBean(Hearsay.class);
            assertTrue(bean.awaitMembers(2, Duration.ofSeconds(60)));
            bean.table("limits").put("EURUSD", "1000000").join();

            assertEquals("1000000", node.table("limits").get("EURUSD"));
            assertEquals(System.getProperty("release"), node.self().version());
        }
    }

    @Test
    void shouldRunSimulatedCluster()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            a.table("limits").put("EURUSD", "1000000");
            cluster.run(Duration.ofSeconds(5));

            assertEquals("1000000", b.table("limits").get("EURUSD"));
        });
    }

    @Test
    void shouldReportMissingEngineFromAeronBridge()
    {
        final AeronBridge.Context context = new AeronBridge.Context()
            .engine(directory).aeronContexts(Aeron.Context::new).republish(1, "aeron:ipc", 1);

        final Exception failure = assertThrows(Exception.class, () -> AeronBridge.connect(context));
        assertTrue(failure.getMessage().contains(directory.toString()), failure::toString);
    }

    @Configuration
    @EnableAutoConfiguration
    static class Application
    {
    }
}
