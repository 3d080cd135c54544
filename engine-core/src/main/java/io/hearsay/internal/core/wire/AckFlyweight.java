package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Reads and writes the body of a PushAck packet. The ACK of a probe ends after the packet number.
 * <pre>
 *  offset  length  field
 *       0       8  to: the node whose packets and streams are acknowledged
 *       8       8  packet number: the largest received, or that of the probe
 *      16       4  received: total body length of the packets with messages, modulo 2^32
 *      20       4  ACK delay in microseconds
 *      24       4  receive window in bytes
 *      28       4  push window in bytes
 *      32      16  broadcast stream: contiguous (8), highest sequence not received (8)
 *      48      16  point-to-point stream: the same two fields
 *      64       8  optional: the number of broadcasts above contiguous that have been received
 *      72       8  optional: the highest broadcast with a table entry that was not stored
 *      80       8  optional: the highest such broadcast for a reason other than space; by default the previous field
 * </pre>
 */
public final class AckFlyweight
{
    public static final int TO_OFFSET = 0;
    public static final int PACKET_NUMBER_OFFSET = TO_OFFSET + Long.BYTES;
    public static final int PROBE_LENGTH = PACKET_NUMBER_OFFSET + Long.BYTES;
    public static final int RECEIVED_OFFSET = PROBE_LENGTH;
    public static final int DELAY_OFFSET = RECEIVED_OFFSET + Integer.BYTES;
    public static final int RECEIVE_WINDOW_OFFSET = DELAY_OFFSET + Integer.BYTES;
    public static final int PUSH_WINDOW_OFFSET = RECEIVE_WINDOW_OFFSET + Integer.BYTES;
    public static final int BROADCAST_OFFSET = PUSH_WINDOW_OFFSET + Integer.BYTES;
    public static final int POINT_TO_POINT_OFFSET = BROADCAST_OFFSET + 2 * Long.BYTES;
    public static final int LENGTH = POINT_TO_POINT_OFFSET + 2 * Long.BYTES;
    public static final int OUT_OF_ORDER_OFFSET = LENGTH;
    public static final int EXTENDED_LENGTH = OUT_OF_ORDER_OFFSET + Long.BYTES;
    public static final int REFUSED_OFFSET = EXTENDED_LENGTH;
    public static final int INVALID_OFFSET = REFUSED_OFFSET + Long.BYTES;
    public static final int MAX_LENGTH = INVALID_OFFSET + Long.BYTES;

    /** The packet number or contiguous sequence number of a node that has nothing to acknowledge yet. */
    public static final long NONE = -1;

    private AckFlyweight()
    {
    }

    public static void putHeader(
        final MutableDirectBuffer buffer, final int offset, final long to, final long packetNumber)
    {
        Unchecked.putLongBigEndian(buffer, offset + TO_OFFSET, to);
        Unchecked.putLongBigEndian(buffer, offset + PACKET_NUMBER_OFFSET, packetNumber);
    }

    public static void putPath(
        final MutableDirectBuffer buffer,
        final int offset,
        final int received,
        final int delayUs,
        final int receiveWindow,
        final int pushWindow)
    {
        Unchecked.putIntBigEndian(buffer, offset + RECEIVED_OFFSET, received);
        Unchecked.putIntBigEndian(buffer, offset + DELAY_OFFSET, delayUs);
        Unchecked.putIntBigEndian(buffer, offset + RECEIVE_WINDOW_OFFSET, receiveWindow);
        Unchecked.putIntBigEndian(buffer, offset + PUSH_WINDOW_OFFSET, pushWindow);
    }

    /** Writes a cumulative ACK. The offset includes {@link #BROADCAST_OFFSET} or {@link #POINT_TO_POINT_OFFSET}. */
    public static void putStream(
        final MutableDirectBuffer buffer, final int streamOffset, final long contiguous, final long highestSkipped)
    {
        Unchecked.putLongBigEndian(buffer, streamOffset, contiguous);
        Unchecked.putLongBigEndian(buffer, streamOffset + Long.BYTES, highestSkipped);
    }

    public static long to(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + TO_OFFSET);
    }

    public static long packetNumber(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getLongBigEndian(buffer, offset + PACKET_NUMBER_OFFSET);
    }

    public static int received(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + RECEIVED_OFFSET);
    }

    public static int delayUs(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + DELAY_OFFSET);
    }

    public static int receiveWindow(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + RECEIVE_WINDOW_OFFSET);
    }

    public static int pushWindow(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getIntBigEndian(buffer, offset + PUSH_WINDOW_OFFSET);
    }

    public static long contiguous(final DirectBuffer buffer, final int streamOffset)
    {
        return Unchecked.getLongBigEndian(buffer, streamOffset);
    }

    public static long highestSkipped(final DirectBuffer buffer, final int streamOffset)
    {
        return Unchecked.getLongBigEndian(buffer, streamOffset + Long.BYTES);
    }

    /** Appends the optional fields up to the last that differs from its default. Returns the length of the body. */
    public static int putOptional(
        final MutableDirectBuffer buffer,
        final int offset,
        final long outOfOrder,
        final long refused,
        final long invalid)
    {
        Unchecked.putLongBigEndian(buffer, offset + OUT_OF_ORDER_OFFSET, outOfOrder);
        Unchecked.putLongBigEndian(buffer, offset + REFUSED_OFFSET, refused);
        Unchecked.putLongBigEndian(buffer, offset + INVALID_OFFSET, invalid);
        if (refused != 0)
        {
            return invalid == refused ? INVALID_OFFSET : MAX_LENGTH;
        }
        return outOfOrder != 0 ? EXTENDED_LENGTH : LENGTH;
    }

    public static long outOfOrder(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= EXTENDED_LENGTH ? Unchecked.getLongBigEndian(buffer, offset + OUT_OF_ORDER_OFFSET) : 0;
    }

    public static long refused(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= INVALID_OFFSET ? Unchecked.getLongBigEndian(buffer, offset + REFUSED_OFFSET) : 0;
    }

    public static long invalid(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= MAX_LENGTH ?
            Unchecked.getLongBigEndian(buffer, offset + INVALID_OFFSET) : refused(buffer, offset, length);
    }
}
