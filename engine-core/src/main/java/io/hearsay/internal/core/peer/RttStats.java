package io.hearsay.internal.core.peer;

/**
 * Averages the minimum round-trip times (RTT) of all peers, and derives the sync intervals from that average.
 */
public final class RttStats
{
    private static final long MIN_SYNC_INTERVAL_NS = 100_000;
    private static final long UNKNOWN_SYNC_INTERVAL_NS = 10_000_000;

    private long rttNs;

    /** Returns the smoothed RTT across all peers, or 0 if there is no sample yet. */
    public long rttNs()
    {
        return rttNs;
    }

    /** Returns the minimum interval between two unscheduled syncs, which is twice the RTT. */
    public long syncIntervalNs()
    {
        return rttNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, 2 * rttNs);
    }

    /** Moves the average toward the RTT of a peer that has just sent an ACK. */
    public void onAck(final Peer peer)
    {
        if (peer.rttNs() > 0)
        {
            // The cap keeps one very late ACK from slowing down anti-entropy with all peers.
            rttNs = rttNs == 0 ? peer.rttNs() : Math.max(1, rttNs + (Math.min(peer.rttNs(), 8 * rttNs) - rttNs) / 8);
        }
    }
}
