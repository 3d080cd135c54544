package io.hearsay.internal.core.table;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Memory of the table: a {@link MessageLog} of entries, counts, and an index of the newest entry of each key. Native
 * byte order. One thread writes; readers see a consistent state if {@link #CHANGES_OFFSET} was even, and still is.
 * <pre>
 *  +----------------------+------------------+--------+------------------------------------------+
 *  | records              | trailer of the   | counts | index: for each slot of key hashes a     |
 *  | (a power of two)     | log: head, tail  |        | record's offset + 1, 0 if none (4)       |
 *  +----------------------+------------------+--------+------------------------------------------+
 *
 *  record: header as in the message log, but
 *    bucket (2)
 *    next (4)      offset + 1 of the next record of the slot, 0 if none
 *    checksum (4)  CRC-32C of the entry
 *    change (8)    number of the change that brought the entry: 1, 2, 3, …
 *  and an {@link EntryFlyweight}
 * </pre>
 */
final class TableDescriptor
{
    /** Flag of a record: a newer entry took its place. */
    static final byte REPLACED = 1;

    static final int BUCKET_OFFSET = RecordDescriptor.EXPECTED_ACKS_OFFSET;
    static final int NEXT_OFFSET = RecordDescriptor.ORIGIN_INDEX_OFFSET;
    static final int CHECKSUM_OFFSET = RecordDescriptor.SOURCE_OFFSET;
    static final int CHANGE_OFFSET = RecordDescriptor.HOLDERS_OFFSET;

    /** Offsets of counts, from their beginning. Odd while the memory changes. */
    static final int CHANGES_OFFSET = 0;

    /** Number of the latest change. */
    static final int LATEST_OFFSET = CHANGES_OFFSET + Long.BYTES;

    /** Length of the records that are not replaced. */
    static final int USED_OFFSET = LATEST_OFFSET + Long.BYTES;

    /** 1 once the table lacks nothing that other nodes had when this one started. */
    static final int COMPLETE_OFFSET = USED_OFFSET + Long.BYTES;

    /** What the slots of keys depend on. */
    static final int SECRET_OFFSET = COMPLETE_OFFSET + Long.BYTES;
    static final int COUNTS_LENGTH = 2 * BitUtil.CACHE_LINE_LENGTH;

    private static final int BYTES_PER_SLOT = 128;

    private TableDescriptor()
    {
    }

    static int counts(final int capacity)
    {
        return capacity + MessageLog.TRAILER_LENGTH;
    }

    static int index(final int capacity)
    {
        return counts(capacity) + COUNTS_LENGTH;
    }

    /** Offset of the slot of an entry's name and key. */
    static int slot(final DirectBuffer memory, final int capacity, final DirectBuffer buffer, final int entry)
    {
        final long secret = memory.getLong(counts(capacity) + SECRET_OFFSET);
        final long hash = EntryFlyweight.secretHash(buffer, entry, secret);
        return index(capacity) + ((int)hash & capacity / BYTES_PER_SLOT - 1) * Integer.BYTES;
    }

    static int length(final int capacity)
    {
        return index(capacity) + capacity / BYTES_PER_SLOT * Integer.BYTES;
    }

    static int entry(final int record)
    {
        return record + RecordDescriptor.BODY_OFFSET;
    }

    static long change(final DirectBuffer buffer, final int record)
    {
        return buffer.getLong(record + CHANGE_OFFSET);
    }

    static int entryLength(final DirectBuffer buffer, final int record)
    {
        return RecordDescriptor.length(buffer, record) - RecordDescriptor.BODY_OFFSET;
    }
}
