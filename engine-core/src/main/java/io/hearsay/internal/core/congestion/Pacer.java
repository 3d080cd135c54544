package io.hearsay.internal.core.congestion;

/**
 * Spreads a congestion window over one round trip, as described in RFC 9002, section 7.7. The pacer is a token bucket
 * that is stored as the time at which the next packet is due.
 */
public final class Pacer
{
    /**
     * The unused sending time that may be saved for a burst. A thread that sleeps between duty cycles could otherwise
     * not reach the rate.
     */
    static final long MAX_BURST_NS = 2 * RttEstimator.GRANULARITY_NS;

    private static final int MIN_BURST_LENGTH = Cubic.MIN_DATAGRAMS * Cubic.DATAGRAM_LENGTH;

    private long dueNs = Long.MIN_VALUE;

    boolean isDue(final long nowNs)
    {
        return dueNs <= nowNs;
    }

    /** Returns the earliest time at which the next packet may be sent. */
    public long dueNs()
    {
        return dueNs;
    }

    /** Charges a packet at a rate of {@code lengthPerRtt} bytes per {@code rttNs}. */
    public void onSent(final int length, final long lengthPerRtt, final long rttNs, final long nowNs)
    {
        final double nsPerByte = (double)rttNs / lengthPerRtt;
        final long savedNs = Math.max(MAX_BURST_NS, (long)(MIN_BURST_LENGTH * nsPerByte));
        dueNs = Math.max(dueNs, nowNs - savedNs) + (long)(length * nsPerByte);
    }
}
