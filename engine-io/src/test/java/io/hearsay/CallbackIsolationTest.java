package io.hearsay;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.metrics.StatusPage;
import org.agrona.LangUtil;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
        b.topic("orders").subscribe(message -> LangUtil.rethrowUnchecked(new IOException("checked")));
        b.topic("orders").subscribe(message -> LangUtil.rethrowUnchecked(new StackOverflowError()));
        b.topic("orders").subscribe(message -> Thread.currentThread().interrupt());
        b.topic("orders").subscribe(
            message -> events.add(message.value() + " " + Thread.currentThread().isInterrupted()));

        a.topic("orders").publish("1").cancel(true);
        get(a.topic("orders").publish("2"));

        assertEquals(List.of("1 false", "2 false"), List.of(events.take(), events.take()));
        awaitError("checked");
        awaitError("StackOverflowError");
        get(b.topic("other").publish(""));
    }

    @Test
    void shouldCompleteFuturesThatCallbacksWaitFor() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        a.endpoint("limit").serveSync(request -> "remote");
        b.endpoint("limit").serveSync(request -> "local");
        b.topic("changed").subscribe(message ->
        {
            get(b.topic("other").publish("").thenRun(() -> get(b.table("limits").put("key", "value"))));
            events.add(get(request(b, message.value(), "limit", "", NEVER)));
        });

        a.topic("changed").publish("a");
        a.topic("changed").publish("b");

        assertEquals(List.of("remote", "local"), List.of(events.take(), events.take()));
    }

    @Test
    void shouldDeliverToOtherListenersWhileOneIsBlocked() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final StatusPage page = new StatusPage(b.engine().directory(), Host.REAL);
        b.topic("slow").subscribe(message -> events.add(block() + " " + message.value()));
        b.topic("later").subscribe(message -> events.add("later"));
        b.onGap(gap -> events.add(gap.toString()));

        a.topic("slow").publish("1");
        a.topic("slow").publish("2");
        for (int i = 0; i < 300; i++) // Publish more data than the message log and the delivery ring can hold.
        {
            get(a.topic("prices").publish("x".repeat(100_000)));
        }
        a.topic("later").publish("");

        assertEquals("later", events.take());
        assertEquals(1, blocked.get());
        get(b.topic("other").publish(""));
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
        final CompletableFuture<Message<String>> end = new CompletableFuture<>();
        final AtomicLong next = new AtomicLong();
        b.onGap(gap -> next.addAndGet(gap.count()));
        b.topic("end").subscribe(end::complete);
        b.topic("slow").subscribe(message ->
        {
            block();
            if (Long.parseLong(message.value().trim()) != next.getAndIncrement())
            {
                events.add(message.value().trim());
            }
        });

        IntStream.range(0, 1_500).forEach(i -> a.topic("slow").publish(i + " ".repeat(1_000)));
        a.topic("end").publish("");
        get(end);
        awaitError("LISTENER_OVERFLOW");
        release.countDown();
        awaitHealthy(b);
        a.topic("slow").publish("1500");

        Await.until(() -> next.get() == 1_501, "each message or its gap");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldApplyBackPressureInsteadOfDroppingForSlowListener() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", HearsayFixture::smallQueue);
        b.topic("slow").subscribe(message ->
        {
            get(a.topic("round trip").publish(""));
            events.add(message.value().trim());
        });

        IntStream.range(0, 200).forEach(i -> a.topic("slow").publish(i + " ".repeat(8_000)));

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
        b.table("limits").watch(change -> block());
        b.endpoint("limit").serveSync(request -> block());
        b.topic("later").subscribe(message -> events.add("later"));

        get(a.table("limits").put("key", "value"));
        request(b, "b", "limit", "", NEVER);
        Await.until(() -> blocked.get() == 4, "all callbacks to block");
        assertFails(TimeoutException.class, request(b, "b", "limit", "", Duration.ofMillis(50)));
        get(b.topic("later").publish(""));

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
        a.endpoint("limit").serveSync(request -> get(response));
        IntStream.range(0, 200).forEach(i -> request(b, "a", "limit", "", NEVER).thenRun(this::block));

        response.complete("");

        Await.until(() -> blocked.get() == 200, "all stages to block");
        get(b.topic("other").publish(""));
        b.close();
        Await.until(() -> interrupted.get() == 200, "all stages to be interrupted");
    }

    @Test
    void shouldFailRequestWithTheRespondersReason()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.endpoint("throws").serveSync(request -> Integer.toString(Integer.parseInt(request.value())));
        b.endpoint("null").serveSync(request -> null);
        b.endpoint("long").serveSync(request -> "x".repeat(2_000_000));
        b.endpoint("empty").serveSync(request -> "");

        assertFails("NumberFormatException: For input string: \"EURUSD\"", request(a, "b", "throws", "EURUSD", NEVER));
        assertFails("returned null", request(a, "b", "null", "", NEVER));
        assertFails("2000000 bytes", request(a, "b", "long", "", NEVER));
        assertFails("no responder", request(a, "b", "absent", "", NEVER));
        assertEquals("", get(request(a, "b", "empty", "", NEVER)));
        awaitError("NumberFormatException");
    }

    @Test
    void shouldFailRequestsThatOverflowBlockedResponder()
    {
        final Hearsay a = join("a");
        join("b", HearsayFixture::smallQueue).endpoint("limit").serveSync(request -> block());

        final CompletableFuture<String> first = request(a, "b", "limit", "", NEVER);
        IntStream.range(0, 1_000).forEach(i -> request(a, "b", "limit", " ".repeat(1_000), NEVER));

        assertFails("backlog is full", request(a, "b", "limit", "", NEVER));
        release.countDown();
        assertEquals("released", get(first));
    }
}
