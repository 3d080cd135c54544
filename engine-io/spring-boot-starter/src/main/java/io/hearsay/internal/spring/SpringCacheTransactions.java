package io.hearsay.internal.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.hearsay.cache.NearCache;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the data that only one transaction can see out of the caches. A transaction can read its own uncommitted
 * writes, so its loaded values are cached only when it commits. It can also read from a snapshot, so these values carry
 * the stamps from when it began. A transaction whose beginning was not observed caches nothing.
 */
final class SpringCacheTransactions extends CacheTransactions implements TransactionExecutionListener
{
    /** Bounds the memory that a long transaction retains. Further values are not cached. */
    private static final int MAX_DEFERRED_LOADS = 10_000;

    private final Supplier<Stream<NearCache<Object, Object>>> caches;
    private final ThreadLocal<DeferredLoads> beginning = new ThreadLocal<>();

    private final class DeferredLoads implements TransactionSynchronization
    {
        private final Map<NearCache<Object, Object>, Long> stamps =
            caches.get().collect(Collectors.toMap(cache -> cache, NearCache::stamp));
        private final List<Runnable> loads = new ArrayList<>();

        void add(final NearCache<Object, Object> cache, final Object key, final Object value, final long loadStamp)
        {
            final Long stamp = stamps.get(cache);
            if (stamp != null && loads.size() < MAX_DEFERRED_LOADS)
            {
                loads.add(() -> cache.putLoaded(key, value, Math.min(stamp, loadStamp)));
            }
        }

        boolean belongsTo(final SpringCacheTransactions owner)
        {
            return owner == SpringCacheTransactions.this;
        }

        @Override
        public void savepointRollback(final Object savepoint)
        {
            loads.clear();
        }

        @Override
        public void afterCompletion(final int status)
        {
            if (status == STATUS_COMMITTED)
            {
                loads.forEach(Runnable::run);
            }
        }
    }

    private SpringCacheTransactions(final Supplier<Stream<NearCache<Object, Object>>> caches)
    {
        this.caches = caches;
    }

    /** Returns the supertype, so that verifying the caller does not load this class. */
    static CacheTransactions of(final Supplier<Stream<NearCache<Object, Object>>> caches)
    {
        return new SpringCacheTransactions(caches);
    }

    @Override
    public void observe(final ListableBeanFactory beans)
    {
        beans.getBeanProvider(PlatformTransactionManager.class).forEach(manager ->
        {
            if (manager instanceof ConfigurableTransactionManager configurable)
            {
                configurable.addListener(this);
            }
        });
    }

    @Override
    public void beforeBegin(final TransactionExecution transaction)
    {
        beginning.set(new DeferredLoads());
    }

    @Override
    public void afterBegin(final TransactionExecution transaction, final @Nullable Throwable failure)
    {
        final DeferredLoads loads = beginning.get();
        beginning.remove();
        if (failure == null && loads != null && transaction.isNewTransaction() && isActive())
        {
            TransactionSynchronizationManager.registerSynchronization(loads);
        }
    }

    @Override
    boolean isActive()
    {
        return TransactionSynchronizationManager.isSynchronizationActive() &&
            TransactionSynchronizationManager.isActualTransactionActive();
    }

    @Override
    void putLoaded(final NearCache<Object, Object> cache, final Object key, final Object value, final long stamp)
    {
        if (!isActive())
        {
            cache.putLoaded(key, value, stamp);
            return;
        }

        for (final TransactionSynchronization callback : TransactionSynchronizationManager.getSynchronizations())
        {
            if (callback instanceof DeferredLoads loads && loads.belongsTo(this))
            {
                loads.add(cache, key, value, stamp);
                return;
            }
        }
    }

    @Override
    void afterCompletion(final Runnable action)
    {
        if (TransactionSynchronizationManager.isSynchronizationActive())
        {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization()
            {
                @Override
                public void afterCompletion(final int status)
                {
                    action.run();
                }
            });
        }
    }
}
