package io.hearsay;

/**
 * Notification that listeners of this node may have missed messages, on any topic. Immutable.
 *
 * @see Hearsay#onGap
 */
public interface Gap
{
    /**
     * Returns the publisher of the lost messages.
     *
     * @return the node ID, or 0 if messages from any publisher may be affected.
     */
    long nodeId();

    /**
     * Returns an upper bound for the number of lost application messages. The bound can be too high, because it may
     * count each fragment of a large message separately and may include updates to replicated tables.
     *
     * @return the upper bound, or 0 if it is unknown.
     */
    long count();

    /**
     * Returns the reason for the loss.
     *
     * @return the cause, never {@link GapCause#UNDELIVERABLE}.
     */
    GapCause cause();
}
