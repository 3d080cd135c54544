package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Iterates over the visible values of one table while the engine modifies it, by following its list in
 * {@link TableLists}. A key that exists during the whole iteration is returned exactly once, and any other key at most
 * once. Not thread-safe.
 * <p>
 * Records move, so the iterator's position is a key. If that key has been purged and its memory may have been reused,
 * the iterator follows the list from its start, and skips the ordinals that it has already visited.
 */
public final class TableIterator
{
    private final TableReader reader;
    private final UnsafeBuffer memory;
    private final KeyPrefix prefix;
    private final boolean copiesValues;

    /** The entry at the position, or only its key and expiry if it was skipped. */
    private ExpandableArrayBuffer current = new ExpandableArrayBuffer();
    private ExpandableArrayBuffer spare = new ExpandableArrayBuffer();
    private int length;

    /** The record at the position, which is valid in {@link #epoch}, or NONE before the first step. */
    private int record;
    private long epoch;
    private long ordinal;
    private long lowestOrdinal;

    /** The result of a step. */
    enum Step
    {
        VALUE, SKIPPED, END, INCONSISTENT
    }

    /** Creates an iterator that is positioned before the first entry. */
    public TableIterator(final TableReader reader, final KeyPrefix prefix)
    {
        this(reader, prefix, true);
    }

    private TableIterator(final TableReader reader, final KeyPrefix prefix, final boolean copiesValues)
    {
        this.reader = reader;
        this.prefix = prefix;
        this.copiesValues = copiesValues;
        memory = reader.memory();
        reset();
    }

    /** Creates an iterator that copies no whole values. It includes values that the engine has yet to expire. */
    static TableIterator ofKeys(final TableReader reader, final KeyPrefix prefix)
    {
        return new TableIterator(reader, prefix, false);
    }

    /** Positions this iterator before the first entry. */
    public void reset()
    {
        record = TableRecord.NONE;
        lowestOrdinal = Long.MAX_VALUE;
    }

    /**
     * Advances to the next entry, and returns false if there is none.
     *
     * @throws IllegalStateException if the table memory is corrupt.
     */
    public boolean next()
    {
        Step step = step();
        while (step == Step.SKIPPED)
        {
            step = step();
        }

        return step == Step.VALUE;
    }

    /** Returns the buffer that has the current entry at offset 0, and is valid until the iterator advances. */
    public DirectBuffer buffer()
    {
        return current;
    }

    public int length()
    {
        return length;
    }

    /** Advances by one record, and never returns {@link Step#INCONSISTENT}. */
    Step step()
    {
        while (true)
        {
            final long startEpoch = reader.epoch();
            final Step step = tryStep(startEpoch);
            if (step != Step.INCONSISTENT)
            {
                return step;
            }
            if (reader.isUnchanged(startEpoch))
            {
                throw TableReader.corrupt();
            }
        }
    }

    private Step tryStep(final long startEpoch)
    {
        final int previous = locate(startEpoch);
        final int next = previous == TableRecord.NONE ?
            reader.firstOfTable(prefix) : memory.getIntVolatile(previous + TableRecord.OLDER_OFFSET);
        if (next == TableRecord.NONE)
        {
            return reader.isUnchanged(startEpoch) ? Step.END : Step.INCONSISTENT;
        }

        final int entryLength = reader.entryLength(next);
        if (entryLength == 0)
        {
            return Step.INCONSISTENT;
        }

        final int entry = TableRecord.entry(next);
        final long nextOrdinal = TableRecord.ordinal(memory, next);
        final boolean isWanted = nextOrdinal < lowestOrdinal && !TableRecord.isHidden(memory, next) &&
            !EntryFlyweight.isRemoved(memory, entry) && prefix.matches(memory, entry, entryLength);
        final boolean isWhole = isWanted && copiesValues;
        final int copiedLength =
            isWhole ? entryLength : Math.min(entryLength, EntryFlyweight.keyEnd(memory, entry) + Long.BYTES);
        spare.putBytes(0, memory, entry, copiedLength);
        final boolean isValid =
            isWhole ? EntryFlyweight.isValid(spare, 0, copiedLength) : EntryFlyweight.keyEnd(spare, 0) <= copiedLength;
        final boolean isDescending = previous == TableRecord.NONE || nextOrdinal < ordinal;
        if (!isValid || !isDescending || !reader.isUnchanged(startEpoch))
        {
            return Step.INCONSISTENT;
        }

        moveTo(next, nextOrdinal, startEpoch, copiedLength);
        final boolean isExpired = isWhole && reader.isExpired(current, 0);
        return isWanted && !isExpired ? Step.VALUE : Step.SKIPPED;
    }

    /** Returns the record at the position, or {@link TableRecord#NONE} if the iterator must begin at the start. */
    private int locate(final long startEpoch)
    {
        if (record == TableRecord.NONE)
        {
            return TableRecord.NONE;
        }
        if (startEpoch == epoch && TableRecord.isCurrent(memory, record))
        {
            return record;
        }

        final int found = reader.find(current, 0);
        if (reader.entryLength(found) != 0 && TableRecord.ordinal(memory, found) == ordinal)
        {
            return found;
        }

        // The links of a purged record may lead to outdated values, but they remain valid until the epoch changes.
        return startEpoch == epoch ? record : TableRecord.NONE;
    }

    private void moveTo(final int next, final long nextOrdinal, final long startEpoch, final int copiedLength)
    {
        final ExpandableArrayBuffer copy = spare;
        spare = current;
        current = copy;
        length = copiedLength;
        record = next;
        epoch = startEpoch;
        ordinal = nextOrdinal;
        lowestOrdinal = Math.min(lowestOrdinal, nextOrdinal);
    }
}
