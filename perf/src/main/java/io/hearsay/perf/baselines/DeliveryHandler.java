package io.hearsay.perf.baselines;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.DirectBuffer;

/**
 * Receives the messages that the nodes of a benchmark cluster deliver.
 */
@FunctionalInterface
public interface DeliveryHandler
{
    /** Handles a message that a node delivered. Under a {@link LoadSpec}, calls for one node are serialized. */
    void onMessage(int node, DirectBuffer buffer, int offset, int length);

    /** Handles a message that a product delivers as an array. */
    default void onMessage(final int node, final byte[] message)
    {
        onMessage(node, new UnsafeBuffer(message), 0, message.length);
    }

    /** Handles a gap that the product reports. */
    default void onGap()
    {
    }
}
