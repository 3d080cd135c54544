package io.hearsay.internal.core.pull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.journal.JournalRestore;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.AcceptingJournal;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Checks that journal reads are validated, split into datagrams across duty cycles, and sent once.
 */
class JournalResponderTest
{
    private static final int BODY = PacketFlyweight.BODY_OFFSET;
    private static final int PER_CYCLE = 8;
    private static final long ORIGIN = 9;
    private static final int LENGTH = 1_000;
    /** The journal read timeout, which is a quarter of the gap timeout. */
    private static final long READ_TIMEOUT_NS = 2_500 * MS_NS;

    private final NodeFixture fixture = new NodeFixture();
    private final ScriptedJournal journal = new ScriptedJournal();
    private final NodeComponents node = new NodeComponents(fixture.context(new Settings(), journal));
    private final PullResponder responder = new PullResponder(
        node.env, node.localNode, node.store, node.peers, node.sender,
        new SyncWriter(node.env, node.localNode, node.store, node.peers, node.sender, node.table));

    JournalResponderTest()
    {
        new JournalRestore(node.localNode, node.store, node.counters).restore(0);
    }

    @Test
    void shouldSplitLargeBatchesAcrossDatagramsAndCycles()
    {
        journal.supply(1, 7);
        journal.supply(8, 7);
        journal.supply(15, 6);
        request(addPeer(3, 77), 3, 18);

        final List<Long> sent = new ArrayList<>();
        int cycles = 0;
        while (sent.size() < 16)
        {
            assertTrue(cycles++ < 10, "never sent: " + sent);
            responder.onCycle();
            final List<Long> sequences = responses();
            assertTrue(sequences.size() <= PER_CYCLE, "too many in a cycle: " + sequences);
            sent.addAll(sequences);
        }

        assertEquals(List.of(3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L, 12L, 13L, 14L, 15L, 16L, 17L, 18L), sent);
        responder.onCycle();
        assertEquals(List.of(), fixture.transport.takeSent());
    }

    @Test
    void shouldDiscardInvalidBatches()
    {
        journal.batches.add(new UnsafeBuffer(new byte[5]));
        journal.batches.add(new UnsafeBuffer(new byte[100]));
        journal.supply(1, 2);
        BatchFlyweight.putHeader(journal.batches.peekLast(), 0, ORIGIN + 1, 1, 0, 0, 2);
        journal.supply(1, 2);
        journal.batches.peekLast().putShort(BatchFlyweight.HEADER_LENGTH, (short)-1);
        journal.supply(100, 2);
        journal.supply(4, 1);
        request(addPeer(3, 77), 1, 5);

        cycles(3);

        assertEquals(List.of(4L), responses());
        assertEquals(4, fixture.count(CounterDescriptor.RECORDS_REJECTED));
    }

