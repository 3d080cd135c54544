package io.hearsay.system.topic;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.engine.GossipEngine;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that an engine delivers to a node only the broadcasts to which it subscribes, in virtual time. */
class TopicSelectionTest extends SimulatedFixture
{
    private static final String LARGE = "x".repeat(100_000);

    private final Path directory = simulation.directory().resolve("shared");
    private final List<String> received = new ArrayList<>();

    @Test
    void shouldDeliverNothingToNodesWithoutASubscriber()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b", context -> context.directory(directory));
        attach().topic("orders").subscribe(message -> received.add(message.value()));
        b.topicsWithPrefix("prices.us.").subscribe(message -> received.add(message.value()));
        b.topic("prices.eu.1").subscribe(message -> received.add(message.value())).close();
        b.topicsWithPrefix("prices.").subscribe(message -> received.add(message.value())).close();
        simulation.run(ofSeconds(1));

        get(a.topic("prices.eu.1").publish("small"));
        get(a.topic("prices.eu.1").publish(LARGE, Map.of("key", "value")));
        simulation.run(ofSeconds(1));

        assertEquals(0, deliveredCount(a));
        assertEquals(0, deliveredCount(b));

        get(a.topic("orders").publish("wanted"));
        simulation.run(ofSeconds(1));
        assertEquals(List.of("wanted"), received);
        assertEquals(1, deliveredCount(b), "Only one of the engine's two nodes subscribes");
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldDeliverWhatIsPublishedRightAfterSubscribing(final boolean isAttached, final boolean isPrefix)
    {
        final Hearsay owner = join("owner", context -> context.directory(directory));
        final Hearsay node = isAttached ? attach() : owner;
        simulation.run(ofSeconds(1));

        // The lengths of the names cross the words of the filter, and the longest name has 200 bytes.
        for (final int length : new int[]{1, 7, 8, 9, 63, 64, 65, 128, 199})
        {
            final String prefix = "t".repeat(length);
            final Subscription subscription = isPrefix ?
                node.topicsWithPrefix(prefix).subscribe(message -> received.add(message.value())) :
                node.topic(prefix + 1).subscribe(message -> received.add(message.value()));
            owner.topic(prefix + 1).publish("small");
            owner.topic("other").publish(LARGE + "unwanted");
            owner.topic(prefix + 1).publish(LARGE, Map.of("key", "value"));
            simulation.run(ofMillis(200));

            assertTrue(List.of("small", LARGE).equals(received), "Received " + received.size() + " for " + length);
            received.clear();
            subscription.close();
        }
    }

    @Test
    void shouldKeepATopicUntilItsLastSubscriptionCloses()
    {
        final Hearsay a = join("a");
        final Subscription exact = a.topic("t.1").subscribe(message -> received.add("closed"));
        final Subscription prefix = a.topicsWithPrefix("u.").subscribe(message -> received.add("closed"));
        a.topic("t.1").subscribe(message -> received.add(message.value()));
        a.topicsWithPrefix("v.").subscribe(message -> received.add(message.value()));
        exact.close();
        prefix.close();

        a.topic("t.1").publish("exact");
        simulation.run(ofSeconds(1));
        a.topic("v.1").publish("prefix");
        simulation.run(ofSeconds(1));

        assertEquals(List.of("exact", "prefix"), received);
    }

    @Test
    void shouldPassTheSelectionToARestartedEngine()
    {
        final Hearsay engine = join("engine", context -> context.directory(directory));
        final Hearsay service = attach();
        service.topic("before").subscribe(message -> received.add(message.value()));
        simulation.run(ofSeconds(1));
        nodes.remove(engine);
        host("engine").kill();
        simulation.run(ofSeconds(1));
        service.topicsWithPrefix("during").subscribe(message -> received.add(message.value()));
        final Hearsay successor = simulation.newHost("successor", host("engine").address(), "", Map.of())
            .call(() -> Hearsay.builder().directory(directory).build().start());
        nodes.add(successor);
        simulation.run(ofSeconds(15));

        for (final String name : List.of("before", "other", "during"))
        {
            get(successor.topic(name).publish(name));
            simulation.run(ofSeconds(1));
        }

        assertEquals(List.of("before", "during"), received);
        assertEquals(2, deliveredCount(successor));
    }

    /** The latest mark of the journal seems current, because the node has received no message after it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReplayTheMessagesThatTheEngineHasSkippedSinceItsLastMark(final boolean isDurable)
    {
        final Hearsay a =
            join("a", context -> freezable(context.journal(simulation.directory().resolve("journal"))));
        final SubscriptionOptions options = isDurable ?
            SubscriptionOptions.defaults().durable("name") : SubscriptionOptions.defaults().historySince(Instant.EPOCH);
        a.topic("t").subscribe(message -> {}, options).close();
        get(a.topic("other").publish("first"));
        simulation.run(ofSeconds(1));

        for (int i = 0; i < 20; i++)
        {
            get(a.topic("t").publish(Integer.toString(i)));
        }
        a.topic("other").publish("wakes the engine");
        freeze();
        a.topic("t").subscribe(message -> received.add(message.value()), options);
        a.topic("t").publish("20");
        simulation.run(ofSeconds(2));
        release();
        simulation.run(ofSeconds(2));

        assertEquals(IntStream.rangeClosed(0, 20).mapToObj(Integer::toString).toList(), received);
    }

    private Hearsay attach()
    {
        return create("service", builder -> builder.attach(directory).errorHandler(errors::add)).start();
    }

    private static long deliveredCount(final Hearsay node)
    {
        return GossipEngine.of(node).counter("messages-delivered");
    }
}
