package io.hearsay.internal.core.table;

import io.hearsay.internal.core.counters.TableRows;
import org.agrona.BitUtil;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Counts the keys, bytes and writes of each table in the {@link TableRows}, so that no reader has to scan the store.
 * <p>
 * The number of tables is unlimited, but the number of slots is not. A table gets an empty slot with its first value,
 * and keeps it for as long as it has values. If there is no empty slot, the table is counted in
 * {@link TableRows#OTHERS} until it is empty again. All values of a table are therefore counted in the same slot.
 */
@NullMarked
final class TableCounts
{
    private static final int BUCKETS_PER_SLOT = 4;

    private final UnsafeBuffer memory;
    private final long seed;
    private final TableRows rows;
    private final Long2LongHashMap slotByTable;
    private final long[] tableBySlot;

    /** The length of the values in {@link TableRows#OTHERS}, by a hash of their table. Zero proves a table empty. */
    private final int[] otherLengths;
    private int lastAssigned;

    TableCounts(final UnsafeBuffer memory, final long seed, final TableRows rows)
    {
        this.memory = memory;
        this.seed = seed;
        this.rows = rows;
        slotByTable = new Long2LongHashMap(rows.slotCount() * 3 / 2, Hashing.DEFAULT_LOAD_FACTOR, TableRows.OTHERS);
        tableBySlot = new long[rows.slotCount()];
        otherLengths = new int[BitUtil.findNextPositivePowerOfTwo(rows.slotCount() * BUCKETS_PER_SLOT)];
    }

    /**
     * Counts a new record.
     *
     * @param old the record that it replaces, or {@link TableRecord#NONE}.
     */
    void onPut(final int record, final int old)
    {
        if (rows.slotCount() == 0)
        {
            return;
        }

        final int entry = TableRecord.entry(record);
        final long table = EntryFlyweight.longNameHash(memory, entry, seed);
        final int length = valueLength(record);
        final int oldLength = valueLength(old);
        final int growth = length - oldLength;
        int slot = (int)slotByTable.get(table);
        if (slot == TableRows.OTHERS)
        {
            final int bucket = (int)table & otherLengths.length - 1;
            if (growth > 0 && otherLengths[bucket] == 0 && EntryFlyweight.nameLength(memory, entry) > 0)
            {
                slot = assignSlot(table, entry);
            }
            if (slot == TableRows.OTHERS)
            {
                otherLengths[bucket] += growth;
            }
        }

        final boolean isExpiry = length == 0 && EntryFlyweight.hasFlag(memory, entry, EntryFlyweight.EXPIRED);
        rows.add(
            slot,
            keyCount(record, length) - keyCount(old, oldLength),
            expiringCount(record, length) - expiringCount(old, oldLength),
            growth,
            isExpiry ? 0 : 1);
    }

    /** Searches in round-robin order, so that a table that is often empty keeps its slot as long as possible. */
    private int assignSlot(final long table, final int entry)
    {
        final int namedCount = rows.slotCount() - 1;
        for (int i = 0; i < namedCount; i++)
        {
            final int slot = 1 + (lastAssigned + i) % namedCount;
            if (rows.isEmpty(slot))
            {
                slotByTable.remove(tableBySlot[slot]);
                slotByTable.put(table, slot);
                tableBySlot[slot] = table;
                lastAssigned = slot;
                rows.assign(
                    slot, memory, entry + EntryFlyweight.HEADER_LENGTH, EntryFlyweight.nameLength(memory, entry));
                return slot;
            }
        }
        return TableRows.OTHERS;
    }

    private int keyCount(final int record, final int valueLength)
    {
        return valueLength > 0 && !TableRecord.isHidden(memory, record) ? 1 : 0;
    }

    private int expiringCount(final int record, final int valueLength)
    {
        return keyCount(record, valueLength) > 0 && EntryFlyweight.hasExpiry(memory, TableRecord.entry(record)) ? 1 : 0;
    }

    /** Returns the space that a value occupies, or 0 for a tombstone or no record. */
    private int valueLength(final int record)
    {
        if (record == TableRecord.NONE || EntryFlyweight.isRemoved(memory, TableRecord.entry(record)))
        {
            return 0;
        }
        return TableRecord.footprint(TableRecord.entryLength(memory, record));
    }
}
