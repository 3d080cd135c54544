package io.hearsay.internal.core.ids;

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

    /** Scrambles a key. The function is a bijection, so its result can replace the key in any map. */
    public static long mix(final long key)
    {
        return fold(fold(fold((key ^ MASK) * FACTOR) * SECOND_FACTOR) * FACTOR);
    }

    /** Mixes the high half of a product into the low half, which otherwise depends only on the low input bits. */
    private static long fold(final long product)
    {
        return product ^ product >>> Integer.SIZE;
    }
}
