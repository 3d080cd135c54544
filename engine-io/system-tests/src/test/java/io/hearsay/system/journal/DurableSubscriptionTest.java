package io.hearsay.system.journal;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.hearsay.Codec;
import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import io.hearsay.Subscription;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Topic;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.SimulatedFixture;
import io.hearsay.system.swarm.LogCapture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests what the listeners and the tables of a node with a journal have after its restarts. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class DurableSubscriptionTest extends SimulatedFixture
{
    private static final String TOPIC = "orders";
    private static final SubscriptionOptions DURABLE = SubscriptionOptions.defaults().durable("billing");

    private final SimulatedDisk disk = simulation.newDisk("journal");
    private final List<Message<String>> processed = new ArrayList<>();
    private String seedAddress = "";
    private SimulatedHost process;
    private Hearsay node;
    private Duration listenerTime = Duration.ZERO;
    private Duration journalAge = Duration.ZERO;
    private boolean isQueueSmall;

    private Hearsay startPublisher()
    {
        final Hearsay publisher = join("publisher");
        seedAddress = host("publisher").address();
        return publisher;
    }

    /** Starts a process with the journal. Each has a new address, so no member finds it by itself. */
    private void start(final Consumer<Hearsay> beforeStart)
    {
        process = simulation.newHost("journaled", simulation.newAddress(), seedAddress, Map.of());
        process.mount(disk);
        node = process.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(errors::add)
            .journalAge(journalAge).option("hearsay.deliveryRingLength", isQueueSmall ? "64k" : "4m").build());
        beforeStart.accept(node);
        process.call(node::start);
    }

    private void startListening()
    {
        startReady(created -> created.topic(TOPIC).subscribe(this::process, DURABLE));
    }

    private void startReady(final Consumer<Hearsay> beforeStart)
    {
        start(beforeStart);
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
    }

    private void failIf(final boolean isDown, final Message<String> message)
    {
        if (isDown)
        {
            throw new IllegalStateException("the database is down");
        }
        process(message);
    }

    private void process(final Message<String> message)
    {
        final SimulatedHost host = (SimulatedHost)Host.CURRENT.get();
        if (!listenerTime.isZero())
        {
            host.pause(listenerTime.toNanos());
        }
        if (!host.isDead())
        {
            processed.add(message);
        }
    }

    /** Publishes numbers. Every seventh message has many fragments. */
    private static void publish(final Hearsay publisher, final int from, final int to)
    {
        IntStream.range(from, to).mapToObj(i -> publisher.topic(TOPIC).publish(i + " ".repeat(i % 7 == 0 ? 9_000 : 0)))
            .toList().forEach(CompletableFuture::join);
    }

    private List<Integer> numbers()
    {
        return processed.stream().map(message -> Integer.valueOf(message.value().strip())).toList();
    }

    private static List<Integer> range(final int from, final int to)
    {
        return IntStream.range(from, to).boxed().toList();
    }

    @Test
    void shouldResumeDirectListenerThatHasClosedItsNode()
    {
        final Hearsay publisher = startPublisher();
        start(created ->
        {
            created.topic(TOPIC).subscribe(message ->
            {
                created.close();
                process(message);
            }, DURABLE.executor(Hearsay.directExecutor()));
            created.topic(TOPIC).subscribe(message -> {}, Hearsay.directExecutor());
        });
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        listenerTime = Duration.ofMillis(50);
        IntStream.range(0, 5).forEach(i -> publisher.topic(TOPIC).publish("" + i));
        await(() -> process.threadCount() == 0, "the node to close");

        listenerTime = Duration.ZERO;
        start(created -> created.topic(TOPIC).subscribe(this::process, DURABLE.executor(Hearsay.directExecutor())));
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        publish(publisher, 5, 30);

        await(() -> processed.size() >= 30, "all messages");
        assertEquals(range(0, 30), numbers());
        assertTrue(processed.stream().noneMatch(Message::isRedelivered));
    }

    @Test
    void shouldReplayToDirectListenerWithoutOccupyingTheEngine()
    {
        final Hearsay publisher = startPublisher();
        startListening();
        publish(publisher, 1, 2);

        node.topic(TOPIC).subscribe(
            message -> events.add(block() + " " + message.value()),
            SubscriptionOptions.defaults().executor(Hearsay.directExecutor()).historySince(Instant.EPOCH));
        awaitBlocked();
        get(node.topic(TOPIC).publish("2"));
        release();

        assertEquals(List.of("released 1", "released 2"), List.of(take(events), take(events)));
    }

    @Test
    void shouldWaitForFormerPeersBeforeANodeWithoutSeedsIsReady()
    {
        final Hearsay publisher = startPublisher();
        startListening();
        node.close();
        get(publisher.topic(TOPIC).publish("missed"));

        seedAddress = "";
        start(created -> created.topic(TOPIC).subscribe(this::process, DURABLE));
        simulation.network().partition(List.of(process.address()), List.of(host("publisher").address()));
        simulation.run(ofMillis(3_500));
        assertEquals(Hearsay.State.SYNCING, node.state());

        simulation.network().heal();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        await(() -> processed.size() == 1, "the missed message");
        node.close();
    }

    @Test
    void shouldDeliverABacklogOnceAcrossGracefulRestarts()
    {
        final Hearsay publisher = startPublisher();
        listenerTime = ofMillis(20);
        startListening();
        publish(publisher, 0, 300);

        node.close();
        publish(publisher, 300, 310);
        start(created -> created.topic(TOPIC).subscribe(this::process, DURABLE));
        simulation.run(ofMillis(500));
        node.close();
        assertTrue(processed.size() < 300);
        startListening();
        await(() -> processed.size() >= 310, "the backlog");
        node.close();

        assertEquals(range(0, 310), numbers());
        assertTrue(processed.stream().noneMatch(Message::isRedelivered));
        assertTrue(processed.stream().allMatch(message -> message.sender().name().equals("publisher")));
        assertEquals(List.of(), List.copyOf(errors));
    }

    /** Catching up does not observe topic rates, so the backlog exceeds all mailboxes. One restart ends a replay. */
    @Tag("ci")
    @ParameterizedTest
    @ValueSource(ints = {0, 500, 800})
    void shouldLoseNothingOfABacklogThatOverflowsTheMailbox(final int restartCount)
    {
        final Hearsay publisher = startPublisher();
        final Hearsay other = join("other");
        isQueueSmall = true;
        startListening();
        node.close();
        for (int i = 0; i < 1_200; i += 4)
        {
            publish(publisher, i, i + 2);
            publish(other, i + 2, i + 4);
        }
        listenerTime = ofMillis(20);

        start(created -> created.topic(TOPIC).subscribe(this::process, DURABLE));
        await(() -> processed.size() >= restartCount, "a part of the backlog");
        node.close();
        start(created -> created.topic(TOPIC).subscribe(this::process, DURABLE));
        await(() -> processed.size() >= 1_200, "the backlog");
        publish(publisher, 1_200, 1_201);
        await(() -> processed.size() > 1_200, "a live message");
        node.close();

        assertEquals(range(0, 1_201).stream().filter(i -> i % 4 < 2).toList(),
            numbers().stream().filter(i -> i % 4 < 2).toList());
        assertEquals(range(0, 1_201).stream().filter(i -> i % 4 >= 2).toList(),
            numbers().stream().filter(i -> i % 4 >= 2).toList());
        assertTrue(processed.stream().noneMatch(Message::isRedelivered));
    }

    @Test
    void shouldLoseNothingWhileTheListenerIsBlocked()
    {
        final Hearsay publisher = startPublisher();
        isQueueSmall = true;
        start(created -> created.topic(TOPIC).subscribe(message ->
        {
            block();
            process(message);
        }, DURABLE));
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");

        publish(publisher, 0, 2_000);
        simulation.run(ofSeconds(12));
        publish(publisher, 2_000, 3_000);
        release();
        publish(publisher, 3_000, 4_000);
        await(() -> processed.size() >= 4_000, "the backlog");
        node.close();

        assertEquals(range(0, 4_000), numbers());
        assertFalse(errors.toString().contains("Delivery gap"), errors::toString);
    }

    @Test
    void shouldNameAPublisherThatHasBeenReplacedMeanwhile()
    {
        startPublisher();
        final Hearsay replaced = join("replaced");
        startListening();
        simulation.run(ofSeconds(1));
        node.close();
        publish(replaced, 0, 1);
        replaced.close();
        create("replaced", builder -> builder.nodeName("successor")).start();
        simulation.run(ofSeconds(10));

        startListening();
        await(() -> !processed.isEmpty(), "the message");
        node.close();

        assertEquals("replaced", processed.get(0).sender().name());
    }

    @Test
    void shouldMarkWhatACrashRepeats()
    {
        final Hearsay publisher = startPublisher();
        listenerTime = ofMillis(10);
        startListening();
        publish(publisher, 0, 300);
        simulation.run(ofMillis(1_150));
        process.kill();
        final Set<Integer> before = new HashSet<>(numbers());
        processed.clear();

        startListening();
        simulation.run(ofSeconds(1));
        publish(publisher, 300, 301);
        await(() -> numbers().contains(300), "the new message");
        node.close();

        final int first = numbers().get(0);
        assertTrue(first > 0 && before.contains(first - 1), "resumed at " + first);
        assertEquals(range(first, 301), numbers());
        assertTrue(processed.subList(0, 300 - first).stream().allMatch(Message::isRedelivered));
        assertFalse(processed.get(300 - first).isRedelivered());
    }

    @Test
    void shouldMarkWhatAPowerFailureRepeatsAfterAFurtherRestart()
    {
        final Hearsay publisher = startPublisher();
        startListening();
        publish(publisher, 0, 1);
        simulation.run(ofSeconds(3));
        disk.hang(ofSeconds(1));
        publish(publisher, 1, 2);
        await(() -> processed.size() == 2, "the message that is not on the disk");
        process.kill();
        disk.losePower();
        processed.clear();

        // This process cannot fetch the message again, and closes with an exact position.
        host("publisher").suspend(ofSeconds(20));
        seedAddress = "";
        startListening();
        simulation.run(ofSeconds(1));
        node.close();
        assertEquals(List.of(), numbers());

        seedAddress = host("publisher").address();
        startListening();
        await(() -> !processed.isEmpty(), "the repeated message");
        node.close();
        assertEquals(List.of(1), numbers());
        assertTrue(processed.get(0).isRedelivered());
    }

    @Test
    void shouldResumeEachNameAtItsOwnPosition()
    {
        final Hearsay publisher = startPublisher();
        final List<Message<String>> fast = new ArrayList<>();
        final Consumer<Hearsay> subscribe = created ->
        {
            created.topic(TOPIC).subscribe(fast::add, DURABLE.durable("audit"));
            created.topic(TOPIC).subscribe(this::process, DURABLE);
        };
        listenerTime = ofMillis(55);
        start(subscribe);
        assertTrue(node.awaitInitialSync(LONG));
        publish(publisher, 0, 100);
        node.close();
        assertTrue(processed.size() < 100);

        start(subscribe);
        await(() -> numbers().contains(99), "the backlog");
        node.close();

        assertEquals(range(0, 100), numbers());
        assertEquals(100, fast.size());
    }

    @Test
    void shouldKeepThePositionOfASubscriptionThatClosesBeforeItsNode()
    {
        final Hearsay publisher = startPublisher();
        final List<Subscription> subscriptions = new ArrayList<>();
        start(created -> subscriptions.add(created.topic(TOPIC).subscribe(this::process, DURABLE)));
        assertTrue(node.awaitInitialSync(LONG));
        publish(publisher, 0, 5);
        await(() -> processed.size() == 5, "the first messages");

        subscriptions.get(0).close();
        publish(publisher, 5, 10);
        simulation.run(ofSeconds(2));
        node.close();
        startListening();
        node.close();

        assertEquals(range(0, 10), numbers());
    }

    @Test
    void shouldStartEachNewSubscriptionWithoutWaitingForTheNextPeriodicStore()
    {
        startReady(created -> {});

        for (int i = 1; i <= 3; i++)
        {
            final String topic = TOPIC + i;
            node.topic(topic).subscribe(this::process, DURABLE);
            node.topic(topic).publish("" + i);
            simulation.run(ofMillis(50));

            assertEquals(range(1, i + 1), numbers());
        }
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAPositionWithoutAListener(final boolean subscribesAfterStart)
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> {});
        node.topic(TOPIC).subscribe(this::process, DURABLE);
        publish(publisher, 0, 10);
        node.close();
        startReady(created -> created.topic("ordres").subscribe(this::process, DURABLE));
        publish(publisher, 10, 50);
        simulation.run(ofSeconds(61));
        assertFalse(node.durableSubscriptions().get(0).isSubscribed());
        assertEquals(1, node.durableSubscriptions().get(0).lag().toMinutes());
        assertTrue(node.health().notices().get(0).contains("\"orders\" has no listener"));
        node.close();

        if (subscribesAfterStart)
        {
            startReady(created -> {});
            node.topic(TOPIC).subscribe(this::process, DURABLE);
        }
        else
        {
            startListening();
        }
        publish(publisher, 50, 100);
        await(() -> processed.size() >= 100, "the backlog");
        node.close();

        assertEquals(range(0, 100), numbers());
        assertTrue(processed.stream().noneMatch(Message::isRedelivered));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldResumeAClosedNameUntilItIsDeleted()
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> {});
        final Topic<String> topic = node.topic(TOPIC);
        topic.subscribe(this::process, DURABLE).close();
        publish(publisher, 0, 5);
        simulation.run(ofSeconds(1));
        final Subscription second = topic.subscribe(this::process, DURABLE);
        await(() -> processed.size() == 5, "the backlog");
        assertThrows(IllegalStateException.class, () -> topic.subscribe(this::process, DURABLE));
        assertThrows(IllegalStateException.class, () -> topic.deleteDurableSubscription("billing"));
        second.close();
        publish(publisher, 100, 105);

        assertTrue(topic.deleteDurableSubscription("billing"));
        assertFalse(topic.deleteDurableSubscription("billing"));
        node.close();
        startListening();
        publish(publisher, 5, 6);
        node.close();

        assertEquals(range(0, 6), numbers());
    }

    @Test
    void shouldReportAndRepeatACallThatOutlastsTheCloseTimeout()
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> created.topic(TOPIC).subscribeAsync(message -> new CompletableFuture<>(), DURABLE));
        publish(publisher, 0, 1);
        simulation.run(ofSeconds(1));

        node.close();

        assertEquals(1, errors.stream().filter(error -> error.getMessage().contains("that message again")).count());
        errors.clear();
        startListening();
        await(() -> numbers().contains(0), "the repeated message");
        assertTrue(processed.get(0).isRedelivered());
    }

    @Test
    void shouldWaitForTheLastCallOfAClosedListener()
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> {});
        final CompletableFuture<Void> saved = new CompletableFuture<>();
        final Subscription first =
            node.topic(TOPIC).subscribeAsync(message -> saved.thenRun(() -> process(message)), DURABLE);
        publish(publisher, 0, 3);
        simulation.run(ofSeconds(1));
        first.close();
        node.topic(TOPIC).subscribe(this::process, DURABLE).close();
        node.topic(TOPIC).subscribe(this::process, DURABLE);
        simulation.run(ofSeconds(1));
        assertEquals(List.of(), numbers());

        process.call(() -> saved.complete(null));
        await(() -> numbers().contains(2), "the last message");
        node.close();

        assertEquals(range(0, 3), numbers());
    }

    @Test
    void shouldKeepTheConfirmedMessagesOfTheOnlyMemberAcrossACrash()
    {
        startReady(created -> created.topic(TOPIC).subscribe(message -> failIf(true, message), DURABLE));
        IntStream.range(0, 20).forEach(i -> publish(node, i, i + 1));
        process.kill();

        startListening();
        node.close();

        assertEquals(range(0, 20), numbers());
    }

    @Test
    void shouldKeepItsBacklogWhileTheJournalIsUnreadable() throws IOException
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> {});
        node.topic(TOPIC).subscribe(this::process, DURABLE).close();
        publish(publisher, 0, 5);
        simulation.run(ofSeconds(2));
        final Path moved = Files.move(disk.directory(), disk.directory().resolveSibling("moved"));

        node.topic(TOPIC).subscribe(this::process, DURABLE);
        awaitError("Cannot replay the journal");
        simulation.run(ofSeconds(10));
        Files.move(moved, disk.directory());

        await(() -> processed.size() >= 5, "the backlog");
        node.close();
        assertEquals(range(0, 5), numbers());
    }

    @Test
    void shouldRejectANameThatCannotBeDurable()
    {
        final Topic<String> topic = join("a").topic(TOPIC);

        assertTrue(assertThrows(IllegalStateException.class, () -> topic.subscribe(this::process, DURABLE))
            .getMessage().contains("has no journal"));
        for (final SubscriptionOptions options : List.of(
            DURABLE.skipWhenSlow(true), DURABLE.historySince(Instant.EPOCH),
            SubscriptionOptions.defaults().maxAttempts(2)))
        {
            assertThrows(IllegalArgumentException.class, () -> topic.subscribe(this::process, options));
        }
        assertThrows(IllegalArgumentException.class, () -> DURABLE.durable(" "));
        assertThrows(IllegalArgumentException.class, () -> DURABLE.maxAttempts(0));
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void shouldRetryDuringAnOutageWithoutDelayingAnythingElse(final boolean isAsync, final boolean isDirect)
    {
        final Hearsay publisher = startPublisher();
        final AtomicBoolean isDown = new AtomicBoolean(true);
        final Consumer<Message<String>> save = message -> failIf(isDown.get(), message);
        final SubscriptionOptions options = isDirect ? DURABLE.executor(Hearsay.directExecutor()) : DURABLE;
        final Consumer<Hearsay> subscribe = !isAsync ? created -> created.topic(TOPIC).subscribe(save, options) :
            created -> created.topic(TOPIC).subscribeAsync(
                message -> created.topic("saved").publish("").thenRun(() -> save.accept(message)), options);
        isQueueSmall = true;
        startReady(subscribe);
        final long startNs = host("publisher").nanoTime();
        publish(publisher, 0, 1_000);
        node.close();
        startReady(subscribe);
        assertTrue(host("publisher").nanoTime() - startNs < ofSeconds(1).toNanos());

        publish(publisher, 1_000, 2_000);
        simulation.run(ofSeconds(60));
        assertEquals(Hearsay.State.RUNNING, node.state());
        assertLinesMatch(List.of(".*billing.*orders.*from publisher.*: java\\S+Exception\\. Fix the listener.*"),
            node.health().notices());
        assertEquals(13, node.durableSubscriptions().get(0).retryCount());
        assertEquals(60, node.durableSubscriptions().get(0).lag().toSeconds());
        awaitError("database is down. It retries the message");
        isDown.set(false);
        await(() -> processed.size() >= 2_000, "the backlog");
        simulation.run(ofSeconds(1));

        assertEquals(range(0, 2_000), numbers());
        assertEquals(List.of(), node.health().notices());
        assertFalse(errors.toString().contains("Delivery gap"), errors::toString);
        node.close();
    }

    @Test
    void shouldSkipWithAGapAfterMaxAttempts()
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> created.topic(TOPIC).subscribe(message ->
        {
            events.add(message.value() + " " + message.isRedelivered());
            failIf(message.value().equals("1"), message);
        }, DURABLE.maxAttempts(3).gapHandler(gap -> events.add(gap.cause() + " " + gap.count()))));
        publish(publisher, 1, 3);
        await(() -> !processed.isEmpty(), "the next message");
        node.close();
        startListening();
        node.close();

        assertEquals(List.of("1 false", "1 true", "1 true", "LISTENER_FAILED 1", "2 false"), List.copyOf(events));
        assertEquals(List.of(2), numbers());
    }

    @Test
    void shouldRepeatAMessageWhoseStageOutlivesItsNode()
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> created.topic(TOPIC).subscribeAsync(message ->
        {
            events.add(message.value());
            return new CompletableFuture<>();
        }, DURABLE));
        publish(publisher, 1, 4);
        simulation.run(ofSeconds(10));
        assertEquals(Hearsay.State.RUNNING, node.state());
        assertEquals(1, node.health().notices().size());
        node.close();
        startListening();
        node.close();

        assertEquals(List.of("1"), List.copyOf(events));
        assertEquals(range(1, 4), numbers());
        assertTrue(processed.get(0).isRedelivered());
    }

    @Test
    void shouldRejectANameOnAnAttachedNode()
    {
        startListening();
        try (Hearsay owner = node;
            Hearsay attached = process.call(() -> Hearsay.builder().attach(GossipEngine.of(owner).directory()).build()))
        {
            final Topic<String> topic = attached.start().topic(TOPIC);

            assertTrue(assertThrows(IllegalStateException.class, () -> topic.subscribe(this::process, DURABLE))
                .getMessage().contains("on an attached node"));
        }
    }

    @Test
    void shouldLogThePositionAfterConsecutiveCrashesUntilItAdvances()
    {
        final Hearsay publisher = startPublisher();
        startListening();
        node.close();
        publish(publisher, 1, 2);
        final List<Integer> logCounts = new ArrayList<>();
        try (LogCapture log = new LogCapture())
        {
            for (final boolean isDown : List.of(true, true, false, false))
            {
                start(created ->
                {
                    log.add(process, error -> events.add(error.getMessage()));
                    created.topic(TOPIC).subscribe(message -> failIf(isDown, message), DURABLE);
                });
                simulation.run(ofSeconds(2));
                process.kill();
                logCounts.add(events.size());
            }
        }

        assertEquals(List.of(0, 0, 1, 1), logCounts);
        assertTrue(take(events).matches(".*crashed 2 times.*billing.*orders.* from position \\d+.*"));
    }

    @Test
    void shouldReportAGapIfRetentionHasPassedThePosition()
    {
        final Hearsay publisher = startPublisher();
        journalAge = ofSeconds(5);
        startListening();
        node.close();
        startReady(created -> {});
        publish(publisher, 0, 2_000);
        simulation.run(ofSeconds(30));
        publish(publisher, 2_000, 2_001);
        node.close();

        startReady(created -> created.topic(TOPIC).subscribe(this::process, recordingGaps()));
        await(() -> numbers().contains(2_000), "the retained messages");
        node.close();

        assertEquals(List.of("NOT_IN_JOURNAL after 0"), List.copyOf(events));
        assertEquals(range(Math.max(1, numbers().get(0)), 2_001), numbers());
    }

    private SubscriptionOptions recordingGaps()
    {
        return DURABLE.gapHandler(gap -> events.add(gap.cause() + " after " + processed.size()));
    }

    @Test
    void shouldRetryWithTheOriginalBytesIfTheCodecThrows()
    {
        final Hearsay publisher = startPublisher();
        final Codec<String> codec = Codec.of(text -> text.getBytes(StandardCharsets.UTF_8), bytes ->
        {
            final String text = new String(bytes, StandardCharsets.UTF_8);
            Arrays.fill(bytes, (byte)0);
            events.add(text);
            if (events.size() < 3)
            {
                throw new IOException("the schema registry is down");
            }
            return text;
        });
        startReady(created -> created.topic(TOPIC, codec).subscribe(this::process, DURABLE));
        publish(publisher, 1, 3);
        await(() -> processed.size() == 2, "both messages");
        node.close();

        assertEquals(List.of("1", "1", "1", "2"), List.copyOf(events));
    }

    @Test
    void shouldStopAtAnUndecodableMessageUntilMaxAttemptsIsSet()
    {
        final Hearsay publisher = startPublisher();
        final Codec<Integer> codec = Codec.of(
            number -> number.toString().getBytes(StandardCharsets.UTF_8),
            bytes -> Integer.valueOf(new String(bytes, StandardCharsets.UTF_8)));
        final Consumer<SubscriptionOptions> restart = options -> startReady(created ->
            created.topic(TOPIC, codec).subscribe(message -> events.add("value " + message.value()), options));
        restart.accept(DURABLE);
        get(publisher.topic(TOPIC).publish("not a number"));
        publish(publisher, 1, 2);
        publisher.close();
        node.close();
        seedAddress = "";

        restart.accept(DURABLE);
        await(() -> node.durableSubscriptions().get(0).retryCount() > 5, "the retries");
        node.close();
        assertEquals(List.of(), List.copyOf(events));

        restart.accept(DURABLE.maxAttempts(3).gapHandler(gap -> events.add(gap.cause() + " " + gap.count())));
        await(() -> events.size() == 2, "the next message");
        node.close();
        assertEquals(List.of("LISTENER_FAILED 1", "value 1"), List.copyOf(events));
    }

    @Test
    void shouldReportAFailureThatCannotDescribeItself()
    {
        startReady(created -> created.topic(TOPIC).subscribe(message ->
        {
            throw new IllegalStateException()
            {
                private static final long serialVersionUID = 1;

                @Override
                public String getMessage()
                {
                    throw new UnsupportedOperationException();
                }
            };
        }, DURABLE));
        publish(node, 1, 2);

        awaitWarning(Warning.Code.LISTENER_FAILED);
        node.close();
    }

    @Test
    void shouldNotRetryAOneWayMessage()
    {
        final Hearsay publisher = startPublisher();
        startReady(created -> created.topic(TOPIC).subscribe(message ->
        {
            events.add(message.value());
            failIf(message.value().equals("1"), message);
        }, DURABLE));
        await(() -> publisher.member("journaled").isPresent(), "the member");
        publisher.topic(TOPIC).send(publisher.member("journaled").orElseThrow(), "1");
        awaitError("the database is down");
        publish(publisher, 2, 3);
        node.close();
        startListening();
        node.close();

        assertEquals(List.of("1", "2"), List.copyOf(events));
        assertEquals(List.of(2), numbers());
    }

    @Tag("ci")
    @Test
    void shouldContinueAfterAGapIfTheDiskHangsWhileItIsBehind()
    {
        final Hearsay publisher = startPublisher();
        final AtomicBoolean isDown = new AtomicBoolean(true);
        isQueueSmall = true;
        startReady(created ->
            created.topic(TOPIC).subscribe(message -> failIf(isDown.get(), message), recordingGaps()));
        publish(publisher, 0, 1_000);
        simulation.run(ofSeconds(1));
        disk.hang(ofSeconds(60));
        publish(publisher, 1_000, 3_000);
        isDown.set(false);

        final String gap = take(events);
        final int count = processed.size();
        publish(publisher, 3_000, 3_001);
        await(() -> numbers().contains(3_000), "a live message");
        simulation.run(ofSeconds(60));
        node.close();

        assertEquals("NOT_IN_JOURNAL after " + count, gap);
        assertEquals(range(0, Math.max(1_000, count)), numbers().subList(0, processed.size() - 1));
    }

    @Test
    void shouldReportALossOnceWhileItIsBehind()
    {
        final Hearsay publisher = join("publisher", context -> context.option("hearsay.logLength", "1m"));
        seedAddress = host("publisher").address();
        final AtomicBoolean isDown = new AtomicBoolean(true);
        final List<Gap> losses = new ArrayList<>();
        isQueueSmall = true;
        startReady(created ->
            created.topic(TOPIC).subscribe(message -> failIf(isDown.get(), message), recordingGaps()));
        node.onGap(losses::add);
        publish(publisher, 0, 1_000);
        simulation.network().partition(List.of(process.address()), List.of(seedAddress));
        simulation.run(ofSeconds(10));
        publish(publisher, 1_000, 3_000);
        simulation.network().heal();
        await(() -> !losses.isEmpty(), "the loss");
        isDown.set(false);
        await(() -> numbers().contains(2_999), "the backlog");
        node.close();

        assertEquals(Collections.nCopies(losses.size(), "LOST after 1000"), List.copyOf(events));
    }

    @Test
    void shouldReportAGapIfThePositionsAreDamaged() throws IOException
    {
        startListening();
        node.close();
        Files.write(disk.directory().resolve("subscriptions"), new byte[40]);

        start(created -> created.topic(TOPIC).subscribe(
            this::process, DURABLE.gapHandler(gap -> events.add(gap.cause().name()))));

        assertEquals("NOT_IN_JOURNAL", take(events));
        awaitError("subscriptions is damaged");
        node.close();
    }

    @Test
    void shouldReplayFromATimeWhileMessagesArrive()
    {
        final Hearsay publisher = startPublisher();
        start(created -> {});
        assertTrue(node.awaitInitialSync(LONG));
        publish(publisher, 0, 10);
        simulation.run(ofSeconds(1));
        final Instant time = Instant.ofEpochMilli(process.time());
        simulation.run(ofMillis(1)); // The engine's clock is accurate only to a millisecond.

        for (int i = 10; i < 400; i++)
        {
            publish(publisher, i, i + 1);
            simulation.run(ofMillis(1));
            if (i == 150)
            {
                node.topic(TOPIC).subscribe(this::process, SubscriptionOptions.defaults().historySince(time));
            }
        }
        await(() -> processed.size() >= 390, "the replay");
        assertEquals(range(10, 400), numbers());

        processed.clear();
        node.topic(TOPIC).subscribe(this::process, SubscriptionOptions.defaults().historySince(Instant.MIN));
        await(() -> processed.size() >= 400, "the replay of an idle topic");
        node.close();
        assertEquals(range(0, 400), numbers());
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldRejectAReplayWithoutAJournal()
    {
        final Topic<String> topic = join("a").topic(TOPIC);
        final SubscriptionOptions options = SubscriptionOptions.defaults().historySince(Instant.EPOCH);

        assertTrue(assertThrows(IllegalStateException.class, () -> topic.subscribe(this::process, options))
            .getMessage().contains("has no journal"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 20, -1})
    void shouldSetADamagedCheckpointAsideAndFetchTheTables(final int length) throws IOException
    {
        get(startPublisher().table("limits").put("EURUSD", "1"));
        startListening();
        node.close();
        final byte[] bytes = Files.readAllBytes(disk.directory().resolve("table.checkpoint"));
        bytes[bytes.length / 2] ^= 1;
        Files.write(disk.directory().resolve("table.checkpoint"), length < 0 ? bytes : Arrays.copyOf(bytes, length));

        startListening();

        assertEquals("1", node.table("limits").get("EURUSD"));
        assertTrue(Files.exists(disk.directory().resolve("table.checkpoint.damaged")));
        awaitError("table.checkpoint is damaged");
        node.close();
    }

    @Test
    void shouldKeepTheTablesOfItsInitialSyncAcrossAPowerFailure()
    {
        get(startPublisher().table("limits").put("EURUSD", "1"));
        simulation.run(ofSeconds(1));
        startListening();

        host("publisher").kill();
        process.kill();
        disk.losePower();
        start(created -> {});

        assertEquals("1", node.table("limits").get("EURUSD"));
        process.kill();
    }

    @Test
    void shouldRejoinWhileItsSeedIsDead()
    {
        startPublisher();
        join("other");
        startListening();
        await(() -> node.members().size() == 3, "all members");
        node.close();
        host("publisher").kill();

        startListening();

        assertTrue(node.member("other").isPresent());
        node.close();
    }

    static IntStream operations()
    {
        return IntStream.range(0, 150);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("operations")
    void shouldSurviveAPowerFailureAtEveryWriteAndSync(final int operationCount)
    {
        shouldSurviveAPowerFailureDuringAWriteOrSync(operationCount);
    }

    /** The load fills several segments, so the operations include checkpoints, indexes and positions. */
    @ParameterizedTest
    @ValueSource(ints = {7, 40, 95})
    void shouldSurviveAPowerFailureDuringAWriteOrSync(final int operationCount)
    {
        listenerTime = ofMillis(500);
        startListening();
        disk.hangAfter(operationCount);
        int count = 0;
        for (; !disk.isHung(); count++)
        {
            node.table("limits").put("key-" + count, "v");
            node.topic(TOPIC).publish(count + " ".repeat(150_000));
            simulation.run(ofMillis(250));
        }
        process.kill();
        disk.losePower();
        final int before = processed.size();
        listenerTime = Duration.ZERO;

        startListening();

        // The journal syncs once a second, and the failure may have interrupted that sync.
        await(() -> node.durableSubscriptions().get(0).lag().isZero(), "the backlog");
        final List<Integer> synced = range(0, Math.max(0, count - 6));
        assertTrue(numbers().containsAll(synced), numbers() + " of " + count);
        assertTrue(synced.stream().allMatch(i -> node.table("limits").get("key-" + i) != null));
        assertTrue(processed.subList(before, processed.size()).stream().allMatch(Message::isRedelivered));
        node.close();
        errors.removeIf(error -> error.getMessage().contains("more than five seconds behind"));
        assertEquals(List.of(), List.copyOf(errors));
    }
}
