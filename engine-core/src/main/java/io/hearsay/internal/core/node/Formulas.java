package io.hearsay.internal.core.node;

/**
 * Computes protocol limits and timeouts from the cluster size and the round-trip time (RTT). ENGINE.md explains the
 * formulas.
 */
public final class Formulas
{
    private static final long MIN_SYNC_INTERVAL_NS = 100_000;
    private static final long UNKNOWN_SYNC_INTERVAL_NS = 10_000_000;
    private static final long MIN_RTO_NS = 5_000_000;
    private static final long MIN_REQUEST_TIMEOUT_NS = 10_000_000;
    private static final long MIN_SHORT_REQUEST_TIMEOUT_NS = 2_000_000;

    private static final int FIRST_DELAYED_RETRY = 3;
    private static final int MAX_DOUBLINGS = 8;
    private static final int GAP_STEPS = 16;

    private Formulas()
    {
    }

    /**
     * Returns the number of hops for which a message is pushed before anti-entropy takes over. Pushing reaches about
     * <code>fanout^h</code> nodes in h hops. The last hop is omitted because it would mostly send duplicates (Karp et
     * al. 2000).
     */
    public static int eagerHops(final int clusterSize, final int fanout)
    {
        final double hops = Math.log(Math.max(2, clusterSize)) / Math.log(Math.max(2, fanout));
        return Math.max(1, (int)Math.round(hops) - 1);
    }

    /**
     * Returns <code>⌈ln n⌉ + 3</code> for a cluster of n nodes. This is the number of sync rounds that advertise a new
     * message, and the number of peers that must report a message as unavailable before it is declared lost.
     */
    public static int rounds(final int clusterSize)
    {
        return (int)Math.ceil(Math.log(Math.max(1, clusterSize))) + 3;
    }

    /** Returns the interval between the sync rounds that advertise new messages: twice the RTT, and at least 100 µs. */
    static long syncIntervalNs(final long rttNs)
    {
        return rttNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, 2 * rttNs);
    }

    /**
     * Returns how long to wait for some peer to advertise a missing message: twice the duration of all sync rounds,
     * plus the ACK timeout.
     */
    public static long advertisementTimeoutNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
    {
        return 2L * rounds * syncIntervalNs + ackTimeoutNs;
    }

    /**
     * Returns the time that sync rounds need to advertise a message to almost all nodes, capped at
     * <code>ackTimeout</code>.
     */
    static long spreadNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
    {
        return Math.min(ackTimeoutNs, rounds * syncIntervalNs);
    }

    /**
     * Returns the shorter sync interval that follows an interval without new messages: one RTT, and at least 100 µs.
     */
    static long quietSyncIntervalNs(final long rttNs)
    {
        return rttNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, rttNs);
    }

    /** Returns the RTT-based lower bound of the retransmission timeout (RTO) for a push. */
    static long minRtoNs(final long rttNs, final long ackDelayNs, final long ackTimeoutNs)
    {
        return rttNs == 0 ?
            ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(MIN_RTO_NS, 3 * rttNs + 2 * ackDelayNs));
    }

    /**
     * Returns how long to wait for the next datagram of a pull response.
     *
     * @param isShort true if the response should fit into one datagram and earlier requests to the peer did not time
     *     out. A shorter timeout then applies, so that one lost datagram does not stall ordered delivery for long.
     */
    public static long requestTimeoutNs(final long rttNs, final boolean isShort, final long ackTimeoutNs)
    {
        final long minNs = isShort ? MIN_SHORT_REQUEST_TIMEOUT_NS : MIN_REQUEST_TIMEOUT_NS;
        return rttNs == 0 ? ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(minNs, 3 * rttNs));
    }

    /**
     * Returns the delay before a pull request is retried. The first two retries are immediate because occasional loss
     * is normal. Later delays start at 10 ms and double up to 2.56 s.
     */
    public static long backOffNs(final int timeoutCount)
    {
        final int doublings = Math.min(MAX_DOUBLINGS, timeoutCount - FIRST_DELAYED_RETRY);
        return doublings < 0 ? 0 : MIN_REQUEST_TIMEOUT_NS << doublings;
    }

    /** Returns the period within which consecutive missing messages are merged into one hole with one timeout. */
    public static long gapStepNs(final long gapTimeoutNs)
    {
        return gapTimeoutNs / GAP_STEPS;
    }
}
