package io.hearsay.internal.core.table;

import java.util.ArrayDeque;
import java.util.function.LongPredicate;

import io.hearsay.internal.core.table.DisplacedEntries.Entry;
import io.hearsay.internal.core.table.EntryOwners.Owner;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Knows the owners of a key other than that of its stored value, so that the key stays visible from the departure of
 * that owner until a remaining owner has written its value again.
 * <p>
 * A node broadcasts a <em>claim</em> for each key whose local value is displaced, and retracts it when it no longer
 * has one. Both are entries that lose against every write, and anti-entropy does not repair them. A gap in a node's
 * stream therefore ends its claims, and the node repeats them for a peer that has joined or has had a gap.
 */
@NullMarked
final class RemainingOwners
{
    /**
     * Limits the effect of a claim whose owner never writes again. An owner that could not reach the previous one needs
     * two default peer timeouts to notice its end, and then pauses.
     */
    static final long MAX_HOLD_US = DisplacedEntries.PAUSE_US + 12_000_000;

    /** No owner fails for its peers, and is taken over many times, this soon after its write. */
    private static final long MIN_ABSENCE_US = 1_000_000;

    /** Leaves a takeover enough of {@link #MAX_HOLD_US}, even if no sync succeeds. */
    private static final long MAX_SYNC_WAIT_US = 5_000_000;
    private static final long SYNCED = Long.MIN_VALUE;

    private final DirectBuffer memory;
    private final TableClock clock;
    private final EntryLifetimes lifetimes;
    private final DisplacedEntries local;

    /**
     * At most one entry per key and writer. A value that has merely lost counts only until its due time, because its
     * writer may have retracted it already, and otherwise announces a claim.
     */
    private final DisplacedEntries claims;

    /** The writers that may have claims, and the table time at which each was last live or made a claim. */
    private final Long2LongHashMap claimants = new Long2LongHashMap(Long.MIN_VALUE);

    /** Local entries, current or removed, for whose keys the other nodes may have an outdated claim. */
    private final ArrayDeque<Entry> unannounced = new ArrayDeque<>();
    private long syncDeadlineUs = SYNCED;

    RemainingOwners(
        final DirectBuffer memory, final TableClock clock, final EntryLifetimes lifetimes, final long hashSeed)
    {
        this.memory = memory;
        this.clock = clock;
        this.lifetimes = lifetimes;
        local = new DisplacedEntries(hashSeed, this::enqueue);
        claims = new DisplacedEntries(hashSeed, _ -> {});
    }

    /** Returns the displaced values of this node's clients. */
    DisplacedEntries local()
    {
        return local;
    }

    /** Returns the number of bytes that all displaced values would occupy in the store. */
    long length()
    {
        return local.length() + claims.length();
    }

    /** Returns true if a later write of the same node has overtaken an entry, which waited in the engine's outbox. */
    boolean isOvertaken(final DirectBuffer buffer, final int entry, final int old)
    {
        boolean isOvertaken = old != TableRecord.NONE && follows(memory, TableRecord.entry(old), buffer, entry);
        for (Entry each = claims.find(buffer, entry); each != null; each = claims.next(each, buffer, entry))
        {
            isOvertaken |= follows(claims.view(each), 0, buffer, entry);
        }
        return isOvertaken;
    }

    private static boolean follows(final DirectBuffer later, final int at, final DirectBuffer buffer, final int entry)
    {
        return EntryFlyweight.writer(later, at) == EntryFlyweight.writer(buffer, entry) &&
            EntryFlyweight.counter(later, at) > EntryFlyweight.counter(buffer, entry);
    }

    /** Ends the claim that an entry's writer has made for the key before that entry. */
    void endClaim(final DirectBuffer buffer, final int entry)
    {
        for (Entry each = claims.find(buffer, entry); each != null; each = claims.next(each, buffer, entry))
        {
            if (follows(buffer, entry, claims.view(each), 0))
            {
                claims.unlink(each, buffer, entry);
            }
        }
    }

    /** Ends the claim of a node that has broadcast a withdrawal, and suspends all if a write ends all ownership. */
    void onBroadcast(final DirectBuffer buffer, final int entry, final int old, final boolean wins)
    {
        // A node's claim for another of its clients remains when the client of the stored value withdraws it.
        final boolean keepsClaim = wins && old != TableRecord.NONE &&
            EntryFlyweight.writer(memory, TableRecord.entry(old)) == EntryFlyweight.writer(buffer, entry);
        if (wins && !EntryFlyweight.keepsOwners(buffer, entry))
        {
            suspendClaims(buffer, entry);
        }
        else if (EntryFlyweight.isWithdrawn(buffer, entry) && !keepsClaim)
        {
            endClaim(buffer, entry);
        }
    }

