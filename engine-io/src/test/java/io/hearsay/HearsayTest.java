package io.hearsay;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class HearsayTest
{
    private static final Duration LONG = Duration.ofSeconds(30);

    @TempDir
    Path parent;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    private final BlockingQueue<Throwable> errors = new LinkedBlockingQueue<>();
    private Hearsay a;
    private Hearsay b;

    @BeforeEach
    void join()
    {
        a = join("a");
        b = join("b", a.engine().localAddress());
        assertTrue(a.awaitMembers(2, LONG) && b.awaitMembers(2, LONG));
    }

    private Hearsay join(final String name, final String... seeds)
    {
        return Hearsay.join(TestEngines.context(parent.resolve(name))
            .nodeName(name).discovery(seeds).errorHandler(errors::add));
    }

    private static List<String> sorted(final String... texts)
    {
        return Stream.of(texts).sorted().toList();
    }

    @AfterEach
    void close()
    {
        b.close();
        a.close();
    }

    @Test
    void shouldReportExceededTableLimit()
    {
        final Hearsay.Table table = a.table("limits");
        Map.of(
            "key is too long: it has 257 bytes, but the limit is 256", table.put("k".repeat(257), ""),
            "key is too long: it has 258 bytes, but the limit is 256", table.remove("ü".repeat(129)),
            "value is too long: it has 65537 bytes, but the limit is 65536", table.put("k", "v".repeat(65_537)))
            .forEach((expected, stage) ->
            {
                final String message =
                    assertThrows(CompletionException.class, stage.toCompletableFuture()::join).getMessage();
                assertTrue(message.contains(expected), message);
            });
    }

    @Test
    void shouldDeliverTextToEveryNode() throws InterruptedException
    {
        a.subscribe("limits", (message) -> received.add("a " + message.sender().name() + " " + message.text()));
        b.subscribe("limits", (message) -> received.add("b " + message.topic() + " " + message.text()));

        b.publish("limits", "Grüße").toCompletableFuture().join();

        assertEquals(List.of("a b Grüße", "b limits Grüße"), sorted(received.take(), received.take()));
    }

    @Test
    void shouldRespondToRequest()
    {
        a.onRequest("square", (message) -> message.text() + message.text());

        assertEquals("77", b.request("a", "square", "7", LONG).toCompletableFuture().join());
        assertThrows(IllegalArgumentException.class, () -> b.request("c", "square", "7", LONG));
        assertThrows(
            CompletionException.class,
            () -> b.request("a", "no-responder", "7", Duration.ofMillis(50)).toCompletableFuture().join());
    }

    @Test
    void shouldReplicateTableValues() throws InterruptedException
    {
        final Hearsay.Table limits = a.table("limits");
        limits.put("EURUSD", "1").toCompletableFuture().join();
        b.table("limits").onChange((key, value) -> received.add(key + "=" + value));
        assertEquals("EURUSD=1", received.take());
        try (Hearsay late = join("late", a.engine().localAddress()))
        {
            assertTrue(late.awaitInitialSync(LONG));
            assertEquals("1", late.table("limits").get("EURUSD"));
        }

        limits.remove("EURUSD");

        assertEquals("EURUSD=null", received.take());
        assertEquals(null, b.table("limits").get("EURUSD"));
    }

    @Test
    void shouldReportMembershipEvents() throws InterruptedException
    {
        a.onMember((event, member) -> received.add(event + " " + member.name()));
        assertEquals(List.of("JOINED a", "JOINED b"), sorted(received.take(), received.take()));

        b.close();

        assertEquals("LEFT b", received.take());
    }

    @Test
    void shouldReportCallbackExceptionAndContinue() throws InterruptedException
    {
        a.subscribe("x", (message) ->
        {
            throw new IllegalStateException(message.text());
        });
        a.subscribe("x", (message) -> received.add(message.text()));

        b.publish("x", "1");
        b.publish("x", "2");

        assertEquals(List.of("1", "2"), List.of(errors.take().getMessage(), errors.take().getMessage()));
        assertEquals(List.of("1", "2"), List.of(received.take(), received.take()));
    }

    @Test
    void shouldRejectLocalTopicHashCollisionAndReportRemoteOne() throws InterruptedException
    {
        assertTrue(a.awaitInitialSync(LONG));
        // The strings "plumless" and "buckeroo" have the same CRC-32.
        a.publish("plumless", "1").toCompletableFuture().join();
        assertTrue(assertThrows(IllegalArgumentException.class, () -> a.publish("buckeroo", "1"))
            .getMessage().contains("plumless"));

        b.subscribe("buckeroo", message -> {});

        assertTrue(errors.take().getMessage().contains("same hash"));
        assertThrows(IllegalArgumentException.class, () -> b.table("hearsay.topics"));
    }

    @Test
    void shouldDeliverPendingMessageOnClose()
    {
        a.subscribe("x", (message) -> received.add(message.text()));
        final CompletableFuture<Receipt> last = b.publish("x", "last").toCompletableFuture();

        b.close();

        last.join();
        Await.until(() -> received.contains("last"), "the last message");
        assertThrows(CompletionException.class, () -> b.publish("x", "too late").toCompletableFuture().join());
    }
}
