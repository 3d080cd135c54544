package io.hearsay.internal.core.node;

/**
 * Estimates the retransmission timeout (RTO) from the smoothed mean and mean deviation of ACK latency, as TCP does (RFC
 * 6298, section 2). Unlike the minimum RTT, the estimate includes queueing and delayed ACKs.
 */
public final class RtoEstimator
{
    private long meanNs;
    private long deviationNs;

    /**
     * Updates the retransmission timeout (RTO) estimate with the latency of one ACK. ACKs that arrived after the
     * timeout also count as samples.
     */
    public void onSample(final long sampleNs)
    {
        if (meanNs == 0)
        {
            meanNs = Math.max(1, sampleNs);
            deviationNs = sampleNs / 2;
            return;
        }

        deviationNs += (Math.abs(sampleNs - meanNs) - deviationNs) / 4;
        meanNs = Math.max(1, meanNs + (sampleNs - meanNs) / 8);
    }

    /** Returns the RTO, which is the mean ACK latency plus four mean deviations, or 0 if there is no sample yet. */
    long rtoNs()
    {
        return meanNs + 4 * deviationNs;
    }
}
