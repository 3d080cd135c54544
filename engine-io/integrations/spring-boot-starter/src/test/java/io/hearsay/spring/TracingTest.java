package io.hearsay.spring;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.micrometer.tracing.exporter.FinishedSpan;
import io.micrometer.tracing.test.SampleTestRunner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Follows one trace from a publisher to a listener on another node and back, with OpenTelemetry and with Brave. */
@Tag("ci")
@Timeout(120)
class TracingTest extends SampleTestRunner
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @Override
    public TracingSetup[] getTracingSetup()
    {
        return new TracingSetup[]{TracingSetup.IN_MEMORY_OTEL, TracingSetup.IN_MEMORY_BRAVE};
    }

    @Override
    public SampleTestRunnerConsumer yourCode()
    {
        return (tracing, meters) ->
        {
            try (ConfigurableApplicationContext first = start("");
                ConfigurableApplicationContext second =
                    start(GossipEngine.of(first.getBean(Hearsay.class)).localAddress()))
            {
                final Hearsay publisher = first.getBean(Hearsay.class);
                final Hearsay listener = second.getBean(Hearsay.class);
                assertTrue(publisher.awaitMembers(2, TIMEOUT));
                publisher.endpoint("stock", Codec.text(), Codec.text()).serveSync(Message::value);
                final CompletableFuture<Map<String, String>> headers = new CompletableFuture<>();
                listener.topic("orders").subscribe(message -> listener.endpoint("stock", Codec.text(), Codec.text())
                    .request(message.sender(), "", TIMEOUT).thenRun(() -> headers.complete(message.headers())));

                publisher.topic("orders").publish("order", Map.of("tenant", "acme")).join();

                assertEquals("acme", headers.join().get("tenant"));
                Await.until(() -> tracing.getFinishedSpans().size() == 4, "all spans to finish");
            }

            final Map<String, FinishedSpan> spans =
                tracing.getFinishedSpans().stream().collect(Collectors.toMap(FinishedSpan::getName, span -> span));
            assertEquals(Set.of("publish orders", "process orders", "request stock", "serve stock"), spans.keySet());
            spans.forEach((name, span) -> assertEquals(name, span.getTags().get("messaging.operation.name") + " " +
                span.getTags().get("messaging.destination.name")));
            assertEquals(1, spans.values().stream().map(FinishedSpan::getTraceId).distinct().count());
            assertEquals(spans.get("publish orders").getSpanId(), spans.get("process orders").getParentId());
            assertEquals(spans.get("process orders").getSpanId(), spans.get("request stock").getParentId());
        };
    }

    private ConfigurableApplicationContext start(final String seed)
    {
        return new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE)
            .initializers(context -> context.getBeanFactory().registerSingleton("registry", getObservationRegistry()))
            .properties(
                "spring.main.banner-mode=off", "logging.level.root=off", "hearsay.bind=127.0.0.1:0",
                "hearsay.insecure=true", "hearsay.discovery=" + seed).run();
    }

    @ImportAutoConfiguration(HearsayAutoConfiguration.class)
    static class Application
    {
    }
}
