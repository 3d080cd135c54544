package io.hearsay.internal.node.table;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

import org.jspecify.annotations.NullMarked;

/**
 * A copy of a table's entries in the order of their keys. The <em>content</em> of an entry is either its encoded value
 * as a byte array that nothing may modify, or its decoded and immutable value. Not thread-safe.
 * <p>
 * The references are stored in short arrays, because a garbage collector makes each store into a huge array expensive.
 */
@NullMarked
final class EntryCopy
{
    /** The content of a key that a pending write removes. */
    static final Object REMOVED = new Object();

    private static final int MIN_CHUNK_LENGTH = 32;
    private static final int MAX_CHUNK_LENGTH = 4_096;

    /** Keys and contents alternate. Every chunk is full, except for the last. */
    private final List<Object[]> chunks = new ArrayList<>();
    private Object[] last = new Object[0];
    private int lastLength;
    private int size;

    /** A position in the copy, which starts before the first entry. */
    final class Cursor
    {
        private Object[] chunk = new Object[0];
        private int chunkIndex;
        private int index;
        private int remaining = size;

        boolean hasNext()
        {
            return remaining > 0;
        }

        /** Moves to the next entry, which must exist, and returns its key. */
        String next()
        {
            if (index == chunk.length)
            {
                chunk = chunks.get(chunkIndex++);
                index = 0;
            }
            remaining--;
            index += 2;
            return (String)chunk[index - 2];
        }

        Object content()
        {
            return chunk[index - 1];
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
    void add(final String key, final Object content)
    {
        if (lastLength == last.length)
        {
            last = new Object[Math.clamp(4L * last.length, MIN_CHUNK_LENGTH, MAX_CHUNK_LENGTH)];
            lastLength = 0;
            chunks.add(last);
        }
        last[lastLength] = key;
        last[lastLength + 1] = content;
        lastLength += 2;
        size++;
    }

    /** Returns a copy in which the given writes have been applied. A write of {@link #REMOVED} is a removal. */
    EntryCopy with(final SortedMap<String, Object> writes)
    {
        if (writes.isEmpty())
        {
            return this;
        }

        final EntryCopy merged = new EntryCopy();
        final Iterator<Map.Entry<String, Object>> remaining = writes.entrySet().iterator();
        Map.Entry<String, Object> write = remaining.next();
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
                merged.add(key, stored.content());
            }
        }
        if (write != null)
        {
            merged.apply(write);
        }
        remaining.forEachRemaining(merged::apply);
        return merged;
    }

    private void apply(final Map.Entry<String, Object> write)
    {
        if (write.getValue() != REMOVED)
        {
            add(write.getKey(), write.getValue());
        }
    }
}
