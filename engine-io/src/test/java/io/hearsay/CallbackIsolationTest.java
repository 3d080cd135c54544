package io.hearsay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.StatusPage;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Test;

/**
 * Verifies that failing or blocked application callbacks cannot stop timeouts, futures or later deliveries.
 */
class CallbackIsolationTest extends HearsayFixture
{
    @Test
    void shouldContinueAfterCheckedExceptionErrorAndInterrupt() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.subscribe("orders", message -> LangUtil.rethrowUnchecked(new IOException("checked")));
        b.subscribe("orders", message -> LangUtil.rethrowUnchecked(new StackOverflowError()));
        b.subscribe("orders", message -> Thread.currentThread().interrupt());
        b.subscribe("orders", message -> events.add(message.text() + " " + Thread.currentThread().isInterrupted()));

        a.publish("orders", "1").toCompletableFuture().cancel(true);
        get(a.publish("orders", "2"));

        assertEquals(List.of("1 false", "2 false"), List.of(events.take(), events.take()));
        awaitError("checked");
        awaitError("StackOverflowError");
        get(b.publish("other", ""));
    }

    @Test
    void shouldCompleteFuturesThatCallbacksWaitFor() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        a.onRequest("limit", request -> "remote");
        b.onRequest("limit", request -> "local");
        b.subscribe("changed", message ->
        {
            get(b.publish("other", "").thenRun(() -> get(b.table("limits").put("key", "value"))));
            events.add(get(b.request(message.text(), "limit", "", NEVER)));
        });

        a.publish("changed", "a");
        a.publish("changed", "b");

        assertEquals(List.of("remote", "local"), List.of(events.take(), events.take()));
    }

    @Test
    void shouldDeliverToOtherListenersWhileOneIsBlocked() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final StatusPage page = new StatusPage(b.engine().directory(), Host.REAL);
        b.subscribe("slow", message -> events.add(block() + " " + message.text()));
        b.subscribe("later", message -> events.add("later"));
        b.onGap(gap -> events.add(gap.toString()));

        a.publish("slow", "1");
        a.publish("slow", "2");
        for (int i = 0; i < 300; i++) // Publish more data than the message log and the delivery ring can hold.
        {
            get(a.publish("prices", "x".repeat(100_000)));
        }
        a.publish("later", "");

        assertEquals("later", events.take());
        assertEquals(1, blocked.get());
        get(b.publish("other", ""));
        assertFalse(b.health().isHealthy());
        awaitError("topic \"slow\" has been blocked");
        assertFalse(page.status().isReady());
        assertTrue(page.status().text().startsWith("delivery to the application is impaired"));

        release.countDown();
        assertEquals(List.of("released 1", "released 2"), List.of(events.take(), events.take()));
        awaitHealthy(b);
        Await.until(() -> page.status().isReady(), "readiness");
    }

    @Test
    void shouldReportOverflowBeforeLaterMessages()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", HearsayFixture::smallQueue);
        final CompletableFuture<Message> end = new CompletableFuture<>();
        final AtomicLong next = new AtomicLong();
        b.onGap(gap -> next.addAndGet(gap.count()));
        b.subscribe("end", end::complete);
        b.subscribe("slow", message ->
        {
            block();
            if (Long.parseLong(message.text().trim()) != next.getAndIncrement())
            {
                events.add(message.text().trim());
            }
        });

        IntStream.range(0, 1_500).forEach(i -> a.publish("slow", i + " ".repeat(1_000)));
        a.publish("end", "");
        get(end);
        awaitError("LISTENER_OVERFLOW");
        release.countDown();
        awaitHealthy(b);
        a.publish("slow", "1500");

        Await.until(() -> next.get() == 1_501, "each message or its gap");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldApplyBackPressureInsteadOfDroppingForSlowListener() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", HearsayFixture::smallQueue);
        b.subscribe("slow", message ->
        {
            get(a.publish("round trip", ""));
            events.add(message.text().trim());
        });

        IntStream.range(0, 200).forEach(i -> a.publish("slow", i + " ".repeat(8_000)));

        for (int i = 0; i < 200; i++)
        {
            assertEquals(Integer.toString(i), events.take());
        }
    }

    @Test
    void shouldContinueWhileEveryKindOfCallbackIsBlocked() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> onEngineCycle(context.errorHandler(error -> block()), () ->
        {
            if (isFrozen)
            {
                isFrozen = false;
                throw new IllegalStateException("an error on the engine thread");
            }
        }));
        freeze();
        b.onMember((event, member) -> block());
        b.table("limits").onChange((key, value) -> block());
        b.onRequest("limit", request -> block());
        b.subscribe("later", message -> events.add("later"));

        get(a.table("limits").put("key", "value"));
        b.request("b", "limit", "", NEVER);
        Await.until(() -> blocked.get() == 4, "all callbacks to block");
        assertFails("TIMED_OUT", b.request("b", "limit", "", Duration.ofMillis(50)));
        get(b.publish("later", ""));

        assertEquals("later", events.take());
        b.close();
        assertEquals(4, interrupted.get());
    }

    @Test
    void shouldCompleteFuturesWhileManyDependentStagesAreBlocked()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final CompletableFuture<String> response = new CompletableFuture<>();
        a.onRequest("limit", request -> get(response));
        IntStream.range(0, 200).forEach(i -> b.request("a", "limit", "", NEVER).thenRun(this::block));

        response.complete("");

        Await.until(() -> blocked.get() == 200, "all stages to block");
        get(b.publish("other", ""));
        b.close();
        Await.until(() -> interrupted.get() == 200, "all stages to be interrupted");
    }

    @Test
    void shouldFailRequestWithTheRespondersReason()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.onRequest("throws", request -> Integer.toString(Integer.parseInt(request.text())));
        b.onRequest("null", request -> null);
        b.onRequest("long", request -> "x".repeat(2_000_000));
        b.onRequest("empty", request -> "");

        assertFails("NumberFormatException: For input string: \"EURUSD\"", a.request("b", "throws", "EURUSD", NEVER));
        assertFails("returned null", a.request("b", "null", "", NEVER));
        assertFails("2000000 bytes", a.request("b", "long", "", NEVER));
        assertFails("no responder", a.request("b", "absent", "", NEVER));
        assertEquals("", get(a.request("b", "empty", "", NEVER)));
        awaitError("NumberFormatException");
    }

    @Test
    void shouldFailRequestsThatOverflowBlockedResponder()
    {
        final Hearsay a = join("a");
        join("b", HearsayFixture::smallQueue).onRequest("limit", request -> block());

        final CompletionStage<String> first = a.request("b", "limit", "", NEVER);
        IntStream.range(0, 1_000).forEach(i -> a.request("b", "limit", " ".repeat(1_000), NEVER));

        assertFails("backlog is full", a.request("b", "limit", "", NEVER));
        release.countDown();
        assertEquals("released", get(first));
    }
}
