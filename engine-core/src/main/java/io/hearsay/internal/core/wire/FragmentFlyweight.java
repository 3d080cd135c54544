package io.hearsay.internal.core.wire;

import static java.nio.ByteOrder.BIG_ENDIAN;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Accessors for a message fragment, which is the payload of a batch entry marked with
 * {@link BatchFlyweight#markFragment}. The fragments of a message have ascending sequences, and only unfragmented
 * messages may be interleaved with them. Fields are big-endian.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |     distance: this sequence - sequence of the first fragment  |
 *  +---------------------------------------------------------------+
 *  |                     offset in the message                     |
 *  +---------------------------------------------------------------+
 *  |                     length of the message                     |
 *  +---------------------------------------------------------------+
 *  |                             bytes                            ...
 * </pre>
 */
public final class FragmentFlyweight
{
    public static final int DISTANCE_OFFSET = 0;
    public static final int OFFSET_OFFSET = DISTANCE_OFFSET + Integer.BYTES;
    public static final int MESSAGE_LENGTH_OFFSET = OFFSET_OFFSET + Integer.BYTES;
    public static final int HEADER_LENGTH = MESSAGE_LENGTH_OFFSET + Integer.BYTES;

    /** Maximum length of a reassembled message. */
    public static final int MAX_MESSAGE_LENGTH = 16 * 1024 * 1024;

    /**
     * Payload length of every fragment except the last. The value is chosen so that two fragments fit into one datagram
     * on Ethernet and most tunnels.
     */
    public static final int BYTES_LENGTH = 640;

    private FragmentFlyweight()
    {
    }

    public static void putHeader(
        final MutableDirectBuffer buffer,
        final int fragment,
        final int distance,
        final int offsetInMessage,
        final int messageLength)
    {
        buffer.putInt(fragment + DISTANCE_OFFSET, distance, BIG_ENDIAN);
        buffer.putInt(fragment + OFFSET_OFFSET, offsetInMessage, BIG_ENDIAN);
        buffer.putInt(fragment + MESSAGE_LENGTH_OFFSET, messageLength, BIG_ENDIAN);
    }

    public static int distance(final DirectBuffer buffer, final int fragment)
    {
        return buffer.getInt(fragment + DISTANCE_OFFSET, BIG_ENDIAN);
    }

    public static int offsetInMessage(final DirectBuffer buffer, final int fragment)
    {
        return buffer.getInt(fragment + OFFSET_OFFSET, BIG_ENDIAN);
    }

    public static int messageLength(final DirectBuffer buffer, final int fragment)
    {
        return buffer.getInt(fragment + MESSAGE_LENGTH_OFFSET, BIG_ENDIAN);
    }

    /** Returns true if a fragment ends its message. The length includes the fragment's header. */
    public static boolean isLast(final DirectBuffer buffer, final int fragment, final int length)
    {
        return offsetInMessage(buffer, fragment) + length - HEADER_LENGTH == messageLength(buffer, fragment);
    }

    /**
     * Returns true if a message fragment is well formed. Its payload must be nonempty and lie within the bounds of the
     * whole message. Its header must also point back to a possible sequence number for the message's first fragment.
     */
    public static boolean isValid(final DirectBuffer buffer, final int fragment, final int length, final long sequence)
    {
        if (length <= HEADER_LENGTH)
        {
            return false;
        }

        final int distance = distance(buffer, fragment);
        return distance >= 0 && distance < sequence && (distance == 0) == (offsetInMessage(buffer, fragment) == 0) &&
            isWithin(offsetInMessage(buffer, fragment), length - HEADER_LENGTH, messageLength(buffer, fragment));
    }

    /**
     * Returns true if a fragment's byte range lies within its message and is shorter than the message. The message must
     * not exceed {@link #MAX_MESSAGE_LENGTH}.
     */
    public static boolean isWithin(final int offsetInMessage, final int length, final int messageLength)
    {
        return offsetInMessage >= 0 && messageLength <= MAX_MESSAGE_LENGTH && length < messageLength &&
            offsetInMessage <= messageLength - length;
    }
}
