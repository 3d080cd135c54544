package io.hearsay.cache;

import java.util.Map;
import java.util.Objects;

import io.hearsay.ClearCause;

/**
 * The counts of one {@link NearCache} since its creation. Hits, misses and evictions are 0 unless its Caffeine builder
 * has <code>recordStats</code>.
 *
 * @param hits          the reads that returned a cached value.
 * @param misses        the reads that found no value.
 * @param bypassedReads the reads that ignored the cache, because the node was not receiving invalidations.
 * @param puts          the values that were stored.
 * @param evictions     the entries that were removed because of the size limit or their expiry.
 * @param size          the approximate number of entries at present.
 * @param clears        the number of clears for every cause.
 */
public record NearCacheStats(
    long hits, long misses, long bypassedReads, long puts, long evictions, long size, Map<ClearCause, Long> clears)
{
    /** Creates a snapshot, whose map must not be null. */
    public NearCacheStats
    {
        Objects.requireNonNull(clears, "clears");
    }
}
