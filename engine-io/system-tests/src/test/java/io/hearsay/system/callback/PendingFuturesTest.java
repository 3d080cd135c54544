package io.hearsay.system.callback;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import io.hearsay.BackPressureException;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The receipts for a silent member stay pending for seconds, in which a fast publisher could exhaust the heap. */
class PendingFuturesTest
{
    private static final int LIMIT = 262_144;

    private final List<Throwable> failures = new ArrayList<>();

    @Test
    void shouldNotBlockFastPublisherBesideSilentMember()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay node = startBesideSilentMember(cluster);
            final Topic<String> topic = node.topic("prices");
            final Set<CompletableFuture<Receipt>> futures = new HashSet<>();
            runWithoutLongBlock(cluster, 1, () -> futures.add(topic.publish("")));

            assertTrue(futures.size() < LIMIT * 3 / 4, futures.size() + " futures were pending");
            futures.forEach(future -> assertEquals(2, future.join().memberCount()));
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"put", "putAll", "map"})
    void shouldNotBlockFastWriterBesideSilentMember(final String operation)
    {
        TestCluster.test(1, cluster ->
        {
            final Table<String> table = startBesideSilentMember(cluster).table("prices");
            final Map<String, String> map = table.asMap();
            final Map<String, String> entries = Map.of("a", "", "b", "", "c", "", "d", "");
            final Set<CompletableFuture<Receipt>> futures = new HashSet<>();
            switch (operation)
            {
                case "put" -> runWithoutLongBlock(cluster, 1, () -> futures.add(table.put("a", "")));
                case "putAll" -> runWithoutLongBlock(cluster, 4, () -> futures.add(table.putAll(entries)));
                default -> runWithoutLongBlock(cluster, 1, () -> map.put("a", ""));
            }

            futures.add(table.put("a", ""));
            futures.forEach(future -> assertEquals(2, future.join().memberCount()));
            cluster.run(ofSeconds(2));
            assertEquals(List.of(), failures);
        });
    }

    @Tag("ci")
    @Test
    void shouldAbandonReceiptsWithStagesInsteadOfBlocking()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay node = startBesideSilentMember(cluster);
            final Topic<String> topic = node.topic("prices");
            final AtomicInteger pendingCount = new AtomicInteger();
            final List<CompletableFuture<Receipt>> quiet = new ArrayList<>();
            runWithoutLongBlock(cluster, 1, () ->
            {
                assertTrue(pendingCount.incrementAndGet() <= 320 * 1024, "The heap must remain bounded.");
                topic.publish("").whenComplete((receipt, failure) -> pendingCount.decrementAndGet());
                if (pendingCount.get() == LIMIT * 3 / 4)
                {
                    quiet.add(node.topic("quiet").publish("").copy());
                }
            });

            assertEquals(2, quiet.get(0).join().memberCount());
            assertEquals(2, topic.publish("").join().memberCount());
            assertEquals(0, pendingCount.get());
        });
    }

    private Hearsay startBesideSilentMember(final TestCluster cluster)
    {
        final Hearsay node = cluster.start("a", () -> Hearsay.builder().errorHandler(error ->
        {
            if (String.valueOf(error.getMessage()).contains("not confirmed"))
            {
                failures.add(error);
            }
        }).build().start());
        cluster.join("b");
        cluster.join("c");
        cluster.run(ofSeconds(2));
        cluster.vanish("c");
        return node;
    }

    /** Sends 100,000 messages per second until more than the limit have been sent. */
    private static void runWithoutLongBlock(final TestCluster cluster, final int messageCount, final Runnable operation)
    {
        for (int sentCount = 0; sentCount < LIMIT + 20_000; sentCount += 100)
        {
            final Instant start = cluster.clock().instant();
            for (int i = 0; i < 100; i += messageCount)
            {
                operation.run();
            }
            final Duration blocked = Duration.between(start, cluster.clock().instant());
            assertTrue(blocked.toMillis() <= 1_200, () -> "The publisher was blocked for " + blocked);
            cluster.run(Duration.ofMillis(1));
        }
    }

    @Test
    void shouldRejectRequestWhileTooManyArePending()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay client = cluster.join("a");
            final Hearsay server = cluster.join("b");
            server.endpoint("slow").serve(request -> new CompletableFuture<>()).ready().join();
            final Endpoint<String, String> endpoint = client.endpoint("slow");
            final Member member = client.member("b").orElseThrow();
            for (int i = 0; i < LIMIT / 4; i++)
            {
                endpoint.request(member, "", ofMinutes(10));
            }

            final CompletableFuture<String> rejected = endpoint.request(member, "", ofSeconds(1));

            assertInstanceOf(
                BackPressureException.class, assertThrows(CompletionException.class, rejected::join).getCause());
        });
    }

    @Test
    void shouldShareExceptionAmongReceiptsThatFailTogether()
    {
        TestCluster.test(1, cluster ->
        {
            final Topic<String> topic =
                cluster.start("a", () ->
                    Hearsay.builder().option("hearsay.minMembers", "2").build().start()).topic("p");
            cluster.join("b");
            cluster.run(ofSeconds(2));
            cluster.kill("b");

            final List<CompletableFuture<Receipt>> receipts =
                Stream.generate(() -> topic.publish("")).limit(1_000).toList();

            final long exceptionCount = receipts.stream()
                .map(receipt -> assertThrows(CompletionException.class, receipt::join).getCause()).distinct().count();
            assertTrue(exceptionCount <= 100, exceptionCount + " stack traces were captured");
        });
    }
}
