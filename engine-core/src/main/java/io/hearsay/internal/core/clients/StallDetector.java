package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.node.CycleClock;

/**
 * Detects whether a reader consumes the message log too slowly. A timer starts when the reader's unread records prevent
 * the log from accepting new messages. The reader is too slow if it then fails to consume a quarter of the log within
 * {@code clientLivenessTimeout}.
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
     * Tracks how long a reader has prevented the log from accepting messages. Returns true if the reader is too slow,
     * meaning that it has not read a quarter of the log within the timeout.
     *
     * @param isBlocking true if the reader causes the log to reject messages in this cycle.
     * @param position the reader's position in the log.
     * @param head the end of the log. A reader that has reached it is not stalled.
     */
    boolean onCycle(final boolean isBlocking, final long position, final long head, final long nowNs)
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
        if (position == head || position - startPosition >= minProgressLength || nowNs - lastNs > timeoutNs)
        {
            sinceNs = NOT_STALLED;
            return false;
        }

        return nowNs - sinceNs >= timeoutNs;
    }

    /** Returns the time at which the current stall times out, or {@link CycleClock#NEVER}. */
    long deadlineNs()
    {
        return sinceNs == NOT_STALLED ? CycleClock.NEVER : sinceNs + timeoutNs;
    }

    /**
     * Returns how long the reader has been stalled, in nanoseconds, or 0 if it is not stalled. A stall begins when the
     * reader's unread records prevent the log from accepting new messages.
     */
    long durationNs(final long nowNs)
    {
        return sinceNs == NOT_STALLED ? 0 : nowNs - sinceNs;
    }
}
