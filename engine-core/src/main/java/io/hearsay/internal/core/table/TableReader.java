package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the memory of a table while its node changes it, from any process. The node never waits for a reader and does
 * not know it. A reader that is slow sees fewer values, never one that was replaced before it looked. One thread.
 */
public final class TableReader
{
    /** Result of {@link #get}: the key has no value. */
    public static final int NO_VALUE = -1;

    /** If the memory never rests for so long, its node died while it changed it. */
    private static final int MAX_LOOKS = 100_000;

    private static final long NONE = -1;

    private final UnsafeBuffer memory;
    private final int capacity;
    private final int counts;
    private final ExpandableArrayBuffer found = new ExpandableArrayBuffer(1_024);
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer(1_024);

    /** Number of the latest change when this reader began: it needs no removal from before. */
    private long firstChange;
    private long position;

    /** All changes up to this one were read. */
    private long readChange;

    /** Up to where entries are read in the order of the memory, not of their changes. */
    private long lapEnd;

    /** Number of the latest change when that lap began. */
    private long lapChange;

    /** Takes what {@link #poll} reads. */
    @FunctionalInterface
    public interface EntryHandler
    {
        /** An entry changed, or existed when the reader began. The buffer is valid during the call. */
        void onEntry(DirectBuffer buffer, int offset, int length);
    }

    /**
     * @param memory of a table.
     * @param length of its entries' memory, a power of two.
     */
    public TableReader(final UnsafeBuffer memory, final int length)
    {
        if (memory.capacity() < TableDescriptor.length(length))
        {
            throw new IllegalArgumentException("memory of " + memory.capacity() + " bytes for a table of " + length);
        }

        this.memory = memory;
        capacity = length;
        counts = TableDescriptor.counts(length);
        beginLap(tail());
        firstChange = lapChange;
    }

    /** Continues at the position of a reader that used another mapping of the same table. */
    public void resumeFrom(final TableReader previous)
    {
        firstChange = previous.firstChange;
        position = previous.position;
        readChange = previous.readChange;
        lapEnd = previous.lapEnd;
        lapChange = previous.lapChange;
    }

    /** Number of bytes that current entries take. */
    public long usedLength()
    {
        return memory.getLongVolatile(counts + TableDescriptor.USED_OFFSET);
    }

    /** Whether clients may put an entry now: it is removed, not longer than the one that it replaces, or fits. */
    public boolean hasRoom(final DirectBuffer entry, final int offset, final int length)
    {
        if (usedLength() + TableDescriptor.entry(length) <= capacity / 2 || EntryFlyweight.isRemoved(entry, offset))
        {
            return true;
        }

        final int known = look(entry, offset);
        final int growth = length - EntryFlyweight.keyEnd(entry, offset) - known;
        return known != NO_VALUE && (growth <= 0 || usedLength() + growth <= capacity / 2);
    }

    /** Returns true if writes that are not applied yet could use up half of the reserve above the clients' limit. */
    public boolean mayOverflow(final long pendingLength)
    {
        return pendingLength > 0 && usedLength() + pendingLength > capacity / 2 + capacity / 16;
    }

    /** Returns the table space in bytes that an entry occupies. */
    public static int storedLength(final int entryLength)
    {
        return RecordDescriptor.aligned(TableDescriptor.entry(entryLength));
    }

    /** Whether an entry of this length fits into the table at all. */
    public boolean admits(final int entryLength)
    {
        return TableDescriptor.entry(entryLength) <= capacity / 32;
    }

    /**
     * Copies the value of a key.
     *
     * @param entry with the name and the key, see {@link EntryFlyweight#put}.
     * @return the length of the value, or {@link #NO_VALUE}.
     */
    public int get(final DirectBuffer entry, final int offset, final MutableDirectBuffer value, final int valueOffset)
    {
        final int length = look(entry, offset);
        if (length > 0)
        {
            value.putBytes(valueOffset, found, 0, length);
        }
        return length;
    }

    /** Copies the value of a key to the buffer of found ones. Returns as {@link #get}. */
    private int look(final DirectBuffer entry, final int offset)
    {
        int length = NO_VALUE;
        boolean isStable = false;
        for (int i = 0; i < MAX_LOOKS && !isStable; i++)
        {
            final long changes = memory.getLongVolatile(counts + TableDescriptor.CHANGES_OFFSET);
            length = find(entry, offset);
            VarHandle.loadLoadFence();
            isStable = (changes & 1) == 0 &&
                changes == memory.getLongVolatile(counts + TableDescriptor.CHANGES_OFFSET);
        }

        return length;
    }

