package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for a member record, which is the payload of a message on {@link BatchFlyweight#MEMBER_TOPIC}. Only the
 * member chooses the version and the description. The absence and the flags are the sender's observations. Fields are
 * big-endian.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                          node ID (8)                          |
 *  +---------------------------------------------------------------+
 *  |      version (8): a timestamp in microseconds since 1970      |
 *  +---------------------------------------------------------------+
 *  |  absence: milliseconds since the member was known to be live  |
 *  +---------------+-----------------------------------------------+
 *  |     flags     |                  description                 ...
 *  +---------------+
 * </pre>
 */
public final class MemberRecordFlyweight
{
    public static final int NODE_ID_OFFSET = 0;
    public static final int VERSION_OFFSET = NODE_ID_OFFSET + Long.BYTES;
    public static final int ABSENCE_OFFSET = VERSION_OFFSET + Long.BYTES;
    public static final int FLAGS_OFFSET = ABSENCE_OFFSET + Integer.BYTES;
    public static final int HEADER_LENGTH = FLAGS_OFFSET + Byte.BYTES;
    public static final int MAX_DESCRIPTION_LENGTH = 5_632;

    /** Flag: the member has left gracefully. */
    public static final int LEFT = 1;

    /** Flag: the record is part of the response to a request for former members. */
    public static final int HISTORY = 2;

    /** Flag: the member has failed, but the sender still counts it toward the size of the cluster. */
    public static final int MISSING = 4;

    private static final long MS_NS = 1_000_000L;
    private static final long MAX_ABSENCE_MS = 0xFFFF_FFFFL;

    private MemberRecordFlyweight()
    {
    }

    /** Writes a record at the start of the buffer and returns its length. */
    public static int put(
        final MutableDirectBuffer buffer,
        final long nodeId,
        final long version,
        final long absenceNs,
        final int flags,
        final byte[] description)
    {
        buffer.putLong(NODE_ID_OFFSET, nodeId, BIG_ENDIAN);
        buffer.putLong(VERSION_OFFSET, version, BIG_ENDIAN);
        buffer.putInt(ABSENCE_OFFSET, (int)Math.min(MAX_ABSENCE_MS, absenceNs / MS_NS), BIG_ENDIAN);
        buffer.putByte(FLAGS_OFFSET, (byte)flags);
        buffer.putBytes(HEADER_LENGTH, description);
        return HEADER_LENGTH + description.length;
    }

    /** Returns true if the length, node ID, version and flags are within their ranges. */
    public static boolean isValid(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= HEADER_LENGTH && length <= HEADER_LENGTH + MAX_DESCRIPTION_LENGTH &&
            nodeId(buffer, offset) != 0 && version(buffer, offset) > 0 &&
            PacketValidator.areFlagsKnown(buffer.getByte(offset + FLAGS_OFFSET));
    }

    public static long nodeId(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + NODE_ID_OFFSET, BIG_ENDIAN);
    }

    public static long version(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + VERSION_OFFSET, BIG_ENDIAN);
    }

    public static long absenceNs(final DirectBuffer buffer, final int offset)
    {
        return Integer.toUnsignedLong(buffer.getInt(offset + ABSENCE_OFFSET, BIG_ENDIAN)) * MS_NS;
    }

    public static boolean hasFlag(final DirectBuffer buffer, final int offset, final int flag)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & flag) != 0;
    }

    /** Returns a copy of the description in a valid record. */
    public static byte[] description(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] description = new byte[length - HEADER_LENGTH];
        buffer.getBytes(offset + HEADER_LENGTH, description);
        return description;
    }
}
