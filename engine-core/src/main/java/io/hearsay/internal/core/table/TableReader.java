package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

import io.hearsay.internal.core.spi.Warning;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Looks up keys in table memory, from any process, while the engine modifies the table. The engine does not track
 * readers, and a reader does not wait for the engine. A lookup is repeated only if the engine has made progress that
 * could have misled it; see {@link TableIndex}. Not thread-safe.
 */
public final class TableReader
{
    /** Result of {@link #get}: the key has no value. */
    public static final int NO_VALUE = -1;

    /** The deadline of a value that does not expire. */
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    private static final int INCONSISTENT = -2;

    /** The state of a replica that has the cluster's tables, and is not missing entries for lack of space. */
    private static final int IN_SYNC = 1;

    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final ExpandableArrayBuffer lastEntry = new ExpandableArrayBuffer();
    private final NanoClock nanoClock;
    private long lastDeadlineUs;
    private int lastRecord;

    /** The sequence number of each segment in the log, as it was last seen. Is null until it is needed. */
    private long[] sequences;
    private long lastEpoch;
    private boolean wasHidden;
    private boolean wasShared;

    private enum Wanted
    {
        VALUE, HEADER, ENTRY_LENGTH
    }

    /**
     * Creates a reader.
     *
     * @param memory the table memory.
     * @param tableLength the engine's <code>tableLength</code>.
     * @param nanoClock the engine's monotonic clock.
     */
    public TableReader(final UnsafeBuffer memory, final int tableLength, final NanoClock nanoClock)
    {
        this.memory = memory;
        this.nanoClock = nanoClock;
        layout = new TableLayout(tableLength);
    }

    /** Returns the record from which the latest successful {@link #get} has copied its value. */
    public int lastRecord()
    {
        return lastRecord;
    }

    /** Returns a copy of the entry that the latest successful {@link #get} has found. */
    public DirectBuffer lastEntry()
    {
        return lastEntry;
    }

    /** Returns true if readers must treat the entry that the latest {@link #copyEntry} has found as absent. */
    public boolean wasHidden()
    {
        return wasHidden;
    }

    /** Returns true if the entry that the latest {@link #copyEntry} has copied is a value that readers see. */
    public boolean isVisible(final DirectBuffer copy)
    {
        return !wasHidden && !EntryFlyweight.isRemoved(copy, 0) && !isExpired(copy, 0);
    }

    /**
     * Returns the sequence number of the segment that contains {@link #lastRecord()}. It is negative if the segment may
     * have been reused since.
     */
    public long lastSequence()
    {
        if (sequences == null)
        {
            sequences = new long[layout.maxSegments];
        }

        final int index = layout.segmentIndexAt(lastRecord);
        final long tail = memory.getLongVolatile(TableLayout.TAIL_OFFSET);
        if (sequences[index] < tail || layout.segmentIndex(memory, sequences[index]) != index)
        {
            final long head = layout.sequence(memory.getLongVolatile(TableLayout.HEAD_OFFSET));
            for (long sequence = Math.max(tail, head - layout.maxSegments + 1); sequence <= head; sequence++)
            {
                sequences[layout.segmentIndex(memory, sequence)] = sequence;
            }
        }
        return isUnchanged(lastEpoch) ? sequences[index] : -1;
    }

    /**
     * Returns true if a record still has the visible value of its key. The engine flags a record before it links the
     * replacement, and advances the tail before it reuses the memory. Any thread may call this method.
     *
     * @param sequence the sequence number of the record's segment.
     */
    public boolean isCurrent(final int record, final long sequence)
    {
        final int flags = memory.getIntVolatile(record);
        return (flags & (TableRecord.REPLACED | TableRecord.RELOCATED | TableRecord.HIDDEN)) == 0 &&
            memory.getLongVolatile(TableLayout.TAIL_OFFSET) <= sequence;
    }

    /** Returns the table time at which {@link #lastRecord()} expires, or {@link #NO_DEADLINE}. */
    public long lastDeadlineUs()
    {
        return lastDeadlineUs;
    }

