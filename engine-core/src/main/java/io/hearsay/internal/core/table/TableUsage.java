package io.hearsay.internal.core.table;

import io.hearsay.internal.core.counters.Conditions;
import io.hearsay.internal.core.env.WorkBudget;
import io.hearsay.internal.core.spi.Warning;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongCounterMap;
import org.jspecify.annotations.NullMarked;

/**
 * Reports a store that is nearly full, and finds its largest table. {@link TableCounts} has no slot for some tables, so
 * that takes a scan of the log, which runs within the budget and only while the store is nearly full.
 */
@NullMarked
public final class TableUsage
{
    private static final int NEARLY_FULL_PERCENT = 80;

    private static final int RELIEVED_PERCENT = 75;
    private static final long SCAN_INTERVAL_US = 60_000_000;
    private static final long IDLE = -1;

    private final TableReplica replica;
    private final Conditions conditions;
    private final Long2LongCounterMap lengthByNameHash = new Long2LongCounterMap(0);
    private String leader = "";
    private int leaderHash;
    private long leaderLength;
    private long position = IDLE;
    private long end;
    private String largestTable = "";
    private long scanUs = Long.MIN_VALUE;

    public TableUsage(final TableReplica replica, final Conditions conditions)
    {
        this.replica = replica;
        this.conditions = conditions;
    }

    /** Returns true if a scan must be continued in the next cycle. */
    public boolean onCycle()
    {
        final SegmentLog log = replica.store().log();
        final long percent = 100 * replica.usedLength() / replica.capacity();
        if (percent < RELIEVED_PERCENT)
        {
            conditions.clear(Warning.Code.TABLE_NEARLY_FULL);
            position = IDLE;
            scanUs = Long.MIN_VALUE;
        }
        else if (percent >= NEARLY_FULL_PERCENT && position == IDLE && replica.clock().nowUs() >= scanUs)
        {
            lengthByNameHash.clear();
            leaderLength = 0;
            position = 0;
            end = log.head();
        }

        while (position != IDLE && replica.budget().hasRemaining())
        {
            position = Math.max(position, replica.layout().firstPosition(log.tail()));
            if (position < end)
            {
                measure(log.recordAt(position));
                position = log.next(position);
            }
            else
            {
                finish();
            }
        }
        if (scanUs != Long.MIN_VALUE)
        {
            report(percent);
        }
        return position != IDLE;
    }

    private void measure(final int record)
    {
        replica.budget().spend(WorkBudget.RECORD);
        final DirectBuffer memory = replica.memory();
        final int entry = TableRecord.entry(record);
        if (record == TableRecord.NONE || !TableRecord.isCurrent(memory, record) ||
            EntryFlyweight.isRemoved(memory, entry))
        {
            return;
        }

        final int hash = EntryFlyweight.nameHash(memory, entry, memory.getLong(TableLayout.SEED_OFFSET));
        final long length =
            lengthByNameHash.addAndGet(hash, TableRecord.footprint(TableRecord.entryLength(memory, record)));
        if (length > leaderLength)
        {
            if (hash != leaderHash || leaderLength == 0)
            {
                leader = memory.getStringWithoutLengthUtf8(
                    entry + EntryFlyweight.HEADER_LENGTH, EntryFlyweight.nameLength(memory, entry));
            }
            leaderHash = hash;
            leaderLength = length;
        }
    }

    private void finish()
    {
        position = IDLE;
        scanUs = replica.clock().nowUs() + SCAN_INTERVAL_US;
        largestTable = leader;
    }

    private void report(final long percent)
    {
        final long revision = (long)largestTable.hashCode() << Integer.SIZE | percent;
        if (!conditions.isRaised(Warning.Code.TABLE_NEARLY_FULL, 0, revision))
        {
            conditions.raise(new Warning(Warning.Code.TABLE_NEARLY_FULL, "The tables use " + percent + "% of their " +
                "capacity" + (largestTable.isEmpty() ? "" : ", and the largest is \"" + largestTable + "\"") +
                ". Writes of new keys fail at the capacity. Remove keys, or increase hearsay.tableLength on all " +
                "nodes."), revision);
        }
    }
}
