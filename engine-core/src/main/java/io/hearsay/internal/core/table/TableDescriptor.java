package io.hearsay.internal.core.table;

import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Describes the layout of table memory: a {@link MessageLog} of entries, a metadata section, and a hash index of the
 * newest entry for each key. Fields use native byte order. There is one writer. Readers use the sequence lock at
 * {@link #SEQUENCE_LOCK_OFFSET}: a read is consistent if that counter was even before the read and is unchanged after
 * it.
 * <pre>
 *  +------------------+--------------+----------+---------------------------------------------+
 *  | records          | log trailer: | metadata | index: for each hash slot, the offset + 1   |
 *  | (a power of two) | head, tail   |          | of its first record, or 0 if empty (4)      |
 *  +------------------+--------------+----------+---------------------------------------------+
 *
 *  A record is a log record header followed by an {@link EntryFlyweight}. Four header fields are reused:
 *    bucket (2)    digest bucket of the key
 *    next (4)      offset + 1 of the next record in the hash chain, or 0
 *    checksum (4)  CRC-32C of the entry
 *    change (8)    number of the change that stored the entry, starting at 1
 * </pre>
 */
final class TableDescriptor
{
    /** Record flag: a newer record has replaced this record. */
    static final byte REPLACED = 1;

    static final int BUCKET_OFFSET = RecordDescriptor.RESERVED_OFFSET;
    static final int NEXT_OFFSET = RecordDescriptor.ORIGIN_INDEX_OFFSET;
    static final int CHECKSUM_OFFSET = RecordDescriptor.SOURCE_OFFSET;
    static final int CHANGE_OFFSET = RecordDescriptor.ATTACHMENT_OFFSET;

    /**
     * The offset of the seqlock counter in the table's metadata. The counter is odd while the table is being modified.
     */
    static final int SEQUENCE_LOCK_OFFSET = 0;

    /**
     * The offset of the change counter within the table's metadata. The counter is incremented each time an entry is
     * stored.
     */
    static final int LATEST_OFFSET = SEQUENCE_LOCK_OFFSET + Long.BYTES;

    /**
     * The offset of the metadata field that holds the table's used space in bytes. Records that a newer write has
     * replaced do not count as used space.
     */
    static final int USED_OFFSET = LATEST_OFFSET + Long.BYTES;

    /** The offset of the metadata field that shows whether the initial table sync has finished (1) or not (0). */
    static final int COMPLETE_OFFSET = USED_OFFSET + Long.BYTES;

    /**
     * The offset of the secret hash seed within the table's metadata. The table's index uses this seed to hash keys.
     */
    static final int SECRET_OFFSET = COMPLETE_OFFSET + Long.BYTES;
    static final int METADATA_LENGTH = 2 * BitUtil.CACHE_LINE_LENGTH;

    private static final int BYTES_PER_SLOT = 128;

    private TableDescriptor()
    {
    }

    static int metadataOffset(final int capacity)
    {
        return capacity + MessageLog.TRAILER_LENGTH;
    }

    static int index(final int capacity)
    {
        return metadataOffset(capacity) + METADATA_LENGTH;
    }

    /** Returns the offset of the hash index slot to which an entry's table name and key map. */
    static int slot(final DirectBuffer memory, final int capacity, final DirectBuffer buffer, final int entry)
    {
        final long secret = memory.getLong(metadataOffset(capacity) + SECRET_OFFSET);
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
