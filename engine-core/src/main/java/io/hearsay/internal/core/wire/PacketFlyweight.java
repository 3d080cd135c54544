package io.hearsay.internal.core.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Label and header of a datagram. Big-endian.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------+---------------+-------------------------------+
 *  |     type      |   algorithm   |       size (bytes after       |
 *  +---------------+---------------+---------------+---------------+
 *  |          the label)           |   version     |     flags     |
 *  +-------------------------------+---------------+---------------+
 *  |            padding            |             key id            |
 *  +-------------------------------+-------------------------------+
 *  |                               |             sender           ...
 *  ...                           (8)                               |
 *  +-------------------------------+-------------------------------+
 *  |                         packet number (8)                     |
 *  +---------------------------------------------------------------+
 *  |                sent at, microseconds since 1970 (8)           |
 *  +---------------------------------------------------------------+
 *  |                              body                            ...
 *  +---------------------------------------------------------------+
 *  |                   tag (16, none for algorithm 0)              |
 *  +---------------------------------------------------------------+
 *  |    codes (8 each) and their number (1), if a flag says so    ...
 *  +---------------------------------------------------------------+
 * </pre>
 * Nothing here checks its arguments: {@link PacketValidator} does that once.
 */
public final class PacketFlyweight
{
    public static final byte VERSION = 1;

    public static final byte PUSH_MESSAGE = 1;
    public static final byte PUSH_ACK = 2;
    public static final byte PULL_SYNC = 3;
    public static final byte PULL_REQUEST = 4;
    public static final byte PULL_RESPONSE = 5;

    /** Only where nodes have identities. */
    public static final byte KEY_EXCHANGE = 6;

    public static final int TYPE_OFFSET = 0;
    public static final int ALGORITHM_OFFSET = TYPE_OFFSET + Byte.BYTES;
    public static final int SIZE_OFFSET = ALGORITHM_OFFSET + Byte.BYTES;
    public static final int LABEL_LENGTH = SIZE_OFFSET + Integer.BYTES;
    public static final int VERSION_OFFSET = LABEL_LENGTH;
    public static final int FLAGS_OFFSET = VERSION_OFFSET + Byte.BYTES;
    public static final int PADDING_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    public static final int KEY_ID_OFFSET = PADDING_OFFSET + Short.BYTES;
    public static final int SENDER_OFFSET = KEY_ID_OFFSET + Integer.BYTES;
    public static final int PACKET_NUMBER_OFFSET = SENDER_OFFSET + Long.BYTES;
    public static final int SENT_AT_OFFSET = PACKET_NUMBER_OFFSET + Long.BYTES;
    public static final int BODY_OFFSET = SENT_AT_OFFSET + Long.BYTES;
    public static final int HEADER_LENGTH = BODY_OFFSET - LABEL_LENGTH;

    /** Flag: the sender is leaving and publishes nothing new. */
    public static final byte LEAVING = 1;

    /** Flag: the sender is new, so its table may lack values. */
    public static final byte NEW = 2;

    /**
     * Flag: codes of the sender follow the tag, by which each receiver knows it
     * ({@link io.hearsay.internal.core.spi.OriginAuthenticator#mac}).
     */
    public static final byte HAS_MACS = 0x10;

    public static final int MAX_PACKET_LENGTH = 8_192;

    /**
     * Every path has to carry datagrams of this length: IP packets of 1 200 bytes, as for QUIC (RFC 9000 §14), without
     * the headers of IPv6 and UDP.
     */
    public static final int BASE_PACKET_LENGTH = 1_152;

    /** Longest tag and padding of any algorithm. */
    public static final int MAX_OVERHEAD_LENGTH = 32;

    private PacketFlyweight()
    {
    }

    /** Writes the header of a packet without padding. The protection adds algorithm, size and key id. */
    public static void putHeader(
        final MutableDirectBuffer buffer,
        final int offset,
        final byte type,
        final long sender,
        final long packetNumber,
        final long sentAtUs)
    {
        buffer.putByte(offset + TYPE_OFFSET, type);
        buffer.putByte(offset + VERSION_OFFSET, VERSION);
        buffer.putByte(offset + FLAGS_OFFSET, (byte)0);
        buffer.putShort(offset + PADDING_OFFSET, (short)0);
        buffer.putLong(offset + SENDER_OFFSET, sender, BIG_ENDIAN);
        buffer.putLong(offset + PACKET_NUMBER_OFFSET, packetNumber, BIG_ENDIAN);
        buffer.putLong(offset + SENT_AT_OFFSET, sentAtUs, BIG_ENDIAN);
    }

    public static void flags(final MutableDirectBuffer buffer, final int offset, final byte flags)
    {
        buffer.putByte(offset + FLAGS_OFFSET, flags);
    }

    public static byte flags(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + FLAGS_OFFSET);
    }

    public static boolean isLeaving(final DirectBuffer buffer, final int offset)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & LEAVING) != 0;
    }

    public static boolean isNew(final DirectBuffer buffer, final int offset)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & NEW) != 0;
    }

    /** Length of the codes that follow the tag, and their number. It may be more than there is. */
    public static int macsLength(final DirectBuffer buffer, final int offset, final int length)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & HAS_MACS) == 0 ? 0 :
            (buffer.getByte(offset + length - 1) & 0xFF) * Long.BYTES + Byte.BYTES;
    }

    /**
     * Writes the fields that belong to the protection.
     *
     * @param length up to the end of the tag: the tag covers the size as it is without codes.
     */
    public static void putProtection(
        final MutableDirectBuffer buffer, final int offset, final byte algorithm, final int length, final int keyId)
    {
        buffer.putByte(offset + ALGORITHM_OFFSET, algorithm);
        buffer.putInt(offset + SIZE_OFFSET, length - LABEL_LENGTH, BIG_ENDIAN);
        buffer.putInt(offset + KEY_ID_OFFSET, keyId, BIG_ENDIAN);
    }

    public static byte type(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + TYPE_OFFSET);
    }

    public static byte algorithm(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + ALGORITHM_OFFSET);
    }

    /** Whether the body of a type is made of runs. */
    public static boolean hasBatches(final byte type)
    {
        return type == PUSH_MESSAGE || type == PULL_RESPONSE;
    }

    /** Number of bytes after the label. */
    public static int size(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + SIZE_OFFSET, BIG_ENDIAN);
    }

    public static void size(final MutableDirectBuffer buffer, final int offset, final int size)
    {
        buffer.putInt(offset + SIZE_OFFSET, size, BIG_ENDIAN);
    }

    public static byte version(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + VERSION_OFFSET);
    }

    /** Length of the padding at the end of the clear body. */
    public static int padding(final DirectBuffer buffer, final int offset)
    {
        return buffer.getShort(offset + PADDING_OFFSET, BIG_ENDIAN) & 0xFFFF;
    }

    public static void padding(final MutableDirectBuffer buffer, final int offset, final int length)
    {
        buffer.putShort(offset + PADDING_OFFSET, (short)length, BIG_ENDIAN);
    }

    public static int keyId(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + KEY_ID_OFFSET, BIG_ENDIAN);
    }

    public static long sender(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + SENDER_OFFSET, BIG_ENDIAN);
    }

    public static long packetNumber(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + PACKET_NUMBER_OFFSET, BIG_ENDIAN);
    }

    public static long sentAtUs(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + SENT_AT_OFFSET, BIG_ENDIAN);
    }
}
