package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/**
 * The responding side of a sync session. It finds the entries that the requester has not seen, and the keys of the
 * values that the requester has seen in the buckets that differ. The requester deletes what it has beyond those keys.
 */
public final class DifferenceScan
{
    private final TableReplica replica;
    private final DirectBuffer memory;
    private final TableIndex index;
    private final SegmentLog log;
    private final TableSummary local = new TableSummary();
    private final TableSummary remote = new TableSummary();
    private final StagedEntry staged;
    private long startPosition;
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
        cursor = 0;
        return true;
    }

    public boolean isDone()
    {
        return cursor == TableIndex.END;
    }

    /** Scans the next slot of the index. Every entry that exists during the whole scan is visited once. */
    public void advance(final Output output)
    {
        for (int record = index.first(cursor); record != TableRecord.NONE; record = TableRecord.next(memory, record))
        {
            final int entry = TableRecord.entry(record);
            final long writer = EntryFlyweight.writer(memory, entry);
            final long counter = EntryFlyweight.counter(memory, entry);
            final long digest = TableRecord.digest(memory, record);
            final boolean isTombstone = EntryFlyweight.isRemoved(memory, entry);
            // A value that is newer than the local summary is not in the bucket digests. It must be sent, because the
            // requester would otherwise delete the value that it has replaced.
            if (isTombstone ? isPrivate(entry) :
                !local.differsAt(digest, remote) && log.positionOf(record) < startPosition)
            {
                continue;
            }

            if (!remote.covers(writer, counter))
            {
                staged.copyRecord(memory, record);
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
        cursor = index.advance(cursor);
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
        return counter <= state.evictedCounter() && !EntryFlyweight.isWithdrawn(memory, entry);
    }
}
