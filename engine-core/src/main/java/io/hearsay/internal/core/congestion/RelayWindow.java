package io.hearsay.internal.core.congestion;

/**
 * The end-to-end congestion window of a publisher's relayed messages. Relays forward packets without queueing them, so
 * this window is the only limit on the load that the messages put on any link.
 * <p>
 * A packet is in flight until every member that is keeping up has received as many messages as had been sent up to
 * that packet. Relays reorder packets, so missing messages are not a sign of congestion. The signal is instead the
 * <em>delivery time</em>, as in Swift (Kumar et al., 2020): once per round, the window grows if the delivery time is
 * below a target, and otherwise shrinks in proportion to the excess. As in CoDel (RFC 8289), a round is judged by its
 * lowest sample, so that only a standing queue counts. All lengths are in bytes.
 */
public final class RelayWindow
{
    static final long MIN_WINDOW = Cubic.MIN_DATAGRAMS * Cubic.DATAGRAM_LENGTH;
    static final long INITIAL_WINDOW = Cubic.INITIAL_DATAGRAMS * Cubic.DATAGRAM_LENGTH;

    /** The queueing delay that the window aims for, summed over all hops. */
    static final long TARGET_QUEUE_NS = 6_000_000;

    /**
     * Below this window, the target grows with the inverse square root of the window, which is Swift's flow scaling.
     * Otherwise, scheduling jitter and the serialization of bursts on slow links would keep the window at its minimum.
     */
    private static final long SCALING_WINDOW = 256 * 1024;

    /** The limit of a sample. A longer one results from a pause, and would make the pacer stop the stream. */
    private static final long MAX_SAMPLE_NS = 2_000_000_000;

    /** In a busy network without a slow member, no member's queueing delay exceeds the median by a larger factor. */
    private static final int MAX_SPREAD = 4;
    private static final int MAX_PACKETS = 2_048;
    private static final double MAX_FACTOR = 2;

    /** The growth near the window that was last too large. Doubling that window could overflow a queue. */
    private static final double CAUTIOUS_FACTOR = 1.25;
    private static final double MIN_FACTOR = 0.5;

    /** The smallest reduction. It takes the window to its minimum if the delay is not caused by this publisher. */
    private static final double WEAKEST_REDUCTION = 0.875;

    private final Pacer pacer = new Pacer();

    /** The packets in flight. The arrays are allocated on first use, because most nodes never relay. */
    private long[] lastSequences;
    private long[] sentNs;
    private int[] lengths;
    private long head;
    private long tail;
    private long majorityTail;
    private long majorityNs;

    private long window = INITIAL_WINDOW;
    private long slowStartThreshold = Long.MAX_VALUE;
    private long inFlight;
    private long delivered;
    private long baseNs = Long.MAX_VALUE;
    private long deliveryNs;
    private long latestNs;
    private long roundEnd;
    private long roundMinNs = Long.MAX_VALUE;
    private long roundMaxInFlight;

    public long window()
    {
        return window;
    }

    public boolean isEmpty()
    {
        return head == tail;
    }

    /** Returns the delivery time of the last round, or 0 before the first round has ended. */
    public long deliveryNs()
    {
        return deliveryNs;
    }

    /** Returns true if a queue has delayed the majority, so that the network has no capacity to spare. */
    public boolean isQueueing()
    {
        return majorityNs - baseNs > TARGET_QUEUE_NS / 2;
    }

    /** Returns true if the congestion window, the pacer and the smallest receive window allow another packet. */
    public boolean canSend(final long receiveWindow, final long nowNs)
    {
        return inFlight < window && head - tail < MAX_PACKETS && pacer.isDue(nowNs) &&
            inFlight + (head - tail) * NetworkPath.DATAGRAM_OVERHEAD < receiveWindow;
    }

    /** Returns the time at which the pacer permits the next packet if that precedes a limit, or else the limit. */
    public long pacedUntilNs(final long limitNs, final long nowNs)
    {
        return pacer.isDue(nowNs) ? limitNs : Math.min(limitNs, pacer.dueNs());
    }

