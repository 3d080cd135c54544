package io.hearsay.system.callback;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.GapException;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that a slow, blocked or failing listener or responder does not affect other callbacks. */
class BlockedCallbackTest extends SimulatedFixture
{
    @Test
    void shouldCompleteFuturesThatCallbacksWaitFor()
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

        assertEquals(List.of("remote", "local"), List.of(take(events), take(events)));
    }

    @Test
    void shouldDeliverToOtherListenersWhileOneIsBlocked()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> smallQueue(context).option("hearsay.logLength", "1m"));
        final StatusPage page = new StatusPage(GossipEngine.of(b).directory(), host("b"));
        b.topic("slow").subscribe(message -> events.add(block() + " " + message.value()));
        b.topic("later").subscribe(message -> events.add("later"));
        b.onGap(gap -> events.add(gap.toString()));

        a.topic("slow").publish("1");
        a.topic("slow").publish("2");
        for (int i = 0; i < 30; i++) // Publish more data than the message log and the delivery ring can hold.
        {
            get(a.topic("prices").publish("x".repeat(100_000)));
        }
        a.topic("later").publish("");

        assertEquals("later", take(events));
        assertEquals(1, blockedCount());
        get(b.topic("other").publish(""));
        awaitError("topic \"slow\" has been blocked");
        assertTrue(b.health().isHealthy());
        assertTrue(page.status().isReady());

        b.endpoint("slow").serveSync(request -> block());
        request(a, "b", "slow", "", NEVER);
        awaitError("endpoint \"slow\" has been blocked");
        assertFalse(b.health().isHealthy());
        assertFalse(page.status().isReady());
        assertTrue(page.status().text().startsWith(b.health().problems().get(0)));

        release();
        assertEquals(List.of("released 1", "released 2"), List.of(take(events), take(events)));
        awaitHealthy(b);
        await(() -> page.status().isReady(), "readiness");
    }

    @Test
    void shouldReportOverflowBeforeLaterMessages()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", SimulatedFixture::smallQueue);
        final CompletableFuture<Message<String>> end = new CompletableFuture<>();
        final AtomicLong next = new AtomicLong();
        b.topic("end").subscribe(end::complete);
        b.topic("slow").subscribe(message ->
        {
            block();
            if (Long.parseLong(message.value().trim()) != next.getAndIncrement())
            {
                events.add(message.value().trim());
            }
        }, SubscriptionOptions.defaults().gapHandler(gap -> next.addAndGet(gap.count())));

        IntStream.range(0, 1_500).forEach(i -> a.topic("slow").publish(i + " ".repeat(1_000)));
        a.topic("end").publish("");
        await(end::isDone, "the last message");
        await(() -> errors.stream().anyMatch(error -> error instanceof GapException ex &&
            ex.gap().cause() == GapCause.SLOW_CONSUMER && ex.gap().topics().equals(Set.of("slow"))), "the gap");
        release();
        awaitHealthy(b);
        a.topic("slow").publish("1500");

        await(() -> next.get() == 1_501, "each message or its gap");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldApplyBackPressureInsteadOfDroppingForSlowListener()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", SimulatedFixture::smallQueue);
        b.topic("slow").subscribe(message ->
        {
            get(a.topic("round trip").publish(""));
            events.add(message.value().trim());
        });

        IntStream.range(0, 200).forEach(i -> a.topic("slow").publish(i + " ".repeat(8_000)));

        for (int i = 0; i < 200; i++)
        {
            assertEquals(Integer.toString(i), take(events));
        }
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
        join("b", SimulatedFixture::smallQueue).endpoint("limit").serveSync(request -> block());

        final CompletableFuture<String> first = request(a, "b", "limit", "", NEVER);
        IntStream.range(0, 1_000).forEach(i -> request(a, "b", "limit", " ".repeat(1_000), NEVER));

        assertFails("its handler is overloaded", request(a, "b", "limit", "", NEVER));
        release();
        assertEquals("released", get(first));
    }
}
