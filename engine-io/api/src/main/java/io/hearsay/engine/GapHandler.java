package io.hearsay.engine;

import io.hearsay.GapCause;

/**
 * Receives notifications of lost messages on the thread that calls {@link GossipClient#poll}.
 */
@FunctionalInterface
public interface GapHandler
{
    /**
     * Handles a range of messages that could not be delivered to this client.
     * <p>
     * The range consists of sequence numbers for {@link GapCause#LOST} and {@link GapCause#INCOMPLETE}. For the other
     * causes it is from 1 to the number of messages, and <code>last</code> is 0 if that is unknown.
     *
     * @param nodeId the node ID of the publisher or, for {@link GapCause#MEMBER_UNREACHABLE}, of the destination. It is
     *     0 if the gap is not specific to one node.
     * @param first the first missing message.
     * @param last the last missing message, inclusive.
     * @param cause the reason for the gap.
     */
    void onGap(long nodeId, long first, long last, GapCause cause);
}
