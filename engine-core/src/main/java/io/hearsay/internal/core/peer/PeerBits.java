package io.hearsay.internal.core.peer;

/**
 * Assigns each peer a position in 64-bit peer sets. With more than 64 peers, some peers share a position and cannot be
 * distinguished in a set.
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

    /** Makes a bit available to the next new peer, even if another peer still shares the bit. */
    void release(final int bit)
    {
        free |= 1L << bit;
    }
}
