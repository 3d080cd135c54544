package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for the big-endian route that begins the body of a PushMessage with the flag
 * {@link PacketFlyweight#ROUTED}. The route assigns the receiver an <em>arc</em>: the members of its zone whose
 * {@linkplain #position positions} are in an inclusive range.
 * <pre>
 * offset  length  field
 *      0       4  first position, unsigned
 *      4       4  last position, unsigned
 *      8       2  fanout: the number of parts into which the receiver cuts the arc, or 0 if it does not relay
 *     10       2  burst number: packets with the same number take the same relays
 * </pre>
 */
public final class RouteFlyweight
{
    public static final int FIRST_OFFSET = 0;
    public static final int LAST_OFFSET = FIRST_OFFSET + Integer.BYTES;
    public static final int FANOUT_OFFSET = LAST_OFFSET + Integer.BYTES;
    public static final int BURST_OFFSET = FANOUT_OFFSET + Short.BYTES;
    public static final int LENGTH = BURST_OFFSET + Short.BYTES;

    public static final long MAX_POSITION = 0xFFFF_FFFFL;

    private RouteFlyweight()
    {
    }

    /** Returns the position of a node, from 0 to {@link #MAX_POSITION}. */
    public static long position(final long nodeId)
    {
        return (nodeId ^ nodeId >>> Integer.SIZE) & MAX_POSITION;
    }

    public static void put(
        final MutableDirectBuffer buffer,
        final int offset,
        final long first,
        final long last,
        final int fanout,
        final int burst)
    {
        buffer.putInt(offset + FIRST_OFFSET, (int)first, BIG_ENDIAN);
        buffer.putInt(offset + LAST_OFFSET, (int)last, BIG_ENDIAN);
        buffer.putShort(offset + FANOUT_OFFSET, (short)fanout, BIG_ENDIAN);
        buffer.putShort(offset + BURST_OFFSET, (short)burst, BIG_ENDIAN);
    }

    public static long first(final DirectBuffer buffer, final int offset)
    {
        return Integer.toUnsignedLong(buffer.getInt(offset + FIRST_OFFSET, BIG_ENDIAN));
    }

    public static long last(final DirectBuffer buffer, final int offset)
    {
        return Integer.toUnsignedLong(buffer.getInt(offset + LAST_OFFSET, BIG_ENDIAN));
    }

    public static int fanout(final DirectBuffer buffer, final int offset)
    {
        return Short.toUnsignedInt(buffer.getShort(offset + FANOUT_OFFSET, BIG_ENDIAN));
    }

    public static int burst(final DirectBuffer buffer, final int offset)
    {
        return Short.toUnsignedInt(buffer.getShort(offset + BURST_OFFSET, BIG_ENDIAN));
    }
}
