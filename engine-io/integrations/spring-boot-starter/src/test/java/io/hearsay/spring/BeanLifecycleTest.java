package io.hearsay.spring;

import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.internal.core.testing.Await;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Uses tables and scheduled jobs while an application starts and stops. */
@Tag("ci")
@Timeout(120)
class BeanLifecycleTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Test
    void shouldNameRemedyForReadBeforeStart()
    {
        final RuntimeException failure = assertThrows(RuntimeException.class, () -> start(EarlyReader.class, ""));

        final String message = NestedExceptionUtils.getMostSpecificCause(failure).getMessage();
        assertTrue(message.contains("@PostConstruct method to an ApplicationRunner"), message);
    }

    @Test
    void shouldUseTableFromRunnerUntilDestruction()
    {
        try (Hearsay seed = Hearsay.builder().bind("127.0.0.1:0").insecure(true).build().start())
        {
            final Table<String> online = seed.table("online");
            online.putEphemeral("lobby/alice", "seed").join();
            online.putEphemeral("other/bob", "seed").join();

            final Presence presence;
            try (ConfigurableApplicationContext application = start(Presence.class, seed.self().address()))
            {
                presence = application.getBean(Presence.class);
                assertEquals(Map.of("lobby/alice", "seed"), presence.initialEntries);
                Await.until(() -> presence.changes.contains("lobby/alice=application"), "the watcher");
                assertFalse(presence.changes.contains("other/bob=seed"));
            }

            assertTrue(presence.isWithdrawn);
            Await.until(() -> "seed".equals(online.get("lobby/alice")), "the value of the remaining owner");
        }
    }

    @Test
    void shouldSkipJobWhileSeedIsSilent() throws SocketException
    {
        try (DatagramSocket seed = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            ConfigurableApplicationContext application = start(Job.class, "127.0.0.1:" + seed.getLocalPort()))
        {
            final Job job = application.getBean(Job.class);
            Await.until(() -> job.callCount.get() > 1, "the scheduler");

            assertEquals(0, job.runCount.get());
            assertEquals(List.of(), List.copyOf(job.failures));
        }
    }

    @Test
    void shouldRunJobWithoutFailuresUntilShutdown()
    {
        final Job job;
        try (ConfigurableApplicationContext application = start(Job.class, ""))
        {
            job = application.getBean(Job.class);
            assertTrue(job.node.awaitInitialSync(TIMEOUT));
            Await.until(() -> job.runCount.get() > 1, "the job");
        }

        assertEquals(List.of(), List.copyOf(job.failures));
        assertFalse(job.node.isOldest());
    }

    private static ConfigurableApplicationContext start(final Class<?> bean, final String seed)
    {
        return new SpringApplicationBuilder(bean, HearsayAutoConfiguration.class).web(WebApplicationType.NONE)
            .properties("spring.main.banner-mode=off", "logging.level.root=off")
            .run("--hearsay.bind=127.0.0.1:0", "--hearsay.key-file=", "--hearsay.insecure=true",
                "--hearsay.probe-interval=20ms", "--hearsay.discovery=" + seed);
    }

    record EarlyReader(Hearsay node)
    {
        @PostConstruct
        void read()
        {
            node.table("flags").get("checkout");
        }
    }

    static class Presence implements ApplicationRunner
    {
        final Queue<String> changes = new ConcurrentLinkedQueue<>();
        final Table<String> online;
        Map<String, String> initialEntries;
        boolean isWithdrawn;

        Presence(final Hearsay node)
        {
            online = node.table("online");
            online.watch("lobby/", change -> changes.add(change.key() + "=" + change.newValue()));
        }

        @Override
        public void run(final ApplicationArguments arguments)
        {
            initialEntries = online.entries("lobby/");
            online.putEphemeral("lobby/alice", "application").join();
        }

        @PreDestroy
        void leave()
        {
            online.withdraw("lobby/alice").join();
            isWithdrawn = true;
        }
    }

    @EnableScheduling
    static class Job
    {
        final AtomicInteger callCount = new AtomicInteger();
        final AtomicInteger runCount = new AtomicInteger();
        final Queue<RuntimeException> failures = new ConcurrentLinkedQueue<>();
        final Hearsay node;

        Job(final Hearsay node)
        {
            this.node = node;
        }

        @Scheduled(fixedDelay = 1)
        void run()
        {
            try
            {
                if (node.isOldest())
                {
                    node.table("online").entries("lobby/");
                    runCount.incrementAndGet();
                }
            }
            catch (final RuntimeException ex)
            {
                failures.add(ex);
            }
            callCount.incrementAndGet();
        }
    }
}
