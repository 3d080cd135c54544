package io.hearsay.internal.core.table;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps this node's ephemeral entries while those of other members replace them, so that it can write them again when
 * the other member has gone. An entry is kept only for as long as its key has another member's ephemeral value.
 */
final class DisplacedEntries
{
    /**
     * The pause before this node overrides a write that arrived while its writer seemed absent. Two owners that can
     * reach each other only through a third node would otherwise override each other continuously.
     */
    private static final long PAUSE_US = 3_000_000;
    private static final int ENTRY_OVERHEAD = 200;

    private final Map<ByteBuffer, Entry> entries = new HashMap<>();
    private final EntryLifetimes lifetimes;
    private final long capacity;
    private long length;
    private boolean hasOverflowed;

    /** An entry, and the earliest table time at which it may be written again. */
    record Entry(UnsafeBuffer buffer, long dueUs)
    {
    }

    DisplacedEntries(final int tableLength, final EntryLifetimes lifetimes)
    {
        this.lifetimes = lifetimes;
        capacity = tableLength / 16;
    }

    /** Must be called before an entry replaces a record that has an ephemeral value. */
    void onReplacing(
        final DirectBuffer memory, final int record, final DirectBuffer buffer, final int entry, final long nowUs)
    {
        final int old = TableRecord.entry(record);
        if (!EntryFlyweight.isEphemeral(buffer, entry) || lifetimes.isLocal(EntryFlyweight.writer(buffer, entry)))
        {
            final Entry removed = entries.isEmpty() ? null : entries.remove(key(buffer, entry));
            length -= removed == null ? 0 : ENTRY_OVERHEAD + removed.buffer.capacity();
        }
        else if (lifetimes.isLocal(EntryFlyweight.writer(memory, old)))
        {
            final byte[] bytes = new byte[TableRecord.entryLength(memory, record)];
            memory.getBytes(old, bytes);
            final long dueUs = lifetimes.isHidden(buffer, entry) ? nowUs + PAUSE_US : nowUs;
            add(key(buffer, entry), new Entry(new UnsafeBuffer(bytes), dueUs));
        }
    }

    private void add(final ByteBuffer key, final Entry entry)
    {
        final int entryLength = ENTRY_OVERHEAD + entry.buffer.capacity();
        if (length + entryLength > capacity)
        {
            hasOverflowed = true;
        }
        else if (entries.putIfAbsent(key, entry) == null)
        {
            length += entryLength;
        }
    }

    /** Returns the displaced entry with the same key as another entry, or null. */
    Entry find(final DirectBuffer buffer, final int entry)
    {
        return entries.isEmpty() ? null : entries.get(key(buffer, entry));
    }

    /** Returns true once after an entry could not be kept. */
    boolean pollOverflow()
    {
        final boolean result = hasOverflowed;
        hasOverflowed = false;
        return result;
    }

    private static ByteBuffer key(final DirectBuffer buffer, final int entry)
    {
        final byte[] key = new byte[EntryFlyweight.keyEnd(buffer, entry) - EntryFlyweight.NAME_LENGTH_OFFSET];
        buffer.getBytes(entry + EntryFlyweight.NAME_LENGTH_OFFSET, key);
        return ByteBuffer.wrap(key);
    }
}
