package io.hearsay.system.request;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Member;
import io.hearsay.NoResponderException;
import io.hearsay.Subscription;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.TopicName;
import io.hearsay.system.fixture.SimulatedFixture;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Verifies that the sender of a one-way message is notified if, and only if, the message reaches no subscriber. */
class MissingSubscriberTest extends SimulatedFixture
{
    private static final Duration STEP = ofMillis(60);

    private final List<GossipClient> clients = new ArrayList<>();
    private final Path directory = simulation.directory().resolve("receiver");
    private Hearsay sender;
    private Hearsay receiver;
    private Member destination;

    @BeforeEach
    void start()
    {
        sender = join("sender");
        receiver = join("receiver", context -> context.directory(directory));
        destination = receiver.self();
    }

    @AfterEach
    void closeClients()
    {
        CloseHelper.closeAll(clients);
    }

    private Hearsay attach(final String name)
    {
        return create(name, builder -> builder.attach(directory).errorHandler(errors::add)).start();
    }

    private GossipClient newClient(final Hearsay node, final ClientContext context)
    {
        final GossipClient client = GossipEngine.of(node).newClient(context);
        clients.add(client);
        return client;
    }

    private void settle()
    {
        for (int i = 0; i < 70; i++)
        {
            simulation.run(STEP);
            clients.forEach(client -> client.poll((buffer, offset, length, header) -> events.add("polled"), 64));
        }
    }

