package io.hearsay.internal.core.table;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Accessors for a record in table memory. Records use native byte order and are aligned to 4 bytes. Only the flags, the
 * links and the mark of a published record can change.
 * <pre>
 *  offset  length  field
 *       0       4  entry length (upper 24 bits) and flags (lower 8 bits)
 *       4       4  offset of the next record in the hash chain, or 0
 *       8       4  offset of the older neighbor in the table's list, or 0 (see {@link TableLists})
 *      12       4  offset of the newer neighbor, or in a first record that of the bucket's next table, or 0
 *      16       6  ordinal of the key: the lower 32 bits, followed by the upper 16 bits
 *      22       2  mark: the last sync session in which the entry was confirmed to be alive
 *      24       8  digest of the entry
 *      32          entry (see {@link EntryFlyweight})
 * </pre>
 * An end marker has only the first two fields.
 */
final class TableRecord
{
    /** The offset that refers to no record. */
    static final int NONE = 0;

    /** Flag: a later record has a newer entry for the key. */
    static final int REPLACED = 1;

    /** Flag: compaction has copied the record to a later position, or has purged it. */
    static final int RELOCATED = 2;

    /** Flag: compaction has created this copy, which is therefore not a change. */
    static final int COPY = 4;

    /** Flag: readers treat the key as absent, although the entry is still replicated. */
    static final int HIDDEN = 8;

    /** Flag: the record is the first in the list of its table. */
    static final int FIRST = 16;

    /** Flag: the key has another owner, so the withdrawal of this value will not remove it. */
    static final int SHARED = 32;

    static final int NEXT_OFFSET = Integer.BYTES;
    static final int OLDER_OFFSET = NEXT_OFFSET + Integer.BYTES;
    static final int NEWER_OFFSET = OLDER_OFFSET + Integer.BYTES;
    static final int ORDINAL_OFFSET = NEWER_OFFSET + Integer.BYTES;
    static final int MARK_OFFSET = ORDINAL_OFFSET + Integer.BYTES + Short.BYTES;
    static final int DIGEST_OFFSET = MARK_OFFSET + Short.BYTES;
    static final int ENTRY_OFFSET = DIGEST_OFFSET + Long.BYTES;
    static final int END_MARKER_LENGTH = OLDER_OFFSET;
    static final int ALIGNMENT = 4;

    /** The entry length of an end marker. */
    static final int END = 0xFF_FFFF;

    private TableRecord()
    {
    }

    static int footprint(final int entryLength)
    {
        return BitUtil.align(ENTRY_OFFSET + entryLength, ALIGNMENT);
    }

    static int entry(final int record)
    {
        return record + ENTRY_OFFSET;
    }

    static int entryLength(final DirectBuffer memory, final int record)
    {
        return memory.getInt(record) >>> Byte.SIZE;
    }

    static int flags(final DirectBuffer memory, final int record)
    {
        return memory.getInt(record) & 0xFF;
    }

    static void putHeader(final MutableDirectBuffer memory, final int record, final int entryLength, final int flags)
    {
        memory.putInt(record, entryLength << Byte.SIZE | flags);
    }

    static void addFlag(final MutableDirectBuffer memory, final int record, final int flag)
    {
        memory.putInt(record, memory.getInt(record) | flag);
    }

    static void removeFlag(final MutableDirectBuffer memory, final int record, final int flag)
    {
        memory.putInt(record, memory.getInt(record) & ~flag);
    }

    static long ordinal(final DirectBuffer memory, final int record)
    {
        final long upper = Short.toUnsignedLong(memory.getShort(record + ORDINAL_OFFSET + Integer.BYTES));
        return upper << Integer.SIZE | Integer.toUnsignedLong(memory.getInt(record + ORDINAL_OFFSET));
    }

    static void putOrdinal(final MutableDirectBuffer memory, final int record, final long ordinal)
    {
        memory.putInt(record + ORDINAL_OFFSET, (int)ordinal);
        memory.putShort(record + ORDINAL_OFFSET + Integer.BYTES, (short)(ordinal >>> Integer.SIZE));
    }

    /** Returns true if the record is the one to which the index refers for its key. */
    static boolean isCurrent(final DirectBuffer memory, final int record)
    {
        return (memory.getInt(record) & (REPLACED | RELOCATED)) == 0;
    }

    static boolean isHidden(final DirectBuffer memory, final int record)
    {
        return (memory.getInt(record) & HIDDEN) != 0;
    }

    static int next(final DirectBuffer memory, final int record)
    {
        return memory.getInt(record + NEXT_OFFSET);
    }

    static short mark(final DirectBuffer memory, final int record)
    {
        return memory.getShort(record + MARK_OFFSET);
    }

    static long digest(final DirectBuffer memory, final int record)
    {
        return memory.getLong(record + DIGEST_OFFSET);
    }
}
