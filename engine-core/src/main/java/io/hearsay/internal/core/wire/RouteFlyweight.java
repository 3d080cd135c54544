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
 *     12      16  the tags of up to 8 members that the relays omit, followed by zeros
 * </pre>
 */
public final class RouteFlyweight
{
    public static final int FIRST_OFFSET = 0;
    public static final int LAST_OFFSET = FIRST_OFFSET + Integer.BYTES;
    public static final int FANOUT_OFFSET = LAST_OFFSET + Integer.BYTES;
    public static final int BURST_OFFSET = FANOUT_OFFSET + Short.BYTES;
    public static final int OMITTED_OFFSET = BURST_OFFSET + Short.BYTES;
    public static final int MAX_OMITTED = 8;
    public static final int LENGTH = OMITTED_OFFSET + MAX_OMITTED * Short.BYTES;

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
        buffer.setMemory(offset + OMITTED_OFFSET, LENGTH - OMITTED_OFFSET, (byte)0);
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

    /** Returns the tag of a position, from 1 to 65,535. Several positions have the same tag. */
    public static int tag(final long position)
    {
        return (int)(position % 0xFFFF) + 1;
    }

    /** Returns the tag of an omitted member, or 0 at the end of the list. */
    public static int omitted(final DirectBuffer buffer, final int offset, final int index)
    {
        return Short.toUnsignedInt(buffer.getShort(offset + OMITTED_OFFSET + index * Short.BYTES, BIG_ENDIAN));
    }

    public static void omitted(final MutableDirectBuffer buffer, final int offset, final int index, final int tag)
    {
        buffer.putShort(offset + OMITTED_OFFSET + index * Short.BYTES, (short)tag, BIG_ENDIAN);
    }

    /** Returns true if the tags of a route include that of a position. */
    public static boolean isOmitted(final int[] tags, final long position)
    {
        for (int i = 0; i < tags.length && tags[i] != 0; i++)
        {
            if (tags[i] == tag(position))
            {
                return true;
            }
        }
        return false;
    }
}
