package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Accessors for the big-endian label (the first six bytes) and header of a datagram.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------+---------------+-------------------------------+
 *  |     type      |   algorithm   |       size (bytes after       |
 *  +---------------+---------------+---------------+---------------+
 *  |          the label)           |   version     |     flags     |
 *  +-------------------------------+---------------+---------------+
 *  |            padding            |             key ID            |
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
 * </pre>
 * The accessors do not validate their input. Check received datagrams with {@link PacketValidator} first.
 */
public final class PacketFlyweight
{
    public static final byte VERSION = 1;

    public static final byte PUSH_MESSAGE = 1;
    public static final byte PUSH_ACK = 2;
    public static final byte PULL_SYNC = 3;
    public static final byte PULL_REQUEST = 4;
    public static final byte PULL_RESPONSE = 5;

    /** The packet type of handshakes, which is used only with certificates. */
    public static final byte KEY_EXCHANGE = 6;

    /** The packet type that carries credentials and CRLs between nodes that have completed a handshake. */
    public static final byte CREDENTIALS = 7;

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

    /** The packet flag that indicates that the sender is leaving the cluster and will publish no more messages. */
    public static final byte LEAVING = 1;

    /** The flag that indicates that the sender has not finished its initial synchronization of the replicated table. */
    public static final byte NEW = 2;

    /**
     * The flag that requests a PushAck without delay. It may be set on any packet type except PushAck and KeyExchange.
     */
    public static final byte ACK_NOW = 4;

    /** The flag that marks a PushAck whose sender has resumed from a journal and has not caught up yet. */
    public static final byte RESUMED = ACK_NOW;

    /** The flag that marks a PushAck whose sender is short of CPU time. It serves only for diagnosis. */
    public static final byte OVERLOADED = 8;

    /** The flag that marks a PushMessage whose body begins with a {@linkplain RouteFlyweight route}. */
    public static final byte ROUTED = 0x20;

    public static final int MAX_PACKET_LENGTH = 8_192;

    /**
     * Datagram length that every network path must support: a 1,200-byte IP packet minus the IPv6 and UDP headers. QUIC
     * has a similar minimum (RFC 9000, section 14).
     */
    public static final int BASE_PACKET_LENGTH = 1_152;

    /** Maximum number of bytes that any cipher adds for its tag and block padding. */
    public static final int MAX_OVERHEAD_LENGTH = 32;

    private PacketFlyweight()
    {
    }

    /** Writes a packet header without flags or padding. Encryption later fills in the algorithm, size and key ID. */
    public static void putHeader(
        final MutableDirectBuffer buffer,
        final int offset,
        final byte type,
        final long sender,
        final long packetNumber,
        final long sentAtUs)
    {
        Unchecked.putByte(buffer, offset + TYPE_OFFSET, type);
        Unchecked.putByte(buffer, offset + VERSION_OFFSET, VERSION);
        Unchecked.putByte(buffer, offset + FLAGS_OFFSET, (byte)0);
        Unchecked.putShort(buffer, offset + PADDING_OFFSET, (short)0);
        Unchecked.putLongBigEndian(buffer, offset + SENDER_OFFSET, sender);
        Unchecked.putLongBigEndian(buffer, offset + PACKET_NUMBER_OFFSET, packetNumber);
        Unchecked.putLongBigEndian(buffer, offset + SENT_AT_OFFSET, sentAtUs);
    }

    public static void flags(final MutableDirectBuffer buffer, final int offset, final byte flags)
    {
        Unchecked.putByte(buffer, offset + FLAGS_OFFSET, flags);
    }

    public static byte flags(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + FLAGS_OFFSET);
    }

    public static boolean isLeaving(final DirectBuffer buffer, final int offset)
    {
        return (Unchecked.getByte(buffer, offset + FLAGS_OFFSET) & LEAVING) != 0;
    }

    public static boolean isNew(final DirectBuffer buffer, final int offset)
    {
        return (Unchecked.getByte(buffer, offset + FLAGS_OFFSET) & NEW) != 0;
    }

    /**
     * Writes the algorithm, size and key ID fields of a packet that is being encrypted.
     *
     * @param length the packet length up to the end of the authentication tag.
     */
    public static void putProtection(
        final MutableDirectBuffer buffer, final int offset, final byte algorithm, final int length, final int keyId)
    {
        Unchecked.putByte(buffer, offset + ALGORITHM_OFFSET, algorithm);
        Unchecked.putIntBigEndian(buffer, offset + SIZE_OFFSET, length - LABEL_LENGTH);
        Unchecked.putIntBigEndian(buffer, offset + KEY_ID_OFFSET, keyId);
    }

    public static byte type(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + TYPE_OFFSET);
    }

    public static byte algorithm(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + ALGORITHM_OFFSET);
    }

    /** Returns true if packets of this type carry message batches. */
    public static boolean hasBatches(final byte type)
    {
        return type == PUSH_MESSAGE || type == PULL_RESPONSE;
    }

    /** Returns the offset of the first batch in a packet that carries batches. */
    public static int firstBatch(final DirectBuffer buffer, final int offset)
    {
        return offset + BODY_OFFSET + ((flags(buffer, offset) & ROUTED) == 0 ? 0 : RouteFlyweight.LENGTH);
    }

    /** Returns the value of the packet's size field, which is the datagram length excluding the first six bytes. */
    public static int size(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + SIZE_OFFSET);
    }

    public static byte version(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + VERSION_OFFSET);
    }

    /** Returns the length of the padding at the end of the plaintext body. */
    public static int padding(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getShortBigEndian(buffer, offset + PADDING_OFFSET) & 0xFFFF;
    }

    public static void padding(final MutableDirectBuffer buffer, final int offset, final int length)
    {
        Unchecked.putShortBigEndian(buffer, offset + PADDING_OFFSET, (short)length);
    }

    public static int keyId(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + KEY_ID_OFFSET);
    }

    public static long sender(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + SENDER_OFFSET);
    }

    public static long packetNumber(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + PACKET_NUMBER_OFFSET);
    }

    public static long sentAtUs(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + SENT_AT_OFFSET);
    }
}
