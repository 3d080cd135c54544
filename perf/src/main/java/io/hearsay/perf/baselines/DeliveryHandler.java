package io.hearsay.perf.baselines;

import org.agrona.DirectBuffer;

/**
 * Receives the messages that the nodes of a benchmark cluster deliver.
 */
@FunctionalInterface
public interface DeliveryHandler
{
    /** Handles a message that a node delivered. Calls for the same node are never concurrent. Must not allocate. */
    void onMessage(int node, DirectBuffer buffer, int offset);
}
