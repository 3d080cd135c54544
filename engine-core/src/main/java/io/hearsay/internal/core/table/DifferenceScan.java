package io.hearsay.internal.core.table;

import io.hearsay.internal.core.env.WorkBudget;
import org.agrona.DirectBuffer;

/**
 * The responding side of a sync session. It finds the entries that the requester has not seen, and the keys of the
 * values that the requester has seen in the buckets that differ. The requester deletes what it has beyond those keys.
 * <p>
 * The scan reads the log, whose records are adjacent in memory. A record that is replaced or relocated reappears at the
 * head, so the scan has visited every key once it reaches the head. If writes keep the head out of reach, the scan
 * finds the remaining records through the index instead, which takes one pass however fast they change.
 */
public final class DifferenceScan
{
    /** The scan follows the head for this fraction of the log's length. */
    private static final int CHASED_FRACTION = 4;
    private static final int RECORD_COST = 4 * WorkBudget.RECORD;

    private final TableReplica replica;
    private final DirectBuffer memory;
    private final TableIndex index;
    private final SegmentLog log;
    private final TableSummary local = new TableSummary();
    private final TableSummary remote = new TableSummary();
    private final StagedEntry staged;
    private long startPosition;

    /** The position of the next record in the log, and the position from which the scan uses the index. */
    private long position;
    private long lastPosition;
    private long cursor;

    /** Receives the result of a scan. The buffers are valid only during the call. */
    public interface Output extends EntryHandler
    {
        /** Handles the digest of a value, and the entry's fields from the name length to the end of the key. */
        void onKey(long digest, DirectBuffer buffer, int offset, int length);
    }

    public DifferenceScan(final TableReplica replica)
    {
        this.replica = replica;
        staged = new StagedEntry(replica.budget());
        memory = replica.memory();
        index = replica.store().index();
        log = replica.store().log();
    }

    /** Returns the summary of this replica from the start of the scan. */
    public TableSummary local()
    {
        return local;
    }

    /** Returns the requester's summary, which the caller must fill before it calls {@link #begin()}. */
    public TableSummary remote()
    {
        return remote;
    }

    /** Only creates the local summary, for a {@link ReplicaComparison}. Returns false if there are too many bits. */
    public boolean summarize(final int bits)
    {
        if (bits > BucketDigests.MAX_BITS)
        {
            return false;
        }

        replica.summarize(local, bits);
        return true;
    }

    /** Starts the scan. Returns false if the request is malformed, or this replica may have keys removed long ago. */
    public boolean begin()
    {
        if (!remote.isValid(replica.clock().wallUs()) || replica.isOutdated(remote))
        {
            return false;
        }

        replica.summarize(local, remote.bits());
        startPosition = log.head();
        position = replica.layout().firstPosition(log.tail());
        lastPosition = startPosition + (startPosition - position) / CHASED_FRACTION;
        cursor = 0;
        return true;
    }

    public boolean isDone()
    {
        return cursor == TableIndex.END;
    }

    /** Scans the next record or index slot. Every key that exists during the whole scan is visited at least once. */
    public void advance(final Output output)
    {
        if (position <= lastPosition)
        {
            advanceInLog(output);
            return;
        }

        for (int record = index.first(cursor); record != TableRecord.NONE; record = TableRecord.next(memory, record))
        {
            if (log.positionOf(record) >= position)
            {
                visit(record, output);
            }
        }
        cursor = index.advance(cursor);
    }

    private void advanceInLog(final Output output)
    {
        replica.budget().spend(RECORD_COST);
        position = Math.max(position, replica.layout().firstPosition(log.tail()));
        if (position >= log.head())
        {
            cursor = TableIndex.END;
            return;
        }

        final int record = log.recordAt(position);
        position = log.next(position);
        if (record != TableRecord.NONE && TableRecord.isCurrent(memory, record))
        {
            visit(record, output);
        }
    }

    private void visit(final int record, final Output output)
    {
        final int entry = TableRecord.entry(record);
        final long digest = TableRecord.digest(memory, record);
        final boolean isTombstone = EntryFlyweight.isRemoved(memory, entry) || EntryFlyweight.isStandIn(memory, entry);
        // A value that is newer than the local summary is not in the bucket digests. It must be sent, because the
        // requester would otherwise delete the value that it has replaced.
        if (isTombstone ? isPrivate(entry) : !local.differsAt(digest, remote) && log.positionOf(record) < startPosition)
        {
            return;
        }

        if (!remote.covers(EntryFlyweight.writer(memory, entry), EntryFlyweight.counter(memory, entry)))
        {
            staged.copyReplicated(memory, record);
            staged.shiftExpiry(replica.clock().wallUs() - replica.clock().nowUs());
            output.onEntry(staged.buffer(), StagedEntry.ENTRY, staged.length());
        }
        else if (!isTombstone)
        {
            output.onKey(
                digest,
                memory,
                entry + EntryFlyweight.NAME_LENGTH_OFFSET,
                EntryFlyweight.keyEnd(memory, entry) - EntryFlyweight.NAME_LENGTH_OFFSET);
        }
    }

    /**
     * A tombstone is not sent if its writer has been dropped, or if the requester could mistake it for a removal. A
     * withdrawal must be sent, because another owner may never have seen the value that has replaced its own.
     */
    private boolean isPrivate(final int entry)
    {
        final WriterState state = replica.vector().find(EntryFlyweight.writer(memory, entry));
        final long counter = EntryFlyweight.counter(memory, entry);
        if (state == null || (memory.getByte(entry + EntryFlyweight.FLAGS_OFFSET) & EntryFlyweight.NO_SPACE) != 0)
        {
            return true;
        }
        return counter <= state.evictedCounter() && !EntryFlyweight.hasFlag(memory, entry, EntryFlyweight.WITHDRAWN);
    }
}
