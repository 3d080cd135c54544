package io.hearsay.internal.node.topic;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.journal.TopicPosition;
import org.agrona.collections.Long2LongHashMap;

/**
 * How far the listener of a durable subscription has come, like the offset of a Kafka consumer. A message counts once
 * the listener has returned or thrown. Thread-safe. The lock is never held during a call of the listener.
 * <p>
 * The journal position of a live message is not known exactly. The progress therefore consists of a position that
 * precedes the latest message, and the last sequence number of each publisher since that position.
 */
final class Progress
{
    private static final long NONE = -1;

    /** The position at which the previous process stopped. */
    final TopicPosition restored;
    private final Long2LongHashMap sequences = new Long2LongHashMap(NONE);
    private long position;
    private boolean isReplaying = true;
    private boolean isStopped;
    private boolean isChanged;

    /** The thread that is calling the listener, or null. */
    private Thread caller;

    /** The number of queued messages that an earlier process may have delivered. */
    private int redeliveryCount;

    Progress(final TopicPosition restored)
    {
        this.restored = restored;
        position = restored.position();
        sequences.putAll(restored.sequences());
    }

    /** Returns true if the previous process has recorded a message after its position as processed. */
    boolean wasProcessed(final long publisherId, final long sequence)
    {
        return !restored.sequences().isEmpty() && sequence <= restored.sequences().getOrDefault(publisherId, NONE);
    }

    synchronized void onRedeliveryQueued()
    {
        redeliveryCount++;
    }

    /**
     * Calls the listener, unless the subscription has stopped.
     *
     * @param mark a position before which the listener has been called with every message.
     */
    void call(final long mark, final long publisherId, final long sequence, final boolean isQueuedRedelivery,
        final Runnable listener)
    {
        if (begin())
        {
            try
            {
                listener.run();
            }
            finally
            {
                end(mark, publisherId, sequence, isQueuedRedelivery);
            }
        }
    }

    private synchronized boolean begin()
    {
        caller = isStopped ? null : Thread.currentThread();
        return !isStopped;
    }

    private synchronized void end(
        final long mark, final long publisherId, final long sequence, final boolean isQueuedRedelivery)
    {
        advanceTo(mark);
        sequences.put(publisherId, sequence);
        redeliveryCount -= isQueuedRedelivery ? 1 : 0;
        isChanged = true;
        caller = null;
    }

    /** Records that every message before a position has been processed, and none after it. */
    synchronized void advanceTo(final long mark)
    {
        if (mark > position && (!isStopped || caller != null))
        {
            position = mark;
            isChanged = true;
            sequences.clear();
            if (isReplaying)
            {
                sequences.putAll(restored.sequences());
            }
        }
    }

    /** Records the end of the messages that the journal had at the start. */
    synchronized void onReplayed()
    {
        isReplaying = isStopped;
    }

    synchronized boolean isReplaying()
    {
        return isReplaying;
    }

    /** Lets no further call begin. The remaining messages are left to the next process. */
    synchronized void stop()
    {
        isStopped = true;
    }

    synchronized boolean isStopped()
    {
        return isStopped;
    }

    /** Returns true while a thread other than the given one is calling the listener. */
    synchronized boolean isCalling(final Thread excluded)
    {
        return caller != null && caller != excluded;
    }

    synchronized boolean isCallingOn(final Thread thread)
    {
        return caller != null && caller == thread;
    }

    /** Returns true if the progress has changed since the previous call. */
    synchronized boolean pollChange()
    {
        final boolean wasChanged = isChanged;
        isChanged = false;
        return wasChanged;
    }

    /**
     * Returns the position to store.
     *
     * @param hasCaughtUp true if the node has received the messages that a crash kept out of the journal.
     */
    synchronized TopicPosition snapshot(final boolean hasCaughtUp)
    {
        final boolean awaitsRedelivery = !restored.isExact() && (isReplaying || !hasCaughtUp || redeliveryCount > 0);
        final Map<Long, Long> copy = new HashMap<>();
        sequences.forEachLong(copy::put);
        return new TopicPosition(position, copy, isStopped && caller == null && !awaitsRedelivery);
    }
}
