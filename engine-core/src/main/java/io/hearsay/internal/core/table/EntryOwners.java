package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Records which local client owns each ephemeral value that this node has written. Other nodes know only the writer.
 * Owners are indexed by record offset, so an entry needs no object, and a full table needs a twelfth of its length.
 */
final class EntryOwners
{
    private static final int MIN_FOOTPRINT = TableRecord.footprint(EntryFlyweight.HEADER_LENGTH);

    private final Long2ObjectHashMap<Owner> byClient = new Long2ObjectHashMap<>();

    /** Maps the digest of each stored value that this node has rewritten to the version of its client's write. */
    private final Long2LongHashMap firstVersions = new Long2LongHashMap(0);
    private final DirectBuffer memory;
    private final TableLayout layout;
    private final Owner[][] bySegment;

    /** The owner of the record that most recently stopped being current, which compaction may be relocating. */
    private Owner previous;

    /** A client session that has written an ephemeral entry. */
    static final class Owner
    {
        private boolean hasEnded;

        boolean hasEnded()
        {
            return hasEnded;
        }
    }

    EntryOwners(final DirectBuffer memory, final TableLayout layout)
    {
        this.memory = memory;
        this.layout = layout;
        bySegment = new Owner[layout.maxSegments][];
    }

    Owner findOrAdd(final long clientId)
    {
        return byClient.computeIfAbsent(clientId, (final long ignore) -> new Owner());
    }

    /** Marks a client as ended, and returns true if it may own entries. */
    boolean end(final long clientId)
    {
        final Owner owner = byClient.remove(clientId);
        if (owner != null)
        {
            owner.hasEnded = true;
        }
        return owner != null;
    }

    /** Returns the owner of a current record, or null. */
    Owner get(final int record)
    {
        final Owner[] owners = bySegment[layout.segmentIndexAt(record)];
        return owners == null ? null : owners[slot(record)];
    }

    /** Returns true if a current record belongs to a client that has ended. */
    boolean isOrphan(final int record)
    {
        final Owner owner = get(record);
        return owner != null && owner.hasEnded;
    }

    void set(final int record, final Owner owner)
    {
        final int segment = layout.segmentIndexAt(record);
        if (bySegment[segment] == null && owner != null)
        {
            bySegment[segment] = new Owner[layout.segmentLength / MIN_FOOTPRINT + 1];
        }
        if (bySegment[segment] != null)
        {
            bySegment[segment][slot(record)] = owner;
        }
    }

    /** Treats a current record as that of a client that has ended, although its client continues. */
    void disown(final int record)
    {
        final Owner ended = new Owner();
        ended.hasEnded = true;
        set(record, ended);
    }

    /** Returns the version with which a client has written the value of a current record. */
    long firstVersion(final int record)
    {
        return firstVersions.getOrDefault(
            TableRecord.digest(memory, record), EntryFlyweight.version(memory, TableRecord.entry(record)));
    }

    boolean hasRewritten()
    {
        return !firstVersions.isEmpty();
    }

    void onRewritten(final int record, final long firstVersion)
    {
        firstVersions.put(TableRecord.digest(memory, record), firstVersion);
    }

    void onReplaced(final long oldDigest, final long newDigest)
    {
        if (!firstVersions.isEmpty() && oldDigest != newDigest)
        {
            firstVersions.remove(oldDigest);
        }
    }

    /** Follows the events of {@link TableStore.Listener#onCurrent}. */
    void onCurrent(final int record, final boolean isCurrent)
    {
        if (!isCurrent)
        {
            previous = get(record);
            set(record, null);
        }
        else if ((TableRecord.flags(memory, record) & TableRecord.COPY) != 0)
        {
            set(record, previous);
        }
    }

    private int slot(final int record)
    {
        return (record - layout.segment(layout.segmentIndexAt(record))) / MIN_FOOTPRINT;
    }
}
