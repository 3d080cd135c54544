package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.publish.Publisher;
import io.hearsay.internal.core.spi.PublicationPort;
import org.agrona.collections.LongArrayList;

/**
 * Tells a client for which of its destinations the engine has no space. A destination that does not fit into the list
 * is limited only by the log's budget.
 */
final class CongestedDestinations
{
    private final Publisher publisher;
    private final PublicationPort port;

    /** The destinations that the client has been told, followed by those that it has used since. */
    private final LongArrayList nodeIds = new LongArrayList(PublicationPort.MAX_CONGESTED, 0);
    private int reportedCount;

    CongestedDestinations(final Publisher publisher, final PublicationPort port)
    {
        this.publisher = publisher;
        this.port = port;
    }

    void onUsed(final long nodeId)
    {
        if (nodeIds.size() < PublicationPort.MAX_CONGESTED && !nodeIds.containsLong(nodeId))
        {
            nodeIds.addLong(nodeId);
        }
    }

    void update()
    {
        boolean isChanged = false;
        for (int i = nodeIds.size() - 1; i >= 0; i--)
        {
            final boolean isCongested = publisher.isCongested(nodeIds.getLong(i));
            final boolean isReported = i < reportedCount;
            isChanged |= isCongested != isReported;
            if (!isCongested)
            {
                nodeIds.removeAt(i);
            }
        }

        reportedCount = nodeIds.size();
        if (isChanged)
        {
            port.onCongestion(nodeIds);
        }
    }
}
