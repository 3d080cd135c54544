package io.hearsay.system.callback;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.BackPressureException;
import io.hearsay.Hearsay;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.node.Node;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static io.hearsay.Hearsay.directExecutor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies the callbacks that run on the engine thread. */
@Tag("ci")
class DirectCallbackTest extends SimulatedFixture
{
    private final Hearsay a = join("a");
    private final Hearsay b = join("b", SimulatedFixture::smallQueue);

    /** Runs an action in a direct listener, and waits until it has returned normally. */
    private void callDirectly(final Hearsay node, final Runnable action)
    {
        node.topic("direct").subscribe(message ->
        {
            action.run();
            events.add("returned");
        }, directExecutor());
        a.topic("direct").publish("");
        assertEquals("returned", take(events));
    }

    private static void assertForbidden(final Executable wait)
    {
        final String message = assertThrows(IllegalStateException.class, wait).getMessage();
        assertTrue(message.contains("topic \"direct\", because a direct callback must not block"), message);
    }

    @Test
    void shouldDeliverInOrderDespiteErrorsUntilUnsubscribed()
    {
        final List<String> values = IntStream.range(0, 600).mapToObj(Integer::toString).toList();
        final Subscription[] subscription = new Subscription[1];
        subscription[0] = b.topic("orders").subscribe(message ->
        {
            events.add(message.value());
            if (events.size() == 1)
            {
                throw new StackOverflowError();
            }
            if (events.size() == 500)
            {
                subscription[0].close();
            }
        }, directExecutor());

        values.forEach(a.topic("orders")::publish);
        simulation.run(Duration.ofSeconds(1));

        assertEquals(values.subList(0, 500), List.copyOf(events));
        awaitError("StackOverflowError");
    }

    @Test
    void shouldRejectEveryWait()
    {
        final Hearsay unstarted = build("c", context -> context);
        callDirectly(b, () ->
        {
            assertForbidden(b.topic("other").publish("")::join);
            assertForbidden(b.table("limits").put("key", "value").thenRun(() -> {})::get);
            assertForbidden(() -> request(b, "a", "limit", "", NEVER).get(1, TimeUnit.DAYS));
            assertForbidden(() -> b.awaitMembers(3, LONG));
            assertForbidden(() -> Node.of(b).invalidations().await(LONG));
            assertForbidden(GossipEngine.of(b)::newClient);
            assertForbidden(unstarted::start);
            assertTrue(b.awaitMembers(2, LONG) && b.awaitInitialSync(LONG));
            assertFalse(b.awaitMembers(3, Duration.ZERO));
            unstarted.close();
        });
    }

    @Test
    void shouldFailImmediatelyDuringBackPressure()
    {
        callDirectly(b, () ->
        {
            final long startNs = host("b").nanoTime();
            final CompletableFuture<?> rejected = Stream.generate(() -> b.topic("other").publish("x".repeat(100_000)))
                .limit(500).filter(CompletableFuture::isDone).findFirst().orElseThrow();
            assertFails(BackPressureException.class, rejected);
            assertFails("a direct callback must not block", rejected);
            assertEquals(startNs, host("b").nanoTime());
        });
    }

    @Test
    void shouldLoseNoReplyWhenTwoNodesEchoBursts()
    {
        final String reply = "x".repeat(50_000);
        for (final Hearsay node : List.of(a, join("c")))
        {
            node.topic("pongs").subscribe(message -> events.add(""));
            node.topic("pings").subscribe(message -> node.topic("pongs").publish(reply), directExecutor());
        }

        IntStream.range(0, 200).forEach(i -> b.topic("pings").publish(""));

        await(() -> events.size() == 800, "both nodes to receive all replies");
    }

    @Test
    void shouldLoseNoTableWriteInBurst()
    {
        final String value = "x".repeat(800);
        a.topic("keys").subscribe(message -> a.table("limits").put(message.value(), value), directExecutor());

        IntStream.range(0, 3_000).forEach(i -> b.topic("keys").publish("key" + i));
        simulation.run(Duration.ofSeconds(5));

        assertEquals(3_000, b.table("limits").asMap().size());
    }

    @Test
    void shouldNameCallbackThatIsAlwaysSomewhatSlow()
    {
        b.topic("slow").subscribe(message -> host("b").pause(TimeUnit.MILLISECONDS.toNanos(50)), directExecutor());
        IntStream.range(0, 50).forEach(i -> a.topic("slow").publish(""));

        awaitError("ms in a listener for topic \"slow\"");
    }