    /** Records a packet. {@link #canSend} must have returned true. */
    public void onSent(final long lastSequence, final int length, final long nowNs)
    {
        if (lengths == null)
        {
            lastSequences = new long[MAX_PACKETS];
            sentNs = new long[MAX_PACKETS];
            lengths = new int[MAX_PACKETS];
        }

        final int slot = slot(head++);
        lastSequences[slot] = lastSequence;
        sentNs[slot] = nowNs;
        lengths[slot] = length;
        inFlight += length;
        roundMaxInFlight = Math.max(roundMaxInFlight, inFlight);
        if (deliveryNs > 0)
        {
            pacer.onSent(length, window + window / 2, deliveryNs, nowNs);
        }
    }

    /**
     * Records that a majority has received a number of messages. Returns the number that any member should have by now,
     * unless its own link or processor is slow.
     */
    public long onMajority(final long count, final long nowNs)
    {
        majorityTail = Math.max(majorityTail, tail);
        for (; majorityTail < head && lastSequences[slot(majorityTail)] <= count; majorityTail++)
        {
            majorityNs = nowNs - sentNs[slot(majorityTail)];
        }

        final long limitNs = majorityNs + (MAX_SPREAD - 1) * Math.max(0, majorityNs - baseNs);
        long overdue = 0;
        for (long i = tail; i < majorityTail && nowNs - sentNs[slot(i)] >= limitNs; i++)
        {
            overdue = lastSequences[slot(i)];
        }
        return overdue;
    }

    /**
     * Records that all members that are keeping up have received a number of messages.
     *
     * @param ackIntervalNs the time for which members may delay their ACKs.
     */
    public void onDelivered(final long count, final long ackIntervalNs, final long nowNs)
    {
        delivered = Math.max(delivered, count);
        for (; tail < head && lastSequences[slot(tail)] <= delivered; tail++)
        {
            inFlight -= lengths[slot(tail)];
            latestNs = Math.min(MAX_SAMPLE_NS, Math.max(1, nowNs - sentNs[slot(tail)]));
            roundMinNs = Math.min(roundMinNs, latestNs);
        }
        if (tail > roundEnd)
        {
            endRound(ackIntervalNs);
        }
    }

    /** Discards the packets in flight, because their stream has been replaced. */
    public void clear()
    {
        tail = head;
        roundEnd = head;
        inFlight = 0;
        delivered = 0;
    }

    private void endRound(final long ackIntervalNs)
    {
        // A delay that persists at the minimum window comes from a longer route or from other traffic.
        baseNs = window == MIN_WINDOW ? roundMinNs : Math.min(baseNs, roundMinNs);
        final long targetNs = baseNs + baseNs / 4 + ackIntervalNs +
            (long)(TARGET_QUEUE_NS * Math.sqrt(Math.max(1, (double)SCALING_WINDOW / window)));
        final double ratio = (double)targetNs / roundMinNs;
        if (ratio < 1)
        {
            window = Math.max(MIN_WINDOW, (long)(window * Math.max(MIN_FACTOR, Math.min(WEAKEST_REDUCTION, ratio))));
            slowStartThreshold = window / 2;
        }
        else if (2 * roundMaxInFlight >= window || window < INITIAL_WINDOW)
        {
            // The lowest sample is from the start of the round, and does not show the queue that has grown since.
            final double maxFactor = window < slowStartThreshold ? MAX_FACTOR : CAUTIOUS_FACTOR;
            final double factor = Math.max(1, Math.min(maxFactor, (double)targetNs / latestNs));
            window = (long)(window * factor) + Cubic.DATAGRAM_LENGTH;
        }

        // The limit keeps the pacer from stretching the recovery after a member has stalled.
        deliveryNs = Math.min(roundMinNs, 2 * targetNs);
        roundEnd = head;
        roundMinNs = Long.MAX_VALUE;
        roundMaxInFlight = inFlight;
    }

    private static int slot(final long index)
    {
        return (int)index & MAX_PACKETS - 1;
    }
}
