package io.hearsay.internal.core.table;

import java.util.Arrays;

import io.hearsay.internal.core.env.WorkBudget;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.core.table.StagedEntry.ENTRY;
import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * Remembers a removal or a plain value that an ephemeral value has overwritten, for the owners that have missed it. The
 * <em>end marker</em> is a tombstone in a reserved table with that entry's version and dot. It is therefore kept,
 * checkpointed and sent in sync sessions just as the entry would have been.
 */
@NullMarked
final class OwnershipEnds
{
    private static final byte[] TABLE = (TableLimits.RESERVED_PREFIX + "ended").getBytes(US_ASCII);

    private final DirectBuffer memory;
    private final TableStore store;
    private final StagedEntry marker;

    OwnershipEnds(final DirectBuffer memory, final TableStore store, final WorkBudget budget)
    {
        this.memory = memory;
        this.store = store;
        marker = new StagedEntry(budget);
    }

    /** Returns true if an entry, whether it wins or loses, ends the ownership of all earlier values of its key. */
    static boolean isEnd(final DirectBuffer buffer, final int entry)
    {
        return !EntryFlyweight.keepsOwners(buffer, entry) &&
            !EntryFlyweight.hasFlag(buffer, entry, EntryFlyweight.NO_SPACE);
    }

    static boolean isMarker(final StagedEntry entry)
    {
        final int name = ENTRY + EntryFlyweight.HEADER_LENGTH;
        final int end = name + EntryFlyweight.nameLength(entry.buffer(), ENTRY);
        return Arrays.equals(entry.buffer().byteArray(), name, end, TABLE, 0, TABLE.length);
    }

    /** Stores the marker for an entry, unless its key has a later one. Invalidates all record offsets. */
    void remember(final DirectBuffer buffer, final int entry, final short mark)
    {
        final long version = EntryFlyweight.version(buffer, entry);
        if (version > version(buffer, entry))
        {
            marker.stamp(version, EntryFlyweight.writer(buffer, entry), EntryFlyweight.counter(buffer, entry));
            store.put(marker, 0, mark);
        }
    }

    /** Returns the version of the marker for an entry's key, or 0 if there is none. */
    long version(final DirectBuffer buffer, final int entry)
    {
        marker.copyAsHashedKey(TABLE, buffer, entry);
        final int record = store.find(marker.buffer(), ENTRY);
        return record == TableRecord.NONE ? 0 : EntryFlyweight.version(memory, TableRecord.entry(record));
    }
}
