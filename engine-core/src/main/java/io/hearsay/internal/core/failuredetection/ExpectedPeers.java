package io.hearsay.internal.core.failuredetection;

import java.util.function.LongConsumer;

import org.agrona.collections.Long2LongHashMap;

/**
 * The nodes whose messages have arrived through other nodes, and that have not made contact yet. Applications have been
 * notified that these nodes joined, so each is presumed live until it makes contact or its deadline passes.
 */
public final class ExpectedPeers
{
    private static final long NOT_EXPECTED = Long.MIN_VALUE;

    private final Long2LongHashMap deadlineById = new Long2LongHashMap(NOT_EXPECTED);
    private LongConsumer expiryHandler = (id) -> {};
    private Runnable changeListener = () -> {};

    /** Sets the handler that is called with the ID of each node whose deadline passes. */
    public void expiryHandler(final LongConsumer handler)
    {
        expiryHandler = handler;
    }

    public void add(final long id, final long deadlineNs)
    {
        deadlineById.put(id, deadlineNs);
        changeListener.run();
    }

    public void remove(final long id)
    {
        if (deadlineById.remove(id) != NOT_EXPECTED)
        {
            changeListener.run();
        }
    }

    public boolean contains(final long id)
    {
        return deadlineById.containsKey(id);
    }

    public boolean isEmpty()
    {
        return deadlineById.isEmpty();
    }

    /** Sets the listener that is called when a node is added or removed. */
    public void changeListener(final Runnable listener)
    {
        changeListener = listener;
    }

    void expire(final long nowNs)
    {
        for (final Long2LongHashMap.KeyIterator ids = deadlineById.keySet().iterator(); ids.hasNext();)
        {
            final long id = ids.nextValue();
            if (deadlineById.get(id) <= nowNs)
            {
                ids.remove();
                changeListener.run();
                expiryHandler.accept(id);
            }
        }
    }

    /** Returns the earliest time at which a node stops being expected. */
    long deadlineNs()
    {
        return deadlineById.isEmpty() ? Long.MAX_VALUE : deadlineById.minValue();
    }
}
