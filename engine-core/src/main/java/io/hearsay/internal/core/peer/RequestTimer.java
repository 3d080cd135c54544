package io.hearsay.internal.core.peer;

/**
 * Tracks how quickly one peer responds to pull requests, in order to adapt the request timeout and the retry backoff.
 */
public final class RequestTimer
{
    /** Each timely response reduces the minimum request timeout by one sixteenth. */
    private static final int DECAY_DIVISOR = 16;
    /** A response that takes longer than this multiple of <code>ackTimeout</code> is not attributed to the request. */
    private static final int MAX_LATE_TIMEOUTS = 10;

    /** Send time of the oldest request that has had no response, or 0 if there is no such request. */
    private long pendingSinceNs;
    private long retryAtNs;
    private long minTimeoutNs;
    private byte timeoutCount;

    /** Returns the minimum request timeout, which is raised when the peer responds late. */
    public long minTimeoutNs()
    {
        return minTimeoutNs;
    }

    public boolean isPending()
    {
        return pendingSinceNs != 0;
    }

    public boolean isBackingOff(final long nowNs)
    {
        return retryAtNs - nowNs > 0;
    }

    public void onRequest(final long nowNs, final long ackTimeoutNs)
    {
        if (!isPending() || nowNs - pendingSinceNs > MAX_LATE_TIMEOUTS * ackTimeoutNs)
        {
            pendingSinceNs = nowNs;
        }
    }

    public void onTimelyResponse()
    {
        if (isPending())
        {
            pendingSinceNs = 0;
            minTimeoutNs -= minTimeoutNs / DECAY_DIVISOR;
        }
    }

    public void onLateResponse(final long nowNs, final long ackTimeoutNs)
    {
        final long elapsedNs = nowNs - pendingSinceNs;
        minTimeoutNs = Math.max(minTimeoutNs, Math.min(ackTimeoutNs, elapsedNs + elapsedNs / 2));
        pendingSinceNs = 0;
    }

    public void onCompleted()
    {
        pendingSinceNs = 0;
    }

    /** Counts a request timeout and returns the number of consecutive timeouts. */
    public int onTimeout()
    {
        timeoutCount += (byte)(timeoutCount < Byte.MAX_VALUE ? 1 : 0);
        return timeoutCount;
    }

    public void backOffUntil(final long deadlineNs)
    {
        retryAtNs = deadlineNs;
    }

    public void resetBackOff(final long nowNs)
    {
        timeoutCount = 0;
        retryAtNs = nowNs;
    }
}
