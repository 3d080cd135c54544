package io.hearsay.internal.core.clients;

/**
 * Detects a reader of the message log that is too slow. A stall begins when the reader's unread records prevent the log
 * from accepting new messages. The reader must then consume a quarter of the log within {@code clientLivenessTimeout}.
 */
final class StallDetector
{
    private static final long NOT_STALLED = Long.MIN_VALUE;

    private final long timeoutNs;
    private final long minProgressLength;
    private long sinceNs = NOT_STALLED;
    private long lastNs;
    private long startPosition;

    StallDetector(final long timeoutNs, final int capacity)
    {
        this.timeoutNs = timeoutNs;
        minProgressLength = capacity / 4;
    }

    /**
     * Updates the stall state and returns true if the reader is too slow.
     *
     * @param isBlocking true if the reader causes the log to reject messages in this cycle.
     * @param position the reader's position in the log.
     */
    boolean onCycle(final boolean isBlocking, final long position, final long nowNs)
    {
        if (isBlocking)
        {
            lastNs = nowNs;
            if (sinceNs == NOT_STALLED)
            {
                sinceNs = nowNs;
                startPosition = position;
            }
        }
        if (sinceNs == NOT_STALLED)
        {
            return false;
        }
        if (position - startPosition >= minProgressLength || nowNs - lastNs > timeoutNs)
        {
            sinceNs = NOT_STALLED;
            return false;
        }

        return nowNs - sinceNs >= timeoutNs;
    }

    /** Returns the duration of the current stall, or 0 if the reader is not stalled. */
    long durationNs(final long nowNs)
    {
        return sinceNs == NOT_STALLED ? 0 : nowNs - sinceNs;
    }
}
