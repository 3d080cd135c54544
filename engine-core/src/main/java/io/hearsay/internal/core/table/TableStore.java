package io.hearsay.internal.core.table;

import io.hearsay.internal.core.counters.TableRows;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.spi.TableMemory;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores one record for each key in a {@link SegmentLog}, with a {@link TableIndex} and {@link TableLists}. It
 * allocates memory on demand, and knows nothing about replication.
 * <p>
 * Only values count toward the capacity. A value is admitted only if all values fit into the allocated segments with
 * enough segments to spare for compaction. Replacing a record with a shorter one or with a tombstone therefore always
 * succeeds, even if no more memory is available.
 * <p>
 * Each write does a share of index growth and compaction that is bounded by its own length, whatever the size of the
 * table (Baker, 1978). The records that remain in the oldest segment always fit into the free space.
 */
final class TableStore
{
    /** The number of bytes compacted for each byte written, while the log contains too much garbage. */
    private static final int COMPACTION_FACTOR = 4;

    /** The headroom is one segment plus this fraction of the memory, which is half of what admission keeps free. */
    private static final int HEADROOM_DIVISOR = 128;
    private static final int SPARE_SEGMENTS = TableLayout.MIN_SEGMENTS - 1;
    private static final long GROWTH_RETRY_US = 1_000_000;
    private static final int THRESHOLD_COUNT = 8;

    private final TableMemory tableMemory;
    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final TableClock clock;
    private final Listener listener;
    private final SegmentLog log;
    private final TableIndex index;
    private final TableLists lists;
    private final TableCounts counts;
    private final WorkBudget budget;

    /** The number of bytes in a segment that are available to the log. */
    private final int segmentCapacity;

    /** The total number of bytes by which the records of the current values exceed each {@link #threshold}. */
    private final long[] excessLengths = new long[THRESHOLD_COUNT];

    /** The position of the next record to compact, which is in the oldest segment. */
    private long compacted;
    private long valueLength;
    private long tombstoneLength;
    private int largestRecord;

    /** The length of the latest run of tombstones that the listener has kept although they exceed their share. */
    private long deniedLength;
    private long growthRetryUs = Long.MIN_VALUE;

    /** Receives the changes of the store. */
    interface Listener
    {
        /** Called when a record has become current, or stops being current. A relocation causes both calls. */
        void onCurrent(int record, boolean isCurrent);

        /**
         * Decides whether compaction discards a tombstone.
         *
         * @param isWanted true if the tombstones exceed their share of the memory.
         * @param isRequired true if the store needs the space.
         */
        boolean purge(int record, boolean isWanted, boolean isRequired);
    }

    TableStore(
        final TableMemory tableMemory,
        final TableLayout layout,
        final TableClock clock,
        final WorkBudget budget,
        final TableRows rows,
        final Listener listener)
    {
        this.budget = budget;
        this.tableMemory = tableMemory;
        this.layout = layout;
        this.clock = clock;
        this.listener = listener;
        memory = tableMemory.buffer();
        log = new SegmentLog(memory, layout);
        index = new TableIndex(memory, layout, log.segmentCount(), tableMemory.hashSeed(), budget);
        lists = new TableLists(memory, layout, tableMemory.hashSeed(), budget);
        counts = new TableCounts(memory, tableMemory.hashSeed(), rows);
        segmentCapacity = layout.segmentLength - layout.indexLength;
        compacted = log.head();
    }

    SegmentLog log()
    {
        return log;
    }

    TableIndex index()
    {
        return index;
    }

    long valueLength()
    {
        return valueLength;
    }

    /** Returns the current record for an entry's key, or {@link TableRecord#NONE}. */
    int find(final DirectBuffer buffer, final int entry)
    {
        return index.record(index.find(buffer, entry));
    }

    /**
     * Returns true if an entry may replace a record, and allocates the memory that the entry needs.
     *
     * @param old the current record for the key, or {@link TableRecord#NONE}.
     */
    boolean admit(final StagedEntry entry, final int old)
    {
        final int footprint = TableRecord.footprint(entry.length());
        final int growth = footprint - (old == TableRecord.NONE || isTombstone(old) ? 0 : footprint(old));
        if (footprint > layout.maxRecordLength)
        {
            return false;
        }
        if (growth <= 0 || EntryFlyweight.isRemoved(entry.buffer(), StagedEntry.ENTRY))
        {
            return true;
        }

        final long needed = valueLength + growth;
        boolean isAdmitted = needed <= layout.replicaLimit();
        while (isAdmitted && !fits(needed + needed / 64, footprint))
        {
            isAdmitted = grow();
            if (!isAdmitted && isOutOfMemory())
            {
                memory.putLongRelease(TableLayout.REFUSED_OFFSET, valueLength);
            }
        }
        return isAdmitted;
    }

