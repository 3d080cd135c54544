package io.hearsay.internal.core.table;

import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.env.WorkBudget;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

/**
 * Runs the timers of a replica: expiry, the visibility of ephemeral entries, and pruning of the vector.
 * <p>
 * The ephemeral entries of an absent owner are hidden, so a false suspicion loses nothing. They are evicted after a
 * long absence to bound their memory. The version vector records the eviction, so that an owner that was only
 * partitioned can tell it from a removal, and writes the entries again.
 */
public final class TableMaintenance
{
    /** The interval at which entries are expired and liveness is applied, in microseconds. */
    public static final long TICK_US = 50_000;
    private static final long MAX_IDLE_US = 1_000_000;
    private static final long PRUNE_INTERVAL_US = 60_000_000;
    private static final long MAX_ABSENCE_US = 3_600_000_000L;
    private static final long MAX_ABSENCE_WHEN_FULL_US = 30_000_000;
    private static final long IDLE = -1;
    private static final int REVIEW_COST = 2 * WorkBudget.RECORD;

    private final TableReplica replica;
    private final DirectBuffer memory;
    private final TableLayout layout;
    private final TableClock clock;
    private final SegmentLog log;
    private final WorkBudget budget;
    private final EntryLifetimes lifetimes;
    private final LongSupplier localId;
    private final LongPredicate hasEnded;
    private final EntryHandler rewrites;

    /** The previous IDs of this node whose ephemeral entries have yet to be written under the current ID. */
    private final LongHashSet formerIds = new LongHashSet();
    private long currentId;
    private long tickUs;
    private long prunedUs;

    /** The sequence number of the next segment to review, or {@link #IDLE}. */
    private long sequence = IDLE;
    private long lastSequence;

    /** The position of the next record in the segment under review, or {@link #IDLE}. */
    private long position = IDLE;
    private boolean isLivenessChanged;

    /**
     * Creates the timers.
     *
     * @param localId returns this node's current ID.
     * @param isLive returns true if the failure detector considers a peer live.
     * @param mayBeRunning returns true if a peer that is not live may be live for other members.
     * @param hasEnded returns true if a peer that is not live is known to have ended.
     * @param rewrites receives each ephemeral entry that this node has written again or withdrawn, for broadcasting.
     */
    public TableMaintenance(
        final TableReplica replica, final LongSupplier localId, final LongPredicate isLive,
        final LongPredicate mayBeRunning, final LongPredicate hasEnded, final EntryHandler rewrites)
    {
        this.hasEnded = hasEnded;
        this.rewrites = rewrites;
        this.replica = replica;
        this.localId = localId;
        memory = replica.memory();
        layout = replica.layout();
        clock = replica.clock();
        budget = replica.budget();
        log = replica.store().log();
        lifetimes = replica.lifetimes();
        currentId = localId.getAsLong();
        lifetimes.owners(
            id -> id == currentId || id == localId.getAsLong() || formerIds.contains(id), isLive, mayBeRunning);
        replica.publishClock();
    }

    /** Continues the review within the budget. Returns 1 if it has reviewed a record or is not finished. */
    public int onCycle()
    {
        if (currentId != localId.getAsLong())
        {
            formerIds.add(currentId);
            currentId = localId.getAsLong();
            lifetimes.reviewAll();
        }
        // Table time can jump backward once after a restart.
        if (Math.abs(clock.nowUs() - tickUs) >= TICK_US)
        {
            tickUs = clock.nowUs();
            if (isLivenessChanged)
            {
                isLivenessChanged = false;
                replica.remainingOwners().onLivenessChanged();
            }
            onTick();
        }

        boolean hasReviewed = false;
        while (isReviewing() && budget.hasRemaining())
        {
            budget.spend(WorkBudget.RECORD);
            if (position == IDLE)
            {
                final long next = Math.max(sequence, log.tail());
                sequence = next >= Math.min(lastSequence, layout.sequence(log.head())) ? IDLE : next + 1;
                position = lifetimes.takeIfDue(layout.segmentIndex(memory, next)) ? layout.firstPosition(next) : IDLE;
            }
            else
            {
                reviewNext();
                hasReviewed = true;
            }
        }
        return hasReviewed || isReviewing() ? 1 : 0;
    }

    /** Returns true if a review must be continued in the next cycle. */
    public boolean isReviewing()
    {
        return sequence != IDLE || position != IDLE;
    }

    /** Records that a member has become live or has stopped being live, which may affect its ephemeral entries. */
    public void onLivenessChanged()
    {
        isLivenessChanged = true;
    }

    /** Returns the nanoseconds from the current cycle to the next review. Pruning is housekeeping. */
    public long idleNs()
    {
        if (isReviewing())
        {
            return 0;
        }

        final long dueUs = isLivenessChanged && lifetimes.hasEphemeralValues() ? tickUs : lifetimes.earliestDueUs();
        final long idleUs = Math.max(dueUs, tickUs + TICK_US) - clock.nowUs();
        return Math.min(idleUs, MAX_IDLE_US) * 1_000;
    }

