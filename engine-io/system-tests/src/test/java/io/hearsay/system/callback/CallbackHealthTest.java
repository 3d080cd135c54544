package io.hearsay.system.callback;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Hearsay;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.node.table.ReservedTables;
import io.hearsay.system.fixture.SimulatedFixture;
import io.hearsay.system.swarm.LogCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that a blocked callback makes its node unhealthy only if it delays others or loses messages. */
class CallbackHealthTest extends SimulatedFixture
{
    private static final SubscriptionOptions SKIPPING = SubscriptionOptions.defaults().skipWhenSlow(true);
    private static final Duration BEYOND_STALL = Duration.ofSeconds(10);
    private static final String BLOCKED = " has been blocked for more than a second";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStayReadyWhileListenersOfEveryKindAreBlocked(final boolean isAttached)
    {
        final Hearsay owner = join("a");
        final Hearsay node = !isAttached ? owner : create("a", builder ->
            builder.attach(GossipEngine.of(owner).directory()).errorHandler(errors::add)).start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the initial sync");
        node.onState(state -> events.add(state.name()));
        node.onState(state -> block());
        node.onMember((event, member) -> block());
        node.table("t").watch(change -> block());
        node.topic("x").subscribe(message -> block());
        node.topic("x").subscribe(message -> block(), host("a").newScheduler("pool"));
        node.topic("async").subscribeAsync(message -> new CompletableFuture<>(), SubscriptionOptions.defaults());

        get(node.table("t").put("key", "value"));
        List.of("x", "x", "async").forEach(name -> get(node.topic(name).publish("")));
        simulation.run(BEYOND_STALL);

        assertEquals(List.of("RUNNING"), List.copyOf(events));
        assertEquals(
            List.of("a listener for table \"t\"", "a listener for topic \"async\"", "a listener for topic \"x\"",
                "a member listener", "a state listener"),
            blocked(node.health().notices()));
        assertTrue(hasWarning(Warning.Code.CALLBACK_DELAYED));
        assertFalse(hasWarning(Warning.Code.CALLBACK_STALLED));

        release();
        await(() -> node.health().notices().size() == 1, "the notices of the released listeners to end");
    }

