package io.hearsay.spring;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Message;
import io.hearsay.Receipt;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.member.MemberSnapshot;
import io.hearsay.internal.spring.HearsayListeners;
import io.hearsay.internal.spring.ListenerAnnotations;
import io.hearsay.internal.spring.NodeHealth;
import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.StandardEnvironment;
import reactor.core.publisher.Mono;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs Spring Boot applications that form a cluster on the loopback interface.
 */
@Tag("ci")
@Timeout(120)
class StarterTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    private final List<ConfigurableApplicationContext> applications = new ArrayList<>();

    @AfterEach
    void close()
    {
        applications.forEach(ConfigurableApplicationContext::close);
    }

    private ConfigurableApplicationContext start(final String name, final String... more)
    {
        final List<String> arguments = new ArrayList<>(List.of(more));
        arguments.add("--hearsay.bind=127.0.0.1:0");
        arguments.add("--hearsay.key-file="); // An empty value overrides any key file that the application configures.
        arguments.add("--hearsay.insecure=true");
        arguments.add("--hearsay.probe-interval=20ms"); // The first node waits for two intervals before it is up.
        arguments.add("--hearsay.directory=" + directory.resolve(name));
        arguments.add("--hearsay.node-name=" + name);
        final ConfigurableApplicationContext application = new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE).logStartupInfo(false)
            .properties("spring.main.banner-mode=off", "logging.level.root=off")
            .run(arguments.toArray(String[]::new));
        applications.add(application);
        return application;
    }

    private static Hearsay node(final ConfigurableApplicationContext application)
    {
        return application.getBean(Hearsay.class);
    }

    @Test
    void shouldDeliverMessagesBetweenApplications() throws InterruptedException
    {
        final ConfigurableApplicationContext one = start("one");
        final ConfigurableApplicationContext other =
            // A YAML list produces an indexed property like this.
            start("other", "--hearsay.discovery[0]=" + GossipEngine.of(node(one)).localAddress());
        assertTrue(node(one).awaitMembers(2, TIMEOUT) && node(other).awaitMembers(2, TIMEOUT));
        assertTrue(node(other).awaitInitialSync(TIMEOUT));

        final Health health = other.getBean("hearsayHealthIndicator", HealthIndicator.class).health();
        assertEquals(Status.UP, health.getStatus(), health::toString);
        assertEquals(2, other.getBean(MeterRegistry.class).get("hearsay.members").gauge().value());

        node(one).topic("limits.changed").publish("EURUSD=1");
        final Application listener = other.getBean(Application.class);
        assertEquals(List.of("EURUSD=1", "one: EURUSD=1"), listener.take(2));

        other.close();
        assertEquals(List.of(), List.copyOf(listener.received), "listeners must stop before beans are destroyed");
        assertEquals(
            List.of("EURUSD=1", "late", "one: EURUSD=1", "other: late"),
            one.getBean(Application.class).take(4),
            "the engine must close after the beans");
    }

    @Test
    void shouldJoinThroughOneSeedAndStayConnectedWithoutIt() throws InterruptedException
    {
        final ConfigurableApplicationContext seed = start("seed");
        final String discovery = "--hearsay.discovery=" + GossipEngine.of(node(seed)).localAddress();
        final ConfigurableApplicationContext one = start("one", discovery);
        final ConfigurableApplicationContext other = start("other", discovery);
        assertTrue(node(one).awaitMembers(3, TIMEOUT) && node(other).awaitMembers(3, TIMEOUT));
        assertTrue(node(other).awaitInitialSync(TIMEOUT));

        node(seed).close();
        node(one).topic("limits.changed").publish("1");

        assertEquals(List.of("1", "one: 1"), other.getBean(Application.class).take(2));
        assertEquals(Status.UP, status(other));
        assertEquals(Status.DOWN, status(seed));
    }

    @Tag("long")
    @Test
    void shouldBeDownAndReportGapWhileListenerIsBlocked() throws InterruptedException
    {
        final ConfigurableApplicationContext one = start("one", "--hearsay.delivery-ring-length=64k");
        final Application application = one.getBean(Application.class);
        assertTrue(node(one).awaitInitialSync(TIMEOUT));
        try
        {
            for (int i = 0; i < 2_000; i++)
            {
                node(one).topic("blocking").publish("x".repeat(1_000));
            }
            assertEquals(List.of("SLOW_CONSUMER"), application.take(1));
            node(one).topic("limits.changed").publish("1");
            assertEquals(
                List.of("1", "one: 1"), application.takeExcept("SLOW_CONSUMER", 2), "Skipping can cause several gaps");
            assertEquals(Status.DOWN, status(one));
        }
        finally
        {
            application.release.complete(null);
        }

        Await.until(() -> Status.UP.equals(status(one)), "the listener to catch up");
    }

    @Test
    void shouldCloseTheNodeWhenTheContextStops()
    {
        final ConfigurableApplicationContext one = start("one");

        one.stop();

        assertEquals(Hearsay.State.CLOSED, node(one).state());
        final Throwable cause = assertThrows(RuntimeException.class, one::start).getCause();
        assertTrue(cause.getMessage().contains("Create a new context"), cause::toString);
    }

    @Test
    void shouldRejectAReactiveListener()
    {
        final RuntimeException failure = assertThrows(
            RuntimeException.class, () -> start("one", "--spring.main.sources=" + Reactive.class.getName()));

        assertTrue(NestedExceptionUtils.getMostSpecificCause(failure).getMessage().contains("a reactive type"));
    }

    static class Reactive
    {
        @HearsayListener("topic")
        Mono<Void> onMessage(final String message)
        {
            return Mono.empty();
        }
    }

    private static Status status(final ConfigurableApplicationContext application)
    {
        return application.getBean("hearsayHealthIndicator", HealthIndicator.class).health().getStatus();
    }

    @Test
    void shouldServeStatusPage() throws IOException, InterruptedException
    {
        final ConfigurableApplicationContext one = start(
            "one", "--spring.main.web-application-type=servlet", "--server.port=0",
            "--management.endpoints.web.exposure.include=hearsay");
        final String page = "http://127.0.0.1:" + one.getEnvironment().getProperty("local.server.port") +
            "/actuator/hearsay";
        assertTrue(get(page).startsWith("text/html;charset=utf-8\n<!DOCTYPE html>"), get(page));
        assertTrue(get(page + "/status").contains("node %016x".formatted(GossipEngine.of(node(one)).nodeId())));
        assertTrue(get(page + "/inventory").contains("member\t%016x".formatted(GossipEngine.of(node(one)).nodeId())));
        assertTrue(get(page + "/metrics").contains("\nhearsay_up 1.0\n"));
    }

    private static String get(final String address) throws IOException, InterruptedException
    {
        final HttpResponse<String> response = HttpClient.newHttpClient().send(
            HttpRequest.newBuilder(URI.create(address)).build(), HttpResponse.BodyHandlers.ofString());
        return response.headers().firstValue("Content-Type").orElse("") + "\n" + response.body();
    }

    @Test
    void shouldRejectUnknownProperty()
    {
        Throwable cause = assertThrows(RuntimeException.class, () -> start("one", "--hearsay.clusster=3"));
        while (cause.getCause() != null)
        {
            cause = cause.getCause();
        }
        assertEquals("hearsay.clusster is not a known option. Did you mean hearsay.cluster?", cause.getMessage());
    }

    @Test
    void shouldRejectListenerWithUnsupportedParameter()
    {
        final Object bean = new Object()
        {
            @HearsayListener("limits.changed")
            void onNumbers(final List<?> numbers)
            {
                throw new AssertionError(numbers);
            }
        };
        final HearsayListeners listeners = new HearsayListeners(
            null, null, new StandardEnvironment(),
            new ListenerAnnotations(HearsayListener.class, HearsayGapListener.class));
        assertThrows(IllegalStateException.class, () -> listeners.postProcessAfterInitialization(bean, "bean"));
    }

    @Test
    void shouldStayUpWhenOtherMembersFail()
    {
        assertEquals(Status.UP, status(true, Map.of()));
        assertEquals(Status.DOWN, status(false, Map.of()));
        assertEquals(Status.UP, status(true, Map.of(2L, Member.State.FAILED, 3L, Member.State.ALIVE)));
        assertEquals(Status.UP, status(true, Map.of(2L, Member.State.FAILED, 3L, Member.State.SUSPECT)));
        assertEquals(Status.UP, status(true, Map.of(2L, Member.State.LEFT)));
    }

    private static Status status(final boolean isSynced, final Map<Long, Member.State> others)
    {
        final List<Member> members = new ArrayList<>();
        others.forEach((id, state) -> members.add(MemberSnapshot.unknown(id, state)));
        if (NodeHealth.of(isSynced ? Hearsay.State.RUNNING : Hearsay.State.SYNCING, members, List::of).isUp())
        {
            return Status.UP;
        }
        return Status.DOWN;
    }

    /** A test application that records received messages and publishes a final message during shutdown. */
    @Configuration
    @EnableAutoConfiguration
    static class Application
    {
        final BlockingQueue<String> received = new LinkedBlockingQueue<>();
        final CompletableFuture<Void> release = new CompletableFuture<>();

        @HearsayListener("blocking")
        void onBlocking(final String text)
        {
            release.join();
        }

        @HearsayGapListener
        void onGap(final Gap gap)
        {
            received.add(gap.cause().name());
        }

        @HearsayListener("limits.changed")
        void onText(final String text)
        {
            received.add(text);
        }

        @HearsayListener("limits.changed")
        void onMessage(final Message<String> message)
        {
            received.add(message.sender().name() + ": " + message.value());
        }

        @Bean
        DisposableBean shutdownPublisher(final Hearsay node)
        {
            return () ->
            {
                if (node.state() == Hearsay.State.CREATED)
                {
                    return;
                }
                final CompletableFuture<Receipt> receipt = node.topic("limits.changed").publish("late");
                if (node.awaitMembers(2, Duration.ZERO))
                {
                    // Wait for delivery, so that a local listener that was still active would receive the message.
                    receipt.join();
                }
            };
        }

        List<String> take(final int count) throws InterruptedException
        {
            final List<String> taken = new ArrayList<>();
            for (int i = 0; i < count; i++)
            {
                taken.add(String.valueOf(received.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS)));
            }
            return taken.stream().sorted().toList();
        }

        List<String> takeExcept(final String ignored, final int count) throws InterruptedException
        {
            final List<String> taken = new ArrayList<>();
            while (taken.size() < count)
            {
                take(1).stream().filter(text -> !text.equals(ignored)).forEach(taken::add);
            }
            return taken.stream().sorted().toList();
        }
    }
}
