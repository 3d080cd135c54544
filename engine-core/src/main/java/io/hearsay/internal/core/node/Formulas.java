package io.hearsay.internal.core.node;

/**
 * Computes protocol limits and timeouts from the cluster size and the round-trip time (RTT). ENGINE.md explains the
 * formulas.
 */
public final class Formulas
{
    private static final long MIN_SYNC_INTERVAL_NS = 100_000;
    private static final long UNKNOWN_SYNC_INTERVAL_NS = 10_000_000;
    private static final long MIN_ACK_DEADLINE_NS = 5_000_000;
    private static final long MIN_PULL_DEADLINE_NS = 10_000_000;
    private static final long MIN_SHORT_PULL_DEADLINE_NS = 2_000_000;

    private static final int MAX_UNPACED = 3;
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
    static long syncIntervalNs(final long roundTripNs)
    {
        return roundTripNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, 2 * roundTripNs);
    }

    /**
     * Returns how long to wait for some peer to advertise a missing message: twice the duration of all sync rounds,
     * plus the ACK timeout.
     */
    public static long hearsayNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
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
    static long quietSyncIntervalNs(final long roundTripNs)
    {
        return roundTripNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, roundTripNs);
    }

    /** Returns the RTT-based lower bound of the retransmission timeout (RTO) for a push. */
    static long ackDeadlineNs(final long roundTripNs, final long ackDelayNs, final long ackTimeoutNs)
    {
        return roundTripNs == 0 ?
            ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(MIN_ACK_DEADLINE_NS, 3 * roundTripNs + 2 * ackDelayNs));
    }

    /**
     * Returns how long to wait for the next datagram of a pull response.
     *
     * @param isShort true if the response should fit into one datagram and earlier requests to the peer did not time
     *     out. A shorter timeout then applies, so that one lost datagram does not stall ordered delivery for long.
     */
    public static long pullDeadlineNs(final long roundTripNs, final boolean isShort, final long ackTimeoutNs)
    {
        final long minNs = isShort ? MIN_SHORT_PULL_DEADLINE_NS : MIN_PULL_DEADLINE_NS;
        return roundTripNs == 0 ? ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(minNs, 3 * roundTripNs));
    }

    /**
     * Returns the delay before a pull request is retried. The first two retries are immediate because occasional loss
     * is normal. Later delays start at 10 ms and double up to 2.56 s.
     */
    public static long backOffNs(final int unansweredCount)
    {
        final int doublings = Math.min(MAX_DOUBLINGS, unansweredCount - MAX_UNPACED);
        return doublings < 0 ? 0 : MIN_PULL_DEADLINE_NS << doublings;
    }

    /** Returns the period within which consecutive missing messages are merged into one hole with one timeout. */
    public static long gapStepNs(final long gapTimeoutNs)
    {
        return gapTimeoutNs / GAP_STEPS;
    }
}
