package io.hearsay.internal.core.peer;

import java.util.List;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * A probe of a peer comes from where it is not believed to stand: it moved, or somebody sends on what was caught.
 */
class MovedPeerTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte ACK = PacketFlyweight.PUSH_ACK;
    private static final int KNOWN = 3;
    private static final int NAMED = 4;
    private static final int UNNAMED = 5;
    private static final long PEER = 77;
    private static final long QUIET_NS = 1_000 * MS_NS;
    private static final long PROBE_INTERVAL_NS = 100 * MS_NS;
    /** A tenth of <code>peerTimeout</code>. */
    private static final long MISSED_NS = 200 * MS_NS;

    private final AgentFixture fixture = new AgentFixture(new Settings()
        .set(EngineOption.MAX_PEERS, 10)
        .set(EngineOption.PEER_TIMEOUT, 2 * QUIET_NS)
        .set(EngineOption.PROBE_INTERVAL, PROBE_INTERVAL_NS));

    @Test
    void shouldAnswerAPeerThatMayBeHeardFromWhereItIsKnownToBe()
    {
        fixture.discover(KNOWN, NAMED);
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH));
        fixture.run(QUIET_NS + MISSED_NS - 30 * MS_NS);
        assertEquals(List.of(KNOWN), answersTo(NAMED), "a few probes are not answered, which may be on their way");
        assertEquals(List.of(KNOWN), answersTo(UNNAMED));
    }

    @Test
    void shouldAnswerAPeerThatIsMissedWhereItIsNow()
    {
        fixture.discover(KNOWN, NAMED);
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH));
        fixture.run(QUIET_NS + MISSED_NS + 30 * MS_NS);
        assertEquals(List.of(NAMED), answersTo(NAMED));
        assertEquals(List.of(KNOWN), answersTo(UNNAMED), "it may not be sent what did not come from there");
        fixture.run(10 * PROBE_INTERVAL_NS);
        assertEquals(List.of(NAMED), answersTo(NAMED), "no longer live");

        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH));
        assertEquals(List.of(KNOWN), answersTo(NAMED), "no longer missed");
    }

    /** A host with two addresses, both of which discovery names. */
    @Test
    void shouldTakeTheAnswerOfAPeerThatLeftFromAnotherAddress()
    {
        fixture.discover(KNOWN, NAMED);
        final long probe = fixture.takeSent(PUSH).stream().filter((packet) -> packet.address() == NAMED)
            .mapToLong((packet) -> PacketFlyweight.packetNumber(new UnsafeBuffer(packet.bytes()), 0)).findFirst()
            .orElseThrow();
        fixture.receive(KNOWN, fixture.node.from(PEER, PUSH).leaving());

        fixture.receive(NAMED, fixture.node.from(PEER, ACK).to(NodeFixture.NODE_ID).ack(probe).leaving());

        assertEquals(0, fixture.count(CounterDescriptor.PEERS_LIVE));
        assertEquals(1, fixture.count(CounterDescriptor.ACKS_RECEIVED));
    }

    /** Where answers go, if a probe of the peer comes from an address. */
    private List<Integer> answersTo(final int address)
    {
        fixture.node.transport.takeSent();
        fixture.receive(address, fixture.node.from(PEER, PUSH));
        return fixture.takeSent(ACK).stream().map(FakeTransport.Packet::address).toList();
    }
}
