package io.hearsay.internal.spring;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.cache.CommitWait;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.node.Node;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.Ordered;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the data that only one transaction can see out of the shared caches. A transaction can read its own uncommitted
 * writes, so it keeps its values to itself until it commits. It can also read from a snapshot, so these values carry
 * the stamp from when it began. A transaction whose beginning was not observed shares nothing. Thread-safe.
 */
public final class CacheTransactions implements TransactionExecutionListener
{
    /** Bounds the memory that a long transaction retains for each cache. */
    private static final int MAX_ENTRIES = 10_000;

    private final Node node;
    private final Duration await;
    private final ThreadLocal<Long> beginning = new ThreadLocal<>();
    private final AtomicBoolean warnsIfUnobserved = new AtomicBoolean(true);

    /** The number of transactions that have changed a cache. While it is 0, a hit need not look for a transaction. */
    private final AtomicInteger writerCount = new AtomicInteger();

    /**
     * A value that a transaction has loaded or written.
     *
     * @param value the value, or null if the key was evicted.
     * @param stamp a stamp from before the value was obtained.
     */
    record Entry(Object value, long stamp, boolean isWritten)
    {
        static final Entry EVICTED = new Entry(null, InvalidatedCache.NO_STAMP, true);
    }

    /** Waits after the caches have been updated, and before the application's callbacks announce the commit. */
    private record Flush(CommitWait commitWait) implements TransactionSynchronization
    {
        @Override
        public int getOrder()
        {
            return Ordered.HIGHEST_PRECEDENCE + 1;
        }

        @Override
        public void afterCommit()
        {
            commitWait.flush();
        }
    }

    /** What a transaction has done to one cache. */
    static final class Changes
    {
        private final Map<Object, Entry> entries = new HashMap<>();
        private final Set<Object> sharedLoads = new HashSet<>();
        private boolean isCleared;
    }

    /** The state of a transaction. Only its thread uses it. */
    final class Transaction implements TransactionSynchronization
    {
        final long stamp;
        private final Map<InvalidatedCache<Object, Object>, Changes> changes = new HashMap<>();
        private boolean isWriter;

        private Transaction(final long stamp)
        {
            this.stamp = stamp;
        }

        /** Returns the value that this transaction sees, given the shared value or null. */
        Object get(final InvalidatedCache<Object, Object> cache, final Object key, final Object shared)
        {
            final Changes own = changes.get(cache);
            final Entry entry = own == null ? null : own.entries.get(key);
            if (entry == null)
            {
                return own != null && own.isCleared ? null : shared;
            }
            if (entry.isWritten || own.isCleared || shared == null)
            {
                return cache.isCurrent(key, entry.stamp) ? entry.value : null;
            }
            return shared;
        }

        void put(final InvalidatedCache<Object, Object> cache, final Object key, final Entry entry)
        {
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
        boolean tryShareLoad(final InvalidatedCache<Object, Object> cache, final Object key)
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

        private void discardSharedLoads()
        {
            changes.forEach((cache, own) -> own.sharedLoads.forEach(cache::discard));
        }

        void clear(final InvalidatedCache<Object, Object> cache)
        {
            final Changes own = changes.computeIfAbsent(cache, ignore -> new Changes());
            own.entries.clear();
            own.isCleared = true;
            onWrite();
        }

        private void onWrite()
        {
            writerCount.addAndGet(isWriter ? 0 : 1);
            isWriter = true;
        }

        /** The caches are updated before the application's own callbacks can tell anyone about the commit. */
        @Override
        public int getOrder()
        {
            return Ordered.HIGHEST_PRECEDENCE;
        }

        @Override
        public void suspend()
        {
            TransactionSynchronizationManager.unbindResourceIfPossible(CacheTransactions.this);
        }

        @Override
        public void resume()
        {
            TransactionSynchronizationManager.bindResource(CacheTransactions.this, this);
        }

        @Override
        public void savepointRollback(final Object savepoint)
        {
            discardSharedLoads();
            changes.values().forEach(own ->
            {
                own.entries.values().removeIf(entry -> !entry.isWritten);
                own.entries.replaceAll((key, entry) -> Entry.EVICTED);
            });
        }

        @Override
        public void afterCommit()
        {
            apply(stamp);
        }

        @Override
        public void afterCompletion(final int status)
        {
            suspend();
            writerCount.addAndGet(isWriter ? -1 : 0);
            if (status != STATUS_COMMITTED)
            {
                discardSharedLoads();
            }
            apply(status == STATUS_COMMITTED ? stamp : InvalidatedCache.NO_STAMP);
        }

        /** Other members may have loaded an old value since an eviction, so every change is sent now. */
        private void apply(final long beginStamp)
        {
            boolean hasChanged = false;
            for (final Map.Entry<InvalidatedCache<Object, Object>, Changes> each : changes.entrySet())
            {
                hasChanged |= apply(each.getKey(), each.getValue(), beginStamp);
            }
            changes.clear();
            if (hasChanged)
            {
                await();
            }
        }

        private boolean apply(final InvalidatedCache<Object, Object> cache, final Changes own, final long beginStamp)
        {
            // All entries are checked before the first write, which would look like a race to the others.
            final List<Runnable> writes = new ArrayList<>();
            own.entries.forEach((key, entry) ->
            {
                if (entry.isWritten)
                {
                    final Object value = cache.isCurrent(key, entry.stamp) ? entry.value : null;
                    writes.add(() -> cache.write(key, value, beginStamp));
                }
                else
                {
                    cache.putLoaded(key, entry.value, beginStamp);
                }
            });
            if (own.isCleared)
            {
                cache.invalidateAll();
            }
            writes.forEach(Runnable::run);
            return own.isCleared || !writes.isEmpty();
        }
    }

