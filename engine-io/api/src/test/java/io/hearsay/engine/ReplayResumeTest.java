package io.hearsay.engine;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

import io.hearsay.GapCause;
import io.hearsay.internal.core.testing.Await;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.journal.Journal;
import io.hearsay.internal.journal.JournalBuilder;
import io.hearsay.internal.journal.ResumePosition;
import io.hearsay.internal.journal.SyncPolicy;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.IoUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests that a replay resumes with exactly the next message, wherever the fragments of that message are stored. */
@Tag("ci")
@Timeout(120)
class ReplayResumeTest
{
    private static final int SEGMENT_LENGTH = 1 << 20;
    private static final int FRAGMENTS = 3;
    private static final int FILLER_TOPIC = 1;
    private static final int FILLER_LENGTH = 8_000;

    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[2 * FILLER_LENGTH]);
    private final List<Long> received = new ArrayList<>();
    private final List<GapCause> gaps = new ArrayList<>();

    @TempDir
    private Path directory;
    private Journal journal;
    private GossipEngine engine;
    private long fillerSequence;

    @AfterEach
    void close()
    {
        CloseHelper.closeAll(engine, journal);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldDeliverEachMessageOnceToConsumerThatResumesAfterEveryMessage(final int seed) throws IOException
    {
        final Random random = new Random(seed);
        final int messageCount = 24;
        final List<int[]> records = new ArrayList<>();
        for (int first = 0; first < messageCount * FRAGMENTS;)
        {
            final int count = Math.min(1 + random.nextInt(5), messageCount * FRAGMENTS - first);
            records.add(new int[]{first, count});
            first += count;
        }
        final List<Long> expected = LongStream.range(0, messageCount).boxed().toList();
        openJournal(Long.MAX_VALUE);
        for (final int[] record : records)
        {
            appendFragments(record[0], record[1]);
            fill(random.nextInt(SEGMENT_LENGTH / 3));
        }
        launch();

        long position = 0;
        for (int i = 0; i <= expected.size(); i++)
        {
            position = replay(History.inJournalFrom(position), 1);
        }

        assertEquals(expected, received);
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldDeliverMessageWhoseLastFragmentArrivesManySegmentsLaterAfterRestart() throws IOException
    {
        openJournal(Long.MAX_VALUE);
        appendFragments(0, 2);
        fill(13 * SEGMENT_LENGTH);
        final long end = journal.position();
        launch();
        final long position = replay(History.inJournal(), 1);
        engine.close();
        openJournal(Long.MAX_VALUE);
        appendFragments(2, 1);
        launch();

        replay(History.inJournalFrom(position), 2);

        assertTrue(
            ResumePosition.position(position, end) >= end, "An incomplete message must not hold the position back");
        assertEquals(List.of(0L), received);
        assertEquals(List.of(), gaps);
    }

    @Test
    void shouldDeliverMessageThatIsCompletedAfterTheStartTime() throws IOException
    {
        openJournal(Long.MAX_VALUE);
        appendFragments(0, 4);
        appendFragments(4, 2);
        launch();

        replay(History.inJournalSince(Instant.ofEpochMilli(4)), 2);
        try (GossipClient client =
            engine.newClient(new ClientContext().history(History.inJournalSince(Instant.ofEpochMilli(4)))))
        {
            replay(History.inJournalFrom(client.replayedPosition()), 2);
        }

        assertEquals(List.of(1L, 1L), received);
    }

    @Test
    void shouldNotMovePositionBackwardWithinHandler() throws IOException
    {
        openJournal(Long.MAX_VALUE);
        appendFragments(0, 6);
        appendFragments(6, 3);
        launch();

        try (GossipClient client = engine.newClient(new ClientContext().history(History.inJournal())))
        {
            poll(client, 1);
            final long position = client.replayedPosition();
            assertEquals(2, client.poll(
                (buffer, offset, length, header) -> assertEquals(position, client.replayedPosition()), 2));
        }
    }

    @Test
    void shouldReportRemovedFragmentsAndContinueAfterGapHandlerThrows() throws IOException
    {
        openJournal(4 * SEGMENT_LENGTH);
        appendFragments(0, 1);
        fill(6 * SEGMENT_LENGTH);
        final long position = journal.position();
        appendFragments(1, 2);
        appendFragments(3, 3);
        Await.until(() -> journal.storedFrom(99) > 1, "the first segment to be removed");
        launch();

        try (GossipClient client = engine.newClient(new ClientContext()
            .history(History.inJournalFrom(position))
            .gapHandler((origin, first, last, cause) ->
            {
                gaps.add(cause);
                throw new UnsupportedOperationException();
            })))
        {
            assertThrows(UnsupportedOperationException.class, () -> poll(client, 2));
            poll(client, 2);
        }

        assertEquals(List.of(GapCause.NOT_IN_JOURNAL), gaps);
        assertEquals(List.of(1L), received);

        gaps.clear();
        replay(History.inJournalFrom(0), 2);
        assertEquals(List.of(GapCause.NOT_IN_JOURNAL), gaps, "The same removal must not be reported twice");
    }

    @Test
    void shouldReportOnlyTheLossOfMessageWithLostFragments() throws IOException
    {
        openJournal(Long.MAX_VALUE);
        appendFragments(0, 4);
        assertTrue(journal.appendLost(99, 5, 6, true, 0));
        appendFragments(6, 3);
        launch();

        replay(History.inJournal(), 3);

        assertEquals(List.of(0L, 2L), received);
        assertEquals(List.of(GapCause.LOST), gaps);
    }

    @Test
    void shouldReportCorruptFragmentThatPrecedesTheStart() throws IOException
    {
        openJournal(Long.MAX_VALUE);
        appendFragments(0, 1);
        final long corrupt = journal.position();
        appendFragments(1, 1);
        final long position = journal.position();
        appendFragments(2, 4);
        launch();
        try (FileChannel channel = openFirstSegment())
        {
            channel.write(ByteBuffer.wrap(new byte[]{-1}), corrupt + Long.BYTES);
        }

        replay(History.inJournalFrom(position), 2);

        assertEquals(List.of(1L), received);
        assertEquals(List.of(GapCause.NOT_IN_JOURNAL), gaps);
    }

    /** The position is within a record or after it, and the journal grows by less or more than it has lost. */
    @ParameterizedTest
    @CsvSource({"true, 1, 0", "true, 1, 9000", "true, 2, 9000", "false, 2, 0", "false, 1, 9000", "false, 2, 9000"})
    void shouldRejectPositionIfTheJournalHasLostWhatWasRead(
        final boolean isDeleted, final int count, final int addedLength) throws IOException
    {
        openJournal(Long.MAX_VALUE);
        appendFragments(0, 3);
        final long intactLength = journal.position();
        appendFragments(3, 6);
        appendFragments(9, 3);
        launch();
        final long intact = replay(History.inJournal(), 1);
        final long lost = replay(History.inJournalFrom(intact), count);
        try (GossipClient idle = engine.newClient(new ClientContext().history(History.inJournalFrom(lost))))
        {
            assertEquals(lost, idle.replayedPosition());
        }
        engine.close();
        if (isDeleted)
        {
            IoUtil.delete(directory.resolve("journal").toFile(), false);
        }
        else
        {
            try (FileChannel channel = openFirstSegment())
            {
                channel.truncate(intactLength);
            }
        }
        openJournal(Long.MAX_VALUE);
        fill(addedLength);
        appendFragments(30, 3);
        launch();

        final String message =
            assertThrows(IllegalStateException.class, () -> replay(History.inJournalFrom(lost), 1)).getMessage();

        assertTrue(message.contains("Position " + lost + " does not match the journal in "), message);
        received.clear();
        replay(isDeleted ? History.inJournal() : History.inJournalFrom(intact), 2);
        assertEquals(List.of(10L), received);
    }

    private FileChannel openFirstSegment() throws IOException
    {
        return FileChannel.open(directory.resolve("journal/0000000000000000.journal"), StandardOpenOption.WRITE);
    }

    private long replay(final History history, final int limit)
    {
        try (GossipClient client = engine.newClient(new ClientContext().history(history).topics(0)
            .gapHandler((origin, first, last, cause) -> gaps.add(cause))))
        {
            poll(client, limit);
            return client.replayedPosition();
        }
    }

    private void poll(final GossipClient client, final int limit)
    {
        final int target = received.size() + limit;
        Await.until(() ->
        {
            client.poll(this::onMessage, 1);
            return received.size() == target || !client.isReplaying();
        }, "the messages or the end of the journal");
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header)
    {
        final long message = header.sequence() / FRAGMENTS - 1;
        assertEquals(FRAGMENTS, length);
        for (int i = 0; i < FRAGMENTS; i++)
        {
            assertEquals(message * FRAGMENTS + i, buffer.getByte(offset + i));
        }
        received.add(message);
    }

    private void openJournal(final long retainedLength) throws IOException
    {
        // A fixed creation time makes the checksums repeatable.
        journal = new JournalBuilder(directory.resolve("journal")).epochClock(() -> 0)
            .segmentLength(SEGMENT_LENGTH).retainedLength(retainedLength).syncPolicy(SyncPolicy.NONE).open();
    }

    private void launch()
    {
        journal.close();
        engine = GossipEngine.launch(
            TestEngines.context(directory.resolve("node")).journal(directory.resolve("journal")));
    }

    /** Appends consecutive fragments, each of which contains its number. The first number is also the timestamp. */
    private void appendFragments(final int first, final int count)
    {
        BatchFlyweight.putHeader(batch, 0, 99, first + 1, 0, 1, count);
        int entry = BatchFlyweight.HEADER_LENGTH;
        for (int i = first; i < first + count; i++)
        {
            final int fragment = entry + BatchFlyweight.ENTRY_HEADER_LENGTH;
            BatchFlyweight.entryLength(batch, entry, FragmentFlyweight.HEADER_LENGTH + 1);
            BatchFlyweight.markFragment(batch, entry);
            FragmentFlyweight.putHeader(batch, fragment, i % FRAGMENTS, i % FRAGMENTS, FRAGMENTS);
            batch.putByte(fragment + FragmentFlyweight.HEADER_LENGTH, (byte)i);
            entry = BatchFlyweight.skipEntries(batch, entry, 1);
        }
        append(entry, first);
    }

    private void fill(final int length)
    {
        for (int i = 0; i < length / FILLER_LENGTH; i++)
        {
            BatchFlyweight.putHeader(batch, 0, 98, ++fillerSequence, FILLER_TOPIC, 1, 1);
            BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, FILLER_LENGTH);
            append(BatchFlyweight.skipEntries(batch, BatchFlyweight.HEADER_LENGTH, 1), 0);
        }
    }

    private void append(final int length, final long timeMs)
    {
        Await.until(() -> journal.append(batch, 0, length, false, timeMs) > 0, "free capacity");
    }
}
