package io.hearsay.internal.core.pull;

import java.util.List;

import io.hearsay.internal.core.agent.NodeComponents;
import io.hearsay.internal.core.agent.NodeFixture;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.options.Settings;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.testing.FakeTransport;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PullResponderTest
{
    private static final int BODY = PacketFlyweight.BODY_OFFSET;

    private final NodeFixture fixture = new NodeFixture();
    private final NodeComponents node = new NodeComponents(fixture.context(new Settings()));
    private final PullResponder responder = new PullResponder(
        node.env, node.localNode, node.store, node.peers, node.sender,
        new SyncWriter(node.env, node.localNode, node.store, node.peers, node.sender, node.table));

    @Test
    void shouldStartSearchAtLowestRetainedSequence()
    {
        final Origin origin = addStream(9);
        retain(origin, 200_000_000_000L);
        request(addPeer(3, 77), 9, 1, Long.MAX_VALUE);

        responder.onCycle();

        assertEquals(List.of("3: 200000000000"), responses());
    }

    @Test
    void shouldSkipLongHoleWithoutDelayingOtherPeers()
    {
        final Origin origin = addStream(9);
        final long last = 1L << 39;
        retain(origin, 1);
        retain(origin, last);
        request(addPeer(3, 77), 9, 2, last);
        request(addPeer(4, 78), 9, 1, 1);
        request(addPeer(5, 79), 9, 2, 1_000);

        responder.onCycle();

        assertEquals(List.of("3: " + last, "4: 1"), responses());
    }

    @Test
    void shouldAddRequestToPendingRanges()
    {
        final Origin origin = addStream(9);
        retain(origin, 1);
        final Origin other = addStream(10);
        retain(other, 5);
        final Peer peer = addPeer(3, 77);
        request(peer, 9, 1, 1);
        request(peer, 10, 5, 5);

        responder.onCycle();

        assertEquals(List.of("3: 1", "3: 5"), responses());
    }

    @Test
    void shouldWaitWhileReceiveWindowIsClosed()
    {
        retain(addStream(9), 1);
        final Peer peer = addPeer(3, 77);
        peer.path().onWindowUpdate(0, 0);
        request(peer, 9, 1, 1);
        responder.onCycle();
        assertEquals(List.of(), responses());

        peer.path().onWindowUpdate(1, 0);
        responder.onCycle();
        assertEquals(List.of("3: 1"), responses());
    }

    private Peer addPeer(final int address, final long id)
    {
        node.peers.discovery().discover(address);
        return node.peers.onPacket(address, id, 100, 0);
    }

    private void request(final Peer peer, final long origin, final long first, final long last)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[RangeFlyweight.LENGTH]);
        RangeFlyweight.put(buffer, 0, origin, first, last);
        responder.onRequest(peer, buffer, 0, RangeFlyweight.LENGTH);
    }

    private Origin addStream(final long id)
    {
        final Origin origin = node.store.origins().add(id, 0);
        origin.window.start(0);
        return origin;
    }

    private void retain(final Origin origin, final long sequence)
    {
        final int length =
            RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH;
        final int offset = node.store.claim(length, 1);
        final int batch = offset + RecordDescriptor.BODY_OFFSET;
        BatchFlyweight.putHeader(node.store.log().buffer(), batch, origin.id(), sequence, 0, 1, 1);
        BatchFlyweight.entryLength(node.store.log().buffer(), batch + BatchFlyweight.HEADER_LENGTH, 0);
        final int flags = sequence == origin.window.released() + 1 ? 0 : RecordDescriptor.HELD;
        node.store.log().append(offset, length, RecordDescriptor.BATCH, flags, origin.index(), 0);
        node.store.onAppended(origin, offset, sequence, 1);
    }

    /** Returns the destination address and first sequence of each PullResponse that was sent. */
    private List<String> responses()
    {
        return fixture.transport.takeSent().stream()
            .filter((packet) -> packet.bytes()[0] == PacketFlyweight.PULL_RESPONSE)
            .map(PullResponderTest::describe)
            .toList();
    }

    private static String describe(final FakeTransport.Packet packet)
    {
        return packet.address() + ": " + BatchFlyweight.firstSequence(new UnsafeBuffer(packet.bytes()), BODY);
    }
}