    /** The watchers of roles and file stores only appear slow if their threads wait for a processor or a disk. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotBlameApplicationForWatcherOfReservedTable(final boolean isDirect)
    {
        final Hearsay node = join("a");
        final Table<String> table = ((ReservedTables)node).reservedTable("hearsay.test", Codec.text());
        table.watch(_ -> block(), isDirect ? Hearsay.directExecutor() : host("a").newScheduler("store"));

        table.put("key", "value");
        awaitBlocked();
        simulation.run(Duration.ofSeconds(3));
        release();
        simulation.run(Duration.ofSeconds(3));

        assertFalse(hasWarning(Warning.Code.CALLBACK_DELAYED));
        assertFalse(hasWarning(Warning.Code.CALLBACK_STALLED));
        assertFalse(hasWarning(Warning.Code.SLOW_LISTENER));
    }

    @Test
    void shouldLogAnErrorThatWasQueuedJustAfterTheErrorHandlerBlocked()
    {
        try (LogCapture log = new LogCapture())
        {
            final List<Throwable> logged = new ArrayList<>();
            log.add(host("a"), logged::add);
            final Hearsay node = create("a", builder -> builder.errorHandler(error -> block())).start();
            final Topic<String> topic = node.topic("t");
            topic.subscribe(message ->
            {
                throw new IllegalStateException(message.value());
            });

            topic.publish("first");
            awaitBlocked();
            topic.publish("second");

            await(() -> logged.stream().anyMatch(error -> "second".equals(error.getMessage())), "the log record");
            assertTrue(logged.stream().noneMatch(error -> "first".equals(error.getMessage())), logged.toString());
        }
    }

    @Test
    void shouldStayReadyWhileSkippingListenerAndGapListenerAreBlocked()
    {
        final Hearsay node = join("a", SimulatedFixture::smallQueue);
        node.onState(state -> events.add(state.name()));
        node.onGap(gap -> block());
        node.topic("x").subscribe(message -> block(), SKIPPING);

        IntStream.range(0, 500).forEach(i -> node.topic("x").publish(" ".repeat(1_000)));
        simulation.run(BEYOND_STALL);

        assertEquals(List.of("RUNNING"), List.copyOf(events));
        assertEquals(
            List.of("a gap listener", "a listener for topic \"x\""),
            blocked(node.health().notices()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldBeDegradedFromFullMailboxUntilProgressOrUnsubscribing(final boolean unsubscribes)
    {
        final Hearsay node = join("a", SimulatedFixture::smallQueue);
        final Subscription subscription = node.topic("x").subscribe(message -> block());
        get(node.topic("x").publish(""));
        simulation.run(BEYOND_STALL);
        node.onState(state -> events.add(state.name()));
        assertEquals("RUNNING", take(events));

        IntStream.range(0, 200).forEach(i -> node.topic("x").publish(" ".repeat(1_000)));
        assertEquals("DEGRADED", take(events));
        simulation.run(BEYOND_STALL);
        get(node.topic("x").publish("This makes the stalled listener skip its backlog."));
        awaitError("SLOW_CONSUMER");
        simulation.run(BEYOND_STALL);
        assertEquals(List.of(), List.copyOf(events));
        assertEquals(List.of("a listener for topic \"x\""), blocked(node.health().problems()));
        assertTrue(hasWarning(Warning.Code.CALLBACK_STALLED));

        if (unsubscribes)
        {
            subscription.close();
        }
        else
        {
            release();
        }
        assertEquals("RUNNING", take(events));
    }

    @Test
    void shouldBeDegradedWhileRequestHandlerIsBlocked()
    {
        final Hearsay node = join("a");
        get(node.endpoint("x").serveSync(request -> block()).ready());

        node.endpoint("x").requestAny("", NEVER);

        awaitProblem(node, "the handler of endpoint \"x\"");
    }

    /** Together, the backlogs exceed the budget. With the large messages, one message for each listener does. */
    @ParameterizedTest
    @CsvSource({"500, 100", "500, 3000", "20, 3000"})
    void shouldKeepDeliveringBesideManyBlockedListeners(final int count, final int length)
    {
        final Hearsay node = join("a", SimulatedFixture::smallQueue);
        final Topic<String> room = node.topic("room");
        IntStream.range(0, count).forEach(i -> room.subscribe(message -> block(), SKIPPING));
        room.subscribe(message -> events.add(""));

        assertTrue(deliveryMs(room, "") < 200, "The pool must grow quickly.");
        simulation.run(Duration.ofSeconds(2));
        for (int i = 0; i < 30; i++)
        {
            assertTrue(deliveryMs(room, " ".repeat(length)) < 200);
        }

        assertEquals(count, blockedCount());
        assertEquals(Hearsay.State.RUNNING, node.state());
        assertEquals(List.of("a listener for topic \"room\""), blocked(node.health().notices()));
    }

    @Tag("ci")
    @Test
    void shouldBeDegradedWhileBlockedListenersOccupyAllThreads()
    {
        final Hearsay node = join("a");
        final Topic<String> room = node.topic("room");
        IntStream.range(0, 1_024).forEach(i -> room.subscribe(message -> block(), SKIPPING));
        room.subscribe(message -> events.add("last"), SKIPPING);

        room.publish("");

        awaitProblem(node, "blocked callbacks occupy all threads");
        release();
        assertEquals("last", take(events));
        awaitHealthy(node);
    }

    private long deliveryMs(final Topic<String> topic, final String value)
    {
        final long startNs = simulation.network().nowNs();
        topic.publish(value);
        take(events);
        return TimeUnit.NANOSECONDS.toMillis(simulation.network().nowNs() - startNs);
    }

    /** Reduces each row that reports a blocked callback to the description of that callback. */
    private static List<String> blocked(final List<String> rows)
    {
        return rows.stream().map(row -> row.replaceFirst("^[^:]*: (.*)" + BLOCKED + ".*", "$1")).sorted().toList();
    }
}
