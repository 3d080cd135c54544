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
 */
final class TableIndex
{
    /** The cursor after the last slot. A scan starts at 0. */
    static final long END = 1L << Integer.SIZE;

    /** The work of following one chain, which is short but rarely in the processor's cache. */
    private static final int CHAIN_COST = 12 * WorkBudget.RECORD;

    /** Splits make readers repeat their lookups, so the index catches up long before the next segment is added. */
    private static final int SPLITS_PER_WRITE = 8;

    private final WorkBudget budget;
    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final long seed;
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
        invalidateReaders();
        for (int i = 0; i < segmentCount; i++)
        {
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

    /** Returns the link to the record with an entry's table name and key, or the empty link that ends the chain. */
    int find(final DirectBuffer buffer, final int entry)
    {
        budget.spend(CHAIN_COST);
        int link = layout.slotOffset(slot(EntryFlyweight.keyHash(buffer, entry, seed), slotCount));
        int record = memory.getInt(link);
        while (record != TableRecord.NONE &&
            !EntryFlyweight.isSameKey(buffer, entry, memory, TableRecord.entry(record)))
        {
            link = record + TableRecord.NEXT_OFFSET;
            record = memory.getInt(link);
        }
        return link;
    }

    /** Atomically puts a record in the place of the record to which a link refers, if any. */
    void replace(final int link, final int record)
    {
        final int old = memory.getInt(link);
        memory.putInt(record + TableRecord.NEXT_OFFSET, old == TableRecord.NONE ? old : TableRecord.next(memory, old));
        memory.putIntRelease(link, record);
    }

    void remove(final int link)
    {
        memory.putIntRelease(link, TableRecord.next(memory, memory.getInt(link)));
    }

    /** Starts using a few more slots, if the given number of segments has unused ones. */
    void grow(final int segmentCount)
    {
        for (int i = 0; i < SPLITS_PER_WRITE && slotCount < segmentCount * layout.slotsPerSegment; i++)
        {
            budget.spend(CHAIN_COST);
            split();
        }
    }

    private void split()
    {
        final int half = Integer.highestOneBit(slotCount);
        int lowLink = layout.slotOffset(slotCount - half);
        int highLink = layout.slotOffset(slotCount);
        int record = memory.getInt(lowLink);
        memory.putInt(highLink, record);
        memory.putIntRelease(TableLayout.SLOT_COUNT_OFFSET, ++slotCount);
        for (; record != TableRecord.NONE; record = TableRecord.next(memory, record))
        {
            if ((EntryFlyweight.keyHash(memory, TableRecord.entry(record), seed) & half) == 0)
            {
                relink(lowLink, record);
                lowLink = record + TableRecord.NEXT_OFFSET;
            }
            else
            {
                relink(highLink, record);
                highLink = record + TableRecord.NEXT_OFFSET;
            }
        }
        relink(lowLink, TableRecord.NONE);
        relink(highLink, TableRecord.NONE);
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
