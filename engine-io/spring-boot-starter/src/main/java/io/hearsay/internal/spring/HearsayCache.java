package io.hearsay.internal.spring;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

import io.hearsay.cache.NearCache;
import org.springframework.cache.Cache;
import org.springframework.cache.interceptor.SimpleKey;
import org.springframework.cache.support.AbstractValueAdaptingCache;
import org.springframework.util.ReflectionUtils;

/**
 * Adapts a {@link NearCache} to Spring. Spring calls <code>put</code> both for <code>@Cacheable</code> and for
 * <code>@CachePut</code>, and only after the annotated method has run. Each invocation therefore gets its own adapter,
 * which knows the kind of the operation and has a stamp from before the method.
 * <p>
 * Within a transaction, other members could load the old value again between an invalidation and the commit. The
 * invalidation is therefore repeated when the transaction completes.
 */
public final class HearsayCache extends AbstractValueAdaptingCache
{
    private final String name;
    private final NearCache<Object, Object> cache;
    private final CacheTransactions transactions;
    private final Invocation invocation;

    /** The latest miss of each thread that uses this cache without the cache manager's resolver. */
    private final ThreadLocal<Miss> misses;

    /** The stamp of the earliest miss, which is safe to assume for a put that cannot be matched with its miss. */
    private final AtomicLong firstMissStamp = new AtomicLong(Long.MAX_VALUE);

    private record Invocation(boolean isLoad, long stamp)
    {
    }

    private record Miss(Object key, long stamp)
    {
    }

    /** The arguments of a method. Unlike {@link SimpleKey}, a record exposes them to {@link NearCache}. */
    private record Arguments(Object[] values)
    {
        private static final Field FIELD = ReflectionUtils.findField(SimpleKey.class, "params");

        static
        {
            ReflectionUtils.makeAccessible(FIELD);
        }

        @Override
        public boolean equals(final Object other)
        {
            return other instanceof Arguments arguments && Arrays.deepEquals(values, arguments.values);
        }

        @Override
        public int hashCode()
        {
            return Arrays.deepHashCode(values);
        }
    }

    public HearsayCache(final String name, final NearCache<Object, Object> cache, final CacheTransactions transactions)
    {
        this(name, cache, transactions, null);
    }

    private HearsayCache(
        final String name,
        final NearCache<Object, Object> cache,
        final CacheTransactions transactions,
        final Invocation invocation)
    {
        super(true);
        this.name = name;
        this.cache = cache;
        this.transactions = transactions;
        this.invocation = invocation;
        misses = invocation == null ? new ThreadLocal<>() : null;
    }

    public Cache forInvocation(final boolean isLoad)
    {
        return new HearsayCache(name, cache, transactions, new Invocation(isLoad, cache.stamp()));
    }

    @Override
    public String getName()
    {
        return name;
    }

    @Override
    public NearCache<Object, Object> getNativeCache()
    {
        return cache;
    }

    @Override
    protected Object lookup(final Object key)
    {
        final Object value = cache.getIfPresent(unwrap(key));
        if (value == null && misses != null)
        {
            final long stamp = cache.stamp();
            misses.set(new Miss(key, stamp));
            firstMissStamp.accumulateAndGet(stamp, Math::min);
        }
        return value;
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> T get(final Object key, final Callable<T> loader)
    {
        final Function<Object, Object> load = ignore ->
        {
            try
            {
                return toStoreValue(loader.call());
            }
            catch (final Exception ex)
            {
                throw new ValueRetrievalException(key, loader, ex);
            }
        };
        if (!transactions.isActive())
        {
            return (T)fromStoreValue(cache.get(unwrap(key), load));
        }

        // A transaction must not share its load with other threads.
        final long stamp = cache.stamp();
        Object value = cache.getIfPresent(unwrap(key));
        if (value == null)
        {
            value = load.apply(key);
            transactions.putLoaded(cache, unwrap(key), value, stamp);
        }
        return (T)fromStoreValue(value);
    }

    @Override
    public CompletableFuture<?> retrieve(final Object key)
    {
        final ValueWrapper value = get(key);
        return value == null ? null : CompletableFuture.completedFuture(value);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> CompletableFuture<T> retrieve(final Object key, final Supplier<CompletableFuture<T>> loader)
    {
        final long stamp = cache.stamp();
        final Object cached = cache.getIfPresent(unwrap(key));
        if (cached != null)
        {
            return CompletableFuture.completedFuture((T)fromStoreValue(cached));
        }
        return loader.get().thenApply(value ->
        {
            transactions.putLoaded(cache, unwrap(key), toStoreValue(value), stamp);
            return value;
        });
    }

    @Override
    public void put(final Object key, final Object value)
    {
        if (invocation != null && invocation.isLoad)
        {
            transactions.putLoaded(cache, unwrap(key), toStoreValue(value), invocation.stamp);
            return;
        }

        final long stamp = invocation == null ? stampOfMiss(key) : invocation.stamp;
        if (transactions.isActive())
        {
            evict(key);
        }
        else
        {
            cache.putWritten(unwrap(key), toStoreValue(value), stamp);
        }
    }

    @Override
    public ValueWrapper putIfAbsent(final Object key, final Object value)
    {
        // The inherited method would record a new miss, whose stamp is later than the caller's load.
        final Object existing = cache.getIfPresent(unwrap(key));
        if (existing == null)
        {
            put(key, value);
        }
        return toValueWrapper(existing);
    }

    @Override
    public void evict(final Object key)
    {
        cache.invalidate(unwrap(key));
        transactions.afterCompletion(() -> cache.invalidate(unwrap(key)));
    }

    @Override
    public void clear()
    {
        cache.invalidateAll();
        transactions.afterCompletion(cache::invalidateAll);
    }

    private long stampOfMiss(final Object key)
    {
        final Miss miss = misses.get();
        misses.remove();
        return miss != null && miss.key.equals(key) ? miss.stamp : Math.min(firstMissStamp.get(), cache.stamp());
    }

    private static Object unwrap(final Object key)
    {
        return key instanceof SimpleKey ? new Arguments((Object[])ReflectionUtils.getField(Arguments.FIELD, key)) : key;
    }
}