    @Test
    void shouldStopWaitingForBlockedCallbackAtCloseTimeout()
    {
        b.topic("exit").subscribe(message -> block(), directExecutor());
        b.topic("exit").subscribe(message -> {}, directExecutor());
        a.topic("exit").publish("");
        awaitError("has been blocked");
        final CompletableFuture<?> receipt = b.topic("other").publish("");
        final long startNs = host("b").nanoTime();
        b.close();

        assertEquals(5_000, TimeUnit.NANOSECONDS.toMillis(host("b").nanoTime() - startNs), 200);
        assertTrue(receipt.isCompletedExceptionally());
        awaitError("is blocking the engine thread");
        release();
        await(() -> host("b").threadCount() == 0, "the engine to close");
    }

    @Test
    void shouldApplyBulkWriteCompletelyOrNotAtAll()
    {
        final Map<String, String> entries =
            IntStream.range(0, 2_000).boxed().collect(Collectors.toMap(i -> "k".repeat(100) + i, i -> ""));
        get(a.table("full").putAll(entries));
        final Map<String, String> full = a.table("full").asMap();
        final Map<String, String> empty = a.table("empty").asMap();
        callDirectly(a, () ->
        {
            assertFails("nothing was written", a.table("empty").putAll(entries));
            Stream.<Executable>of(
                () -> empty.putAll(entries), full::clear, full.keySet()::clear,
                () -> full.keySet().removeAll(entries.keySet()), () -> full.keySet().retainAll(List.of()))
                .forEach(write -> assertThrows(BackPressureException.class, write));
            empty.putAll(Map.of("first", "1", "second", "2"));
        });

        assertEquals(entries, full);
        assertEquals(Map.of("first", "1", "second", "2"), empty);
    }

    @Test
    void shouldRespondFromHandlerThatClosesItsNode()
    {
        get(b.endpoint("stop").serveSync(request ->
        {
            b.close();
            return DirectCall.isActive() ? "stopping" : "not direct";
        }, directExecutor()).ready());

        assertEquals("stopping", get(request(a, "b", "stop", "", LONG)));
        await(() -> host("b").threadCount() == 0, "the node to close");
    }

    @Test
    void shouldCloseEngineWithoutWaiting()
    {
        callDirectly(b, GossipEngine.of(b)::close);
        await(() -> host("b").threadCount() == 0, "the node to close");
    }

    @Test
    void shouldNameSlowCallbackOnce()
    {
        b.table("limits").watch(change -> host("b").pause(TimeUnit.MILLISECONDS.toNanos(150)), directExecutor());
        a.table("limits").put("first", "");
        a.table("limits").put("second", "");
        simulation.run(Duration.ofSeconds(1));

        assertEquals(1, errors.stream().filter(error -> error.toString().contains("table \"limits\"")).count());
    }

    @Test
    void shouldNameOnlyTheBlockedCallbackAndEnforceTimeouts()
    {
        b.topic("slow").subscribe(message -> block(), directExecutor());
        b.topic("later").subscribe(message -> events.add("later"), directExecutor());
        a.topic("slow").publish("");
        a.topic("later").publish("");

        awaitError("topic \"slow\" has been blocked");
        assertFalse(b.health().problems().toString().contains("later"));
        assertFails(TimeoutException.class, request(b, "a", "limit", "", Duration.ofMillis(50)));
        release();
        assertEquals("later", take(events));
        awaitHealthy(b);
    }

    @Test
    void shouldReportGapWhenSlowListenerSkips()
    {
        b.topic("prices").subscribe(
            message -> host("b").pause(TimeUnit.MILLISECONDS.toNanos(1)),
            SubscriptionOptions.defaults().executor(directExecutor()).skipWhenSlow(true)
            .gapHandler(gap -> events.add(gap.cause() + " " + DirectCall.isActive())));

        IntStream.range(0, 3_000).forEach(i -> a.topic("prices").publish(""));

        assertEquals("SLOW_CONSUMER true", take(events));
    }

    @Test
    void shouldApplyTheSameRulesOnAttachedNode()
    {
        final Hearsay attached = create("b", builder -> builder.attach(GossipEngine.of(b).directory())).start();
        callDirectly(attached, () -> assertForbidden(attached.topic("other").publish("")::join));
    }
}
