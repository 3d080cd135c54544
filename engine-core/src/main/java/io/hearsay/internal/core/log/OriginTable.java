package io.hearsay.internal.core.log;

import java.util.ArrayDeque;
import java.util.Arrays;

import io.hearsay.internal.core.hash.SecretHash;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Stores up to <code>maxOrigins</code> origins (message streams). The limit may be exceeded only to add this node's new
 * origin after its node ID changes. {@link Origin} instances are allocated on demand and reused.
 * <p>
 * When an origin is evicted, the table keeps a tombstone that records the origin's highest sequence number. The
 * tombstone prevents old messages from being delivered again. The table keeps up to a fixed number of
 * tombstones.
 * <p>
 * An outbound point-to-point stream never reuses a sequence number, because its destination would acknowledge the new
 * message as a duplicate. A stream that may have lost its tombstone therefore starts above every evicted stream. If
 * that skips more than 2^40 numbers, the destination rejects the messages, and they are reported as undeliverable.
 */
public final class OriginTable
{
    private static final long MISSING = -1;

    /** Limits how many real messages a false status can hide behind a tombstone. */
    private static final long MAX_UNVERIFIED_COUNT = 1_024;

    private final Long2ObjectHashMap<Origin> originById = new Long2ObjectHashMap<>();
    private final Long2LongHashMap tombstones = new Long2LongHashMap(16, 0.65f, MISSING);
    // The IDs of evicted message streams whose highest sequence numbers are still remembered, in order of eviction.
    // Once the array reaches its maximum size, each new ID overwrites the oldest ID.
    private long[] tombstoneOrder = new long[16];
    // The highest sequence number of each evicted stream, at the same index as the stream's ID in tombstoneOrder. A
    // stream that was evicted twice appears twice. Only the element that matches the stream's value in the tombstones
    // map is current.
    private long[] tombstoneHighest = new long[16];
    private long tombstoneCount;
    private long[] tombstoneNs = new long[16];
    private long tombstoneEvictedNs = Long.MIN_VALUE;
    /** The reread positions that belong to tombstones. There is at most one per stream that the journal restored. */
    private final Long2LongHashMap rereadPositions = new Long2LongHashMap(0);
    /** The highest missed sequence numbers that belong to tombstones, unless the journal restored the tombstone. */
    private final Long2LongHashMap missedPositions = new Long2LongHashMap(MISSING);
    /** The highest sequence number of any outbound point-to-point stream that has been evicted. */
    private long highestEvictedOutbound = Origin.MAX_SEQUENCE;
    private Origin[] origins;
    private final ArrayDeque<Origin> free = new ArrayDeque<>();
    private final RetainedIndex retainedIndex;
    private final int maxOrigins;
    private final int maxTombstones;
    private final boolean isJournaled;
    private int usedCount;
    private int pointToPointCount;

    /**
     * Creates an empty table of message streams. If <code>isJournaled</code> is true, the table also records which
     * messages of each stream were lost.
     */
    public OriginTable(
        final int maxOrigins, final int maxTombstones, final boolean isJournaled, final RetainedIndex retainedIndex)
    {
        this.maxOrigins = maxOrigins;
        this.maxTombstones = maxTombstones;
        this.isJournaled = isJournaled;
        origins = new Origin[maxOrigins];
        this.retainedIndex = retainedIndex;
    }

    /** Returns the state of the message stream with the given ID, or null if the stream is unknown. */
    public Origin find(final long id)
    {
        return originById.get(SecretHash.mix(id));
    }

    /**
     * Returns the origin (message stream) at the given index, or null if the index is unused. The index must be less
     * than {@link #indexLimit()}.
     */
    public Origin at(final int index)
    {
        return origins[index];
    }

    /** Returns an exclusive upper bound for iterating over the origins (message streams) by index. */
    public int indexLimit()
    {
        return usedCount;
    }

    public int count()
    {
        return usedCount - free.size();
    }

