package io.hearsay.internal.core.node;

import io.hearsay.internal.core.origin.HolePool;
import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerHandler;

/**
 * Prevents a new peer from inheriting the state of a removed peer. Sets of peers are stored as 64-bit masks, and a new
 * peer can be assigned the bit of a removed peer. That bit must therefore be cleared in two kinds of mask:
 * <ul>
 * <li>The masks of peers that cannot supply a missing message. This class clears the bit as soon as the peer fails or
 * is removed.</li>
 * <li>The masks that track ACKs for sent messages. This class only records the bit, and the retransmit buffer clears it
 * later.</li>
 * </ul>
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
