package io.hearsay.internal.core.table;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for a table entry, which is either a key with a value or a tombstone for a removed key. The same big-endian
 * encoding is used in messages on {@link BatchFlyweight#TABLE_TOPIC} and in table memory.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |      version (8): a timestamp in microseconds since 1970      |
 *  +---------------------------------------------------------------+
 *  |          writer (8): ID of the node that published it         |
 *  +---------------+---------------+-------------------------------+
 *  |     flags     |  name length  |           key length          |
 *  +---------------+---------------+-------------------------------+
 *  |                    table name, key, value                    ...
 * </pre>
 */
public final class EntryFlyweight
{
    public static final int VERSION_OFFSET = 0;
    public static final int WRITER_OFFSET = VERSION_OFFSET + Long.BYTES;
    public static final int FLAGS_OFFSET = WRITER_OFFSET + Long.BYTES;
    public static final int NAME_LENGTH_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    public static final int KEY_LENGTH_OFFSET = NAME_LENGTH_OFFSET + Byte.BYTES;
    public static final int HEADER_LENGTH = KEY_LENGTH_OFFSET + Short.BYTES;

    public static final int MAX_NAME_LENGTH = 255;
    public static final int MAX_KEY_LENGTH = 256;
    public static final int MAX_VALUE_LENGTH = 64 * 1024;
    public static final int MAX_LENGTH = HEADER_LENGTH + MAX_NAME_LENGTH + MAX_KEY_LENGTH + MAX_VALUE_LENGTH;

    /** Exclusive upper bound of entry versions, which ensures that incrementing a version cannot overflow. */
    public static final long VERSION_LIMIT = 1L << 62;

    /** The flag that marks a table entry as a tombstone, which records the removal of a key. */
    public static final byte REMOVED = 1;

    private static final long FNV_BASIS = 0xcbf29ce484222325L;
    private static final long FNV_PRIME = 0x100000001b3L;

    private EntryFlyweight()
    {
    }

    /**
     * Writes the header, table name and key of a table entry. The header's version and writer ID fields are set to 0.
     * Returns the offset at which the caller should write the entry's value.
     */
    public static int put(
        final MutableDirectBuffer buffer,
        final int offset,
        final int flags,
        final byte[] name,
        final DirectBuffer key,
        final int keyOffset,
        final int keyLength)
    {
        buffer.putLong(offset + VERSION_OFFSET, 0);
        buffer.putLong(offset + WRITER_OFFSET, 0);
        buffer.putByte(offset + FLAGS_OFFSET, (byte)flags);
        buffer.putByte(offset + NAME_LENGTH_OFFSET, (byte)name.length);
        buffer.putShort(offset + KEY_LENGTH_OFFSET, (short)keyLength, BIG_ENDIAN);
        buffer.putBytes(offset + HEADER_LENGTH, name);
        buffer.putBytes(offset + HEADER_LENGTH + name.length, key, keyOffset, keyLength);
        return offset + HEADER_LENGTH + name.length + keyLength;
    }

    /** Returns true if the entry's lengths and flags are valid. Does not check the version. */
    public static boolean isValid(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH || keyLength(buffer, offset) > MAX_KEY_LENGTH ||
            !PacketValidator.areFlagsKnown(buffer.getByte(offset + FLAGS_OFFSET)))
        {
            return false;
        }

        final int valueLength = length - keyEnd(buffer, offset);
        return valueLength >= 0 && valueLength <= (isRemoved(buffer, offset) ? 0 : MAX_VALUE_LENGTH);
    }

    public static long version(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + VERSION_OFFSET, BIG_ENDIAN);
    }

    public static long writer(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + WRITER_OFFSET, BIG_ENDIAN);
    }

    public static void stamp(
        final MutableDirectBuffer buffer, final int offset, final long version, final long writer)
    {
        buffer.putLong(offset + VERSION_OFFSET, version, BIG_ENDIAN);
        buffer.putLong(offset + WRITER_OFFSET, writer, BIG_ENDIAN);
    }

    public static boolean isRemoved(final DirectBuffer buffer, final int offset)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & REMOVED) != 0;
    }

    public static int nameLength(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + NAME_LENGTH_OFFSET) & 0xFF;
    }

    public static int keyLength(final DirectBuffer buffer, final int offset)
    {
        return buffer.getShort(offset + KEY_LENGTH_OFFSET, BIG_ENDIAN) & 0xFFFF;
    }

    /** Returns the combined length in bytes of a table entry's header, table name and key. */
    public static int keyEnd(final DirectBuffer buffer, final int offset)
    {
        return HEADER_LENGTH + nameLength(buffer, offset) + keyLength(buffer, offset);
    }

    /** Returns true if the first entry has the higher version or, if the versions are equal, the higher writer ID. */
    static boolean isNewer(
        final DirectBuffer buffer, final int offset, final DirectBuffer otherBuffer, final int otherOffset)
    {
        final long version = version(buffer, offset);
        final long other = version(otherBuffer, otherOffset);
        return version > other || version == other &&
            Long.compareUnsigned(writer(buffer, offset), writer(otherBuffer, otherOffset)) > 0;
    }

    /** Returns true if two entries have the same table name and key. */
    public static boolean isSameKey(
        final DirectBuffer buffer, final int offset, final DirectBuffer otherBuffer, final int otherOffset)
    {
        final int end = keyEnd(buffer, offset);
        for (int i = NAME_LENGTH_OFFSET; i < end; i++)
        {
            if (buffer.getByte(offset + i) != otherBuffer.getByte(otherOffset + i))
            {
                return false;
            }
        }

        return true;
    }

    /**
     * Returns a hash of the table name and key. Every node computes the same value. The top bits select the bucket in
     * which the entry is compared during anti-entropy.
     */
    public static long hash(final DirectBuffer buffer, final int offset)
    {
        final int end = offset + keyEnd(buffer, offset);
        long hash = FNV_BASIS;
        for (int i = offset + NAME_LENGTH_OFFSET; i < end; i++)
        {
            hash = (hash ^ buffer.getByte(i) & 0xFF) * FNV_PRIME;
        }

        return mix(hash);
    }

    /**
     * Returns the digest of an entry, which nodes compare to detect differences between their tables. A tombstone has
     * the digest 0, like an absent entry. Nodes expire tombstones at different times, and that must not count as a
     * difference.
     */
    static long digest(final DirectBuffer buffer, final int offset, final long hash)
    {
        return isRemoved(buffer, offset) ?
            0 : mix(mix(hash + version(buffer, offset)) + writer(buffer, offset));
    }

    /** Hashes the table name and key with a secret seed, so that an attacker cannot predict the hash. */
    static long secretHash(final DirectBuffer buffer, final int offset, final long secret)
    {
        final int end = offset + keyEnd(buffer, offset);
        long hash = secret;
        int i = offset + NAME_LENGTH_OFFSET;
        for (; i <= end - Long.BYTES; i += Long.BYTES)
        {
            hash = mix(hash ^ buffer.getLong(i));
        }
        for (; i < end; i++)
        {
            hash = mix(hash ^ buffer.getByte(i));
        }

        return hash;
    }

    /** Applies the finalizer of SplitMix64 (Steele, Lea and Flood, 2014). */
    private static long mix(final long value)
    {
        final long first = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
        final long second = (first ^ first >>> 27) * 0x94d049bb133111ebL;
        return second ^ second >>> 31;
    }
}
