package io.hearsay.system.callback;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

import io.hearsay.BackPressureException;
import io.hearsay.Endpoint;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.Receipt;
import io.hearsay.Topic;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The receipts for a crashed member stay pending for seconds, in which a fast publisher could exhaust the heap. */
class PendingFuturesTest
{
    private static final int LIMIT = 262_144;

    @Test
    void shouldBlockPublisherUntilPendingReceiptsComplete()
    {
        TestCluster.test(1, cluster ->
        {
            final Topic<String> topic = cluster.join("a").topic("prices");
            cluster.join("b");
            cluster.join("c");
            cluster.run(ofSeconds(2));
            cluster.kill("c");

            final CompletableFuture<Receipt> first = topic.publish("");
            for (int i = 1; i < LIMIT; i++)
            {
                topic.publish("");
            }
            assertFalse(first.isDone());
            final CompletableFuture<Receipt> last = topic.publish("");

            assertTrue(first.isDone());
            assertEquals(2, last.join().memberCount());
        });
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