    /**
     * Returns true if values of a total length, which include a new record, fit into the segments in any order. The
     * unused end of a segment is shorter than the next record. For any threshold, the unused space is therefore at most
     * the threshold per segment plus the excess length of the records. A new record adds at most its own length to this
     * bound, so the store grows gradually.
     */
    private boolean fits(final long length, final int footprint)
    {
        final long segments = log.segmentCount() - SPARE_SEGMENTS;
        for (int i = 0; i < THRESHOLD_COUNT; i++)
        {
            if (length + excessLengths[i] + Math.max(0, footprint - threshold(i)) <=
                segments * (segmentCapacity - threshold(i) - TableRecord.END_MARKER_LENGTH))
            {
                return true;
            }
        }
        return false;
    }

    /** Returns a record length. The thresholds double from one level to the next, up to the longest record. */
    private int threshold(final int level)
    {
        return layout.maxRecordLength >> THRESHOLD_COUNT - 1 - level;
    }

    /** Returns the number of bytes that records are certain to fill in a segment. */
    private long usableLength(final int footprint)
    {
        return segmentCapacity - Math.max(largestRecord, footprint) - TableRecord.END_MARKER_LENGTH;
    }

    /** Returns true if the system has recently refused to provide more memory. */
    boolean isOutOfMemory()
    {
        return clock.nowUs() < growthRetryUs;
    }

    /** Allocates another segment, and returns false if the limit is reached or the system has no memory. */
    boolean grow()
    {
        if (log.segmentCount() == layout.maxSegments || isOutOfMemory())
        {
            return false;
        }
        if (!tableMemory.reserve(layout.segment(log.segmentCount()), layout.segmentLength))
        {
            growthRetryUs = clock.nowUs() + GROWTH_RETRY_US;
            return false;
        }

        memory.putLongRelease(TableLayout.REFUSED_OFFSET, 0);
        log.addSegment();
        return true;
    }

    /**
     * Grows the store and its index toward the size that values of a total length need, within the budget. The index
     * then splits its chains while they are still empty. Returns true if there is more to do.
     */
    boolean growTo(final long length)
    {
        final long segmentCount = SPARE_SEGMENTS + Math.min(length, layout.replicaLimit()) / segmentCapacity;
        while (budget.hasRemaining())
        {
            if (!index.grow(log.segmentCount()))
            {
                if (log.segmentCount() >= segmentCount || !grow())
                {
                    return false;
                }
                budget.spend(WorkBudget.copyCost(layout.indexLength));
            }
        }
        return true;
    }

    /** Lets the clients add entries again if the system has memory now. */
    void retryGrowth()
    {
        if (memory.getLong(TableLayout.REFUSED_OFFSET) != 0)
        {
            grow();
        }
    }

    /** Lets compaction look for tombstones again, after some may have become expendable. */
    void retryPurge()
    {
        deniedLength = 0;
    }

    /**
     * Makes an entry the current one for its key. Compaction may invalidate all record offsets.
     *
     * @return false if compaction could not free enough space, which {@link #admit} is designed to prevent.
     */
    boolean put(final StagedEntry entry, final int flags, final short mark)
    {
        final int footprint = TableRecord.footprint(entry.length());
        index.grow(log.segmentCount());
        limitGarbage(footprint);
        keepHeadroom(footprint);
        if (!makeSpace(footprint))
        {
            return false;
        }

        final int record = log.claim(footprint);
        TableRecord.putHeader(memory, record, entry.length(), flags);
        memory.putShort(record + TableRecord.MARK_OFFSET, mark);
        memory.putBytes(record + TableRecord.DIGEST_OFFSET, entry.buffer(), 0, StagedEntry.ENTRY + entry.length());
        final int link = index.find(entry.buffer(), StagedEntry.ENTRY);
        counts.onPut(record, index.record(link));
        // Update the index before the head, so that a watcher that sees the change can also look it up.
        link(link, record, TableRecord.REPLACED);
        log.commit(footprint);
        return true;
    }

    private void link(final int link, final int record, final int flagOfOld)
    {
        final int old = index.record(link);
        if (old != TableRecord.NONE)
        {
            TableRecord.addFlag(memory, old, flagOfOld);
            tableMemory.onRecordReplaced();
            account(old, false);
        }
        final int listLink = lists.prepare(record, old);
        index.replace(link, record);
        lists.insert(listLink, record);
        budget.spend(WorkBudget.copyCost(footprint(record)));
        largestRecord = Math.max(largestRecord, footprint(record));
        account(record, true);
    }

