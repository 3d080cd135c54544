package io.hearsay.internal.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Defines the segment header layout and the journal's file names. The header uses native byte order, so the magic
 * number does not match on a machine with the opposite order. A position counts the bytes of all segments, including
 * their headers. The offset within a file is therefore the position minus the segment's first position.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                           magic (8)                           |
 *  +---------------------------------------------------------------+
 *  |                        layout version                         |
 *  +---------------------------------------------------------------+
 *  |                         segment length                        |
 *  +---------------------------------------------------------------+
 *  |                      first position (8)                       |
 *  +---------------------------------------------------------------+
 *  |               created, ms since the epoch (8)                 |
 *  +---------------------------------------------------------------+
 *  |                CRC-32C of the preceding fields                |
 *  +---------------------------------------------------------------+
 *  |                      ...  0 to offset 64                      |
 *  +---------------------------------------------------------------+
 * </pre>
 */
final class SegmentDescriptor
{
    /** The ASCII bytes of "HEARSAYJ" as a big-endian long. */
    static final long MAGIC = 0x4845_4152_5341_594AL;

    static final int VERSION = 8;
    static final int MAGIC_OFFSET = 0;
    static final int VERSION_OFFSET = MAGIC_OFFSET + Long.BYTES;
    static final int LENGTH_OFFSET = VERSION_OFFSET + Integer.BYTES;
    static final int FIRST_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    static final int CREATED_OFFSET = FIRST_OFFSET + Long.BYTES;
    static final int CRC_OFFSET = CREATED_OFFSET + Long.BYTES;
    static final int HEADER_LENGTH = 64;

    static final int MIN_LENGTH = 1024 * 1024;
    static final int MAX_LENGTH = 256 * 1024 * 1024;

    /** Upper bound for journal positions, which ensures that adding a length to a position cannot overflow. */
    static final long MAX_POSITION = 1L << 60;

    static final String SEGMENT_SUFFIX = ".journal";
    static final String INDEX_SUFFIX = ".index";
    static final String TEMPORARY_SUFFIX = ".tmp";

    private static final int DIGITS = 16;

    private SegmentDescriptor()
    {
    }

    static void putHeader(
        final MutableDirectBuffer header, final long firstPosition, final int length, final long createdMs)
    {
        header.setMemory(0, HEADER_LENGTH, (byte)0);
        header.putLong(MAGIC_OFFSET, MAGIC);
        header.putInt(VERSION_OFFSET, VERSION);
        header.putInt(LENGTH_OFFSET, length);
        header.putLong(FIRST_OFFSET, firstPosition);
        header.putLong(CREATED_OFFSET, createdMs);
        header.putInt(CRC_OFFSET, crc(header));
    }

    /**
     * Validates a segment header, and checks that its start position matches the position in the file name. Returns a
     * description of the problem, or null if the header is valid.
     */
    static String violation(final DirectBuffer header, final long firstPosition)
    {
        if (header.getLong(MAGIC_OFFSET) != MAGIC)
        {
            return "is not a valid journal segment.";
        }
        if (header.getInt(CRC_OFFSET) != crc(header))
        {
            return "has a CRC mismatch in its segment header.";
        }
        if (!isLength(header.getInt(LENGTH_OFFSET)) || header.getLong(FIRST_OFFSET) != firstPosition)
        {
            return "has an invalid length or first position in its segment header.";
        }

        return null;
    }

    static boolean isLength(final int length)
    {
        return length >= MIN_LENGTH && length <= MAX_LENGTH && Integer.bitCount(length) == 1;
    }

    private static int crc(final DirectBuffer header)
    {
        final byte[] bytes = new byte[CRC_OFFSET];
        header.getBytes(0, bytes);
        final CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.wrap(bytes));
        return (int)crc.getValue();
    }

    static String segmentName(final long firstPosition)
    {
        return hex(firstPosition) + SEGMENT_SUFFIX;
    }

    static String indexName(final long firstPosition)
    {
        return hex(firstPosition) + INDEX_SUFFIX;
    }

    private static String hex(final long position)
    {
        final String digits = Long.toHexString(position);
        return "0".repeat(DIGITS - digits.length()) + digits;
    }

    /**
     * Parses the segment start position that is encoded in a file name. Returns -1 if the name is invalid or does not
     * end with the given suffix.
     */
    static long firstPosition(final String name, final String suffix)
    {
        if (name.length() != DIGITS + suffix.length() || !name.endsWith(suffix))
        {
            return -1;
        }

        long position = 0;
        for (int i = 0; i < DIGITS; i++)
        {
            final int digit = "0123456789abcdef".indexOf(name.charAt(i));
            if (digit < 0)
            {
                return -1;
            }
            position = position << 4 | digit;
        }

        return position < 0 || position > MAX_POSITION || (position & RecordDescriptor.ALIGNMENT - 1) != 0 ?
            -1 : position;
    }
}
