package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Reads and writes a stream status, the record in which a PullSync advertises one stream. The body of a PullSync is a
 * digest count (1 byte), that many table digests ({@link RangeFlyweight}), and any number of stream statuses.
 * <pre>
 *  offset  length  field
 *       0       8  origin
 *       8       8  first: the lowest retained sequence number that the receiver may need, or highest + 1
 *      16       8  highest: the highest sequence number known to exist
 *      24       8  start: the position that the publisher assigns, another sender's position, or -1
 *      32       4  age of the stream in milliseconds, unsigned
 *      36       4  age of the highest message in milliseconds, unsigned
 * </pre>
 */
public final class StatusFlyweight
{
    public static final int DIGEST_COUNT_LENGTH = Byte.BYTES;
    public static final int ORIGIN_OFFSET = 0;
    public static final int FIRST_OFFSET = ORIGIN_OFFSET + Long.BYTES;
    public static final int HIGHEST_OFFSET = FIRST_OFFSET + Long.BYTES;
    public static final int START_OFFSET = HIGHEST_OFFSET + Long.BYTES;
    public static final int STREAM_AGE_OFFSET = START_OFFSET + Long.BYTES;
    public static final int MESSAGE_AGE_OFFSET = STREAM_AGE_OFFSET + Integer.BYTES;
    public static final int LENGTH = MESSAGE_AGE_OFFSET + Integer.BYTES;

    /** The start field of a status that contains no position. */
    public static final long NO_START = -1;

    /** The largest age. As a stream age, it also means that the age is unknown. */
    public static final long MAX_AGE_NS = 0xFFFF_FFFFL * 1_000_000L;

    private static final long MS_NS = 1_000_000L;

    private StatusFlyweight()
    {
    }

    public static void put(
        final MutableDirectBuffer buffer,
        final int offset,
        final long origin,
        final long first,
        final long highest,
        final long start)
    {
        buffer.putLong(offset + ORIGIN_OFFSET, origin, BIG_ENDIAN);
        buffer.putLong(offset + FIRST_OFFSET, first, BIG_ENDIAN);
        buffer.putLong(offset + HIGHEST_OFFSET, highest, BIG_ENDIAN);
        buffer.putLong(offset + START_OFFSET, start, BIG_ENDIAN);
    }

    /** Writes both ages, rounded down to milliseconds. An age that does not fit is written as the largest value. */
    public static void putAges(
        final MutableDirectBuffer buffer, final int offset, final long streamAgeNs, final long messageAgeNs)
    {
        buffer.putInt(offset + STREAM_AGE_OFFSET, (int)(Math.min(MAX_AGE_NS, streamAgeNs) / MS_NS), BIG_ENDIAN);
        buffer.putInt(offset + MESSAGE_AGE_OFFSET, (int)(Math.min(MAX_AGE_NS, messageAgeNs) / MS_NS), BIG_ENDIAN);
    }

    /** Returns the offset of the first stream status in the body of a PullSync. */
    public static int firstStatus(final DirectBuffer buffer, final int body)
    {
        return body + DIGEST_COUNT_LENGTH + (buffer.getByte(body) & 0xFF) * RangeFlyweight.LENGTH;
    }

    public static long origin(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + ORIGIN_OFFSET, BIG_ENDIAN);
    }

    public static long first(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + FIRST_OFFSET, BIG_ENDIAN);
    }

    public static long highest(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + HIGHEST_OFFSET, BIG_ENDIAN);
    }

    public static long start(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + START_OFFSET, BIG_ENDIAN);
    }

    public static long streamAgeNs(final DirectBuffer buffer, final int offset)
    {
        return Integer.toUnsignedLong(buffer.getInt(offset + STREAM_AGE_OFFSET, BIG_ENDIAN)) * MS_NS;
    }

    public static long messageAgeNs(final DirectBuffer buffer, final int offset)
    {
        return Integer.toUnsignedLong(buffer.getInt(offset + MESSAGE_AGE_OFFSET, BIG_ENDIAN)) * MS_NS;
    }
}
