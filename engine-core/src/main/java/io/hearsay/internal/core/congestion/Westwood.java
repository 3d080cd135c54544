package io.hearsay.internal.core.congestion;

/**
 * The congestion window of TCP Westwood (Mascolo et al., MobiCom 2001), with the slow start and recovery periods of RFC
 * 9002, section 7.
 * <p>
 * The window grows as in NewReno. After a loss, it is set to the measured delivery rate times the minimum RTT instead
 * of being halved. If the loss was caused by a full queue, this drains exactly that queue. If the loss was random,
 * there is no queue, and the window hardly shrinks. All lengths are in bytes.
 */
final class Westwood
{
    static final int INITIAL_DATAGRAMS = 10;
    static final int MIN_DATAGRAMS = 4;

    /** The Ethernet payload. Longer datagrams do not make the window more aggressive. */
    static final int DATAGRAM_LENGTH = 1_472;

    private static final long MIN_WINDOW = MIN_DATAGRAMS * DATAGRAM_LENGTH;

    private long window = INITIAL_DATAGRAMS * DATAGRAM_LENGTH;
    private long slowStartThreshold = Long.MAX_VALUE;
    private long windowBeforeLoss;
    private long recoveryStartNs = Long.MIN_VALUE;
    private long pipeLength;
    private long ackedSinceIncrease;

    long window()
    {
        return window;
    }

    boolean isInSlowStart()
    {
        return window < slowStartThreshold;
    }

    /**
     * Handles an ACK.
     *
     * @param ackedLength the number of bytes that newly arrived at the peer.
     * @param sentNs the send time of the newest acknowledged packet.
     * @param newPipeLength the delivery rate during that packet's round trip, multiplied by the minimum RTT.
     * @param isWindowLimited true if the sender has been using the window. An unused window must not grow.
     */
    void onAck(final long ackedLength, final long sentNs, final long newPipeLength, final boolean isWindowLimited)
    {
        pipeLength = newPipeLength;
        if (sentNs <= recoveryStartNs)
        {
            // The packets that were in flight at the loss measure the path while it was saturated. After slow start,
            // they are the first accurate measurement.
            window = Math.max(window, Math.min(pipeLength, windowBeforeLoss));
            slowStartThreshold = Math.max(slowStartThreshold, window);
        }
        else if (isWindowLimited && isInSlowStart())
        {
            window = Math.min(window + ackedLength, slowStartThreshold);
        }
        else if (isWindowLimited)
        {
            ackedSinceIncrease += ackedLength;
            if (ackedSinceIncrease >= window)
            {
                ackedSinceIncrease -= window;
                window += DATAGRAM_LENGTH;
            }
        }
    }

    /** Handles the loss of packets sent at or before the given time. The window shrinks at most once per round trip. */
    void onLoss(final long sentNs, final long nowNs)
    {
        if (sentNs > recoveryStartNs)
        {
            recoveryStartNs = nowNs;
            windowBeforeLoss = window;
            window = Math.max(MIN_WINDOW, Math.max(window / 2, Math.min(window, pipeLength)));
            slowStartThreshold = window;
            ackedSinceIncrease = 0;
        }
    }

    /**
     * Restarts slow start after an outage, which RFC 9002 calls persistent congestion. Slow start ends at the previous
     * window, so throughput returns within a few round trips.
     */
    void onPersistentCongestion(final long nowNs)
    {
        slowStartThreshold = Math.max(slowStartThreshold, window);
        window = MIN_WINDOW;
        windowBeforeLoss = MIN_WINDOW;
        recoveryStartNs = nowNs;
    }
}
