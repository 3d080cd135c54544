package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for a big-endian, point-to-point message on {@link BatchFlyweight#TABLE_SYNC_TOPIC}. The messages of a
 * session can be processed in any order.
 * <pre>
 *  +----------+-------------+------
 *  | type (1) | session (4) | body
 *  +----------+-------------+------
 *
 *  REQUEST, SUMMARY  summary length (4), offset of this part (4), part
 *  ENTRY             table entry
 *  KEY               digest (8), name length (1), key length (2), table name, key
 *  END               number of ENTRY and KEY messages (4), and the byte 1 if the responder is missing entries
 *  REFUSED           empty
 *  COMPARE           bucket bits (1)
 * </pre>
 */
public final class TableSyncFlyweight
{
    /** A part of the requester's summary. */
    public static final byte REQUEST = 1;
    public static final byte SUMMARY = 2;
    public static final byte ENTRY = 3;
    public static final byte KEY = 4;
    public static final byte END = 5;
    public static final byte REFUSED = 6;

    /** Requests only the responder's summary. */
    public static final byte COMPARE = 7;

    public static final int TYPE_OFFSET = 0;
    public static final int SESSION_OFFSET = TYPE_OFFSET + Byte.BYTES;
    public static final int BODY_OFFSET = SESSION_OFFSET + Integer.BYTES;
    public static final int PART_OFFSET = BODY_OFFSET + 2 * Integer.BYTES;
    public static final int KEY_OFFSET = BODY_OFFSET + Long.BYTES;
    public static final int END_LENGTH = BODY_OFFSET + Integer.BYTES;
    public static final int COMPARE_LENGTH = BODY_OFFSET + Byte.BYTES;

    private TableSyncFlyweight()
    {
    }

    /** Returns true if a message has a known type and is long enough for that type's fixed fields. */
    public static boolean isValid(final DirectBuffer buffer, final int offset, final int length)
    {
        return length >= BODY_OFFSET && switch (type(buffer, offset))
        {
            case REQUEST, SUMMARY -> length > PART_OFFSET;
            case KEY -> length > KEY_OFFSET;
            case END -> length >= END_LENGTH;
            case COMPARE -> length >= COMPARE_LENGTH;
            case ENTRY, REFUSED -> true;
            default -> false;
        };
    }

    public static void putHeader(final MutableDirectBuffer buffer, final int offset, final byte type, final int session)
    {
        buffer.putByte(offset + TYPE_OFFSET, type);
        buffer.putInt(offset + SESSION_OFFSET, session, BIG_ENDIAN);
    }

    /** Returns true if an END message states that its sender is missing entries for which it had no space. */
    public static boolean isPartial(final DirectBuffer buffer, final int offset, final int length)
    {
        return length > END_LENGTH && buffer.getByte(offset + END_LENGTH) == 1;
    }

    public static byte type(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + TYPE_OFFSET);
    }

    public static int session(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + SESSION_OFFSET, BIG_ENDIAN);
    }

    public static void putPartHeader(
        final MutableDirectBuffer buffer, final int offset, final int summaryLength, final int partOffset)
    {
        buffer.putInt(offset + BODY_OFFSET, summaryLength, BIG_ENDIAN);
        buffer.putInt(offset + BODY_OFFSET + Integer.BYTES, partOffset, BIG_ENDIAN);
    }

    public static int summaryLength(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + BODY_OFFSET, BIG_ENDIAN);
    }

    public static int partOffset(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + BODY_OFFSET + Integer.BYTES, BIG_ENDIAN);
    }

    public static long digest(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + BODY_OFFSET, BIG_ENDIAN);
    }

    public static void digest(final MutableDirectBuffer buffer, final int offset, final long digest)
    {
        buffer.putLong(offset + BODY_OFFSET, digest, BIG_ENDIAN);
    }

    public static int bits(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + BODY_OFFSET) & 0xFF;
    }

    public static void bits(final MutableDirectBuffer buffer, final int offset, final int bits)
    {
        buffer.putByte(offset + BODY_OFFSET, (byte)bits);
    }

    public static int count(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + BODY_OFFSET, BIG_ENDIAN);
    }

    public static void count(final MutableDirectBuffer buffer, final int offset, final int count)
    {
        buffer.putInt(offset + BODY_OFFSET, count, BIG_ENDIAN);
    }
}