    public int pointToPointCount()
    {
        return pointToPointCount;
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
     * Returns the highest sequence number that a message stream had reached when it was evicted from this table.
     * Returns 0 if the table has no record of the eviction.
     */
    public long tombstone(final long id)
    {
        return Math.max(0, tombstones.get(SecretHash.mix(id)));
    }

    /** Returns the highest sequence number of an evicted stream that its publisher must not consider delivered. */
    public long highestMissed(final long id)
    {
        final long missed = missedPositions.get(SecretHash.mix(id));
        return missed == MISSING ? tombstone(id) : missed;
    }

    /** Returns the time up to which this node may have received a stream without having any record of it now. */
    public long tombstoneEvictedNs()
    {
        return tombstoneEvictedNs;
    }

    /**
     * Starts tracking a stream that is not in this table. If the stream has a tombstone, its receive window resumes
     * there. Otherwise, the caller must set the start position.
     */
    public Origin add(final long id, final long nowNs)
    {
        final long tombstoneSequence = tombstone(id);
        final Origin origin = free.isEmpty() ? new Origin(usedCount++, retainedIndex, isJournaled) : free.pop();
        if (usedCount > origins.length)
        {
            origins = Arrays.copyOf(origins, usedCount);
        }
        origins[origin.index()] = origin;
        origin.init(id, nowNs);
        originById.put(SecretHash.mix(id), origin);
        final long rereadFrom = rereadPositions.remove(SecretHash.mix(id));
        if (tombstoneSequence > 0)
        {
            // The stale entry in tombstoneOrder is eventually overwritten by a newer entry.
            origin.window.resume(tombstoneSequence, highestMissed(id));
            tombstones.remove(SecretHash.mix(id));
            missedPositions.remove(SecretHash.mix(id));
            origin.rereadFrom(rereadFrom);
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
        final Origin stream = add(pointToPointId(from, to), nowNs);
        final boolean isRestarted = isOutbound && !stream.window.isStarted() && tombstoneEvictedNs != Long.MIN_VALUE;
        if (!stream.window.isStarted())
        {
            stream.window.start(isRestarted ? highestEvictedOutbound : Origin.MAX_SEQUENCE);
        }
        stream.initPointToPoint(from, to, isOutbound, isRestarted);
        pointToPointCount++;
        return stream;
    }

    /**
     * Returns the ID of the point-to-point message stream from one node to another. The stream ID is a hash of the two
     * node IDs. The hash uses a secret, so an attacker cannot choose a node ID that gives two streams the same ID.
     */
    public static long pointToPointId(final long from, final long to)
    {
        return SecretHash.mix(SecretHash.mix(from) + to);
    }

    /**
     * Evicts an origin (message stream) and leaves a tombstone that stores the origin's highest sequence number. The
     * origin must have no records in the log.
     */
    public void evict(final Origin origin, final long nowNs)
    {
        originById.remove(SecretHash.mix(origin.id()));
        origins[origin.index()] = null;
        free.push(origin);
        pointToPointCount -= origin.isPointToPoint() ? 1 : 0;
        // The tombstone covers a reported gap, which the next status would otherwise make this node report again.
        final long known = origin.window.highest();
        final long highest = Math.max(known, Math.min(known + MAX_UNVERIFIED_COUNT, origin.sync.reportedUpTo()));

        highestEvictedOutbound = Math.max(highestEvictedOutbound, origin.isOutbound() ? known : 0);
        if (highest > 0)
        {
            addTombstone(origin.id(), highest, nowNs);
            // The publisher may still be waiting for the ACK of the last messages.
            final long missed = Math.max(origin.window.highestMissed(), origin.window.highestRefused());
            missedPositions.put(SecretHash.mix(origin.id()), highest > known ? Math.max(highest, missed) : missed);
            keepRereadPosition(origin.id(), origin.rereadFrom());
        }
    }

    /**
     * Stores a stream's {@linkplain Origin#rereadFrom() reread position} with its tombstone, unless the position is 0.
     * Readers would otherwise silently discard the rest of the interrupted message when the stream continues.
     */
    public void keepRereadPosition(final long id, final long rereadFrom)
    {
        if (rereadFrom != 0)
        {
            rereadPositions.put(SecretHash.mix(id), rereadFrom);
        }
    }

    /**
     * Adds a tombstone for a message stream that this table does not otherwise track. A tombstone stores only the
     * stream's highest sequence number, so that this node can recognize old messages as duplicates.
     *
     * @param highest the highest sequence number to treat as a duplicate.
     */
    public void addTombstone(final long id, final long highest, final long nowNs)
    {
        if (tombstoneCount == tombstoneOrder.length && tombstoneCount < maxTombstones)
        {
            final int length = (int)Math.min(maxTombstones, 2L * tombstoneOrder.length);
            tombstoneOrder = Arrays.copyOf(tombstoneOrder, length);
            tombstoneHighest = Arrays.copyOf(tombstoneHighest, length);
            tombstoneNs = Arrays.copyOf(tombstoneNs, length);
        }

        final int at = (int)(tombstoneCount++ % tombstoneOrder.length);
        final long oldest = SecretHash.mix(tombstoneOrder[at]);
        if (tombstoneCount > tombstoneOrder.length && tombstones.get(oldest) == tombstoneHighest[at])
        {
            tombstones.remove(oldest);
            missedPositions.remove(oldest);
            tombstoneEvictedNs = tombstoneNs[at];
        }
        tombstoneHighest[at] = highest;
        tombstoneNs[at] = nowNs;
        tombstones.put(SecretHash.mix(id), highest);
        missedPositions.remove(SecretHash.mix(id));
        tombstoneOrder[at] = id;
    }
}
