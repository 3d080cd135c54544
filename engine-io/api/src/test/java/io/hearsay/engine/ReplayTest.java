package io.hearsay.engine;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.GapCause;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalBuilder;
import io.hearsay.internal.journal.ResumePosition;
import io.hearsay.internal.shm.Mappings;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests clients that replay the journal and then follow its files.
 */
@Tag("ci")
@Timeout(120)
class ReplayTest
{
    private static final int COUNT = 1_000;
    private static final int MANY = 300_000;

    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final List<AutoCloseable> open = new ArrayList<>();
    private final List<GapCause> gaps = new ArrayList<>();
    private final AtomicLong published = new AtomicLong();

    @TempDir
    private Path directory;
    private GossipEngine engine;
    private long received;
    private long historyCount;

    @AfterEach
    void close()
    {
        TestEngines.closeAll(open);
        assertEquals(List.of(), errors);
        Await.until(() -> mappings().isEmpty(), "all files to be unmapped");
    }

    @Test
    void shouldReplayHistoryThenDeliverLiveMessages()
    {
        launch();
        publish(COUNT);
        awaitJournaled(COUNT);
        final GossipClient client = connect(new ClientContext().history(History.inJournal()));
        receive(client, COUNT);
        for (int i = 0; i < 10; i++)
        {
            publish(COUNT);
            receive(client, (i + 2) * COUNT);
        }
        assertEquals(List.of(), gaps);
        assertEquals(COUNT, historyCount);
    }

