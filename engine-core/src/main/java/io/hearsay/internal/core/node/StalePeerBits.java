package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.HolePool;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerHandler;

/**
 * Clears outdated bits from the 64-bit masks that represent sets of peers, so that a peer that reuses a bit does not
 * inherit old state. Each range of missing messages has a mask of the peers that cannot supply the range. A failed or
 * removed peer is cleared from these masks immediately. Unacknowledged log records also have peer masks, from which the
 * retransmit buffer clears removed peers later.
 */
public final class StalePeerBits implements PeerHandler
{
    private final HolePool holes;
    private long mask;

    public StalePeerBits(final HolePool holes)
    {
        this.holes = holes;
    }

    /**
     * Returns a mask with one bit for each recently removed peer. The retransmit buffer must clear these bits from the
     * peer masks that it stores with unacknowledged messages.
     */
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
