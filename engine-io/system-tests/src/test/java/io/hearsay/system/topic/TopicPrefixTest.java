package io.hearsay.system.topic;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Gap;
import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.NoResponderException;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.TopicSet;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.message.Interceptor;
import io.hearsay.system.fixture.SimulatedFixture;
import io.hearsay.test.TestCluster;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests subscriptions to all topics with a prefix, in virtual time. */
class TopicPrefixTest extends SimulatedFixture
{
    private static final SubscriptionOptions DEFAULTS = SubscriptionOptions.defaults();

    private final List<Gap> gaps = new ArrayList<>();

    @Test
    void shouldDeliverTheTopicsWithThePrefixInTheTestKit()
    {
        TestCluster.test(2, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            assertTrue(a.awaitMembers(2, LONG) && b.awaitInitialSync(LONG));
            events.clear();
            b.topicsWithPrefix("b\u00fccher.").subscribe(this::record, cluster.executor("b"));

            for (final String name : List.of("b\u00fccher.1", "b\u00fccher", "B\u00fccher.2", "b\u00fccher."))
            {
                a.topic(name).publish("x").join();
            }
            a.topic("b\u00fccher.a.b").publish("y", Map.of("k", "v")).join();
            cluster.run(ofSeconds(1));

            assertEvents("b\u00fccher.1=x{}", "b\u00fccher.=x{}", "b\u00fccher.a.b=y{k=v}");
        });
    }

    @Test
    void shouldGiveEachOverlappingSubscriptionItsOwnCopy()
    {
        final Hearsay a = join("a");
        final List<Subscription> subscriptions = new ArrayList<>();
        for (final String prefix : List.of("", "b", "book.", "book.", "book.1", "book.12", "cook."))
        {
            subscriptions.add(a.topicsWithPrefix(prefix, Codec.bytes())
                .subscribe(message -> events.add(prefix + ":" + message.value()[0]++)));
        }
        a.topic("book.1", Codec.bytes()).subscribe(message -> events.add("exact:" + message.value()[0]++));
        subscriptions.get(1).close();
        subscriptions.get(2).close();

        get(a.topic("book.1", Codec.bytes()).publish(new byte[]{7}));
        simulation.run(ofSeconds(1));

        assertEquals(List.of(":7", "book.1:7", "book.:7", "exact:7"), events.stream().sorted().toList());
    }

    @Test
    void shouldNeverMatchReservedTopicsOrOtherTraffic()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        b.topicsWithPrefix("").subscribe(this::record);
        b.topicsWithPrefix("hear").subscribe(this::record);
        b.endpoint("quote").serveSync(request -> "1.09");
        final GossipClient client = GossipEngine.of(a).newClient();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[16]);
        final TopicName name = TopicName.of("heart");
        final int length = name.putPrefix(buffer, 0);

        get(a.topic("hearsay.cache.users").publish("12345678"));
        get(a.table("prices").put("k", "v"));
        get(request(a, "b", "quote", "EURUSD", LONG));
        assertTrue(client.offer(buffer, 0, length, 7) > 0 && client.offer(buffer, 0, length, name.number() ^ 1) > 0);
        assertTrue(client.offer(buffer, 0, 0, name.number()) > 0 && client.offer(buffer, 0, length, name.number()) > 0);
        simulation.run(ofSeconds(1));

        assertEvents("heart={}", "heart={}");
        client.close();
    }

    @Test
    void shouldReceiveOneWayMessagesUntilClosed()
    {
        final Hearsay a = join("a");
        final Subscription subscription = join("b").topicsWithPrefix("user.").subscribe(this::record);

        a.topic("user.1").send(a.member("b").orElseThrow(), "hello");
        simulation.run(ofSeconds(2));
        assertEvents("user.1=hello{}");
        assertEquals(List.of(), List.copyOf(errors));

        subscription.close();
        a.topic("user.1").send(a.member("b").orElseThrow(), "again");
        assertInstanceOf(NoResponderException.class, take(errors));
    }

    @Test
    void shouldNameTheTopicOfAnUndecodableMessage()
    {
        final Hearsay a = join("a");
        final Codec<Integer> numbers = Codec.of(
            value -> value.toString().getBytes(UTF_8), bytes -> Integer.valueOf(new String(bytes, UTF_8)));
        a.topicsWithPrefix("n.", numbers).subscribe(this::record, DEFAULTS.gapHandler(gaps::add));

        a.topic("n.1").publish("one");
        a.topic("n.2").publish("2");

        assertEquals("n.2=2{}", take(events));
        assertEquals(GapCause.UNDECODABLE, gaps.get(0).cause());
        assertEquals(Set.of("n.1"), gaps.get(0).topics());
        awaitError("Cannot decode a message on topic \"n.1\"");
    }

    @Test
    void shouldNameTheSkippedTopicsUnlessThereAreTooMany()
    {
        final Hearsay a = join("a", SimulatedFixture::smallQueue);
        a.onGap(gaps::add);
        a.topicsWithPrefix("n.").subscribeAsync(message -> new CompletableFuture<>(), DEFAULTS.skipWhenSlow(true));

        IntStream.range(0, 200).forEach(i -> get(a.topic("n." + i % 2).publish("x".repeat(1_000))));
        assertEquals(Set.of("n.0", "n.1"), gaps.get(0).topics());

        IntStream.range(0, 400).forEach(i -> get(a.topic("n." + i).publish("x".repeat(1_000))));
        assertEquals(Set.of(), gaps.get(gaps.size() - 1).topics());
        assertEquals(GapCause.SLOW_CONSUMER, gaps.get(gaps.size() - 1).cause());
    }

    @Test
    void shouldReplayTheJournalBeforeTheNewMessages()
    {
        final Hearsay a = create("a", builder -> builder.journal(simulation.directory().resolve("journal"))).start();
        assertTrue(a.awaitInitialSync(LONG));
        List.of("n.1", "other", "n.2").forEach(name -> get(a.topic(name).publish("old")));

        a.topicsWithPrefix("n.").subscribe(this::record, DEFAULTS.historySince(Instant.EPOCH));
        a.topic("n.3").publish("new");
        simulation.run(ofSeconds(2));

        assertEvents("n.1=old{}", "n.2=old{}", "n.3=new{}");
    }

    @Test
    void shouldReportAGapOfUnknownTopicsOnAnAttachedNode()
    {
        final Path directory = simulation.directory().resolve("shared");
        final Hearsay engine = create("engine", builder -> builder.directory(directory)).start();
        final Hearsay attached = create("client", builder -> builder.attach(directory).errorHandler(errors::add));
        attached.topicsWithPrefix("n.").subscribe(this::record, DEFAULTS.gapHandler(gaps::add));
        attached.start();
        engine.topic("n.1").publish("x");
        assertEquals("n.1=x{}", take(events));

        engine.close();
        create("engine", builder -> builder.directory(directory)).start();

        await(() -> !gaps.isEmpty(), "a gap");
        assertEquals(GapCause.DISCONNECTED, gaps.get(0).cause());
    }

    @Test
    void shouldPassMessagesThroughTheInterceptorToADirectListener()
    {
        final Hearsay a = join("a");
        Node.of(a).intercept(new Interceptor()
        {
            @Override
            public <T> T send(
                final boolean isRequest,
                final String name,
                final Map<String, String> headers,
                final Function<Map<String, String>, T> action)
            {
                return action.apply(headers);
            }

            @Override
            public <T> T receive(final boolean isRequest, final Message<?> message, final Supplier<T> action)
            {
                events.add("intercepted " + message.topic());
                return action.get();
            }
        });
        a.topicsWithPrefix("n.").subscribe(this::record, Hearsay.directExecutor());

        a.topic("n.1").publish("x");
        simulation.run(Duration.ofMillis(100));

        assertEvents("intercepted n.1", "n.1=x{}");
    }

    @Test
    void shouldRefuseInvalidPrefixesAndUnsupportedOptions()
    {
        final Hearsay a = join("a");
        final TopicSet<String> topics = a.topicsWithPrefix("n.");

        assertRefused("is reserved", () -> a.topicsWithPrefix("hearsay.cache."));
        assertRefused("but has 201", () -> a.topicsWithPrefix("x".repeat(201)));
        assertRefused("unpaired surrogate", () -> a.topicsWithPrefix("\ud83d"));
        assertRefused("belongs to one topic", () -> topics.subscribe(this::record, DEFAULTS.durable("screen")));
        assertRefused("maxAttempts", () -> topics.subscribe(this::record, DEFAULTS.maxAttempts(2)));
        assertThrows(
            IllegalStateException.class, () -> topics.subscribe(this::record, DEFAULTS.historySince(Instant.EPOCH)));
    }

    @Test
    void shouldAdviseAgainstAWildcardInAPrefix()
    {
        join("a").topicsWithPrefix("room.*").subscribe(this::record);

        awaitError("without a wildcard, to Hearsay.topicsWithPrefix");
    }

    @Test
    void shouldAddAndCloseVeryManySubscriptionsToOneTopic()
    {
        final Hearsay a = join("a");
        final List<Subscription> subscriptions = IntStream.range(0, 100_000)
            .mapToObj(i -> a.topic("news").subscribe(message -> events.add("listener " + i))).toList();

        subscriptions.subList(1, subscriptions.size() - 1).forEach(Subscription::close);
        a.topic("news").publish("x");
        simulation.run(ofSeconds(1));

        assertEquals(List.of("listener 0", "listener 99999"), events.stream().sorted().toList());
    }

    private void record(final Message<?> message)
    {
        events.add(message.topic() + "=" + message.value() + message.headers());
    }

    private void assertEvents(final String... expected)
    {
        assertEquals(List.of(expected), List.copyOf(events));
    }

    private static void assertRefused(final String text, final Executable action)
    {
        final String message = assertThrows(IllegalArgumentException.class, action).getMessage();
        assertTrue(message.contains(text), message);
    }
}
