package io.hearsay.internal.core.congestion;

/**
 * The congestion window of CUBIC (RFC 9438), with the slow start and recovery periods of RFC 9002, section 7. All
 * lengths are in bytes.
 * <p>
 * CUBIC treats every loss as congestion, and would collapse at a few percent of random loss. As in TCP Veno (Fu and
 * Liew, 2003), a loss therefore counts as congestion only if the RTT shows a queue. After any loss, the window is also
 * limited to the <em>pipe length</em> of TCP Westwood (Mascolo et al., 2001): the delivery rate times the minimum RTT.
 * That limit hardly reduces the window after a random loss, but restrains it on a path that drops without queueing.
 */
public final class Cubic
{
    static final int INITIAL_DATAGRAMS = 10;
    static final int MIN_DATAGRAMS = 4;

    /** The Ethernet payload. Longer datagrams do not make the window more aggressive. */
    public static final int DATAGRAM_LENGTH = 1_472;
    public static final long MIN_WINDOW = MIN_DATAGRAMS * DATAGRAM_LENGTH;

    private static final double BETA = 0.7;
    private static final double ALPHA = 3 * (1 - BETA) / (1 + BETA);

    /** The constant C of RFC 9438, in bytes per cubed second. */
    private static final double C = 0.4 * DATAGRAM_LENGTH;
    private static final double SECOND_NS = 1e9;

    private double window = INITIAL_DATAGRAMS * DATAGRAM_LENGTH;
    private double slowStartThreshold = Double.MAX_VALUE;
    private long recoveryStartNs = Long.MIN_VALUE;
    private long minWindow = MIN_WINDOW;
    private long pipeLength;

    /** The limit up to which measurements of the pipe length may raise the window during recovery. */
    private double recoveryLimit;

    /** The window at the start of recovery, minus the bytes that a queue has dropped since. */
    private double survivingLength;

    /** The window before the latest loss, and the part of that loss that has not arrived after all. */
    private double undoWindow;
    private long undoLength;

    /** The values cwnd_prior, W_max and W_est of RFC 9438. */
    private double priorWindow;
    private double maxWindow;
    private double renoWindow;

    /** The value t - K of RFC 9438 in seconds, or NaN until congestion avoidance begins. */
    private double timeFromPlateau = Double.NaN;

    long window()
    {
        return (long)window;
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
     * @param rttNs the smoothed RTT.
     * @param isWindowLimited true if the sender has been using the window. An unused window must not grow.
     */
    void onAck(
        final long ackedLength,
        final long sentNs,
        final long newPipeLength,
        final long rttNs,
        final boolean isWindowLimited)
    {
        pipeLength = newPipeLength;
        if (sentNs <= recoveryStartNs)
        {
            // The packets that were in flight at the loss measure the path while it was saturated. After slow start,
            // they are the first accurate measurement.
            window = Math.max(window, Math.min(pipeLength, recoveryLimit));
            slowStartThreshold = Math.max(slowStartThreshold, window);
        }
        else if (isWindowLimited && isInSlowStart())
        {
            window = Math.min(window + ackedLength, slowStartThreshold);
        }
        else if (isWindowLimited)
        {
            avoidCongestion(ackedLength / window, rttNs / SECOND_NS);
        }
    }

    /**
     * Grows the window. Time is counted in acknowledged windows, so periods in which the window was unused are
     * excluded, as RFC 9438 requires.
     */
    private void avoidCongestion(final double rounds, final double rttSeconds)
    {
        if (Double.isNaN(timeFromPlateau))
        {
            maxWindow = Math.max(maxWindow, window);
            renoWindow = window;
            timeFromPlateau = -StrictMath.cbrt((maxWindow - window) / C);
        }
        timeFromPlateau += rounds * rttSeconds;
        renoWindow += (renoWindow < priorWindow ? ALPHA : 1) * DATAGRAM_LENGTH * rounds;
        final double next = timeFromPlateau + rttSeconds;
        final double target = Math.max(window, Math.min(maxWindow + C * next * next * next, 1.5 * window));
        window = Math.max(renoWindow, window + (target - window) * Math.min(1, rounds));
    }

    /**
     * Handles the loss of packets sent at or before the given time. The window shrinks once per round trip, and at
     * most by half. If a queue has dropped more than half of it, the link has become much slower, and the window is
     * limited to the part that was not lost, as in RFC 7661, section 4.4.1.
     *
     * @param hasQueue true if the RTT is above its minimum.
     */
    void onLoss(final long lostLength, final long sentNs, final boolean hasQueue, final long nowNs)
    {
        if (sentNs > recoveryStartNs)
        {
            recoveryStartNs = nowNs;
            survivingLength = window;
            undoWindow = window;
            undoLength = 0;
            recoveryLimit = hasQueue ? BETA * window : window;
            priorWindow = hasQueue ? window : 0;
            maxWindow = priorWindow < maxWindow ? priorWindow * (1 + BETA) / 2 : priorWindow; // Fast convergence.
            window = Math.max(minWindow, Math.max(window / 2, Math.min(recoveryLimit, pipeLength)));
            slowStartThreshold = window;
            timeFromPlateau = Double.NaN;
        }
        // A standing queue is never spurious.
        if (lostLength == 0)
        {
            undoWindow = 0;
        }
        undoLength += lostLength;
        survivingLength -= hasQueue ? lostLength : 0;
        if (Math.max(survivingLength, pipeLength) < window)
        {
            window = Math.max(minWindow, Math.max(survivingLength, pipeLength));
            slowStartThreshold = window;
        }
    }

    /**
     * Selects the minimum window. Four datagrams keep the ACKs coming under random loss, but a few senders overflow the
     * queue of a slow link with them. A congested path therefore has the two datagrams of RFC 9002, section 7.2.
     */
    void selectMinimum(final boolean isCongested)
    {
        minWindow = isCongested ? 2 * DATAGRAM_LENGTH : MIN_WINDOW;
    }

    /** Undoes the latest reduction once all of its lost bytes have arrived (RFC 9438, section 4.9.2). */
    void onLateArrival(final long length)
    {
        undoLength -= length;
        if (undoLength <= 0 && undoWindow > window)
        {
            window = undoWindow;
            slowStartThreshold = Math.max(slowStartThreshold, window);
            recoveryStartNs = Long.MIN_VALUE;
            timeFromPlateau = Double.NaN;
        }
    }

    /** Restarts from the minimum window, because packets from before an outage are still arriving after it. */
    void onLongQueue()
    {
        window = minWindow;
    }

    /**
     * Handles an outage. Sending resumes only after the next ACK, with half of the window as in Careful Resume
     * (draft-ietf-tsvwg-careful-resume). Slow start then restores the previous window in one round trip.
     */
    void onOutage(final long nowNs)
    {
        slowStartThreshold = Math.max(slowStartThreshold, window);
        window = Math.max(minWindow, window / 2);
        recoveryLimit = window;
        undoWindow = 0;
        survivingLength = Double.MAX_VALUE;
        recoveryStartNs = nowNs;
        timeFromPlateau = Double.NaN;
    }
}
