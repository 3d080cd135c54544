package io.hearsay.internal.core.node;

/**
 * How long recent acknowledgements took, including queueing and collecting: a smoothed mean and its mean deviation, as
 * for TCP's retransmission timeout (RFC 6298, section 2). The round trip, the smallest sample, tells how far away a
 * peer is; this tells when an answer is overdue.
 */
public final class RtoEstimator
{
    private long meanNs;
    private long deviationNs;

    /** An acknowledgement arrived, in time or late. */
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

    /** Time that hardly any acknowledgement exceeds, unless it is lost: the mean and four deviations; 0 if unknown. */
    long overdueNs()
    {
        return meanNs + 4 * deviationNs;
    }
}
