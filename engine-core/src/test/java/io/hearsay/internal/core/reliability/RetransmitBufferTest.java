package io.hearsay.internal.core.reliability;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.pull.AdvertisedRanges;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.push.Publisher;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RetransmitBufferTest
{
    /** One PullSync confirms at most 256 batches. */
    private static final int BATCHES = 3 * 256;
    private static final int SYNCS = 3;
    private static final int LENGTH = 20;

    private NodeComponents node;
    private RetransmitBuffer retransmitBuffer;
    private Publisher publisher;

    private Origin other;
    private long remoteSequence;

    @BeforeEach
    void setUp()
    {
        init(new Settings()
            .set(EngineOption.FULL_MESH_MAX_PEERS, 0).set(EngineOption.FANOUT, 4));
        IntStream.range(20, 25).forEach(node.peers.discovery()::discover); // Discover more addresses than the fanout.
    }

    @Test
    void shouldExtendBatchWhileItIsTheLastRecord()
    {
        drain("one", "two");
        drain("three");
        assertEquals(List.of("1000: 1 one two three"), records());
    }

    @Test
    void shouldStartNewBatchInTheNextMillisecond()
    {
        node.onCycle(node.clock.nowNs(), 5_000);
        drain("one");
        node.onCycle(node.clock.nowNs(), 5_999);
        drain("two");
        node.onCycle(node.clock.nowNs(), 6_000);
        drain("three");

        assertEquals(List.of("1000: 1 one two", "1000: 3 three"), records());
    }

    @Test
    void shouldExtendBatchInLogFullOfSingleMessages()
    {
        init(new Settings().set(EngineOption.LOG_LENGTH, 64 * 1024));
        node.peers.discovery().beginUpdate(0); // Discovery returns no peers, so messages do not wait for ACKs.
        node.peers.discovery().endUpdate(true);
        final Origin other = node.store.origins().add(9, 0, 0);
        // Fill the log until it has wrapped and the next batch fits before the end of the buffer.
        for (int i = 1; node.store.log().tail() < node.store.log().capacity() ||
            node.store.log().offset(node.store.log().head()) > 32 * 1024; i++)
        {
            drain("alone");
            appendRemote(other, i, "remote");
        }

        final String[] texts = new String[100];
        Arrays.fill(texts, "together");
        drain(texts);
        final String last = records().get(records().size() - 1);
        assertTrue(last.endsWith(" together".repeat(texts.length)), last);
    }

    @Test
    void shouldStartNewBatchAfterInterveningRecord()
    {
        final Origin other = node.store.origins().add(9, 0, 0);
        drain("one", "two");
        appendRemote(other, 1, "remote");
        drain("three, which is longer than what lies there");
        drain("four");
        appendRemote(other, 2, "remote too");
        drain("five");

        assertEquals(
            List.of(
                "1000: 1 one two",
                "9: 1 remote",
                "1000: 3 three, which is longer than what lies there four",
                "9: 2 remote too",
                "1000: 5 five"),
            records());
        assertEquals(5, node.localNode.origin().window.highest());
        for (int sequence = 1; sequence <= 5; sequence++)
        {
            final int offset = node.store.index().get(node.localNode.origin().index(), sequence);
            assertEquals(
                node.localNode.origin().index(), RecordDescriptor.originIndex(node.store.log().buffer(), offset));
        }
    }

    @Test
    void shouldConfirmAfterMajorityAcks()
    {
        addPeers();
        publishAndAssertConfirmed(0, 3);
        publishAndAssertConfirmed(0, 3, 3);
        publishAndAssertConfirmed(0, 3, 4);
        publishAndAssertConfirmed(1, 3, 4, 5);
    }

    @Test
    void shouldRetainAckedMessageForSpreadTime()
    {
        addPeers();
        drain("message");
        ackAndAssertConfirmed(0, 3);
        ackAndAssertConfirmed(0, 4);
        ackAndAssertConfirmed(0, 5);
        retransmitBuffer.onCycle();
        assertTrue(node.store.log().unackedLength() > 0);

        spread();
        retransmitBuffer.onCycle();
        assertEquals(1, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        assertEquals(0, node.store.log().unackedLength());
    }

    @Test
    void shouldDiscardAckOfRestartedPeer()
    {
        addPeers();
        publishAndAssertConfirmed(0, 3, 4);
        restart(4, 204);
        ackAndAssertConfirmed(0, 5);
        ackAndAssertConfirmed(1, 4);
    }

    @Test
    void shouldCountAckOfMovedPeerOnce()
    {
        addPeers();
        publishAndAssertConfirmed(0, 3, 4);
        node.peers.onProbeSent(40, node.peers.at(4), 1, node.clock.nowNs());
        node.peers.onProbeAck(104, 40, 1, node.clock.nowNs());
        assertEquals(104, node.peers.at(40).id());
        ackAndAssertConfirmed(0, 40);
        ackAndAssertConfirmed(1, 6);
    }

    @Test
    void shouldNotTransferAckToPeerReusingABit()
    {
        addPeers();
        publishAndAssertConfirmed(0, 3, 4);
        final int bit = node.peers.at(4).bit();
        restart(4, 204);
        restart(5, 205);
        restart(6, 206);
        assertTrue(bit == node.peers.at(4).bit() || bit == node.peers.at(5).bit() || bit == node.peers.at(6).bit());
        ackAndAssertConfirmed(0, 6);
        ackAndAssertConfirmed(1, 5);
    }

    @Test
    void shouldConfirmAfterAllAcksInFullMesh()
    {
        init(new Settings());
        addPeers();
        publishAndAssertConfirmed(0, 3, 4, 5);
        ackAndAssertConfirmed(1, 6);
        publishAndAssertConfirmed(0, 3, 3, 4, 4, 5, 5);
        node.peers.discovery().discover(7);
        node.peers.onPacket(7, 107, 100, node.clock.nowNs());
        ackAndAssertConfirmed(1, 7);
        // Confirmation does not wait for a peer that joined after the message was published.
        ackAndAssertConfirmed(2, 6);
    }

    @Test
    void shouldNotWaitForReplacedPeer()
    {
        init(new Settings());
        addPeers();
        publishAndAssertConfirmed(0, 3, 4, 5);
        retransmitBuffer.onCycle();
        assertEquals(0, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        restart(6, 206);
        retransmitBuffer.onCycle();
        assertEquals(1, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        assertEquals(0, node.store.log().unackedLength());
    }

    @Test
    void shouldNotWaitForUnresponsivePeer()
    {
        init(new Settings());
        addPeers();
        publishAndAssertConfirmed(0, 3, 4, 5);
        for (int i = 0; i < 3; i++)
        {
            advanceMs(10);
            node.peers.at(6).onAckTimeout(LENGTH, node.clock.nowNs() - 5 * MS_NS, node.clock.nowNs());
        }
        assertEquals(LENGTH, node.peers.at(6).ackLengthLimit());
        retransmitBuffer.onCycle();
        assertEquals(
            0, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED), "a briefly paused peer is still awaited");
        advanceMs(300);
        retransmitBuffer.onCycle();
        assertEquals(1, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
    }

    @Test
    void shouldRetainMessagesWhileAllPeersAreUnresponsive()
    {
        init(new Settings());
        addPeers();
        publishAndAssertConfirmed(0, 3);
        for (int address = 3; address < 7; address++)
        {
            for (int i = 0; i < 3; i++)
            {
                node.peers.at(address).onAckTimeout(LENGTH, node.clock.nowNs(), node.clock.nowNs());
            }
        }
        advanceMs(400);
        retransmitBuffer.onCycle();
        assertEquals(0, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        assertTrue(node.store.log().unackedLength() > 0);
    }

    @Test
    void shouldResumeConfirmationAcrossSyncs()
    {
        init(new Settings());
        addPeers();
        for (int i = 0; i < BATCHES; i++)
        {
            publishAndAssertConfirmed(0);
        }
        for (int i = 0; i < SYNCS; i++)
        {
            syncAndAssertConfirmed(0, 3, 4, 5);
        }
        syncAndAssertConfirmed(BATCHES / SYNCS, 6);
        syncAndAssertConfirmed(2 * BATCHES / SYNCS, 6);
        syncAndAssertConfirmed(BATCHES, 6);
        assertEquals(0, node.store.log().unackedLength());
    }

    @Test
    void shouldResetSyncProgressWhenBitIsReused()
    {
        addPeers();
        publishAndAssertConfirmed(0, 3);
        syncAndAssertConfirmed(0, 4);
        final int bit = node.peers.at(4).bit();
        restart(4, 204);
        restart(5, 205);
        final int next = node.peers.at(4).bit() == bit ? 4 : 5;
        assertEquals(bit, node.peers.at(next).bit());
        syncAndAssertConfirmed(0, next);
        syncAndAssertConfirmed(1, 6);
    }

    @Test
    void shouldNotConfirmPartiallyAdvertisedBatch()
    {
        init(new Settings());
        addPeers();
        drain("one", "two");
        for (int address = 3; address < 7; address++)
        {
            retransmitBuffer.onAdvertised(node.peers.at(address), node.localNode.origin(), 1, 1);
            retransmitBuffer.onAdvertised(node.peers.at(address), node.localNode.origin(), 2, 2);
        }
        assertEquals(0, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        for (int address = 3; address < 7; address++)
        {
            retransmitBuffer.onAdvertised(node.peers.at(address), node.localNode.origin(), 1, 2);
        }
        assertEquals(2, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
    }

    @Test
    void shouldReleaseAfterMajorityOfResponsivePeersAcks()
    {
        addPeers();
        publishAndAssertConfirmed(0, 3, 4);
        for (int i = 0; i < 3; i++)
        {
            node.peers.at(6).onAckTimeout(LENGTH, node.clock.nowNs(), node.clock.nowNs());
        }
        retransmitBuffer.onCycle();
        assertEquals(0, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        advanceMs(400);
        retransmitBuffer.onCycle();
        assertEquals(1, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
        assertEquals(0, node.store.log().unackedLength());
    }

    @Test
    void shouldExcludeAcknowledgingPeersFromRetransmission()
    {
        init(new Settings());
        addPeers();
        publishAndAssertConfirmed(0);
        final int record = node.store.index().get(node.localNode.origin().index(), 1);
        assertArrayEquals(new int[] {3, 4, 5, 6}, unackedPeers(record));
        ackAndAssertConfirmed(0, 3);
        ackAndAssertConfirmed(0, 5);
        assertArrayEquals(new int[] {4, 6}, unackedPeers(record));
    }

    private int[] unackedPeers(final int record)
    {
        return IntStream.range(3, 7).filter((i) -> retransmitBuffer.shouldRetransmitTo(node.peers.at(i), record))
            .toArray();
    }

    private void advanceMs(final long ms)
    {
        node.onCycle(node.clock.nowNs() + ms * MS_NS, 0);
    }

    private void init(final Settings settings)
    {
        node = new NodeComponents(new NodeFixture().context(settings));
        node.onCycle(CycleClock.START_NS, 0);
        retransmitBuffer = new RetransmitBuffer(
            node.clock, node.localNode, node.topology, node.rtt, node.store, node.peers, node.staleBits, node.sender,
            node.settings, node.counters, node.errorHandler);
        publisher = new Publisher(
            node.clock, node.localNode, node.store, node.peers, node.sender, node.table, node.authenticator,
            node.settings, node.counters, retransmitBuffer, null,
            new OrderReserve(
                node.clock, node.topology, node.rtt, node.store, node.settings,
                new AdvertisedRanges(node.counters, node.peers, 1)),
                new CongestionWindow(node.sender.maxDatagramLength(), node.store.log().capacity() / 2, 0));
    }

    private void addPeers()
    {
        other = node.store.origins().add(9, 0, 0);
        for (int address = 3; address < 7; address++)
        {
            node.peers.discovery().discover(address);
            node.peers.onPacket(address, 100 + address, 100, node.clock.nowNs());
        }
    }

    private void restart(final int address, final long newId)
    {
        node.peers.onProbeSent(address, node.peers.at(address), newId, node.clock.nowNs());
        node.peers.onProbeAck(newId, address, newId, node.clock.nowNs());
        assertEquals(newId, node.peers.at(address).id());
    }

    /** Publishes a message, acknowledges it from the given peers, and checks the number of new confirmations. */
    private void publishAndAssertConfirmed(final long expected, final int... addresses)
    {
        drain("message");
        publisher.beforeDrain();
        if (!node.topology.isFullMesh())
        {
            spread();
        }
        final long before = node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED);
        for (final int address : addresses)
        {
            retransmitBuffer.onAckedBy(
                node.peers.at(address), node.localNode.origin().index(), node.localNode.origin().window.highest(), 1);
        }
        assertEquals(expected, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED) - before);
        appendRemote(other, ++remoteSequence, "so that the next one begins a new record");
    }

    /** Advances the clock by the time that gossip needs to reach most nodes. */
    private void spread()
    {
        node.onCycle(node.clock.nowNs(), node.clock.nowUs()); // The spread time depends on the current cluster size.
        node.onCycle(node.clock.nowNs() + node.rtt.spreadNs(node.topology.rounds()), node.clock.nowUs());
    }

    /** Acknowledges the latest message from one peer and checks the total number of confirmations. */
    private void ackAndAssertConfirmed(final long expected, final int address)
    {
        retransmitBuffer.onAckedBy(
            node.peers.at(address), node.localNode.origin().index(), node.localNode.origin().window.highest(), 1);
        assertEquals(expected, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
    }

    /** Advertises all local messages from the given peers and checks the total number of confirmations. */
    private void syncAndAssertConfirmed(final long expected, final int... addresses)
    {
        for (final int address : addresses)
        {
            retransmitBuffer.onAdvertised(
                node.peers.at(address), node.localNode.origin(), 1, node.localNode.origin().window.highest());
        }
        retransmitBuffer.onCycle();
        assertEquals(expected, node.counters.get(CounterDescriptor.MESSAGES_CONFIRMED));
    }

    private void drain(final String... texts)
    {
        publisher.beforeDrain();
        for (final String text : texts)
        {
            final byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
            assertTrue(
                publisher.append(node.localNode.origin(), 1, 0, false, new UnsafeBuffer(bytes), 0, bytes.length));
        }
        publisher.publish();
    }

    private void appendRemote(final Origin origin, final long sequence, final String text)
    {
        final byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
        final int length = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH +
            BatchFlyweight.ENTRY_HEADER_LENGTH + bytes.length;
        final int offset = node.store.claim(length, 1);
        final int batch = offset + RecordDescriptor.BODY_OFFSET;
        BatchFlyweight.putHeader(node.store.log().buffer(), batch, origin.id(), sequence, 0, 1, 1);
        BatchFlyweight.entryLength(node.store.log().buffer(), batch + BatchFlyweight.HEADER_LENGTH, bytes.length);
        node.store.log().buffer().putBytes(
            batch + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH, bytes);
        node.store.log().append(offset, length, RecordDescriptor.BATCH, 0, origin.index(), 0);
    }

    /** Returns the origin, first sequence and payloads of each log record. */
    private List<String> records()
    {
        final UnsafeBuffer log = node.store.log().buffer();
        final List<String> result = new ArrayList<>();
        for (long position = node.store.log().tail(); position < node.store.log().head(); position =
            node.store.log().next(position))
        {
            assertTrue(RecordDescriptor.length(log, node.store.log().offset(position)) > 0, "no record: " + result);
            final int batch = node.store.log().offset(position) + RecordDescriptor.BODY_OFFSET;
            final StringBuilder text = new StringBuilder();
            text.append(BatchFlyweight.origin(log, batch)).append(": ")
                .append(BatchFlyweight.firstSequence(log, batch));
            int entry = batch + BatchFlyweight.HEADER_LENGTH;
            for (int i = 0; i < BatchFlyweight.count(log, batch); i++)
            {
                final byte[] bytes = new byte[BatchFlyweight.entryLength(log, entry)];
                log.getBytes(entry + BatchFlyweight.ENTRY_HEADER_LENGTH, bytes);
                text.append(' ').append(new String(bytes, StandardCharsets.US_ASCII));
                entry = BatchFlyweight.skipEntries(log, entry, 1);
            }
            result.add(text.toString());
        }

        return result;
    }
}
