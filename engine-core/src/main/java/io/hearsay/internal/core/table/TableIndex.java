package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;

import io.hearsay.internal.core.env.WorkBudget;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A chained hash index from keys to records, which grows one slot at a time by linear hashing (Litwin, 1980). A
 * <em>link</em> is the offset of a slot or of a record's <code>next</code> field.
 * <p>
 * The index is consistent after every single write, so a reader never waits for the writer. Chains are split by
 * unzipping them (Triplett, McKenney and Walpole, 2011). Instead of waiting for readers between the steps, the writer
 * changes the epoch, and a reader whose lookup overlaps such a change repeats the lookup.
 * <p>
 * A <em>cursor</em> enumerates the slots in the order of their bit-reversed numbers. A split therefore never moves a
 * key across a cursor, and a scan visits each key at most once, even if the index grows in the meantime.
 * <p>
 * The writer has a private <em>filter</em> for each slot, with one of 16 bits set for each key in the chain. Most new
 * keys are therefore found to be absent, and are inserted, without reading a record.
 */
final class TableIndex
{
    /** The cursor after the last slot. A scan starts at 0. */
    static final long END = 1L << Integer.SIZE;

    /** The link to a key that has no record. */
    static final int ABSENT = -1;

    /** The work of following one chain, which is short but rarely in the processor's cache. */
    private static final int CHAIN_COST = 12 * WorkBudget.RECORD;

    /** Splits make readers repeat their lookups, so the index catches up long before the next segment is added. */
    private static final int SPLITS_PER_WRITE = 8;

    private final WorkBudget budget;
    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final long seed;

    /** The filters of each segment's slots. An element is null until the index uses that segment. */
    private final char[][] filters;
    private final int filterShift;
    private int slotCount;

    /** Creates an empty index in the given number of segments, overwriting any index that they contain. */
    TableIndex(
        final UnsafeBuffer memory,
        final TableLayout layout,
        final int segmentCount,
        final long seed,
        final WorkBudget budget)
    {
        this.budget = budget;
        this.memory = memory;
        this.layout = layout;
        this.seed = seed;
        filters = new char[layout.maxSegments][];
        filterShift = Integer.numberOfTrailingZeros(layout.slotsPerSegment);
        invalidateReaders();
        for (int i = 0; i < segmentCount; i++)
        {
            filters[i] = new char[layout.slotsPerSegment];
            memory.setMemory(layout.segment(i), layout.indexLength, (byte)0);
        }
        slotCount = segmentCount * layout.slotsPerSegment;
        memory.putLong(TableLayout.SEED_OFFSET, seed);
        memory.putIntRelease(TableLayout.SLOT_COUNT_OFFSET, slotCount);
    }

    static int slot(final int hash, final int slotCount)
    {
        final int half = Integer.highestOneBit(slotCount);
        final int slot = hash & 2 * half - 1;
        return slot < slotCount ? slot : slot - half;
    }

    private static int slotAt(final long cursor, final int slotCount)
    {
        return slot(Integer.reverse((int)cursor), slotCount);
    }

    private static long advance(final long cursor, final int slotCount)
    {
        final int half = Integer.highestOneBit(slotCount);
        final boolean isSplit = (slotAt(cursor, slotCount) & half - 1) < slotCount - half;
        return cursor + (END >> Integer.numberOfTrailingZeros(half) + (isSplit ? 1 : 0));
    }

    /** Returns the first record of the slot at a cursor, or {@link TableRecord#NONE}. */
    int first(final long cursor)
    {
        budget.spend(CHAIN_COST);
        return memory.getInt(layout.slotOffset(slotAt(cursor, slotCount)));
    }

    long advance(final long cursor)
    {
        return advance(cursor, slotCount);
    }

    /** Returns the link to the record with an entry's table name and key, or {@link #ABSENT}. */
    int find(final DirectBuffer buffer, final int entry)
    {
        budget.spend(CHAIN_COST);
        final int hash = EntryFlyweight.keyHash(buffer, entry, seed);
        final int slot = slot(hash, slotCount);
        if ((filter(slot) & filterBit(hash)) == 0)
        {
            return ABSENT;
        }

        int link = layout.slotOffset(slot);
        for (int record = memory.getInt(link); record != TableRecord.NONE; record = memory.getInt(link))
        {
            if (EntryFlyweight.isSameKey(buffer, entry, memory, TableRecord.entry(record)))
            {
                return link;
            }
            link = record + TableRecord.NEXT_OFFSET;
        }
        return ABSENT;
    }

