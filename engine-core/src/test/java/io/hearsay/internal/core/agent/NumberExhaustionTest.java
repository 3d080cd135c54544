package io.hearsay.internal.core.agent;

import java.util.List;

import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

/**
 * Tests a node that runs out of packet numbers or sequence numbers, neither of which may be reused under the same ID.
 */
class NumberExhaustionTest
{
    private static final long PEER = 77;
    private static final int ADDRESS = 3;
    private static final long EPOCH = 1L << 32;

    private final AgentFixture fixture = new AgentFixture(new Settings());

    @Test
    void shouldContinuePacketNumbersAcrossKeyEpochs()
    {
        connectPeer();
        fixture.agent.state().sender.nextPacketNumber(EPOCH - 1);

        probe();
        probe();

        assertEquals(List.of(EPOCH - 1, EPOCH), sentNumbers());
    }

    @Test
    void shouldRenewIdBeforePacketNumbersWrap()
    {
        connectPeer();
        fixture.agent.state().sender.nextPacketNumber(-3);

        probe();
        probe();
        // The highest packet number is never sent, because it marks the number space as exhausted.
        assertEquals(List.of(-3L, -2L, 0L), sentNumbers().subList(0, 3));
        assertNotEquals(NodeFixture.NODE_ID, fixture.agent.nodeId());
    }

    @Test
    void shouldRenewIdBeforeSequencesAreExhausted()
    {
        connectPeer();
        final Origin localOrigin = fixture.agent.state().localNode.origin();
        fixture.run(MS_NS);
        final long last = Origin.MAX_SEQUENCE - (1L << 31) + 1;
        localOrigin.window.extendTo(last);
        localOrigin.skipTo(last);
        localOrigin.sendWindow().reset(last);

        fixture.run(MS_NS);

        assertNotEquals(NodeFixture.NODE_ID, fixture.agent.nodeId());
        assertEquals(
            1, fixture.agent.state().localNode.origin().window.highest(),
            "Only the member entry should have been published under the new ID");
    }

    private void connectPeer()
    {
        fixture.discover(ADDRESS);
        probe();
        fixture.run(10 * MS_NS);
        fixture.node.transport.takeSent();
    }

    private void probe()
    {
        fixture.receive(ADDRESS, fixture.node.from(PEER, PacketFlyweight.PUSH_MESSAGE));
    }

    private List<Long> sentNumbers()
    {
        return fixture.node.transport.takeSent().stream().map(NumberExhaustionTest::packetNumber).toList();
    }

    private static Long packetNumber(final FakeTransport.Packet packet)
    {
        return PacketFlyweight.packetNumber(new UnsafeBuffer(packet.bytes()), 0);
    }
}
