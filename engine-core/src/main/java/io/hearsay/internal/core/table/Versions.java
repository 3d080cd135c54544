package io.hearsay.internal.core.table;

import org.agrona.DirectBuffer;

/**
 * Bounds the versions of table entries by the local clock. Without a bound, one entry could have a version that no
 * later write can exceed, and a tombstone might never expire.
 */
final class Versions
{
    /** The largest clock difference that the protocol tolerates between two nodes. */
    static final long MAX_AHEAD_US = 3_600_000_000L;

    /** Lifetime of a tombstone. A node that was disconnected for longer may bring the key back. */
    static final long TOMBSTONE_LIFETIME_US = 86_400_000_000L;

    /** Lets local writes replace an entry that is exactly at the bound, and absorbs small clock adjustments. */
    private static final long GRACE_US = 1_000_000L;

    private Versions()
    {
    }

    /** Returns whether a received entry may have this version. */
    static boolean isAcceptable(final long version, final long nowUs)
    {
        return version <= nowUs + MAX_AHEAD_US;
    }

    /** Returns whether a stored version can only be explained by a local clock that was, or is, wrong. */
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