    @Test
    void shouldCatchUpWithoutLossOrDuplicatesUnderLoad() throws InterruptedException
    {
        launch();
        publish(COUNT);
        final Thread publisher = new Thread(() -> publish(MANY - COUNT));
        publisher.start();
        for (int i = 0; i < 20; i++)
        {
            received = 0;
            final GossipClient client = connect(new ClientContext().history(History.inJournal()));
            receive(client, i < 19 ? published.get() : MANY);
            client.close();
        }
        publisher.join();
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldReplayMessagesOfPreviousIncarnation()
    {
        launch();
        publish(COUNT);
        Await.until(
            () -> engine.counter("journal-appended") == COUNT + TestEngines.STARTUP_MESSAGES,
            "all messages to be journaled");
        engine.close();
        launch();
        publish(COUNT);
        final GossipClient client = connect(new ClientContext().history(History.inJournal()));
        receive(client, 2 * COUNT);
        assertEquals(0, engine.counter("journal-damaged"));
    }

    @Test
    void shouldStartAtPositionOrTime()
    {
        launch();
        publish(COUNT);
        final GossipClient first = connect(new ClientContext().history(History.inJournal()));
        receive(first, COUNT);
        Await.until(
            () -> first.poll(this::onMessage, 1) == 0 && isAtEnd(first),
            "the replay to catch up");
        final long position = first.replayedPosition();
        publish(COUNT);
        receive(first, 2 * COUNT);

        received = COUNT;
        final GossipClient second = connect(
            new ClientContext().history(History.inJournalFrom(position)));
        receive(second, 2 * COUNT);
        received = 0;
        receive(connect(new ClientContext().history(History.inJournalSince(Instant.MIN))), 2 * COUNT);
        received = 2 * COUNT;
        final GossipClient last = connect(
            new ClientContext().history(History.inJournalSince(Instant.MAX)));
        Await.until(
            () -> last.poll(this::onMessage, 1) == 0 && isAtEnd(last),
            "the replay to reach the end");
        assertEquals(2 * COUNT, received, "Every message precedes the start time");
    }

    @Test
    void shouldFilterTopicsButNotOwnMessagesDuringReplay()
    {
        launch();
        publish(COUNT);
        final GossipClient client = connect(new ClientContext().history(History.inJournal()).topics(7));
        assertTrue(client.offer(message(0), 0, Long.BYTES, 7) > 0);
        receive(client, 1);
        assertEquals(0, client.poll(this::onMessage, 1));
    }

    @Test
    void shouldReportGapForDeletedSegment() throws IOException
    {
        final Path directory = this.directory.resolve("journal");
        writeSegments(directory);
        deleteOldestSegment(directory);
        launch();
        final GossipClient client =
            connect(new ClientContext().history(History.inJournalFrom(0)).gapHandler(this::onGap));
        final List<Long> sequences = new ArrayList<>();
        Await.until(
            () -> client.poll(
                (buffer, offset, length, header) -> sequences.add(header.sequence()), 1) == 0 &&
                isAtEnd(client),
            "the replay to catch up");
        assertEquals(List.of(GapCause.NOT_IN_JOURNAL), gaps);
        assertTrue(sequences.get(0) > 1);
        assertEquals(
            LongStream.rangeClosed(sequences.get(0), COUNT).boxed().toList(), sequences,
            "All retained messages must be replayed");
    }

    @Test
    void shouldRejectReplayWithoutJournalOrWithInvalidOptions()
    {
        engine = GossipEngine.launch(context());
        open.add(engine);
        final String message = assertThrows(
            IllegalStateException.class, () -> connect(new ClientContext().history(History.inJournal())))
            .getMessage();
        assertTrue(
            message.endsWith("the engine has no journal to replay. Start the engine with hearsay.journal (--journal)."),
            message);
        assertThrows(
            IllegalArgumentException.class,
            () -> connect(new ClientContext().history(History.inJournal()).publishOnly(true)));
        assertThrows(IllegalArgumentException.class, () -> History.inJournalFrom(-1));
    }

    @Test
    void shouldRejectPositionBeyondEnd()
    {
        launch();
        connect(new ClientContext().history(History.inJournalFrom(0)));
        publish(COUNT);
        awaitJournaled(COUNT);
        final GossipClient client = connect(new ClientContext().history(History.inJournal()));
        Await.until(() -> client.poll(this::onMessage, 100) == 0 && !client.isReplaying(), "the end of the history");
        final long end = position();
        connect(new ClientContext().history(History.inJournalFrom(end)));
        final String message = assertThrows(
            IllegalStateException.class, () -> connect(new ClientContext().history(History.inJournalFrom(end + 8))))
            .getMessage();
        assertTrue(message.contains("Position " + (end + 8) + " is beyond the end of the journal in ") &&
            message.endsWith(", which ends at " + end + "."), message);
        assertThrows(
            IllegalStateException.class,
            () -> connect(new ClientContext().history(History.inJournalFrom(Long.MAX_VALUE))));
    }

    /** Verifies that a client resuming from any reported replay position neither misses nor repeats a message. */
    @Test
    void shouldReportResumablePositionAfterPartialPoll()
    {
        final int count = Seeded.count(200, COUNT);
        launch();
        publish(count);
        awaitJournaled(count);
        final GossipClient client = connect(new ClientContext().history(History.inJournal()));
        long lastPosition = 0;
        while (received < count)
        {
            Await.until(() -> client.poll(this::onMessage, 7) > 0, "messages");
            final long position = client.replayedPosition();
            assertTrue(position >= lastPosition);
            lastPosition = position;
            final List<Long> values = new ArrayList<>();
            try (GossipClient other = GossipClient.attach(engine.directory(),
                new ClientContext().history(History.inJournalFrom(position))))
            {
                Await.until(() ->
                {
                    other.poll((buffer, offset, length, header) ->
                        values.add(buffer.getLong(offset)), 1);
                    return !values.isEmpty() || !other.isReplaying();
                }, "a message or the end");
            }
            assertTrue(values.isEmpty() ? received == count : values.get(0) == received, values + " after " + received);
        }
        Await.until(() -> client.poll(this::onMessage, 7) == 0 && !client.isReplaying(), "the end of the history");
    }

    @Test
    void shouldContinueReplayAcrossEngineRestarts()
    {
        launch();
        publish(COUNT);
        final GossipClient client = connect(tailingContext());
        receive(client, COUNT / 2);
        awaitAllReplayable();
        for (int incarnation = 0; incarnation < 5; incarnation++)
        {
            final long nodeId = client.nodeId();
            engine.close();
            receive(client, published.get() - COUNT / 2);
            launch();
            publish(COUNT);
            receive(client, published.get() - COUNT / 2);
            Await.until(() -> client.isConnected() && client.nodeId() != nodeId, "the next engine");
            awaitAllReplayable(); // The messages of different clients are not ordered.
            final UnsafeBuffer message = message(published.getAndIncrement());
            assertTrue(client.offer(message, 0, Long.BYTES) > 0);
            awaitAllReplayable();
        }
        receive(client, published.get());
        Await.until(() -> isAtEnd(client), "the replay to catch up");
        client.poll(this::onMessage, 1);
        assertEquals(published.get(), received, "No message may be delivered twice");
        assertEquals(List.of(), gaps);
    }

    /** The client reattaches only when the new engine has appended, at positions that the client has passed. */
    @ParameterizedTest
    @CsvSource({"true, 10", "true, 3000", "false, 10", "false, 3000"})
    void shouldReportGapAndContinueIfTheJournalLosesWhatWasRead(final boolean isDeleted, final int count)
        throws IOException
    {
        launch();
        publish(COUNT);
        awaitJournaled(COUNT);
        final long length = position();
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        final GossipClient client = connect(tailingContext().manualKeepAlive(true).gapHandler(this::onGap)
            .errorHandler(error ->
            {
                failures.add(error);
                if (error.getMessage().contains("deleted or truncated"))
                {
                    throw new UnsupportedOperationException("A failing error handler must not end the poll");
                }
            }));
        publish(COUNT);
        receive(client, 2 * COUNT);
        final long nodeId = client.nodeId();
        engine.close();
        if (isDeleted)
        {
            IoUtil.delete(directory.resolve("journal").toFile(), false);
        }
        else
        {
            truncateFirstSegment(length);
        }

        launch();
        publish(count);
        awaitJournaled(count);
        Await.until(() ->
        {
            client.keepAlive();
            return client.isConnected() && client.nodeId() != nodeId;
        }, "the next engine");
        historyCount = 0;
        receive(client, 2 * COUNT + count);

        assertEquals(List.of(GapCause.NOT_IN_JOURNAL), gaps);
        assertEquals(0, historyCount);
        assertTrue(failures.toString().contains("The journal was deleted or truncated"), failures::toString);
        assertFalse(failures.toString().contains("corrupt"), failures::toString);
    }

    @Test
    void shouldContinueWithoutGapIfTheJournalIsDeletedBeforeTheFirstPoll()
    {
        launch();
        final GossipClient client = connect(tailingContext().gapHandler(this::onGap));
        final long nodeId = client.nodeId();
        engine.close();
        IoUtil.delete(directory.resolve("journal").toFile(), false);

        launch();
        publish(COUNT);
        Await.until(() -> client.isConnected() && client.nodeId() != nodeId, "the next engine");

        receive(client, COUNT);
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldNotReadTheJournalOfAnotherClusterUntilAnEngineHasAcceptedIt() throws IOException
    {
        final Path journal = directory.resolve("journal");
        writeSegments(journal);
        launch();
        final GossipClient client = connect(tailingContext().gapHandler(this::onGap));
        engine.close();
        Files.move(journal.resolve("cluster="), journal.resolve("cluster=other"));

        final List<Long> sequences = new ArrayList<>();
        final MessageHandler handler = (buffer, offset, length, header) -> sequences.add(header.sequence());
        for (int i = 0; i < 10; i++)
        {
            client.poll(handler, 100);
        }
        assertEquals(List.of(), sequences);

        open.add(GossipEngine.launch(context().cluster("other").journal(journal)));
        Await.until(() ->
        {
            client.poll(handler, 100);
            return sequences.size() == COUNT;
        }, "all segments");
        assertEquals(List.of(), gaps);
    }

    /** Verifies that appended records are delivered without a heartbeat. */
    @Test
    void shouldTailJournalAcrossSegments() throws IOException
    {
        writeSegments(directory.resolve("journal"));
        launch();
        final GossipClient client = connect(tailingContext().manualKeepAlive(true).gapHandler(this::onGap));
        final List<Long> sequences = new ArrayList<>();
        Await.until(() ->
        {
            client.poll((buffer, offset, length, header) -> sequences.add(header.sequence()), 100);
            return sequences.size() == COUNT;
        }, "all segments");
        assertEquals(LongStream.rangeClosed(1, COUNT).boxed().toList(), sequences);
        for (int i = 1; i <= 3; i++)
        {
            assertEquals(0, client.poll(this::onMessage, 1), "The replay must have caught up");
            publish(COUNT);
            receive(client, i * COUNT);
        }
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldFollowJournalIntoNewSegmentWhileBlocked()
    {
        launch();
        final GossipClient client = connect(new ClientContext().history(History.inJournal()));
        final UnsafeBuffer message = new UnsafeBuffer(new byte[1 << 16]);
        for (int i = 0; position() < Disk.REAL.segmentLength() + (1 << 20); i++)
        {
            message.putLong(0, i);
            Await.until(() -> client.offer(message, 0, message.capacity()) > 0, "free capacity");
            while (received == i)
            {
                assertTrue(client.awaitDelivery(30, TimeUnit.SECONDS));
                client.poll(this::onMessage, 1);
            }
        }
    }

    @Test
    void shouldDeliverMemberEventsAndPointToPointMessagesWhileFollowing()
    {
        launch();
        final List<String> events = new ArrayList<>();
        final GossipClient client = connect(tailingContext().memberHandler((event, member) -> events.add("" + event)));
        final GossipEngine peer =
            GossipEngine.launch(context().directory(directory.resolve("peer")).discovery(engine.localAddress()));
        open.add(peer);
        assertTrue(peer.awaitMembers(2, 30, TimeUnit.SECONDS));
        final GossipClient sender = peer.newClient();
        open.add(sender);

        assertTrue(sender.offer(message(0), 0, Long.BYTES) > 0);
        receive(client, 1);
        assertTrue(sender.offerTo(engine.nodeId(), message(1), 0, Long.BYTES, 0) > 0);
        receive(client, 2);

        assertTrue(events.contains("JOINED"), events::toString);
    }

    @Test
    void shouldNotReattachToDifferentJournal()
    {
        launch();
        publish(COUNT);
        final List<Throwable> failures = new CopyOnWriteArrayList<>();
        final GossipClient client = connect(tailingContext().errorHandler(failures::add));
        receive(client, COUNT);
        engine.close();
        engine = GossipEngine.launch(context().journal(directory.resolve("other")));
        open.add(engine);
        Await.until(() -> !failures.isEmpty(), "the reattachment to fail");
        assertTrue(failures.get(0).getMessage().contains("the engine uses a different journal"), failures.toString());
        engine.close();
        engine = GossipEngine.launch(context());
        open.add(engine);
        Await.until(() -> failures.size() > 1, "the reattachment to fail");
        assertTrue(failures.get(1).getMessage().contains("the engine has no journal"), failures.toString());
        engine.close();
        launch();
        Await.until(client::isConnected, "the client to reattach");
        publish(COUNT);
        receive(client, 2 * COUNT);
    }

    private boolean isAtEnd(final GossipClient client)
    {
        return ResumePosition.position(client.replayedPosition(), position()) == position();
    }

    private void awaitJournaled(final int count)
    {
        Await.until(
            () -> engine.counter("journal-appended") == count + TestEngines.STARTUP_MESSAGES,
            "all messages to be journaled");
        TestEngines.awaitWritten(directory.resolve("journal"), count + TestEngines.STARTUP_MESSAGES);
    }

    /** The engine's counter also includes a member record, unless a reattaching client has preceded the first one. */
    private void awaitAllReplayable()
    {
        try (GossipClient reader =
            GossipClient.attach(engine.directory(), new ClientContext().history(History.inJournal())))
        {
            final long[] count = {0};
            Await.until(
                () -> reader.poll((_, _, _, _) -> count[0]++, COUNT) == 0 && count[0] == published.get(),
                "all messages to be replayable");
        }
    }

    private static ClientContext tailingContext()
    {
        return new ClientContext().history(History.inJournal()).reattach(true);
    }

    /** Lists the test's mapped files. The heartbeat thread can briefly keep a file mapped after a close. */
    private List<String> mappings()
    {
        return Mappings.under(directory);
    }

    private void truncateFirstSegment(final long length) throws IOException
    {
        try (FileChannel file =
            FileChannel.open(directory.resolve("journal/0000000000000000.journal"), StandardOpenOption.WRITE))
        {
            file.truncate(length);
        }
    }

    private static void deleteOldestSegment(final Path directory) throws IOException
    {
        try (Stream<Path> segments = Files.list(directory))
        {
            Files.delete(segments.filter((file) -> file.toString().endsWith(".journal")).sorted().findFirst().get());
        }
    }

    private static void writeSegments(final Path directory) throws IOException
    {
        final int payloadLength = 4_000;
        final UnsafeBuffer batch = new UnsafeBuffer(
            new byte[BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH + payloadLength]);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, payloadLength);
        try (Journal journal = new JournalBuilder(directory).segmentLength(1 << 20).open())
        {
            for (int i = 1; i <= COUNT; i++)
            {
                BatchFlyweight.putHeader(batch, 0, 99, i, 0, 1, 1);
                Await.until(() -> journal.append(batch, 0, batch.capacity(), false, 1) > 0, "free capacity");
            }
        }
    }

    private void launch()
    {
        engine = GossipEngine.launch(context().journal(directory.resolve("journal")));
        open.add(engine);
    }

    private GossipEngine.Context context()
    {
        return new GossipEngine.Context()
            .bind("127.0.0.1:0").directory(directory.resolve("node")).insecure(true).errorHandler(errors::add);
    }

    private GossipClient connect(final ClientContext context)
    {
        final GossipClient client = GossipClient.attach(engine.directory(), context);
        open.add(client);
        return client;
    }

    private long position()
    {
        return engine.counter("journal-position");
    }

    private void publish(final int count)
    {
        try (GossipClient client = GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true)))
        {
            for (int i = 0; i < count; i++)
            {
                final UnsafeBuffer message = message(published.get());
                Await.until(() -> client.offer(message, 0, Long.BYTES) > 0, "free capacity");
                published.incrementAndGet();
            }
        }
    }

    private static UnsafeBuffer message(final long value)
    {
        final UnsafeBuffer message = new UnsafeBuffer(new byte[Long.BYTES]);
        message.putLong(0, value);
        return message;
    }

    private void receive(final GossipClient client, final long count)
    {
        Await.until(() ->
        {
            client.poll(this::onMessage, 100);
            return received >= count;
        }, count + " messages");
    }

    private void onMessage(
        final org.agrona.DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        assertEquals(header.topic() == 7 ? 0 : received, buffer.getLong(offset));
        received++;
        historyCount += header.isHistory() ? 1 : 0;
    }

    private void onGap(final long origin, final long first, final long last, final GapCause cause)
    {
        assertEquals(0, origin);
        gaps.add(cause);
    }
}
