package io.hearsay.internal.core.clients;

import java.util.Arrays;

import io.hearsay.internal.core.origin.Origin;
import org.agrona.collections.IntArrayQueue;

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

    /**
     * The sequence number at which delivery to the client started, for each publisher. If an older message arrives
     * after delivery has started, it is reported to the client as lost. Storing the sequence number negated suppresses
     * this report.
     */
    private long[] startSequences = new long[16];
    private boolean[] isReady = new boolean[16];

    void start(final Origin origin, final long sequence)
    {
        ensureCapacity(origin.index());
        next[origin.index()] = sequence;
        startSequences[origin.index()] = -sequence;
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

    /** Enables loss reports for a publisher's messages that arrive later but precede the current delivery position. */
    void enableLateReports(final int originIndex)
    {
        startSequences[originIndex] = next[originIndex];
    }

    /** Returns true if a message arrived too late for ordered delivery and must be reported to the client as lost. */
    boolean isLate(final int originIndex, final long sequence)
    {
        return originIndex < startSequences.length && sequence < startSequences[originIndex];
    }

    void onBaseMoved(final Origin origin)
    {
        final int index = origin.index();
        wake(index);
        final boolean isWaiting = next[index] != NOT_STARTED && startSequences[index] == -next[index];
        if (isWaiting && next[index] <= origin.window.base())
        {
            // The client is waiting for old messages that the receive window has now skipped. They will never arrive,
            // so start delivery after them.
            start(origin, origin.window.begin());
        }
        else
        {
            startSequences[index] = Math.abs(startSequences[index]);
        }
    }

    void reset(final int originIndex)
    {
        if (originIndex < next.length)
        {
            next[originIndex] = NOT_STARTED;
            startSequences[originIndex] = NOT_STARTED;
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

    boolean isReady(final int originIndex)
    {
        return isReady[originIndex];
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
            startSequences = Arrays.copyOf(startSequences, length);
            isReady = Arrays.copyOf(isReady, length);
        }
    }
}