    private void account(final int record, final boolean isCurrent)
    {
        final int footprint = footprint(record);
        final int sign = isCurrent ? 1 : -1;
        if (isTombstone(record))
        {
            tombstoneLength += sign * footprint;
        }
        else
        {
            valueLength += sign * footprint;
            for (int i = 0; i < THRESHOLD_COUNT && footprint > threshold(i); i++)
            {
                excessLengths[i] += sign * (footprint - threshold(i));
            }
        }
        listener.onCurrent(record, isCurrent);
    }

    private void limitGarbage(final int footprint)
    {
        final long end = compacted + COMPACTION_FACTOR * footprint;
        while (compacted < end && log.span() > targetSpan())
        {
            compactNext(false);
        }
    }

    /**
     * Grows the store shortly before it is full. A store that cannot grow may have to copy all its values to reach any
     * garbage, so it compacts fast enough to pass the whole log before writes have used half of the headroom.
     */
    private void keepHeadroom(final int footprint)
    {
        final long capacity = log.segmentCount() * usableLength(footprint);
        final long headroom = usableLength(footprint) + capacity / HEADROOM_DIVISOR;
        if (writableLength() < headroom && !grow())
        {
            final long end = compacted + 2 * capacity * footprint / headroom;
            while (compacted < end && writableLength() < headroom)
            {
                compactNext(valueLength + tombstoneLength + segmentCapacity + 2 * headroom > capacity);
            }
        }
    }

    /** Returns the free space in bytes, less what compaction may need to empty the oldest segment. */
    private long writableLength()
    {
        return (long)log.freeCount() * segmentCapacity + layout.remaining(log.head()) - layout.remaining(compacted);
    }

    /** Compacts as much as a write needs if the headroom was not enough, because a delay is better than a refusal. */
    private boolean makeSpace(final int footprint)
    {
        final long lastTail = log.tail() + 2L * log.span();
        while (!hasSpace(footprint) && !grow())
        {
            if (log.tail() > lastTail)
            {
                return false;
            }
            compactNext(true);
        }
        return true;
    }

    private boolean hasSpace(final int footprint)
    {
        return footprint + (log.fits(footprint) ? 0 : layout.remaining(log.head())) <= writableLength();
    }

    /** Returns the log length that limits the garbage to a third, so that a record is copied about twice. */
    private long targetSpan()
    {
        final boolean isPurgeDenied = deniedLength > layout.segmentLength / 4;
        final long kept = isPurgeDenied ? tombstoneLength : Math.min(tombstoneLength, tombstoneBudget());
        final long current = valueLength + kept;
        return Math.min(layout.maxSegments / 8 * 7, SPARE_SEGMENTS + (current + current / 2) / layout.segmentLength);
    }

    private long tombstoneBudget()
    {
        return Math.max(layout.segmentLength, valueLength / 8);
    }

    /** Compacts one record, or releases the oldest segment if it has no more. */
    private void compactNext(final boolean isOutOfSpace)
    {
        assert log.span() > 1 && writableLength() >= 0;
        budget.spend(WorkBudget.RECORD);
        final int record = log.recordAt(compacted);
        compacted = log.next(compacted);
        if (record == TableRecord.NONE)
        {
            index.invalidateReaders();
            log.releaseTail();
        }
        else if (TableRecord.isCurrent(memory, record))
        {
            final int link = index.find(memory, TableRecord.entry(record));
            if (isTombstone(record) && purge(record, isOutOfSpace))
            {
                TableRecord.addFlag(memory, record, TableRecord.RELOCATED);
                lists.remove(record);
                index.remove(link);
                account(record, false);
            }
            else
            {
                relocate(link, record);
            }
        }
    }

    private boolean purge(final int record, final boolean isOutOfSpace)
    {
        final boolean isWanted = tombstoneLength > tombstoneBudget();
        final boolean isRequired = isOutOfSpace || valueLength + tombstoneLength > layout.recordLimit();
        final boolean isPurged = listener.purge(record, isWanted, isRequired);
        deniedLength = isWanted && !isPurged ? deniedLength + footprint(record) : 0;
        return isPurged;
    }

    private void relocate(final int link, final int record)
    {
        final int footprint = footprint(record);
        final int copy = log.claim(footprint);
        memory.putBytes(copy, memory, record, footprint);
        TableRecord.addFlag(memory, copy, TableRecord.COPY);
        link(link, copy, TableRecord.RELOCATED);
        log.commit(footprint);
    }

    private int footprint(final int record)
    {
        return TableRecord.footprint(TableRecord.entryLength(memory, record));
    }

    private boolean isTombstone(final int record)
    {
        return EntryFlyweight.isRemoved(memory, TableRecord.entry(record));
    }
}
