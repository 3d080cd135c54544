package io.hearsay.internal.core.peer;

import java.nio.ByteOrder;
import java.util.List;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests packets from an unknown node ID at the address of a live peer. The sender could be a new incarnation of the
 * peer, or an attacker replaying captured packets.
 */
class ContestedAddressTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte ACK = PacketFlyweight.PUSH_ACK;
    private static final byte SYNC = PacketFlyweight.PULL_SYNC;
    private static final byte REQUEST = PacketFlyweight.PULL_REQUEST;
    private static final int BODY = PacketFlyweight.BODY_OFFSET;
    private static final int PROBE_LENGTH = BODY + PassThroughProtection.TAG_LENGTH;
    private static final int ADDRESS = 3;
    private static final long OLD_ID = 77;
    private static final long NEW_ID = 78;

    private final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.MAX_PEERS, 10));

    @Test
    void shouldRespondOnlyToProbesFromUnverifiedIncarnation()
    {
        addPeer(true);
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH));
        final List<FakeTransport.Packet> sent = fixture.node.transport.takeSent();
        assertEquals(2, sent.size(), "Expected a verification probe and an ACK");
        final UnsafeBuffer ack = new UnsafeBuffer(sent.get(1).bytes());
        assertEquals(ADDRESS, sent.get(1).address());
        assertEquals(ACK, sent.get(1).bytes()[0]);
        assertEquals(NEW_ID, ack.getLong(BODY, ByteOrder.BIG_ENDIAN));
        assertEquals(0, AckFlyweight.packetNumber(ack, BODY));
        assertEquals(BODY + AckFlyweight.PROBE_LENGTH + PassThroughProtection.TAG_LENGTH, ack.capacity());
        assertEquals(PUSH, sent.get(0).bytes()[0]);
        assertEquals(PROBE_LENGTH, sent.get(0).bytes().length);

        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH).batch(NEW_ID, 1, 1, new byte[8]));
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, SYNC).status(NEW_ID, 1, 1));
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, REQUEST).to(NodeFixture.NODE_ID).range(NEW_ID, 1, 1));
        assertEquals(List.of(), fixture.node.transport.takeSent());
        assertEquals(1, fixture.count(CounterDescriptor.MESSAGES_BY_PUSH), "The message is still accepted");
        assertEquals(4, fixture.count(CounterDescriptor.PEERS_CONTESTED));
    }

    @Test
    void shouldNotReassignAddressOnIncomingProbe()
    {
        addPeer(true);
        for (int i = 0; i < 100; i++)
        {
            fixture.receive(ADDRESS, fixture.node.from(NEW_ID + i, PUSH));
        }
        fixture.node.transport.takeSent();
        fixture.receive(ADDRESS, fixture.node.from(OLD_ID, PUSH).batch(OLD_ID, 1, 1, new byte[8]));
        final List<FakeTransport.Packet> acks = fixture.takeSent(ACK);
        assertEquals(1, acks.size());
        assertEquals(OLD_ID, new UnsafeBuffer(acks.get(0).bytes()).getLong(BODY, ByteOrder.BIG_ENDIAN));
        assertEquals(1, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertEquals(0, fixture.count(CounterDescriptor.REJECTED_MISDIRECTED));
    }

    @Test
    void shouldAcceptNewIncarnationAfterItAcknowledgesProbe()
    {
        addPeer(true);
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH));
        final UnsafeBuffer probe = new UnsafeBuffer(fixture.takeSent(PUSH).get(0).bytes());
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, ACK)
            .to(NodeFixture.NODE_ID).ack(PacketFlyweight.packetNumber(probe, 0)));
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH).batch(NEW_ID, 1, 1, new byte[8]));
        assertEquals(1, fixture.takeSent(ACK).size());
        fixture.receive(ADDRESS, fixture.node.from(OLD_ID, PUSH));
        final List<FakeTransport.Packet> acks = fixture.takeSent(ACK);
        assertEquals(1, acks.size());
        assertEquals(OLD_ID, new UnsafeBuffer(acks.get(0).bytes()).getLong(BODY, ByteOrder.BIG_ENDIAN));
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH).batch(NEW_ID, 2, 1, new byte[8]));
        assertEquals(1, fixture.takeSent(ACK).size(), "A delayed probe from the old incarnation should have no effect");
        assertEquals(NEW_ID, fixture.agent.state().peers.at(ADDRESS).id());
    }

    @Test
    void shouldCountEachDiscoveredAddressThatDoesNotFitOnce()
    {
        fixture.discover(9, 10, 11);

        assertEquals(2, fixture.count(CounterDescriptor.REJECTED_OVER_LIMIT));
    }

    @Test
    void shouldNotRespondAtUnverifiedAddress()
    {
        addPeer(false);
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH).batch(NEW_ID, 1, 1, new byte[500]));
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH));
        assertEquals(List.of(), fixture.takeSent(ACK));

        fixture.receive(11, fixture.node.from(NEW_ID, PUSH));
        assertEquals(List.of(), fixture.node.transport.takeSent(), "The peer table is full");
        assertEquals(1, fixture.count(CounterDescriptor.REJECTED_OVER_LIMIT));
    }

    @Test
    void shouldCountAckDroppedByBackPressure()
    {
        addPeer(true);
        fixture.node.transport.sendResult(PacketTransport.BACK_PRESSURED);
        fixture.receive(ADDRESS, fixture.node.from(OLD_ID, PUSH));
        final long before = fixture.count(CounterDescriptor.SEND_FAILED);
        fixture.receive(ADDRESS, fixture.node.from(NEW_ID, PUSH));
        assertEquals(before + 1, fixture.count(CounterDescriptor.SEND_FAILED));
    }

    private void addPeer(final boolean isDiscovered)
    {
        if (isDiscovered)
        {
            fixture.discover(ADDRESS);
        }
        fixture.receive(ADDRESS, fixture.node.from(OLD_ID, PUSH));
        fixture.run(20 * MS_NS);
        fixture.node.transport.takeSent();
    }
}
