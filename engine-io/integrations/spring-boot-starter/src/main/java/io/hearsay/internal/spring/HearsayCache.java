package io.hearsay.internal.spring;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import com.github.benmanes.caffeine.cache.CacheLoader;
import io.hearsay.Hearsay;
import io.hearsay.cache.KeyFunction;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.node.Node;
import io.hearsay.internal.node.cache.Invalidations;
import io.hearsay.internal.spring.CacheTransaction.Entry;
import org.springframework.cache.caffeine.CaffeineCache;

import static java.util.Objects.requireNonNullElseGet;

/**
 * Adapts an {@link InvalidatedCache} to Spring. Spring calls <code>put</code> both for <code>@Cacheable</code> and for
 * <code>@CachePut</code>, and only after the annotated method has run. The {@link HearsayCacheInterceptor} therefore
 * gives each invocation its own adapter, which knows the kind of the operation and has a stamp from before the method.
 * Any other put counts as a write, so it invalidates the key on the other members.
 */
public final class HearsayCache extends CaffeineCache
{
    private final InvalidatedCache<Object, Object> cache;
    private final Invalidations invalidations;
    private final CacheLoader<Object, Object> loader;
    private final CacheTransactions transactions;
    private final Use use;

    /** The scope of an invocation of a reactive method, or null. */
    private final InvocationScope scope;

    private final CacheMisses misses;

    /** The stamp from before the annotated method. */
    private long stamp = InvalidatedCache.NO_STAMP;

    enum Use
    {
        DIRECT, CACHEABLE, CACHE_PUT, ASYNC_CACHE_PUT
    }

    /**
     * Creates a cache.
     *
     * @param loader loads the values that are missing, or is null.
     */
    public HearsayCache(
        final Hearsay node,
        final String name,
        final com.github.benmanes.caffeine.cache.Cache<Object, Object> entries,
        final CacheLoader<Object, Object> loader,
        final boolean allowsNulls,
        final List<KeyFunction<?>> keyFunctions,
        final CacheTransactions transactions)
    {
        super(name, entries, allowsNulls);
        this.loader = loader;
        this.transactions = transactions;
        cache = new InvalidatedCache<>(node, name, entries, SpringKeys::contentsOf, keyFunctions);
        invalidations = Node.of(node).invalidations();
        use = Use.DIRECT;
        scope = null;
        misses = new CacheMisses(Node.of(node).host());
    }

    /** Creates the adapter of one invocation. */
    HearsayCache(final HearsayCache shared, final Use use, final InvocationScope scope)
    {
        super(shared.getName(), shared.getNativeCache(), shared.isAllowNullValues());
        this.use = use;
        this.scope = scope;
        cache = shared.cache;
        invalidations = shared.invalidations;
        loader = shared.loader;
        transactions = shared.transactions;
        misses = shared.misses;
        if (use != Use.CACHEABLE)
        {
            stamp = cache.stamp();
        }
        if (scope != null)
        {
            scope.add(transactions);
        }
    }

    public InvalidatedCache<Object, Object> nearCache()
    {
        return cache;
    }

    @Override
    protected Object lookup(final Object key)
    {
        if (loader != null)
        {
            return load(key, this::callLoader);
        }

        final Object value = find(key);
        if (value == null && use == Use.DIRECT)
        {
            misses.add(key, cache.stamp());
        }
        else if (value == null)
        {
            stamp = cache.stamp();
        }
        return value;
    }

    private Object find(final Object key)
    {
        final Object shared = cache.getIfPresent(key);
        if (shared != null && scope != null)
        {
            scope.onHit();
        }
        else if (shared != null && !transactions.hasWriters())
        {
            return shared;
        }

        final CacheTransaction transaction = transaction();
        return transaction == null ? shared : transaction.get(cache, key, shared);
    }

    private CacheTransaction transaction()
    {
        final CacheTransaction reactive = scope == null ? null : scope.transaction(transactions);
        return reactive == null ? transactions.current() : reactive;
    }

    /** Finishes a change that has no known transaction, but may still turn out to belong to a reactive one. */
    private void afterChange(final Consumer<CacheTransaction> repetition)
    {
        if (scope == null)
        {
            transactions.reactive().onUnattributed(repetition);
        }
        else
        {
            scope.onChange(transactions, repetition);
        }
        transactions.await();
    }

    private void afterChangeOf(final Object key)
    {
        afterChange(transaction -> transaction.put(cache, key, Entry.EVICTED));
    }

