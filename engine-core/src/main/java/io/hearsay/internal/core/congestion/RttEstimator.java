package io.hearsay.internal.core.congestion;

/**
 * Estimates the round-trip time (RTT) of one path and derives the probe timeout from it, as specified in RFC 9002,
 * sections 5 and 6.2.
 */
public final class RttEstimator
{
    /** The timer granularity of RFC 9002. */
    public static final long GRANULARITY_NS = 1_000_000L;

    /**
     * The RTT that is assumed before the first sample. It is lower than the 333 ms of RFC 9002, because most clusters
     * run in one region.
     */
    static final long INITIAL_RTT_NS = 30_000_000L;

    /** The minimum covers the current and the previous period of this length, so that it follows a route change. */
    private static final long MIN_RTT_PERIOD_NS = 5_000_000_000L;

    /**
     * The limit of a sample, as a multiple of the current timeout. An ACK that waited while either process was paused
     * would otherwise stretch all timeouts to the length of the pause.
     */
    private static final int MAX_SAMPLE_TIMEOUTS = 8;

    /** The ACKs that a pause has delayed arrive within this time. Those behind a slow link keep arriving. */
    private static final long RESUMPTION_NS = 200_000_000L;

    private long smoothedNs = INITIAL_RTT_NS;
    private long variationNs = INITIAL_RTT_NS / 2;
    private long latestNs;
    private long periodMinNs;
    private long previousMinNs;
    private long periodStartNs;

    /** The time at which a sample last exceeded its limit. */
    private long outlierNs = Long.MIN_VALUE;

    /** The send time of the newest packet that has provided a sample. */
    private long sampledSentNs = Long.MIN_VALUE;

    /**
     * Adds the sample of a probe, unless a later packet has already provided a sample (RFC 9002, section 5.1). A peer
     * that resumes after a pause may acknowledge its queued probes in any order.
     */
    public void onProbeAck(final long sentNs, final long nowNs)
    {
        if (sentNs >= sampledSentNs)
        {
            onSample(nowNs - sentNs, 0, nowNs);
        }
    }

    /**
     * Adds a sample.
     *
     * @param sampleNs the time from sending a packet to receiving its ACK.
     * @param ackDelayNs the time for which the peer deliberately delayed the ACK.
     */
    public void onSample(final long sampleNs, final long ackDelayNs, final long nowNs)
    {
        sampledSentNs = Math.max(sampledSentNs, nowNs - sampleNs);
        if (nowNs - sampleNs < outlierNs && nowNs - outlierNs < RESUMPTION_NS)
        {
            return; // The packet was delayed by the same pause, and its sample would raise the limit further.
        }

        final long limitNs = MAX_SAMPLE_TIMEOUTS * timeoutNs() + ackDelayNs;
        if (sampleNs > limitNs)
        {
            outlierNs = nowNs;
        }
        latestNs = Math.max(1, Math.min(sampleNs, limitNs));
        if (!hasSample())
        {
            periodMinNs = latestNs;
            previousMinNs = latestNs;
            periodStartNs = nowNs;
            smoothedNs = latestNs;
            variationNs = latestNs / 2;
            return;
        }
        if (sampleNs <= limitNs && nowNs - periodStartNs >= MIN_RTT_PERIOD_NS)
        {
            previousMinNs = nowNs - periodStartNs < 2 * MIN_RTT_PERIOD_NS ? periodMinNs : latestNs;
            periodMinNs = latestNs;
            periodStartNs = nowNs;
        }
        periodMinNs = Math.min(periodMinNs, latestNs);
        final long adjustedNs = latestNs - ackDelayNs >= minNs() ? latestNs - ackDelayNs : latestNs;
        variationNs += (Math.abs(smoothedNs - adjustedNs) - variationNs) / 4;
        smoothedNs += (adjustedNs - smoothedNs) / 8;
    }

    public boolean hasSample()
    {
        return periodMinNs != 0;
    }

    /** Returns the lowest recent sample, which approximates the RTT without queueing. */
    public long minNs()
    {
        return hasSample() ? Math.min(periodMinNs, previousMinNs) : INITIAL_RTT_NS;
    }

    public long smoothedNs()
    {
        return smoothedNs;
    }

    /** Returns the RTT that both the average and the latest sample show, which a single late ACK hardly affects. */
    public long recentNs()
    {
        return minNs() + queueingNs();
    }

    /** Returns the queueing delay that both the average and the latest sample show. */
    long queueingNs()
    {
        return Math.max(0, Math.min(smoothedNs, latestNs) - minNs());
    }

    /** Returns how long to wait for a response that the peer sends without a deliberate delay. */
    public long timeoutNs()
    {
        return smoothedNs + Math.max(4 * variationNs, GRANULARITY_NS);
    }
}
