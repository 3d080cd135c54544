package io.hearsay.internal.client.table;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;

import io.hearsay.internal.core.table.EntryFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Object2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a copy of each ephemeral entry that a client owns. The objects and buffers of removed entries are reused, so
 * neither updates nor a steady turnover of keys allocate. Not thread-safe.
 */
final class OwnedEntries
{
    private static final int MAX_SPARE_LENGTH = 1 << 20;
    private static final int MIN_CAPACITY = 64;

    private final Object2ObjectHashMap<Entry, Entry> byKey = new Object2ObjectHashMap<>();
    private final ArrayList<Entry> entries = new ArrayList<>();
    private final ArrayDeque<Entry> spares = new ArrayDeque<>();
    private final Entry probe = new Entry();

    /** The bytes in all buffers, including those of the spare entries. */
    private long capacity;
    private long usedLength;

    /** An encoded entry, which equals any entry with the same table name and key. */
    static final class Entry
    {
        final UnsafeBuffer buffer = new UnsafeBuffer();
        int length;

        /** The position in the publication ring after the entry's latest write. */
        long position;
        private int index;

        long version()
        {
            return EntryFlyweight.version(buffer, 0);
        }

        void version(final long version)
        {
            EntryFlyweight.stamp(buffer, 0, version, 0, 0);
        }

        /** Returns true if another entry has the same flags, key and value. */
        boolean matches(final ExpandableArrayBuffer other, final int otherLength)
        {
            final int start = EntryFlyweight.FLAGS_OFFSET;
            return Arrays.equals(buffer.byteArray(), start, length, other.byteArray(), start, otherLength);
        }

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Entry entry && EntryFlyweight.isSameKey(buffer, 0, entry.buffer, 0);
        }

        @Override
        public int hashCode()
        {
            return EntryFlyweight.keyHash(buffer, 0, 0);
        }
    }

    int size()
    {
        return entries.size();
    }

    /** Returns an entry. Indexes never increase, so a scan in descending order misses no entry during changes. */
    Entry get(final int index)
    {
        return entries.get(index);
    }

    /** Adds or replaces an entry, and returns the copy. */
    Entry put(final DirectBuffer source, final int length)
    {
        probe.buffer.wrap(source);
        final Entry known = byKey.get(probe);
        final Entry entry;
        if (known != null)
        {
            entry = known;
        }
        else if (spares.isEmpty())
        {
            entry = new Entry();
        }
        else
        {
            entry = spares.pop();
        }
        usedLength += length - entry.length;
        entry.length = length;
        final int growth = Math.max(MIN_CAPACITY, BitUtil.findNextPositivePowerOfTwo(length)) - entry.buffer.capacity();
        if (growth > 0 || growth < 0 && hasExcess())
        {
            capacity += growth;
            entry.buffer.wrap(new byte[entry.buffer.capacity() + growth]);
        }
        entry.buffer.putBytes(0, source, 0, length);
        if (known == null)
        {
            entry.index = entries.size();
            entries.add(entry);
            byKey.put(entry, entry);
        }
        return entry;
    }

    /** Removes the entry with the same key as the given entry, if there is one. */
    void remove(final DirectBuffer key)
    {
        probe.buffer.wrap(key);
        final Entry entry = entries.isEmpty() ? null : byKey.remove(probe);
        if (entry != null)
        {
            entries.get(entries.size() - 1).index = entry.index;
            ArrayListUtil.fastUnorderedRemove(entries, entry.index);
            usedLength -= entry.length;
            entry.length = 0;
            spares.push(entry);
            while (hasExcess() && !spares.isEmpty())
            {
                capacity -= spares.pop().buffer.capacity();
            }
        }
    }

    private boolean hasExcess()
    {
        return capacity > 3 * usedLength + MAX_SPARE_LENGTH;
    }
}