    private void assertNotified(final String... losses)
    {
        settle();
        errors.forEach(error -> assertInstanceOf(NoResponderException.class, error));
        assertEquals(
            List.of(losses),
            errors.stream().map(error -> error.getMessage().replaceAll(".*discarded |,.*| one-way message|\"", ""))
                .toList());
        errors.clear();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100_000})
    void shouldNotifyTheSenderOnlyAboutTheTopicWithoutASubscriber(final int length)
    {
        receiver.topic("reports").subscribe(message -> events.add(message.value()));

        sender.topic("reports").send(destination, "report");
        sender.topic("commands").send(destination, "x".repeat(length));

        assertNotified("1 on topic commands");
        assertEquals(List.of("report"), List.copyOf(events));
    }

    @Test
    void shouldNotifyANodeThatSendsToItself()
    {
        receiver.topic("commands").send(destination, "halt");

        assertNotified("1 on topic commands");
    }

    @Test
    void shouldSummarizeFurtherMessages()
    {
        sender.topic("commands").send(destination, "halt");
        simulation.run(STEP);
        assertEquals(1, errors.size());

        for (int i = 0; i < 10; i++)
        {
            sender.topic("commands").send(destination, "halt");
            simulation.run(STEP);
        }

        assertNotified("1 on topic commands", "10s on topic commands");
    }

    @Test
    void shouldNotifyTheSenderAboutThousandsOfTopicsInFewReports()
    {
        IntStream.range(0, 5_000).forEach(i -> sender.topic("user." + i).send(destination, ""));

        settle();

        assertTrue(errors.size() < 100, errors.size() + " reports");
        assertEquals(5_000, errors.stream()
            .mapToInt(error -> Integer.parseInt(error.getMessage().replaceAll(".*discarded | one-way.*", ""))).sum());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotifyTheSenderIfTheLastSubscriptionClosesBeforeTheCall(final boolean hasOtherSubscriber)
    {
        final Subscription subscription = receiver.topic("commands").subscribe(message -> block());
        if (hasOtherSubscriber)
        {
            receiver.topic("commands").subscribe(message -> events.add(message.value()));
        }
        sender.topic("commands").send(destination, "first");
        sender.topic("commands").send(destination, "second");
        awaitBlocked();
        simulation.run(STEP);

        subscription.close();
        release();

        assertNotified(hasOtherSubscriber ? new String[0] : new String[]{"1 on topic commands"});
    }

    @Test
    void shouldNotifyTheSenderOfASummaryBeforeClosing()
    {
        sender.topic("commands").send(destination, "first");
        simulation.run(STEP);
        sender.topic("commands").send(destination, "second");
        simulation.run(STEP);

        receiver.close();

        assertNotified("1 on topic commands", "1 on topic commands");
    }

    @Test
    void shouldNotifyTheSenderOnceIfNoNodeOfASharedEngineSubscribes()
    {
        attach("first").topic("reports").subscribe(message -> events.add(message.value()));
        final Hearsay second = attach("second");

        sender.topic("reports").send(destination, "report");
        sender.topic("commands").send(destination, "halt");
        assertNotified("1 on topic commands");

        second.close();
        simulation.run(ofSeconds(1));
        sender.topic("commands").send(destination, "halt");
        assertNotified("1 on topic commands");
        assertEquals(List.of("report"), List.copyOf(events));
    }

    @Test
    void shouldNotNotifyTheSenderIfASubscriptionMovesBetweenTheNodesOfAnEngine()
    {
        final List<Hearsay> sharers = List.of(receiver, attach("attached"));

        for (int i = 0; i < 8; i++)
        {
            try (Subscription subscription =
                sharers.get(i % 2).topic("commands").subscribe(message -> events.add(message.value())))
            {
                get(subscription.ready());
                sender.topic("commands").send(destination, "halt");
                assertEquals("halt", take(events));
            }
        }

        assertNotified();
    }

    @Test
    void shouldNotCompareTheDiscardsOfTwoEngines()
    {
        // Random keys decide which node would report a loss, so each attached node is another chance of a report.
        for (int i = 0; i < 4; i++)
        {
            try (Hearsay attached = attach("attached-" + i))
            {
                deliverAndRestart(attached, "first-" + i);
                deliverAndRestart(receiver, "second-" + i);
            }
        }
    }

    /** Sends the first messages to an engine, whose sequence numbers therefore overlap with those of other engines. */
    private void deliverAndRestart(final Hearsay subscriber, final String successor)
    {
        try (Subscription subscription = subscriber.topic("commands").subscribe(message -> events.add(message.value())))
        {
            get(subscription.ready());
            IntStream.range(0, 10).forEach(i -> sender.topic("commands").send(receiver.self(), "halt"));
            assertNotified();
            assertEquals(10, events.size());
            events.clear();
        }

        receiver.close();
        receiver = create(successor, builder -> builder.directory(directory)).start();
        settle();
        errors.clear();
    }

    @Test
    void shouldCountAPollingClientAsASubscriberOfOnlyItsTopics()
    {
        newClient(receiver, new ClientContext().topics(TopicName.of("reports").number()));
        try (GossipClient publisher = GossipEngine.of(receiver).newClient(new ClientContext().publishOnly(true)))
        {
            await(publisher::isConnected, "the publisher");

            sender.topic("reports").send(destination, "report");
            sender.topic("commands").send(destination, "halt");

            assertNotified("1 on topic commands");
            assertEquals(List.of("polled"), List.copyOf(events));
        }
    }

    @Test
    void shouldCountAPollingClientWithoutAFilterAsASubscriber()
    {
        newClient(receiver, new ClientContext());

        sender.topic("commands").send(destination, "halt");

        assertNotified();
        assertEquals(List.of("polled"), List.copyOf(events));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotifyTheSenderIfNoClientOfAnEngineReceivesTheTopic(final boolean hasOtherClient)
    {
        try (GossipEngine engine = host("engine").call(() -> GossipEngine.launch(new GossipEngine.Context())))
        {
            assertTrue(sender.awaitMembers(3, LONG));
            final Member member =
                sender.members().stream().filter(each -> each.nodeId() == engine.nodeId()).findAny().orElseThrow();
            if (hasOtherClient)
            {
                clients.add(engine.newClient(new ClientContext().topics(TopicName.of("reports").number())));
                sender.topic("reports").send(member, "report");
            }

            sender.topic("commands").send(member, "halt");
            sender.topic("commands").send(member, "halt", Map.of("reason", "test"));
            sender.topic("files").send(member, "x".repeat(100_000), Map.of("name", "test"));

            assertNotified("2s on topic commands", "1 on topic files");
        }
    }

    @Test
    void shouldGiveOnlyTheSendingPollingClientAGap()
    {
        final List<GossipClient> senders = IntStream.range(0, 2).mapToObj(i -> newClient(sender, new ClientContext()
            .gapHandler((nodeId, first, last, cause) -> events.add(i + " " + nodeId + " " + last + " " + cause))))
            .toList();
        newClient(receiver, new ClientContext().topics(1));
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[8]);

        senders.get(0).offerTo(destination.nodeId(), payload, 0, payload.capacity(), 1);
        senders.get(1).offerTo(destination.nodeId(), payload, 0, payload.capacity(), 2);

        assertNotified();
        assertTrue(events.remove("polled"));
        assertEquals(List.of("1 " + destination.nodeId() + " 1 MEMBER_UNREACHABLE"), List.copyOf(events));
    }
}
