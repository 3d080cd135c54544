package io.hearsay.internal.core.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Reads and writes an ACK record, which acknowledges one packet. The body of a PushAck packet consists of the
 * destination node ID followed by ACK records. The "new count" field is the number of messages in the acknowledged
 * packet that were new to the receiver. All fields are big-endian.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                       packet number (8)                       |
 *  +-------------------------------+-------------------------------+
 *  |           new count           |
 *  +-------------------------------+
 * </pre>
 */
public final class AckFlyweight
{
    /** Length of the destination node ID that precedes the ACK records. */
    public static final int TO_LENGTH = Long.BYTES;

    /** Length of one ACK record. */
    public static final int LENGTH = Long.BYTES + Short.BYTES;

    /**
     * Special value of {@link #newCount}: the receiver rejected at least one message, so the sender should slow down.
     */
    public static final int BACK_PRESSURE = 0xFFFF;

    /** The sentinel value in an ACK's {@link #newCount} field that identifies the acknowledged packet as a probe. */
    public static final int PROBE = 0xFFFE;

    private static final int NEW_COUNT_OFFSET = Long.BYTES;

    private AckFlyweight()
    {
    }

    public static void put(
        final MutableDirectBuffer buffer, final int offset, final long packetNumber, final int newCount)
    {
        buffer.putLong(offset, packetNumber, BIG_ENDIAN);
        buffer.putShort(offset + NEW_COUNT_OFFSET, (short)newCount, BIG_ENDIAN);
    }

    /** Returns the packet number that an ACK record acknowledges. */
    public static long packetNumber(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset, BIG_ENDIAN);
    }

    /**
     * Returns how many messages in the acknowledged packet were new to the receiver, or one of the special values
     * {@link #BACK_PRESSURE} and {@link #PROBE}.
     */
    public static int newCount(final DirectBuffer buffer, final int offset)
    {
        return buffer.getShort(offset + NEW_COUNT_OFFSET, BIG_ENDIAN) & 0xFFFF;
    }
}
