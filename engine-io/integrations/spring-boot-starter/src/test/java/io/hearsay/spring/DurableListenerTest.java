package io.hearsay.spring;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.spring.HearsayListeners;
import io.hearsay.internal.spring.ObservingInterceptor;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("ci")
@Timeout(120)
class DurableListenerTest
{
    private final Queue<Throwable> errors = new ConcurrentLinkedQueue<>();
    private final Database database = new Database();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(classes = {Staged.class, AsyncFuture.class})
    void shouldSaveEachOrderOnceAcrossAGracefulRestart(final Class<?> listener)
    {
        final List<String> orders = IntStream.range(0, 999).mapToObj(Integer::toString).toList();
        database.rejected = "166";
        try (ConfigurableApplicationContext context = start(listener))
        {
            orders.stream().map(topic(context)::publish).toList().forEach(CompletableFuture::join);
            Await.until(() -> errors.toString().contains("Rejected 166"), "the report of the failed future");
        }
        assertEquals(orders.subList(0, 166), database.saved);

        database.rejected = null;
        try (ConfigurableApplicationContext context = start(listener))
        {
            Await.until(() -> database.saved.contains("998"), "the remaining orders");
            assertEquals("billing", context.getBean(Hearsay.class).durableSubscriptions().get(0).name());
        }
        assertEquals(orders, database.saved);
    }

    @Test
    void shouldSkipAfterMaxAttempts()
    {
        try (ConfigurableApplicationContext context = start(Staged.class, "attempts=2"))
        {
            List.of("bad", "good").forEach(topic(context)::publish);
            Await.until(() -> database.saved.contains("good"), "the next order");
            assertEquals(1, context.getBean(Hearsay.class).durableSubscriptions().get(0).retryCount());
        }
    }

    @Test
    void shouldAwaitReportAndTraceTheStageOfAnOrdinaryListener()
    {
        try (ConfigurableApplicationContext context = start(Ordinary.class, "hearsay.journal="))
        {
            final Set<Throwable> traced = ConcurrentHashMap.newKeySet();
            final ObservationRegistry observations = ObservationRegistry.create();
            observations.observationConfig().observationHandler(any -> true).observationFilter(stopped ->
            {
                Optional.ofNullable(stopped.getError()).ifPresent(traced::add);
                return stopped;
            });
            Node.of(context.getBean(Hearsay.class)).intercept(new ObservingInterceptor(observations));
            final CompletableFuture<Void> stage = context.getBean(Ordinary.class).stage;
            topic(context).publish("order");
            Await.until(() -> stage.getNumberOfDependents() > 0, "the call");
            final AtomicBoolean isStopped = new AtomicBoolean();
            context.getBean(HearsayListeners.class).stop(() -> isStopped.set(true));
            assertFalse(isStopped.get());

            stage.completeExceptionally(new IOException("Refused"));

            Await.until(isStopped::get, "the listeners to stop");
            Await.until(() -> errors.toString().contains("Refused"), "the report");
            Await.until(() -> traced.stream().anyMatch(IOException.class::isInstance), "the trace");
        }
    }

    @Test
    void shouldExportLagRetriesAndTheNotice() throws IOException
    {
        try (ConfigurableApplicationContext context = start(Throwing.class))
        {
            final Node node = Node.of(context.getBean(Hearsay.class));
            final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new HearsayMetrics(node).bindTo(registry);
            final StatusPage page =
                new StatusPage(GossipEngine.of(node).directory(), Host.REAL, node.ownerView());
            topic(context).publish("order");
            Await.until(() -> node.durableSubscriptions().get(0).retryCount() > 1, "the retries");

            for (final String metric : List.of("lag_seconds", "retries_total"))
            {
                final Pattern positive = Pattern.compile(
                    "hearsay_subscription_" + metric + ".subscription=.billing.,topic=.orders.. [0.]*[1-9]");
                assertTrue(positive.matcher(registry.scrape()).find(), metric);
                assertTrue(positive.matcher(page.metrics()).find(), metric);
            }
            assertTrue(page.status().text().lines().findFirst().orElseThrow().contains("java.io.IOException"));
            assertEquals(-1, page.status().text().indexOf("Refused"));
            Await.until(() -> page.status().isReady(), "readiness");

            topic(context).subscribe(message -> {}, SubscriptionOptions.defaults().durable("audit")).close();
            assertEquals(2, registry.find("hearsay.subscription.lag").meters().size());
            topic(context).deleteDurableSubscription("audit");
            assertEquals(1, registry.find("hearsay.subscription.lag").meters().size());
        }
    }

    @Test
    void shouldFailAtStartupWithTheRemedy()
    {
        assertRejected("Return a CompletableFuture", AsyncVoid.class);
        assertRejected("Set durable to a name", Staged.class, "group=");
        assertRejected("a positive number", Staged.class, "attempts=many");
        assertRejected("Set hearsay.journal", Staged.class, "hearsay.journal=");
    }

    private void assertRejected(final String remedy, final Class<?> listener, final String... properties)
    {
        final Throwable cause = assertThrows(RuntimeException.class, () -> start(listener, properties)).getCause();
        assertTrue(cause.getMessage().contains(remedy), cause::toString);
    }

    private static Topic<String> topic(final ConfigurableApplicationContext context)
    {
        return context.getBean(Hearsay.class).topic("orders");
    }

    private ConfigurableApplicationContext start(final Class<?> listener, final String... properties)
    {
        return new SpringApplicationBuilder(Application.class, listener).web(WebApplicationType.NONE)
            .initializers(context ->
            {
                context.getBeanFactory().registerSingleton("database", database);
                context.getBeanFactory().registerSingleton("builder", Hearsay.builder().errorHandler(errors::add));
            })
            .properties(
                "spring.main.banner-mode=off", "logging.level.root=off", "hearsay.bind=127.0.0.1:0",
                "hearsay.insecure=true", "hearsay.discovery=", "hearsay.journal=" + directory.resolve("journal"))
            .properties(properties).run();
    }

    @EnableAsync
    @ImportAutoConfiguration(HearsayAutoConfiguration.class)
    static class Application
    {
    }

    static class Database
    {
        private final List<String> saved = new CopyOnWriteArrayList<>();
        private volatile String rejected = "bad";

        void save(final String order)
        {
            if (order.equals(rejected))
            {
                throw new IllegalStateException("Rejected " + order);
            }
            saved.add(order);
        }
    }

    record Staged(Database database)
    {
        @HearsayListener(value = "orders", durable = "${group:billing}", maxAttempts = "${attempts:}")
        CompletionStage<Void> onOrder(final String order)
        {
            return CompletableFuture.runAsync(() -> database.save(order));
        }
    }

    static class AsyncFuture
    {
        @Autowired
        private Database database;

        @Async
        @HearsayListener(value = "orders", durable = "billing")
        CompletableFuture<Void> onOrder(final String order)
        {
            database.save(order);
            return CompletableFuture.completedFuture(null);
        }
    }

    static class AsyncVoid
    {
        @Async
        @HearsayListener(value = "orders", durable = "billing")
        void onOrder(final String order)
        {
        }
    }

    static class Throwing
    {
        @HearsayListener(value = "orders", durable = "billing")
        void onOrder(final String order) throws IOException
        {
            throw new IOException("Refused");
        }
    }

    static class Ordinary
    {
        private final CompletableFuture<Void> stage = new CompletableFuture<>();

        @HearsayListener("orders")
        CompletionStage<Void> onOrder(final String order)
        {
            return stage;
        }
    }
}
