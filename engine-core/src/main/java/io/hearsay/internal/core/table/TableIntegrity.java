package io.hearsay.internal.core.table;

import java.util.ArrayList;
import java.util.List;

import org.agrona.concurrent.UnsafeBuffer;

/** Detects damage in a persisted table, such as pages that did not reach the disk, and salvages intact entries. */
final class TableIntegrity
{
    /** The segment count may be out of date, so salvaging continues until this many further segments are empty. */
    private static final int MAX_EMPTY_SEGMENTS = 16;

    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final StagedEntry staged = new StagedEntry();

    TableIntegrity(final UnsafeBuffer memory, final TableLayout layout)
    {
        this.memory = memory;
        this.layout = layout;
    }

    /** Returns true if the memory has never contained a table. */
    boolean isBlank()
    {
        return memory.getInt(TableLayout.SEGMENT_COUNT_OFFSET) == 0 &&
            memory.getLong(TableLayout.EPOCH_OFFSET) == 0 && memory.getInt(layout.segment(0) + layout.indexLength) == 0;
    }

    /** Returns true if the log reaches at least the given position and all its records have valid checksums. */
    boolean isIntact(final long minHead)
    {
        if (!SegmentLog.isValid(memory, layout))
        {
            return false;
        }

        final SegmentLog log = new SegmentLog(memory, layout);
        long position = layout.firstPosition(log.tail());
        while (position < log.head() && hasValidChecksum(position))
        {
            position = log.next(position);
        }
        return position == log.head() && position >= minHead;
    }

    private boolean hasValidChecksum(final long position)
    {
        final int record = layout.offset(memory, position);
        final int checksum = memory.getInt(record + TableRecord.CHECKSUM_OFFSET) ^ TableRecord.positionHash(position);
        if (TableRecord.entryLength(memory, record) == TableRecord.END)
        {
            return checksum == 0;
        }
        if (!isWellFormed(record))
        {
            return false;
        }

        staged.copyRecord(memory, record);
        return staged.checksum() == checksum;
    }

    private boolean isWellFormed(final int record)
    {
        final int length = TableRecord.entryLength(memory, record);
        return layout.isRecord(record, length) && EntryFlyweight.isValid(memory, TableRecord.entry(record), length);
    }

    /**
     * Returns the entries of the current records whose digests are valid, and erases the segments. The search does not
     * depend on the metadata.
     */
    List<byte[]> salvage()
    {
        final List<byte[]> entries = new ArrayList<>();
        int end = SegmentLog.isValid(memory, layout) ? memory.getInt(TableLayout.SEGMENT_COUNT_OFFSET) : 0;
        for (int i = 0; i < Math.min(layout.maxSegments, end + MAX_EMPTY_SEGMENTS); i++)
        {
            boolean isUsed = false;
            int record = layout.segment(i) + layout.indexLength;
            while (record < layout.segment(i + 1))
            {
                final boolean isIntact = hasValidDigest(record);
                final int length = TableRecord.entryLength(memory, record);
                if (isIntact && TableRecord.isCurrent(memory, record) && hasTrustedExpiry(record, i))
                {
                    final byte[] entry = new byte[length];
                    memory.getBytes(TableRecord.entry(record), entry);
                    entries.add(entry);
                }
                isUsed |= isIntact;
                record += isIntact ? TableRecord.footprint(length) : TableRecord.ALIGNMENT;
            }
            if (isUsed)
            {
                end = Math.max(end, i + 1);
                memory.setMemory(layout.segment(i), layout.segmentLength, (byte)0);
            }
        }
        return entries;
    }

    /** The digest does not cover the expiry field. A deadline that is too early would delete the value on all nodes. */
    private boolean hasTrustedExpiry(final int record, final int segment)
    {
        boolean isTrusted = !EntryFlyweight.hasExpiry(memory, TableRecord.entry(record));
        final long tail = TableLayout.decodeTail(memory.getLong(TableLayout.TAIL_OFFSET));
        for (long sequence = tail; !isTrusted && sequence < tail + layout.maxSegments; sequence++)
        {
            isTrusted = layout.segmentIndex(memory, sequence) == segment && hasValidChecksum(
                layout.firstPosition(sequence) + record - layout.segment(segment) - layout.indexLength);
        }
        return isTrusted;
    }

    private boolean hasValidDigest(final int record)
    {
        if (!isWellFormed(record))
        {
            return false;
        }

        staged.copyEntry(memory, TableRecord.entry(record), TableRecord.entryLength(memory, record));
        return staged.digest() == TableRecord.digest(memory, record);
    }
}
