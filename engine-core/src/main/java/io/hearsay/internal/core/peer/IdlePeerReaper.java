package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.failuredetection.FailureDetector;

/**
 * Finds idle peers to evict from the peer table. A peer qualifies if discovery does not list its address, it is not
 * considered live, and no packet has arrived from it for <code>peerTimeout</code>. A few peers are checked each
 * millisecond in round-robin order, so checking all peers takes much less time than <code>peerTimeout</code>.
 */
final class IdlePeerReaper
{
    private static final int MAX_CHECKED = 64;
    private static final int LAPS_PER_TIMEOUT = 32;
    private static final long INTERVAL_NS = 1_000_000L;

    private final KnownAddresses addresses;
    private final FailureDetector<Peer> detector;
    private final long peerTimeoutNs;
    private long checkedNs;
    private int leftCount;
    private int next;

    IdlePeerReaper(final KnownAddresses addresses, final FailureDetector<Peer> detector, final long peerTimeoutNs)
    {
        this.addresses = addresses;
        this.detector = detector;
        this.peerTimeoutNs = peerTimeoutNs;
    }

    /**
     * Returns the next idle peer to evict, or null if none was found. Only a limited number of peers are examined per
     * millisecond, so a later call may find more.
     */
    Peer next(final long nowNs)
    {
        final long sinceNs = nowNs - checkedNs;
        if (sinceNs >= INTERVAL_NS)
        {
            checkedNs = nowNs;
            final double share = (double)LAPS_PER_TIMEOUT * sinceNs / peerTimeoutNs;
            leftCount = (int)Math.min(MAX_CHECKED, 1 + share * addresses.peerCount());
        }

        while (leftCount > 0 && addresses.peerCount() > 0)
        {
            leftCount--;
            // Scan the peer array backward. Removing a peer moves the last element into the freed position, and a
            // forward scan would skip that element.
            next = (next > 0 ? Math.min(next, addresses.peerCount()) : addresses.peerCount()) - 1;
            final Peer peer = addresses.peerAtIndex(next);
            if (!addresses.isDiscovered(peer.address()) &&
                !detector.isLive(peer) && nowNs - peer.lastSeenNs() >= peerTimeoutNs)
            {
                return peer;
            }
        }

        return null;
    }
}
