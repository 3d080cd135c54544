package io.hearsay.internal.core.table;

import java.util.function.LongPredicate;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The requesting side of a sync session, which applies the result of a peer's {@link DifferenceScan} in three steps:
 * <ol>
 * <li>Store the entries that the peer sends, and mark the values that it confirms.</li>
 * <li>Sweep the buckets that differ. An unmarked value that the peer's vector covers has been removed or replaced.</li>
 * <li>Adopt the vector that the peer had when its scan started, unless an entry could not be stored.</li>
 * </ol>
 * A read-only replica may have stored writes that the cluster has denied, because its authorization rules were
 * outdated. The sweep then reverts them, and the vector is cleared, so that the next session restores what they have
 * replaced.
 * <p>
 * A replica can have only one reconciliation in progress. It may be abandoned at any point.
 */
public final class Reconciliation
{
    /** A value that disappears this close to its deadline has expired on a peer that received it earlier. */
    private static final long EXPIRY_TOLERANCE_US = 1_000_000;

    private final TableReplica replica;
    private final DirectBuffer memory;
    private final TableIndex index;
    private final TableClock clock;
    private final LongPredicate isDenied;
    private final TableSummary local = new TableSummary();
    private final TableSummary remote = new TableSummary();
    private final UnsafeBuffer key = new UnsafeBuffer(
        new byte[EntryFlyweight.HEADER_LENGTH + EntryFlyweight.MAX_NAME_LENGTH + EntryFlyweight.MAX_KEY_LENGTH]);
    private long peerId;
    private long cursor;
    private long receivedUs;
    private boolean isOutdated;
    private boolean hasDeniedWrites;
    private boolean hasRejected;
    private boolean hasDeferred;
    private int outdatedCount;
    private int suspectCount;
    private int deletedCount;
    private long storedCount;

    /** @param isDenied returns true for a writer whose writes are valid only if the peer has seen them. */
    public Reconciliation(final TableReplica replica, final LongPredicate isDenied)
    {
        this.isDenied = isDenied;
        this.replica = replica;
        memory = replica.memory();
        index = replica.store().index();
        clock = replica.clock();
    }

    /** Starts a reconciliation, and returns the summary to send to the peer. */
    public TableSummary begin(final long peer)
    {
        peerId = peer;
        hasRejected = false;
        hasDeferred = false;
        outdatedCount = 0;
        suspectCount = 0;
        deletedCount = 0;
        remote.clear();
        replica.beginSession(local);
        return local;
    }

    /** Returns the peer's summary, which the caller must fill before it calls {@link #beginSweep()}. */
    public TableSummary remote()
    {
        return remote;
    }

    /** Returns a number that changes whenever a message has stored or confirmed a value, or extended the summary. */
    public long progress()
    {
        return storedCount + replica.markedCount() + remote.receivedLength();
    }

    /** Merges an entry, given the current time on the peer's clock. */
    public MergeResult onEntry(final DirectBuffer buffer, final int offset, final int length, final long peerUs)
    {
        final boolean wasVisible = EntryFlyweight.isValid(buffer, offset, length) && replica.hasValue(buffer, offset);
        final MergeResult result = replica.merge(buffer, offset, length, peerUs);
        deletedCount += wasVisible && !replica.hasValue(buffer, offset) ? 1 : 0;
        hasRejected |= result.isRejected();
        if (result == MergeResult.STORED)
        {
            storedCount++;
            replica.onUnjournaledChange();
        }
        if (result == MergeResult.STORED && replica.isComplete() && predatesHorizon(buffer, offset))
        {
            suspectCount++;
        }
        return result;
    }

    private boolean predatesHorizon(final DirectBuffer buffer, final int entry)
    {
        final long horizonUs = replica.vector().horizonUs();
        return horizonUs != VersionVector.NEVER && !EntryFlyweight.isRemoved(buffer, entry) &&
            EntryFlyweight.version(buffer, entry) <= clock.toWallUs(horizonUs) &&
            local.indexOf(EntryFlyweight.writer(buffer, entry)) < 0;
    }

    /** Handles a value that the peer has confirmed. Returns false if the key is malformed. */
    public boolean onKey(final long digest, final DirectBuffer buffer, final int offset, final int length)
    {
        final int keyEnd = EntryFlyweight.NAME_LENGTH_OFFSET + length;
        if (keyEnd < EntryFlyweight.HEADER_LENGTH || keyEnd > key.capacity())
        {
            return false;
        }

        key.putBytes(EntryFlyweight.NAME_LENGTH_OFFSET, buffer, offset, length);
        if (EntryFlyweight.keyEnd(key, 0) != keyEnd)
        {
            return false;
        }
        final int record = replica.store().find(key, 0);
        if (record != TableRecord.NONE)
        {
            replica.confirmAlive(record, digest);
        }
        return true;
    }

