package io.hearsay.internal.core.peer;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.failuredetection.FailureDetector;

/**
 * Evicts idle peers from the peer table. A peer qualifies if discovery does not list its address, it is not
 * considered live, and no packet has arrived from it for <code>peerTimeout</code>. A few peers are checked each
 * millisecond in round-robin order, so checking all peers takes much less time than <code>peerTimeout</code>.
 */
final class IdlePeerReaper
{
    private static final int MAX_CHECKED = 64;
    private static final int LAPS_PER_TIMEOUT = 32;
    private static final long INTERVAL_NS = 1_000_000L;

    private final KnownAddresses addresses;
    private final PeerRegistry registry;
    private final FailureDetector<Peer> detector;
    private final EngineCounters counters;
    private final long peerTimeoutNs;
    private long checkedNs;
    private int next;

    IdlePeerReaper(
        final KnownAddresses addresses,
        final PeerRegistry registry,
        final FailureDetector<Peer> detector,
        final EngineCounters counters,
        final long peerTimeoutNs)
    {
        this.addresses = addresses;
        this.registry = registry;
        this.detector = detector;
        this.counters = counters;
        this.peerTimeoutNs = peerTimeoutNs;
    }

    void onCycle(final long nowNs)
    {
        final long sinceNs = nowNs - checkedNs;
        if (sinceNs >= INTERVAL_NS)
        {
            checkedNs = nowNs;
            final double share = (double)LAPS_PER_TIMEOUT * sinceNs / peerTimeoutNs;
            examine((int)Math.min(MAX_CHECKED, 1 + share * addresses.peerCount()), nowNs);
        }
    }

    /** Returns the time of the next check, which is needed only while some peer is not live. */
    long deadlineNs()
    {
        return addresses.peerCount() == detector.liveCount() ? Long.MAX_VALUE : checkedNs + Math.max(
            INTERVAL_NS, peerTimeoutNs / LAPS_PER_TIMEOUT / (1 + addresses.peerCount() / MAX_CHECKED));
    }

    void evictAll(final long nowNs)
    {
        next = 0;
        examine(addresses.peerCount(), nowNs);
    }

    private void examine(final int count, final long nowNs)
    {
        for (int i = 0; i < count && addresses.peerCount() > 0; i++)
        {
            // Scan the peer array backward. Removing a peer moves the last element into the freed position, and a
            // forward scan would skip that element.
            next = (next > 0 ? Math.min(next, addresses.peerCount()) : addresses.peerCount()) - 1;
            final Peer peer = addresses.peerAtIndex(next);
            if (!addresses.isDiscovered(peer.address()) &&
                !detector.isLive(peer) && nowNs - peer.lastSeenNs() >= peerTimeoutNs)
            {
                registry.remove(peer);
                registry.release(peer.address());
                counters.increment(CounterDescriptor.PEERS_EVICTED);
            }
        }
    }
}