    /** Remembers another node's ephemeral value that has lost against the value of a third owner, or of this node. */
    void addClaim(final DirectBuffer buffer, final int entry, final int length)
    {
        if (isOvertaken(buffer, entry, TableRecord.NONE))
        {
            return;
        }

        removeClaim(buffer, entry, EntryFlyweight.writer(buffer, entry));
        final boolean isAnnounced = EntryFlyweight.version(buffer, entry) == TableReplica.LOSING_VERSION;
        claims.add(new Owner(), buffer, entry, length, isAnnounced ? Long.MAX_VALUE : clock.nowUs() + MAX_HOLD_US);
        claimants.put(EntryFlyweight.writer(buffer, entry), clock.nowUs());
    }

    private void removeClaim(final DirectBuffer buffer, final int entry, final long writer)
    {
        for (Entry each = claims.find(buffer, entry); each != null; each = claims.next(each, buffer, entry))
        {
            if (writerOf(each) == writer)
            {
                claims.unlink(each, buffer, entry);
            }
        }
    }

    /** Forgets the local owners of a key, and suspends the others. */
    void removeAll(final DirectBuffer buffer, final int entry)
    {
        local.removeAll(buffer, entry);
        suspendClaims(buffer, entry);
    }

    /**
     * Handles a stored entry that ends all ownership. An announced claim has no version, so it may as well belong to a
     * later value. It counts again unless its writer retracts it soon.
     */
    void suspendClaims(final DirectBuffer buffer, final int entry)
    {
        for (Entry each = claims.find(buffer, entry); each != null; each = claims.next(each, buffer, entry))
        {
            if (each.firstVersion == TableReplica.LOSING_VERSION)
            {
                each.suspendedUs = clock.nowUs() + DisplacedEntries.PAUSE_US;
            }
            else
            {
                claims.unlink(each, buffer, entry);
            }
        }
    }

    /** Returns the table time at which a suspended claim for a key next counts again, or the maximum value. */
    long resumeUs(final DirectBuffer buffer, final int entry)
    {
        long timeUs = Long.MAX_VALUE;
        for (Entry each = claims.find(buffer, entry); each != null; each = claims.next(each, buffer, entry))
        {
            if (each.suspendedUs > clock.nowUs())
            {
                timeUs = Math.min(timeUs, each.suspendedUs);
            }
        }
        return timeUs;
    }

    /** Forgets the values of an entry's key that precede a version. Announced claims await their retractions. */
    void removeBefore(final long version, final DirectBuffer buffer, final int entry)
    {
        removeBefore(local, version, buffer, entry);
        removeBefore(claims, version, buffer, entry);
    }

    private static void removeBefore(
        final DisplacedEntries entries, final long version, final DirectBuffer buffer, final int entry)
    {
        for (Entry each = entries.find(buffer, entry); each != null; each = entries.next(each, buffer, entry))
        {
            if (each.firstVersion > TableReplica.LOSING_VERSION && each.firstVersion < version)
            {
                entries.unlink(each, buffer, entry);
            }
        }
    }

    /** Drops the claims of a writer, some of whose broadcasts this node will never receive. */
    void onGap(final long writer)
    {
        awaitSync();
        if (claimants.remove(writer) != claimants.missingValue())
        {
            drop(writer);
        }
    }

    /** Delays the takeovers until the next sync, which may show that the local values have been removed. */
    void awaitSync()
    {
        if (syncDeadlineUs == SYNCED)
        {
            syncDeadlineUs = clock.nowUs() + MAX_SYNC_WAIT_US;
        }
    }

    void onSynced()
    {
        syncDeadlineUs = SYNCED;
    }

    boolean isAwaitingSync()
    {
        return clock.nowUs() < syncDeadlineUs;
    }

    /** Drops the claims of nodes that have gone. Any other node may return without knowing that it was absent. */
    void evict(final LongPredicate hasEnded, final long maxAbsenceUs)
    {
        if (claimants.isEmpty())
        {
            return;
        }

        for (final Long2LongHashMap.KeyIterator writers = claimants.keySet().iterator(); writers.hasNext();)
        {
            final long writer = writers.nextValue();
            if (lifetimes.isAlive(writer))
            {
                claimants.replace(writer, clock.nowUs());
            }
            else if (hasEnded.test(writer) || clock.nowUs() - claimants.get(writer) >= maxAbsenceUs)
            {
                writers.remove();
                drop(writer);
            }
        }
    }

