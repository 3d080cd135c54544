package io.hearsay.internal.core.receive;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.testing.PassThroughProtection;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AckCollectorTest
{
    private static final long DELAY = 500_000;

    private final NodeFixture fixture = new NodeFixture();
    private final NodeComponents node = new NodeComponents(fixture.context(new Settings()));
    private final AckCollector collector = new AckCollector(node.clock, node.peers, node.sender, node.counters, DELAY);
    private final Peer peer;

    AckCollectorTest()
    {
        node.onCycle(fixture.nowNs, fixture.nowUs);
        node.peers.discovery().discover(3);
        peer = node.peers.onPacket(3, 77, 100, fixture.nowNs);
    }

    @Test
    void shouldSendFirstAckInNextIdleCycleAndDelayLaterAcks()
    {
        add(1, 3, false);
        assertTrue(sent().isEmpty(), "messages are delivered before the ACK is sent");
        collector.onCycle();
        assertTrue(sent().isEmpty(), "the ACK waits for an idle cycle");
        collector.onCycle();
        assertEquals(List.of("1/3"), sent());
        add(2, 3, false);
        add(3, 1, true);
        collector.onCycle();
        assertTrue(sent().isEmpty());
        cycle(DELAY - 1);
        assertTrue(sent().isEmpty());
        cycle(1);
        assertEquals(List.of("2/3", "3/65535"), sent());
        cycle(DELAY);
        add(4, 0, false);
        collector.onCycle();
        collector.onCycle();
        assertEquals(List.of("4/0"), sent());
        assertEquals(3, fixture.count(CounterDescriptor.ACKS_SENT));
    }

    @Test
    void shouldNotDelayAcksWhenSenderWaitsForThem()
    {
        first();
        for (int round = 0; round < 3; round++)
        {
            add(1, 1, false);
            collector.onCycle();
            cycle(DELAY - 1);
            assertTrue(sent().isEmpty(), "another push may come");
            cycle(1);
            assertEquals(1, sent().size());
            for (int i = 0; i < 16; i++)
            {
                add(i, 1, false);
                collector.onCycle();
                collector.onCycle();
                assertEquals(1, sent().size(), "ACKs are immediate after a delay without further pushes");
            }
        }
    }

    @Test
    void shouldDelayAcksWhenSenderKeepsPushing()
    {
        first();
        for (int round = 0; round < 3; round++)
        {
            add(1, 1, false);
            cycle(DELAY / 2);
            add(2, 1, false);
            cycle(DELAY / 2 - 1);
            assertTrue(sent().isEmpty());
            cycle(1);
            assertEquals(2, sent().size());
        }
    }

    @Test
    void shouldFlushAtSixteenPendingAcks()
    {
        first();
        for (int i = 1; i <= 15; i++)
        {
            add(i, 1, false);
            assertTrue(sent().isEmpty());
        }
        add(16, 1, false);
        assertEquals(16, sent().size());
    }

    @Test
    void shouldFlushFourPendingAcksInNextIdleCycle()
    {
        first();
        add(1, 1, false);
        add(2, 1, false);
        add(3, 1, false);
        collector.onCycle();
        collector.onCycle();
        assertTrue(sent().isEmpty());
        add(4, 1, false);
        collector.onCycle();
        assertTrue(sent().isEmpty());
        collector.onCycle();
        assertEquals(4, sent().size());
    }

    @Test
    void shouldBoundWaitForIdleCycle()
    {
        first();
        fixture.advance(DELAY);
        node.onCycle(fixture.nowNs, fixture.nowUs);
        for (int i = 1; i < 8; i++)
        {
            add(i, 1, false);
            collector.onCycle();
            assertTrue(sent().isEmpty());
        }
        add(8, 1, false);
        collector.onCycle();
        assertEquals(8, sent().size());
    }

    @Test
    void shouldDropAcksForReplacedPeer()
    {
        first();
        add(1, 1, false);
        add(2, 1, false);
        node.peers.onProbeSent(3, peer, 1, fixture.nowNs);
        node.peers.onProbeAck(78, 3, 1, fixture.nowNs); // A new incarnation replaces the peer.
        cycle(0);
        cycle(DELAY);
        assertTrue(sent().isEmpty());
        assertEquals(2, fixture.count(CounterDescriptor.ACKS_DROPPED));
    }

    @Test
    void shouldRetryAcksAfterBackPressure()
    {
        fixture.transport.sendResult(PacketTransport.BACK_PRESSURED);
        add(0, 1, false);
        collector.onCycle();
        collector.onCycle(); // The first ACK is now queued in the packet sender.
        add(1, 1, false);
        cycle(DELAY);
        cycle(DELAY);
        assertTrue(sent().isEmpty());
        fixture.transport.sendResult(0);
        cycle(DELAY);
        assertEquals(List.of("0/1", "1/1"), sent());
    }

    private void first()
    {
        add(0, 1, false);
        collector.onCycle();
        collector.onCycle();
        assertEquals(List.of("0/1"), sent());
    }

    private void add(final long packetNumber, final int count, final boolean isBackPressure)
    {
        collector.add(peer, packetNumber, isBackPressure ? AckFlyweight.BACK_PRESSURE : count);
    }

    private void cycle(final long ns)
    {
        fixture.advance(ns);
        node.onCycle(fixture.nowNs, fixture.nowUs);
        collector.onCycle();
    }

    /** Returns the packet number and new count of each ACK record that was sent. */
    private List<String> sent()
    {
        final List<String> result = new ArrayList<>();
        for (final FakeTransport.Packet packet : fixture.transport.takeSent())
        {
            final UnsafeBuffer buffer = new UnsafeBuffer(packet.bytes());
            assertEquals(3, packet.address());
            assertEquals(77, buffer.getLong(PacketFlyweight.BODY_OFFSET, ByteOrder.BIG_ENDIAN));
            int at = PacketFlyweight.BODY_OFFSET + AckFlyweight.TO_LENGTH;
            while (at < buffer.capacity() - PassThroughProtection.TAG_LENGTH)
            {
                result.add(AckFlyweight.packetNumber(buffer, at) + "/" + AckFlyweight.newCount(buffer, at));
                at += AckFlyweight.LENGTH;
            }
        }

        return result;
    }
}
