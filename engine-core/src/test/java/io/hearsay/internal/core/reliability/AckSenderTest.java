package io.hearsay.internal.core.reliability;

import io.hearsay.internal.core.agent.ComponentFixture;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.MessageStore;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.spi.PacketTransport;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static io.hearsay.internal.core.testing.TimeUnits.US_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AckSenderTest
{
    private static final int SOCKET_BUFFER_LENGTH = 40_000;
    private static final long INTERVAL_NS = ProtocolParameters.ACK_DELAY_NS;

    private final ComponentFixture fixture =
        new ComponentFixture(new Settings().set(EngineOption.LOG_LENGTH, 256 * 1024));
    private final MessageStore store = fixture.node.store;
    private final Peer peer = fixture.addPeer(3);
    private AckSender sender = fixture.newAckSender(SOCKET_BUFFER_LENGTH);

    @Test
    void shouldAcknowledgeImmediatelyWhenIdle()
    {
        sender.onPacket(peer, 5, 100, false);

        final UnsafeBuffer ack = nextAck();
        assertEquals(peer.id(), AckFlyweight.to(ack, 0));
        assertEquals(5, AckFlyweight.packetNumber(ack, 0));
        assertEquals(100, AckFlyweight.received(ack, 0));
        assertEquals(AckFlyweight.NONE, AckFlyweight.contiguous(ack, AckFlyweight.BROADCAST_OFFSET));
        assertTrue(sender.isEmpty());
    }

    @Test
    void shouldCoverPacketsUnderLoadWithOneAckPerInterval()
    {
        ackFor(1);
        sender.onPacket(peer, 3, 100, false);
        fixture.advance(INTERVAL_NS - 1);
        sender.onPacket(peer, 2, 100, false);
        assertEquals(0, sender.onCycle());

        fixture.advance(1);
        final UnsafeBuffer ack = nextAck();
        assertEquals(3, AckFlyweight.packetNumber(ack, 0));
        assertEquals(300, AckFlyweight.received(ack, 0));
        assertEquals(INTERVAL_NS / US_NS, AckFlyweight.delayUs(ack, 0));
    }

    @Test
    void shouldNotDelayRequestedAck()
    {
        ackFor(1);
        sender.onPacket(peer, 2, 0, true);

        assertEquals(2, AckFlyweight.packetNumber(nextAck(), 0));
    }

    @Test
    void shouldStopDelayingAcksForPeerThatAwaitsEachOne()
    {
        ackFor(1);
        sender.onPacket(peer, 2, 100, false);
        fixture.advance(INTERVAL_NS);
        nextAck();

        assertEquals(3, AckFlyweight.packetNumber(ackFor(3), 0));
    }

    @Test
    void shouldReportProgressOfBothStreamsToPublisher()
    {
        final Origin broadcast = fixture.addStream(peer.id());
        fixture.append(broadcast, 3, 0, RecordDescriptor.HELD);
        store.appendGap(broadcast, 2);
        store.releaseNext(broadcast);
        fixture.append(store.origins().addPointToPoint(peer.id(), NodeFixture.NODE_ID, false, 0),
            Origin.MAX_SEQUENCE + 1, 0, 0);

        sender.onProgress(broadcast);

        final UnsafeBuffer ack = nextAck();
        assertEquals(AckFlyweight.NONE, AckFlyweight.packetNumber(ack, 0));
        assertEquals(3, AckFlyweight.contiguous(ack, AckFlyweight.BROADCAST_OFFSET));
        assertEquals(2, AckFlyweight.highestSkipped(ack, AckFlyweight.BROADCAST_OFFSET));
        assertEquals(Origin.MAX_SEQUENCE + 1, AckFlyweight.contiguous(ack, AckFlyweight.POINT_TO_POINT_OFFSET));
    }

    @Test
    void shouldShareSocketBufferAmongRecentSenders()
    {
        assertEquals(SOCKET_BUFFER_LENGTH * 3 / 4, AckFlyweight.receiveWindow(ackFor(1), 0));

        final Peer other = fixture.addPeer(4);
        sender.onData(other, 100);
        sender.onPacket(other, 1, 100, false);
        assertEquals(SOCKET_BUFFER_LENGTH * 3 / 8, AckFlyweight.receiveWindow(nextAck(), 0));

        fixture.advance(SECOND_NS);
        assertEquals(SOCKET_BUFFER_LENGTH * 3 / 4, AckFlyweight.receiveWindow(ackFor(2), 0));
    }

    @Test
    void shouldAdvertiseHalfOfLogSpaceIfSocketBufferIsLarger()
    {
        sender = fixture.newAckSender(Integer.MAX_VALUE);

        assertEquals(store.budget().receiveSpace() / 2, AckFlyweight.receiveWindow(ackFor(1), 0));
    }

    @Test
    void shouldSendWindowUpdateWhenReaderCatchesUp()
    {
        final LogCursor cursor = fixture.fillLog();
        assertEquals(0, AckFlyweight.receiveWindow(ackFor(1), 0));
        fixture.advance(10 * INTERVAL_NS);
        assertEquals(0, sender.onCycle());

        cursor.position(store.log().head());

        assertTrue(AckFlyweight.pushWindow(nextAck(), 0) > 0);
        assertTrue(sender.isEmpty());
    }

    @Test
    void shouldCloseOnlyPushWindowWhileReorderSpaceIsFull()
    {
        final Origin origin = fixture.addStream(peer.id());
        for (long sequence = 2; store.budget().reorderSpace() > MessageLog.MAX_RECORD_LENGTH; sequence++)
        {
            fixture.append(origin, sequence, 1_000, RecordDescriptor.HELD);
        }
        final UnsafeBuffer ack = ackFor(1);
        assertEquals(0, AckFlyweight.pushWindow(ack, 0));
        assertTrue(AckFlyweight.receiveWindow(ack, 0) > 0);

        fixture.append(origin, 1, 1_000, 0);
        while (!store.releasable().isEmpty())
        {
            assertNotEquals(MessageLog.FULL, store.releaseNext(origin));
        }

        assertTrue(AckFlyweight.pushWindow(nextAck(), 0) > 0);
    }

    @Test
    void shouldSendDelayedAckToMemberAddressOfUnknownPublisher()
    {
        final long publisherId = peer.id() + 1;
        final Origin origin = fixture.addStream(publisherId);
        sender.memberAddresses((id) -> id == publisherId ? peer.address() : PacketTransport.NULL_ADDRESS);
        sender.onProgress(fixture.addStream(publisherId + 1));
        for (long sequence = 1; sequence <= 2; sequence++)
        {
            fixture.append(origin, sequence, 100, 0);
            sender.onProgress(origin);
            assertEquals(0, sender.onCycle());
            fixture.advance(UnknownPublishers.ACK_DELAY_NS / 2);
        }

        final UnsafeBuffer ack = nextAck();
        assertEquals(publisherId, AckFlyweight.to(ack, 0));
        assertEquals(AckFlyweight.NONE, AckFlyweight.packetNumber(ack, 0));
        assertEquals(2, AckFlyweight.contiguous(ack, AckFlyweight.BROADCAST_OFFSET));
        assertEquals(0, sender.onCycle());
    }

    @Test
    void shouldDiscardAckOfRemovedPeer()
    {
        sender.onPacket(peer, 1, 100, false);
        fixture.node.peers.removeIf((id) -> true);

        assertEquals(0, sender.onCycle());
        assertTrue(sender.isEmpty());
    }

    private UnsafeBuffer ackFor(final long packetNumber)
    {
        sender.onData(peer, 100);
        sender.onPacket(peer, packetNumber, 100, false);
        return nextAck();
    }

    private UnsafeBuffer nextAck()
    {
        assertEquals(1, sender.onCycle());
        final FakeTransport.Packet packet = fixture.environment.transport.takeSent().get(0);
        packet.assertValid(NodeFixture.NODE_ID);
        return new UnsafeBuffer(packet.bytes(), PacketFlyweight.BODY_OFFSET, AckFlyweight.LENGTH);
    }
}
