package io.hearsay.perf.baselines;

import org.agrona.DirectBuffer;

/**
 * Receives what the nodes of a cluster deliver.
 */
@FunctionalInterface
public interface DeliveryHandler
{
    /** A node delivered the message at this offset. One thread at a time per node. Allocates nothing. */
    void onMessage(int node, DirectBuffer buffer, int offset);
}
