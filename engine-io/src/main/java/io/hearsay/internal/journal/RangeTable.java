package io.hearsay.internal.journal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.core.spi.MessageJournal.RangeHandler;
import io.hearsay.internal.core.spi.MessageJournal.StartHandler;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * A bounded map from each origin (publishing node) to the ranges of sequence numbers received from that origin, and
 * to the start position of its stream, if any. When there are too many origins or ranges, the least recently updated
 * origin is evicted. An origin uses about 100 bytes, and each additional range up to 32 bytes. Not thread-safe, except
 * for {@link #evictedCount()} and {@link #closedHoleCount()}.
 */
final class RangeTable
{
    /**
     * The default limit on the total number of sequence number ranges in this table. The limit is raised if necessary
     * to allow two ranges for each publisher that the table can track.
     */
    private static final int MAX_TOTAL = 128 * 1024;

    private static final int MAX_LOST_HOLES = 64;

    /** The number of most recently updated origins that count as recent. An engine tracks as many by default. */
    private static final int RECENT_ORIGINS = 4_096;

    private final int maxOrigins;
    private final int maxRanges;
    private final int maxTotal;
    private final Long2ObjectHashMap<OriginRanges> byOrigin = new Long2ObjectHashMap<>();
    /**
     * Sentinel of the circular LRU list. Because the list wraps around, <code>sentinel.newer()</code> is the least
     * recently updated entry and <code>sentinel.older()</code> is the most recently updated entry.
     */
    private final OriginRanges sentinel = new OriginRanges(0);
    private int total;
    private boolean hasEvictedRecentOrigin;
    private volatile long evictedCount;
    private volatile long closedHoleCount;

    RangeTable(final int maxOrigins, final int maxRanges)
    {
        this.maxOrigins = maxOrigins;
        this.maxRanges = maxRanges;
        maxTotal = Math.max(MAX_TOTAL, 2 * maxOrigins);
    }

    void add(final long origin, final long first, final long last)
    {
        final OriginRanges ranges = touch(origin);
        final int before = ranges.count();
        if (ranges.add(first, last, maxRanges))
        {
            closedHoleCount = closedHoleCount + 1;
        }
        total += ranges.count() - before;
        evict();
    }

    /**
     * Records that the engine has given up on every hole up to a sequence number. Only the newest of these holes are
     * kept, so that the losses of a long-lived stream do not displace other origins.
     */
    void onLost(final long origin, final long sequence)
    {
        final OriginRanges ranges = touch(origin);
        final int before = ranges.count();
        ranges.onLost(sequence, MAX_LOST_HOLES);
        total -= before - ranges.count();
        closedHoleCount = closedHoleCount + before - ranges.count();
        evict();
    }

    /** Sets or replaces the start position of an origin's stream. */
    void start(final long origin, final long sequence)
    {
        touch(origin).start(sequence);
        evict();
    }

    /** Returns an origin's entry, which is created if necessary, and marks it as the most recently updated entry. */
    private OriginRanges touch(final long origin)
    {
        OriginRanges ranges = sentinel.older();
        if (ranges == sentinel || ranges.origin != origin)
        {
            ranges = byOrigin.get(SecretHash.mix(origin));
            if (ranges == null)
            {
                ranges = new OriginRanges(origin);
                // Add the entry to the LRU list before the map. The map can throw an OutOfMemoryError after inserting
                // the entry, and an entry that is missing from the list could not be evicted.
                ranges.link(sentinel);
                byOrigin.put(SecretHash.mix(origin), ranges);
            }
            else
            {
                ranges.unlink();
                ranges.link(sentinel);
            }
        }

        return ranges;
    }

    private void evict()
    {
        while (byOrigin.size() > maxOrigins || total > maxTotal && sentinel.newer() != sentinel.older())
        {
            final OriginRanges oldest = sentinel.newer();
            total -= oldest.count();
            byOrigin.remove(SecretHash.mix(oldest.origin));
            oldest.unlink();
            hasEvictedRecentOrigin |= byOrigin.size() <= RECENT_ORIGINS;
            evictedCount = evictedCount + 1;
        }
    }

    RangeTable emptyCopy()
    {
        return new RangeTable(maxOrigins, maxRanges);
    }

    /**
     * Passes every publisher's sequence number ranges to the handler, starting with the publisher whose ranges were
     * least recently updated.
     */
    void forEach(final RangeHandler handler)
    {
        byAge().forEach(ranges -> ranges.forEach(handler));
    }

    /** Passes every start position to the handler, in the same order of publishers as {@link #forEach}. */
    void forEachStart(final StartHandler handler)
    {
        for (final OriginRanges ranges : byAge())
        {
            if (ranges.hasStart())
            {
                handler.onStart(ranges.origin, ranges.start());
            }
        }
    }

    /** Returns the number of start positions and loss positions. */
    int positionCount()
    {
        return byAge().stream().mapToInt(ranges -> (ranges.hasStart() ? 1 : 0) + (ranges.lostUpTo() > 0 ? 1 : 0)).sum();
    }

    /** Returns the sequence number ranges of all publishers, sorted by publisher ID. */
    OriginRanges[] sorted()
    {
        final OriginRanges[] sorted = byOrigin.values().toArray(new OriginRanges[0]);
        Arrays.sort(sorted, Comparator.comparingLong(ranges -> ranges.origin));
        return sorted;
    }

    OriginRanges get(final long origin)
    {
        return byOrigin.get(SecretHash.mix(origin));
    }

    /**
     * Returns the sequence number ranges of every publisher. The publisher whose ranges were updated least recently
     * comes first.
     */
    List<OriginRanges> byAge()
    {
        final List<OriginRanges> all = new ArrayList<>(size());
        for (OriginRanges ranges = sentinel.newer(); ranges != sentinel; ranges = ranges.newer())
        {
            all.add(ranges);
        }

        return all;
    }

    int size()
    {
        return byOrigin.size();
    }

    /** Returns the number of sequence number ranges in this table, summed over all publishers. */
    int total()
    {
        return total;
    }

    /** Returns true if no origin has been evicted and no ranges have been merged across a hole. */
    boolean isExact()
    {
        return evictedCount == 0 && closedHoleCount == 0;
    }

    /**
     * Returns true if this table has evicted an origin that may still be publishing, as opposed to the long-departed
     * origins that every long-lived journal evicts.
     */
    boolean hasEvictedRecentOrigin()
    {
        return hasEvictedRecentOrigin;
    }

    /** Records that a table from which this one is restored had evicted a recent origin. */
    void onRecentOriginEvicted()
    {
        hasEvictedRecentOrigin = true;
    }

    long evictedCount()
    {
        return evictedCount;
    }

    long closedHoleCount()
    {
        return closedHoleCount;
    }
}
