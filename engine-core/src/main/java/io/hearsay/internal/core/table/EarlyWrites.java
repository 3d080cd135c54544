package io.hearsay.internal.core.table;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Repeats the writes that a node has made before it had the tables. Their versions could not count on from those of the
 * existing entries, so they would lose against an older entry from a node whose clock is ahead. The copy can also bring
 * a write that really is later, so an entry's version is first converted to this node's clock.
 */
@NullMarked
public final class EarlyWrites
{
    /** The error of the estimate of a peer's clock, if its entry has taken a faster path than its own packets. */
    private static final long TOLERANCE_US = 100_000;

    private final TableReplica replica;
    private final LongSupplier localId;
    private final LongUnaryOperator clockUs;
    private final EntryHandler rewrites;

    /**
     * @param clockUs returns the current time of a node, or that of this node if it is unknown.
     * @param rewrites receives each repeated write, for broadcasting.
     */
    public EarlyWrites(
        final TableReplica replica,
        final LongSupplier localId,
        final LongUnaryOperator clockUs,
        final EntryHandler rewrites)
    {
        this.replica = replica;
        this.localId = localId;
        this.clockUs = clockUs;
        this.rewrites = rewrites;
    }

    /** Returns true if this node has written entries that the rest of the copy may defeat. */
    public boolean arePending()
    {
        return !replica.isComplete() && replica.hasWritten();
    }

    /** Must be called before an entry of a sync session is merged. The entry may be invalid. */
    public void onCopied(final DirectBuffer buffer, final int entry, final int length)
    {
        if (!arePending() || !EntryFlyweight.isValid(buffer, entry, length))
        {
            return;
        }

        final DirectBuffer memory = replica.memory();
        final int record = replica.store().find(buffer, entry);
        final int own = TableRecord.entry(record);
        final boolean isLosing = record != TableRecord.NONE &&
            EntryFlyweight.writer(memory, own) == localId.getAsLong() &&
            !EntryFlyweight.hasFlag(memory, own, EntryFlyweight.WITHDRAWN) &&
            EntryFlyweight.isNewer(buffer, entry, memory, own);
        if (isLosing && isEarlier(buffer, entry, EntryFlyweight.version(memory, own)))
        {
            final long copied = EntryFlyweight.version(buffer, entry);
            final boolean isEphemeral = EntryFlyweight.isEphemeral(memory, own);
            replica.repeat(record, isEphemeral ? EphemeralVersions.after(copied) : copied + 1, rewrites);
        }
    }

    /** A version that is in the future for its own writer stems from a clock that no member has any longer. */
    private boolean isEarlier(final DirectBuffer buffer, final int entry, final long timeUs)
    {
        final long version = EntryFlyweight.version(buffer, entry);
        final long nowUs = replica.clock().wallUs();
        final long ageUs = clockUs.applyAsLong(EntryFlyweight.writer(buffer, entry)) - version;
        return EntryFlyweight.isPlausible(EphemeralVersions.after(version), nowUs) &&
            (ageUs > nowUs - timeUs || ageUs < -TOLERANCE_US);
    }
}
