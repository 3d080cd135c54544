package io.hearsay.internal.core.reliability;

/**
 * Congestion control for locally published messages. The window limits the unacknowledged bytes in flight, so that the
 * slowest peer stays busy but its socket buffer does not overflow.
 * <p>
 * The window is adjusted at most once per round trip, by the first of the following rules that applies. The <em>safe
 * size</em> is the number of bytes that every peer's socket buffer can hold.
 * <ol>
 * <li>The window is halved if a peer signaled back pressure or more than a quarter of the pushes timed out.</li>
 * <li>The window shrinks by an eighth if every push had a long queueing delay, but never below the safe size.</li>
 * <li>A full window grows if the queueing delay is short or the window is below the safe size. The window doubles up to
 * the slow start threshold and then grows linearly.</li>
 * </ol>
 * The slow start threshold is normally the size to which the window was last reduced. During an outage, only the first
 * loss lowers the threshold, as in TCP (RFC 5681, section 3.1). After the outage, the window can therefore grow back
 * to half of its original size within a few round trips.
 */
public final class CongestionWindow
{
    private static final int MIN_DATAGRAMS = 8;
    private static final int INITIAL_DATAGRAMS = 32;
    private static final long DEFAULT_RTT_NS = 10_000_000;
    private static final long RECOVERY_NS = 1_000_000_000;
    private static final long NONE = Long.MAX_VALUE;

    /**
     * The longest queueing delay that is treated as no congestion. A delay this short may only mean that the peer
     * delayed its ACK.
     */
    private static final long SHORT_QUEUE_NS = 1_000_000;

    /** The threshold above which a queueing delay adds noticeable latency and risks overflowing a socket buffer. */
    private static final long LONG_QUEUE_NS = 3_000_000;

    private final long minimum;
    private final long maximum;
    private final int datagramLength;
    private final long safeLength;
    private long limit;
    private long inFlight;
    private long periodStartNs;
    private long periodNs;
    private long periodMinRttNs = NONE;
    private int completedCount;
    private int expiredCount;
    private boolean hadBackPressure;
    private boolean isFull;
    private boolean wasReached;
    private long nowNs;
    private long slowStartThreshold = Long.MAX_VALUE;

    /**
     * True during loss recovery. Recovery starts when packet loss shrinks the congestion window, and ends when a push
     * sent after that reduction is acknowledged.
     */
    private boolean isInRecovery;

    /**
     * The time at which the last congestion event ended. The loss of any earlier push is attributed to that event and
     * does not shrink the congestion window again.
     */
    private long lossEndNs = Long.MIN_VALUE / 2;

    /**
     * Creates a congestion window with an initial size of 32 datagrams.
     *
     * @param safeLength the number of bytes that every peer's socket can buffer even if the peer is not reading.
     */
    public CongestionWindow(final int datagramLength, final long maximum, final long safeLength)
    {
        this.safeLength = safeLength;
        this.datagramLength = datagramLength;
        this.minimum = (long)MIN_DATAGRAMS * datagramLength;
        this.maximum = Math.max(minimum, maximum);
        this.limit = Math.min(this.maximum, (long)INITIAL_DATAGRAMS * datagramLength);
    }

    /**
     * Returns true if the congestion window has space left, after counting the bytes in flight and the {@code unsent}
     * bytes. Once the window has filled up, this method returns false until an eighth of the window is free. This
     * avoids silly window syndrome, in which each ACK releases a nearly empty datagram.
     */
    public boolean admits(final long unsent)
    {
        final long free = limit - inFlight - unsent;
        isFull = isFull ? free < limit / MIN_DATAGRAMS : free <= 0;
        wasReached |= isFull;
        return !isFull;
    }

    public void onSent(final int length)
    {
        inFlight += length;
    }

    /**
     * Reduces the count of bytes in flight after a sent packet has been acknowledged or has timed out.
     *
     * @param length the total length in bytes of the packet's messages that this node published.
     * @param isExpired true if the packet timed out.
     * @param elapsedNs the time since the packet was sent.
     */
    public void onCompleted(final int length, final boolean isExpired, final long elapsedNs)
    {
        inFlight -= length;
        final long sentNs = nowNs - elapsedNs;
        final boolean isAfterLoss = sentNs - lossEndNs >= 0;
        if (!isExpired)
        {
            completedCount++;
            periodMinRttNs = Math.min(periodMinRttNs, elapsedNs);
            if (isInRecovery && isAfterLoss)
            {
                isInRecovery = false;
                lossEndNs = sentNs;
            }
        }
        else if (isAfterLoss)
        {
            completedCount++;
            expiredCount++;
        }
    }

    public void onBackPressure()
    {
        hadBackPressure = true;
    }

    /**
     * Adjusts the congestion window if ACKs, timeouts or back pressure signals have occurred since the last adjustment.
     * Adjustments are at least one round trip apart.
     *
     * @param rttNs the recent minimum RTT, or 0 if unknown.
     * @param pullBudget the number of bytes of missing messages that a peer can fetch per RTT. This value caps the
     *     window, so that peers can fetch messages before the other nodes evict them. The cap never reduces the window
     *     below its minimum size.
     */
    public void onCycle(final long cycleNs, final long rttNs, final long pullBudget)
    {
        nowNs = cycleNs;
        final long ceiling = Math.min(maximum, Math.max(minimum, pullBudget));
        limit = Math.min(limit, ceiling);
        final boolean hasFeedback = completedCount > 0 || hadBackPressure;
        final long minRttNs = rttNs == 0 ? DEFAULT_RTT_NS : rttNs;
        final long roundNs = Math.max(periodNs, minRttNs);
        if (!hasFeedback || nowNs - periodStartNs < roundNs)
        {
            return;
        }

        final long queueNs = periodMinRttNs == NONE ? 0 : periodMinRttNs - minRttNs;
        if (hadBackPressure)
        {
            lowerTo(limit / 2);
        }
        else if (expiredCount * 4 > completedCount)
        {
            slowStartThreshold = isInRecovery ? slowStartThreshold : Math.max(minimum, limit / 2);
            limit = Math.max(minimum, limit / 2);
            isInRecovery = true;
            lossEndNs = nowNs;
        }
        else if (queueNs > LONG_QUEUE_NS && limit > safeLength)
        {
            lowerTo(Math.max(safeLength, limit - limit / 8));
        }
        else if (wasReached && (queueNs <= SHORT_QUEUE_NS || limit < safeLength))
        {
            limit = Math.min(
                ceiling, limit < slowStartThreshold ? Math.min(2 * limit, slowStartThreshold) : limit + step(roundNs));
        }

        periodStartNs = nowNs;
        // Wait one RTT plus the queueing delay before adjusting the congestion window again. An adjustment takes that
        // long to have a measurable effect.
        periodNs = periodMinRttNs == NONE ? periodNs : periodMinRttNs;
        periodMinRttNs = NONE;
        completedCount = 0;
        expiredCount = 0;
        hadBackPressure = false;
        wasReached = false;
    }

    /**
     * Returns the number of bytes by which the congestion window grows per round trip after slow start. At this rate, a
     * halved window regains its size within one second.
     */
    private long step(final long roundNs)
    {
        return Math.max(datagramLength, slowStartThreshold / (RECOVERY_NS / Math.min(RECOVERY_NS, roundNs)));
    }

    private void lowerTo(final long lowered)
    {
        limit = Math.max(minimum, lowered);
        slowStartThreshold = limit;
    }

    public long limit()
    {
        return limit;
    }

    long inFlight()
    {
        return inFlight;
    }
}