    private Object callLoader(final Object key)
    {
        try
        {
            return loader.load(key);
        }
        catch (final RuntimeException ex)
        {
            throw ex;
        }
        catch (final Exception ex)
        {
            throw new CompletionException(ex);
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> T get(final Object key, final Callable<T> valueLoader)
    {
        return (T)fromStoreValue(load(key, ignore ->
        {
            try
            {
                return toStoreValue(valueLoader.call());
            }
            catch (final Exception ex)
            {
                throw new ValueRetrievalException(key, valueLoader, ex);
            }
        }));
    }

    private Object load(final Object key, final Function<Object, Object> source)
    {
        final Object cached = find(key);
        if (cached != null)
        {
            return cached;
        }

        final CacheTransaction transaction = transaction();
        if (transaction == null || transaction.tryShareLoad(cache, key))
        {
            return cache.load(key, source, transaction == null ? cache::stamp : () -> transaction.stamp);
        }

        final long loadStamp = cache.stamp();
        final Object value = source.apply(key);
        if (value != null)
        {
            transaction.put(cache, key, new Entry(value, loadStamp, false));
        }
        return value;
    }

    @Override
    public CompletableFuture<?> retrieve(final Object key)
    {
        final ValueWrapper value = get(key);
        return value == null ? null : CompletableFuture.completedFuture(value);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> CompletableFuture<T> retrieve(final Object key, final Supplier<CompletableFuture<T>> valueLoader)
    {
        final Object cached = find(key);
        if (cached != null)
        {
            return CompletableFuture.completedFuture((T)fromStoreValue(cached));
        }

        final CacheTransaction transaction = transaction();
        if (transaction != null && !transaction.tryShareLoad(cache, key))
        {
            return valueLoader.get();
        }

        final long loadStamp = transaction == null ? cache.stamp() : transaction.stamp;
        return cache.loadAsync(key, () -> valueLoader.get().thenApply(this::toStoreValue), loadStamp)
            .thenApply(value -> (T)fromStoreValue(value));
    }

    @Override
    public void put(final Object key, final Object value)
    {
        final Object stored = toStoreValue(value);
        final Long missStamp = use == Use.DIRECT ? pollMiss(key) : null;
        final long valueStamp = use == Use.DIRECT ? requireNonNullElseGet(missStamp, this::stampWithoutMiss) : stamp;
        if (missStamp != null)
        {
            invalidations.warn(Warning.Code.CACHE_CONFLICT, getName(), () -> "A put into the cache " + getName() +
                " has followed a miss. Every put invalidates its key, so members that load values in this way keep " +
                "evicting each other's values. Load values with get(key, loader) or @Cacheable instead.");
        }

        final CacheTransaction transaction = transaction();
        if (transaction != null)
        {
            final boolean isWritten = use != Use.CACHEABLE;
            transaction.put(cache, key, new Entry(stored, isWritten ? cache.stamp() : valueStamp, isWritten));
        }
        else if (use == Use.CACHEABLE)
        {
            cache.putLoaded(key, stored, valueStamp);
        }
        else if (use == Use.ASYNC_CACHE_PUT)
        {
            cache.putWritten(key, stored, valueStamp);
            afterChangeOf(key);
        }
        else
        {
            cache.write(key, stored, valueStamp);
            afterChangeOf(key);
        }
    }

    /** Takes effect immediately even within a transaction, so that it is atomic. */
    @Override
    public ValueWrapper putIfAbsent(final Object key, final Object value)
    {
        final long valueStamp = requireNonNullElseGet(pollMiss(key), this::stampWithoutMiss);
        final CacheTransaction transaction = transaction();
        if (transaction == null || transaction.tryShareLoad(cache, key))
        {
            return toValueWrapper(
                cache.putIfAbsent(key, toStoreValue(value), transaction == null ? valueStamp : transaction.stamp));
        }

        final Object previous = transaction.get(cache, key, cache.peek(key));
        if (previous == null)
        {
            transaction.put(cache, key, new Entry(toStoreValue(value), cache.stamp(), true));
        }
        return toValueWrapper(previous);
    }

    @Override
    public void evict(final Object key)
    {
        evictIfPresent(key);
    }

    @Override
    public boolean evictIfPresent(final Object key)
    {
        final CacheTransaction transaction = transaction();
        final Object shared = cache.peek(key);
        final boolean wasPresent = (transaction == null ? shared : transaction.get(cache, key, shared)) != null;
        cache.invalidate(key);
        if (transaction == null)
        {
            afterChangeOf(key);
        }
        else
        {
            transaction.put(cache, key, Entry.EVICTED);
        }
        return wasPresent;
    }

    @Override
    public void clear()
    {
        invalidate();
    }

    @Override
    public boolean invalidate()
    {
        final boolean hadEntries = !cache.entries().asMap().isEmpty();
        cache.invalidateAll();
        final CacheTransaction transaction = transaction();
        if (transaction == null)
        {
            afterChange(reactive -> reactive.clear(cache));
        }
        else
        {
            transaction.clear(cache);
        }
        return hadEntries;
    }

    private long stampWithoutMiss()
    {
        return invalidations.isClustered() ? Math.min(cache.latestStamp(), misses.maxStamp()) : cache.latestStamp();
    }

    /**
     * Returns the stamp of this thread's miss, or of a thread that may have started this one's load, or null. A node
     * that has never had another member disregards misses, so that it keeps every put as Caffeine does.
     */
    private Long pollMiss(final Object key)
    {
        final Long missStamp = misses.poll(key);
        return invalidations.isClustered() ? missStamp : null;
    }
}
