package io.hearsay.internal.net;

import java.util.SplittableRandom;

/**
 * Selects the datagrams to drop when packet loss is injected. Implementations must not allocate.
 */
@FunctionalInterface
public interface LossGenerator
{
    /** Returns true if a datagram should be dropped, given the sender's address handle and the length in bytes. */
    boolean shouldDrop(int address, int length);

    /**
     * Creates a generator that drops each datagram with the given probability, from 0 to 1. The same seed always
     * produces the same sequence of drops.
     */
    static LossGenerator uniform(final double probability, final long seed)
    {
        if (!(probability >= 0.0 && probability <= 1.0))
        {
            throw new IllegalArgumentException(
                "The loss probability must be between 0 and 1, but was " + probability + ".");
        }

        final SplittableRandom random = new SplittableRandom(seed);
        return (address, length) -> random.nextDouble() < probability;
    }
}
