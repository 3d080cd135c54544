package io.hearsay.internal.core.table;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A chained hash index from keys to records in table memory. A <em>link</em> is the offset of the field that points to
 * a record. That field is either an index slot or the {@code next} field of the previous record in the chain.
 * <p>
 * The hash function is seeded with a secret, so that an attacker cannot slow down lookups by choosing colliding keys.
 */
final class TableIndex
{
    static final int NONE = -1;

    private final UnsafeBuffer memory;
    private final int capacity;

    /** Creates an empty index, overwriting any index that the memory contains. */
    TableIndex(final UnsafeBuffer memory, final int capacity)
    {
        this.memory = memory;
        this.capacity = capacity;
        final int slots = TableDescriptor.index(capacity);
        memory.setMemory(slots, TableDescriptor.length(capacity) - slots, (byte)0);
        memory.putLong(
            TableDescriptor.metadataOffset(capacity) + TableDescriptor.SECRET_OFFSET, SecretHash.mix(capacity));
    }

    /**
     * Searches the hash index for the record with the same table name and key as the given entry. Returns the offset at
     * which the pointer to that record is stored, or {@link #NONE} if no record matches.
     */
    int find(final DirectBuffer buffer, final int entry)
    {
        int link = TableDescriptor.slot(memory, capacity, buffer, entry);
        int record = record(link);
        while (record != NONE && !EntryFlyweight.isSameKey(buffer, entry, memory, TableDescriptor.entry(record)))
        {
            link = record + TableDescriptor.NEXT_OFFSET;
            record = record(link);
        }

        return record == NONE ? NONE : link;
    }

    /** Follows the hash chain pointer at offset {@code link}. Returns the record's offset, or {@link #NONE}. */
    int record(final int link)
    {
        return memory.getInt(link) - 1;
    }

    void add(final int record)
    {
        final int slot = TableDescriptor.slot(memory, capacity, memory, TableDescriptor.entry(record));
        memory.putInt(record + TableDescriptor.NEXT_OFFSET, memory.getInt(slot));
        memory.putInt(slot, record + 1);
    }

    void remove(final int link)
    {
        memory.putInt(link, memory.getInt(record(link) + TableDescriptor.NEXT_OFFSET));
    }

    /**
     * Updates a hash chain after a record has moved. {@code link} is the offset of the pointer to update, and
     * {@code record} is the record's new offset.
     */
    void move(final int link, final int record)
    {
        memory.putInt(link, record + 1);
    }
}