    /** Returns the record to which a link refers, or {@link TableRecord#NONE}. */
    int record(final int link)
    {
        return link == ABSENT ? TableRecord.NONE : memory.getInt(link);
    }

    /** Atomically puts a record in the place of the record to which a link refers, or at the start of its chain. */
    void replace(final int link, final int record)
    {
        if (link == ABSENT)
        {
            final int hash = hash(record);
            final int slot = slot(hash, slotCount);
            filter(slot, filter(slot) | filterBit(hash));
            memory.putInt(record + TableRecord.NEXT_OFFSET, memory.getInt(layout.slotOffset(slot)));
            memory.putIntRelease(layout.slotOffset(slot), record);
        }
        else
        {
            memory.putInt(record + TableRecord.NEXT_OFFSET, TableRecord.next(memory, memory.getInt(link)));
            memory.putIntRelease(link, record);
        }
    }

    void remove(final int link)
    {
        final int removed = memory.getInt(link);
        final int slot = slot(hash(removed), slotCount);
        memory.putIntRelease(link, TableRecord.next(memory, removed));
        int filter = 0;
        for (int record = memory.getInt(layout.slotOffset(slot)); record != TableRecord.NONE;
            record = TableRecord.next(memory, record))
        {
            filter |= filterBit(hash(record));
        }
        filter(slot, filter);
    }

    /** Starts using a few more slots. Returns false if the given number of segments has no unused ones. */
    boolean grow(final int segmentCount)
    {
        final int end = Math.min(slotCount + SPLITS_PER_WRITE, segmentCount * layout.slotsPerSegment);
        final boolean hasUnusedSlots = slotCount < end;
        while (slotCount < end)
        {
            split();
        }
        return hasUnusedSlots;
    }

    private void split()
    {
        final int half = Integer.highestOneBit(slotCount);
        final int highSlot = slotCount;
        int lowLink = layout.slotOffset(highSlot - half);
        int highLink = layout.slotOffset(highSlot);
        int lowFilter = 0;
        int highFilter = 0;
        int record = memory.getInt(lowLink);
        budget.spend(record == TableRecord.NONE ? WorkBudget.RECORD : CHAIN_COST);
        memory.putInt(highLink, record);
        memory.putIntRelease(TableLayout.SLOT_COUNT_OFFSET, ++slotCount);
        for (; record != TableRecord.NONE; record = TableRecord.next(memory, record))
        {
            final int hash = hash(record);
            if ((hash & half) == 0)
            {
                relink(lowLink, record);
                lowLink = record + TableRecord.NEXT_OFFSET;
                lowFilter |= filterBit(hash);
            }
            else
            {
                relink(highLink, record);
                highLink = record + TableRecord.NEXT_OFFSET;
                highFilter |= filterBit(hash);
            }
        }
        relink(lowLink, TableRecord.NONE);
        relink(highLink, TableRecord.NONE);
        if (filters[highSlot >> filterShift] == null)
        {
            filters[highSlot >> filterShift] = new char[layout.slotsPerSegment];
        }
        filter(highSlot - half, lowFilter);
        filter(highSlot, highFilter);
    }

    private int hash(final int record)
    {
        return EntryFlyweight.keyHash(memory, TableRecord.entry(record), seed);
    }

    /** Selects a bit with the upper four bits of a hash, which no slot number uses. */
    private static int filterBit(final int hash)
    {
        return 1 << (hash >>> Integer.SIZE - 4);
    }

    private int filter(final int slot)
    {
        return filters[slot >> filterShift][slot & layout.slotsPerSegment - 1];
    }

    private void filter(final int slot, final int filter)
    {
        filters[slot >> filterShift][slot & layout.slotsPerSegment - 1] = (char)filter;
    }

    private void relink(final int link, final int record)
    {
        if (memory.getInt(link) != record)
        {
            invalidateReaders();
            memory.putIntRelease(link, record);
        }
    }

    /** Makes the lookups that are in progress start again. Must precede the reuse of any record's memory. */
    void invalidateReaders()
    {
        memory.putLongRelease(TableLayout.EPOCH_OFFSET, memory.getLong(TableLayout.EPOCH_OFFSET) + 1);
        VarHandle.storeStoreFence();
    }
}
