package io.hearsay.internal.core.origin;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Stores the known origins (message streams), up to <code>maxOrigins</code>. That limit may be exceeded only to add
 * this node's new stream after its node ID changes. {@link Origin} instances are allocated on demand and reused.
 * <p>
 * An evicted origin leaves a tombstone with its highest sequence, which prevents its messages from being delivered
 * twice. The table keeps up to <code>originTombstones</code> tombstones.
 */
public final class OriginTable
{
    private static final int MIN_HOLES = 1_024;
    private static final long MISSING = -1;

    private final Long2ObjectHashMap<Origin> originById = new Long2ObjectHashMap<>();
    private final Long2LongHashMap tombstones = new Long2LongHashMap(16, 0.65f, MISSING);
    // The IDs of the evicted origins that have tombstones, in order of eviction. Once the array has grown to the
    // maximum number of tombstones, each new ID overwrites the oldest ID.
    private long[] tombstoneOrder = new long[16];
    // The highest sequence number of each evicted origin, parallel to tombstoneOrder. An origin that was evicted twice
    // has two array entries. The current entry is the one whose sequence number matches the value in the tombstones
    // map.
    private long[] tombstoneHighest = new long[16];
    private long tombstoneCount;
    private Origin[] origins;
    private final ArrayDeque<Origin> free = new ArrayDeque<>();
    private final HolePool holes;
    private final int maxOrigins;
    private final int maxTombstones;
    private final boolean isJournaled;
    private int usedCount;

    /** Creates an empty table. If journaling is enabled, each origin also tracks its lost ranges. */
    public OriginTable(final int maxOrigins, final int maxTombstones, final boolean isJournaled)
    {
        this.maxOrigins = maxOrigins;
        this.maxTombstones = maxTombstones;
        this.isJournaled = isJournaled;
        origins = new Origin[maxOrigins];
        holes = new HolePool(MIN_HOLES + maxOrigins);
    }

    /** Returns the shared pool from which all receive windows allocate their ranges of missing messages. */
    public HolePool holes()
    {
        return holes;
    }

    /** Returns the origin with the given ID, or null if there is none. */
    public Origin find(final long id)
    {
        return originById.get(SecretHash.mix(id));
    }

    /** Returns the origin at an index below {@link #indexLimit()}, or null if the index is unused. */
    public Origin at(final int index)
    {
        return origins[index];
    }

    /** Returns the exclusive upper bound of the origin indexes in use. */
    public int indexLimit()
    {
        return usedCount;
    }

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

    /**
     * Returns the highest sequence number that an origin had reached when it was evicted, or 0 if no tombstone records
     * that number.
     */
    public long tombstone(final long id)
    {
        return Math.max(0, tombstones.get(SecretHash.mix(id)));
    }

    /**
     * Adds an origin (message stream) that is not in the table. If the origin was evicted earlier, a tombstone may
     * still record its highest sequence number. The receive window then resumes after that number, and the tombstone is
     * removed.
     *
     * @param base the sequence number after which the receive window starts if there is no tombstone.
     */
    public Origin add(final long id, final long base, final long nowNs)
    {
        final long tombstoneSequence = tombstone(id);
        final Origin origin = free.isEmpty() ? new Origin(usedCount++, holes, isJournaled) : free.pop();
        origins = usedCount > origins.length ? Arrays.copyOf(origins, usedCount) : origins;
        origins[origin.index()] = origin;
        origin.init(id, tombstoneSequence > 0 ? tombstoneSequence : base, nowNs);
        originById.put(SecretHash.mix(id), origin);
        if (tombstoneSequence > 0)
        {
            // The tombstone need not be removed from tombstoneOrder as well, because newer entries eventually overwrite
            // it there.
            tombstones.remove(SecretHash.mix(id));
            if (isJournaled)
            {
                origin.window.allowJump();
            }
        }

        return origin;
    }

    /** Returns the point-to-point stream from one node to another, or null if there is none. */
    public Origin findPointToPoint(final long from, final long to)
    {
        return find(pointToPointId(from, to));
    }

    /** Adds the point-to-point stream from one node to another. The stream must not exist yet. */
    public Origin addPointToPoint(final long from, final long to, final boolean isOutbound, final long nowNs)
    {
        final Origin stream = add(pointToPointId(from, to), Origin.MAX_SEQUENCE, nowNs);
        stream.initPointToPoint(from, to, isOutbound);
        return stream;
    }

    /**
     * Returns the ID under which a point-to-point stream is stored in this table. The ID is a hash of the source and
     * destination node IDs. The hash uses a secret, so an attacker cannot choose a node ID that makes two streams
     * collide.
     */
    public static long pointToPointId(final long from, final long to)
    {
        return SecretHash.mix(SecretHash.mix(from) + to);
    }

    /**
     * Evicts an origin (message stream) and leaves a tombstone that stores the origin's highest sequence number. The
     * origin must have no records in the log.
     *
     * @return 1 if the oldest tombstone was removed to free space for the new tombstone, otherwise 0.
     */
    public int evict(final Origin origin)
    {
        origin.window.freeHoles();
        originById.remove(SecretHash.mix(origin.id()));
        origins[origin.index()] = null;
        free.push(origin);
        return addTombstone(origin.id(), origin.window.highest());
    }

    /**
     * Adds a tombstone for an origin (message stream) that is not in the origin table. The tombstone lets this node
     * recognize the origin's old messages as duplicates.
     *
     * @param highest the highest sequence number to treat as a duplicate.
     * @return the number of older tombstones that were evicted to free space, either 0 or 1.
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
