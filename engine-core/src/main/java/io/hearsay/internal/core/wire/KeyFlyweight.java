package io.hearsay.internal.core.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Accessors for the big-endian body of a KeyExchange packet. The length is fixed, so that a response is never longer
 * than its request and cannot be used for traffic amplification.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                ID of the sender's newest key                  |
 *  +---------------------------------------------------------------+
 *  |    ID of the receiver's newest key that the sender has, or 0  |
 *  +---------------+-----------------------------------------------+
 *  |     kind      |             handshake message (112)          ...
 *  +---------------+-----------------------------------------------+
 * </pre>
 */
public final class KeyFlyweight
{
    /**
     * The type of key exchange message that advertises the ID of the sender's newest key. The receiver replies with
     * {@link #ASK} to request the key, or with {@link #HAVE} if it already has the key.
     */
    public static final int OFFER = 1;

    /**
     * The message kind that starts a handshake by requesting the receiver's keys. The receiver responds with
     * {@link #GIVE}.
     */
    public static final int ASK = 2;

    /**
     * The type code of the second handshake message, which carries the responder's keys. The initiator replies with
     * {@link #RETURN}.
     */
    public static final int GIVE = 3;

    /**
     * The type code of the last handshake message, which carries the initiator's keys. The responder replies with a
     * {@link #HAVE} message.
     */
    public static final int RETURN = 4;

    /**
     * The kind of key exchange message that reports which keys the sender has. The receiver responds only if it is
     * missing the sender's newest key.
     */
    public static final int HAVE = 5;

    /** Length of the longest handshake message. Shorter messages are padded with zeros. */
    public static final int MESSAGE_LENGTH = 112;

    private static final int KNOWN_KEY_OFFSET = Integer.BYTES;
    public static final int KIND_OFFSET = KNOWN_KEY_OFFSET + Integer.BYTES;
    public static final int MESSAGE_OFFSET = KIND_OFFSET + Byte.BYTES;
    public static final int LENGTH = MESSAGE_OFFSET + MESSAGE_LENGTH;

    private KeyFlyweight()
    {
    }

    /**
     * Writes the body of a KeyExchange packet. The handshake message is padded with zeros to {@link #MESSAGE_LENGTH}
     * bytes, and a null message is written as all zeros.
     */
    public static void put(
        final MutableDirectBuffer buffer,
        final int offset,
        final int newestKey,
        final int knownKey,
        final int kind,
        final byte[] message)
    {
        buffer.putInt(offset, newestKey, BIG_ENDIAN);
        buffer.putInt(offset + KNOWN_KEY_OFFSET, knownKey, BIG_ENDIAN);
        buffer.putByte(offset + KIND_OFFSET, (byte)kind);
        buffer.setMemory(offset + MESSAGE_OFFSET, MESSAGE_LENGTH, (byte)0);
        if (message != null)
        {
            buffer.putBytes(offset + MESSAGE_OFFSET, message);
        }
    }

    /** Returns true if a KeyExchange packet of the given kind carries a handshake message. */
    public static boolean isHandshake(final int kind)
    {
        return kind >= ASK && kind <= RETURN;
    }

    public static int newestKey(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, BIG_ENDIAN);
    }

    public static int knownKey(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + KNOWN_KEY_OFFSET, BIG_ENDIAN);
    }

    public static int kind(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + KIND_OFFSET);
    }
}
