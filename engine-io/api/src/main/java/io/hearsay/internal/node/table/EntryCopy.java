package io.hearsay.internal.node.table;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a table's entries in the order of their keys. An entry has either a decoded and immutable value, or encoded
 * bytes that nothing may modify. Not thread-safe.
 * <p>
 * The references are stored in short arrays, because the garbage collector makes each store into a huge array
 * expensive. The arrays have exact types, because a cast would cost a cache miss for each key and value.
 */
@NullMarked
final class EntryCopy<V>
{
    /** The bytes of a write that removes its key, which are compared by identity. */
    static final byte[] REMOVED = new byte[0];

    private static final int MIN_CHUNK_LENGTH = 16;
    private static final int MAX_CHUNK_LENGTH = 2_048;

    /** Every chunk is full, except for the last. */
    private final List<Chunk> chunks = new ArrayList<>();
    private Chunk last = Chunk.EMPTY;
    private int lastLength;
    private int size;

    private record Chunk(String[] keys, @Nullable Object[] values, byte[][] bytes)
    {
        static final Chunk EMPTY = new Chunk(0);

        Chunk(final int length)
        {
            this(new String[length], new Object[length], new byte[length][]);
        }
    }

    /** A position in the copy, which starts before the first entry. */
    final class Cursor
    {
        private Chunk chunk = Chunk.EMPTY;
        private int chunkIndex;
        private int index = -1;
        private int remaining = size;

        boolean hasNext()
        {
            return remaining > 0;
        }

        /** Moves to the next entry, which must exist, and returns its key. */
        String next()
        {
            if (++index == chunk.keys.length)
            {
                chunk = chunks.get(chunkIndex++);
                index = 0;
            }
            remaining--;
            return chunk.keys[index];
        }

        @SuppressWarnings("unchecked")
        @Nullable V value()
        {
            return (V)chunk.values[index];
        }

        /** Returns the encoded value if there is no decoded one. */
        byte @Nullable [] bytes()
        {
            return chunk.bytes[index];
        }
    }

    int size()
    {
        return size;
    }

    Cursor cursor()
    {
        return new Cursor();
    }

    /** Appends an entry, whose key must follow all others. */
    void add(final String key, final @Nullable V value, final byte @Nullable [] bytes)
    {
        if (lastLength == last.keys.length)
        {
            last = new Chunk(Math.clamp(4L * lastLength, MIN_CHUNK_LENGTH, MAX_CHUNK_LENGTH));
            lastLength = 0;
            chunks.add(last);
        }
        last.keys[lastLength] = key;
        if (value != null)
        {
            last.values[lastLength] = value;
        }
        else if (bytes != null)
        {
            last.bytes[lastLength] = bytes;
        }
        lastLength++;
        size++;
    }

    /** Returns a copy in which the given writes have been applied. */
    EntryCopy<V> with(final SortedMap<String, byte[]> writes)
    {
        if (writes.isEmpty())
        {
            return this;
        }

        final EntryCopy<V> merged = new EntryCopy<>();
        final Iterator<Map.Entry<String, byte[]>> remaining = writes.entrySet().iterator();
        Map.Entry<String, byte[]> write = remaining.next();
        for (final Cursor stored = cursor(); stored.hasNext();)
        {
            final String key = stored.next();
            boolean isReplaced = false;
            while (write != null && write.getKey().compareTo(key) <= 0)
            {
                isReplaced = write.getKey().equals(key);
                merged.apply(write);
                write = remaining.hasNext() ? remaining.next() : null;
            }
            if (!isReplaced)
            {
                merged.add(key, stored.value(), stored.bytes());
            }
        }
        if (write != null)
        {
            merged.apply(write);
        }
        remaining.forEachRemaining(merged::apply);
        return merged;
    }

    private void apply(final Map.Entry<String, byte[]> write)
    {
        if (write.getValue() != REMOVED)
        {
            add(write.getKey(), null, write.getValue());
        }
    }
}
