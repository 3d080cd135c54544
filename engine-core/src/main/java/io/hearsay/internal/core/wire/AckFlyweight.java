package io.hearsay.internal.core.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * An acknowledgement: the record of PushAck, whose body begins with the node id that is acknowledged. Big-endian.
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
    /** Length of the node id before the records. */
    public static final int TO_LENGTH = Long.BYTES;

    /** Length of a record. */
    public static final int LENGTH = Long.BYTES + Short.BYTES;

    /** In place of a count: at least one message was refused for want of room. */
    public static final int BACK_PRESSURE = 0xFFFF;

    /** In place of a count: the packet was a probe. */
    public static final int PROBE = 0xFFFE;

    private static final int NEW_COUNT_OFFSET = Long.BYTES;

    private AckFlyweight()
    {
    }

    /** Write a record. */
    public static void put(
        final MutableDirectBuffer buffer, final int offset, final long packetNumber, final int newCount)
    {
        buffer.putLong(offset, packetNumber, BIG_ENDIAN);
        buffer.putShort(offset + NEW_COUNT_OFFSET, (short)newCount, BIG_ENDIAN);
    }

    /** Number of the packet that is acknowledged. */
    public static long packetNumber(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset, BIG_ENDIAN);
    }

    /** Messages of the packet that the receiver had not known, {@link #BACK_PRESSURE} or {@link #PROBE}. */
    public static int newCount(final DirectBuffer buffer, final int offset)
    {
        return buffer.getShort(offset + NEW_COUNT_OFFSET, BIG_ENDIAN) & 0xFFFF;
    }
}