    /** Returns true if a deadline has passed, which a paused engine may not have noticed. Any thread may call this. */
    public boolean hasPassed(final long deadlineUs)
    {
        return deadlineUs != NO_DEADLINE && deadlineUs <= nowUs();
    }

    /** Returns the current table time. */
    public long nowUs()
    {
        return nanoClock.nanoTime() / 1_000 + clockOffsetUs();
    }

    long clockOffsetUs()
    {
        return memory.getLongVolatile(TableLayout.MONOTONIC_CLOCK_OFFSET);
    }

    /** Returns true if a valid entry has expired. */
    boolean isExpired(final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.hasExpiry(buffer, entry) && hasPassed(EntryFlyweight.expiry(buffer, entry));
    }

    /** Returns the number of bytes that the table's values occupy. */
    public long usedLength()
    {
        return memory.getLongVolatile(TableLayout.USED_OFFSET);
    }

    /** Returns the number of bytes that the values may occupy, which is less while the system refuses more memory. */
    public long capacity()
    {
        final long refused = memory.getLongVolatile(TableLayout.REFUSED_OFFSET);
        return refused == 0 ? layout.clientLimit() : Math.min(refused, layout.clientLimit());
    }

    /**
     * Returns true if the table has capacity for a client's write. Removals and updates that do not enlarge an entry
     * are always allowed. Any other write must leave the table at most half full. Rates, roles and counters may use
     * a little more, so that application data cannot displace their entries.
     */
    public boolean hasCapacity(final DirectBuffer entry, final int offset, final int length)
    {
        final long required = usedLength() + storedLength(length);
        final long limit = capacity();
        if (required <= limit || EntryFlyweight.isRemoved(entry, offset) ||
            required <= layout.reservedLimit() && TableLimits.hasPriority(entry, offset))
        {
            return true;
        }

        final int known = lookup(entry, offset, Wanted.ENTRY_LENGTH);
        final int growth = storedLength(length) - (known == NO_VALUE ? 0 : storedLength(known));
        return growth <= 0 || usedLength() + growth <= limit;
    }

    /** Returns true if the pending writes could fill the table halfway from the clients' limit to the engine's. */
    public boolean mayOverflow(final long pendingLength)
    {
        return pendingLength > 0 && usedLength() + pendingLength > layout.reservedLimit();
    }

    /** Returns the table space in bytes that an entry occupies. */
    public static int storedLength(final int entryLength)
    {
        return TableRecord.footprint(entryLength);
    }

    /** Returns true if an entry is not too long for this table. Does not check for free space. */
    public boolean isLengthAllowed(final int entryLength)
    {
        return entryLength <= maxEntryLength();
    }

    public int maxEntryLength()
    {
        return layout.maxRecordLength - TableRecord.ENTRY_OFFSET;
    }

    /** Returns true if the node has finished its initial sync. */
    public boolean isComplete()
    {
        return memory.getIntVolatile(TableLayout.COMPLETE_OFFSET) != 0;
    }

    /** Returns true if the node has copied the cluster's tables. It may still be catching up on messages. */
    public boolean isCopied()
    {
        return memory.getIntVolatile(TableLayout.COPIED_OFFSET) != 0;
    }

    /** Returns true if a key that a later read does not find is absent. This ends while the store is full. */
    public boolean hasAllKeys()
    {
        return memory.getIntVolatile(TableLayout.COPIED_OFFSET) == IN_SYNC;
    }

    /** Returns a number that changes with every change of the table, and whenever its sync state changes. */
    public long version()
    {
        return memory.getLongVolatile(TableLayout.HEAD_OFFSET) + memory.getIntVolatile(TableLayout.COPIED_OFFSET) +
            memory.getIntVolatile(TableLayout.COMPLETE_OFFSET);
    }

    /**
     * Copies the value of a key to the given buffer. The value was current at some time during the call.
     *
     * @param entry an entry that contains the table name and key, as written by {@link EntryFlyweight#put}.
     * @return the length of the value, or {@link #NO_VALUE}.
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public int get(final DirectBuffer entry, final int offset, final MutableDirectBuffer value, final int valueOffset)
    {
        final int length = lookup(entry, offset, Wanted.VALUE);
        if (length > 0)
        {
            value.putBytes(valueOffset, lastEntry, EntryFlyweight.valueOffset(lastEntry, 0), length);
        }
        return length;
    }

    /**
     * Works like {@link #get}, but leaves the value in {@link #lastEntry()}.
     *
     * @param copiesValue false to copy only the fields before the value.
     */
    public int load(final DirectBuffer entry, final boolean copiesValue)
    {
        return lookup(entry, 0, copiesValue ? Wanted.VALUE : Wanted.HEADER);
    }

