package io.hearsay.internal.simnet.cluster;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.RangeFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BaseOracleTest
{
    private static final long ORIGIN = 0xABC;
    private static final long OPEN_NS = 1_000;

    private final SimulatedCluster cluster = new SimulatedCluster(1);
    private final BaseOracle oracle = new BaseOracle(cluster.add().clock(), OPEN_NS);
    private final UnsafeBuffer packet = new UnsafeBuffer(new byte[1_024]);
    private long packetNumber;

    @Test
    void shouldReturnDefaultForUnknownOrigin()
    {
        sync(ORIGIN + 1, 3);
        assertEquals(42, oracle.lowest(ORIGIN, 42));
    }

    @Test
    void shouldFindLowestSequenceBeforeWindowStartIsFixed()
    {
        push(ORIGIN, 9);
        assertEquals(9, oracle.lowest(ORIGIN, 42));
        cluster.network().advance(OPEN_NS - 1);
        sync(ORIGIN, 5);
        push(ORIGIN, 7);
        assertEquals(5, oracle.lowest(ORIGIN, 42));
        cluster.network().advance(1);
        push(ORIGIN, 4);
        sync(ORIGIN, 3);
        assertEquals(5, oracle.lowest(ORIGIN, 42), "The start of the receive window should no longer move.");
    }

    @Test
    void shouldIgnoreCorruptPackets()
    {
        sync(ORIGIN, 5);
        final byte[] broken = sealed(PacketFlyweight.PULL_SYNC, range(ORIGIN, 3));
        broken[broken.length - 1]++;
        oracle.onPacket(broken);
        assertEquals(5, oracle.lowest(ORIGIN, 42));
    }

    private void sync(final long origin, final long sequence)
    {
        oracle.onPacket(sealed(PacketFlyweight.PULL_SYNC, range(origin, sequence)));
    }

    private void push(final long origin, final long sequence)
    {
        final int body = PacketFlyweight.BODY_OFFSET;
        BatchFlyweight.putHeader(packet, body, origin, sequence, 0, 1, 1);
        BatchFlyweight.entryLength(packet, body + BatchFlyweight.HEADER_LENGTH, 0);
        oracle.onPacket(sealed(
            PacketFlyweight.PUSH_MESSAGE, BatchFlyweight.HEADER_LENGTH + BatchFlyweight.ENTRY_HEADER_LENGTH));
    }

    private int range(final long origin, final long sequence)
    {
        RangeFlyweight.put(packet, PacketFlyweight.BODY_OFFSET, origin, sequence, sequence + 10);
        return RangeFlyweight.LENGTH;
    }

    private byte[] sealed(final byte type, final int bodyLength)
    {
        PacketFlyweight.putHeader(packet, 0, type, 1, packetNumber++, 0);
        final byte[] result = new byte[new ClearProtection(1, 1).seal(packet, 0, bodyLength)];
        packet.getBytes(0, result);
        return result;
    }
}
