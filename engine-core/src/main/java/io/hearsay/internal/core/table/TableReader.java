package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads a table in shared memory, from any process, while the engine modifies the table. The engine does not track or
 * wait for readers, so a slow reader may miss intermediate values of a key. A read never returns a value that had been
 * replaced before the read began. Not thread-safe.
 */
public final class TableReader
{
    /** Result of {@link #get}: the key has no value. */
    public static final int NO_VALUE = -1;

    /**
     * The maximum number of attempts to read shared memory without overlapping a write by the engine. If every attempt
     * fails, the engine probably died in the middle of a write.
     */
    private static final int MAX_READ_ATTEMPTS = 100_000;

    private static final long NONE = -1;

    private final UnsafeBuffer memory;
    private final int capacity;
    private final int metadataOffset;
    private final ExpandableArrayBuffer valueBuffer = new ExpandableArrayBuffer(1_024);
    private final ExpandableArrayBuffer copy = new ExpandableArrayBuffer(1_024);

    /**
     * The value of the table's change counter when this reader was created. The reader does not report keys that were
     * removed before its creation.
     */
    private long firstChange;
    private long position;

    /** The value of the table's change counter up to which this reader has read every change, inclusive. */
    private long readChange;

    /**
     * Position at which the current full table scan ends, or {@link #NONE} if no scan is in progress. A scan reads
     * entries in storage order, which can differ from the order in which they were written.
     */
    private long scanEnd;

    /** Value of the table's change counter when the current full table scan began. */
    private long scanChange;

    /** Receives the entries that {@link #poll} reads. */
    @FunctionalInterface
    public interface EntryHandler
    {
        /**
         * Handles a table entry. The reader calls this method for the table's initial entries, and then for entries
         * that change. The buffer is valid only during the call.
         */
        void onEntry(DirectBuffer buffer, int offset, int length);
    }

    /**
     * Creates a reader that starts with the table's current entries.
     *
     * @param memory the table memory.
     * @param length the length of the record section, which is a power of two.
     */
    public TableReader(final UnsafeBuffer memory, final int length)
    {
        if (memory.capacity() < TableDescriptor.length(length))
        {
            throw new IllegalArgumentException(
                "A buffer of " + memory.capacity() + " bytes is too small for a table of " + length +
                " bytes and its index. Provide at least " + TableDescriptor.length(length) + " bytes.");
        }

        this.memory = memory;
        capacity = length;
        metadataOffset = TableDescriptor.metadataOffset(length);
        beginScan(tail());
        firstChange = scanChange;
    }

    /** Copies the read position from a previous reader, after the same table has been memory-mapped again. */
    public void resumeFrom(final TableReader previous)
    {
        firstChange = previous.firstChange;
        position = previous.position;
        readChange = previous.readChange;
        scanEnd = previous.scanEnd;
        scanChange = previous.scanChange;
    }

    /** Returns the number of bytes that the table's entries occupy, excluding old versions that have been replaced. */
    public long usedLength()
    {
        return memory.getLongVolatile(metadataOffset + TableDescriptor.USED_OFFSET);
    }

    /**
     * Returns true if the table has capacity for a client's write. Removals and updates that do not enlarge an entry
     * are always allowed. Any other write must leave the table at most half full.
     */
    public boolean hasCapacity(final DirectBuffer entry, final int offset, final int length)
    {
        if (usedLength() + TableDescriptor.entry(length) <= capacity / 2 || EntryFlyweight.isRemoved(entry, offset))
        {
            return true;
        }

        final int known = lookup(entry, offset);
        final int growth = length - EntryFlyweight.keyEnd(entry, offset) - known;
        return known != NO_VALUE && (growth <= 0 || usedLength() + growth <= capacity / 2);
    }

    /**
     * Returns true if the pending writes could bring the table close to overflowing, which means more than 9/16 full.
     * This threshold is midway between the level at which clients stop adding entries (8/16) and the level at which the
     * engine rejects entries (10/16).
     */
    public boolean mayOverflow(final long pendingLength)
    {
        return pendingLength > 0 && usedLength() + pendingLength > capacity / 2 + capacity / 16;
    }

    /** Returns the table space in bytes that an entry occupies. */
    public static int storedLength(final int entryLength)
    {
        return RecordDescriptor.aligned(TableDescriptor.entry(entryLength));
    }

