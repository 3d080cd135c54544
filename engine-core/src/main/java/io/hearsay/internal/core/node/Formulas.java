package io.hearsay.internal.core.node;

/** Formulas that depend on the size of the cluster and on round trips, explained in ENGINE.md. */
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
     * Hops that a message makes by push before pull takes over. A push reaches about <code>fanout^h</code> nodes in h
     * hops, and the last hop would mostly reach nodes that have the message (Karp et al. 2000).
     */
    public static int eagerHops(final int clusterSize, final int fanout)
    {
        final double hops = Math.log(Math.max(2, clusterSize)) / Math.log(Math.max(2, fanout));
        return Math.max(1, (int)Math.round(hops) - 1);
    }

    /** Rounds for which an origin stays hot, and number of denials that make a gap: <code>⌈ln n⌉ + 3</code>. */
    public static int rounds(final int clusterSize)
    {
        return (int)Math.ceil(Math.log(Math.max(1, clusterSize))) + 3;
    }

    /** Interval of hot syncs: two round trips, at least 100 µs. */
    static long syncIntervalNs(final long roundTripNs)
    {
        return roundTripNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, 2 * roundTripNs);
    }

    /** Time within which a node hears which peers hold a message, if any does: twice the rounds of a hot origin. */
    public static long hearsayNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
    {
        return 2L * rounds * syncIntervalNs + ackTimeoutNs;
    }

    /** Time within which hot syncs tell nearly all nodes of a message, at most <code>ackTimeout</code>. */
    static long spreadNs(final int rounds, final long syncIntervalNs, final long ackTimeoutNs)
    {
        return Math.min(ackTimeoutNs, rounds * syncIntervalNs);
    }

    /** Interval of hot syncs after one without news: a round trip, at least 100 µs. */
    static long quietSyncIntervalNs(final long roundTripNs)
    {
        return roundTripNs == 0 ? UNKNOWN_SYNC_INTERVAL_NS : Math.max(MIN_SYNC_INTERVAL_NS, roundTripNs);
    }

    /** Time within which a push should be acknowledged. */
    static long ackDeadlineNs(final long roundTripNs, final long ackDelayNs, final long ackTimeoutNs)
    {
        return roundTripNs == 0 ?
            ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(MIN_ACK_DEADLINE_NS, 3 * roundTripNs + 2 * ackDelayNs));
    }

    /**
     * Time within which the next part of a pull's answer should arrive.
     *
     * @param isShort whether the answer fits into one datagram and the peer left nothing unanswered before. Then it
     *                comes at once or is lost, and whatever that origin publishes meanwhile waits for it.
     */
    public static long pullDeadlineNs(final long roundTripNs, final boolean isShort, final long ackTimeoutNs)
    {
        final long minNs = isShort ? MIN_SHORT_PULL_DEADLINE_NS : MIN_PULL_DEADLINE_NS;
        return roundTripNs == 0 ? ackTimeoutNs : Math.min(ackTimeoutNs, Math.max(minNs, 3 * roundTripNs));
    }

    /**
     * Time before a request is repeated. The first two unanswered ones are repeated at once, since datagrams get lost.
     * Then the time doubles, up to 2.56 s.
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
