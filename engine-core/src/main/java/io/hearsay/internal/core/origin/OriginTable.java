package io.hearsay.internal.core.origin;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The known origins, and tombstones of forgotten ones. Bounded by <code>maxOrigins</code> and
 * <code>originTombstones</code>; only this node's next id is added to a full table. An {@link Origin} is created when
 * its index is first used, then reused.
 */
public final class OriginTable
{
    private static final int MIN_HOLES = 1_024;
    private static final long MISSING = -1;

    private final Long2ObjectHashMap<Origin> originById = new Long2ObjectHashMap<>();
    private final Long2LongHashMap tombstones = new Long2LongHashMap(16, 0.65f, MISSING);
    private long[] tombstoneOrder = new long[16]; // a ring once it has its full length
    private long[] tombstoneHighest = new long[16]; // tells a tombstone from an older one of the same origin
    private long tombstoneCount;
    private Origin[] origins;
    private final ArrayDeque<Origin> free = new ArrayDeque<>();
    private final Holes holes;
    private final int maxOrigins;
    private final int maxTombstones;
    private final boolean isJournaled;
    private int usedCount;

    /** An empty table. With a journal, origins also record lost ranges. */
    public OriginTable(final int maxOrigins, final int maxTombstones, final boolean isJournaled)
    {
        this.maxOrigins = maxOrigins;
        this.maxTombstones = maxTombstones;
        this.isJournaled = isJournaled;
        origins = new Origin[maxOrigins];
        holes = new Holes(MIN_HOLES + maxOrigins);
    }

    /** Pool of the holes of all origins. */
    public Holes holes()
    {
        return holes;
    }

    /** The origin with a node id, or null. */
    public Origin find(final long id)
    {
        return originById.get(SecretHash.mix(id));
    }

    /** The origin at an index below {@link #indexLimit()}, or null. */
    public Origin at(final int index)
    {
        return origins[index];
    }

    /** Exclusive limit of the indexes in use. */
    public int indexLimit()
    {
        return usedCount;
    }

    /** Number of known origins. */
    public int count()
    {
        return usedCount - free.size();
    }

    public boolean isFull()
    {
        return count() >= maxOrigins;
    }

    public int capacity()
    {
        return maxOrigins;
    }

    /** Highest sequence of a forgotten origin, or 0 if it has no tombstone. */
    public long tombstone(final long id)
    {
        return Math.max(0, tombstones.get(SecretHash.mix(id)));
    }

    /**
     * Add an origin that is not in the table. A tombstone is removed, and the window continues
     * where it ended: messages published since are missing once a later one arrives.
     *
     * @param base of the window if there is no tombstone.
     */
    public Origin add(final long id, final long base, final long nowNs)
    {
        final long forgottenAt = tombstone(id);
        final Origin origin = free.isEmpty() ? new Origin(usedCount++, holes, isJournaled) : free.pop();
        origins = usedCount > origins.length ? Arrays.copyOf(origins, usedCount) : origins;
        origins[origin.index()] = origin;
        origin.init(id, forgottenAt > 0 ? forgottenAt : base, nowNs);
        originById.put(SecretHash.mix(id), origin);
        if (forgottenAt > 0)
        {
            tombstones.remove(SecretHash.mix(id)); // its entry in the ring stays until it is overwritten
            if (isJournaled)
            {
                origin.window.allowJump();
            }
        }

        return origin;
    }

    /** The stream of messages from one node to another, or null. */
    public Origin findPointToPoint(final long from, final long to)
    {
        return find(pointToPointId(from, to));
    }

    /** Add the stream of messages from one node to another, which is not in the table. */
    public Origin addDirected(final long from, final long to, final boolean isOutbound, final long nowNs)
    {
        final Origin stream = add(pointToPointId(from, to), Origin.MAX_SEQUENCE, nowNs);
        stream.direct(from, to, isOutbound);
        return stream;
    }

    /** Key of a directed stream in this table. Nobody outside can choose a node id that collides with it. */
    public static long pointToPointId(final long from, final long to)
    {
        return SecretHash.mix(SecretHash.mix(from) + to);
    }

    /**
     * Forget an origin that has nothing in the log, and leave a tombstone.
     *
     * @return the number of tombstones that were dropped for it, 0 or 1.
     */
    public int forget(final Origin origin)
    {
        origin.window.freeHoles();
        originById.remove(SecretHash.mix(origin.id()));
        origins[origin.index()] = null;
        free.push(origin);
        return addTombstone(origin.id(), origin.window.highest());
    }

    /**
     * Leave a tombstone for an origin that is not in the table.
     *
     * @param highest sequence that is no longer accepted.
     * @return the number of tombstones that were dropped for it, 0 or 1.
     */
    public int addTombstone(final long id, final long highest)
    {
        if (tombstoneCount == tombstoneOrder.length && tombstoneCount < maxTombstones)
        {
            final int length = (int)Math.min(maxTombstones, 2L * tombstoneOrder.length);
            tombstoneOrder = Arrays.copyOf(tombstoneOrder, length);
            tombstoneHighest = Arrays.copyOf(tombstoneHighest, length);
        }

        final int at = (int)(tombstoneCount++ % tombstoneOrder.length);
        int evicted = 0;
        final long oldest = SecretHash.mix(tombstoneOrder[at]);
        if (tombstoneCount > tombstoneOrder.length && tombstones.get(oldest) == tombstoneHighest[at])
        {
            tombstones.remove(oldest);
            evicted = 1;
        }
        tombstoneHighest[at] = highest;
        tombstones.put(SecretHash.mix(id), highest);
        tombstoneOrder[at] = id;
        return evicted;
    }
}
