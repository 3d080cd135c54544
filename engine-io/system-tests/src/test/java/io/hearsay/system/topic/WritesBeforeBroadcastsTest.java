package io.hearsay.system.topic;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.github.benmanes.caffeine.cache.Caffeine;
import io.hearsay.Hearsay;
import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.cache.NearCache;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.fixture.PollingFixture;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that a broadcast follows the table writes and cache invalidations that its node has already accepted. */
class WritesBeforeBroadcastsTest extends PollingFixture
{
    private static final int COUNT = 150;
    private static final String VALUE = "x".repeat(1_000);

    private final Path directory = simulation.directory().resolve("shared");
    private Hearsay reader;
    private Hearsay engine;

    enum Write
    {
        PUT(table -> keys().forEach(key -> table.put(key, VALUE)), COUNT + 1),
        PUT_ALL(table -> table.putAll(keys().stream().collect(Collectors.toMap(key -> key, key -> VALUE))), COUNT + 1),
        MAP_PUT(table -> keys().forEach(key -> table.asMap().put(key, VALUE)), COUNT + 1),
        EPHEMERAL(table -> keys().forEach(key -> table.putEphemeral(key, VALUE)), COUNT + 1),
        FRAGMENTED(table -> table.put("large", VALUE.repeat(60)), 2),
        REMOVE(table -> PUT.action.andThen(same -> same.remove("old")).accept(table), COUNT);

        private final Consumer<Table<String>> action;
        private final int size;

        Write(final Consumer<Table<String>> action, final int size)
        {
            this.action = action;
            this.size = size;
        }
    }

    private static List<String> keys()
    {
        return IntStream.range(0, COUNT).mapToObj(i -> "key-" + i).toList();
    }

    @BeforeEach
    void startCluster()
    {
        reader = join("reader");
        engine = join("engine", context -> context.directory(directory));
        get(reader.table("prices").put("old", ""));
        // A direct listener reads the table at the earliest possible time.
        reader.topic("loaded").subscribe(
            message -> events.add(message.value() + reader.table("prices").asMap().size()), Hearsay.directExecutor());
        simulation.network().limitUplink(host("engine").address(), new LinkRate(10_000_000, 20_000));
    }

    private Hearsay writer(final boolean isAttached)
    {
        if (!isAttached)
        {
            return engine;
        }

        final Hearsay node = create("service", builder -> builder.attach(directory).errorHandler(errors::add)).start();
        assertTrue(node.awaitInitialSync(LONG));
        return node;
    }

    private static CompletableFuture<Receipt> loadAndPublish(final Hearsay writer)
    {
        Write.PUT.action.accept(writer.table("prices"));
        return writer.topic("loaded").publish("");
    }

