package io.hearsay.internal.core.probe;

import java.util.ArrayDeque;

import io.hearsay.internal.core.agent.AgentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.send.PacketSender;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PacketBuilder;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class PathMtuProberTest
{
    private static final byte PUSH = PacketFlyweight.PUSH_MESSAGE;
    private static final int PEERS = 300;
    private static final long ROUND_TRIP_NS = 100 * MS_NS;

    private final AgentFixture fixture = new AgentFixture(new Settings().set(EngineOption.MAX_PEERS, PEERS + 1));
    private final ArrayDeque<PendingAck> pendingAcks = new ArrayDeque<>();

    private record PendingAck(long atNs, int address, long packetNumber)
    {
    }

    /** After a local pause, pushes to all peers appear to have timed out, regardless of the path MTU. */
    @Test
    void shouldNotReduceMtuWhenProbingManyPeersConcurrently()
    {
        final int[] addresses = new int[PEERS];
        for (int i = 0; i < PEERS; i++)
        {
            addresses[i] = i + 1;
        }
        fixture.discover(addresses);
        for (final int address : addresses)
        {
            fixture.node.transport.receive(address, request(address).bytes());
            fixture.node.transport.receive(address, request(address).bytes());
        }

        final PacketSender sender = fixture.agent.state().sender;
        for (int i = 0; i < 3_000; i++)
        {
            fixture.run(MS_NS);
            fixture.node.transport.takeSent().forEach(this::ack);
            while (!pendingAcks.isEmpty() && pendingAcks.peek().atNs <= fixture.node.nowNs)
            {
                final PendingAck ack = pendingAcks.poll();
                fixture.node.transport.receive(ack.address, fixture.node
                    .from(ack.address, PacketFlyweight.PUSH_ACK).to(NodeFixture.NODE_ID).ack(ack.packetNumber)
                    .bytes());
            }
            assertEquals(sender.interfaceLength(), sender.minPathMtu(), "after " + i + " ms");
        }
    }

    private PacketBuilder request(final int peer)
    {
        return fixture.node.from(peer, PacketFlyweight.PULL_REQUEST).to(NodeFixture.NODE_ID).range(peer, 1, 1);
    }

    private void ack(final FakeTransport.Packet packet)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(packet.bytes());
        final int bodyLength = buffer.capacity() - PacketFlyweight.BODY_OFFSET - PassThroughProtection.TAG_LENGTH;
        if (packet.bytes()[0] == PUSH && bodyLength == PacketFlyweight.padding(buffer, 0))
        {
            pendingAcks.add(new PendingAck(
                fixture.node.nowNs + ROUND_TRIP_NS, packet.address(), PacketFlyweight.packetNumber(buffer, 0)));
        }
    }
}
