package io.hearsay.internal.core.table;

import java.util.Arrays;

import org.agrona.BitUtil;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** A table name, key or key prefix for use in hash maps. It is mutable, so that lookups and reuse do not allocate. */
@NullMarked
class WatchedKey
{
    private static final byte[] EMPTY = new byte[0];
    private static final int CAPACITY_STEP = 16;

    private byte[] bytes = EMPTY;
    private int offset;
    private int length;
    private int hash;

    /** Refers to a range of an array. The seed keeps the writers of a table from choosing keys that collide. */
    final WatchedKey wrap(final byte[] source, final int sourceOffset, final int sourceLength, final long seed)
    {
        long state = seed + sourceLength;
        long word = 0;
        for (int i = 1; i <= sourceLength; i++)
        {
            word = word << Byte.SIZE | source[sourceOffset + i - 1] & 0xFF;
            if (i % Long.BYTES == 0)
            {
                state = EntryFlyweight.mix(state ^ word);
            }
        }

        bytes = source;
        offset = sourceOffset;
        length = sourceLength;
        hash = (int)EntryFlyweight.mix(state ^ word);
        return this;
    }

    /** Copies another key. This key must not be in a map, and must never have {@linkplain #wrap wrapped} an array. */
    final void copy(final WatchedKey other)
    {
        copy(other.bytes, other.offset, other.length);
        hash = other.hash;
    }

    /** Works like {@link #copy(WatchedKey)}, for a key that needs no hash. */
    final void copy(final byte[] source, final int sourceOffset, final int sourceLength)
    {
        if (bytes.length < sourceLength)
        {
            bytes = new byte[BitUtil.align(sourceLength, CAPACITY_STEP)];
        }
        System.arraycopy(source, sourceOffset, bytes, 0, sourceLength);
        length = sourceLength;
    }

    final byte[] bytes()
    {
        return bytes;
    }

    final int offset()
    {
        return offset;
    }

    final int length()
    {
        return length;
    }

    @Override
    public final boolean equals(final @Nullable Object other)
    {
        return other instanceof WatchedKey key && hash == key.hash &&
            Arrays.equals(bytes, offset, offset + length, key.bytes, key.offset, key.offset + key.length);
    }

    @Override
    public final int hashCode()
    {
        return hash;
    }
}