    @Test
    void shouldAddLaterRequestToPendingRead()
    {
        final Peer peer = addPeer(3, 77);
        request(peer, 1, 5);
        responder.onCycle();
        request(peer, 10, 12);
        journal.supply(1, 5);
        responder.onCycle();
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), responses());
        journal.supply(10, 3);

        cycles(4);

        assertEquals(List.of(10L, 11L, 12L), responses());
    }

    @Test
    void shouldReusePendingReadForRepeatedRequest()
    {
        final Peer peer = addPeer(3, 77);
        request(peer, 1, 5);
        responder.onCycle();
        request(peer, 1, 5);
        request(peer, 1, 6);
        responder.onCycle();
        assertEquals(1, journal.readCount);
        journal.supply(1, 5);
        responder.onCycle();
        journal.supply(6, 1);

        cycles(4);

        assertEquals(List.of(1L, 2L, 3L, 4L, 5L, 6L), responses());
        assertEquals(2, journal.readCount);
    }

    @Test
    void shouldSendMessagesThatTheJournalRemovesDuringTheirRead()
    {
        request(addPeer(3, 77), 1, 3);
        responder.onCycle();
        journal.storedFrom = 100;
        cycles(2);
        journal.supply(1, 3);
        cycles(2);

        assertEquals(List.of(1L, 2L, 3L), responses());
    }

    @Test
    void shouldServeRangesThatPrecedeThePendingRead()
    {
        final Peer peer = addPeer(3, 77);
        request(peer, 100, 105);
        responder.onCycle();
        request(peer, 1, 3, 11, 12, 100, 105, 200, 200);
        journal.supply(100, 6);
        responder.onCycle();
        assertEquals(List.of(100L, 101L, 102L, 103L, 104L, 105L), responses());
        final List<Long> sent = new ArrayList<>();
        for (final long[] batch : new long[][]{{1, 3}, {11, 2}, {200, 1}})
        {
            journal.supply(batch[0], (int)batch[1]);
            cycles(2);
            sent.addAll(responses());
        }

        assertEquals(List.of(1L, 2L, 3L, 11L, 12L, 200L), sent);
        cycles(2);
        assertEquals(4, journal.readCount);
    }

    @Test
    void shouldTimeOutReadAndIgnoreItsLateResult()
    {
        final Peer peer = addPeer(3, 77);
        request(peer, 1, 5);
        responder.onCycle();
        advance(READ_TIMEOUT_NS - 1);
        cycles(2);
        assertEquals(0, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        advance(1);
        cycles(2);
        assertEquals(1, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        assertEquals(1, syncs(), "the peer receives a new PullSync");
        assertEquals(Peer.NONE, peer.responseSlot());

        request(peer, 1, 5);
        responder.onCycle();
        assertEquals(2, journal.readCount);
        journal.supply(1, 5);
        cycles(2);
        assertEquals(List.of(), responses(), "the result belongs to the expired read");
        journal.supply(1, 5);
        cycles(2);
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), responses());
        assertEquals(1, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        assertEquals(Peer.NONE, peer.responseSlot());
    }

    @Test
    void shouldDrainLateResultsWithoutPendingRequests()
    {
        request(addPeer(3, 77), 1, 5);
        responder.onCycle();
        advance(READ_TIMEOUT_NS);
        cycles(2);
        journal.supply(1, 5);
        cycles(2);
        assertTrue(journal.tokens.isEmpty() && journal.batches.isEmpty(), "late results would block later reads");
    }

    @Test
    void shouldNotTimeOutWhileJournalMakesProgress()
    {
        request(addPeer(3, 77), 1, 50);
        responder.onCycle();
        request(addPeer(4, 78), 100, 101);
        responder.onCycle();
        journal.completesReads = false;
        for (int i = 0; i < 10; i++)
        {
            advance(READ_TIMEOUT_NS - 1);
            journal.supply(1 + 5 * i, 5);
            responder.onCycle();
        }
        journal.completesReads = true;
        advance(READ_TIMEOUT_NS - 1);
        journal.supply(100, 1);
        responder.onCycle();
        advance(READ_TIMEOUT_NS - 1);
        journal.supply(100, 2);
        cycles(2);

        assertEquals(0, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        assertEquals(52, responses().size());
    }

    @Test
    void shouldNotTimeOutDuringTransportBackPressure()
    {
        request(addPeer(3, 77), 1, 5);
        responder.onCycle();
        fixture.transport.sendResult(PacketTransport.BACK_PRESSURED);
        for (long ns = 0; ns < READ_TIMEOUT_NS; ns += MS_NS)
        {
            node.sender.seal(PacketFlyweight.PULL_SYNC, 0, node.clock.nowUs());
            node.sender.sendTo(3, node.clock.nowNs());
            advance(MS_NS);
            assertFalse(node.sender.isReady(node.clock.nowNs()));
            responder.onCycle();
        }
        fixture.transport.sendResult(0);
        advance(READ_TIMEOUT_NS - 1);
        responder.onCycle();
        assertEquals(0, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        journal.supply(1, 5);
        cycles(2);
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), responses());
    }

    @Test
    void shouldAbandonReadOvertakenByLaterRead()
    {
        final Peer overtaken = addPeer(3, 77);
        request(overtaken, 1, 5);
        responder.onCycle();
        request(addPeer(4, 78), 11, 12);
        responder.onCycle();
        journal.tokens.poll();
        journal.supply(11, 2);
        responder.onCycle();
        assertEquals(1, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        cycles(2);
        assertEquals(List.of(11L, 12L), responses());
        assertEquals(Peer.NONE, overtaken.responseSlot());
    }

    @Test
    void shouldTimeOutWhenJournalKeepsRejectingReads()
    {
        journal.isRejecting = true;
        final Peer peer = addPeer(3, 77);
        request(peer, 1, 5);
        responder.onCycle();
        advance(READ_TIMEOUT_NS - 1);
        request(peer, 1, 6); // A further request inherits the deadline of the previous request.
        cycles(2);
        assertEquals(0, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        advance(1);
        cycles(3);
        assertEquals(1, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
        assertEquals(Peer.NONE, peer.responseSlot());
    }

    @Test
    void shouldNotTimeOutWhileJournalServesOtherPeers()
    {
        request(addPeer(3, 77), 1, 50);
        responder.onCycle();
        journal.isRejecting = true;
        request(addPeer(4, 78), 100, 101);
        responder.onCycle();
        journal.completesReads = false;
        for (int i = 0; i < 5; i++)
        {
            advance(READ_TIMEOUT_NS - 1);
            journal.supply(1 + 5 * i, 5);
            responder.onCycle();
        }
        assertEquals(0, fixture.count(CounterDescriptor.REQUESTS_REJECTED));
    }

    /** An unresponsive journal must not delay every request, because requests may also cover messages in the log. */
    @Test
    void shouldRateLimitReadsWhileJournalIsUnresponsive()
    {
        request(addPeer(3, 77), 1, 5);
        responder.onCycle();
        advance(READ_TIMEOUT_NS);
        cycles(2);
        for (int i = 0; i < 10; i++)
        {
            request(addPeer(4 + i, 78 + i), 1, 5);
            cycles(2);
        }
        assertEquals(2, journal.readCount);

        journal.supply(1, 5);
        responder.onCycle();
        request(addPeer(50, 179), 7, 8);
        cycles(2);
        assertEquals(3, journal.readCount, "reads resume after the journal responds");
    }

    private void advance(final long ns)
    {
        node.clock.update(node.clock.nowNs() + ns, node.clock.nowUs());
    }

    private int syncs()
    {
        return (int)fixture.transport.takeSent().stream()
            .filter((packet) -> packet.bytes()[0] == PacketFlyweight.PULL_SYNC).count();
    }

    private void cycles(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            responder.onCycle();
        }
    }

    /** Adds a peer with a fast path and large windows, so that only the journal limits the responses. */
    private Peer addPeer(final int address, final long id)
    {
        node.peers.discovery().discover(address);
        final Peer peer = node.peers.onPacket(address, id, 100, 0);
        final int window = 1 << 20;
        peer.path().onWindowUpdate(window, window);
        peer.path().onSent(0, window, true, -MINUTE_NS);
        peer.path().onAck(0, window, 0, (ignore) -> {}, -MINUTE_NS + 1);
        return peer;
    }

    /** Requests ranges, given as pairs of first and last sequence. */
    private void request(final Peer peer, final long... ends)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[ends.length / 2 * RangeFlyweight.LENGTH]);
        for (int i = 0; i < ends.length; i += 2)
        {
            RangeFlyweight.put(buffer, i / 2 * RangeFlyweight.LENGTH, ORIGIN, ends[i], ends[i + 1]);
        }
        responder.onRequest(peer, buffer, 0, buffer.capacity());
    }

    /** Returns the sequences of the messages that were sent in PullResponses. */
    private List<Long> responses()
    {
        final List<Long> sequences = new ArrayList<>();
        for (final FakeTransport.Packet packet : fixture.transport.takeSent())
        {
            if (packet.bytes()[0] == PacketFlyweight.PULL_RESPONSE)
            {
                final UnsafeBuffer buffer = new UnsafeBuffer(packet.bytes());
                assertEquals(ORIGIN, BatchFlyweight.origin(buffer, BODY));
                assertEquals(1, BatchFlyweight.hops(buffer, BODY));
                for (int i = 0; i < BatchFlyweight.count(buffer, BODY); i++)
                {
                    sequences.add(BatchFlyweight.firstSequence(buffer, BODY) + i);
                }
            }
        }

        return sequences;
    }

    /** A journal that advertises an origin's messages and completes reads with the batches that the test supplies. */
    private static final class ScriptedJournal extends AcceptingJournal
    {
        private final ArrayDeque<UnsafeBuffer> batches = new ArrayDeque<>();
        private final ArrayDeque<Long> tokens = new ArrayDeque<>();
        private int readCount;
        private long storedFrom = 1;
        private boolean completesReads = true;
        private boolean isRejecting;

        void supply(final long first, final int count)
        {
            final int entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + LENGTH;
            final UnsafeBuffer batch = new UnsafeBuffer(new byte[BatchFlyweight.HEADER_LENGTH + count * entryLength]);
            BatchFlyweight.putHeader(batch, 0, ORIGIN, first, 0, 0, count);
            for (int i = 0; i < count; i++)
            {
                BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH + i * entryLength, LENGTH);
            }
            batches.add(batch);
        }

        @Override
        public List<StreamPosition> restore()
        {
            return List.of(new StreamPosition(ORIGIN, 1_000, 0, 0, Long.MAX_VALUE, Long.MAX_VALUE, 0));
        }

        @Override
        public long storedFrom(final long origin)
        {
            return storedFrom;
        }

        @Override
        public boolean requestRead(final long token, final long origin, final long first, final long last)
        {
            if (isRejecting)
            {
                return false;
            }

            readCount++;
            tokens.add(token);
            return true;
        }

        @Override
        public int poll(final ReadHandler handler, final int limit)
        {
            if (batches.isEmpty() || tokens.isEmpty())
            {
                return 0;
            }
            while (!batches.isEmpty())
            {
                if (!handler.onBatch(tokens.peek(), batches.peek(), 0, batches.peek().capacity()))
                {
                    return 0;
                }
                batches.poll();
            }
            if (completesReads)
            {
                handler.onEnd(tokens.poll());
            }
            return 1;
        }
    }
}
