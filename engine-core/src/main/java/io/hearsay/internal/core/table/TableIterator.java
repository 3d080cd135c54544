package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Iterates over the visible values in table memory while the engine modifies the table. A key that exists during the
 * whole iteration is returned exactly once, and any other key at most once. Not thread-safe.
 */
public final class TableIterator
{
    private final TableReader reader;
    private final DirectBuffer memory;
    private final byte[] name;

    /** The entries of one index slot, each preceded by its length. */
    private final ExpandableArrayBuffer copies = new ExpandableArrayBuffer();
    private long cursor;
    private int end;
    private int offset;
    private int length;

    /**
     * Creates an iterator that is positioned before the first entry.
     *
     * @param name the name of a table in UTF-8, or null for all tables.
     */
    public TableIterator(final TableReader reader, final byte[] name)
    {
        this.reader = reader;
        this.name = name;
        memory = reader.memory();
    }

    /** Positions this iterator before the first entry. */
    public void reset()
    {
        cursor = 0;
        end = 0;
        offset = 0;
        length = 0;
    }

    /**
     * Advances to the next entry, and returns false if there is none.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public boolean next()
    {
        int next = offset + length;
        while (next == end)
        {
            if (cursor >= TableIndex.END)
            {
                return false;
            }
            readSlot();
            next = 0;
        }
        length = copies.getInt(next);
        offset = next + Integer.BYTES;
        return true;
    }

    /** Returns the buffer with the current entry, which is valid until the next call of {@link #next()}. */
    public DirectBuffer buffer()
    {
        return copies;
    }

    public int offset()
    {
        return offset;
    }

    public int length()
    {
        return length;
    }

    private void readSlot()
    {
        offset = 0;
        length = 0;
        while (true)
        {
            end = 0;
            final long epoch = reader.epoch();
            final int slotCount = reader.slotCount();
            final boolean isConsistent = slotCount == 0 || copyChain(TableIndex.slotAt(cursor, slotCount), slotCount);
            if (reader.isUnchanged(epoch))
            {
                if (!isConsistent)
                {
                    end = 0;
                    throw TableReader.corrupt();
                }
                cursor = slotCount == 0 ? TableIndex.END : TableIndex.advance(cursor, slotCount);
                return;
            }
        }
    }

    private boolean copyChain(final int slot, final int slotCount)
    {
        int record = reader.first(slot);
        for (int i = reader.maxChainLength(); record != TableRecord.NONE; i--)
        {
            final int entry = TableRecord.entry(record);
            final int entryLength = reader.entryLength(record);
            if (entryLength == 0 || i == 0 || end > reader.layout().tableLength / 2)
            {
                return false;
            }
            if (!EntryFlyweight.isRemoved(memory, entry) && !TableRecord.isHidden(memory, record) &&
                (name == null || EntryFlyweight.hasName(memory, entry, entryLength, name)))
            {
                final int copy = end + Integer.BYTES;
                copies.putInt(end, entryLength);
                copies.putBytes(copy, memory, entry, entryLength);
                if (!EntryFlyweight.isValid(copies, copy, entryLength))
                {
                    return false;
                }
                // While a slot is being split, its chain also contains the entries of the other half.
                final boolean isInSlot = TableIndex.slot(reader.hash(copies, copy), slotCount) == slot;
                end = isInSlot && !reader.isExpired(copies, copy) ? copy + entryLength : end;
            }
            record = reader.next(record);
        }
        return true;
    }
}
