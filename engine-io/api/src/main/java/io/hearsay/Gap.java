package io.hearsay;

import java.util.Set;

/**
 * Notification that listeners of this node may have missed messages. Immutable.
 *
 * @see SubscriptionOptions#gapHandler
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
     * @return the upper bound, or 0 if it is unknown, such as after the publisher has left or failed.
     */
    long count();

    /**
     * Returns the reason for the loss.
     *
     * @return the cause, never {@link GapCause#MEMBER_UNREACHABLE}.
     */
    GapCause cause();

    /**
     * Returns the topics of the lost messages. They are known only if the messages have reached this node, and
     * belong to at most 64 topics.
     *
     * @return an unmodifiable set of names, which is empty if any topic may be affected.
     */
    Set<String> topics();
}
