package io.hearsay.internal.core.table;

import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Accessors for a table entry, which is either a key with a value or a tombstone for a removed key. The same big-endian
 * encoding is used in messages on {@link BatchFlyweight#TABLE_TOPIC} and in table memory.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |      version (8): a timestamp in microseconds since 1970      |
 *  +---------------------------------------------------------------+
 *  |            writer (8): ID of the node that wrote it           |
 *  +---------------------------------------------------------------+
 *  |        counter (8): the number of that writer's write         |
 *  +---------------+---------------+-------------------------------+
 *  |     flags     |  name length  |           key length          |
 *  +---------------+---------------+-------------------------------+
 *  |       table name, key, expiry (8, only with a TTL), value    ...
 * </pre>
 * The expiry field is a deadline in microseconds. In a message, it refers to the publisher's wall clock, so that it
 * stays correct however long the message is delayed. In table memory, it refers to the {@link TableClock}.
 * <p>
 * The wall clock can step while a client's write waits for the engine. Until the engine assigns the dot, the counter
 * field may therefore hold the deadline on the monotonic clock, which takes precedence.
 */
public final class EntryFlyweight
{
    public static final int VERSION_OFFSET = 0;
    public static final int WRITER_OFFSET = VERSION_OFFSET + Long.BYTES;
    public static final int COUNTER_OFFSET = WRITER_OFFSET + Long.BYTES;
    public static final int FLAGS_OFFSET = COUNTER_OFFSET + Long.BYTES;
    public static final int NAME_LENGTH_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    public static final int KEY_LENGTH_OFFSET = NAME_LENGTH_OFFSET + Byte.BYTES;
    public static final int HEADER_LENGTH = KEY_LENGTH_OFFSET + Short.BYTES;

    public static final int MAX_NAME_LENGTH = 255;
    public static final int MAX_KEY_LENGTH = 256;
    public static final int MAX_VALUE_LENGTH = 64 * 1024;
    public static final int MAX_LENGTH =
        HEADER_LENGTH + MAX_NAME_LENGTH + MAX_KEY_LENGTH + Long.BYTES + MAX_VALUE_LENGTH;

    /** Flag: the entry is a tombstone, which records the removal of a key. */
    public static final int REMOVED = 0x01;

    /** Flag of a tombstone: the value has expired. */
    public static final int EXPIRED = 0x02;

    /**
     * Flag of a tombstone: the owner of an ephemeral value has withdrawn it or has ended. Other owners remain. A value
     * with this flag is a {@linkplain #isStandIn stand-in}.
     */
    public static final int WITHDRAWN = 0x04;

    /** Flag of a tombstone: the key may have a newer value, for which this node has no space. */
    public static final int NO_SPACE = 0x08;

    /** Flag of a value: the entry has an expiry field. */
    public static final int HAS_EXPIRY = 0x10;

    /** Flag of a value: the entry is visible only while its writer is a live member. */
    public static final int EPHEMERAL = 0x20;

    /** The bound on received durations, which ensures that adding them to a time cannot overflow. */
    static final long MAX_DURATION_US = 1L << 60;

    static final int STAND_IN = EPHEMERAL | WITHDRAWN;

    private static final int UNKNOWN_CRITICAL_FLAGS = 0xC0;

    private EntryFlyweight()
    {
    }

    /**
     * Writes the header, table name and key of a table entry. The version and the dot are set to 0. Returns the offset
     * at which the caller should write the entry's value.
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
        stamp(buffer, offset, 0, 0, 0);
        buffer.putByte(offset + FLAGS_OFFSET, (byte)flags);
        buffer.putByte(offset + NAME_LENGTH_OFFSET, (byte)name.length);
        buffer.putShort(offset + KEY_LENGTH_OFFSET, (short)keyLength, BIG_ENDIAN);
        buffer.putBytes(offset + HEADER_LENGTH, name);
        buffer.putBytes(offset + HEADER_LENGTH + name.length, key, keyOffset, keyLength);
        return offset + valueOffset(buffer, offset);
    }

    /** Returns true if the entry's lengths, flags and expiry are valid. Does not check the version or the dot. */
    public static boolean isValid(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH || keyLength(buffer, offset) > MAX_KEY_LENGTH ||
            hasFlag(buffer, offset, UNKNOWN_CRITICAL_FLAGS))
        {
            return false;
        }

        final int valueLength = length - valueOffset(buffer, offset);
        if (isRemoved(buffer, offset))
        {
            return valueLength == 0 && !hasLifetime(buffer, offset);
        }
        return valueLength >= 0 && valueLength <= MAX_VALUE_LENGTH &&
            (!hasExpiry(buffer, offset) || isDuration(expiry(buffer, offset)));
    }

    /**
     * Returns true if a version or a counter is in range. The upper bound grows with time, so that no member can make a
     * key unwritable by choosing the highest value.
     */
    static boolean isPlausible(final long value, final long nowUs)
    {
        return value > 0 && value <= 2 * MAX_DURATION_US + nowUs;
    }

    static boolean isDuration(final long durationUs)
    {
        return durationUs >= 0 && durationUs <= MAX_DURATION_US;
    }

    public static long version(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + VERSION_OFFSET, BIG_ENDIAN);
    }

    public static long writer(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + WRITER_OFFSET, BIG_ENDIAN);
    }

    public static long counter(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + COUNTER_OFFSET, BIG_ENDIAN);
    }

    public static void stamp(
        final MutableDirectBuffer buffer, final int offset, final long version, final long writer, final long counter)
    {
        buffer.putLong(offset + VERSION_OFFSET, version, BIG_ENDIAN);
        buffer.putLong(offset + WRITER_OFFSET, writer, BIG_ENDIAN);
        buffer.putLong(offset + COUNTER_OFFSET, counter, BIG_ENDIAN);
    }

    /** Converts the deadline of an expiring entry to another clock. */
    static void shiftExpiry(final MutableDirectBuffer buffer, final int offset, final long deltaUs)
    {
        expiry(buffer, offset, Math.max(0, Math.min(expiry(buffer, offset) + deltaUs, MAX_DURATION_US)));
    }

    /** Returns the monotonic deadline in nanoseconds of an expiring write that has no dot yet, or 0 if it has none. */
    public static long pendingDeadlineNs(final DirectBuffer buffer, final int offset)
    {
        return counter(buffer, offset);
    }

    public static void pendingDeadlineNs(final MutableDirectBuffer buffer, final int offset, final long deadlineNs)
    {
        buffer.putLong(offset + COUNTER_OFFSET, deadlineNs, BIG_ENDIAN);
    }

    /** Returns true if the entry has any of the given flags. */
    public static boolean hasFlag(final DirectBuffer buffer, final int offset, final int flags)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & flags) != 0;
    }

    public static boolean isRemoved(final DirectBuffer buffer, final int offset)
    {
        return hasFlag(buffer, offset, REMOVED);
    }

    public static boolean isEphemeral(final DirectBuffer buffer, final int offset)
    {
        return hasFlag(buffer, offset, EPHEMERAL);
    }

    public static boolean isWithdrawn(final DirectBuffer buffer, final int offset)
    {
        return isRemoved(buffer, offset) && hasFlag(buffer, offset, WITHDRAWN);
    }

    /**
     * Returns true for a <em>stand-in</em>, which shows the value of a remaining owner in the place of a withdrawal. It
     * has the version and dot of that tombstone, and the owner's ID before the value. It exists only in table memory.
     */
    static boolean isStandIn(final DirectBuffer buffer, final int offset)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & STAND_IN) == STAND_IN;
    }

    /** Returns the ID of the node whose value or removal a valid entry shows to the application. */
    public static long author(final DirectBuffer buffer, final int offset)
    {
        return isStandIn(buffer, offset) ?
            buffer.getLong(offset + valueOffset(buffer, offset) - Long.BYTES, BIG_ENDIAN) : writer(buffer, offset);
    }

    /** Returns true if the owners of earlier ephemeral values remain owners of the key after this entry. */
    public static boolean keepsOwners(final DirectBuffer buffer, final int offset)
    {
        return isEphemeral(buffer, offset) || isWithdrawn(buffer, offset);
    }

    public static boolean hasExpiry(final DirectBuffer buffer, final int offset)
    {
        return hasFlag(buffer, offset, HAS_EXPIRY);
    }

    /** Returns true if the entry can disappear without a write. */
    static boolean hasLifetime(final DirectBuffer buffer, final int offset)
    {
        return hasFlag(buffer, offset, HAS_EXPIRY | EPHEMERAL);
    }

    public static long expiry(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + keyEnd(buffer, offset), BIG_ENDIAN);
    }

    /** Sets the expiry field of an entry that has the {@link #HAS_EXPIRY} flag. */
    public static void expiry(final MutableDirectBuffer buffer, final int offset, final long timeUs)
    {
        buffer.putLong(offset + keyEnd(buffer, offset), timeUs, BIG_ENDIAN);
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

    /** Returns the offset of the value from the start of the entry. */
    public static int valueOffset(final DirectBuffer buffer, final int offset)
    {
        return keyEnd(buffer, offset) + (hasExpiry(buffer, offset) ? Long.BYTES : 0) +
            (isStandIn(buffer, offset) ? Long.BYTES : 0);
    }

    /** Orders entries by version, writer and counter. If these are equal, a tombstone is newer than a value. */
    static boolean isNewer(
        final DirectBuffer buffer, final int offset, final DirectBuffer otherBuffer, final int otherOffset)
    {
        for (int field = VERSION_OFFSET; field < FLAGS_OFFSET; field += Long.BYTES)
        {
            final int order = Long.compareUnsigned(
                buffer.getLong(offset + field, BIG_ENDIAN), otherBuffer.getLong(otherOffset + field, BIG_ENDIAN));
            if (order != 0)
            {
                return order > 0;
            }
        }

        return isRemoved(buffer, offset) && !isRemoved(otherBuffer, otherOffset);
    }

    /** Returns true if an entry, which may be malformed, belongs to the table with the given name. */
    public static boolean hasName(final DirectBuffer buffer, final int offset, final int length, final byte[] name)
    {
        boolean isEqual = length >= HEADER_LENGTH + name.length && nameLength(buffer, offset) == name.length;
        for (int i = 0; isEqual && i < name.length; i++)
        {
            isEqual = buffer.getByte(offset + HEADER_LENGTH + i) == name[i];
        }
        return isEqual;
    }

    /** Returns true if two valid entries in a buffer belong to the same table. */
    static boolean isSameName(final DirectBuffer buffer, final int offset, final int otherOffset)
    {
        final int length = nameLength(buffer, offset);
        boolean isEqual = length == nameLength(buffer, otherOffset);
        for (int i = HEADER_LENGTH; isEqual && i < HEADER_LENGTH + length; i++)
        {
            isEqual = buffer.getByte(offset + i) == buffer.getByte(otherOffset + i);
        }

        return isEqual;
    }

    /** Returns true if two entries have the same table name and key. */
    public static boolean isSameKey(
        final DirectBuffer buffer, final int offset, final DirectBuffer otherBuffer, final int otherOffset)
    {
        final int end = keyEnd(buffer, offset);
        if (end != keyEnd(otherBuffer, otherOffset))
        {
            return false;
        }

        final int last = end - Long.BYTES;
        int i = NAME_LENGTH_OFFSET;
        for (; i < last; i += Long.BYTES)
        {
            if (buffer.getLong(offset + i) != otherBuffer.getLong(otherOffset + i))
            {
                return false;
            }
        }

        // The last word may start before the remaining bytes, and is shifted to exclude what precedes them.
        final long difference =
            buffer.getLong(offset + last, LITTLE_ENDIAN) ^ otherBuffer.getLong(otherOffset + last, LITTLE_ENDIAN);
        return difference >>> (i - last) * Byte.SIZE == 0;
    }

    /** Hashes the table name and the key. An attacker cannot predict the result if the seed is secret. */
    public static int keyHash(final DirectBuffer buffer, final int offset, final long seed)
    {
        return (int)hash(buffer, offset + NAME_LENGTH_OFFSET, offset + keyEnd(buffer, offset), seed);
    }

    /** Works like {@link #keyHash}, but hashes only the table name. */
    static int nameHash(final DirectBuffer buffer, final int offset, final long seed)
    {
        return (int)longNameHash(buffer, offset, seed);
    }

    /** Works like {@link #nameHash}, but returns enough bits to identify a table. */
    static long longNameHash(final DirectBuffer buffer, final int offset, final long seed)
    {
        final int length = nameLength(buffer, offset);
        final int start = offset + HEADER_LENGTH;
        return length == 0 ? 0 : hash(buffer, start, start + length, seed + length);
    }

    private static long hash(final DirectBuffer buffer, final int start, final int end, final long seed)
    {
        // The entry's header precedes the fields, so the last 8 bytes can be read even if the fields are short.
        final int last = end - Long.BYTES;
        long hash = seed;
        int i = start;
        for (; i < last; i += Long.BYTES)
        {
            hash = mix(hash ^ buffer.getLong(i, LITTLE_ENDIAN));
        }

        return mix(hash ^ buffer.getLong(last, LITTLE_ENDIAN) >>> (i - last) * Byte.SIZE);
    }

    /** Applies the finalizer of SplitMix64 (Steele, Lea and Flood, 2014). */
    static long mix(final long value)
    {
        final long first = (value ^ value >>> 30) * 0xbf58476d1ce4e5b9L;
        final long second = (first ^ first >>> 27) * 0x94d049bb133111ebL;
        return second ^ second >>> 31;
    }
}
