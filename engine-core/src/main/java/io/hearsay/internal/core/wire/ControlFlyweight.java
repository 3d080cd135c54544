package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for the big-endian body of a KeyExchange or Credentials packet, which is one fragment of a control message.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |           message ID: the start of its SHA-256 (8)            |
 *  +---------------------------------------------------------------+
 *  |                        message length                         |
 *  +-------------------------------+---------------+---------------+
 *  |        fragment index         |     kind      |    data      ...
 *  +-------------------------------+---------------+---------------+
 * </pre>
 */
public final class ControlFlyweight
{
    public static final int HANDSHAKE_REQUEST = 1;
    public static final int HANDSHAKE_RESPONSE = 2;
    public static final int CREDENTIAL_REQUEST = 3;
    public static final int CREDENTIAL = 4;
    public static final int CRL_STATUS = 5;
    public static final int CRLS = 6;
    public static final int CRL_QUERY = 7;

    public static final int ID_OFFSET = 0;
    public static final int MESSAGE_LENGTH_OFFSET = ID_OFFSET + Long.BYTES;
    public static final int INDEX_OFFSET = MESSAGE_LENGTH_OFFSET + Integer.BYTES;
    public static final int KIND_OFFSET = INDEX_OFFSET + Short.BYTES;
    public static final int HEADER_LENGTH = KIND_OFFSET + Byte.BYTES;

    /** The data length of every fragment except the last. */
    public static final int DATA_LENGTH = 1_024;

    /** The maximum length of a message of any kind except {@link #CRLS}. */
    public static final int MAX_MESSAGE_LENGTH = 16 * 1024;
    public static final int MAX_CRLS_LENGTH = 256 * 1024;

    private ControlFlyweight()
    {
    }

    /** Returns the type of the packets that carry a kind of message. */
    public static byte packetType(final int kind)
    {
        return kind <= HANDSHAKE_RESPONSE ? PacketFlyweight.KEY_EXCHANGE : PacketFlyweight.CREDENTIALS;
    }

    /** Returns the number of fragments of a message. An empty message has one fragment. */
    public static int fragmentCount(final int messageLength)
    {
        return Math.max(1, (messageLength + DATA_LENGTH - 1) / DATA_LENGTH);
    }

    /** Writes one fragment of a message, and returns the length of the packet body. */
    public static int put(
        final MutableDirectBuffer buffer, final int offset, final int kind, final long id, final byte[] message,
        final int index)
    {
        final int dataLength = dataLength(message.length, index);
        buffer.putLong(offset + ID_OFFSET, id, BIG_ENDIAN);
        buffer.putInt(offset + MESSAGE_LENGTH_OFFSET, message.length, BIG_ENDIAN);
        buffer.putShort(offset + INDEX_OFFSET, (short)index, BIG_ENDIAN);
        buffer.putByte(offset + KIND_OFFSET, (byte)kind);
        buffer.putBytes(offset + HEADER_LENGTH, message, index * DATA_LENGTH, dataLength);

        return HEADER_LENGTH + dataLength;
    }

    static boolean isValid(final byte type, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH)
        {
            return false;
        }

        final int kind = kind(buffer, offset);
        final int messageLength = messageLength(buffer, offset);
        final int index = index(buffer, offset);

        return kind >= HANDSHAKE_REQUEST && kind <= CRL_QUERY && packetType(kind) == type &&
            messageLength >= 0 && messageLength <= (kind == CRLS ? MAX_CRLS_LENGTH : MAX_MESSAGE_LENGTH) &&
            index < fragmentCount(messageLength) && length == HEADER_LENGTH + dataLength(messageLength, index);
    }

    public static int dataLength(final int messageLength, final int index)
    {
        return Math.min(DATA_LENGTH, messageLength - index * DATA_LENGTH);
    }

    public static long id(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + ID_OFFSET, BIG_ENDIAN);
    }

    public static int messageLength(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + MESSAGE_LENGTH_OFFSET, BIG_ENDIAN);
    }

    public static int index(final DirectBuffer buffer, final int offset)
    {
        return Short.toUnsignedInt(buffer.getShort(offset + INDEX_OFFSET, BIG_ENDIAN));
    }

    public static int kind(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + KIND_OFFSET);
    }
}
