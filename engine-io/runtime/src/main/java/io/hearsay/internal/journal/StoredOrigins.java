package io.hearsay.internal.journal;

import java.io.IOException;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Long2LongHashMap;

/**
 * Tracks, for each publisher, the lowest sequence number that is still in the journal, and where its latest fragmented
 * message begins. The agent thread can thus look up both without I/O.
 * <p>
 * The number of tracked publishers is limited. At the limit, the least recently updated publisher is evicted, and its
 * messages are then reported as unavailable. This class is confined to the agent thread, and does not allocate after
 * startup.
 */
final class StoredOrigins
{
    private static final long NONE = -1;
    private static final float LOAD_FACTOR = 0.65f;

    private final Long2LongHashMap slots;
    private final long[] origins;
    private final long[] lowest;
    private final long[] highest;
    private final long[] removed;
    private final long[] messages;
    private final long[] messagePositions;
    private final int[] older;
    private final int[] newer;
    private int count;
    /**
     * Array index of the sentinel of the circular LRU list. Because the list wraps around, <code>newer[sentinel]</code>
     * is the least recently updated entry and <code>older[sentinel]</code> is the most recently updated entry.
     */
    private final int sentinel;

    StoredOrigins(final int capacity)
    {
        // Size the map with spare capacity, so that it never has to grow.
        slots = new Long2LongHashMap(2 * Integer.highestOneBit(capacity + 1) * 2, LOAD_FACTOR, NONE);
        origins = new long[capacity];
        lowest = new long[capacity];
        highest = new long[capacity];
        removed = new long[capacity];
        messages = new long[capacity];
        messagePositions = new long[capacity];
        older = new int[capacity + 1];
        newer = new int[capacity + 1];
        sentinel = capacity;
        older[sentinel] = sentinel;
        newer[sentinel] = sentinel;
    }

    /** Determines at startup which messages of the known streams are still in the journal. */
    void restore(final Iterable<StoredSegment> segments, final StreamTable<StreamState> history) throws IOException
    {
        history.byAge().forEach(stream ->
            onMessageBegun(stream.origin, stream.incompleteFrom(), stream.incompletePosition()));
        for (final StoredSegment segment : segments)
        {
            segment.forEach(range ->
            {
                final int slot = (int)slots.get(SecretHash.mix(range.origin));
                if (slot != NONE)
                {
                    include(slot, range.first(), range.last());
                }
            });
        }
    }

    void onStored(final long origin, final long first, final long last)
    {
        include(slotOf(origin), first, last);
    }

    private void include(final int slot, final long first, final long last)
    {
        lowest[slot] = Math.min(lowest[slot], first);
        highest[slot] = Math.max(highest[slot], last);
    }

    /** Records the sequence number and the record position of the latest first fragment of a stream. */
    void onMessageBegun(final long origin, final long sequence, final long position)
    {
        final int slot = slotOf(origin);
        messages[slot] = sequence;
        messagePositions[slot] = position;
    }

    /** Returns the position of the record that has a message's first fragment, or 0 if it has not been appended. */
    long messagePosition(final long origin, final long sequence)
    {
        final int slot = (int)slots.get(SecretHash.mix(origin));
        return slot != NONE && messages[slot] == sequence ? messagePositions[slot] : 0;
    }

    /**
     * Records that a message was removed from the journal. All earlier messages from the same origin are then also
     * treated as unavailable.
     */
    void onRemoved(final long origin, final long sequence)
    {
        final int slot = (int)slots.get(SecretHash.mix(origin));
        if (slot != NONE && removed[slot] < sequence)
        {
            removed[slot] = sequence;
        }
    }

    /**
     * Returns the sequence number of the given publisher's earliest message that is available from the journal, or
     * {@link Long#MAX_VALUE} if there is none.
     */
    long storedFrom(final long origin)
    {
        final int slot = (int)slots.get(SecretHash.mix(origin));
        if (slot == NONE || highest[slot] <= removed[slot])
        {
            return Long.MAX_VALUE;
        }

        return Math.max(lowest[slot], removed[slot] + 1);
    }

    private int slotOf(final long origin)
    {
        final int newest = older[sentinel];
        if (newest != sentinel && origins[newest] == origin)
        {
            return newest;
        }

        int slot = (int)slots.get(SecretHash.mix(origin));
        if (slot == NONE)
        {
            slot = count < origins.length ? count++ : evictOldest();
            slots.put(SecretHash.mix(origin), slot);
            origins[slot] = origin;
            lowest[slot] = Long.MAX_VALUE;
            highest[slot] = 0;
            removed[slot] = 0;
            messages[slot] = 0;
        }
        else
        {
            unlink(slot);
        }

        link(slot);
        return slot;
    }

    private int evictOldest()
    {
        final int slot = newer[sentinel];
        slots.remove(SecretHash.mix(origins[slot]));
        unlink(slot);
        return slot;
    }

    private void link(final int slot)
    {
        older[slot] = older[sentinel];
        newer[slot] = sentinel;
        newer[older[sentinel]] = slot;
        older[sentinel] = slot;
    }

    private void unlink(final int slot)
    {
        newer[older[slot]] = newer[slot];
        older[newer[slot]] = older[slot];
    }
}