    /**
     * Copies the stored entry for a key, even if it is hidden or a tombstone.
     *
     * @return the length of the entry, or {@link #NO_VALUE} if there is none.
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public int copyEntry(final DirectBuffer key, final ExpandableArrayBuffer copy)
    {
        while (true)
        {
            final long epoch = epoch();
            final int record = find(key, 0);
            final int length = entryLength(record);
            copy.putBytes(0, memory, length == 0 ? 0 : TableRecord.entry(record), length);
            wasHidden = length != 0 && TableRecord.isHidden(memory, record);
            wasShared = length != 0 && (TableRecord.flags(memory, record) & TableRecord.SHARED) != 0;
            if (isUnchanged(epoch))
            {
                if (record != TableRecord.NONE && !EntryFlyweight.isValid(copy, 0, length))
                {
                    throw corrupt();
                }
                return record == TableRecord.NONE ? NO_VALUE : length;
            }
        }
    }

    /** Returns true if the key of the latest {@link #copyEntry} had another owner than that of its value. */
    public boolean wasShared()
    {
        return wasShared;
    }

    /** Returns the length of a key's value, which is copied to a private buffer, or else that of its whole entry. */
    private int lookup(final DirectBuffer key, final int offset, final Wanted wanted)
    {
        while (true)
        {
            final long epoch = epoch();
            final int record = find(key, offset);
            final int result;
            if (record == TableRecord.NONE)
            {
                result = NO_VALUE;
            }
            else if (record == INCONSISTENT)
            {
                result = INCONSISTENT;
            }
            else
            {
                result = read(record, wanted);
            }
            if (isUnchanged(epoch))
            {
                if (result == INCONSISTENT)
                {
                    throw corrupt();
                }
                lastRecord = record;
                lastEpoch = epoch;
                return result;
            }
        }
    }

    /** Returns the record for a key. The result is only valid if it has an {@link #entryLength}. */
    int find(final DirectBuffer key, final int offset)
    {
        final int slotCount = slotCount();
        if (slotCount == 0)
        {
            return TableRecord.NONE;
        }

        final int keyEnd = EntryFlyweight.keyEnd(key, offset);
        int record = first(TableIndex.slot(hash(key, offset), slotCount));
        for (int i = maxChainLength(); record != TableRecord.NONE; i--)
        {
            final int length = entryLength(record);
            if (length == 0 || i == 0)
            {
                return INCONSISTENT;
            }
            if (length >= keyEnd && EntryFlyweight.isSameKey(key, offset, memory, TableRecord.entry(record)))
            {
                return record;
            }
            record = next(record);
        }
        return TableRecord.NONE;
    }

    /** Returns the first record of a table's list, or NONE. It is only valid if it has an {@link #entryLength}. */
    int firstOfTable(final KeyPrefix table)
    {
        int record = firstOfBucket(table.nameHash(memory.getLong(TableLayout.SEED_OFFSET)));
        for (int i = maxChainLength(); record != TableRecord.NONE; i--)
        {
            final int length = entryLength(record);
            if (length == 0 || i == 0)
            {
                return INCONSISTENT;
            }
            if (table.hasName(memory, TableRecord.entry(record), length))
            {
                return record;
            }
            record = memory.getIntVolatile(record + TableRecord.NEWER_OFFSET);
        }

        return TableRecord.NONE;
    }

