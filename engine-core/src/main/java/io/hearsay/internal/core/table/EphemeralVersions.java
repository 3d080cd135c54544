package io.hearsay.internal.core.table;

import org.jspecify.annotations.NullMarked;

/**
 * Chooses the versions of ephemeral values, so that an owner can tell a later write from a <em>takeover</em>, in which
 * another owner has written an earlier value again. A client's write has a multiple of {@link #STEP}, and a takeover
 * never has. An entry has no field for this that 1.0.0 would accept.
 */
@NullMarked
final class EphemeralVersions
{
    private static final long STEP = 8;

    /** The takeovers of one value span at most this many microseconds, about as much as clocks differ anyway. */
    private static final long MAX_SPAN = 1_024 * STEP;

    private static final int REWRITES_IN_FLIGHT = 4;

    private EphemeralVersions()
    {
    }

    /** Returns the lowest version of a client's write that exceeds a version. */
    static long after(final long version)
    {
        return (version & -STEP) + STEP;
    }

    /**
     * Returns the lowest version of a plain write that follows another node's entry. If the writer's clock is behind,
     * only this lead defeats the rewrites that it has not received. It is small, because a busy key accumulates it.
     */
    static long afterRewrites(final long stored)
    {
        return after(stored) + REWRITES_IN_FLIGHT * STEP;
    }

    /**
     * Returns the version of a client's write. This node's own write needs no higher version, because the counter
     * decides, so a busy key does not run ahead of the clock.
     */
    static long ofWrite(final long clockUs, final long stored, final boolean isStoredOwn)
    {
        return Math.max(clockUs & -STEP, after(isStoredOwn ? stored - 1 : stored));
    }

    /** Returns true if nothing but takeovers and withdrawals can have followed a value, given the stored version. */
    static boolean isCertainlyLatest(final long own, final long stored)
    {
        return own == (stored & -STEP);
    }

    /** Also accepts a long run of takeovers, which could as well have followed a slightly later write. */
    static boolean mayBeLatest(final long own, final long stored)
    {
        return isCertainlyLatest(own, stored) ||
            own % STEP == 0 && isLastOfStep(stored) && own < stored && stored - own < MAX_SPAN;
    }

    /** Returns the version with which a value replaces a stored entry again. Any later write still wins. */
    static long ofRewrite(final boolean isLatest, final long stored)
    {
        if (isLatest)
        {
            return after(stored);
        }
        return stored + (isLastOfStep(stored) ? STEP : 1);
    }

    private static boolean isLastOfStep(final long version)
    {
        return version % STEP == STEP - 1;
    }
}