    private void onTick()
    {
        replica.publishClock();
        if (!formerIds.isEmpty())
        {
            formerIds.removeIfLong(id -> replica.vector().find(id) == null ||
                !replica.vector().find(id).hasEphemeralValues());
        }
        replica.store().retryGrowth();
        replica.publishUsedLength();
        final boolean isNearlyFull =
            replica.usedLength() > layout.clientLimit() / 8 * 7 || replica.store().isOutOfMemory();
        final long maxAbsenceUs = isNearlyFull ? MAX_ABSENCE_WHEN_FULL_US : MAX_ABSENCE_US;
        replica.remainingOwners().evict(hasEnded, maxAbsenceUs);
        if (lifetimes.updatePresence(maxAbsenceUs))
        {
            replica.onUnjournaledChange();
        }
        if (!isReviewing() && lifetimes.beginReview())
        {
            sequence = log.tail();
            lastSequence = layout.sequence(log.head());
        }
        if (Math.abs(tickUs - prunedUs) >= PRUNE_INTERVAL_US)
        {
            prunedUs = tickUs;
            replica.vector().dropInactive(clock.certainUs() - VersionVector.RETENTION_US);
        }
    }

    /** Compaction can release the segment under review, but then schedules the records that it relocates. */
    private void reviewNext()
    {
        final int record = layout.sequence(position) < log.tail() ? TableRecord.NONE : log.recordAt(position);
        position = record == TableRecord.NONE ? IDLE : log.next(position);
        final int entry = TableRecord.entry(record);
        if (record != TableRecord.NONE && TableRecord.isCurrent(memory, record) &&
            (EntryFlyweight.hasLifetime(memory, entry) || EntryFlyweight.isWithdrawn(memory, entry)))
        {
            review(record);
        }
    }

    private void review(final int record)
    {
        final int entry = TableRecord.entry(record);
        budget.spend(REVIEW_COST);
        replica.applyEndMarker(record);
        final boolean isExpired = lifetimes.isExpired(memory, entry);
        final WriterState writer = replica.vector().find(EntryFlyweight.writer(memory, entry));
        final boolean isEphemeral = EntryFlyweight.isEphemeral(memory, entry);
        final boolean isEvicted = isEphemeral && EntryFlyweight.counter(memory, entry) <= writer.evictedCounter();
        final boolean isOrphan = replica.owners().isOrphan(record);
        final boolean isOwnerAbsent = isEphemeral && !writer.isPresent();
        final boolean isVacant =
            isOrphan || isOwnerAbsent || EntryFlyweight.hasFlag(memory, entry, EntryFlyweight.WITHDRAWN);
        final boolean isPartitioned = lifetimes.isPartitioned(memory, entry);
        replica.displaced().remove(null, memory, entry);
        replica.remainingOwners().onReview(memory, entry, isVacant && !isPartitioned);
        if (isEphemeral)
        {
            replica.updateSharing(record);
        }
        if (isEphemeral && writer.id() != currentId && undoTakeover(record) ||
            isVacant && restoreDisplaced(record, isEvicted || isOrphan, isPartitioned))
        {
            return;
        }

        final boolean isOwn = writer != null && writer.id() == currentId;
        final boolean isCertainlyExpired = isExpired && (!clock.isProvisional() || isOwn);
        final boolean isOfFormerId = isEphemeral && formerIds.contains(writer.id());
        boolean isDone = true;
        if (isOrphan)
        {
            isDone = replica.withdraw(record, currentId, rewrites);
        }
        else if (replica.remainingOwners().isOutdatedStandIn(entry))
        {
            isDone = replica.discard(record, EntryFlyweight.WITHDRAWN);
        }
        else if (isVacant && isEphemeral && !isExpired && replica.remainingOwners().successor(memory, entry) != null)
        {
            lifetimes.schedule(record, clock.nowUs() + (isPartitioned ? MAX_IDLE_US : TICK_US));
            isDone = !isPartitioned || !TableRecord.isHidden(memory, record) || replica.refresh(record);
        }
        else if (isCertainlyExpired || isEvicted && !writer.isPresent())
        {
            isDone = replica.discard(record, isExpired ? EntryFlyweight.EXPIRED : EntryFlyweight.WITHDRAWN);
        }
        else if (isEvicted && isOwn || isOfFormerId)
        {
            isDone = replica.renew(record, currentId, rewrites);
        }
        else if (lifetimes.isHidden(memory, entry) != TableRecord.isHidden(memory, record))
        {
            isDone = replica.refresh(record);
        }
        else if (!isExpired && EntryFlyweight.hasExpiry(memory, entry))
        {
            lifetimes.schedule(record, EntryFlyweight.expiry(memory, entry));
        }
        if (!isDone)
        {
            lifetimes.reviewAll();
        }
    }

    /** Restores the local value that another owner has replaced during an absence. Returns true if it has done so. */
    private boolean undoTakeover(final int record)
    {
        final DisplacedEntries.Entry own = replica.remainingOwners().takenOverBy(TableRecord.entry(record));
        return own != null && replica.rewrite(record, own, currentId, rewrites);
    }

    /** Replaces a record whose owner has gone with the value of a local client. Returns true if it has done so. */
    private boolean restoreDisplaced(final int record, final boolean isUrgent, final boolean isPartitioned)
    {
        final DisplacedEntries.Entry displaced = replica.displaced().find(memory, TableRecord.entry(record));
        if (displaced == null)
        {
            return false;
        }
        if (isPartitioned && displaced.dueUs > clock.nowUs())
        {
            displaced.dueUs = clock.nowUs() + DisplacedEntries.PAUSE_US;
        }
        final boolean isDue = displaced.dueUs <= clock.nowUs() && !replica.remainingOwners().isAwaitingSync();
        if ((isDue || isUrgent) && replica.rewrite(record, displaced, currentId, rewrites))
        {
            return true;
        }

        lifetimes.schedule(record, Math.max(displaced.dueUs, clock.nowUs() + MAX_IDLE_US));
        return false;
    }
}
