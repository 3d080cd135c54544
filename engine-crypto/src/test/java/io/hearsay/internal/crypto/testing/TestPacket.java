package io.hearsay.internal.crypto.testing;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

import io.hearsay.internal.core.spi.PacketProtection;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.crypto.keys.ClusterKey;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A test datagram, stored at an unaligned buffer offset to expose offset bugs.
 */
public final class TestPacket
{
    public static final int OFFSET = 3;
    public static final int CAPACITY = OFFSET + PacketFlyweight.MAX_PACKET_LENGTH + 64;
    public static final long SENDER = 0xfedc_ba98_7654_3210L;
    public static final long NOW_US = 1_700_000_000_000_000L;

    public final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(CAPACITY));
    public int length;

    public static ClusterKey key(final int first)
    {
        final byte[] key = new byte[ClusterKey.LENGTH];
        for (int i = 0; i < key.length; i++)
        {
            key[i] = (byte)(first + i);
        }
        return ClusterKey.take(key);
    }

    public static TestPacket sealed(
        final PacketProtection protection, final long sender, final long packetNumber, final long sentAtUs)
    {
        return sealed(protection, PacketFlyweight.PUSH_MESSAGE, sender, packetNumber, sentAtUs, body(43));
    }

    public static TestPacket sealed(
        final PacketProtection protection,
        final byte type,
        final long sender,
        final long packetNumber,
        final long sentAtUs,
        final byte[] body)
    {
        return sealed(protection, type, (byte)0, sender, packetNumber, sentAtUs, body);
    }

    public static TestPacket sealed(
        final PacketProtection protection,
        final byte type,
        final byte flags,
        final long sender,
        final long packetNumber,
        final long sentAtUs,
        final byte[] body)
    {
        final TestPacket packet = new TestPacket();
        PacketFlyweight.putHeader(packet.buffer, OFFSET, type, sender, packetNumber, sentAtUs);
        PacketFlyweight.flags(packet.buffer, OFFSET, flags);
        packet.buffer.putBytes(OFFSET + PacketFlyweight.BODY_OFFSET, body);
        packet.length = protection.seal(packet.buffer, OFFSET, body.length);
        return packet;
    }

    public static byte[] body(final int length)
    {
        final byte[] body = new byte[length];
        for (int i = 0; i < length; i++)
        {
            body[i] = (byte)(3 * i + 1);
        }
        return body;
    }

    /** Decrypts a copy, so that this packet remains encrypted. */
    public int open(final PacketProtection protection, final boolean discovered)
    {
        return copy().openInPlace(protection, discovered);
    }

    public int openInPlace(final PacketProtection protection, final boolean discovered)
    {
        return protection.open(buffer, OFFSET, length, discovered);
    }

    public TestPacket copy()
    {
        return from(bytes());
    }

    public static TestPacket from(final byte[] datagram)
    {
        final TestPacket packet = new TestPacket();
        packet.buffer.putBytes(OFFSET, datagram);
        packet.length = datagram.length;
        return packet;
    }

    /** Returns a truncated or extended copy with a matching size field. */
    public TestPacket resized(final int newLength)
    {
        final TestPacket packet = copy();
        packet.length = newLength;
        packet.buffer.putInt(
            OFFSET + PacketFlyweight.SIZE_OFFSET,
            newLength - PacketFlyweight.LABEL_LENGTH,
            ByteOrder.BIG_ENDIAN);
        return packet;
    }

    public TestPacket flipped(final int bit)
    {
        final TestPacket packet = copy();
        final int index = OFFSET + (bit >> 3);
        packet.buffer.putByte(index, (byte)(packet.buffer.getByte(index) ^ 1 << (bit & 7)));
        return packet;
    }

    public byte[] bytes()
    {
        return bytes(0, length);
    }

    public byte[] bytes(final int from, final int count)
    {
        final byte[] bytes = new byte[count];
        buffer.getBytes(OFFSET + from, bytes);
        return bytes;
    }
}
