package io.hearsay.internal.spring;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.hearsay.internal.cache.InvalidatedCache;
import io.hearsay.internal.node.Node;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/**
 * Tracks the open reactive transactions of an application. Spring does not reveal which Reactor context belongs to a
 * transaction that a listener observes, so each method considers all open transactions. Thread-safe.
 */
@NullMarked
final class ReactiveTransactions implements TransactionExecutionListener
{
    private final Node node;
    private final Runnable await;
    private final AtomicLong savepointRollbackCount = new AtomicLong();

    /** The keys are weak, because a transaction that is cancelled while it begins is never completed. */
    @GuardedBy("this")
    private final Map<TransactionExecution, CacheTransaction> open = new WeakHashMap<>();

    /** Spares an application without reactive transactions the lock. */
    private volatile boolean isUsed;

    ReactiveTransactions(final Node node, final Runnable await)
    {
        this.node = node;
        this.await = await;
    }

    /** Returns a stamp from before every open transaction, if there is one. */
    synchronized OptionalLong oldestStamp()
    {
        return open.entrySet().stream().filter(each -> !each.getKey().isCompleted())
            .mapToLong(each -> each.getValue().stamp).min();
    }

    long savepointRollbackCount()
    {
        return savepointRollbackCount.get();
    }

    /**
     * Records a change whose caller has no Reactor context, such as an eviction in <code>doOnNext</code>. It can belong
     * to any open transaction that writes, so each of them repeats it.
     */
    void onUnattributed(final Consumer<CacheTransaction> change)
    {
        if (isUsed)
        {
            writers().forEach(change);
        }
    }

    private synchronized List<CacheTransaction> writers()
    {
        return open.entrySet().stream().filter(each -> !each.getKey().isReadOnly() && !each.getKey().isCompleted())
            .map(Map.Entry::getValue).toList();
    }

    @Override
    public void beforeBegin(final TransactionExecution execution)
    {
        final CacheTransaction transaction = CacheTransaction.reactive(InvalidatedCache.stamp(node.invalidations()));
        isUsed = true;
        synchronized (this)
        {
            open.put(execution, transaction);
        }
    }

    @Override
    public void afterBegin(final TransactionExecution execution, final @Nullable Throwable failure)
    {
        if (failure != null)
        {
            end(execution);
        }
    }

    @Override
    public void afterCommit(final TransactionExecution execution, final @Nullable Throwable failure)
    {
        end(execution);
    }

    @Override
    public void afterRollback(final TransactionExecution execution, final @Nullable Throwable failure)
    {
        if (execution.isNested())
        {
            savepointRollbackCount.incrementAndGet();
        }
        end(execution);
    }

    private void end(final TransactionExecution execution)
    {
        final CacheTransaction transaction;
        synchronized (this)
        {
            transaction = open.remove(execution);
        }
        if (transaction != null && transaction.complete(false))
        {
            await.run();
        }
    }
}
