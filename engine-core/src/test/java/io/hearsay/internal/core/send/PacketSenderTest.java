package io.hearsay.internal.core.send;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PacketSenderTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final byte SYNC = PacketFlyweight.PULL_SYNC;
    private static final byte ACK = PacketFlyweight.PUSH_ACK;
    private static final long PEER = 77;

    private final AgentFixture fixture = new AgentFixture(new Settings());

    @Test
    void shouldDropBackPressuredDatagramForUnretainedAddress()
    {
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, PUSH));
        fixture.run(10 * MS_NS);
        fixture.node.transport.takeSent();

        // The peer moves, and is probed at an address whose handle is only valid in this cycle.
        fixture.node.transport.sendResult(PacketTransport.BACK_PRESSURED);
        fixture.receive(5, fixture.node.from(PEER, SYNC).raw((byte)0));
        assertEquals(1, fixture.count(CounterDescriptor.SEND_FAILED));
        fixture.node.transport.sendResult(0);
        fixture.run(500 * MS_NS);

        assertTrue(fixture.node.transport.takeSent().stream().noneMatch((packet) -> packet.address() == 5));
        fixture.receive(5, fixture.node.from(PEER, SYNC).raw((byte)0));
        fixture.run(600 * MS_NS);
        fixture.receive(5, fixture.node.from(PEER, SYNC).raw((byte)0));
        assertTrue(
            fixture.takeSent(PUSH).stream().anyMatch((packet) -> packet.address() == 5), "probed after an interval");
    }

    @Test
    void shouldRetryBackPressuredDatagramForPeer()
    {
        fixture.discover(3);
        fixture.receive(3, fixture.node.from(PEER, PUSH));
        fixture.run(10 * MS_NS);
        fixture.node.transport.takeSent();

        fixture.node.transport.sendResult(PacketTransport.BACK_PRESSURED);
        fixture.receive(3, fixture.node.from(PEER, PUSH));
        fixture.run(10 * MS_NS);
        assertEquals(0, fixture.takeSent(ACK).size());
        fixture.node.transport.sendResult(0);
        fixture.run(MS_NS);

        assertEquals(1, fixture.takeSent(ACK).size());
        assertEquals(0, fixture.count(CounterDescriptor.SEND_FAILED));
    }
}
