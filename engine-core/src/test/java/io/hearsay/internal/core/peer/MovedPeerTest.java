package io.hearsay.internal.core.peer;

import java.util.List;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests probes from a known peer at an unexpected address. Either the peer has moved, or an attacker is replaying
 * captured packets.
 */
class MovedPeerTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte ACK = PacketFlyweight.PUSH_ACK;
    private static final int KNOWN = 3;
    private static final int DISCOVERED = 4;
    private static final int UNLISTED = 5;
    private static final long PEER = 77;
    private static final long QUIET_NS = 1_000 * MS_NS;
    private static final long PROBE_INTERVAL_NS = 100 * MS_NS;
    /** The time without probe ACKs after which an address is suspect: a tenth of <code>peerTimeout</code>. */
    private static final long SUSPECT_NS = 200 * MS_NS;

    private final AgentFixture fixture = new AgentFixture(new Settings()
        .set(EngineOption.MAX_PEERS, 10)
        .set(EngineOption.PEER_TIMEOUT, 2 * QUIET_NS)
        .set(EngineOption.PROBE_INTERVAL, PROBE_INTERVAL_NS));

    @Test
    void shouldAcknowledgeAtKnownAddressUntilPeerIsSuspected()
    {
        fixture.discover(KNOWN, DISCOVERED);
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH));
        fixture.run(QUIET_NS + SUSPECT_NS - 30 * MS_NS);
        assertEquals(List.of(KNOWN), ackDestinations(DISCOVERED), "Probe ACKs may still be in flight");
        assertEquals(List.of(KNOWN), ackDestinations(UNLISTED));
    }

    @Test
    void shouldAcknowledgeSuspectedPeerAtNewDiscoveredAddress()
    {
        fixture.discover(KNOWN, DISCOVERED);
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH));
        fixture.run(QUIET_NS + SUSPECT_NS + 30 * MS_NS);
        assertEquals(List.of(DISCOVERED), ackDestinations(DISCOVERED));
        assertEquals(List.of(KNOWN), ackDestinations(UNLISTED), "An unverified address must not receive the ACK");
        fixture.run(10 * PROBE_INTERVAL_NS);
        assertEquals(
            List.of(DISCOVERED), ackDestinations(DISCOVERED), "A failed peer should get the ACK at its new address");

        fixture.run(PROBE_INTERVAL_NS);
        fixture.receive(KNOWN, fixture.node.from(PEER, ACK).to(NodeFixture.NODE_ID).ack(takeProbe(KNOWN)));
        assertEquals(List.of(KNOWN), ackDestinations(DISCOVERED), "The known address responds again");
    }

    /** The peer has two addresses, and discovery returns both. */
    @Test
    void shouldAcceptAckOfDepartedPeerFromSecondAddress()
    {
        fixture.discover(KNOWN, DISCOVERED);
        final long probe = takeProbe(DISCOVERED);
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH));
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH).leaving());

        fixture.receive(DISCOVERED, fixture.node.from(PEER, ACK).to(NodeFixture.NODE_ID).ack(probe).leaving());

        assertEquals(0, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertEquals(0, fixture.count(CounterDescriptor.REJECTED_MISDIRECTED));
    }

    /** Returns the number of the first probe that was sent to an address. */
    private long takeProbe(final int address)
    {
        return fixture.takeSent(PUSH).stream().filter((packet) -> packet.address() == address)
            .mapToLong((packet) -> PacketFlyweight.packetNumber(new UnsafeBuffer(packet.bytes()), 0)).findFirst()
            .orElseThrow();
    }

    /** Receives a probe from the given address and returns the destinations of the resulting ACKs. */
    private List<Integer> ackDestinations(final int address)
    {
        fixture.node.transport.takeSent();
        fixture.receive(address, fixture.node.from(PEER, PUSH));
        return fixture.takeSent(ACK).stream().map(FakeTransport.Packet::address).toList();
    }
}
