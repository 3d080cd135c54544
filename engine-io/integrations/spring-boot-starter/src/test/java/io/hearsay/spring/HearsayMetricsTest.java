package io.hearsay.spring;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterScope;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.metrics.MetricsServer;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import org.agrona.concurrent.SystemEpochClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that Micrometer, {@code hearsay metrics}, the Grafana dashboard and the alert rules use the same metric
 * names.
 */
class HearsayMetricsTest
{
    private static final Pattern SERIES = Pattern.compile("(?m)^(hearsay_\\w+)");
    private static final Pattern QUERIED = Pattern.compile("hearsay_\\w+");

    @TempDir
    Path directory;

    @Test
    void shouldHaveTheSameNamesEverywhere() throws IOException, InterruptedException
    {
        try (Hearsay node = TestEngines.builder(directory.resolve("node")).build().start();
            MetricsServer server = MetricsServer.start(
                new InetSocketAddress("127.0.0.1", 0), GossipEngine.of(node).directory(), SystemEpochClock.INSTANCE,
                    ex -> {}))
        {
            Await.until(() -> GossipEngine.of(node).counter("clients") > 0, "the counters of the node's client");
            final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new HearsayMetrics(node).bindTo(registry);
            final URI uri = URI.create("http://127.0.0.1:" + server.port() + MetricsServer.PATH);
            final Set<String> served = names(SERIES, HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), BodyHandlers.ofString()).body());
            final Set<String> bound = names(SERIES, registry.scrape());

            final Set<String> onlyBound = new TreeSet<>(bound);
            onlyBound.removeAll(served);
            assertEquals(
                Set.of("hearsay_hop_latency_histogram_total", "hearsay_publish_to_deliver_latency_histogram_total"),
                onlyBound);
            assertTrue(bound.size() > CounterDescriptor.of(CounterScope.ENGINE).size(), bound::toString);

            final Set<String> queried =
                names(QUERIED, Files.readString(Path.of("../../docs/operations/grafana.json")));
            assertTrue(queried.size() > 10, queried::toString);
            // A lone node has no member that limits it.
            queried.remove("hearsay_publish_limited");
            queried.removeAll(served);
            assertEquals(onlyBound, queried, "the dashboard must query both bucket formats and no unknown metric");

            final Set<String> alerted =
                names(QUERIED, Files.readString(Path.of("../../docs/operations/alerts.yml")));
            assertTrue(alerted.size() > 10, alerted::toString);
            alerted.removeAll(served);
            assertEquals(
                Set.of("hearsay_publish_limited", "hearsay_peer_lagging", "hearsay_subscription_lag_seconds"), alerted);
        }
    }

    @Test
    void shouldNotReportTheCountersOfAnEngineThatTheNodeDoesNotOwn()
    {
        try (Hearsay owner = TestEngines.builder(directory.resolve("node")).build().start();
            Hearsay attached = Hearsay.builder().attach(GossipEngine.of(owner).directory()).build().start())
        {
            final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
            new HearsayMetrics(attached).bindTo(registry);

            assertEquals(Set.of("0.0"), names(Pattern.compile("(?m)(?<=^hearsay_\\S{1,99} )\\S+"), registry.scrape()));
        }
    }

    private static Set<String> names(final Pattern pattern, final String text)
    {
        return pattern.matcher(text).results().map(MatchResult::group).collect(Collectors.toCollection(TreeSet::new));
    }
}
