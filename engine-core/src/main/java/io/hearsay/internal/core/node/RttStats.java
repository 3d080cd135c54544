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
    private long roundTripNs;

    public RttStats(final CycleClock clock, final Settings settings)
    {
        this.clock = clock;
        ackDelayNs = settings.get(EngineOption.ACK_DELAY);
        ackTimeoutNs = settings.get(EngineOption.ACK_TIMEOUT);
    }

    /** Smoothed round trip; 0 if unknown. */
    public long roundTripNs()
    {
        return roundTripNs;
    }

    /** Round trip to a peer, or the smoothed one if that is unknown; 0 if both are. */
    public long roundTripNs(final Peer peer)
    {
        final long peersNs = peer.roundTripNs();
        return peersNs == 0 ? roundTripNs : peersNs;
    }

    /**
     * Time within which a push should be acknowledged.
     *
     * @param slowestNs round trip to the slowest asked peer, 0 if unknown.
     */
    public long rtoNs(final long slowestNs)
    {
        return Math.max(
            Formulas.ackDeadlineNs(slowestNs, ackDelayNs, ackTimeoutNs),
            Math.min(ackTimeoutNs, rtoEstimator.overdueNs()));
    }

    public long quietSyncIntervalNs()
    {
        return Formulas.quietSyncIntervalNs(roundTripNs);
    }

    public long syncIntervalNs()
    {
        return Formulas.syncIntervalNs(roundTripNs);
    }

    /** Time that a message which was pushed to a few takes to nearly all. */
    public long spreadNs(final int rounds)
    {
        return Formulas.spreadNs(rounds, syncIntervalNs(), ackTimeoutNs);
    }

    public void onRoundTrip(final Peer peer, final long sampleNs)
    {
        peer.onRoundTrip(sampleNs, clock.nowNs());
        // a single late answer, after a pause of either node, must not slow down all syncs
        final long smallest = roundTripNs == 0 ? peer.roundTripNs() : Math.min(peer.roundTripNs(), 8 * roundTripNs);
        roundTripNs = roundTripNs == 0 ? smallest : Math.max(1, roundTripNs + (smallest - roundTripNs) / 8);
    }

    /** Records the time from a push to its ACK, which updates both the RTT and the RTO. */
    public void onPushAck(final Peer peer, final long sampleNs)
    {
        onRoundTrip(peer, sampleNs);
        rtoEstimator.onSample(sampleNs);
    }
}
