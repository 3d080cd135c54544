package io.hearsay.internal.core.rings;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Layout of a client's <em>selection</em>, a Bloom filter with one hash function for the topics and the name prefixes
 * whose broadcasts it wants. The client may change it at any time. It is an array of 64-bit words in native byte order,
 * whose bits are numbered from the start of the buffer.
 * <pre>
 *  +---------------------------------------------------------------+
 *  |           version, or 0 if all topics are selected            |
 *  +---------------------------------------------------------------+
 *  |                              ...  to offset 32                |
 *  +---------------------------------------------------------------+
 *  |    256 bits, one for each length in bytes that a prefix has  ...
 *  +---------------------------------------------------------------+
 *  |    8,192 bits for the hashes of the topics and the prefixes  ...
 *  +---------------------------------------------------------------+
 * </pre>
 * The client raises the version after it has set a bit. The engine reads the bits after a broadcast has reached its
 * log, so it cannot skip one that was published after the change.
 */
@NullMarked
public final class SelectionDescriptor
{
    public static final int VERSION_OFFSET = 0;
    public static final int PREFIX_LENGTHS_OFFSET = 32;
    public static final int HASHES_OFFSET = BitUtil.CACHE_LINE_LENGTH;

    private static final int HASH_BITS = 13;

    public static final int LENGTH = HASHES_OFFSET + (1 << HASH_BITS) / Byte.SIZE;

    /** The version of a client that does not select, or has not done so yet. */
    public static final long ALL_TOPICS = 0;

    /** The multiplier of Fibonacci hashing, which is 2<sup>64</sup> divided by the golden ratio. */
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private SelectionDescriptor()
    {
    }

    public static int topicBit(final int topic)
    {
        return hashBit(topic);
    }

    public static int prefixLengthBit(final int length)
    {
        return PREFIX_LENGTHS_OFFSET * Byte.SIZE + length;
    }

    /** Returns the bit of the first bytes of a name in UTF-8. */
    public static int prefixBit(final DirectBuffer buffer, final int offset, final int length)
    {
        long hash = length;
        int i = 0;
        for (; i + Long.BYTES <= length; i += Long.BYTES)
        {
            hash = Long.rotateLeft((hash ^ buffer.getLong(offset + i)) * MULTIPLIER, Integer.SIZE);
        }
        for (; i < length; i++)
        {
            hash = Long.rotateLeft(hash, Byte.SIZE) ^ buffer.getByte(offset + i);
        }
        return hashBit(hash);
    }

    private static int hashBit(final long key)
    {
        return HASHES_OFFSET * Byte.SIZE + (int)(key * MULTIPLIER >>> Long.SIZE - HASH_BITS);
    }

    /** Returns the offset of the word that contains a bit. The mask of the bit is {@code 1L << bit}. */
    public static int wordOffset(final int bit)
    {
        return (bit >>> 6) * Long.BYTES;
    }
}
