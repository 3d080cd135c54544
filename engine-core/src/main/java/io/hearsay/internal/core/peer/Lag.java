package io.hearsay.internal.core.peer;

/**
 * Measures the time by which a position trails a moving reference, as Kafka does for its replicas (KIP-16). Each
 * <em>round</em> lasts until the position has reached the value that the reference had at the start of the round.
 */
public final class Lag
{
    private static final long CAUGHT_UP = -1;

    private long target = CAUGHT_UP;
    private long startNs;
    private long previousRoundNs;

    /** Discards the current round, and assumes a duration for the previous round. */
    public void reset(final long assumedNs)
    {
        target = CAUGHT_UP;
        previousRoundNs = assumedNs;
    }

    /** Returns the duration of the current round so far. The true lag is at least this long. */
    public long roundNs(final long nowNs)
    {
        return target == CAUGHT_UP ? 0 : nowNs - startNs;
    }

    /** Returns the duration of the current or the previous round, whichever is longer, or 0 if there is no lag. */
    public long update(final long position, final long reference, final long nowNs)
    {
        if (position >= reference)
        {
            reset(0);
        }
        else if (position >= target)
        {
            if (target != CAUGHT_UP)
            {
                previousRoundNs = nowNs - startNs;
            }
            target = reference;
            startNs = nowNs;
        }
        return Math.max(previousRoundNs, roundNs(nowNs));
    }
}
