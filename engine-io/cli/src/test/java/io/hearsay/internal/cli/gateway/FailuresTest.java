package io.hearsay.internal.cli.gateway;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.cli.gateway.TestGateway.Events;
import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

/** Brings a real node into each state in which it cannot keep a guarantee, and checks what a client is told. */
@Tag("ci")
@Timeout(60)
class FailuresTest
{
    @TempDir
    Path directory;

    @Test
    void shouldReportFailedReceipt() throws IOException
    {
        try (Hearsay node =
            TestGateway.builder(directory, "a").minMembers(2).deliveryTimeout(Duration.ofMillis(200)).build().start();
            TestGateway gateway = new TestGateway(directory, node))
        {
            assertEquals("504 not-confirmed", gateway.outcome("PUT", "/tables/t/k", "v"));
            assertEquals("504 not-confirmed", gateway.outcome("POST", "/topics/t?batch", "{\"text\":\"v\"}"));
        }
    }

    @Test
    void shouldNotReportAKeyAsAbsentBeforeTheInitialSync() throws IOException
    {
        try (DatagramSocket silentSeed = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            Hearsay node = TestGateway.builder(directory, "a").discovery("127.0.0.1:" + silentSeed.getLocalPort())
                .closeTimeout(Duration.ZERO).build().start();
            TestGateway gateway = new TestGateway(directory, node))
        {
            final CompletableFuture<String> list =
                CompletableFuture.supplyAsync(() -> gateway.outcome("GET", "/tables/t", ""));
            assertEquals("503 not-synced", gateway.outcome("GET", "/tables/t/k", ""));
            assertEquals("503 not-synced", list.join());
        }
    }

    @Test
    void shouldReportFullTable() throws IOException
    {
        try (Hearsay node = TestGateway.builder(directory, "a").tableLength(65_536).build().start();
            TestGateway gateway = new TestGateway(directory, node))
        {
            assertEquals("507 table-full", IntStream.range(0, 1_000)
                .mapToObj(i -> gateway.outcome("PUT", "/tables/t/" + i, "v".repeat(400)))
                .filter(outcome -> !outcome.equals("200")).findFirst().orElse(null));
        }
    }

    @Test
    void shouldReportBackPressure() throws IOException
    {
        try (Hearsay node = TestGateway.builder(directory, "a").maxBlockTime(Duration.ZERO).build().start();
            TestGateway gateway = new TestGateway(directory, node))
        {
            node.topic("t").subscribeAsync(_ -> new CompletableFuture<>(), SubscriptionOptions.defaults());
            final String message = "v".repeat(100_000);
            Await.until(() -> gateway.outcome("POST", "/topics/t", message).equals("429 back-pressure"), "a refusal");
        }
    }

    @Test
    void shouldReportGapWhenTheEngineOfAnAttachedGatewayRestarts() throws IOException
    {
        final Hearsay engine = TestGateway.builder(directory, "a").build().start();
        try (Hearsay node = Hearsay.builder().attach(directory.resolve("a")).errorHandler(_ -> {}).build().start();
            TestGateway gateway = new TestGateway(directory, node);
            Events events = gateway.stream("GET", "/topics/t", ""))
        {
            events.next("subscribed");
            engine.close();
            try (Hearsay restarted = TestGateway.builder(directory, "a").build().start())
            {
                assertEquals("disconnected", events.next("gap").get("gap"));
                restarted.topic("t").publish("after");
                assertEquals("after", events.next("message").get("text"));
            }
        }
    }

    @Test
    void shouldNotServeTheTablesOfAnEngineThatHasEnded() throws IOException
    {
        final Hearsay engine = TestGateway.builder(directory, "a").build().start();
        engine.table("t").put("k", "old").join();
        try (Hearsay node = Hearsay.builder().attach(directory.resolve("a")).errorHandler(_ -> {}).build().start();
            TestGateway gateway = new TestGateway(directory, node);
            Events events = gateway.stream("GET", "/tables/t?watch&key=other", ""))
        {
            events.next("synced");
            assertEquals("old", gateway.call("GET", "/tables/t/k", ""));

            engine.close();

            assertEquals("urn:hearsay:not-synced", events.next("problem").get("type"));
            assertEquals("503 not-synced", gateway.outcome("GET", "/tables/t/k", ""));
            assertEquals("503 not-synced", gateway.outcome("GET", "/tables/t?watch", ""));
            try (Hearsay restarted = TestGateway.builder(directory, "a").build().start())
            {
                restarted.table("t").put("k", "new").join();
                Await.until(() -> gateway.outcome("GET", "/tables/t/k", "").equals("200"), "the new engine");
                assertEquals("new", gateway.call("GET", "/tables/t/k", ""));
            }
        }
    }

    @Test
    void shouldRefuseWhatDoesNotFitIntoTheHeapAndRecover() throws IOException
    {
        try (Hearsay node = TestGateway.builder(directory, "a").build().start();
            TestGateway gateway = new TestGateway(TestGateway.options(directory, null, 100, 300_000), node, Map.of()))
        {
            final String value = "v".repeat(40_000);
            IntStream.range(0, 3).forEach(i -> gateway.call("PUT", "/tables/t/" + i, value));

            assertEquals("503 overloaded", gateway.outcome("GET", "/tables/t", ""));
            assertEquals("503 overloaded", gateway.outcome("POST", "/topics/t", value + value));
            try (Events events = gateway.stream("GET", "/tables/t?watch", ""))
            {
                String last = null;
                for (String event = events.next(); event != null; event = events.next())
                {
                    last = event;
                }
                assertEquals("urn:hearsay:overloaded", TestGateway.json(last.split(" ", 2)[1]).get("type"));
            }
            assertEquals("200", gateway.outcome("GET", "/tables/t?key=0&key=1", ""));
        }
    }

    @Test
    void shouldEndStreamsWithAnEventWhenItStops() throws IOException
    {
        try (Hearsay node = TestGateway.builder(directory, "a").build().start();
            TestGateway gateway = new TestGateway(directory, node);
            Events events = gateway.stream("PUT", "/tables/t/k?ephemeral", "v"))
        {
            events.next("stored");
            gateway.stop();

            assertEquals("urn:hearsay:closed", events.next("problem").get("type"));
            assertNull(events.next());
            Await.until(() -> node.table("t").get("k") == null, "the withdrawal");
        }
    }
}