    private void drop(final long writer)
    {
        claims.removeIf(claim -> writerOf(claim) == writer);
        lifetimes.reviewAll();
    }

    /** Reviews the keys that a claim may be keeping visible. */
    void onLivenessChanged()
    {
        if (claims.length() > 0)
        {
            lifetimes.reviewAll();
        }
    }

    void announceAll()
    {
        local.forEach(this::enqueue);
    }

    /** Returns the value of a live owner that is expected to take over a key, or null. */
    @Nullable Entry successor(final DirectBuffer buffer, final int entry)
    {
        for (Entry each = local.find(buffer, entry); each != null; each = local.next(each, buffer, entry))
        {
            if (!each.owner.hasEnded() && each.holdEndUs > clock.nowUs())
            {
                return each;
            }
        }
        for (Entry each = claims.find(buffer, entry); each != null; each = claims.next(each, buffer, entry))
        {
            if (lifetimes.isAlive(writerOf(each)) && each.suspendedUs <= clock.nowUs() &&
                Math.min(each.holdEndUs, each.dueUs) > clock.nowUs())
            {
                return each;
            }
        }
        return null;
    }

    /** Returns the local value that a stored entry has replaced because this node seemed to have gone, or null. */
    @Nullable Entry takenOverBy(final int entry)
    {
        final Entry own = local.find(memory, entry);
        final long stored = EntryFlyweight.version(memory, entry);
        return own != null && stored > versionOf(own) && isLatest(own, stored) ? own : null;
    }

    /** Returns true if no client has written after a local value, given the stored version. */
    boolean isLatest(final Entry own, final long stored)
    {
        return !own.isOutranked && EphemeralVersions.mayBeLatest(versionOf(own), stored);
    }

    /** Notes the local values after which a client has written, given the new entry for their key. */
    void onReplaced(final DirectBuffer buffer, final int entry)
    {
        final long stored = EntryFlyweight.version(buffer, entry);
        for (Entry each = local.find(buffer, entry); each != null; each = local.next(each, buffer, entry))
        {
            // A write of 1.0.0 can have any version, and so look like a long run of takeovers.
            final long own = versionOf(each);
            each.isOutranked |= clock.wallUs() - own < MIN_ABSENCE_US ?
                !EphemeralVersions.isCertainlyLatest(own, stored) : !EphemeralVersions.mayBeLatest(own, stored);
        }
    }

    private long versionOf(final Entry own)
    {
        return EntryFlyweight.version(local.view(own), 0);
    }

    /** Returns true if a stored entry is a stand-in that shows another value than that of the key's successor. */
    boolean isOutdatedStandIn(final int entry)
    {
        if (!EntryFlyweight.isStandIn(memory, entry))
        {
            return false;
        }

        final Entry successor = successor(memory, entry);
        return successor == null || writerOf(successor) != EntryFlyweight.author(memory, entry);
    }

    /** Starts the time in which a successor must take over a key, or cancels it if the key has a present owner. */
    void onReview(final DirectBuffer buffer, final int entry, final boolean isVacant)
    {
        limitHold(local, buffer, entry, isVacant);
        limitHold(claims, buffer, entry, isVacant);
    }

    private void limitHold(
        final DisplacedEntries entries, final DirectBuffer buffer, final int entry, final boolean isVacant)
    {
        for (Entry each = entries.find(buffer, entry); each != null; each = entries.next(each, buffer, entry))
        {
            each.holdEndUs = isVacant ? Math.min(each.holdEndUs, clock.nowUs() + MAX_HOLD_US) : Long.MAX_VALUE;
        }
    }

    /** Repeats the claim for a key, if there is one, because each write of this node ends it on the other nodes. */
    void onLocalWrite(final DirectBuffer buffer, final int entry)
    {
        final Entry displaced = local.find(buffer, entry);
        if (displaced != null)
        {
            enqueue(displaced);
        }
    }

    boolean hasUnannounced()
    {
        return !unannounced.isEmpty();
    }

    /** Takes an entry whose key needs a claim or a retraction. There must be one. */
    Entry takeUnannounced()
    {
        final Entry entry = unannounced.remove();
        entry.isQueued = false;
        return entry;
    }

    private void enqueue(final Entry entry)
    {
        if (!entry.isQueued)
        {
            entry.isQueued = true;
            unannounced.add(entry);
        }
    }

    private long writerOf(final Entry claim)
    {
        return EntryFlyweight.writer(claims.view(claim), 0);
    }
}
