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
     * Returns the number of hops for which nodes push a message. After that, nodes only advertise the message so that
     * peers can request it. Pushing reaches about <code>fanout^h</code> nodes in h hops. The returned count is one hop
     * less than needed to cover the cluster, because the final hop would mostly reach nodes that already have the
     * message (Karp et al. 2000).
     */
    public static int eagerHops(final int clusterSize, final int fanout)
    {
        final double hops = Math.log(Math.max(2, clusterSize)) / Math.log(Math.max(2, fanout));
        return Math.max(1, (int)Math.round(hops) - 1);
    }

    /**
     * Returns the number of anti-entropy rounds in which a node advertises each new message: <code>⌈ln n⌉ + 3</code>
     * for a cluster of n nodes.
     * <p>
     * The same value also serves as the number of peers that must report a missing message as unavailable before the
     * message is declared lost.
     */
    public static int rounds(final int clusterSize)
    {
        return (int)Math.ceil(Math.log(Math.max(1, clusterSize))) + 3;
    }

    /**
     * Returns the interval at which a node advertises new messages to its peers. The interval is twice the RTT, but at
     * least 100 µs.
     */
    static long syncIntervalNs(final long rttNs)
    {
        return rttNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, 2 * rttNs);
    }

    /**
     * Returns how long to wait for a peer to advertise a message that this node is missing. Peers advertise each new
     * message for {@code rounds} sync intervals. The wait is twice that period, plus the ACK timeout.
     */
    public static long advertisementTimeoutNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
    {
        return 2L * rounds * syncIntervalNs + ackTimeoutNs;
    }

    /**
     * Returns the estimated time for anti-entropy to advertise a new message to almost all nodes. The estimate is
     * capped at <code>ackTimeout</code>.
     */
    static long spreadNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
    {
        return Math.min(ackTimeoutNs, rounds * syncIntervalNs);
    }

    /**
     * Returns the interval between anti-entropy rounds while no new messages are arriving. The interval is one RTT, but
     * at least 100 µs.
     */
    static long quietSyncIntervalNs(final long rttNs)
    {
        return rttNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, rttNs);
    }

    /** Calculates the minimum retransmission timeout (RTO) from the round-trip time and the ACK delay. */
    static long minRtoNs(final long rttNs, final long ackDelayNs, final long ackTimeoutNs)
    {
        return rttNs == 0 ?
            ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(MIN_RTO_NS, 3 * rttNs + 2 * ackDelayNs));
    }

    /**
     * Returns how long to wait for the next datagram of a peer's response to a request for missing messages.
     *
     * @param isShort true to use a shorter timeout, so that one lost datagram does not stall ordered delivery for long.
     *     Pass true if the response should fit into one datagram and earlier requests to the peer did not time out.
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

    /**
     * Returns the length of the time interval within which missing messages are grouped. Consecutive messages that are
     * found to be missing during one interval are tracked as a single range, with a single recovery timeout.
     */
    public static long gapStepNs(final long gapTimeoutNs)
    {
        return gapTimeoutNs / GAP_STEPS;
    }
}
