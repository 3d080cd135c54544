package io.hearsay.internal.node.send;

import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.shm.ClientFileDescriptor;

/**
 * One publication ring of a node's client.
 *
 * @param index the ring's index in the client's file. The flows of the point-to-point ring are node IDs.
 */
record ClientRing(NodeClient client, int index) implements FairQueue.Ring, Receipts.Outcomes
{
    /** Gives a single flow a queue as long as the ring, which is twice the longest message. */
    @Override
    public long budget()
    {
        return 8L * client.api().maxMessageLength();
    }

    /** Only destinations have several lanes. */
    @Override
    public long reserve()
    {
        return index == ClientFileDescriptor.POINT_TO_POINT_RING ? client.api().maxMessageLength() : 0;
    }

    @Override
    public boolean isConnected()
    {
        return client.connection().isConnected();
    }

    @Override
    public long consumerPosition()
    {
        return client.connection().publication(index).publishedPosition();
    }

    @Override
    public boolean isCongested(final Object flow)
    {
        return flow instanceof Long nodeId && client.connection().publication(index).isCongested(nodeId);
    }

    @Override
    public void onBacklog(final int count)
    {
        if (index == ClientFileDescriptor.TOPIC_RING)
        {
            client.connection().queuedCount(count);
        }
    }

    @Override
    public int combined(final long first, final long last)
    {
        return client.connection().publication(index).outcome(first, last);
    }

    @Override
    public long lastWithSameOutcome(final long position)
    {
        return client.connection().publication(index).lastWithSameOutcome(position);
    }
}
