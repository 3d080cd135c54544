package io.hearsay.internal.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.cache.InvalidatedCache;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The loads and changes of one transaction in the caches of a node. This class is thread-safe, because the steps of a
 * reactive transaction can run concurrently.
 */
@NullMarked
final class CacheTransaction
{
    /** Bounds the memory that a long transaction retains for each cache. */
    private static final int MAX_ENTRIES = 10_000;

    /** A stamp from before the transaction began. */
    final long stamp;

    private final @Nullable AtomicInteger writerCount;
    private final Map<InvalidatedCache<Object, Object>, Changes> changes = new HashMap<>();
    private boolean isWriter;
    private boolean isCompleted;

    /**
     * A value that a transaction has loaded or written.
     *
     * @param value the value, or null if the key was evicted.
     * @param stamp a stamp from before the value was obtained.
     */
    record Entry(@Nullable Object value, long stamp, boolean isWritten)
    {
        static final Entry EVICTED = new Entry(null, InvalidatedCache.NO_STAMP, true);
    }

    /** The loads and changes of a transaction in one cache. */
    private static final class Changes
    {
        private final Map<Object, Entry> entries = new HashMap<>();
        private final Set<Object> sharedLoads = new HashSet<>();
        private boolean isCleared;
    }

    private CacheTransaction(final long stamp, final @Nullable AtomicInteger writerCount)
    {
        this.stamp = stamp;
        this.writerCount = writerCount;
    }

    /** Creates a transaction that occupies its thread, and is included in a count while it has changed a cache. */
    static CacheTransaction threadBound(final long stamp, final AtomicInteger writerCount)
    {
        return new CacheTransaction(stamp, writerCount);
    }

    static CacheTransaction reactive(final long stamp)
    {
        return new CacheTransaction(stamp, null);
    }

    private boolean isReactive()
    {
        return writerCount == null;
    }

    synchronized boolean isWriter()
    {
        return isWriter;
    }

    /** Returns the value that this transaction sees, given the shared value or null. */
    synchronized @Nullable Object get(
        final InvalidatedCache<Object, Object> cache, final Object key, final @Nullable Object shared)
    {
        final Changes own = changes.get(cache);
        if (own == null)
        {
            return shared;
        }

        final Entry entry = own.entries.get(key);
        final boolean isChanged = own.isCleared || entry != null && entry.isWritten;
        if (!isChanged && shared != null)
        {
            return shared;
        }
        // Spring does not notify a reactive transaction of a rollback to a savepoint, which may have undone the entry.
        return entry != null && !isReactive() && cache.isCurrent(key, entry.stamp) ? entry.value : null;
    }

    synchronized void put(final InvalidatedCache<Object, Object> cache, final Object key, final Entry entry)
    {
        if (isCompleted)
        {
            // Spring keeps collecting a Flux for the cache after its subscriber has cancelled it.
            if (entry.isWritten)
            {
                cache.invalidate(key);
            }
            return;
        }

        final Changes own = changes.computeIfAbsent(cache, ignore -> new Changes());
        if (own.entries.size() < MAX_ENTRIES)
        {
            own.entries.merge(key, entry, (old, added) ->
                new Entry(added.value, added.stamp, old.isWritten || added.isWritten));
        }
        else if (entry.isWritten)
        {
            clear(cache);
        }
        if (entry.isWritten)
        {
            onWrite();
        }
    }

    /**
     * Returns true if this transaction may share the load of a key with other threads, as <code>sync = true</code>
     * requests. The key must be unchanged since the transaction began. A rollback discards the value.
     */
    synchronized boolean tryShareLoad(final InvalidatedCache<Object, Object> cache, final Object key)
    {
        final Changes own = changes.computeIfAbsent(cache, ignore -> new Changes());
        if (own.isCleared || own.entries.containsKey(key) || own.sharedLoads.size() >= MAX_ENTRIES ||
            !cache.isCurrent(key, stamp))
        {
            return false;
        }
        own.sharedLoads.add(key);
        return true;
    }

    synchronized void clear(final InvalidatedCache<Object, Object> cache)
    {
        final Changes own = changes.computeIfAbsent(cache, ignore -> new Changes());
        own.entries.clear();
        own.isCleared = true;
        onWrite();
    }

    /** Discards all values so far, because some of the transaction's writes have been undone. */
    synchronized void discardValues()
    {
        changes.forEach((cache, own) ->
        {
            own.sharedLoads.forEach(cache::discard);
            own.entries.values().removeIf(entry -> !entry.isWritten);
            own.entries.replaceAll((key, entry) -> Entry.EVICTED);
        });
    }

    /** Ends the transaction, and otherwise works like {@link #apply}. */
    synchronized boolean complete(final boolean isCommitted)
    {
        isCompleted = true;
        if (isWriter && writerCount != null)
        {
            writerCount.decrementAndGet();
        }
        if (!isCommitted)
        {
            discardValues();
        }
        return apply();
    }

    /**
     * Shares the values so far. Other members may have loaded an old value since an eviction, so every change is sent
     * now. Returns true if there was a change.
     */
    synchronized boolean apply()
    {
        boolean hasChanged = false;
        for (final Map.Entry<InvalidatedCache<Object, Object>, Changes> each : changes.entrySet())
        {
            hasChanged |= apply(each.getKey(), each.getValue());
        }
        changes.clear();
        return hasChanged;
    }

    private boolean apply(final InvalidatedCache<Object, Object> cache, final Changes own)
    {
        // All entries are checked before the first write, which would look like a race to the others.
        final List<Runnable> writes = new ArrayList<>();
        own.entries.forEach((key, entry) ->
        {
            if (entry.isWritten)
            {
                final Object value = cache.isCurrent(key, entry.stamp) ? entry.value : null;
                writes.add(() -> write(cache, key, value));
            }
            else if (entry.value != null)
            {
                cache.putLoaded(key, entry.value, stamp);
            }
        });
        if (own.isCleared)
        {
            cache.invalidateAll();
        }
        writes.forEach(Runnable::run);
        return own.isCleared || !writes.isEmpty();
    }

    /** Reactive transactions share threads, so their values cannot supersede the invalidations of their thread. */
    private void write(final InvalidatedCache<Object, Object> cache, final Object key, final @Nullable Object value)
    {
        if (value == null)
        {
            cache.invalidate(key);
        }
        else if (isReactive())
        {
            cache.putWritten(key, value, stamp);
        }
        else
        {
            cache.write(key, value, stamp);
        }
    }

    private void onWrite()
    {
        if (!isWriter && writerCount != null)
        {
            writerCount.incrementAndGet();
        }
        isWriter = true;
    }
}
