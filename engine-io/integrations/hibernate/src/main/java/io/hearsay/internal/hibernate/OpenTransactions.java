package io.hearsay.internal.hibernate;

import java.util.ArrayDeque;
import java.util.Deque;

/** Finds a thread's transaction for the evictions that Hibernate requests without a session. Thread-safe. */
final class OpenTransactions
{
    private final ThreadLocal<Deque<TransactionContext>> contexts = ThreadLocal.withInitial(ArrayDeque::new);

    void add(final TransactionContext context)
    {
        contexts.get().push(context);
    }

    /** Also removes the transactions that were abandoned, or that another thread has completed. */
    void removeEnded()
    {
        contexts.get().removeIf(context -> !context.isOpenOnThisThread());
    }

    /** Returns the open transaction that this thread has begun last, or null. */
    TransactionContext current()
    {
        removeEnded();
        return contexts.get().peek();
    }
}
