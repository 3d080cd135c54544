package io.hearsay;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class EngineThreadCallbackTest extends HearsayFixture
{
    @BeforeEach
    void useEngineThread()
    {
        usesEngineThread = true;
    }

    @Test
    void shouldRunListenersAndFuturesOnTheEngineThread() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final CompletableFuture<String> response = new CompletableFuture<>();
        b.topic("t").subscribe(message -> events.add("topic " + Thread.currentThread().getName()));
        get(b.table("t").watch(change -> events.add("table " + Thread.currentThread().getName())).ready());
        get(b.endpoint("e").serve(request -> response).ready());

        a.topic("t").publish("x");
        assertEquals("topic hearsay-b", events.take());
        a.table("t").put("k", "v");
        assertEquals("table hearsay-b", events.take());
        request(a, "b", "e", "x", LONG).thenRun(() -> events.add(Thread.currentThread().getName()));
        response.complete("y");
        assertEquals("hearsay-a", events.take());
    }

    @Test
    void shouldLetACallbackPublishMoreThanThePublicationRingHolds()
    {
        final int count = 5_000;
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.option("hearsay.publicationRingLength", "64k"));
        final AtomicInteger received = new AtomicInteger();
        a.topic("out").subscribe(message -> received.incrementAndGet());
        b.topic("in").subscribe(message ->
        {
            for (int i = 0; i < count; i++)
            {
                b.topic("out").publish("x".repeat(100));
            }
        });

        a.topic("in").publish("go");

        Await.until(() -> received.get() == count, "all messages");
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldLoseNothingWhenListenersPublishDuringAFlood()
    {
        final int count = Seeded.count(6_000, 30_000);
        final List<Hearsay> cluster = List.of(join("a"), join("b"), join("c"));
        final AtomicInteger received = new AtomicInteger();
        for (final Hearsay node : cluster)
        {
            final Topic<String> out = node.topic("out");
            out.subscribe(message -> received.incrementAndGet());
            if (node != cluster.get(0))
            {
                node.topic("in").subscribe(message -> out.publish(message.value()));
            }
            node.onGap(gap -> events.add(gap.toString()));
        }

        for (int i = 0; i < count && events.isEmpty(); i++)
        {
            cluster.get(0).topic("in").publish("x".repeat(1_000));
        }

        Await.until(() -> received.get() == 6 * count || !events.isEmpty(), "all messages");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldLetACallbackReadItsTableWrite() throws InterruptedException
    {
        final Hearsay a = join("a");
        a.topic("t").subscribe(message ->
        {
            a.table("t").put("k", message.value());
            events.add("" + a.table("t").get("k"));
        });

        join("b").topic("t").publish("v");

        assertEquals("v", events.take());
    }

    @Test
    void shouldCloseFromACallback() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        get(a.endpoint("e").serve(request -> new CompletableFuture<>()).ready());
        final CompletableFuture<String> pending = request(b, "a", "e", "x", NEVER);
        b.topic("t").subscribe(message ->
        {
            b.close();
            events.add("returned");
        });

        a.topic("t").publish("x");

        assertEquals("returned", events.take());
        assertFails(NodeClosedException.class, pending);
        Await.until(() -> a.members().size() == 1, "the member to leave");
    }

    @Test
    void shouldFailPendingRequestsWhenTheEngineIsClosedDirectly()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        get(a.endpoint("e").serve(request -> new CompletableFuture<>()).ready());
        final CompletableFuture<String> pending = request(b, "a", "e", "x", NEVER);

        GossipEngine.of(b).close();

        assertFails(HearsayException.class, pending);
    }

    @Test
    void shouldSurviveACallbackThatThrowsOrInterrupts() throws InterruptedException
    {
        final Hearsay a = join("a");
        join("b").topic("t").subscribe(message ->
        {
            events.add(message.value());
            Thread.currentThread().interrupt();
            throw new IllegalStateException("thrown by the test");
        });

        a.topic("t").publish("1");
        awaitError("thrown by the test");
        get(a.topic("t").publish("2"));

        assertEquals(List.of("1", "2"), List.of(events.take(), events.take()));
    }

    @Test
    void shouldKeepTimeoutsAndHealthWhileACallbackBlocksTheEngine() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        get(a.endpoint("e").serve(request -> new CompletableFuture<>()).ready());
        b.topic("t").subscribe(message -> events.add(block() + " " + Thread.currentThread().getName()));
        a.topic("t").publish("1");
        Await.until(() -> blocked.get() == 1, "the listener to block");

        assertFails(TimeoutException.class, request(b, "a", "e", "x", Duration.ofMillis(100)));
        awaitProblem(b, "has been blocked");
        awaitError("has blocked the engine's thread");

        release.countDown();
        awaitHealthy(b);
        a.topic("t").publish("2");
        assertEquals("released hearsay-b", events.take());
        assertEquals("released hearsay-callbacks", events.take());
    }

    @Test
    void shouldRejectTheOptionForAnAttachedNode()
    {
        assertThrows(
            IllegalArgumentException.class, Hearsay.builder().attach(parent).callbacksOnEngineThread(true)::build);
    }
}
