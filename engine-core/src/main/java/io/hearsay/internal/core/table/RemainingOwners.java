package io.hearsay.internal.core.table;

import java.util.ArrayDeque;

import io.hearsay.internal.core.table.DisplacedEntries.Entry;
import io.hearsay.internal.core.table.EntryOwners.Owner;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Knows the owners of a key other than that of its stored value, so that the key stays visible from the departure of
 * that owner until a remaining owner has written its value again.
 * <p>
 * A node broadcasts a <em>claim</em> for each key whose local value is displaced, and retracts it when it no longer
 * has one. Both are entries that lose against every write. Anti-entropy does not repair them, so they are repeated
 * when a peer joins. A claim that may be outdated is dropped, which at worst hides its key for a round trip.
 */
@NullMarked
final class RemainingOwners
{
    /**
     * Limits the effect of a claim whose owner never writes again. An owner that could not reach the previous one needs
     * two default peer timeouts to notice its end, and then pauses.
     */
    static final long MAX_HOLD_US = DisplacedEntries.PAUSE_US + 12_000_000;

    private final DirectBuffer memory;
    private final TableClock clock;
    private final EntryLifetimes lifetimes;
    private final DisplacedEntries local;

    /** At most one entry per key and writer. Its due time is the earliest at which its writer can count as gone. */
    private final DisplacedEntries claims;

    /** Local entries, current or removed, for whose keys the other nodes may have an outdated claim. */
    private final ArrayDeque<Entry> unannounced = new ArrayDeque<>();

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

    /** Ends the claim of a broadcast entry's writer, or all claims if the entry ends all ownership. */
    void onBroadcast(final DirectBuffer buffer, final int entry, final int old, final boolean wins)
    {
        final long writer = EntryFlyweight.writer(buffer, entry);
        // A node's claim for another of its clients remains when the client of the stored value withdraws it.
        final boolean keepsClaim = wins && old != TableRecord.NONE && EntryFlyweight.isWithdrawn(buffer, entry) &&
            EntryFlyweight.writer(memory, TableRecord.entry(old)) == writer;
        if (!EntryFlyweight.keepsOwners(buffer, entry))
        {
            claims.removeAll(buffer, entry);
        }
        else if (!keepsClaim)
        {
            removeClaim(buffer, entry, writer);
        }
    }

    /** Remembers another node's ephemeral value that has lost against the value of a third owner, or of this node. */
    void addClaim(final DirectBuffer buffer, final int entry, final int length)
    {
        removeClaim(buffer, entry, EntryFlyweight.writer(buffer, entry));
        claims.add(new Owner(), buffer, entry, length, clock.nowUs() + MAX_HOLD_US);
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

    /** Forgets all owners of a key. */
    void removeAll(final DirectBuffer buffer, final int entry)
    {
        local.removeAll(buffer, entry);
        claims.removeAll(buffer, entry);
    }

    /** Drops the claims that a write may have retracted which this replica has missed, and which a peer has. */
    void dropSuperseded(final VersionVector vector, final TableSummary peer)
    {
        claims.removeIf(claim ->
        {
            final WriterState writer = vector.find(writerOf(claim));
            final long counter = EntryFlyweight.counter(claims.view(claim), 0);
            return writer == null || peer.covers(writer.id(), writer.firstMissing(counter));
        });
    }

    /** Drops the claims of nodes that have gone, and reviews the keys that such claims may be keeping visible. */
    void onLivenessChanged()
    {
        if (claims.length() > 0)
        {
            lifetimes.reviewAll();
        }
        claims.removeIf(claim -> claim.dueUs <= clock.nowUs() && !lifetimes.isAlive(writerOf(claim)));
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
            if (lifetimes.isAlive(writerOf(each)) && each.holdEndUs > clock.nowUs())
            {
                return each;
            }
        }
        return null;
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
