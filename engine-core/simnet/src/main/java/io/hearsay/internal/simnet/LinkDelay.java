package io.hearsay.internal.simnet;

import java.util.SplittableRandom;

/**
 * The distribution of the one-way delay of a {@link SimulatedLink}.
 *
 * @param minNs the minimum delay in nanoseconds.
 * @param maxNs the maximum delay in nanoseconds.
 * @param alpha 0 for a uniform distribution, otherwise the exponent of a Pareto distribution that is truncated at the
 *     maximum. A fraction of about <code>(minNs / t)^alpha</code> of the datagrams takes longer than t. Values from 1
 *     to 3 are realistic.
 */
public record LinkDelay(long minNs, long maxNs, double alpha)
{
    /** Validates the minimum delay, the maximum delay and the exponent of the Pareto distribution. */
    public LinkDelay
    {
        if (minNs < 0 || maxNs < minNs)
        {
            throw new IllegalArgumentException(
                "Invalid delay range " + minNs + " to " + maxNs + " ns: expected 0 <= minimum <= maximum.");
        }
        if (!(alpha >= 0 && alpha <= 100) || alpha > 0 && minNs == 0)
        {
            throw new IllegalArgumentException(
                "Invalid Pareto exponent " + alpha + " for a minimum delay of " + minNs +
                " ns. The exponent must be from 0 to 100, and a nonzero exponent requires a positive minimum delay.");
        }
    }

    /** Returns a uniform distribution between two delays in nanoseconds, both inclusive. */
    public static LinkDelay uniform(final long minNs, final long maxNs)
    {
        return new LinkDelay(minNs, maxNs, 0);
    }

    /** Returns a random delay for one datagram, in nanoseconds. */
    long next(final SplittableRandom random)
    {
        if (alpha == 0)
        {
            return minNs + random.nextLong(maxNs - minNs + 1);
        }

        // Sample the Pareto distribution by inverting its CDF. StrictMath gives the same delay on every machine.
        final double share = 1 - StrictMath.pow((double)minNs / maxNs, alpha);
        final double delayNs = minNs * StrictMath.pow(1 - random.nextDouble() * share, -1 / alpha);
        return Math.max(minNs, Math.min(maxNs, (long)delayNs));
    }
}
