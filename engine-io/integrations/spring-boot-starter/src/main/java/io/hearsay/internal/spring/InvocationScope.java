package io.hearsay.internal.spring;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Connects the caches that one invocation of a reactive method uses with its reactive transaction. Spring reads the
 * caches and performs early evictions when the method is called, but the transaction is known only when the result is
 * subscribed to. Thread-safe.
 */
@NullMarked
final class InvocationScope
{
    private final Set<CacheTransactions> owners = new HashSet<>();
    private final Map<CacheTransactions, CacheTransaction> transactions = new HashMap<>();
    private final List<Runnable> earlyChanges = new ArrayList<>();
    private @Nullable Function<CacheTransactions, CacheTransaction> joiner;
    private boolean isSubscribed;
    private boolean hasHit;

    synchronized void add(final CacheTransactions owner)
    {
        owners.add(owner);
    }

    synchronized boolean hasCaches()
    {
        return !owners.isEmpty();
    }

    synchronized void onHit()
    {
        hasHit = true;
    }

    /** Returns the reactive transaction of the subscriber, or null if there is none or no subscriber yet. */
    synchronized @Nullable CacheTransaction transaction(final CacheTransactions owner)
    {
        return joiner == null ? null : transactions.computeIfAbsent(owner, joiner);
    }

    /** Keeps a change that was made outside a transaction for the transaction of a later subscriber. */
    synchronized void onChange(final CacheTransactions owner, final Consumer<CacheTransaction> change)
    {
        if (!isSubscribed)
        {
            earlyChanges.add(() -> change.accept(Objects.requireNonNull(transaction(owner))));
        }
    }

    /**
     * Binds this scope to a subscriber, unless the invocation must be repeated for it. That is the case if the scope
     * has served another transaction, or if the subscriber's transaction may have changed a value that has been read.
     *
     * @param subscriber joins the subscriber's transaction, or is null if the subscriber has none.
     */
    synchronized boolean tryBind(final @Nullable Function<CacheTransactions, CacheTransaction> subscriber)
    {
        if (isSubscribed)
        {
            return joiner == null && subscriber == null;
        }

        isSubscribed = true;
        joiner = subscriber;
        if (subscriber != null)
        {
            owners.forEach(this::transaction);
            earlyChanges.forEach(Runnable::run);
        }
        earlyChanges.clear();
        return !hasHit || transactions.values().stream().noneMatch(CacheTransaction::isWriter);
    }
}
