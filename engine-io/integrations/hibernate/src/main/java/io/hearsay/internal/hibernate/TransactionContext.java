package io.hearsay.internal.hibernate;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;

import org.hibernate.StatelessSession;
import org.hibernate.cache.spi.CacheTransactionSynchronization;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.resource.transaction.spi.TransactionObserver;

/**
 * Follows the transactions of one session. A transaction can read from a snapshot, so its loads carry the stamp from
 * its beginning. Others can load the old state of a row until the commit, so each change is invalidated again
 * afterward.
 */
final class TransactionContext implements CacheTransactionSynchronization, TransactionObserver
{
    private final SharedSessionContractImplementor session;
    private final LongSupplier timestamps;
    private final LongSupplier stamps;
    private final OpenTransactions transactions;
    private final Map<RegionStorage, Set<Object>> changes = new HashMap<>();
    private long timestamp;
    private long stamp;
    /** The thread that has begun the transaction, or null between transactions. */
    private volatile Thread thread;
    /** Any region that the transaction has invalidated, or null. A wait covers all regions. */
    private volatile RegionStorage awaited;
    private boolean isObserving;

    TransactionContext(
        final SharedSessionContractImplementor session,
        final LongSupplier timestamps,
        final LongSupplier stamps,
        final OpenTransactions transactions)
    {
        this.session = session;
        this.timestamps = timestamps;
        this.stamps = stamps;
        timestamp = timestamps.getAsLong();
        stamp = stamps.getAsLong();
        this.transactions = transactions;
    }

    long stamp()
    {
        return stamp;
    }

    boolean isActive()
    {
        return thread != null;
    }

    boolean isOpenOnThisThread()
    {
        return thread == Thread.currentThread() && session.isOpenOrWaitingForAutoClose();
    }

    void awaitAtCompletion(final RegionStorage region)
    {
        awaited = region;
    }

    boolean hasChanged(final RegionStorage region, final Object key)
    {
        final Set<Object> keys = changes.getOrDefault(region, Set.of());
        return keys.contains(RegionStorage.ALL_KEYS) || keys.contains(key);
    }

    /** Returns true if this is the transaction's first change of a key. */
    boolean onChange(final RegionStorage region, final Object key)
    {
        return !hasChanged(region, key) && changes.computeIfAbsent(region, ignore -> new HashSet<>()).add(key);
    }

    @Override
    public long getCachingTimestamp()
    {
        return timestamp;
    }

    @Override
    public void transactionJoined()
    {
        // A stateless session does not report the end of its transactions to this object.
        if (!isObserving && session instanceof StatelessSession && session.getTransactionCoordinator() != null)
        {
            isObserving = true;
            session.getTransactionCoordinator().addObserver(this);
        }
        if (!isActive())
        {
            transactions.removeEnded();
            transactions.add(this);
            thread = Thread.currentThread();
            timestamp = timestamps.getAsLong();
            stamp = stamps.getAsLong();
        }
    }

    @Override
    public void afterBegin()
    {
    }

    @Override
    public void beforeCompletion()
    {
    }

    @Override
    public void afterCompletion(final boolean isSuccessful, final boolean isDelayed)
    {
        transactionCompleted(isSuccessful);
    }

    @Override
    public void transactionCompleting()
    {
    }

    @Override
    public void transactionCompleted(final boolean isSuccessful)
    {
        changes.forEach((region, keys) -> keys.forEach(region::invalidate));
        changes.clear();
        thread = null;
        transactions.removeEnded();
        if (awaited != null)
        {
            awaited.await();
            awaited = null;
        }
        stamp = stamps.getAsLong();
    }
}
