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
     * Makes a removed peer's bit in the 64-bit peer masks available to new peers. With more than 64 peers, several
     * peers can share a bit. A shared bit becomes available as soon as any one of those peers is removed.
     */
    void release(final int bit)
    {
        free |= 1L << bit;
    }
}
