package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.HolePool;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerHandler;

/**
 * Invalidates the bit of a failed or removed peer in the 64-bit peer sets, because another peer may reuse the bit.
 * Holes are updated immediately, and log records lazily by the retransmit buffer.
 */
public final class StalePeerBits implements PeerHandler
{
    private final HolePool holes;
    private long mask;

    public StalePeerBits(final HolePool holes)
    {
        this.holes = holes;
    }

    /** Returns the bits of removed peers that still have to be cleared from unacknowledged log records. */
    public long mask()
    {
        return mask;
    }

    public void clear()
    {
        mask = 0;
    }

    @Override
    public void onNotLive(final Peer peer)
    {
        holes.clearUnavailable(peer.bit());
    }

    @Override
    public void onRemoved(final Peer peer)
    {
        holes.clearUnavailable(peer.bit());
        mask |= 1L << peer.bit();
    }
}
