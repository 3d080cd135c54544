package io.hearsay.internal.core.table;

import org.agrona.concurrent.UnsafeBuffer;

import io.hearsay.internal.core.env.WorkBudget;

import static io.hearsay.internal.core.table.TableRecord.NEWER_OFFSET;
import static io.hearsay.internal.core.table.TableRecord.NONE;
import static io.hearsay.internal.core.table.TableRecord.OLDER_OFFSET;

/**
 * Links the current records of each table, so that a reader can visit a table without visiting the others.
 * <p>
 * A list is doubly linked, and starts with the key that was added last. A record that replaces another takes over its
 * place and its <em>ordinal</em>, which is the number of keys that had been added before its key. The ordinals
 * therefore descend along a list, and tell a {@link TableIterator} which keys it has yet to visit.
 * <p>
 * The first records are found by the hash of the table name. A first record has no newer neighbor, so that field links
 * the tables that share a bucket. A table thus needs no memory of its own, and their number is unlimited.
 * <pre>
 *  bucket --&gt; first of A --newer--&gt; first of B
 *               |    ^                |    ^
 *             older newer           older newer
 *               v    |                v    |
 *             second of A           second of B
 * </pre>
 * The lists are consistent after every single write. A record that has left a list keeps its links, so a reader that is
 * visiting it still reaches all the following keys, unless the epoch changes.
 */
final class TableLists
{
    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final long seed;
    private final WorkBudget budget;
    private long addedCount;

    /** Creates empty lists in zeroed memory. */
    TableLists(final UnsafeBuffer memory, final TableLayout layout, final long seed, final WorkBudget budget)
    {
        this.memory = memory;
        this.layout = layout;
        this.seed = seed;
        this.budget = budget;
    }

    /**
     * Writes the links of a record, which must precede its publication in the index.
     *
     * @param old the record that it replaces, or {@link TableRecord#NONE}.
     * @return the link that has to refer to the record, for {@link #insert}.
     */
    int prepare(final int record, final int old)
    {
        if (old != NONE)
        {
            putLinks(record, older(old), newer(old), TableRecord.ordinal(memory, old), isFirst(old));
            return linkTo(old);
        }

        final int link = findFirst(record);
        final int first = memory.getInt(link);
        putLinks(record, first, first == NONE ? NONE : newer(first), addedCount++, true);
        return link;
    }

    /** Puts a prepared record into its list. */
    void insert(final int link, final int record)
    {
        memory.putIntRelease(link, record);
        final int older = older(record);
        if (older != NONE)
        {
            memory.putIntRelease(older + NEWER_OFFSET, record);
            // Reading the flags would cost a cache miss in the middle of a list.
            if (isFirst(record))
            {
                TableRecord.removeFlag(memory, older, TableRecord.FIRST);
            }
        }
    }

    void remove(final int record)
    {
        final int link = linkTo(record);
        final int older = older(record);
        if (older == NONE)
        {
            memory.putIntRelease(link, isFirst(record) ? newer(record) : NONE);
            return;
        }

        memory.putIntRelease(older + NEWER_OFFSET, newer(record));
        if (isFirst(record))
        {
            TableRecord.addFlag(memory, older, TableRecord.FIRST);
        }
        memory.putIntRelease(link, older);
    }

    private void putLinks(final int record, final int older, final int newer, final long ordinal, final boolean isFirst)
    {
        memory.putInt(record + OLDER_OFFSET, older);
        memory.putInt(record + NEWER_OFFSET, newer);
        TableRecord.putOrdinal(memory, record, ordinal);
        if (isFirst)
        {
            TableRecord.addFlag(memory, record, TableRecord.FIRST);
        }
    }

    private int linkTo(final int record)
    {
        return isFirst(record) ? findFirst(record) : newer(record) + OLDER_OFFSET;
    }

    /** Returns the link to the first record of a record's table, or the empty link that ends the bucket. */
    private int findFirst(final int record)
    {
        final int entry = TableRecord.entry(record);
        int link = layout.bucketOffset(EntryFlyweight.nameHash(memory, entry, seed));
        int first = memory.getInt(link);
        while (first != NONE && !EntryFlyweight.isSameName(memory, entry, TableRecord.entry(first)))
        {
            budget.spend(WorkBudget.RECORD);
            link = first + NEWER_OFFSET;
            first = memory.getInt(link);
        }

        return link;
    }

    private boolean isFirst(final int record)
    {
        return (TableRecord.flags(memory, record) & TableRecord.FIRST) != 0;
    }

    private int older(final int record)
    {
        return memory.getInt(record + OLDER_OFFSET);
    }

    private int newer(final int record)
    {
        return memory.getInt(record + NEWER_OFFSET);
    }
}
