package io.hearsay.internal.client.delivery;

import org.agrona.collections.Hashing;
import org.agrona.collections.Long2LongHashMap;

/**
 * The last broadcast that a client has read from each recent publisher. A restarted engine starts at the oldest
 * unconfirmed messages, which the client may already have read from the previous engine. Only the polling thread may
 * use this class, which does not allocate.
 */
public final class ReadSequences
{
    static final long NONE = Long.MIN_VALUE;
    /** A publisher is evicted only after at least this many other publishers have been read. */
    static final int MIN_PUBLISHERS = 1_024;

    private Long2LongHashMap recent = newMap();
    private Long2LongHashMap older = newMap();

    /** Returns the sequence number of a publisher's last broadcast, or {@link #NONE}. */
    long get(final long nodeId)
    {
        final long sequence = recent.get(nodeId);
        return sequence == NONE ? older.get(nodeId) : sequence;
    }

    void put(final long nodeId, final long sequence)
    {
        recent.put(nodeId, sequence);
        if (recent.size() == MIN_PUBLISHERS)
        {
            final Long2LongHashMap evicted = older;
            older = recent;
            recent = evicted;
            recent.clear();
        }
    }

    private static Long2LongHashMap newMap()
    {
        return new Long2LongHashMap(2 * MIN_PUBLISHERS, Hashing.DEFAULT_LOAD_FACTOR, NONE);
    }
}