    /**
     * Creates an instance that does not observe any transaction manager yet.
     *
     * @param await the longest time for which a change waits for the other members.
     */
    public CacheTransactions(final Node node, final Duration await)
    {
        this.node = node;
        this.await = await;
    }

    /** Suppresses the warning about unobserved transactions until {@link #observe} is called. */
    public void expectObservation()
    {
        warnsIfUnobserved.set(false);
    }

    /** Starts observing the transaction managers of an application. */
    public void observe(final ListableBeanFactory beans)
    {
        beans.getBeanProvider(PlatformTransactionManager.class).forEach(manager ->
        {
            if (manager instanceof ConfigurableTransactionManager configurable &&
                !configurable.getTransactionExecutionListeners().contains(this))
            {
                configurable.addListener(this);
            }
        });
        warnsIfUnobserved.set(true);
    }

    @Override
    public void beforeBegin(final TransactionExecution transaction)
    {
        beginning.set(InvalidatedCache.stamp(node.invalidations()));
    }

    @Override
    public void afterBegin(final TransactionExecution transaction, final @Nullable Throwable failure)
    {
        final Long stamp = beginning.get();
        beginning.remove();
        if (failure == null && stamp != null && transaction.isNewTransaction())
        {
            current(stamp);
        }
    }

    @Override
    public void beforeCommit(final TransactionExecution transaction)
    {
        if (!await.isZero() && transaction.isNewTransaction() &&
            TransactionSynchronizationManager.isSynchronizationActive())
        {
            TransactionSynchronizationManager.registerSynchronization(
                new Flush(CommitWait.begin(transaction, transaction::isCompleted)));
        }
    }

    @Override
    public void afterCommit(final TransactionExecution transaction, final @Nullable Throwable failure)
    {
        CommitWait.end(transaction);
    }

    @Override
    public void beforeRollback(final TransactionExecution transaction)
    {
        beforeCommit(transaction);
    }

    @Override
    public void afterRollback(final TransactionExecution transaction, final @Nullable Throwable failure)
    {
        CommitWait.end(transaction);
    }

    boolean hasWriters()
    {
        return writerCount.get() > 0;
    }

    /** Returns the transaction of this thread, or null. */
    Transaction current()
    {
        return current(null);
    }

    private Transaction current(final Long stamp)
    {
        if (!TransactionSynchronizationManager.isActualTransactionActive() ||
            !TransactionSynchronizationManager.isSynchronizationActive())
        {
            return null;
        }
        if (TransactionSynchronizationManager.getResource(this) instanceof Transaction existing)
        {
            return existing;
        }

        if (stamp == null && warnsIfUnobserved.getAndSet(false))
        {
            CacheWiring.warn("Values that are loaded in the transaction " +
                TransactionSynchronizationManager.getCurrentTransactionName() + " are not cached, because Hearsay " +
                "did not observe its beginning. Define the PlatformTransactionManager and the HearsayCacheManager " +
                "as beans, and begin transactions through Spring.");
        }
        final Transaction transaction = new Transaction(stamp == null ? InvalidatedCache.NO_STAMP : stamp);
        TransactionSynchronizationManager.registerSynchronization(transaction);
        transaction.resume();
        return transaction;
    }

    /** Waits for the invalidations so far, if that is configured. */
    void await()
    {
        CommitWait.await(node, await);
    }
}
