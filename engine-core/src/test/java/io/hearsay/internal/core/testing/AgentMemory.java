package io.hearsay.internal.core.testing;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.Settings;

/**
 * Measures how much memory a gossip agent uses per peer, origin and message. Preallocated structures are measured per
 * unit of capacity, whether or not the capacity is used. Not thread-safe.
 */
public final class AgentMemory
{
    /** The payload length of the measured messages, in bytes. */
    public static final int MESSAGE_LENGTH = 64;

    private static final int FIRST_COUNT = 64;
    private static final int LAST_COUNT = 4_096;
    private static final int ORIGIN_CAPACITY = 2 * LAST_COUNT;
    private static final int SMALL_LOG_LENGTH = 64 * 1_024;
    private static final int LARGE_LOG_LENGTH = 16 * 1_024 * 1_024;
    private static final int FIRST_LOG_LENGTH = LARGE_LOG_LENGTH / 2;
    private static final int LAST_LOG_LENGTH = 4 * LARGE_LOG_LENGTH;
    private static final int FIRST_RETAINED = 4_096;
    private static final int LAST_RETAINED = 32 * FIRST_RETAINED;
    private static final int EVICTING_COUNT = 100;
    private static final int EVICTING_LENGTH = 1_000;
    private static final int ORIGINS_PER_STEP = 32;

    /**
     * The time after which a new origin is idle and its receive window is fixed. It is shorter than the gap timeout.
     */
    private static final int IDLE_MS = 3_000;

    private AgentMemory()
    {
    }

    /** Measures the memory per peer that was discovered and has sent a packet. */
    public static MemoryGrowth ofPeers()
    {
        final MeasuredNode node = new MeasuredNode(settings(SMALL_LOG_LENGTH, FIRST_COUNT));
        return MemoryGrowth.measure(FIRST_COUNT, LAST_COUNT, (count) ->
        {
            node.addPeers(count);
            return node.footprint().length();
        });
    }

    /** Measures the memory per origin without retained or missing messages, excluding preallocated capacity. */
    public static MemoryGrowth ofIdleOrigins()
    {
        final MeasuredNode node = new MeasuredNode(settings(SMALL_LOG_LENGTH, ORIGIN_CAPACITY));
        node.addPeers(1);
        final long evicting = node.newOrigin();
        final int[] known = {0};
        final long[] evicted = {0};
        return MemoryGrowth.measure(FIRST_COUNT, LAST_COUNT, (count) ->
        {
            for (; known[0] < count; known[0]++)
            {
                node.push(node.newOrigin(), 1, 1, MESSAGE_LENGTH);
            }
            evicted[0] = evictAll(node, evicting, evicted[0]);
            return node.footprint().length();
        });
    }

    /** Measures the memory per tombstone of an evicted origin. */
    public static MemoryGrowth ofTombstones()
    {
        final MeasuredNode node = new MeasuredNode(settings(SMALL_LOG_LENGTH, FIRST_COUNT));
        node.addPeers(1);
        final int[] tombstones = {0};
        final long[] evicted = {0};
        return MemoryGrowth.measure(FIRST_COUNT, LAST_COUNT, (count) ->
        {
            while (tombstones[0] < count)
            {
                // Add origins in small groups, so that each group reuses the memory of the previously evicted group.
                final int end = Math.min(count, tombstones[0] + ORIGINS_PER_STEP);
                for (; tombstones[0] < end; tombstones[0]++)
                {
                    node.push(node.newOrigin(), 1, 1, MESSAGE_LENGTH);
                }
                evicted[0] = evictAll(node, MeasuredNode.FIRST_PEER, evicted[0]);
            }
            return node.footprint().length();
        });
    }

    /** Measures the memory per origin with one retained message, excluding the log and preallocated capacity. */
    public static MemoryGrowth ofOriginsWithOneRetained()
    {
        return ofOrigins(new MeasuredNode(settings(LARGE_LOG_LENGTH, ORIGIN_CAPACITY)), 1);
    }

    /**
     * Measures the memory per origin with a missing message between two retained messages, excluding the log and
     * preallocated capacity.
     */
    public static MemoryGrowth ofOriginsWithOneMissing()
    {
        return ofOrigins(new MeasuredNode(settings(LARGE_LOG_LENGTH, ORIGIN_CAPACITY)), 1, 3);
    }

    /**
     * Measures the memory per origin with one retained message while an ordered client is attached, excluding the log
     * and preallocated capacity.
     */
    public static MemoryGrowth ofOriginsOfAnOrderedClient()
    {
        final MeasuredNode node = new MeasuredNode(settings(LARGE_LOG_LENGTH, ORIGIN_CAPACITY));
        node.attachOrdered();
        return ofOrigins(node, 1);
    }

    private static MemoryGrowth ofOrigins(final MeasuredNode node, final int... sequences)
    {
        node.addPeers(1);
        final int[] known = {0};
        return MemoryGrowth.measure(FIRST_COUNT, LAST_COUNT, (count) ->
        {
            for (; known[0] < count; known[0]++)
            {
                final long origin = node.newOrigin();
                for (final int sequence : sequences)
                {
                    node.push(origin, sequence, 1, MESSAGE_LENGTH);
                }
            }
            return node.footprint().length();
        });
    }

    /** Measures the memory that is preallocated per unused slot of the origin table, with the default log length. */
    public static MemoryGrowth ofOriginCapacity()
    {
        return MemoryGrowth.measure(FIRST_COUNT, LAST_COUNT, (count) ->
            new MeasuredNode(settings(LARGE_LOG_LENGTH, count)).footprint().length());
    }

    /**
     * Measures the overhead per retained 64-byte message when messages arrive in batches of the given size. The
     * overhead consists of record headers, index entries and preallocated index capacity.
     */
    public static MemoryGrowth ofRetainedMessages(final int batchSize)
    {
        final MeasuredNode node = new MeasuredNode(settings(LARGE_LOG_LENGTH, FIRST_COUNT));
        node.addPeers(1);
        final long origin = node.newOrigin();
        final int[] last = {0};
        final double indexBytesPerLogByte = ofLogCapacity().worstCase();
        return MemoryGrowth.measure(FIRST_RETAINED, LAST_RETAINED, (count) ->
        {
            for (; last[0] + batchSize <= count; last[0] += batchSize)
            {
                node.push(origin, last[0] + 1, batchSize, MESSAGE_LENGTH);
            }
            // Scale by the average, because the message count may not be a multiple of the batch size.
            final double perMessage = node.retainedLength() * (1 + indexBytesPerLogByte) / last[0] - MESSAGE_LENGTH;
            return node.footprint().length() + perMessage * count;
        });
    }

    /** Measures the index memory that is preallocated per byte of an empty message log. */
    public static MemoryGrowth ofLogCapacity()
    {
        return MemoryGrowth.measureDoublings(FIRST_LOG_LENGTH, LAST_LOG_LENGTH, (length) ->
            new MeasuredNode(settings(length, FIRST_COUNT)).footprint().length());
    }

    private static long evictAll(final MeasuredNode node, final long origin, final long last)
    {
        for (int i = 1; i <= EVICTING_COUNT; i++)
        {
            node.push(origin, last + i, 1, EVICTING_LENGTH);
        }
        node.run(IDLE_MS);
        return last + EVICTING_COUNT;
    }

    private static Settings settings(final int logLength, final int maxOrigins)
    {
        return new Settings()
            .set(EngineOption.LOG_LENGTH, logLength)
            .set(EngineOption.MAX_ORIGINS, maxOrigins);
    }
}
