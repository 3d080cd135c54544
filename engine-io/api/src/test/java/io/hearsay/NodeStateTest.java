package io.hearsay;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TestEngines;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.EngineProperty;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the builder, and the startup and restart of a node with real sockets and files. */
class NodeStateTest extends HearsayFixture
{
    @Test
    void shouldFailIfThePortIsInUse()
    {
        final Hearsay a = join("a");
        final Hearsay b = build("b", context -> context.bind(GossipEngine.of(a).localAddress()));

        final UncheckedIOException failure = assertThrows(UncheckedIOException.class, b::start);
        assertEquals(failure, assertThrows(IllegalStateException.class, b::start).getCause());

        assertEquals(Hearsay.State.FAILED, b.state());
    }

    @Test
    void shouldHaveASetterForEverySupportedOption()
    {
        final Set<String> setters =
            Arrays.stream(HearsayBuilder.class.getMethods()).map(Method::getName).collect(Collectors.toSet());

        assertEquals(List.of(), Stream.concat(
            Arrays.stream(EngineProperty.values()).filter(EngineProperty::isSupported).map(EngineProperty::key),
            Arrays.stream(EngineOption.values()).filter(EngineOption::isSupported).map(EngineOption::key))
            .map(key -> key.substring(EngineOption.PREFIX.length()))
            .filter(name -> !setters.contains(name)).toList());
    }

    @Test
    void shouldValidateOptionsBeforeStart()
    {
        final HearsayBuilder builder = TestEngines.builder(parent.resolve("a")).peerTimeout(LONG).deliveryTimeout(LONG)
            .closeTimeout(LONG).journal(parent).journalSync(HearsayBuilder.JournalSync.BATCH).journalAge(LONG)
            .journalLength(1L << 30).tableLength(1 << 20).logLength(1 << 20).acceptedAlgorithms().algorithm("NONE");

        assertEquals(Hearsay.State.CREATED, builder.build().state());
        assertThrows(IllegalStateException.class, builder::build);
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().build());
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().peerTimeout(Duration.ZERO));
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().attach(parent).nodeName("a").build());
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().maxBlockTime(Duration.ofSeconds(-1)));
        assertEquals(
            Hearsay.State.CREATED,
            Hearsay.builder().attach(parent).option("hearsay.maxBlockTime", "0s").build().state());
    }

    @Test
    void shouldLogStartupAndMembershipChanges()
    {
        final Logger logger = Logger.getLogger("io.hearsay");
        logger.setFilter(record -> !events.add(record.getLevel() + " " + record.getMessage()));
        try
        {
            join("a");
            join("b").close();

            Await.until(() -> events.toString().matches(".*INFO Member b \\(.*\\) left. Live members: 1.*"), "the log");
            assertTrue(events.toString()
                .contains("at " + GossipEngine.of(nodes.get(0)).localAddress() + " with directory"));
            assertEquals(1, events.stream().filter(event -> event.contains("no discovery")).count());
        }
        finally
        {
            logger.setFilter(null);
        }
    }

    @Test
    void shouldLogTheCallbackAndTheTraceWithAnException()
    {
        final String traceId = "4bf92f3577b34da6a3ce929d0e0e4736";
        final Map<String, String> headers = Map.of("traceparent", "00-" + traceId + "-00f067aa0ba902b7-01");
        final Logger logger = Logger.getLogger("io.hearsay");
        logger.setFilter(record -> record.getThrown() != null && !events.add(record.getMessage()));
        try (Hearsay node = TestEngines.builder(parent.resolve("a")).build().start())
        {
            node.endpoint("quote").serveSync(request -> "" + Integer.parseInt(request.value())).ready().join();
            node.topic("orders").subscribe(message -> Integer.parseInt(message.value()));
            node.table("flags").watch(change -> Integer.parseInt(change.key()));

            node.endpoint("quote").request(node.self(), "boom", headers, LONG);
            node.topic("orders").publish("boom");
            node.table("flags").put("boom", "");

            final String sender = ", called by member " + node.self();
            Await.until(() -> events.containsAll(Stream.of(
                "the handler of endpoint \"quote\"" + sender + " in trace " + traceId,
                "a listener for topic \"orders\"" + sender, "a listener for table \"flags\"")
                .map(call -> "Exception in " + call +
                ": java.lang.NumberFormatException: For input string: \"boom\" [LISTENER_FAILED]")
                .toList()), "the log");
        }
        finally
        {
            logger.setFilter(null);
        }
    }

    @Test
    void shouldAcceptTheSameKeyFromMemoryAndFromAFile(@TempDir final Path secrets) throws IOException
    {
        final Path file = secrets.resolve("key");
        KeyFile.generate(file);
        final byte[] key = HexFormat.of().parseHex(Files.readString(file).strip());
        join("a", context -> context.insecure(false).cluster("shop").keyFile(file));

        final Hearsay b = join("b", context -> context.insecure(false).cluster("shop").key(key));
        assertEquals(2, b.members().size());
        assertArrayEquals(KeyFile.read(file).bytes(), key);
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().key(new byte[31]));
        assertThrows(IllegalArgumentException.class, () -> Hearsay.builder().key(key).keyFile(file).build());
    }

    @Test
    void shouldMissNoMessageAcrossGracefulRestartsWithAJournal(@TempDir final Path journal)
    {
        final Topic<String> topic = join("a").topic("x");
        final List<Integer> received = new CopyOnWriteArrayList<>();
        final AtomicInteger published = new AtomicInteger();
        for (int i = 0; i < 4; i++)
        {
            final Hearsay b = build("b", context -> context.journal(journal));
            b.topic("x").subscribe(
                message -> received.add(Integer.valueOf(message.value())), SubscriptionOptions.defaults().durable("b"));
            assertTrue(b.start().awaitMembers(2, LONG) && nodes.get(0).awaitMembers(2, LONG));
            get(topic.publish("" + published.getAndIncrement()));
            Await.until(() -> received.contains(published.get() - 1), "the messages since the restart");
            assertEquals(IntStream.range(0, published.get()).boxed().toList(), received);

            final CompletableFuture<Void> closed = CompletableFuture.runAsync(b::close);
            for (int count = 0; count < 5_000 && !closed.isDone(); count++)
            {
                get(topic.publish("" + published.getAndIncrement()).handle((receipt, error) -> receipt));
            }
            get(closed);
        }
    }
}
