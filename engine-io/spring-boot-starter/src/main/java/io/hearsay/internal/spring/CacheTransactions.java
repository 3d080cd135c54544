package io.hearsay.internal.spring;

import java.util.function.Supplier;
import java.util.stream.Stream;

import io.hearsay.cache.NearCache;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Coordinates caches with the transaction of the current thread. This class is used if spring-tx is absent, in which
 * case there are no transactions. Thread-safe.
 */
public class CacheTransactions
{
    /** Creates the implementation that suits the class path. */
    public static CacheTransactions create(final Supplier<Stream<NearCache<Object, Object>>> caches)
    {
        return ClassUtils.isPresent(
            "org.springframework.transaction.TransactionExecutionListener", CacheTransactions.class.getClassLoader()) ?
            SpringCacheTransactions.of(caches) : new CacheTransactions();
    }

    /** Starts observing the transaction managers of an application. */
    public void observe(final ListableBeanFactory beans)
    {
    }

    /** Returns true if the current thread may see data that other threads cannot. */
    boolean isActive()
    {
        return false;
    }

    /** Caches a loaded value as soon as that is safe. */
    void putLoaded(final NearCache<Object, Object> cache, final Object key, final Object value, final long stamp)
    {
        cache.putLoaded(key, value, stamp);
    }

    /** Runs an action when the current thread's transaction completes. Does nothing if there is no transaction. */
    void afterCompletion(final Runnable action)
    {
    }
}
