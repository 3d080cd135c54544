package io.hearsay.internal.core.node;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.core.peer.Peer;

/**
 * Tracks the round-trip time (RTT) to peers, and derives the retransmission timeout (RTO) and the sync intervals from
 * the RTT.
 */
public final class RttStats
{
    private final RtoEstimator rtoEstimator = new RtoEstimator();
    private final CycleClock clock;
    private final long ackDelayNs;
    private final long ackTimeoutNs;
    private long rttNs;

    public RttStats(final CycleClock clock, final Settings settings)
    {
        this.clock = clock;
        ackDelayNs = settings.get(EngineOption.ACK_DELAY);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Returns the smoothed RTT across all peers, or 0 if there is no sample yet. */
    public long rttNs()
    {
        return rttNs;
    }

    /** Returns the RTT to a peer, falling back to the smoothed RTT across all peers, or 0 if neither is known. */
    public long rttNs(final Peer peer)
    {
        final long peersNs = peer.rttNs();
        return peersNs == 0 ? rttNs : peersNs;
    }

    /**
     * Returns the retransmission timeout (RTO), which is how long this node waits for ACKs after pushing messages to
     * peers.
     *
     * @param slowestNs the RTT to the slowest peer that is expected to acknowledge, or 0 if unknown.
     */
    public long rtoNs(final long slowestNs)
    {
        return Math.max(
            Formulas.minRtoNs(slowestNs, ackDelayNs, ackTimeoutNs),
            Math.min(ackTimeoutNs, rtoEstimator.rtoNs()));
    }

    public long quietSyncIntervalNs()
    {
        return Formulas.quietSyncIntervalNs(rttNs);
    }

    public long syncIntervalNs()
    {
        return Formulas.syncIntervalNs(rttNs);
    }

    /** Returns the estimated time for a message to reach almost all nodes after it was pushed to a few peers. */
    public long spreadNs(final int rounds)
    {
        return Formulas.spreadNs(rounds, syncIntervalNs(), ackTimeoutNs);
    }

    public void onRttSample(final Peer peer, final long sampleNs)
    {
        peer.onRttSample(sampleNs, clock.nowNs());
        // Cap the RTT sample. The anti-entropy interval is derived from the smoothed RTT, so one very late ACK after a
        // process pause would otherwise slow down anti-entropy with all peers.
        final long smallest = rttNs == 0 ? peer.rttNs() : Math.min(peer.rttNs(), 8 * rttNs);
        rttNs = rttNs == 0 ? smallest : Math.max(1, rttNs + (smallest - rttNs) / 8);
    }

    /**
     * Updates the round-trip time estimate and the retransmission timeout, given the time between pushing a packet of
     * messages to a peer and receiving its ACK.
     */
    public void onPushAck(final Peer peer, final long sampleNs)
    {
        onRttSample(peer, sampleNs);
        rtoEstimator.onSample(sampleNs);
    }
}
