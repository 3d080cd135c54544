package io.hearsay.internal.core.reliability;

/**
 * Limit on the bytes of own messages that wait for acknowledgements. It settles where the slowest peer is just kept
 * busy, before its socket overflows.
 * <p>
 * Adapts once per round trip, queueing included, and only to what was heard since. Halved if a peer had no room or more
 * than a quarter of the ended pushes ended by deadline. Else lowered by an eighth, not below what any socket takes, if
 * even the quickest push queued for long. Else, if it was reached and the queue is short or the limit is below what any
 * socket takes, doubled up to a threshold and raised gently above it.
 * <p>
 * The threshold is what the limit was last lowered to. After losses it is half of what worked before the first of them,
 * as in TCP (RFC 5681, section 3.1), so an outage costs a few round trips, however far the limit fell. Pure: time is a
 * parameter.
 */
public final class CongestionWindow
{
    private static final int MIN_DATAGRAMS = 8;
    private static final int INITIAL_DATAGRAMS = 32;
    private static final long UNKNOWN_ROUND_TRIP_NS = 10_000_000;
    private static final long RECOVERY_NS = 1_000_000_000;
    private static final long NONE = Long.MAX_VALUE;

    /** A shorter queue cannot be told from the delay of collected acknowledgements. */
    private static final long SHORT_QUEUE_NS = 1_000_000;

    /** A longer queue makes others wait, and may overflow a socket's buffer. */
    private static final long LONG_QUEUE_NS = 3_000_000;

    private final long minimum;
    private final long maximum;
    private final int datagramLength;
    private final long safeLength;
    private long limit;
    private long inFlight;
    private long periodStartNs;
    private long periodNs;
    private long quickestNs = NONE;
    private int endedCount;
    private int expiredCount;
    private boolean hadNoRoom;
    private boolean isFull;
    private boolean wasReached;
    private long nowNs;
    private long threshold = Long.MAX_VALUE;

    /** Whether nothing sent since the limit was halved for losses has been acknowledged. */
    private boolean isSilent;

    /** Losses of what was sent before do not lower the limit again: they belong to the same outage or queue. */
    private long lossEndNs = Long.MIN_VALUE / 2;

    /**
     * @param safeLength bytes that any peer's socket buffers, however late it is read.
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
     * Whether more own bytes may be accepted, besides some that are not sent yet. Once the limit is reached, an eighth
     * of it must be free again, which is at least a datagram. Otherwise each acknowledgement would release a few
     * messages, and datagrams would be nearly empty just when there is most to carry.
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
     * A push no longer waits for acknowledgements.
     *
     * @param length    bytes of own messages in it.
     * @param isExpired whether its deadline passed.
     * @param elapsedNs time since it was sent.
     */
    public void onEnded(final int length, final boolean isExpired, final long elapsedNs)
    {
        inFlight -= length;
        final long sentNs = nowNs - elapsedNs;
        final boolean isSince = sentNs - lossEndNs >= 0;
        if (!isExpired)
        {
            endedCount++;
            quickestNs = Math.min(quickestNs, elapsedNs);
            if (isSilent && isSince)
            {
                isSilent = false;
                lossEndNs = sentNs;
            }
        }
        else if (isSince)
        {
            endedCount++;
            expiredCount++;
        }
    }

    public void onNoRoom()
    {
        hadNoRoom = true;
    }

    /**
     * @param roundTripNs smallest recent round trip, 0 if unknown.
     * @param pullBudget  bytes that a peer which pushes miss can pull in a round trip. Faster pushes would leave it
     *                    behind until no node retains what it lacks.
     */
    public void onCycle(final long cycleNs, final long roundTripNs, final long pullBudget)
    {
        nowNs = cycleNs;
        final long most = Math.min(maximum, Math.max(minimum, pullBudget));
        limit = Math.min(limit, most);
        final boolean isNews = endedCount > 0 || hadNoRoom;
        final long shortestNs = roundTripNs == 0 ? UNKNOWN_ROUND_TRIP_NS : roundTripNs;
        final long roundNs = Math.max(periodNs, shortestNs);
        if (!isNews || nowNs - periodStartNs < roundNs)
        {
            return;
        }

        final long queueNs = quickestNs == NONE ? 0 : quickestNs - shortestNs;
        if (hadNoRoom)
        {
            lowerTo(limit / 2);
        }
        else if (expiredCount * 4 > endedCount)
        {
            threshold = isSilent ? threshold : Math.max(minimum, limit / 2);
            limit = Math.max(minimum, limit / 2);
            isSilent = true;
            lossEndNs = nowNs;
        }
        else if (queueNs > LONG_QUEUE_NS && limit > safeLength)
        {
            lowerTo(Math.max(safeLength, limit - limit / 8));
        }
        else if (wasReached && (queueNs <= SHORT_QUEUE_NS || limit < safeLength))
        {
            limit = Math.min(most, limit < threshold ? Math.min(2 * limit, threshold) : limit + step(roundNs));
        }

        periodStartNs = nowNs;
        periodNs = quickestNs == NONE ? periodNs : quickestNs; // a new limit shows its effect after that
        quickestNs = NONE;
        endedCount = 0;
        expiredCount = 0;
        hadNoRoom = false;
        wasReached = false;
    }

    /** Recovering from half of what worked takes a second, or less where round trips are short. */
    private long step(final long roundNs)
    {
        return Math.max(datagramLength, threshold / (RECOVERY_NS / Math.min(RECOVERY_NS, roundNs)));
    }

    private void lowerTo(final long lowered)
    {
        limit = Math.max(minimum, lowered);
        threshold = limit;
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
