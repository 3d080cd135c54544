package io.hearsay;

/**
 * Notification that listeners of this node may have missed messages, on any topic. Immutable.
 *
 * @see Hearsay#onGap
 */
public final class Gap
{
    private final long nodeId;
    private final long count;
    private final GapCause cause;

    Gap(final long nodeId, final long count, final GapCause cause)
    {
        this.nodeId = nodeId;
        this.count = count;
        this.cause = cause;
    }

    /**
     * Returns the publisher of the lost messages.
     *
     * @return the node ID, or 0 if messages from any publisher may be affected.
     */
    public long nodeId()
    {
        return nodeId;
    }

    /**
     * Returns an upper bound for the number of lost messages. The actual number can be lower, because each lost
     * fragment or table update may also be counted.
     *
     * @return the upper bound, or 0 if it is unknown.
     */
    public long count()
    {
        return count;
    }

    /**
     * Returns the reason for the loss.
     *
     * @return the cause, never {@link GapCause#UNDELIVERABLE}.
     */
    public GapCause cause()
    {
        return cause;
    }

    /** Combines this gap and another gap into one notification, which keeps the cause of this gap. */
    Gap merge(final Gap other)
    {
        return new Gap(
            nodeId == other.nodeId ? nodeId : 0,
            count == 0 || other.count == 0 ? 0 : Math.max(0, count + other.count),
            cause);
    }

    @Override
    public String toString()
    {
        return (count == 0 ? "an unknown number of" : "up to " + count) + " messages" +
            (nodeId == 0 ? "" : " from node %016x".formatted(nodeId)) + " (" + cause + ": " + cause.explanation() + ")";
    }
}
