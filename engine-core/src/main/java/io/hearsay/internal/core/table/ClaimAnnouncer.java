package io.hearsay.internal.core.table;

import java.util.function.LongSupplier;

import org.jspecify.annotations.NullMarked;

import static io.hearsay.internal.core.table.StagedEntry.ENTRY;

/** Writes the claims and retractions for the {@link RemainingOwners} of the other nodes. */
@NullMarked
public final class ClaimAnnouncer
{
    private static final int MAX_LENGTH_PER_CYCLE = 16 * 1024;

    private final TableReplica replica;
    private final RemainingOwners remainingOwners;
    private final LongSupplier localId;
    private final LongSupplier catchUpCount;
    private final EntryHandler broadcasts;
    private final StagedEntry staged;
    private long announcedCount;

    /**
     * Creates an announcer.
     *
     * @param catchUpCount returns the number of times that a peer has joined, or has continued after a gap.
     */
    public ClaimAnnouncer(
        final TableReplica replica, final LongSupplier localId, final LongSupplier catchUpCount,
        final EntryHandler broadcasts)
    {
        this.replica = replica;
        this.localId = localId;
        this.catchUpCount = catchUpCount;
        this.broadcasts = broadcasts;
        remainingOwners = replica.remainingOwners();
        staged = new StagedEntry(replica.budget());
    }

    /** Returns true if the other nodes have yet to learn of a change to this node's displaced entries. */
    public boolean hasWork()
    {
        return remainingOwners.hasUnannounced() ||
            announcedCount != catchUpCount.getAsLong() && replica.displaced().length() > 0;
    }

    /** Queues all claims again if a peer may be missing some. */
    public void onCycle()
    {
        if (announcedCount != catchUpCount.getAsLong())
        {
            announcedCount = catchUpCount.getAsLong();
            remainingOwners.announceAll();
            replica.onPeerCaughtUp();
        }
    }

    /** Broadcasts some of the queued claims. The handler must have space, because nothing repairs a lost claim. */
    public void announce()
    {
        int length = 0;
        while (remainingOwners.hasUnannounced() && length < MAX_LENGTH_PER_CYCLE && replica.budget().hasRemaining())
        {
            if (stage(remainingOwners.takeUnannounced()))
            {
                broadcasts.onEntry(staged.buffer(), ENTRY, staged.length());
                length += staged.length();
            }
        }
    }

    /** Stages the claim or retraction for an entry's key. Returns false if the other nodes need neither. */
    private boolean stage(final DisplacedEntries.Entry changed)
    {
        staged.copyAsTombstone(replica.displaced().view(changed), 0, EntryFlyweight.WITHDRAWN);
        final long writer = localId.getAsLong();
        final int record = replica.store().find(staged.buffer(), ENTRY);
        if (replica.vector().findOrAdd(writer) == null)
        {
            return false;
        }

        final DisplacedEntries.Entry own = replica.displaced().find(staged.buffer(), ENTRY);
        if (own != null)
        {
            staged.copyEntry(replica.displaced().view(own), 0, own.bytes.length);
            staged.shiftExpiry(replica.clock().wallUs() - replica.clock().nowUs());
        }
        else if (record != TableRecord.NONE && replica.owners().get(record) == changed.owner)
        {
            // The owner's write has ended the claim, and counts as a new one where it has lost to a concurrent write.
            return false;
        }

        final long counter = replica.nextCounter(writer);
        staged.stamp(TableReplica.LOSING_VERSION, writer, counter);
        replica.cover(writer, counter);
        replica.onUnjournaledChange();
        return true;
    }
}
