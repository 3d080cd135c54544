package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.origin.Origin;
import org.agrona.collections.IntArrayQueue;

import java.util.Arrays;

/**
 * Tracks how far ordered delivery to one client has progressed in each publisher's stream, and queues the publishers
 * that may have a message ready for delivery.
 */
final class DeliveryPositions
{
    static final long NOT_STARTED = 0;

    private final IntArrayQueue ready = new IntArrayQueue(Origin.NONE);

    /** The sequence number of the next message to deliver from each publisher, indexed by {@link Origin#index}. */
    private long[] next = new long[16];

    private boolean[] isReady = new boolean[16];

    void start(final Origin origin, final long sequence)
    {
        ensureCapacity(origin.index());
        next[origin.index()] = sequence;
        wake(origin.index());
    }

    long nextOf(final int originIndex)
    {
        return originIndex < next.length ? next[originIndex] : NOT_STARTED;
    }

    void moveTo(final int originIndex, final long sequence)
    {
        next[originIndex] = sequence;
    }

    void reset(final int originIndex)
    {
        if (originIndex < next.length)
        {
            next[originIndex] = NOT_STARTED;
        }
    }

    /** Queues a publisher to be checked for deliverable messages, unless the publisher is already queued. */
    void wake(final int originIndex)
    {
        ensureCapacity(originIndex);
        if (!isReady[originIndex])
        {
            isReady[originIndex] = true;
            ready.addInt(originIndex);
        }
    }

    /** Rotates the queue until the given publisher is first. Does nothing if the publisher is not queued. */
    void prioritize(final int originIndex)
    {
        while (originIndex >= 0 && originIndex < isReady.length && isReady[originIndex] &&
            ready.peekInt() != originIndex)
        {
            ready.addInt(ready.pollInt());
        }
    }

    boolean hasReady()
    {
        return !ready.isEmpty();
    }

    int peekReady()
    {
        return ready.peekInt();
    }

    void removeReady()
    {
        isReady[ready.pollInt()] = false;
    }

    private void ensureCapacity(final int originIndex)
    {
        if (originIndex >= next.length)
        {
            final int length = Math.max(originIndex + 1, next.length * 2);
            next = Arrays.copyOf(next, length);
            isReady = Arrays.copyOf(isReady, length);
        }
    }
}
