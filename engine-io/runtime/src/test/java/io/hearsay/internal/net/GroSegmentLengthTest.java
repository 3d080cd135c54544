package io.hearsay.internal.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteOrder;
import java.util.SplittableRandom;

import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/**
 * Tests finding the boundaries of datagrams coalesced by GRO when some of their length fields are forged.
 */
class GroSegmentLengthTest
{
    private static final int LENGTH = 1_000;
    private static final int COUNT = 20;
    private static final int END = COUNT * LENGTH + 90;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[65_536]);

    @Test
    void shouldTolerateOneForgedLengthField()
    {
        for (int forgedIndex = 0; forgedIndex < COUNT; forgedIndex++)
        {
            for (final int forgedLength :
                new int[] {Integer.MIN_VALUE, -1, 0, 38, 500, 999, 1_001, END - 1, END, 1 << 30})
            {
                coalesce();
                label(forgedIndex * LENGTH, forgedLength);
                assertEquals(
                    LENGTH, UdpReceiver.inferSegmentLength(buffer, END),
                    "Datagram " + forgedIndex + " has forged length " + forgedLength);
            }
        }
    }

    @Test
    void shouldIgnoreLengthFieldsEmbeddedInForgedDatagram()
    {
        for (int forged = 38; forged < LENGTH; forged++)
        {
            coalesce();
            for (int at = 0; at + PacketFlyweight.LABEL_LENGTH <= LENGTH; at += forged)
            {
                label(at, forged);
            }
            assertEquals(
                LENGTH, UdpReceiver.inferSegmentLength(buffer, END), "Forged length fields at intervals of " + forged);
        }
    }

    @Test
    void shouldStayInBoundsForRandomInput()
    {
        final SplittableRandom random = new SplittableRandom(19);
        for (int i = 0; i < 2_000; i++)
        {
            final int end = random.nextInt(random.nextBoolean() ? 200 : 65_536);
            // The buffer has the exact length, so an out-of-bounds read fails the test.
            final UnsafeBuffer received = new UnsafeBuffer(new byte[end]);
            for (int at = 0; at + PacketFlyweight.LABEL_LENGTH <= end; at += 1 + random.nextInt(50))
            {
                received.putInt(at + PacketFlyweight.SIZE_OFFSET, random.nextInt(-10, 9_000), ByteOrder.BIG_ENDIAN);
            }

            final int length = UdpReceiver.inferSegmentLength(received, end);
            assertTrue(length == end || length >= PacketFlyweight.BODY_OFFSET && length < end, length + " of " + end);
        }
    }

    private void coalesce()
    {
        buffer.setMemory(0, buffer.capacity(), (byte)0x55);
        for (int at = 0; at < END; at += LENGTH)
        {
            label(at, Math.min(LENGTH, END - at));
        }
    }

    private void label(final int at, final int length)
    {
        buffer.putInt(at + PacketFlyweight.SIZE_OFFSET, length - PacketFlyweight.LABEL_LENGTH, ByteOrder.BIG_ENDIAN);
    }
}
