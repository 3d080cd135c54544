package io.hearsay.internal.node.topic;

import java.util.HashMap;
import java.util.Map;

import io.hearsay.internal.journal.StoredPosition;
import org.agrona.collections.Long2LongHashMap;

/**
 * The messages that a subscription has processed, like the offset of a Kafka consumer. The journal position of a live
 * message is not known exactly, so a cursor consists of a position before which every message has been processed, and
 * the last sequence number of each publisher. Thread-safe.
 */
final class Cursor
{
    private static final long NONE = -1;

    /** The number of publishers above which those that the position covers are removed. */
    private static final int MAX_PUBLISHERS = 256;

    private final Long2LongHashMap sequences = new Long2LongHashMap(NONE);
    private long position;

    Cursor(final long position, final Map<Long, Long> sequences)
    {
        this.position = position;
        this.sequences.putAll(sequences);
    }

    synchronized long position()
    {
        return position;
    }

    /** Returns true if a message has been processed, whether it came from the journal or from the engine. */
    synchronized boolean covers(final long publisherId, final long sequence)
    {
        return sequence <= sequences.get(publisherId);
    }

    synchronized void onProcessed(final Broadcast broadcast)
    {
        advanceTo(broadcast.position(), broadcast.isLive() && !broadcast.message().isRedelivered());
        sequences.put(broadcast.publisherId(), broadcast.sequence());
    }

    /**
     * Records that every message before a position has been processed.
     *
     * @param isComplete true if none of the processed messages can arrive again after that position.
     */
    synchronized void advanceTo(final long newPosition, final boolean isComplete)
    {
        if (newPosition > position)
        {
            position = newPosition;
            if (isComplete && sequences.size() > MAX_PUBLISHERS)
            {
                sequences.clear();
            }
        }
    }

    synchronized StoredPosition snapshot(final boolean isExact, final int crashCount, final long redeliveryEndMs)
    {
        final Map<Long, Long> copy = new HashMap<>();
        sequences.forEachLong(copy::put);
        return new StoredPosition(position, copy, isExact, crashCount, redeliveryEndMs);
    }
}
