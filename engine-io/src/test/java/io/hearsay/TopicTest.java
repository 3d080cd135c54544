package io.hearsay;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.hearsay.engine.GossipClient;
import io.hearsay.engine.TestEngines;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.core.testing.Await;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests topics on real sockets and threads. */
class TopicTest extends HearsayFixture
{
    private final ExecutorService pool = Executors.newFixedThreadPool(4);

    record Order(String symbol, long quantity)
    {
    }

    @AfterEach
    void stopPool()
    {
        pool.shutdownNow();
    }

    @Test
    void shouldDeliverTypedMessagesToEveryNode() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final BlockingQueue<Message<Order>> received = new LinkedBlockingQueue<>();
        a.topic("orders", Codec.json(Order.class)).subscribe(received::add);
        b.topic("orders").subscribe(message -> events.add(message.isLocal() + " " + message.value()));

        get(b.topic("orders", Codec.json(Order.class)).publish(new Order("Grüße", 5)));

        final Message<Order> message = received.take();
        assertEquals(new Order("Grüße", 5), message.value());
        assertEquals("orders", message.topic());
        assertEquals(b.self(), message.sender());
        assertFalse(message.isLocal());
        assertEquals("true {\"symbol\":\"Grüße\",\"quantity\":5}", events.take());
    }

    @Test
    void shouldReportUndecodableMessagesAndFailingListenersAndContinue() throws InterruptedException
    {
        final Hearsay a = join("a");
        a.topic("x", Codec.json(Order.class)).subscribe(message -> events.add("" + 10 / message.value().quantity()));

        List.of("garbage", "null", "{\"quantity\":0}", "{\"quantity\":2}").forEach(a.topic("x")::publish);

        assertEquals("5", events.take());
        assertTrue(assertInstanceOf(CodecException.class, errors.take()).getMessage().contains("topic \"x\" (a ("));
        assertInstanceOf(CodecException.class, errors.take());
        assertInstanceOf(ArithmeticException.class, errors.take());
    }

    @Test
    void shouldKeepTopicsWithTheSameNumberApart() throws InterruptedException
    {
        assertEquals(TopicName.of("plumless").number(), TopicName.of("buckeroo").number());
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.topic("plumless").subscribe(message -> events.add("plumless " + message.value()));
        b.topic("buckeroo").subscribe(message -> events.add("buckeroo " + message.value()));

        a.topic("plumless").publish("1");
        a.topic("buckeroo").publish("2");

        assertEquals(List.of("plumless 1", "buckeroo 2"), List.of(events.take(), events.take()));
    }

    @Tag("long")
    @Test
    void shouldRetainNothingForAMillionTopicNames() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Consumer<Message<String>> stray = message -> events.add("stray");
        a.topic("last").subscribe(message -> events.add("last"));
        final long before = usedHeap();

        for (int i = 0; i < 1_000_000; i++)
        {
            final Topic<String> topic = a.topic("user." + i);
            topic.subscribe(stray).close();
            if (!topic.tryPublish(""))
            {
                get(topic.publish(""));
            }
        }
        a.topic("last").publish("");

        assertEquals("last", events.take());
        assertEquals(0, a.engine().counter("table-used"));
        assertTrue(usedHeap() - before < 8_000_000);
    }

    private static long usedHeap()
    {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    @Test
    void shouldDiscardQueuedMessagesWhenTheSubscriptionCloses() throws InterruptedException
    {
        final Topic<String> topic = join("a").topic("x");
        final Subscription subscription = topic.subscribe(message -> events.add(block() + " " + message.value()));
        topic.subscribe(message -> events.add(message.value()));
        topic.publish("1");
        topic.publish("2");
        assertEquals(List.of("1", "2"), List.of(events.take(), events.take()));

        subscription.close();
        subscription.close();
        release.countDown();

        assertEquals("released 1", events.take());
        awaitHealthy(nodes.get(0));
        topic.publish("3");
        assertEquals("3", events.take());
    }

    @Test
    void shouldKeepOrderOnAThreadPoolAndApplyBackPressure()
    {
        final Hearsay a = join("a");
        final AtomicInteger next = new AtomicInteger();
        join("b", HearsayFixture::smallQueue).topic("x").subscribe(
            message ->
            {
                if (Integer.parseInt(message.value().trim()) != next.get() ||
                    !Thread.currentThread().getName().startsWith("pool"))
                {
                    events.add(message.value());
                }
                next.incrementAndGet();
            },
            pool);

        IntStream.range(0, 20_000).forEach(i -> a.topic("x").publish(i + " ".repeat(200)));

        Await.until(() -> next.get() == 20_000, "all messages");
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldBoundTheQueueOfABlockedExecutorAndReportTheGap() throws InterruptedException
    {
        final Hearsay a = join("a", HearsayFixture::smallQueue);
        final AtomicLong accounted = new AtomicLong();
        a.onGap(gap -> accounted.addAndGet(gap.count()));
        a.topic("slow").subscribe(message -> accounted.addAndGet(block().isEmpty() ? 0 : 1), pool);
        a.topic("end").subscribe(message -> events.add("end"));

        IntStream.range(0, 1_500).forEach(i -> a.topic("slow").publish(" ".repeat(1_000)));
        a.topic("end").publish("");

        assertEquals("end", events.take());
        awaitError("LISTENER_OVERFLOW");
        assertEquals(Hearsay.State.DEGRADED, a.state());
        release.countDown();
        Await.until(() -> accounted.get() == 1_500, "each message or its gap");
        awaitHealthy(a);
    }

    @Test
    void shouldRetryAnExecutorThatRejectsTasks() throws InterruptedException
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

        assertEquals(List.of("1", "2"), List.of(events.take(), events.take()));
        assertInstanceOf(RejectedExecutionException.class, errors.take());
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldRejectMessagesDuringBackPressure()
    {
        final Hearsay a = TestEngines.builder(parent.resolve("a")).maxBlockTime(Duration.ofMillis(10))
            .onError(errors::add).engine(this::freezable).build().start();
        nodes.add(a);
        final Topic<byte[]> topic = a.topic("x", Codec.bytes());
        freeze();

        assertTrue(IntStream.range(0, 100).anyMatch(i -> !topic.tryPublish(new byte[500_000])));
        assertFails(BackPressureException.class, topic.publish(new byte[500_000]));
        assertThrows(BackPressureException.class, () -> topic.send(a.self(), new byte[500_000]));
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
    void shouldSendToOneMemberAndReportAnUnreachableOne() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        nodes.forEach(node -> node.topic("x").subscribe(message -> events.add(node.self().name() + message.value())));
        final Member destination = b.self();

        a.topic("x").send(destination, "1");
        assertEquals("b1", events.take());
        b.close();
        Await.until(() -> a.members().size() == 1, "b to leave");
        a.topic("x").send(destination, "2");

        assertInstanceOf(MemberUnreachableException.class, errors.take());
        assertEquals(List.of(), List.copyOf(events));
    }

    @Test
    void shouldExchangeMessagesWithThePollingApi() throws InterruptedException
    {
        final Hearsay a = join("a");
        final TopicName name = TopicName.of("prices");
        a.topic("prices").subscribe(message -> events.add(message.value()));
        try (GossipClient client = a.engine().newClient())
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(new byte[name.prefixLength() + 1]);
            buffer.putByte(name.putPrefix(buffer, 0), (byte)'7');
            assertTrue(client.offer(buffer, 0, 3, name.number()) > 0); // A truncated prefix is ignored.
            assertTrue(client.offer(buffer, 0, buffer.capacity(), name.number()) > 0);

            assertEquals("7", events.take());
            assertEquals("prices", TopicName.read(name.number(), buffer, 0, buffer.capacity()).toString());
            assertNull(TopicName.read(name.number(), buffer, 0, 3));
            assertNull(TopicName.read(name.number() ^ 1, buffer, 0, buffer.capacity()));
        }
    }

    @Test
    void shouldDeliverPendingMessageOnClose() throws InterruptedException
    {
        join("a").topic("x").subscribe(message -> events.add(message.value()));
        final Hearsay b = join("b");
        final CompletableFuture<Receipt> last = b.topic("x").publish("last");

        b.close();

        assertEquals(2, get(last).memberCount());
        assertEquals("last", events.take());
        assertFails(NodeClosedException.class, b.topic("x").publish("too late"));
        assertThrows(NodeClosedException.class, () -> b.topic("x").tryPublish("too late"));
    }

    @Test
    void shouldWriteTheSameJsonWithBothVersionsOfJackson() throws Exception
    {
        final Order order = new Order("EURUSD", 1);
        final byte[] newer = "{\"symbol\":\"EURUSD\",\"quantity\":1,\"added\":1}".getBytes(StandardCharsets.UTF_8);

        assertArrayEquals(
            Codecs.Jackson2.codec(Order.class).encode(order), Codecs.Jackson3.codec(Order.class).encode(order));
        assertEquals(order, Codecs.Jackson2.codec(Order.class).decode(newer));
        assertEquals(order, Codecs.Jackson3.codec(Order.class).decode(newer));
    }
}
