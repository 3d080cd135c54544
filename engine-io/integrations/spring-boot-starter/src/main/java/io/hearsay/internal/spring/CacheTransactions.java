package io.hearsay.internal.spring;

import java.time.Duration;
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
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.TransactionManager;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Keeps the data that only one transaction can see out of the shared caches. A transaction can read its own uncommitted
 * writes, so it keeps its values to itself until it commits. It can also read from a snapshot, so these values carry
 * the stamp from when it began. A transaction whose beginning was not observed shares nothing. Thread-safe.
 */
public final class CacheTransactions implements TransactionExecutionListener
{
    private final Node node;
    private final Duration await;
    private final ReactiveTransactions reactive;
    private final ThreadLocal<Long> beginning = new ThreadLocal<>();
    private final AtomicBoolean warnsIfUnobserved = new AtomicBoolean(true);

    /** The number of transactions that have changed a cache. While it is 0, a hit need not look for a transaction. */
    private final AtomicInteger writerCount = new AtomicInteger();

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

    /** Binds a transaction to its thread, and passes on its outcome. */
    private final class Synchronization implements TransactionSynchronization
    {
        private final CacheTransaction transaction;

        private Synchronization(final CacheTransaction transaction)
        {
            this.transaction = transaction;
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
            TransactionSynchronizationManager.bindResource(CacheTransactions.this, transaction);
        }

        @Override
        public void savepointRollback(final Object savepoint)
        {
            transaction.discardValues();
        }

        @Override
        public void afterCommit()
        {
            if (transaction.apply())
            {
                await();
            }
        }

        @Override
        public void afterCompletion(final int status)
        {
            suspend();
            if (transaction.complete(status == STATUS_COMMITTED))
            {
                await();
            }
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
        reactive = new ReactiveTransactions(node, this::await);
    }

    /** Suppresses the warning about unobserved transactions until {@link #observe} is called. */
    public void expectObservation()
    {
        warnsIfUnobserved.set(false);
    }

    /** Starts observing the transaction managers of an application. */
    public void observe(final ListableBeanFactory beans)
    {
        beans.getBeanProvider(PlatformTransactionManager.class).forEach(manager -> listen(manager, this));
        beans.getBeanProvider(ReactiveTransactionManager.class).forEach(manager -> listen(manager, reactive));
        warnsIfUnobserved.set(true);
    }

    private static void listen(final TransactionManager manager, final TransactionExecutionListener listener)
    {
        if (manager instanceof ConfigurableTransactionManager configurable &&
            !configurable.getTransactionExecutionListeners().contains(listener))
        {
            configurable.addListener(listener);
        }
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

    ReactiveTransactions reactive()
    {
        return reactive;
    }

    boolean hasWriters()
    {
        return writerCount.get() > 0;
    }

    /** Returns the transaction of this thread, or null. */
    CacheTransaction current()
    {
        return current(null);
    }

    private CacheTransaction current(final Long stamp)
    {
        if (!TransactionSynchronizationManager.isActualTransactionActive() ||
            !TransactionSynchronizationManager.isSynchronizationActive())
        {
            return null;
        }
        if (TransactionSynchronizationManager.getResource(this) instanceof CacheTransaction existing)
        {
            return existing;
        }

        if (stamp == null)
        {
            onUnobserved(TransactionSynchronizationManager.getCurrentTransactionName());
        }
        final CacheTransaction transaction =
            CacheTransaction.threadBound(stamp == null ? InvalidatedCache.NO_STAMP : stamp, writerCount);
        final Synchronization synchronization = new Synchronization(transaction);
        TransactionSynchronizationManager.registerSynchronization(synchronization);
        synchronization.resume();
        return transaction;
    }

    /** Warns once that a transaction, whose name may be null, shares no values. */
    void onUnobserved(final String name)
    {
        if (warnsIfUnobserved.getAndSet(false))
        {
            CacheWiring.warn("Values that are loaded in the transaction " + name + " are not cached, because Hearsay " +
                "did not observe its beginning. Define the transaction manager and the HearsayCacheManager as beans, " +
                "and begin transactions through Spring.");
        }
    }

    boolean isAwaiting()
    {
        return !await.isZero();
    }

    /** Waits for the invalidations so far, if that is configured. */
    void await()
    {
        CommitWait.await(node, await);
    }
}
