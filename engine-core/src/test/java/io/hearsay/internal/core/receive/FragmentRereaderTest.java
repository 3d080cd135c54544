package io.hearsay.internal.core.receive;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.GossipAgent;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.rings.BatchReader;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.testing.TestPort;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Starts an agent whose journal ends inside a fragmented message, and checks the client's events and the ACKs. In most
 * tests, the journal has the fragments 1, 2 and 4 and the small message 3, and one more fragment completes the message.
 */
class FragmentRereaderTest
{
    private static final long PEER = 77;
    private static final long OTHER_PEER = 78;
    private static final int MAX_ORIGINS = 16;
    private static final int FRAGMENT_COUNT = 4;
    private static final int SMALL_LENGTH = 10;
    private static final String SMALL = "message of " + SMALL_LENGTH;
    private static final String LARGE = "message of " + FRAGMENT_COUNT * FragmentFlyweight.BYTES_LENGTH;
    private static final String INCOMPLETE = gap(DeliveryDescriptor.GAP_CAUSE_INCOMPLETE, 1, 4);
    private static final String LOST = gap(DeliveryDescriptor.GAP_CAUSE_LOST, 5, 5);

    private final NodeFixture node = new NodeFixture();
    private final ScriptedJournal journal = new ScriptedJournal();
    private final TestPort client = new TestPort();
    private final List<String> events = new ArrayList<>();
    private final BatchReader reader = new BatchReader(
        1 << 20,
        () -> node.nowNs,
        (buffer, offset, length) -> events.add("message of " + length),
        (origin, first, last) -> events.add("inconsistent fragments"));
    private GossipAgent agent;
    private boolean isPolling = true;

    @AfterEach
    void checkErrors()
    {
        assertEquals(List.of(), node.errors);
    }

