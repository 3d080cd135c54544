package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;

/**
 * Describes the start of a payload on a named topic: the length of the name in one byte, followed by the name in UTF-8.
 * A payload with headers starts with the byte 255 instead, and has a {@link HeaderBlock} after the name. The protocol
 * treats the prefix as part of the payload.
 */
public final class TopicPrefix
{
    public static final byte HEADERS_MARKER = (byte)255;
    public static final int MAX_NAME_LENGTH = 200;

    /** The length of the longest prefix, which has the marker, the length and the name. */
    public static final int MAX_LENGTH = 2 * Byte.BYTES + MAX_NAME_LENGTH;

    /** The start of the names of the topics that carry the invalidations of caches. */
    public static final String CACHE_PREFIX = "hearsay.cache.";

    /** The lowest number of a named topic. */
    public static final int FIRST_NUMBER = 1 << 30;

    private static final int CRC_POLYNOMIAL = 0xEDB8_8320;
    private static final int[] CRC_TABLE = newCrcTable();

    private TopicPrefix()
    {
    }

    /** Returns the topic number of a name. The CRC is that of RFC 1952, section 8, and needs no allocation here. */
    public static int number(final DirectBuffer buffer, final int name, final int length)
    {
        int crc = -1;
        for (int i = 0; i < length; i++)
        {
            crc = CRC_TABLE[(crc ^ buffer.getByte(name + i)) & 0xFF] ^ crc >>> Byte.SIZE;
        }
        return FIRST_NUMBER | ~crc & FIRST_NUMBER - 1;
    }

    private static int[] newCrcTable()
    {
        final int[] table = new int[256];
        for (int i = 0; i < table.length; i++)
        {
            table[i] = i;
            for (int bit = 0; bit < Byte.SIZE; bit++)
            {
                table[i] = table[i] >>> 1 ^ ((table[i] & 1) == 0 ? 0 : CRC_POLYNOMIAL);
            }
        }
        return table;
    }

    /**
     * Returns the length of the name in a payload, or 0 if the payload cannot have a prefix. The bytes are a name only
     * if their {@link #number} equals the topic.
     */
    public static int nameLength(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final int nameOffset = nameOffset(buffer, offset, length);
        final int nameLength =
            topic < FIRST_NUMBER || length < nameOffset ? 0 : buffer.getByte(offset + nameOffset - 1) & 0xFF;
        return nameLength > MAX_NAME_LENGTH || nameLength > length - nameOffset ? 0 : nameLength;
    }

    /** Returns the offset of the name within a payload. */
    public static int nameOffset(final DirectBuffer buffer, final int offset, final int length)
    {
        return hasHeaders(buffer, offset, length) ? 2 * Byte.BYTES : Byte.BYTES;
    }

    public static boolean hasHeaders(final DirectBuffer buffer, final int offset, final int length)
    {
        return length > 0 && buffer.getByte(offset) == HEADERS_MARKER;
    }
}
