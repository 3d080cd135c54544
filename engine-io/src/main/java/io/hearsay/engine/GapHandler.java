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
     *
     * @param nodeId the node ID of the publisher, or 0 if the gap is not specific to one publisher.
     * @param first the first missing sequence number.
     * @param last the last missing sequence number, inclusive.
     * @param cause the reason for the gap. Some {@linkplain GapCause causes} give the other arguments a different
     *     meaning.
     */
    void onGap(long nodeId, long first, long last, GapCause cause);
}