    @Test
    void shouldCompleteMessageWithoutRepeatingTheMessagesBetweenItsFragments()
    {
        store(PEER);
        start();

        continueStream(PEER);

        assertEquals(List.of(LARGE, SMALL), events);
        assertAck(6, 0);
        assertEquals(2, journal.appendCount() - journal.startupCount, "The fragments were journaled again");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 4})
    void shouldReportGapAndFailReceiptIfFragmentIsMissingFromJournal(final int sequence)
    {
        store(PEER);
        journal.batches.remove(sequence - 1);
        start();

        continueStream(PEER);

        assertAbandonedFrom(sequence);
    }

    @Test
    void shouldReportGapIfJournalHasRemovedAllMessagesOfStream()
    {
        store(PEER);
        journal.batches.clear();
        start();

        continueStream(PEER);

        assertAbandonedFrom(1);
    }

    @Test
    void shouldReportGapIfFragmentIsCorrupt()
    {
        store(PEER);
        journal.batches.set(1, Arrays.copyOf(journal.batches.get(1), 100));
        start();

        continueStream(PEER);

        assertAbandonedFrom(2);
    }

    @Test
    void shouldNeitherDeliverNorAcknowledgeUntilSlowReadCompletes()
    {
        store(PEER);
        start();
        journal.isHung = true;
        continueStream(PEER);
        run(1_000);
        assertEquals(List.of(), events);
        assertAck(4, 0);

        journal.isHung = false;
        run(100);

        assertEquals(List.of(LARGE, SMALL), events);
        assertAck(6, 0);
    }

    @Test
    void shouldReportGapIfReadExpiresAndIgnoreItsLateResult()
    {
        store(PEER);
        start();
        journal.isHung = true;
        continueStream(PEER);
        run(3_000);
        assertAbandonedFrom(1);

        journal.isHung = false;
        run(100);

        assertEquals(List.of(INCOMPLETE, SMALL), events);
    }

    @Test
    void shouldRetryReadThatBusyJournalRejects()
    {
        store(PEER);
        start();
        journal.maxReads = 0;
        continueStream(PEER);
        assertEquals(List.of(), events);

        journal.maxReads = 1;
        run(100);

        assertEquals(List.of(LARGE, SMALL), events);
    }

    @Test
    void shouldNotBlockStreamWhileHungJournalRejectsReads()
    {
        store(PEER);
        store(OTHER_PEER);
        start();
        journal.isHung = true;
        journal.maxReads = 1;

        continueStream(PEER);
        continueStream(OTHER_PEER);
        run(3_000);

        assertEquals(List.of(INCOMPLETE, INCOMPLETE, SMALL, SMALL), events.stream().sorted().toList());
    }

    @Test
    void shouldCompleteMessagesOfSeveralStreams()
    {
        store(PEER);
        store(OTHER_PEER);
        start();
        journal.isHung = true;
        continueStream(PEER);
        continueStream(OTHER_PEER);

        journal.isHung = false;
        run(100);

        assertEquals(List.of(LARGE, SMALL, LARGE, SMALL), events);
    }

    @Test
    void shouldWaitForSlowClientIfFragmentsExceedLog()
    {
        final int count = 500;
        IntStream.range(0, count - 1).forEach(i -> journal.batches.add(fragment(PEER, i + 1, i, count)));
        journal.positions.add(
            new AcceptingJournal.StreamPosition(PEER, count - 1, 1, 0, Long.MAX_VALUE, Long.MAX_VALUE, 0));
        start();
        isPolling = false;
        push(PEER, fragment(PEER, count, count - 1, count));
        run(100);
        assertAck(count - 1, 0);

        isPolling = true;
        run(200);

        assertEquals(List.of("message of " + count * FragmentFlyweight.BYTES_LENGTH), events);
        assertAck(count, 0);
    }

    @Test
    void shouldReportOnlyTheLossIfLastFragmentIsLost()
    {
        store(PEER);
        start();
        loseMessage5();

        push(PEER, small(PEER, 6));

        assertEquals(List.of(LOST, SMALL), events);
        assertAck(6, 5);
    }

    @Test
    void shouldCompleteMessageIfOnlyAMessageBetweenItsFragmentsIsLost()
    {
        store(PEER);
        start();
        loseMessage5();

        push(PEER, fragment(PEER, 6, 3, FRAGMENT_COUNT));

        assertEquals(List.of(LOST, LARGE), events);
        assertAck(6, 5);
    }

    @Test
    void shouldCompleteMessageOfStreamThatWasEvictedBeforeItContinued()
    {
        store(PEER);
        start();
        final MessageStore store = agent.state().store;
        assertTrue(store.isEvictable(store.origins().find(PEER)));
        store.evictOrigin(store.origins().find(PEER));

        continueStream(PEER);

        assertEquals(List.of(LARGE, SMALL), events);
    }

    @Test
    void shouldCompleteMessageOfStreamThatWasRestoredAsTombstone()
    {
        store(PEER);
        IntStream.range(0, MAX_ORIGINS / 2).forEach(i -> store(OTHER_PEER + i));
        start();
        assertNull(agent.state().store.origins().find(PEER));

        continueStream(PEER);

        assertEquals(List.of(LARGE, SMALL), events);
    }

    private void store(final long origin)
    {
        journal.batches.addAll(List.of(
            fragment(origin, 1, 0, FRAGMENT_COUNT),
            fragment(origin, 2, 1, FRAGMENT_COUNT),
            small(origin, 3),
            fragment(origin, 4, 2, FRAGMENT_COUNT)));
        journal.positions.add(new AcceptingJournal.StreamPosition(origin, 4, 1, 0, Long.MAX_VALUE, Long.MAX_VALUE, 0));
    }

    private void start()
    {
        final Settings settings =
            new Settings().set(EngineOption.LOG_LENGTH, 64 * 1024).set(EngineOption.MAX_ORIGINS, MAX_ORIGINS);
        agent = new GossipAgent(node.context(settings, journal), TestMembers.LOCAL);
        assertTrue(agent.attach(client));
        // These peers have no records, for which a starting node would wait longer.
        agent.members().presumed().readiness(() -> true);
        agent.discovered(journal.positions.stream().map(position -> "x:" + position.origin()).toArray(String[]::new));
        run(10);
        journal.startupCount = journal.appendCount();
    }

    private void continueStream(final long origin)
    {
        push(origin, fragment(origin, 5, 3, FRAGMENT_COUNT));
        push(origin, small(origin, 6));
    }

    private void loseMessage5()
    {
        receive(PEER, node.from(PEER, PacketFlyweight.PULL_SYNC).status(PEER, 6, 5));
        run(1_500);
        assertEquals(List.of(LOST), events);
    }

    private void push(final long origin, final byte[] batch)
    {
        receive(origin, node.from(origin, PacketFlyweight.PUSH_MESSAGE).raw(batch));
    }

    private void receive(final long sender, final PacketBuilder packet)
    {
        node.transport.receive((int)sender, packet.bytes());
        run(400); // The client waits for the publisher's member record, which never arrives.
    }

    private void run(final int durationMs)
    {
        for (int i = 0; i < durationMs; i++)
        {
            node.advance(MS_NS);
            agent.doWork();
            if (isPolling)
            {
                client.delivery().read((type, buffer, offset, length) -> onRecord(type, buffer, offset));
            }
        }
    }

    private void onRecord(final int type, final DirectBuffer buffer, final int offset)
    {
        if (type == DeliveryDescriptor.BATCH_TYPE_ID)
        {
            reader.read(BatchFlyweight.origin(buffer, offset), buffer, offset);
        }
        else if (type == DeliveryDescriptor.GAP_TYPE_ID)
        {
            events.add(gap(
                buffer.getInt(offset + DeliveryDescriptor.GAP_CAUSE_OFFSET),
                buffer.getLong(offset + DeliveryDescriptor.GAP_FIRST_OFFSET),
                buffer.getLong(offset + DeliveryDescriptor.GAP_LAST_OFFSET)));
        }
    }

    /** Checks that a gap replaces the large message, that its receipt fails, and that the stream continues. */
    private void assertAbandonedFrom(final long sequence)
    {
        assertEquals(List.of(gap(DeliveryDescriptor.GAP_CAUSE_INCOMPLETE, sequence, 4), SMALL), events);
        assertAck(6, 5);
    }

    /** Checks the broadcast fields of the latest cumulative ACK. */
    private void assertAck(final long contiguous, final long skipped)
    {
        final int minLength = PacketFlyweight.BODY_OFFSET + AckFlyweight.LENGTH + PassThroughProtection.TAG_LENGTH;
        final UnsafeBuffer ack = new UnsafeBuffer(node.transport.takeSent().stream().map(packet -> packet.bytes())
            .filter(bytes -> bytes[0] == PacketFlyweight.PUSH_ACK && bytes.length >= minLength)
            .reduce((earlier, later) -> later).orElseThrow());
        final int stream = PacketFlyweight.BODY_OFFSET + AckFlyweight.BROADCAST_OFFSET;
        assertEquals(contiguous, AckFlyweight.contiguous(ack, stream), "contiguous");
        assertEquals(skipped, AckFlyweight.highestSkipped(ack, stream), "skipped");
    }

    private static String gap(final int cause, final long first, final long last)
    {
        return "gap from " + first + " to " + last + " with cause " + cause;
    }

    private static byte[] small(final long origin, final long sequence)
    {
        return batch(origin, sequence, SMALL_LENGTH).byteArray();
    }

    /** Returns a batch with one fragment of a message that starts at sequence number 1. */
    private static byte[] fragment(final long origin, final long sequence, final int index, final int count)
    {
        final int length = FragmentFlyweight.BYTES_LENGTH;
        final UnsafeBuffer batch = batch(origin, sequence, FragmentFlyweight.HEADER_LENGTH + length);
        BatchFlyweight.markFragment(batch, BatchFlyweight.HEADER_LENGTH);
        FragmentFlyweight.putHeader(
            batch, BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, (int)sequence - 1,
            index * length, count * length);
        return batch.byteArray();
    }

    private static UnsafeBuffer batch(final long origin, final long sequence, final int payloadLength)
    {
        final UnsafeBuffer batch = new UnsafeBuffer(
            new byte[BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH + payloadLength]);
        BatchFlyweight.putHeader(batch, 0, origin, sequence, 0, 1, 1);
        BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH, payloadLength);
        return batch;
    }

    /** A journal that serves the test's batches, and that can hang, fail or reject reads. */
    private static final class ScriptedJournal extends AcceptingJournal
    {
        private final List<StreamPosition> positions = new ArrayList<>();
        private final List<byte[]> batches = new ArrayList<>();
        private final Queue<Read> reads = new ArrayDeque<>();
        private int maxReads = Integer.MAX_VALUE;
        private boolean isHung;
        private long startupCount;

        private record Read(long token, long origin, long first, long last)
        {
            boolean includes(final DirectBuffer batch)
            {
                final long sequence = BatchFlyweight.firstSequence(batch, 0);
                return BatchFlyweight.origin(batch, 0) == origin && sequence >= first && sequence <= last;
            }
        }

        @Override
        public List<StreamPosition> restore()
        {
            return positions;
        }

        @Override
        public long storedFrom(final long origin)
        {
            return batches.isEmpty() ? Long.MAX_VALUE : 1;
        }

        @Override
        public boolean requestRead(final long token, final long origin, final long first, final long last)
        {
            return reads.size() < maxReads && reads.add(new Read(token, origin, first, last));
        }

        @Override
        public int poll(final ReadHandler handler, final int limit)
        {
            final Read read = isHung ? null : reads.poll();
            if (read == null)
            {
                return 0;
            }

            batches.stream().map(UnsafeBuffer::new).filter(read::includes)
                .forEach(batch -> assertTrue(handler.onBatch(read.token, batch, 0, batch.capacity())));
            handler.onEnd(read.token);
            return 1;
        }
    }
}
