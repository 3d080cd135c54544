package io.hearsay.internal.core.failuredetection;

import org.agrona.collections.Long2LongHashMap;

import java.util.function.LongConsumer;

/**
 * The nodes whose messages have arrived through other nodes, and that have not made contact yet. Applications have been
 * notified that these nodes joined, so each is presumed live until it makes contact or its deadline passes.
 */
public final class ExpectedPeers
{
    private static final long NOT_EXPECTED = Long.MIN_VALUE;

    private final Long2LongHashMap deadlineById = new Long2LongHashMap(NOT_EXPECTED);
    private LongConsumer expiryHandler = (id) -> {};

    /** Sets the handler that is called with the ID of each node whose deadline passes. */
    public void expiryHandler(final LongConsumer handler)
    {
        expiryHandler = handler;
    }

    public void add(final long id, final long deadlineNs)
    {
        deadlineById.put(id, deadlineNs);
    }

    public void remove(final long id)
    {
        deadlineById.remove(id);
    }

    public boolean contains(final long id)
    {
        return deadlineById.containsKey(id);
    }

    public boolean isEmpty()
    {
        return deadlineById.isEmpty();
    }

    void expire(final long nowNs)
    {
        for (final Long2LongHashMap.KeyIterator ids = deadlineById.keySet().iterator(); ids.hasNext();)
        {
            final long id = ids.nextValue();
            if (deadlineById.get(id) <= nowNs)
            {
                ids.remove();
                expiryHandler.accept(id);
            }
        }
    }
}