    /** The length of what it copies may be wrong until the memory was seen to be stable. */
    private int find(final DirectBuffer key, final int keyOffset)
    {
        int record = memory.getInt(TableDescriptor.slot(memory, capacity, key, keyOffset)) - 1;
        // bounded, as the memory may change meanwhile, and be corrupt
        for (int i = 0; i < capacity && isRecord(record); i += RecordDescriptor.BODY_OFFSET)
        {
            final int entry = TableDescriptor.entry(record);
            final int length = TableDescriptor.entryLength(memory, record);
            if (isEntry(record, length) && EntryFlyweight.isSameKey(key, keyOffset, memory, entry))
            {
                final int keyEnd = EntryFlyweight.keyEnd(key, keyOffset);
                if (EntryFlyweight.isRemoved(memory, entry) || length < keyEnd)
                {
                    return NO_VALUE;
                }
                found.putBytes(0, memory, entry + keyEnd, length - keyEnd);
                return length - keyEnd;
            }
            record = memory.getInt(record + TableDescriptor.NEXT_OFFSET) - 1;
        }

        return NO_VALUE;
    }

    private boolean isRecord(final int record)
    {
        return record >= 0 && record <= capacity - TableDescriptor.entry(EntryFlyweight.HEADER_LENGTH) &&
            (record & RecordDescriptor.ALIGNMENT - 1) == 0;
    }

    private boolean isEntry(final int record, final int length)
    {
        return length >= EntryFlyweight.HEADER_LENGTH &&
            length <= Math.min(EntryFlyweight.MAX_LENGTH, capacity - TableDescriptor.entry(record));
    }

    /** Whether the table lacks nothing that other nodes had when its node started. */
    public boolean isComplete()
    {
        return memory.getLongVolatile(counts + TableDescriptor.COMPLETE_OFFSET) != 0;
    }

    /**
     * Reads entries: first the current ones, then each change, removals too. What was replaced meanwhile is left out.
     * If this reader fell behind by a whole lap of the memory, it may read an entry twice. Returns the number of
     * entries read, of at most {@code limit} records looked at.
     */
    public int poll(final EntryHandler handler, final int limit)
    {
        int count = 0;
        for (int i = 0; i < limit && position < memory.getLongVolatile(capacity + MessageLog.HEAD_OFFSET); i++)
        {
            final int length = copyEntry();
            if (length > 0)
            {
                count++;
                handler.onEntry(copy, 0, length);
            }
            endLap();
        }

        endLap();
        return count;
    }

    /** Whether nothing is left to read now. */
    public boolean isAtEnd()
    {
        return position >= memory.getLongVolatile(capacity + MessageLog.HEAD_OFFSET);
    }

    /** Moves on by a record. Returns the length of its entry, or 0 if that is not to be read. */
    private int copyEntry()
    {
        final long before = tail();
        if (position < before)
        {
            beginLap(before); // overtaken: what is current was moved to the head
        }

        final int record = (int)position & capacity - 1;
        final int recordLength = RecordDescriptor.length(memory, record);
        final int length = recordLength - RecordDescriptor.BODY_OFFSET;
        final long change = memory.getLong(record + TableDescriptor.CHANGE_OFFSET);
        final boolean isWanted = RecordDescriptor.kind(memory, record) == RecordDescriptor.ENTRY &&
            !RecordDescriptor.is(memory, record, TableDescriptor.REPLACED) && change > readChange &&
            isEntry(record, length);
        if (isWanted)
        {
            copy.putBytes(0, memory, TableDescriptor.entry(record), length);
        }
        VarHandle.loadLoadFence();
        if (tail() > position)
        {
            return 0; // overwritten perhaps: the next call begins at the tail
        }
        if (recordLength < RecordDescriptor.ALIGNMENT || recordLength > capacity - record ||
            isWanted && !EntryFlyweight.isValid(copy, 0, length))
        {
            throw new IllegalStateException("corrupt table: a record of " + recordLength + " bytes at " + record);
        }

        position += RecordDescriptor.aligned(recordLength);
        if (!isWanted || change <= firstChange && EntryFlyweight.isRemoved(copy, 0))
        {
            return 0;
        }
        readChange = lapEnd == NONE ? change : readChange;
        return length;
    }

    private void beginLap(final long tail)
    {
        position = tail;
        lapChange = memory.getLongVolatile(counts + TableDescriptor.LATEST_OFFSET);
        lapEnd = memory.getLongVolatile(capacity + MessageLog.HEAD_OFFSET);
    }

    private void endLap()
    {
        if (lapEnd != NONE && position >= lapEnd)
        {
            readChange = lapChange;
            lapEnd = NONE;
        }
    }

    private long tail()
    {
        return memory.getLongVolatile(capacity + MessageLog.TAIL_OFFSET);
    }
}
