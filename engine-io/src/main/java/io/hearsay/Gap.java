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
     * Returns an upper bound for the number of lost application messages. The bound can be too high, because it may
     * count each fragment of a large message separately and may include updates to replicated tables.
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

    /**
     * Returns one notification that covers the lost messages of both this gap and {@code other}. The returned
     * notification has this gap's cause.
     */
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
