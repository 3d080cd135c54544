package io.hearsay.internal.hibernate;

import java.time.Duration;
import java.util.Arrays;

import io.hearsay.Hearsay;
import io.hearsay.internal.cache.CacheSettings;
import io.hearsay.internal.cache.CommitWait;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.node.Node;
import org.hibernate.cache.internal.BasicCacheKeyImplementation;
import org.hibernate.cache.internal.CacheKeyImplementation;
import org.hibernate.cache.internal.NaturalIdCacheKey;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** Stores the entries of one region. Only loads store a value, and every change invalidates. Thread-safe. */
final class RegionStorage implements DomainDataStorageAccess
{
    /** Stands for every key of the region. */
    static final Object ALL_KEYS = new Object();

    private final InvalidatedCache<Object, Object> cache;
    private final Node node;
    private final Duration await;
    private final OpenTransactions transactions;

    RegionStorage(
        final Hearsay node, final String name, final CacheSettings settings, final OpenTransactions transactions)
    {
        cache = new InvalidatedCache<>(
            node, "hibernate." + name, settings.builder(name).build(), RegionStorage::contentsOf,
            settings.keyFunctions());
        await = settings.await();
        this.node = Node.of(node);
        this.transactions = transactions;
    }

    /** The IDs in Hibernate's keys are disassembled, so they consist of basic values and arrays. */
    private static Object contentsOf(final Object key)
    {
        if (key instanceof BasicCacheKeyImplementation basic)
        {
            return Arrays.asList(basic.getEntityOrRoleName(), null, basic.getId());
        }
        if (key instanceof CacheKeyImplementation full)
        {
            return Arrays.asList(full.getEntityOrRoleName(), full.getTenantId(), full.getId());
        }
        return key instanceof NaturalIdCacheKey natural ?
            Arrays.asList(natural.getEntityName(), natural.getTenantId(), natural.getNaturalIdValues()) : key;
    }

    private static TransactionContext contextOf(final SharedSessionContractImplementor session)
    {
        return session != null && session.getCacheTransactionSynchronization() instanceof TransactionContext context ?
            context : null;
    }

    @Override
    public Object getFromCache(final Object key, final SharedSessionContractImplementor session)
    {
        final TransactionContext context = contextOf(session);
        // Another transaction may have cached the committed state of a row that this one has changed.
        return context != null && context.hasChanged(this, key) ? null : cache.getIfPresent(key);
    }

    @Override
    public void putFromLoad(final Object key, final Object value, final SharedSessionContractImplementor session)
    {
        final TransactionContext context = contextOf(session);
        if (context != null)
        {
            cache.putLoaded(key, value, context.stamp());
        }
    }

    @Override
    public void putIntoCache(final Object key, final Object value, final SharedSessionContractImplementor session)
    {
        removeFromCache(key, session);
    }

    @Override
    public void removeFromCache(final Object key, final SharedSessionContractImplementor session)
    {
        final TransactionContext context = contextOf(session);
        if (context == null || !context.isActive() || context.onChange(this, key))
        {
            invalidate(key);
        }

        final TransactionContext transaction = context == null ? transactions.current() : context;
        if (transaction != null && transaction.isActive())
        {
            transaction.awaitAtCompletion(this);
        }
        else
        {
            await();
        }
    }

    @Override
    public void clearCache(final SharedSessionContractImplementor session)
    {
        removeFromCache(ALL_KEYS, session);
    }

    @Override
    public boolean contains(final Object key)
    {
        return cache.peek(key) != null;
    }

    @Override
    public void evictData()
    {
        removeFromCache(ALL_KEYS, null);
    }

    @Override
    public void evictData(final Object key)
    {
        removeFromCache(key, null);
    }

    /** Closes only the local cache, so that stopping an application does not clear the caches of the others. */
    @Override
    public void release()
    {
        cache.close();
    }

    void invalidate(final Object key)
    {
        if (key == ALL_KEYS)
        {
            cache.invalidateAll();
        }
        else
        {
            cache.invalidate(key);
        }
    }

    boolean awaits()
    {
        return !await.isZero();
    }

    void await()
    {
        CommitWait.await(node, await);
    }
}