    /**
     * Returns true if the given length is at most the maximum length of a table entry. Does not check whether the table
     * has enough free space.
     */
    public boolean isLengthAllowed(final int entryLength)
    {
        return TableDescriptor.entry(entryLength) <= capacity / 32;
    }

    /**
     * Copies the value of a key to the given buffer.
     *
     * @param entry an entry that contains the table name and key, as written by {@link EntryFlyweight#put}.
     * @return the length of the value, or {@link #NO_VALUE}.
     */
    public int get(final DirectBuffer entry, final int offset, final MutableDirectBuffer value, final int valueOffset)
    {
        final int length = lookup(entry, offset);
        if (length > 0)
        {
            value.putBytes(valueOffset, valueBuffer, 0, length);
        }
        return length;
    }

    /**
     * Copies a key's value to a scratch buffer, and retries if the engine modified the table meanwhile. Returns the
     * value's length, or {@link #NO_VALUE}.
     */
    private int lookup(final DirectBuffer entry, final int offset)
    {
        int length = NO_VALUE;
        boolean isStable = false;
        for (int i = 0; i < MAX_READ_ATTEMPTS && !isStable; i++)
        {
            final long changes = memory.getLongVolatile(metadataOffset + TableDescriptor.SEQUENCE_LOCK_OFFSET);
            length = find(entry, offset);
            VarHandle.loadLoadFence();
            isStable = (changes & 1) == 0 &&
                changes == memory.getLongVolatile(metadataOffset + TableDescriptor.SEQUENCE_LOCK_OFFSET);
        }

        return length;
    }

    /**
     * Makes one attempt to read a key's value. The caller must then check the table's seqlock, and discard the value if
     * the table was modified during the read.
     */
    private int find(final DirectBuffer key, final int keyOffset)
    {
        int record = memory.getInt(TableDescriptor.slot(memory, capacity, key, keyOffset)) - 1;
        // The loop is bounded because a concurrent write or corruption could create a cycle in the hash chain.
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
                valueBuffer.putBytes(0, memory, entry + keyEnd, length - keyEnd);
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

    /** Returns true if the node has finished its initial table sync. */
    public boolean isComplete()
    {
        return memory.getLongVolatile(metadataOffset + TableDescriptor.COMPLETE_OFFSET) != 0;
    }

    /**
     * Reads the table's current entries first, and then each change, including removals. Entries that have already been
     * replaced are skipped. If the engine overwrites records that this reader has not reached, the reader rescans the
     * table and may report an entry twice.
     *
     * @param limit the maximum number of records to examine.
     * @return the number of entries passed to the handler.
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
            endScan();
        }

        endScan();
        return count;
    }

    /** Returns true if this reader has caught up with the writer. */
    public boolean isAtEnd()
    {
        return position >= memory.getLongVolatile(capacity + MessageLog.HEAD_OFFSET);
    }

    /**
     * Reads the next record and copies the table entry that it contains. Returns the entry length, or 0 if the record
     * has no new entry for this reader.
     */
    private int copyEntry()
    {
        final long before = tail();
        if (position < before)
        {
            // Compaction has moved or discarded records that this reader had not reached, so rescan the table.
            beginScan(before);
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
            // The engine may have overwritten the table entry while it was being copied, so discard the copy. The next
            // read rescans the table.
            return 0;
        }
        if (recordLength < RecordDescriptor.ALIGNMENT || recordLength > capacity - record ||
            isWanted && !EntryFlyweight.isValid(copy, 0, length))
        {
            throw new IllegalStateException(
                "The table is corrupt: invalid record of " + recordLength + " bytes at offset " + record + ".");
        }

        position += RecordDescriptor.aligned(recordLength);
        if (!isWanted || change <= firstChange && EntryFlyweight.isRemoved(copy, 0))
        {
            return 0;
        }
        readChange = scanEnd == NONE ? change : readChange;
        return length;
    }

    private void beginScan(final long tail)
    {
        position = tail;
        scanChange = memory.getLongVolatile(metadataOffset + TableDescriptor.LATEST_OFFSET);
        scanEnd = memory.getLongVolatile(capacity + MessageLog.HEAD_OFFSET);
    }

    private void endScan()
    {
        if (scanEnd != NONE && position >= scanEnd)
        {
            readChange = scanChange;
            scanEnd = NONE;
        }
    }

    private long tail()
    {
        return memory.getLongVolatile(capacity + MessageLog.TAIL_OFFSET);
    }
}
