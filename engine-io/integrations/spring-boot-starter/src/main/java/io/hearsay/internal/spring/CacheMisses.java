package io.hearsay.internal.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.internal.cache.InvalidatedCache;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The stamp of the first direct miss of each key that no put has followed yet. Thread-safe. */
@NullMarked
final class CacheMisses
{
    static final int MAX_COUNT = 20_000;

    /** The time for which a put may still follow a miss that has been evicted. */
    static final long MAX_LOAD_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long ANY_THREAD = 0;

    private final NanoClock clock;
    @GuardedBy("this")
    private final Map<Key, Miss> misses = new LinkedHashMap<>(16, 0.75f, true);

    /** The lowest stamps of the misses that were evicted in the current period, and in the previous period. */
    @GuardedBy("this")
    private long evictedStamp = Long.MAX_VALUE;
    @GuardedBy("this")
    private long previousEvictedStamp = Long.MAX_VALUE;
    @GuardedBy("this")
    private long periodStartNs;

    private record Key(Object key, long threadId)
    {
    }

    private record Miss(long firstStamp, long latestNs)
    {
        /** A miss during a bypass must not keep a much later load from being stored. */
        Miss then(final Miss later)
        {
            return firstStamp == InvalidatedCache.NO_STAMP ? later : new Miss(firstStamp, later.latestNs);
        }
    }

    CacheMisses(final NanoClock clock)
    {
        this.clock = clock;
        periodStartNs = clock.nanoTime();
    }

    synchronized void add(final Object key, final long stamp)
    {
        final long nowNs = clock.nanoTime();
        for (final long threadId : new long[]{Thread.currentThread().threadId(), ANY_THREAD})
        {
            misses.merge(new Key(key, threadId), new Miss(stamp, nowNs), Miss::then);
            if (misses.size() > MAX_COUNT)
            {
                evict(nowNs);
            }
        }
    }

    /** Removes the miss that a put follows, and returns its stamp or null. */
    synchronized @Nullable Long poll(final Object key)
    {
        final Miss own = misses.remove(new Key(key, Thread.currentThread().threadId()));
        final Miss any = misses.remove(new Key(key, ANY_THREAD));
        final Miss miss = own != null ? own : any;
        return miss == null ? null : miss.firstStamp;
    }

    /** Returns the highest stamp that a put without a known miss may have, since its miss may have been evicted. */
    synchronized long maxStamp()
    {
        advance(clock.nanoTime());
        return Math.min(evictedStamp, previousEvictedStamp);
    }

    @GuardedBy("this")
    private void evict(final long nowNs)
    {
        final Miss oldest = Objects.requireNonNull(misses.remove(misses.keySet().iterator().next()));
        if (nowNs - oldest.latestNs < MAX_LOAD_NS)
        {
            advance(nowNs);
            evictedStamp = Math.min(evictedStamp, oldest.firstStamp);
        }
    }

    @GuardedBy("this")
    private void advance(final long nowNs)
    {
        final long elapsedNs = nowNs - periodStartNs;
        if (elapsedNs >= MAX_LOAD_NS)
        {
            previousEvictedStamp = elapsedNs < 2 * MAX_LOAD_NS ? evictedStamp : Long.MAX_VALUE;
            evictedStamp = Long.MAX_VALUE;
            periodStartNs = nowNs;
        }
    }
}