    /**
     * Passes the name of each table to a handler, in UTF-8. A table may contain only removed keys.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public void forEachName(final Consumer<byte[]> handler)
    {
        final Set<ByteBuffer> names = new HashSet<>();
        for (int bucket = 0; bucket < layout.bucketCount;)
        {
            names.clear();
            final long epoch = epoch();
            final boolean isConsistent = copyNames(bucket, names);
            if (isUnchanged(epoch))
            {
                if (!isConsistent)
                {
                    throw corrupt();
                }
                names.forEach(name -> handler.accept(name.array()));
                bucket++;
            }
        }
    }

    private boolean copyNames(final int bucket, final Set<ByteBuffer> names)
    {
        int record = firstOfBucket(bucket);
        for (int i = maxChainLength(); record != TableRecord.NONE; i--)
        {
            final int length = entryLength(record);
            if (length == 0 || i == 0)
            {
                return false;
            }

            final int entry = TableRecord.entry(record);
            final byte[] name = new byte[EntryFlyweight.nameLength(memory, entry)];
            if (EntryFlyweight.HEADER_LENGTH + name.length > length)
            {
                return false;
            }
            memory.getBytes(entry + EntryFlyweight.HEADER_LENGTH, name);
            names.add(ByteBuffer.wrap(name));
            record = memory.getIntVolatile(record + TableRecord.NEWER_OFFSET);
        }

        return true;
    }

    private int firstOfBucket(final int nameHash)
    {
        return memory.getIntVolatile(layout.bucketOffset(nameHash));
    }

    private int read(final int record, final Wanted wanted)
    {
        final boolean isForEntryLength = wanted == Wanted.ENTRY_LENGTH;
        final int entry = TableRecord.entry(record);
        final int length = entryLength(record);
        final int valueOffset = EntryFlyweight.valueOffset(memory, entry);
        if (valueOffset > length)
        {
            return INCONSISTENT;
        }
        if (EntryFlyweight.isRemoved(memory, entry) || TableRecord.isHidden(memory, record) && !isForEntryLength)
        {
            return NO_VALUE;
        }
        if (isForEntryLength)
        {
            return length;
        }

        // The flags can change while the engine reuses the memory, so the field is located by the checked offset.
        lastDeadlineUs = EntryFlyweight.hasExpiry(memory, entry) ?
            memory.getLong(entry + valueOffset - Long.BYTES, ByteOrder.BIG_ENDIAN) : NO_DEADLINE;
        lastEntry.putBytes(0, memory, entry, wanted == Wanted.VALUE ? length : valueOffset);
        return hasPassed(lastDeadlineUs) ? NO_VALUE : length - valueOffset;
    }

    UnsafeBuffer memory()
    {
        return memory;
    }

    TableLayout layout()
    {
        return layout;
    }

    long epoch()
    {
        return memory.getLongVolatile(TableLayout.EPOCH_OFFSET);
    }

    /** Returns true if everything that was read since {@link #epoch()} returned the given value is consistent. */
    boolean isUnchanged(final long epoch)
    {
        VarHandle.loadLoadFence();
        return epoch() == epoch;
    }

    /** Returns the number of index slots, which is 0 until the engine has initialized the table. */
    private int slotCount()
    {
        final int count = memory.getIntVolatile(TableLayout.SLOT_COUNT_OFFSET);
        if (count < 0 || count > layout.maxSegments * layout.slotsPerSegment)
        {
            throw corrupt();
        }
        return count;
    }

    private int hash(final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.keyHash(buffer, entry, memory.getLong(TableLayout.SEED_OFFSET));
    }

    private int first(final int slot)
    {
        return memory.getIntVolatile(layout.slotOffset(slot));
    }

    private int next(final int record)
    {
        return memory.getIntVolatile(record + TableRecord.NEXT_OFFSET);
    }

    /** Returns the length of a record's entry, or 0 if the offset or the length is out of bounds. */
    int entryLength(final int record)
    {
        final int length = layout.isRecordOffset(record) ? TableRecord.entryLength(memory, record) : 0;
        return layout.isRecord(record, length) ? length : 0;
    }

    /** Returns a bound on the length of a hash chain, which reused or corrupt memory could turn into a cycle. */
    private int maxChainLength()
    {
        return layout.tableLength / TableRecord.footprint(EntryFlyweight.HEADER_LENGTH);
    }

    static IllegalStateException corrupt()
    {
        return new IllegalStateException("The table file is corrupt. Restart the engine to rebuild it." +
            Warning.KEEP_TABLES);
    }
}
