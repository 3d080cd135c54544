package io.hearsay.internal.core.origin;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Stores the known origins, and tombstones that prevent duplicate delivery after an origin is evicted. The limits are
 * <code>maxOrigins</code> and <code>originTombstones</code>. Only a change of the local node ID may add an origin to a
 * full table. {@link Origin} instances are allocated on demand and reused.
 */
public final class OriginTable
{
    private static final int MIN_HOLES = 1_024;
    private static final long MISSING = -1;

    private final Long2ObjectHashMap<Origin> originById = new Long2ObjectHashMap<>();
    private final Long2LongHashMap tombstones = new Long2LongHashMap(16, 0.65f, MISSING);
    // Tombstone IDs in insertion order. The array becomes a ring buffer at its maximum length.
    private long[] tombstoneOrder = new long[16];
    // The highest sequence distinguishes a tombstone from an older tombstone of the same origin.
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

    /** Returns the hole pool that all receive windows share. */
    public HolePool holes()
    {
        return holes;
    }

    /** Returns the origin with the given ID, or null if there is none. */
    public Origin find(final long id)
    {
        return originById.get(SecretHash.mix(id));
    }

    /** Returns the origin at an index below {@link #indexLimit()}, or null if the slot is free. */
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

    /** Returns the highest sequence of an evicted origin, or 0 if the origin has no tombstone. */
    public long tombstone(final long id)
    {
        return Math.max(0, tombstones.get(SecretHash.mix(id)));
    }

    /**
     * Adds an origin that is not in the table. If the origin has a tombstone, the tombstone is removed and the receive
     * window resumes after its sequence.
     *
     * @param base the base of the receive window if there is no tombstone.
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
            // The stale entry in the tombstone ring buffer remains until it is overwritten.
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
     * Returns the table key of a point-to-point stream. The hash is keyed with a secret, so an attacker cannot choose a
     * colliding node ID.
     */
    public static long pointToPointId(final long from, final long to)
    {
        return SecretHash.mix(SecretHash.mix(from) + to);
    }

    /**
     * Replaces an origin that has no log records with a tombstone.
     *
     * @return the number of older tombstones that were evicted, 0 or 1.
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
     * Adds a tombstone for an origin that is not in the table.
     *
     * @param highest the sequence up to which messages are treated as duplicates.
     * @return the number of older tombstones that were evicted, 0 or 1.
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
