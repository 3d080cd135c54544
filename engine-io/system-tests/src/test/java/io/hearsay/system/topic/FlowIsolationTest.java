package io.hearsay.system.topic;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.GapException;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.Topic;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.metrics.StatusPage;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies in virtual time that a slow listener or member delays only its own flow. */
class FlowIsolationTest extends SimulatedFixture
{
    private static final String KILOBYTE = "x".repeat(1_000);

    private final Map<String, Integer> counts = new HashMap<>();

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(ints = {1, 8})
    void shouldPacePublishersToASlowListenerWithoutLoss(final int publisherCount)
    {
        verifyPacing(publisherCount);
    }

    @Tag("long")
    @Test
    void shouldPaceAHundredPublishers()
    {
        verifyPacing(100);
    }

    private void verifyPacing(final int publisherCount)
    {
        final Hearsay slow = join("slow", context -> context.option("hearsay.deliveryRingLength", "256k"));
        slow.topic("bulk").subscribe(message ->
        {
            counts.merge(message.sender().name(), 1, Integer::sum);
            host("slow").pause(Duration.ofMillis(10).toNanos());
        });
        final List<Topic<String>> topics = IntStream.range(0, publisherCount)
            .mapToObj(i -> build("publisher-" + i, context -> context).start().topic("bulk")).toList();
        nodes.forEach(node -> assertTrue(node.awaitMembers(nodes.size(), LONG)));

        offer(topics, 800 / publisherCount, 50, 10);
        final int accepted = offer(topics, 800 / publisherCount, 50, 10);

        assertEquals(1_000, accepted, 250, "The listener takes 1,000 messages in ten seconds.");
        assertTrue(errors.stream().noneMatch(GapException.class::isInstance), errors::toString);
        assertEquals(publisherCount, counts.size());
        awaitError("member slow at " + host("slow").address() + " on topic \"bulk\". Its listener");
        awaitError("a listener for topic \"bulk\" cannot keep up");
    }

    /** Makes each topic offer a number of messages per second, and returns how many were accepted. */
    private int offer(final List<Topic<String>> topics, final int rate, final int stepMs, final int seconds)
    {
        int accepted = 0;
        for (int ms = 0; ms < 1_000 * seconds; ms += stepMs)
        {
            final int due = (ms + stepMs) * rate / 1_000 - ms * rate / 1_000;
            for (final Topic<String> topic : topics)
            {
                accepted += (int)IntStream.range(0, due).filter(i -> topic.tryPublish(KILOBYTE)).count();
            }
            simulation.run(Duration.ofMillis(stepMs));
        }
        return accepted;
    }