    private void assertLoaded()
    {
        assertEquals(Integer.toString(Write.PUT.size), take(events));
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, false", "PUT, true", "PUT_ALL, false", "MAP_PUT, false", "EPHEMERAL, true", "FRAGMENTED, false",
        "REMOVE, true"
    })
    void shouldDeliverBroadcastsAfterEarlierWritesWithoutBlocking(final Write write, final boolean isAttached)
    {
        final Hearsay writer = writer(isAttached);
        write.action.accept(writer.table("prices"));

        assertEquals(Duration.ZERO, time(() ->
        {
            assertTrue(writer.topic("loaded").tryPublish("first "));
            writer.topic("loaded").publish("second ");
        }));

        assertEquals("first " + write.size, take(events));
        assertEquals("second " + write.size, take(events));
    }

    @Test
    void shouldDeliverABroadcastAfterALoadThatExceedsTheBuffersDespiteLoss()
    {
        simulation.network().link(
            host("engine").address(), host("reader").address(), SimulatedLink.LAN.withLoss(0.05));
        IntStream.range(0, 5_000).forEach(i -> engine.table("prices").put("key-" + i, "x".repeat(100)));
        engine.topic("loaded").publish("");

        assertEquals("5001", take(events));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverABroadcastAfterEarlierInvalidations(final boolean isAttached)
    {
        final Hearsay writer = writer(isAttached);
        final NearCache<String, String> source = NearCache.create(writer, "users", Caffeine.newBuilder());
        final NearCache<String, String> copy = NearCache.create(reader, "users", Caffeine.newBuilder());
        reader.topic("changed").subscribe(
            message -> events.add(copy.get("last", key -> "new")), Hearsay.directExecutor());
        await(() -> copy.get("last", key -> "old") != null && copy.getIfPresent("last") != null, "a usable cache");

        IntStream.range(0, 3_000).forEach(i -> source.invalidate("key-" + i));
        source.invalidate("last");
        writer.topic("changed").publish("");

        assertEquals("new", take(events));
    }

    @Test
    void shouldWaitNeitherForReceiptsNorForLaterWrites()
    {
        join("crashed");
        host("crashed").vanish();
        final Table<String> table = engine.table("prices");
        Write.PUT.action.accept(table);
        final CompletableFuture<Receipt> write = table.put("old", "");
        engine.topic("loaded").publish("");

        for (int i = 0; events.isEmpty(); i++)
        {
            assertTrue(i < 1_000, "The broadcast waits for later writes.");
            table.put("later-" + i, VALUE);
        }

        assertFalse(write.isDone());
        assertTrue(Integer.parseInt(take(events)) >= Write.PUT.size);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheOrderInADirectCallback(final boolean isAttached)
    {
        final Hearsay writer = writer(isAttached);
        writer.topic("load").subscribe(message -> loadAndPublish(writer), Hearsay.directExecutor());

        reader.topic("load").publish("");

        assertLoaded();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheOrderWhenTheNodeCloses(final boolean isAttached)
    {
        final Hearsay writer = writer(isAttached);
        final CompletableFuture<Receipt> receipt = loadAndPublish(writer);

        close(writer);

        assertLoaded();
        get(receipt);
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldAcceptBroadcastsAndKeepTheOrderWhileTheEngineCloses()
    {
        final Hearsay writer = writer(true);
        Write.PUT.action.accept(writer.table("prices"));
        Write.FRAGMENTED.action.accept(writer.table("prices"));
        writer.topic("loaded").publish("first ");
        host("engine").newScheduler("closer").execute(engine::close);
        simulation.run(ofMillis(110));

        writer.table("prices").remove("large");
        assertTrue(writer.topic("loaded").tryPublish("second "));

        assertTrue(take(events).startsWith("first "));
        assertEquals("second " + Write.PUT.size, take(events));
    }

    @Test
    void shouldFailAQueuedBroadcastWhoseWritesWereLostWithTheEngine()
    {
        final Hearsay writer = writer(true);
        Write.PUT.action.accept(writer.table("prices"));
        final CompletableFuture<Receipt> write = writer.table("prices").put("lost", "");
        final CompletableFuture<Receipt> receipt = writer.topic("loaded").publish("before ");

        kill(engine);
        engine = build("successor", context -> context.directory(directory)).start();

        assertFails(NotConfirmedException.class, write);
        assertFails(NotConfirmedException.class, receipt);

        await(() -> writer.state() == Hearsay.State.RUNNING, "the recovery");
        get(writer.topic("loaded").publish("after "));
        assertTrue(take(events).startsWith("after "));
        simulation.network().limitUplink(host("successor").address(), new LinkRate(10_000_000, 20_000));
        loadAndPublish(writer);
        assertLoaded();
    }

    @Test
    void shouldSendTheQueuedBroadcastsThroughARestartedEngineIfTheirWritesWereConfirmed()
    {
        final Hearsay writer = writer(true);
        get(writer.table("prices").put("new", ""));
        keys().forEach(key -> writer.topic("bulk").publish(VALUE));
        final CompletableFuture<Receipt> receipt = writer.topic("bulk").publish("last");

        kill(engine);
        engine = build("successor", context -> context.directory(directory)).start();

        get(receipt);
    }

    @Test
    void shouldKeepTheOrderIfTheEngineEvictsAPausedNode()
    {
        final Hearsay writer = writer(true);
        loadAndPublish(writer);

        host("service").suspend(Duration.ofSeconds(15));

        assertLoaded();
    }

    @Test
    void shouldKeepTheOrderOfAPollingClient()
    {
        try (GossipClient client = GossipEngine.of(engine).newClient(new ClientContext().publishOnly(true)))
        {
            final TopicName topic = TopicName.of("loaded");
            final UnsafeBuffer notice = new UnsafeBuffer(new byte[topic.prefixLength()]);
            topic.putPrefix(notice, 0);
            final SharedTable table = client.table("prices");

            keys().forEach(key -> assertTrue(table.put(key, VALUE) > 0));
            assertTrue(client.offer(notice, 0, notice.capacity(), topic.number()) > 0);

            assertLoaded();
        }
    }
}
