package io.hearsay.internal.spring;

import java.util.OptionalLong;

import io.hearsay.internal.cache.InvalidatedCache;
import org.jspecify.annotations.NullMarked;
import org.springframework.core.Ordered;
import org.springframework.transaction.reactive.TransactionSynchronization;
import org.springframework.transaction.reactive.TransactionSynchronizationManager;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** Passes the outcome of a reactive transaction to the caches of one node. Requires Reactor. */
@NullMarked
final class ReactiveSynchronization implements TransactionSynchronization, Ordered
{
    private final CacheTransactions owner;
    private final CacheTransaction transaction;
    private final long savepointRollbackCount;

    private ReactiveSynchronization(final CacheTransactions owner, final CacheTransaction transaction)
    {
        this.owner = owner;
        this.transaction = transaction;
        savepointRollbackCount = owner.reactive().savepointRollbackCount();
    }

    /** Returns the state of an active transaction, and registers with the transaction on first use. */
    static CacheTransaction join(final TransactionSynchronizationManager manager, final CacheTransactions owner)
    {
        for (final TransactionSynchronization synchronization : manager.getSynchronizations())
        {
            if (synchronization instanceof ReactiveSynchronization existing && existing.owner == owner)
            {
                return existing.transaction;
            }
        }

        final OptionalLong stamp = owner.reactive().oldestStamp();
        if (stamp.isEmpty())
        {
            owner.onUnobserved(manager.getCurrentTransactionName());
        }
        final CacheTransaction transaction = CacheTransaction.reactive(stamp.orElse(InvalidatedCache.NO_STAMP));
        manager.registerSynchronization(new ReactiveSynchronization(owner, transaction));
        return transaction;
    }

    /** The caches are updated before the application's own callbacks can announce the commit. */
    @Override
    public int getOrder()
    {
        return Ordered.HIGHEST_PRECEDENCE;
    }

    @Override
    public Mono<Void> afterCommit()
    {
        return afterCompletion(STATUS_COMMITTED);
    }

    @Override
    public Mono<Void> afterCompletion(final int status)
    {
        return Mono.defer(() ->
        {
            final boolean areValuesCommitted =
                status == STATUS_COMMITTED && savepointRollbackCount == owner.reactive().savepointRollbackCount();
            if (transaction.complete(areValuesCommitted) && owner.isAwaiting())
            {
                return Mono.<Void>fromRunnable(owner::await).subscribeOn(Schedulers.boundedElastic());
            }
            return Mono.empty();
        });
    }
}
