package io.hearsay.internal.core.node;

/**
 * Computes protocol limits and timeouts from the cluster size and the round-trip time (RTT). ENGINE.md explains the
 * formulas.
 */
public final class Formulas
{
    private static final long MIN_SYNC_INTERVAL_NS = 100_000;
    private static final long UNKNOWN_SYNC_INTERVAL_NS = 10_000_000;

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
     * Returns the interval between anti-entropy rounds while no new messages are arriving. The interval is one RTT, but
     * at least 100 µs.
     */
    static long quietSyncIntervalNs(final long rttNs)
    {
        return rttNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, rttNs);
    }
}