    @Tag("long")
    @Test
    void shouldLeaveTheLinkToAnotherBulkTopicBesideASlowListener()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.option("hearsay.deliveryRingLength", "256k"));
        simulation.network().limitUplink(host("a").address(), new LinkRate(20_000_000, 64 * 1024));
        b.topic("fast").subscribe(message -> counts.merge("fast", 1, Integer::sum));
        b.topic("slow").subscribe(message -> host("b").pause(Duration.ofMillis(10).toNanos()));
        final List<Topic<String>> both = List.of(a.topic("fast"), a.topic("slow"));
        offer(both.subList(0, 1), 4_000, 5, 1);
        final int start = counts.get("fast");
        offer(both.subList(0, 1), 4_000, 5, 2);
        final int alone = counts.get("fast") - start;

        offer(both, 4_000, 5, 3);
        final int before = counts.get("fast");
        offer(both, 4_000, 5, 2);

        final int beside = counts.get("fast") - before;
        assertTrue(beside >= alone * 0.8, () -> beside + " messages instead of " + alone);
    }

    @Tag("ci")
    @Test
    void shouldPaceOneWayMessagesToASlowListener()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", SimulatedFixture::smallQueue);
        b.topic("x").subscribe(message ->
        {
            events.add("");
            host("b").pause(Duration.ofMillis(20).toNanos());
        });

        for (int i = 0; i < 1_000; i++)
        {
            a.topic("x").send(a.member("b").orElseThrow(), KILOBYTE);
            simulation.run(Duration.ofMillis(1));
        }

        assertTrue(events.size() > 500, "The sender is far ahead of the listener, which has " + events.size());
        await(() -> events.size() == 1_000, "all messages");
    }

    @Tag("ci")
    @Test
    void shouldPaceManySlowListenersThatShareAnExecutor()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.option("hearsay.deliveryRingLength", "256k"));
        final Executor executor = host("b").newScheduler("listeners");
        final List<Topic<String>> topics = IntStream.range(0, 400).mapToObj(i -> a.topic("bulk-" + i)).toList();
        IntStream.range(0, topics.size()).forEach(i ->
            b.topic("bulk-" + i).subscribe(message -> host("b").pause(Duration.ofMillis(20).toNanos()), executor));
        b.endpoint("echo").serveSync(Message::value);

        offer(topics, 1, 1_000, 25);

        assertEquals("x", get(request(a, "b", "echo", "x", Duration.ofMillis(50))));
        assertTrue(errors.stream().noneMatch(GapException.class::isInstance), errors::toString);
    }

    @Test
    void shouldPreferTheLessBusyServer()
    {
        final Hearsay a = join("a");
        get(join("b").endpoint("work").serveSync(request -> "b").ready());
        get(join("c").endpoint("work").serveSync(request -> "c").ready());
        host("b").vanish();

        for (int i = 0; i < 100; i++)
        {
            a.endpoint("work").requestAny("", NEVER).thenAccept(events::add);
            simulation.run(Duration.ofMillis(10));
        }

        assertEquals(99, events.size());
    }

    @Test
    void shouldNameTheLimitInExceptionsAndOnTheStatusPage()
    {
        final Hearsay a =
            create("a", builder -> builder.option("hearsay.maxBlockTime", "0s").errorHandler(errors::add)).start();
        final Hearsay b = join("b", SimulatedFixture::smallQueue);
        b.topic("bulk").subscribe(message -> host("b").pause(Duration.ofMillis(100).toNanos()));
        final Topic<String> topic = a.topic("bulk");

        offer(List.of(topic), 200, 50, 5);

        IntStream.range(0, 10).forEach(i -> topic.tryPublish(KILOBYTE));
        assertFails("is slowed down by member b ", topic.publish(KILOBYTE));
        final String status = new StatusPage(GossipEngine.of(a).directory(), host("a")).status().text();
        assertTrue(status.contains("by member b at " + host("b").address() + " on topic \"bulk\""), status);
    }

    @Test
    void shouldKeepOtherFlowsOfTheSameNodeAheadOfASlowListener()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", SimulatedFixture::smallQueue);
        final NearCache<String, String> writer = NearCache.create(a, "c", Caffeine.newBuilder());
        final NearCache<String, String> reader = NearCache.create(b, "c", Caffeine.newBuilder());
        b.topic("bulk").subscribe(message -> host("b").pause(Duration.ofMillis(100).toNanos()));
        b.topic("small").subscribe(message -> events.add(message.value()));
        b.table("t").watch(change -> events.add(change.newValue()));
        b.endpoint("echo").serveSync(Message::value);
        offer(List.of(a.topic("bulk")), 200, 50, 2);
        reader.get("key", key -> "old");
        assertEquals("old", reader.getIfPresent("key"));

        a.topic("small").publish("message");
        a.table("t").put("key", "value");
        writer.invalidate("key");
        request(a, "b", "echo", "response", NEVER).thenAccept(events::add);
        simulation.run(Duration.ofMillis(20));

        assertEquals(Set.of("message", "value", "response"), Set.copyOf(events));
        assertNull(reader.getIfPresent("key"));
    }

    @Test
    void shouldServeOtherMembersWhileOneCannotTakeItsResponses()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay c = join("c");
        a.endpoint("load").serveSync(request -> KILOBYTE.repeat(Integer.parseInt(request.value())));
        simulation.network().limitHost(host("c").address(), new LinkRate(20_000_000, 50_000));
        final List<CompletableFuture<String>> large =
            IntStream.range(0, 30).mapToObj(i -> request(c, "a", "load", "300", NEVER)).toList();
        simulation.run(Duration.ofMillis(200));

        assertEquals(KILOBYTE, get(request(b, "a", "load", "1", Duration.ofMillis(50))));
        large.forEach(response -> assertEquals(300_000, get(response).length()));
    }

    @Test
    void shouldMoveRequestAnyAwayFromAnOverloadedHandler()
    {
        final Hearsay a = join("a");
        get(join("b").endpoint("work").serveSync(request -> block()).ready());
        get(join("c").endpoint("work").serveSync(request -> "c").ready());
        IntStream.range(0, 5).forEach(i -> request(a, "b", "work", "", NEVER));
        simulation.run(Duration.ofSeconds(1));

        IntStream.range(0, 10).forEach(i ->
            assertEquals("c", get(a.endpoint("work").requestAny("", Duration.ofSeconds(1)))));
    }

    @Test
    void shouldSayThatARequestTimedOutInTheLocalQueue()
    {
        final Hearsay a = join("a");
        join("b");
        simulation.network().limitHost(host("b").address(), new LinkRate(1_000_000, 20_000));
        IntStream.range(0, 10).forEach(i -> a.topic("x").send(a.member("b").orElseThrow(), KILOBYTE.repeat(100)));

        assertFails("spent 500 ms of that time on this node", request(a, "b", "echo", "", Duration.ofMillis(500)));
    }

    @Test
    void shouldKeepTheBacklogOfABlockedListenerThatHoldsNobodyBack()
    {
        final Hearsay a = join("a", SimulatedFixture::smallQueue);
        a.topic("x").subscribe(message -> events.add(block()));
        IntStream.range(0, 150).forEach(i -> a.topic("x").publish(KILOBYTE));
        simulation.run(Duration.ofSeconds(20));

        release();

        await(() -> events.size() == 150, "all messages");
    }

    @Tag("ci")
    @Test
    void shouldNotDeadlockWhenFullListenersPublishToEachOther()
    {
        for (final String name : List.of("a", "b"))
        {
            final Hearsay node = join(name, context -> smallQueue(context).option("hearsay.logLength", "256k")
                .option("hearsay.publicationRingLength", "64k"));
            node.topic(name).subscribe(message ->
            {
                counts.merge(name, 1, Integer::sum);
                IntStream.range(0, counts.get(name) < 1_000 ? 3 : 0)
                    .forEach(i -> node.topic("a".equals(name) ? "b" : "a").publish(message.value()));
            });
        }

        nodes.get(0).topic("b").publish(KILOBYTE);

        simulation.run(Duration.ofSeconds(60));

        assertTrue(Math.max(counts.get("a"), counts.get("b")) >= 1_000, counts::toString);
        nodes.forEach(this::awaitHealthy);
        nodes.forEach(node -> get(node.topic("other").publish("")));
    }
}
