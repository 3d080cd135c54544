package io.hearsay.internal.tcp;

import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;

import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.net.ExitWatch;
import io.hearsay.internal.net.WatchGreeting;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * The format of a connection, as specified in PROTOCOL.md. The node that opens a connection writes frames, and the node
 * that accepts it writes only heartbeats. The first frame contains the preamble, and each further frame one packet.
 * <pre>
 *  Frame:     length (2)  content (length)
 *  Preamble:  "hearsay" (7)  version (1)  IP address (16)  port (2)
 *  Watch:     "hearsayW" (8)  zeros (18)
 * </pre>
 * A connection whose first frame is a watch request instead of a preamble belongs to the {@link ExitWatch}.
 */
final class Framing
{
    static final int PREFIX_LENGTH = Short.BYTES;
    static final int MAX_FRAME_LENGTH = PREFIX_LENGTH + PacketFlyweight.MAX_PACKET_LENGTH;
    static final int PREAMBLE_LENGTH = 26;
    static final byte HEARTBEAT = 6;

    private static final long MAGIC_AND_VERSION = 0x68656172_73617901L;
    private static final int IP_OFFSET = Long.BYTES;
    private static final int IP_LENGTH = 16;
    private static final int PORT_OFFSET = IP_OFFSET + IP_LENGTH;

    private Framing()
    {
    }

    /** Returns the length of the content of the frame at an offset. */
    static int contentLength(final DirectBuffer buffer, final int offset)
    {
        return buffer.getChar(offset, BIG_ENDIAN);
    }

    static void contentLength(final MutableDirectBuffer buffer, final int offset, final int length)
    {
        buffer.putChar(offset, (char)length, BIG_ENDIAN);
    }

    static boolean isPacketLength(final int length)
    {
        return length >= PacketFlyweight.BODY_OFFSET && length <= PacketFlyweight.MAX_PACKET_LENGTH;
    }

    /** Writes a preamble. An IPv4 address is written in its IPv4-mapped form (RFC 4291, section 2.5.5.2). */
    static void putPreamble(final MutableDirectBuffer buffer, final int offset, final InetSocketAddress sender)
    {
        final byte[] ip = sender.getAddress().getAddress();
        buffer.putLong(offset, MAGIC_AND_VERSION, BIG_ENDIAN);
        if (sender.getAddress() instanceof Inet4Address)
        {
            buffer.putLong(offset + IP_OFFSET, 0);
            buffer.putInt(offset + IP_OFFSET + Long.BYTES, 0xFFFF, BIG_ENDIAN);
        }
        buffer.putBytes(offset + PORT_OFFSET - ip.length, ip);
        buffer.putChar(offset + PORT_OFFSET, (char)sender.getPort(), BIG_ENDIAN);
    }

    /** Returns the whole frame with which a watcher starts its connection. */
    static byte[] watchRequest()
    {
        return ByteBuffer.allocate(PREFIX_LENGTH + PREAMBLE_LENGTH)
            .putChar((char)PREAMBLE_LENGTH).putLong(WatchGreeting.MAGIC).array();
    }

    static boolean isWatchRequest(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset, BIG_ENDIAN) == WatchGreeting.MAGIC;
    }

    /** Returns the address in a preamble, or null if the preamble is invalid. */
    static InetSocketAddress preambleAddress(final DirectBuffer buffer, final int offset)
    {
        final int port = buffer.getChar(offset + PORT_OFFSET, BIG_ENDIAN);
        if (buffer.getLong(offset, BIG_ENDIAN) != MAGIC_AND_VERSION || port == 0)
        {
            return null;
        }

        final byte[] ip = new byte[IP_LENGTH];
        buffer.getBytes(offset + IP_OFFSET, ip);
        try
        {
            return new InetSocketAddress(InetAddress.getByAddress(ip), port);
        }
        catch (final UnknownHostException ex)
        {
            throw new AssertionError("Any 16 bytes are an IP address", ex);
        }
    }
}
