package io.hearsay.internal.core.peer;

/**
 * Assigns each peer a bit in the 64-bit masks that represent sets of peers. With more than 64 peers, some peers share a
 * bit and cannot be distinguished in a mask.
 */
final class PeerBits
{
    private long free = -1L;
    private int shared;

    int take()
    {
        if (free == 0)
        {
            shared = shared + 1 & Long.SIZE - 1;
            return shared;
        }

        final int bit = Long.numberOfTrailingZeros(free);
        free &= ~(1L << bit);
        return bit;
    }

    /**
     * Frees the bit that represented a removed peer in 64-bit peer masks. The bit can then be assigned to a new peer,
     * even if an existing peer also uses it.
     */
    void release(final int bit)
    {
        free |= 1L << bit;
    }
}
