package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/**
 * Limits how far the version of a table entry, which is a timestamp, may be ahead of the local clock. Without a limit,
 * an entry could have a version that no later write can exceed, and a tombstone might never expire.
 */
public final class Versions
{
    /** The largest clock difference that the protocol tolerates between two nodes. */
    static final long MAX_AHEAD_US = 3_600_000_000L;

    /**
     * The time for which the replicated table remembers that a key was removed. If a node is disconnected for longer
     * than this time, its old copy of the key may reappear in the cluster when it reconnects.
     */
    static final long TOMBSTONE_LIFETIME_US = 86_400_000_000L;

    /**
     * The margin that is added to {@link #MAX_AHEAD_US} when checking whether a stored entry's timestamp is too far in
     * the future. An update needs a higher timestamp than the entry that it replaces. Without the margin, an entry that
     * is exactly {@link #MAX_AHEAD_US} ahead could not be updated. The margin also absorbs small clock adjustments.
     */
    private static final long GRACE_US = 1_000_000L;

    private Versions()
    {
    }

    /** Returns true if an entry's version (a timestamp) is at most {@link #MAX_AHEAD_US} ahead of the local clock. */
    public static boolean isAcceptable(final long version, final long nowUs)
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

    /**
     * Returns the version (a timestamp in microseconds) for a table entry that replaces an entry with version
     * {@code previous}.
     */
    static long next(final long previous, final long nowUs)
    {
        return isImplausible(previous, nowUs) ? nowUs : Math.max(nowUs, previous + 1);
    }
}
