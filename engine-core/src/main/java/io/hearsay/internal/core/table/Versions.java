package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/**
 * Limits how far the version of a table entry, which is a timestamp, may be ahead of the local clock. Without a limit,
 * an entry could have a version that no later write can exceed, and a tombstone might never expire.
 */
final class Versions
{
    /** The largest clock difference that the protocol tolerates between two nodes. */
    static final long MAX_AHEAD_US = 3_600_000_000L;

    /**
     * Time for which a key's removal is remembered. A node that was disconnected for longer still has the old value,
     * and may replicate the removed key again.
     */
    static final long TOMBSTONE_LIFETIME_US = 86_400_000_000L;

    /**
     * The extra time, beyond {@link #MAX_AHEAD_US}, by which a stored entry's version (a timestamp) may be ahead of the
     * local clock. Overwriting an entry requires a higher version, so this margin is needed to overwrite an entry that
     * is already at the limit. The margin also absorbs small clock adjustments.
     */
    private static final long GRACE_US = 1_000_000L;

    private Versions()
    {
    }

    /** Returns true if an entry's version (a timestamp) is at most {@link #MAX_AHEAD_US} ahead of the local clock. */
    static boolean isAcceptable(final long version, final long nowUs)
    {
        return version <= nowUs + MAX_AHEAD_US;
    }

    /**
     * Returns true if a stored entry's version (a timestamp) is too far in the future. This means that the local clock
     * is wrong, or was wrong when the entry was stored.
     */
    static boolean isImplausible(final long version, final long nowUs)
    {
        return !isAcceptable(version, nowUs + GRACE_US);
    }

    static boolean isExpired(final DirectBuffer buffer, final int entry, final long nowUs)
    {
        return EntryFlyweight.isRemoved(buffer, entry) &&
            nowUs - EntryFlyweight.version(buffer, entry) > TOMBSTONE_LIFETIME_US;
    }

    /** Returns the version for a write that replaces an entry. */
    static long next(final long previous, final long nowUs)
    {
        return isImplausible(previous, nowUs) ? nowUs : Math.max(nowUs, previous + 1);
    }
}