    /** Starts the sweep once the whole response has arrived. Returns false if the peer's summary is malformed. */
    public boolean beginSweep()
    {
        if (!remote.isValid(clock.wallUs()) || remote.bits() != local.bits())
        {
            return false;
        }

        replica.budget().spend(remote.length());
        receivedUs = clock.nowUs();
        isOutdated = replica.isOutdated(remote);
        hasDeniedWrites = false;
        for (int i = 0; i < local.rangeCount(); i++)
        {
            hasDeniedWrites |= isDenied(local.writer(i), local.first(i), local.last(i));
        }
        // The evicted counters must be known before the sweep, or the owner would mistake an eviction for a removal.
        if (replica.vector().mergeEvictions(remote))
        {
            replica.onUnjournaledChange();
            replica.lifetimes().reviewAll();
        }
        cursor = local.isEmpty() && !hasDeniedWrites ? TableIndex.END : 0;
        return true;
    }

    /** Sweeps index slots within the budget. Returns true once the reconciliation has finished. */
    public boolean sweep()
    {
        while (cursor < TableIndex.END && replica.budget().hasRemaining())
        {
            int record = index.first(cursor);
            while (record != TableRecord.NONE && !isDenied(record) && !isObsolete(record))
            {
                record = TableRecord.next(memory, record);
            }
            // Discarding a record invalidates the chain, so the slot is then swept again.
            if (record == TableRecord.NONE || !(isDenied(record) ? replica.revert(record) : discard(record)))
            {
                cursor = index.advance(cursor);
            }
        }
        if (cursor == TableIndex.END && hasDeniedWrites)
        {
            replica.vector().clearRanges();
            replica.onUnjournaledChange();
        }
        else if (cursor == TableIndex.END && !hasRejected)
        {
            final long digest = replica.vector().digest();
            replica.vector().merge(remote, receivedUs);
            if (replica.vector().digest() != digest)
            {
                replica.onUnjournaledChange();
            }
        }
        return cursor == TableIndex.END;
    }

    private boolean isDenied(final long writer, final long first, final long last)
    {
        return !remote.covers(writer, first, last) && isDenied.test(writer);
    }

    private boolean isDenied(final int record)
    {
        final long counter = EntryFlyweight.counter(memory, TableRecord.entry(record));
        return hasDeniedWrites && !replica.isMarked(record) &&
            isDenied(EntryFlyweight.writer(memory, TableRecord.entry(record)), counter, counter);
    }

    private boolean isObsolete(final int record)
    {
        final int entry = TableRecord.entry(record);
        if (replica.isMarked(record) || EntryFlyweight.isRemoved(memory, entry) ||
            EntryFlyweight.isStandIn(memory, entry) || !local.differsAt(TableRecord.digest(memory, record), remote))
        {
            return false;
        }

        final long writer = EntryFlyweight.writer(memory, entry);
        final long counter = EntryFlyweight.counter(memory, entry);
        final int range = remote.indexOf(writer);
        if (range < 0)
        {
            // The peer would know the writer of an entry that predates the last sync, unless it has dropped the writer.
            return isOutdated && EntryFlyweight.version(memory, entry) <= clock.toWallUs(replica.syncedUs());
        }
        if (!remote.covers(writer, counter))
        {
            return false;
        }
        // An eviction by another node is a mistake if the owner is alive. The owner will write the entry again.
        final boolean isKept = EntryFlyweight.isEphemeral(memory, entry) && counter <= remote.evictedCounter(range) &&
            writer != peerId && replica.lifetimes().isAlive(writer);
        hasDeferred |= isKept;
        return !isKept;
    }

    private boolean discard(final int record)
    {
        final int entry = TableRecord.entry(record);
        replica.onUnjournaledChange();
        outdatedCount += remote.indexOf(EntryFlyweight.writer(memory, entry)) < 0 ? 1 : 0;
        final boolean isExpired = EntryFlyweight.hasExpiry(memory, entry) &&
            EntryFlyweight.expiry(memory, entry) <= clock.nowUs() + EXPIRY_TOLERANCE_US;
        deletedCount += isExpired || TableRecord.isHidden(memory, record) ? 0 : 1;
        if (isExpired)
        {
            return replica.discard(record, EntryFlyweight.EXPIRED);
        }
        return replica.discard(record, hasRejected ? EntryFlyweight.NO_SPACE : 0);
    }

    /** Returns true if an entry could not be stored, so that this replica is still missing writes. */
    public boolean hasRejected()
    {
        return hasRejected;
    }

    /** Returns true if a value was kept that a session with its owner might delete. */
    public boolean hasDeferred()
    {
        return hasDeferred;
    }

    /** Returns the number of values that were deleted because this replica was older than the peer's horizon. */
    public int outdatedCount()
    {
        return outdatedCount;
    }

    /** Returns the number of visible values that the peer's response has deleted, other than by their expiry. */
    public int deletedCount()
    {
        return deletedCount;
    }

    /** Returns the number of stored values that are so old that their removal may have been pruned. */
    public int suspectCount()
    {
        return suspectCount;
    }
}
