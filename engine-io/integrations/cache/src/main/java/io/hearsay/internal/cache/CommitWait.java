package io.hearsay.internal.cache;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

import io.hearsay.internal.node.Node;

/**
 * Combines the waits for invalidations while a thread completes a transaction, so that the caches of Spring and
 * Hibernate share one wait and one timeout. Only that thread uses an instance.
 */
public final class CommitWait
{
    private static final ThreadLocal<CommitWait> CURRENT = new ThreadLocal<>();

    private final Object transaction;
    private final BooleanSupplier isCompleted;
    private final CommitWait outer = current();
    private final Map<Node, Duration> timeouts = new HashMap<>();
    private long waitedNs;

    private CommitWait(final Object transaction, final BooleanSupplier isCompleted)
    {
        this.transaction = transaction;
        this.isCompleted = isCompleted;
    }

    /**
     * Defers this thread's waits until {@link #flush} or {@link #end}.
     *
     * @param isCompleted ends the deferral if an exception has prevented the call of {@link #end}.
     */
    public static CommitWait begin(final Object transaction, final BooleanSupplier isCompleted)
    {
        final CommitWait wait = current();
        CURRENT.set(wait != null && wait.transaction == transaction ? wait : new CommitWait(transaction, isCompleted));
        return CURRENT.get();
    }

    /** Performs the remaining waits of a transaction, if it has deferred any. */
    public static void end(final Object transaction)
    {
        final CommitWait wait = current();
        if (wait != null && wait.transaction == transaction)
        {
            CURRENT.set(wait.outer);
            wait.flush();
        }
    }

    /** Waits for a node's invalidations so far, unless the timeout is zero or the wait is deferred. */
    public static void await(final Node node, final Duration timeout)
    {
        final CommitWait wait = current();
        if (wait != null && !timeout.isZero())
        {
            wait.timeouts.put(node, timeout);
        }
        else if (!timeout.isZero())
        {
            node.invalidations().await(timeout);
        }
    }

    /** Performs the deferred waits within the time that the transaction has left. */
    public void flush()
    {
        timeouts.forEach((node, timeout) ->
        {
            final Duration remaining = timeout.minusNanos(waitedNs);
            if (remaining.compareTo(Duration.ZERO) > 0)
            {
                final long startNs = node.host().nanoTime();
                node.invalidations().await(remaining);
                waitedNs += node.host().nanoTime() - startNs;
            }
        });
        timeouts.clear();
    }

    private static CommitWait current()
    {
        CommitWait wait = CURRENT.get();
        while (wait != null && wait.isCompleted.getAsBoolean())
        {
            wait = wait.outer;
        }
        return wait;
    }
}
