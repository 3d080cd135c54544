package io.hearsay.internal.core.log;

import io.hearsay.internal.core.env.CycleClock;

/**
 * Applies the stall rule to one reader of the log. A timer starts when the reader's unread records prevent the log from
 * accepting new messages. The reader has <em>stalled</em> if it then fails to make progress within the timeout, and
 * remains so until it does. Progress means catching up, or reading a quarter of the log.
 */
public final class StallDetector
{
    /** Outlasts a pause of a reader, and bounds the time for which one reader can block the log. */
    static final long TIMEOUT_NS = 5_000 * CycleClock.MS_NS;

    private static final long NOT_BLOCKING = Long.MIN_VALUE;

    private final long minProgressLength;
    private long sinceNs = NOT_BLOCKING;
    private long lastNs;
    private long startLength;
    private boolean isStalled;

    public StallDetector(final int capacity)
    {
        minProgressLength = capacity / 4;
    }

    /**
     * Updates the state, and returns true if the reader has stalled in this cycle.
     *
     * @param isBlocking true if the reader causes the log to reject messages in this cycle.
     * @param readLength the total bytes of the log that the reader has consumed.
     */
    public boolean onCycle(final boolean isBlocking, final long readLength, final boolean isCaughtUp, final long nowNs)
    {
        if (isBlocking)
        {
            lastNs = nowNs;
            if (sinceNs == NOT_BLOCKING)
            {
                sinceNs = nowNs;
                startLength = readLength;
            }
        }
        if (sinceNs == NOT_BLOCKING)
        {
            return false;
        }
        final boolean hasProgressed = readLength - startLength >= minProgressLength;
        final boolean isNewPeriod = !isStalled && nowNs - lastNs > TIMEOUT_NS;
        if (isCaughtUp || hasProgressed || isNewPeriod)
        {
            sinceNs = NOT_BLOCKING;
            isStalled = false;
            return false;
        }
        if (isStalled || nowNs - sinceNs < TIMEOUT_NS)
        {
            return false;
        }

        isStalled = true;
        startLength = readLength;
        return true;
    }

    /** Stalls a reader that has read nothing at all in the given time of blocking, and then returns true. */
    public boolean stallIfStopped(final long readLength, final long timeoutNs, final long nowNs)
    {
        final boolean isStopped = readLength == startLength && durationNs(nowNs) > timeoutNs;
        isStalled |= isStopped;
        return isStopped;
    }

    public boolean isStalled()
    {
        return isStalled;
    }

    /** Returns the time at which the reader will stall unless it makes progress, or {@link CycleClock#NEVER}. */
    public long deadlineNs()
    {
        return sinceNs == NOT_BLOCKING || isStalled ? CycleClock.NEVER : sinceNs + TIMEOUT_NS;
    }

    /** Returns for how many nanoseconds the reader has been blocking the log, or 0 if it is not. */
    public long durationNs(final long nowNs)
    {
        return sinceNs == NOT_BLOCKING || isStalled ? 0 : nowNs - sinceNs;
    }
}
