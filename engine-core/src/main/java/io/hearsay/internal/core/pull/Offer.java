package io.hearsay.internal.core.pull;

import io.hearsay.internal.core.peer.Peer;
import io.hearsay.internal.core.peer.PeerTable;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;

/**
 * The latest status that has included the first missing message of a stream. Unlike {@link Availability}, which finds a
 * live source, an offer outlasts its peer. It stands until another node, usually the peer's next process, has the
 * peer's address.
 */
final class Offer
{
    private final PeerTable peers;

    /** The peer that made the offer, or null. It may be the publisher, and may have been evicted. */
    private Peer offerer;

    /** The offerer's address. It is pinned, because the handle of an evicted peer is reused for other addresses. */
    private int address;
    private long upTo;

    Offer(final PeerTable peers)
    {
        this.peers = peers;
    }

    /** Applies a status, which makes or withdraws an offer. The parameter {@code next} is the first missing number. */
    void onStatus(final Peer peer, final long first, final long highest, final long next)
    {
        if (first <= next && next <= highest)
        {
            clear();
            offerer = peer;
            address = peer.address();
            upTo = highest;
            peers.pin(address);
        }
        else if (offerer != null && offerer.id() == peer.id())
        {
            clear();
        }
    }

    /**
     * Returns true if the first missing message is worth waiting for. The range of a peer other than the publisher can
     * span that peer's own holes, so its offer counts only while it cannot be asked.
     */
    boolean stands(final long publisherId, final long next, final long nowNs)
    {
        if (offerer == null || next > upTo)
        {
            return false;
        }
        final Peer occupant = peers.at(address);
        final boolean isSilent = !peers.isLive(offerer) || nowNs - offerer.lastSeenNs() >= GAP_TIMEOUT_NS / 2;
        return (occupant == null || occupant.id() == offerer.id()) && (offerer.id() == publisherId || isSilent);
    }

    void clear()
    {
        if (offerer != null)
        {
            offerer = null;
            peers.unpin(address);
        }
    }
}
