package io.hearsay.internal.core.wire;

import java.util.zip.CRC32;

import org.agrona.DirectBuffer;

/**
 * Describes the start of a payload on a named topic: the length of the name in one byte, followed by the name in UTF-8.
 * The protocol treats the prefix as part of the payload.
 */
public final class TopicPrefix
{
    public static final int NAME_OFFSET = Byte.BYTES;
    public static final int MAX_NAME_LENGTH = 200;

    /** The start of the names of the topics that carry the invalidations of caches. */
    public static final String CACHE_PREFIX = "hearsay.cache.";

    /** The lowest number of a named topic. */
    public static final int FIRST_NUMBER = 1 << 30;

    private TopicPrefix()
    {
    }

    /** Returns the topic number of a name. The checksum is scratch state. */
    public static int number(final CRC32 crc, final byte[] name, final int length)
    {
        crc.reset();
        crc.update(name, 0, length);
        return FIRST_NUMBER | (int)crc.getValue() & FIRST_NUMBER - 1;
    }

    /** Works like {@link #number(CRC32, byte[], int)} for a name in a buffer. */
    public static int number(final CRC32 crc, final DirectBuffer buffer, final int name, final int length)
    {
        crc.reset();
        for (int i = 0; i < length; i++)
        {
            crc.update(buffer.getByte(name + i));
        }
        return FIRST_NUMBER | (int)crc.getValue() & FIRST_NUMBER - 1;
    }

    /**
     * Returns the length of the name in a payload, or 0 if the payload cannot have a prefix. The bytes are a name only
     * if their {@link #number} equals the topic.
     */
    public static int nameLength(final int topic, final DirectBuffer buffer, final int offset, final int length)
    {
        final int nameLength = topic < FIRST_NUMBER || length <= 0 ? 0 : buffer.getByte(offset) & 0xFF;
        return nameLength > MAX_NAME_LENGTH || nameLength >= length ? 0 : nameLength;
    }
}
