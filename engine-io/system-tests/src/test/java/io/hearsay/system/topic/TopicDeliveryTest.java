package io.hearsay.system.topic;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

import io.hearsay.BackPressureException;
import io.hearsay.Codec;
import io.hearsay.CodecException;
import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.MemberUnreachableException;
import io.hearsay.Message;
import io.hearsay.NodeClosedException;
import io.hearsay.Receipt;
import io.hearsay.Subscription;
import io.hearsay.Topic;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TopicName;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests publishing and subscribing through the high-level API. */
class TopicDeliveryTest extends SimulatedFixture
{
    record Order(String symbol, long quantity)
    {
    }

    @Test
    void shouldDeliverTypedMessagesToEveryNode()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Queue<Message<Order>> received = new ArrayDeque<>();
        a.topic("orders", Codec.json(Order.class)).subscribe(received::add);
        b.topic("orders").subscribe(message -> events.add(message.isLocal() + " " + message.value()));

        get(b.topic("orders", Codec.json(Order.class)).publish(new Order("Grüße", 5)));

        final Message<Order> message = take(received);
        assertEquals(new Order("Grüße", 5), message.value());
        assertEquals("orders", message.topic());
        assertEquals(b.self(), message.sender());
        assertFalse(message.isLocal());
        assertEquals("true {\"symbol\":\"Grüße\",\"quantity\":5}", take(events));
    }

    @Test
    void shouldReportUndecodableMessagesAndFailingListenersAndContinue()
    {
        final Hearsay a = join("a");
        a.topic("x", Codec.json(Order.class)).subscribe(message -> events.add("" + 10 / message.value().quantity()));

        List.of("garbage", "null", "{\"quantity\":0}", "{\"quantity\":2}").forEach(a.topic("x")::publish);

        assertEquals("5", take(events));
        assertTrue(assertInstanceOf(CodecException.class, take(errors)).getMessage().contains("topic \"x\" (a ("));
        assertInstanceOf(CodecException.class, take(errors));
        assertInstanceOf(ArithmeticException.class, take(errors));
    }

    @Test
    void shouldKeepAListenerFromModifyingTheBytesOfOtherListeners()
    {
        final Hearsay a = join("a");
        for (int i = 0; i < 2; i++)
        {
            a.topic("x", Codec.bytes()).subscribe(message -> events.add("" + (char)message.value()[0]++));
        }
        a.topic("x").subscribe(message -> events.add(message.value()));

        a.topic("x").publish("A");

        assertEquals(List.of("A", "A", "A"), List.of(take(events), take(events), take(events)));
    }

    @Test
    void shouldKeepTopicsWithTheSameNumberApart()
    {
        assertEquals(TopicName.of("plumless").number(), TopicName.of("buckeroo").number());
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.topic("plumless").subscribe(message -> events.add("plumless " + message.value()));
        b.topic("buckeroo").subscribe(message -> events.add("buckeroo " + message.value()));

        a.topic("plumless").publish("1");
        a.topic("buckeroo").publish("2");

        assertEquals(Set.of("plumless 1", "buckeroo 2"), Set.of(take(events), take(events)));
    }

    @Test
    void shouldDiscardQueuedMessagesWhenTheSubscriptionCloses()
    {
        final Topic<String> topic = join("a").topic("x");
        final Subscription subscription = topic.subscribe(message -> events.add(block() + " " + message.value()));
        topic.subscribe(message -> events.add(message.value()));
        topic.publish("1");
        topic.publish("2");
        assertEquals(List.of("1", "2"), List.of(take(events), take(events)));

        subscription.close();
        subscription.close();
        release();

        assertEquals("released 1", take(events));
        awaitHealthy(nodes.get(0));
        topic.publish("3");
        assertEquals("3", take(events));
    }

    @Test
    void shouldBoundTheQueueOfABlockedExecutorAndReportTheGap()
    {
        final Hearsay a = join("a", SimulatedFixture::smallQueue);
        final AtomicLong accounted = new AtomicLong();
        a.onGap(gap -> accounted.addAndGet(gap.count()));
        a.topic("slow").subscribe(
            message -> accounted.addAndGet(block().isEmpty() ? 0 : 1), host("a").newScheduler("pool"));
        a.topic("end").subscribe(message -> events.add("end"));

        IntStream.range(0, 1_500).forEach(i -> a.topic("slow").publish(" ".repeat(1_000)));
        a.topic("end").publish("");

        assertEquals("end", take(events));
        awaitError("SLOW_CONSUMER");
        assertEquals(Hearsay.State.DEGRADED, a.state());
        release();
        await(() -> accounted.get() == 1_500, "each message or its gap");
        awaitHealthy(a);
    }

    @ParameterizedTest
    @ValueSource(strings = {"room.*", "room*", "room.>", "room/#", "room/+/users"})
    void shouldWarnOnceAboutATopicNameThatLooksLikeAPattern(final String pattern)
    {
        final Hearsay node = build("a", context -> context);
        List.of("room.1", "#general", "c++", pattern, "other.*")
            .forEach(name -> node.topic(name).subscribe(message -> events.add(message.topic())));

        node.start().topic(pattern).publish("");

        assertEquals(pattern, take(events));
        assertTrue(take(errors).getMessage().contains("not patterns, so a listener for topic \"" + pattern + "\""));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldRetryAnExecutorThatRejectsTasks()
    {
        final Topic<String> topic = join("a").topic("x");
        final AtomicInteger attempts = new AtomicInteger();
        topic.subscribe(message -> events.add(message.value()), task ->
        {
            if (attempts.incrementAndGet() <= 3)
            {
                throw new RejectedExecutionException("full");
            }
            task.run();
        });

        topic.publish("1");
        topic.publish("2");

        assertEquals(List.of("1", "2"), List.of(take(events), take(events)));
        assertInstanceOf(RejectedExecutionException.class, take(errors));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldRejectMessagesDuringBackPressure()
    {
        final Hearsay a = create("a", builder ->
            GossipEngine.configure(
                builder.maxBlockTime(Duration.ofMillis(10)).errorHandler(errors::add), this::freezable))
            .start();
        final Topic<byte[]> topic = a.topic("x", Codec.bytes());
        freeze();

        assertTrue(IntStream.range(0, 100).anyMatch(i -> !topic.tryPublish(new byte[500_000])));
        assertFails(BackPressureException.class, topic.publish(new byte[500_000]));
        assertThrows(BackPressureException.class, () ->
            IntStream.range(0, 100).forEach(i -> topic.send(a.self(), new byte[500_000])));
        assertTrue(a.topic("other").tryPublish(""), "A full queue must reject only its own flow.");
        awaitError("BackPressureException");
    }

    @Test
    void shouldRejectInvalidArgumentsImmediately()
    {
        final Hearsay a = join("a");
        final Codec<String> failing = Codec.of(value -> null, bytes -> "");

        assertThrows(IllegalArgumentException.class, () -> a.topic(""));
        assertThrows(IllegalArgumentException.class, () -> a.topic("x".repeat(201)));
        assertThrows(IllegalArgumentException.class, () -> a.topic("\ud800"));
        assertThrows(CodecException.class, () -> a.topic("x", failing).publish(""));
        assertTrue(assertThrows(IllegalArgumentException.class, () -> a.topic("x").publish("v".repeat(2_000_000)))
            .getMessage().contains("2000000 bytes, but the limit is 1048574"));
    }

    @Test
    void shouldSendToOneMemberAndReportAnUnreachableOne()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        nodes.forEach(node -> node.topic("x").subscribe(message -> events.add(node.self().name() + message.value())));
        final Member destination = b.self();

        a.topic("x").send(destination, "1");
        assertEquals("b1", take(events));
        b.close();
        await(() -> a.members().size() == 1, "b to leave");
        a.topic("x").send(destination, "2");

        assertInstanceOf(MemberUnreachableException.class, take(errors));
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldExchangeMessagesWithThePollingApi()
    {
        final Hearsay a = join("a");
        final TopicName name = TopicName.of("prices");
        a.topic("prices").subscribe(message -> events.add(message.value()));
        try (GossipClient client = GossipEngine.of(a).newClient())
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[name.prefixLength() + 1]);
            buffer.putByte(name.putPrefix(buffer, 0), (byte)'7');
            assertTrue(client.offer(buffer, 0, 3, name.number()) > 0); // A truncated prefix is ignored.
            assertTrue(client.offer(buffer, 0, buffer.capacity(), name.number()) > 0);

            assertEquals("7", take(events));
            assertEquals("prices", TopicName.read(name.number(), buffer, 0, buffer.capacity()).toString());
            assertNull(TopicName.read(name.number(), buffer, 0, 3));
            assertNull(TopicName.read(name.number() ^ 1, buffer, 0, buffer.capacity()));
        }
    }

    @Test
    void shouldDeliverPendingMessageOnClose()
    {
        join("a").topic("x").subscribe(message -> events.add(message.value()));
        final Hearsay b = join("b");
        final CompletableFuture<Receipt> last = b.topic("x").publish("last");

        b.close();

        assertEquals(2, get(last).memberCount());
        assertEquals("last", take(events));
        assertFails(NodeClosedException.class, b.topic("x").publish("too late"));
        assertThrows(NodeClosedException.class, () -> b.topic("x").tryPublish("too late"));
    }
}
