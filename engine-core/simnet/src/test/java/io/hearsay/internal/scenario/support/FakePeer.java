package io.hearsay.internal.scenario.support;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.testing.TestMembers;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.simnet.cluster.ClearProtection;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A peer that a test speaks for, packet by packet: it sends what it is told and never answers.
 */
public final class FakePeer
{
    public static final int KEY_ID = 7;

    private static final int MAX_SEQUENCE = 1_000;

    private final UnsafeBuffer packet =
        new UnsafeBuffer(ByteBuffer.allocateDirect(2 * PacketFlyweight.MAX_PACKET_LENGTH));
    private final ClearProtection protection = new ClearProtection(KEY_ID, Long.MAX_VALUE);
    private final SimulatedCluster cluster;
    private final String address;
    private final long nodeId;
    private long packetNumber;

    public FakePeer(final SimulatedCluster cluster, final String address, final long nodeId)
    {
        this.cluster = cluster;
        this.address = address;
        this.nodeId = nodeId;
        cluster.network().open(address);
        for (int i = 0; i < MAX_SEQUENCE; i++)
        {
            cluster.ledger().onOffered(nodeId, 0, new byte[0]); // it may begin with any of them
        }
    }

    public long nodeId()
    {
        return nodeId;
    }

    /** Stores this peer's member entry on a node, as table replication would. */
    public void introduceTo(final SimulatedNode node)
    {
        final long nowUs = node.clock().microTime();
        final int length = TestMembers.entry("fake", address).put(packet, 0, nodeId);
        node.agent().state().table.storeUnpublished(packet, length, nowUs, nodeId, nowUs);
    }

    /**
     * Push messages of its own in one packet, and let them arrive.
     */
    public void push(final SimulatedNode to, final long first, final int count, final int length)
    {
        final int body = PacketFlyweight.BODY_OFFSET;
        BatchFlyweight.putHeader(packet, body, nodeId, first, 0, 1, count);
        int at = body + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < count; i++)
        {
            final byte[] payload = new byte[length];
            payload[0] = (byte)(first + i);
            cluster.ledger().onOffered(nodeId, 0, payload);
            BatchFlyweight.entryLength(packet, at, length);
            packet.putBytes(at + BatchFlyweight.ENTRY_HEADER_LENGTH, payload);
            at += BatchFlyweight.ENTRY_HEADER_LENGTH + length;
        }
        send(PacketFlyweight.PUSH_MESSAGE, to, at - body);
    }

    /**
     * Say what of its own messages it holds.
     */
    public void sync(final SimulatedNode to, final long first, final long last)
    {
        RangeFlyweight.put(packet, PacketFlyweight.BODY_OFFSET, nodeId, first, last);
        send(PacketFlyweight.PULL_SYNC, to, RangeFlyweight.LENGTH);
    }

    private void send(final byte type, final SimulatedNode to, final int bodyLength)
    {
        final long nowUs = to.clock().microTime();
        PacketFlyweight.putHeader(packet, 0, type, nodeId, packetNumber++, nowUs);
        final byte[] datagram = new byte[protection.seal(packet, 0, bodyLength)];
        packet.getBytes(0, datagram);
        cluster.network().inject(address, to.address(), datagram);
        cluster.run(TimeUnit.MICROSECONDS.toNanos(200));
    }
}
