package io.hearsay.internal.node;

import io.hearsay.Gap;
import io.hearsay.GapCause;

/** Implements {@link Gap}. */
record MessageGap(long nodeId, long count, GapCause cause) implements Gap
{
    /** Returns one notification, with this gap's cause, that covers the lost messages of both gaps. */
    MessageGap merge(final MessageGap other)
    {
        return new MessageGap(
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
