package io.hearsay.internal.core.table;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.table.EntryOwners.Owner;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps the ephemeral entries of local clients while those of other clients or members replace them, so that this node
 * can write them again when the other owner has gone. An entry is kept only for as long as its key
 * {@linkplain EntryFlyweight#keepsOwners keeps its owners}.
 */
final class DisplacedEntries
{
    /**
     * The pause before this node overrides a write that arrived while its writer seemed absent. Two owners that can
     * reach each other only through a third node would otherwise override each other continuously.
     */
    static final long PAUSE_US = 3_000_000;
    private static final int ENTRY_OVERHEAD = 250;

    /** A list is never empty, has at most one entry per owner, and ends with the most recently displaced entry. */
    private final Map<ByteBuffer, List<Entry>> entries = new HashMap<>();
    private final ByteBuffer key = ByteBuffer.allocate(
        EntryFlyweight.HEADER_LENGTH + EntryFlyweight.MAX_NAME_LENGTH + EntryFlyweight.MAX_KEY_LENGTH);
    private final long capacity;
    private long length;
    private boolean hasOverflowed;

    /** An entry, and the earliest table time at which it may be written again. */
    record Entry(Owner owner, UnsafeBuffer buffer, long dueUs)
    {
    }

    DisplacedEntries(final int tableLength)
    {
        capacity = tableLength / 16;
    }

    /** Keeps a copy of an entry, in the place of its owner's previous entry for the key. */
    void add(final Owner owner, final DirectBuffer buffer, final int entry, final int entryLength, final long dueUs)
    {
        remove(owner, buffer, entry);
        if (length + ENTRY_OVERHEAD + entryLength > capacity)
        {
            hasOverflowed = true;
            return;
        }

        final byte[] bytes = new byte[entryLength];
        buffer.getBytes(entry, bytes);
        final ByteBuffer newKey = ByteBuffer.wrap(Arrays.copyOfRange(
            bytes, EntryFlyweight.NAME_LENGTH_OFFSET, EntryFlyweight.keyEnd(buffer, entry)));
        entries.computeIfAbsent(newKey, ignore -> new ArrayList<>(1))
            .add(new Entry(owner, new UnsafeBuffer(bytes), dueUs));
        length += ENTRY_OVERHEAD + entryLength;
    }

    /** Discards a key's entries that belong to the given owner, which may be null, or to a client that has ended. */
    void remove(final Owner owner, final DirectBuffer buffer, final int entry)
    {
        final List<Entry> list = listOf(buffer, entry);
        for (int i = list.size() - 1; i >= 0; i--)
        {
            if (list.get(i).owner == owner || list.get(i).owner.hasEnded())
            {
                length -= ENTRY_OVERHEAD + list.remove(i).buffer.capacity();
            }
            if (list.isEmpty())
            {
                entries.remove(key);
            }
        }
    }

    /** Discards all entries for a key, and records an overflow if they are lost for lack of space. */
    void removeAll(final DirectBuffer buffer, final int entry, final boolean isOverflow)
    {
        if (!listOf(buffer, entry).isEmpty())
        {
            entries.remove(key).forEach(removed -> length -= ENTRY_OVERHEAD + removed.buffer.capacity());
            hasOverflowed |= isOverflow;
        }
    }

    /** Returns the most recently displaced entry with the same key as another entry, or null. */
    Entry find(final DirectBuffer buffer, final int entry)
    {
        final List<Entry> list = listOf(buffer, entry);
        return list.isEmpty() ? null : list.get(list.size() - 1);
    }

    /** Returns an owner's entry with the same key as another entry, or null. */
    Entry find(final Owner owner, final DirectBuffer buffer, final int entry)
    {
        final List<Entry> list = listOf(buffer, entry);
        for (int i = 0; i < list.size(); i++)
        {
            if (list.get(i).owner == owner)
            {
                return list.get(i);
            }
        }

        return null;
    }

    /** Returns true once after an entry could not be kept. */
    boolean pollOverflow()
    {
        final boolean result = hasOverflowed;
        hasOverflowed = false;
        return result;
    }

    /** Looks up an entry's key, which remains in {@link #key} if it is found. */
    private List<Entry> listOf(final DirectBuffer buffer, final int entry)
    {
        if (entries.isEmpty())
        {
            return List.of();
        }

        key.limit(EntryFlyweight.keyEnd(buffer, entry) - EntryFlyweight.NAME_LENGTH_OFFSET);
        buffer.getBytes(entry + EntryFlyweight.NAME_LENGTH_OFFSET, key.array(), 0, key.limit());
        return entries.getOrDefault(key, List.of());
    }
}
