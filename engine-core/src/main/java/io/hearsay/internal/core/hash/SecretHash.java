package io.hearsay.internal.core.hash;

import java.security.SecureRandom;

/**
 * Hashes map keys that come from the network. The hash is seeded with a per-process secret, so that an attacker cannot
 * slow down lookups by choosing colliding keys.
 */
public final class SecretHash
{
    private static final long MASK;
    private static final long FACTOR;
    private static final long SECOND_FACTOR;

    static
    {
        final SecureRandom random = new SecureRandom();
        MASK = random.nextLong();
        FACTOR = random.nextLong() | 1;
        SECOND_FACTOR = random.nextLong() | 1;
    }

    private SecretHash()
    {
    }

    /**
     * Scrambles a map key. Distinct keys never collide, so a map can store the scrambled key instead of the original.
     */
    public static long mix(final long key)
    {
        return fold(fold(fold((key ^ MASK) * FACTOR) * SECOND_FACTOR) * FACTOR);
    }

    /**
     * XORs the high 32 bits of a product into its low 32 bits. Multiplication only carries upward, so without this step
     * the high input bits would not affect the low bits of the hash.
     */
    private static long fold(final long product)
    {
        return product ^ product >>> Integer.SIZE;
    }
}
