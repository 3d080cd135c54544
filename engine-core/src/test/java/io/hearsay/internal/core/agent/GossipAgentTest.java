package io.hearsay.internal.core.agent;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.MemberEntry;
import io.hearsay.internal.core.wire.MemberRecordFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.HOUR_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class GossipAgentTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte ACK = PacketFlyweight.PUSH_ACK;
    private static final byte SYNC = PacketFlyweight.PULL_SYNC;
    private static final byte REQUEST = PacketFlyweight.PULL_REQUEST;
    private static final byte RESPONSE = PacketFlyweight.PULL_RESPONSE;
    private static final int BODY = PacketFlyweight.BODY_OFFSET;
    private static final long PEER = 77;
    private static final int ADDRESS = 3;

    private final NodeFixture node = new NodeFixture();
    private GossipAgent agent = new GossipAgent(node.context(new Settings()), TestMembers.LOCAL);

    /** The production wall clock returns the time of the latest monotonic reading. */
    @Test
    void shouldNotMistakeASlowStartupForAClockStep()
    {
        final GossipContext base = node.context(new Settings());
        final long[] stepNs = {2 * SECOND_NS};
        agent = new GossipAgent(
            new GossipContext(
                base.nodeId(), base.transport(), base.protection(),
                () ->
                {
                    node.advance(stepNs[0]);
                    return node.nowNs;
                },
                base.epochClock(), base.random(), base.settings(), base.counters(), base.conditions()),
            TestMembers.LOCAL);
        stepNs[0] = 0;

        agent.doWork();

        assertEquals(0, node.count(CounterDescriptor.IDS_RENEWED));
    }

    @Test
    void shouldNotMistakeItsOwnProbeForAPeerAfterAnIdChange()
    {
        discover(ADDRESS);
        agent.doWork();
        final long probe = PacketFlyweight.packetNumber(onlySent(PUSH), 0);
        node.nowUs += 60_000_000;
        agent.doWork();
        assertEquals(1, node.count(CounterDescriptor.IDS_RENEWED));

        receive(PacketBuilder.of(PUSH, NodeFixture.NODE_ID, probe, node.nowUs));
        assertEquals(0, agent.state().peers.peerCount());
        assertEquals(1, node.count(CounterDescriptor.REJECTED_MISDIRECTED));

        receive(PacketBuilder.of(PUSH, NodeFixture.NODE_ID, probe + 1_000, node.nowUs));
        assertEquals(1, agent.state().peers.peerCount(), "a clone that has kept the former ID");
    }

    @Test
    void shouldAcknowledgeProbe()
    {
        connectPeer();
        receive(node.from(PEER, PUSH));
        final UnsafeBuffer ack = onlySent(ACK);
        assertEquals(PEER, ack.getLong(BODY, ByteOrder.BIG_ENDIAN));
        assertEquals(1, AckFlyweight.packetNumber(ack, BODY));
        assertEquals(BODY + AckFlyweight.PROBE_LENGTH + PassThroughProtection.TAG_LENGTH, ack.capacity());
    }

    @Test
    void shouldProbeAPeerOnceIfItsPortIsReportedClosedWithoutFailingItEarlier()
    {
        connectPeer();
        node.transport.takeSent();

        node.transport.handler().onUnreachable(ADDRESS);
        node.transport.handler().onUnreachable(ADDRESS);
        node.transport.handler().onUnreachable(ADDRESS + 1);

        assertEquals(BODY + PassThroughProtection.TAG_LENGTH, onlySent(PUSH).capacity());
        for (int ms = 0; ms < 4_800; ms++)
        {
            node.advance(MS_NS);
            agent.doWork();
        }
        assertEquals(1, agent.state().peers.livePeerCount());
    }

    @Test
    void shouldTellTheTransportWhetherAPacketWasAuthentic()
    {
        receive(node.from(PEER, PUSH));
        assertTrue(node.transport.handler().wasPacketAuthentic());

        receive(ADDRESS, new byte[100]);
        assertFalse(node.transport.handler().wasPacketAuthentic());

        node.protection.openResult(PacketProtection.REPLAYED);
        receive(node.from(PEER, PUSH));
        assertFalse(node.transport.handler().wasPacketAuthentic());
    }

    @Test
    void shouldNotShortenRttSampleIfAckArrivesDuringPauseWithinDutyCycle()
    {
        discover(ADDRESS);
        agent.doWork();
        final long probe = PacketFlyweight.packetNumber(onlySent(PUSH), 0);
        node.transport.beforeNextPoll(() -> node.advance(80 * MS_NS));
        receive(node.from(PEER, ACK).to(NodeFixture.NODE_ID).ack(probe));
        assertEquals(81 * MS_NS, agent.state().peers.find(PEER).rttNs());

        node.transport.takeSent();
        agent.describe(TestMembers.LOCAL.with(MemberEntry.TAGS, "changed=true"));
        node.advance(MS_NS);
        agent.doWork();
        final long push = PacketFlyweight.packetNumber(firstSent(PUSH, ADDRESS), 0);
        node.transport.beforeNextPoll(() -> node.advance(50 * MS_NS));
        receive(node.from(PEER, ACK).to(NodeFixture.NODE_ID).cumulativeAck(push, 0, 65_536, 0, AckFlyweight.NONE));

        assertEquals(51 * MS_NS, agent.state().peers.find(PEER).rttNs());
    }

    @Test
    void shouldNotBackdateStreamIfStatusArrivesDuringPauseWithinDutyCycle()
    {
        connectPeer();
        node.transport.beforeNextPoll(() -> node.advance(30_000 * MS_NS));

        receive(node.from(PEER, SYNC).status(9, 1, 20, -1, 10_000 * MS_NS, 0));
        receive(node.from(PEER, SYNC).status(9, 1, 20, -1, 10_000 * MS_NS, 0));

        assertTrue(agent.state().store.origins().find(9).window.isStarted());
        assertEquals(0, agent.state().store.origins().find(9).window.base());
    }

    @Test
    void shouldAssumeReceiveDelayUntilAPollIsEmpty()
    {
        agent.doWork();
        node.advance(SECOND_NS);

        for (int cycle = 1; cycle <= 3; cycle++)
        {
            node.transport.receive(ADDRESS, new byte[100]);
            agent.doWork();
            assertEquals(SECOND_NS, agent.state().clock.receiveDelayNs());
        }
        agent.doWork();
        assertEquals(0, agent.state().clock.receiveDelayNs());
    }

    @Test
    void shouldStopAssumingReceiveDelayIfQueueOfBusyNodeIsNeverEmpty()
    {
        final byte[] datagram = new byte[node.transport.maxDatagramLength()];
        node.transport.receiveBufferLength(GossipAgent.RECEIVE_LIMIT * datagram.length);
        agent.doWork();
        node.advance(SECOND_NS);

        for (int cycle = 1; cycle <= 3; cycle++)
        {
            for (int i = 0; i < GossipAgent.RECEIVE_LIMIT; i++)
            {
                node.transport.receive(ADDRESS, datagram);
            }
            agent.doWork();

            assertEquals(cycle < 3 ? SECOND_NS : 0, agent.state().clock.receiveDelayNs(), "Cycle " + cycle);
        }
    }

    @Test
    void shouldAcceptBroadcastRecordOnlyFromItsMemberAndWithPlausibleVersion()
    {
        connectPeer();

        receive(node.from(PEER, PUSH).batchOnTopic(BatchFlyweight.MEMBER_TOPIC, PEER, 1, 1,
            record(9, 1, "other"), record(PEER, Long.MAX_VALUE, "future"), new byte[3], record(PEER, 1, "peer")));

        assertEquals(3, node.count(CounterDescriptor.RECORDS_REJECTED));
        assertEquals(
            List.of("local", "peer"),
            agent.members().entries().stream().map((entry) -> entry.get(MemberEntry.NAME)).toList());
    }

    private static byte[] record(final long nodeId, final long version, final String name)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[100]);
        final byte[] description = TestMembers.entry(name, "").value();
        return Arrays.copyOf(buffer.byteArray(), MemberRecordFlyweight.put(buffer, nodeId, version, 0, 0, description));
    }

    @Test
    void shouldAcknowledgeContiguousMessages()
    {
        connectPeer();
        receive(node.from(PEER, SYNC).status(PEER, 5, 4, 4, HOUR_NS, HOUR_NS));
        assertAcked(4, onlySent(ACK));

        receive(node.from(PEER, PUSH).batch(PEER, 6, 1, payload(1), payload(2)));
        final UnsafeBuffer reordered = onlySent(ACK);
        assertAcked(4, reordered);
        assertEquals(2, AckFlyweight.outOfOrder(reordered, BODY, AckFlyweight.EXTENDED_LENGTH));
        receive(node.from(PEER, PUSH).batch(PEER, 5, 1, payload(0), payload(1), payload(2), payload(3)));
        assertAcked(8, onlySent(ACK));
        receive(node.from(PEER, PUSH).batch(PEER, 4, 1, payload(0)));
        assertAcked(8, onlySent(ACK));

        assertEquals(4, node.count(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(3, node.count(CounterDescriptor.DUPLICATES_DROPPED));
        assertEquals(7, node.count(CounterDescriptor.PAYLOAD_COPIES));
    }

    @Test
    void shouldNotAcknowledgeRejectedMessages()
    {
        connectPeer();
        receive(node.from(PEER, PUSH).batch(PEER, 1, 1, payload(1)).batch(PEER, Long.MAX_VALUE, 1, payload(1)));

        assertAcked(1, onlySent(ACK));
        assertEquals(1, node.count(CounterDescriptor.MESSAGES_REJECTED));
    }

    @Test
    void shouldRejectMessagesWithLocalNodeAsOrigin()
    {
        connectPeer();
        receive(node.from(PEER, PUSH).batch(NodeFixture.NODE_ID, 1, 1, payload(1)));
        assertAcked(AckFlyweight.NONE, onlySent(ACK));
        assertEquals(1, node.count(CounterDescriptor.MESSAGES_REJECTED));
        assertEquals(0, node.count(CounterDescriptor.MESSAGES_BY_PUSH));
    }

    @Test
    void shouldSaturateHopCount()
    {
        agent = new GossipAgent(node.context(new Settings()), TestMembers.LOCAL);
        discover(ADDRESS, 4);
        receive(4, node.from(PEER + 1, PUSH).bytes());
        receive(node.from(PEER, SYNC).status(9, 1, 0));
        receive(node.from(PEER, PUSH).batch(9, 2, 255, payload(2)));
        receive(node.from(PEER, REQUEST).to(NodeFixture.NODE_ID).range(9, 2, 2));
        assertEquals(255, BatchFlyweight.hops(firstSent(RESPONSE, ADDRESS), BODY));
    }

    @Test
    void shouldRejectInvalidRoutes()
    {
        final byte[] first = payload(1);
        for (final PacketBuilder packet : List.of(
            node.from(PEER, PUSH).route(0, 9, 1),
            node.from(PEER, PUSH).route(9, 8, 1).batch(PEER, 1, 1, first),
            node.from(PEER, RESPONSE).route(0, 9, 1).batch(PEER, 1, 1, first),
            node.from(PEER, PUSH).route(0, 9, 1).batch(PEER, 1, 1, first).batch(9, 1, 1, first),
            node.from(PEER, PUSH).route(0, 9, 1).batch(NodeFixture.NODE_ID, Origin.MAX_SEQUENCE + 1, 1, first)))
        {
            assertRejected(CounterDescriptor.REJECTED_MALFORMED, packet.bytes());
        }
    }

    @Test
    void shouldNotCountProbingPeersAsSenders()
    {
        connectPeer();
        for (int i = 1; i <= 8; i++)
        {
            // The padding is where a batch would begin, and must not be read as one.
            final byte[] probe = node.from(PEER + i, PUSH).to(PEER + i).bytes();
            PacketFlyweight.padding(new UnsafeBuffer(probe), 0, Long.BYTES);
            receive(10 + i, probe);
        }
        node.transport.takeSent();

        receive(node.from(PEER, SYNC).status(PEER, 1, 0).ackNow());

        assertTrue(AckFlyweight.receiveWindow(firstSent(ACK, ADDRESS), BODY) > 0);
    }

    @Test
    void shouldDropMalformedPacketsWithoutSideEffects()
    {
        final byte[] valid = node.from(PEER, PUSH).batch(PEER, 1, 1, payload(1)).bytes();
        for (int length = 0; length < valid.length; length++)
        {
            final byte[] truncated = new byte[length];
            System.arraycopy(valid, 0, truncated, 0, length);
            assertRejected(CounterDescriptor.REJECTED_MALFORMED, truncated);
        }
        assertRejected(CounterDescriptor.REJECTED_MALFORMED, new byte[PacketFlyweight.MAX_PACKET_LENGTH + 1]);
        for (int bit = 0; bit < 32; bit++)
        {
            assertRejected(CounterDescriptor.REJECTED_MALFORMED, flip(valid, PacketFlyweight.SIZE_OFFSET * 8 + bit));
        }
        for (int bit = 0; bit < 8; bit++)
        {
            assertRejected(CounterDescriptor.REJECTED_MALFORMED, flip(valid, PacketFlyweight.VERSION_OFFSET * 8 + bit));
            final byte[] flipped = flip(valid, bit);
            if (flipped[0] != RESPONSE)
            {
                assertRejected(CounterDescriptor.REJECTED_MALFORMED, flipped);
            }
        }
        assertRejected(
            CounterDescriptor.REJECTED_MALFORMED, node.from(PEER, PUSH).batch(PEER, 0, 1, payload(1)).bytes());
        assertRejected(CounterDescriptor.REJECTED_MALFORMED, node.from(PEER, PUSH).batch(PEER, 1, 1).bytes());
        assertRejected(CounterDescriptor.REJECTED_MALFORMED, node.from(PEER, ACK).raw(new byte[7]).bytes());
        assertRejected(CounterDescriptor.REJECTED_MALFORMED, node.from(PEER, SYNC).status(9, 3, 1).bytes());
        assertRejected(CounterDescriptor.REJECTED_MALFORMED, node.from(PEER, REQUEST).to(1).raw(new byte[1]).bytes());
        assertRejected(CounterDescriptor.REJECTED_MALFORMED, node.from(PEER, RESPONSE).bytes());
        assertRejected(CounterDescriptor.REJECTED_MALFORMED,
            node.from(PEER, RESPONSE).batch(PEER, 1, 1, payload(1)).raw((byte)0).bytes());

        receive(ADDRESS, valid);
        assertEquals(1, node.count(CounterDescriptor.MESSAGES_BY_PUSH), "The valid packet should be accepted");
    }

    @Test
    void shouldIgnoreUnknownLowFlagsAndRejectUnknownHighFlags()
    {
        final byte[] valid = node.from(PEER, PUSH).batch(PEER, 1, 1, payload(1)).bytes();
        for (int bit = 4; bit < 8; bit++)
        {
            assertRejected(
                // Flag bit 5 announces a route, which this packet does not have.
                CounterDescriptor.REJECTED_MALFORMED,
                flip(valid, PacketFlyweight.FLAGS_OFFSET * 8 + bit));
            assertRejected(
                // Flag bit 4 announces an origin authenticator, which this batch does not have.
                CounterDescriptor.REJECTED_MALFORMED,
                flip(valid, (BODY + BatchFlyweight.FLAGS_OFFSET) * 8 + bit));
        }
        assertEquals(1, node.errors.stream().map(Throwable::getMessage)
            .filter((message) -> message.endsWith("Upgrade this node.")).count());

        receive(ADDRESS, flip(
            flip(valid, PacketFlyweight.FLAGS_OFFSET * 8 + 3), (BODY + BatchFlyweight.FLAGS_OFFSET) * 8 + 3));
        assertEquals(1, node.count(CounterDescriptor.MESSAGES_BY_PUSH));
        discover(ADDRESS, 4);
        receive(4, node.from(PEER + 1, REQUEST).to(NodeFixture.NODE_ID).range(PEER, 1, 1).bytes());
        assertEquals(
            8, BatchFlyweight.flags(firstSent(RESPONSE, 4), BODY),
            "The unknown flag should be preserved when the batch is forwarded");
    }

    @Test
    void shouldCountProtectionFailuresByCauseWithoutSideEffects()
    {
        final byte[] valid = node.from(PEER, PUSH).batch(PEER, 1, 1, payload(1)).bytes();
        final int[] openResults = {
            PacketProtection.UNKNOWN_KEY, PacketProtection.ALGORITHM_NOT_ACCEPTED, PacketProtection.STALE,
            PacketProtection.REPLAYED, PacketProtection.TOO_OLD, PacketProtection.NOT_AUTHENTIC,
            PacketProtection.SENDERS_FULL, PacketProtection.DERIVATIONS_EXHAUSTED, PacketProtection.MALFORMED};
        final CounterDescriptor[] causes = {
            CounterDescriptor.REJECTED_UNKNOWN_KEY, CounterDescriptor.REJECTED_UNKNOWN_KEY,
            CounterDescriptor.REJECTED_STALE, CounterDescriptor.REJECTED_REPLAYED,
            CounterDescriptor.REJECTED_OVER_LIMIT, CounterDescriptor.REJECTED_NOT_AUTHENTIC,
            CounterDescriptor.REJECTED_OVER_LIMIT, CounterDescriptor.REJECTED_OVER_LIMIT,
            CounterDescriptor.REJECTED_MALFORMED};
        for (int i = 0; i < openResults.length; i++)
        {
            node.protection.openResult(openResults[i]);
            assertRejected(causes[i], valid);
        }
    }

    @Test
    void shouldDistinguishReflectedPacketFromIdConflict()
    {
        discover(ADDRESS);
        final List<FakeTransport.Packet> probes = node.transport.takeSent();
        assertEquals(1, probes.size());
        receive(ADDRESS, probes.get(0).bytes());
        assertEquals(1, node.count(CounterDescriptor.REJECTED_MISDIRECTED));
        assertTrue(node.transport.takeSent().isEmpty());

        node.transport.receive(ADDRESS, PacketBuilder.of(PUSH, NodeFixture.NODE_ID, 1_000, node.nowUs).bytes());
        node.transport.receive(ADDRESS, node.from(PEER, PUSH).batch(PEER, 1, 1, payload(1)).bytes());
        agent.doWork();
        assertTrue(node.transport.takeSent().isEmpty(), "a nonce must never repeat");
        node.advance(100 * MS_NS);
        agent.doWork();
        assertFalse(node.transport.takeSent().isEmpty());
        assertNotEquals(NodeFixture.NODE_ID, agent.nodeId());
        agent.onClose();
        agent.onClose();
        assertTrue(node.transport.isClosed() && node.protection.isClosed());
        assertEquals(0, agent.doWork());
    }

    @Test
    void shouldIgnoreAcksAndRequestsAddressedToAnotherNode()
    {
        connectPeer();
        receive(node.from(PEER, PUSH).batch(PEER, 1, 1, payload(1)));
        node.transport.takeSent();
        receive(node.from(PEER, ACK).to(NodeFixture.NODE_ID + 1).ack(0));
        assertEquals(1, node.count(CounterDescriptor.REJECTED_MISDIRECTED));
        receive(node.from(PEER, REQUEST).to(NodeFixture.NODE_ID + 1).range(PEER, 1, 1));
        assertEquals(2, node.count(CounterDescriptor.REJECTED_MISDIRECTED));
        assertEquals(0, countOfType(node.transport.takeSent(), RESPONSE));
        receive(node.from(PEER, ACK).to(NodeFixture.NODE_ID).ack(12_346));
        receive(node.from(PEER, ACK).to(NodeFixture.NODE_ID).cumulativeAck(12_345, 0, 1, 0, AckFlyweight.NONE));
        assertEquals(4, node.count(CounterDescriptor.REJECTED_MISDIRECTED));
    }

    @Test
    void shouldRespondToRequestForEntireSequenceRange()
    {
        connectPeer();
        final long first = 1L << 61;
        receive(node.from(PEER, SYNC).status(PEER, first, first - 1, first - 1, HOUR_NS, HOUR_NS));
        receive(node.from(PEER, PUSH).batch(PEER, first, 1, payload(1), payload(2)));
        node.transport.takeSent();
        discover(ADDRESS, 4);
        receive(4, node.from(PEER + 1, REQUEST).to(NodeFixture.NODE_ID).range(PEER, 1, Long.MAX_VALUE).bytes());
        final UnsafeBuffer response = firstSent(RESPONSE, 4);
        assertEquals(first, BatchFlyweight.firstSequence(response, BODY));
        assertEquals(2, BatchFlyweight.count(response, BODY));
    }

    @Test
    void shouldWorkWithAnyInitialClockValue()
    {
        for (final long startNs : new long[] {
            Long.MIN_VALUE, Long.MIN_VALUE / 2, -5, 0, Long.MAX_VALUE / 2 + 5, Long.MAX_VALUE - MS_NS})
        {
            final NodeFixture other = new NodeFixture();
            other.nowNs = startNs;
            final GossipAgent tested = new GossipAgent(other.context(new Settings()), TestMembers.LOCAL);
            tested.discovered(new String[] {"x:3", "x:4"});
            tested.doWork();
            other.transport.receive(3, other.from(PEER, PUSH).batch(PEER, 1, 200, payload(1)).bytes());
            for (int i = 0; i < 500; i++)
            {
                other.advance(MS_NS);
                tested.doWork();
            }
            final List<FakeTransport.Packet> sent = other.transport.takeSent();
            assertTrue(countOfType(sent, PUSH) >= 2, "Probes at " + startNs);
            assertEquals(1, countOfType(sent, ACK), "Acks at " + startNs);
            assertTrue(other.count(CounterDescriptor.PERIODIC_SYNCS_SENT) >= 1, "Periodic syncs at " + startNs);
        }
    }

    private void connectPeer()
    {
        discover(ADDRESS);
        receive(node.from(PEER, PUSH));
        node.advance(10 * MS_NS);
        agent.doWork();
        node.transport.takeSent();
    }

    private void discover(final int... addresses)
    {
        final String[] raw = new String[addresses.length];
        for (int i = 0; i < raw.length; i++)
        {
            raw[i] = "x:" + addresses[i];
        }
        agent.discovered(raw);
        agent.doWork();
    }

    private void receive(final PacketBuilder datagram)
    {
        receive(ADDRESS, datagram.bytes());
    }

    private void receive(final int address, final byte[] bytes)
    {
        node.transport.receive(address, bytes);
        node.advance(MS_NS);
        agent.doWork();
        agent.doWork(); // The agent responds to a packet in the following duty cycle.
    }

    private static long countOfType(final List<FakeTransport.Packet> packets, final byte type)
    {
        return packets.stream().filter((packet) -> packet.bytes()[PacketFlyweight.TYPE_OFFSET] == type).count();
    }

    private void assertRejected(final CounterDescriptor cause, final byte[] bytes)
    {
        final long before = node.count(cause);
        receive(ADDRESS, bytes);
        assertEquals(before + 1, node.count(cause), cause.label());
        node.advance(SECOND_NS);
        agent.doWork();
        assertEquals(0, node.count(CounterDescriptor.PAYLOAD_COPIES));
        assertEquals(0, node.count(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, node.count(CounterDescriptor.ORIGINS));
        assertFalse(node.transport.isRetained(ADDRESS));
        assertTrue(node.transport.takeSent().isEmpty(), "The agent responded to an invalid packet");
        assertTrue(node.errors.stream().map(Throwable::getMessage).allMatch(
            (message) -> message.startsWith("Rejected packet from ") || message.startsWith("No other node ")));
    }

    /** Asserts that exactly one packet of the given type was sent, and returns that packet. */
    private UnsafeBuffer onlySent(final byte type)
    {
        final List<FakeTransport.Packet> packets =
            node.transport.takeSent().stream().filter((packet) -> packet.bytes()[0] == type).toList();
        assertEquals(1, packets.size());
        assertEquals(ADDRESS, packets.get(0).address());
        return new UnsafeBuffer(packets.get(0).bytes());
    }

    /** Returns the first non-empty packet of the given type that was sent to the address. */
    private UnsafeBuffer firstSent(final byte type, final int address)
    {
        for (final FakeTransport.Packet packet : node.transport.takeSent())
        {
            if (packet.bytes()[0] == type && packet.address() == address &&
                packet.bytes().length > BODY + PassThroughProtection.TAG_LENGTH)
            {
                return new UnsafeBuffer(packet.bytes());
            }
        }
        throw new AssertionError("no packet of type " + type + " to " + address);
    }

    private static void assertAcked(final long expected, final UnsafeBuffer ack)
    {
        assertTrue(PacketValidator.isBodyValid(
            ACK, ack, BODY, ack.capacity() - BODY - PassThroughProtection.TAG_LENGTH));
        assertEquals(expected, AckFlyweight.contiguous(ack, BODY + AckFlyweight.BROADCAST_OFFSET));
    }

    private static byte[] flip(final byte[] bytes, final int bit)
    {
        final byte[] result = bytes.clone();
        result[bit / 8] ^= (byte)(1 << bit % 8);
        return result;
    }

    private static byte[] payload(final int n)
    {
        return new byte[] {(byte)n, (byte)n, (byte)n, (byte)n, (byte)n, (byte)n, (byte)n, (byte)n};
    }
}
