package io.hearsay.internal.shm;

/**
 * Encodes the result of delivery confirmation and its member count as one <code>int</code>, so that both are read
 * together without allocation. The lowest bit is set if delivery is confirmed, and the other bits hold the count.
 */
public final class ReceiptOutcome
{
    /** The outcome of a message that the engine has not settled yet. */
    public static final int PENDING = -1;

    /** The outcome of a message that is unconfirmed and whose member count is not available. */
    public static final int UNKNOWN = 0;

    private ReceiptOutcome()
    {
    }

    public static int of(final boolean isConfirmed, final int memberCount)
    {
        return memberCount << 1 | (isConfirmed ? 1 : 0);
    }

    public static boolean isConfirmed(final int outcome)
    {
        return outcome > 0 && (outcome & 1) != 0;
    }

    /** Returns the member count, or 0 if the outcome is pending or unknown. */
    public static int memberCount(final int outcome)
    {
        return Math.max(0, outcome >> 1);
    }

    /** Combines two settled outcomes. The result has the lower count, and is confirmed only if both outcomes are. */
    static int combine(final int first, final int second)
    {
        return of(isConfirmed(first) && isConfirmed(second), Math.min(memberCount(first), memberCount(second)));
    }
}
