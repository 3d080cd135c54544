package io.hearsay.internal.node.send;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.LongToIntFunction;

import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.shm.ReceiptOutcome;

/**
 * Completes the futures of the messages in one publication ring. Any thread may add a receipt. Only the
 * {@code Conductor} thread may call the other methods.
 */
final class Receipts
{
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Returns the {@link ReceiptOutcome} of the message that ends at a position. */
    private final LongToIntFunction outcomes;
    private final IntFunction<String> explainer;
    private final CallbackPool completions;
    private final FutureLimit futureLimit;
    private final Runnable wakePoller;

    /** Concurrent publishers can add receipts out of order, so {@link #poll} sorts them by position. */
    private final Queue<Pending> added = new ConcurrentLinkedQueue<>();
    private final MostlySortedQueue<Pending> sorted = new MostlySortedQueue<>(receipt -> receipt.position);

    /** No receipt expires before this time. Deadlines are not in ring order, because flows overtake each other. */
    private long expiryNs;
    private NotConfirmedException timeoutFailure;
    private volatile boolean isClosed;

    /** The receipt of an accepted message. */
    final class Pending
    {
        final CompletableFuture<Receipt> future;
        final long deadlineNs;
        private final FutureLimit.Permit permit;
        private long position;
        private boolean isSettled;

        private Pending(final CompletableFuture<Receipt> future, final long deadlineNs, final FutureLimit.Permit permit)
        {
            this.future = future;
            this.deadlineNs = deadlineNs;
            this.permit = permit;
        }

        /** Starts waiting for the outcome of a message that has been written to the ring. */
        void onWritten(final long endPosition)
        {
            position = endPosition;
            added.add(this);
            if (outcomes.applyAsInt(endPosition) != ReceiptOutcome.PENDING)
            {
                wakePoller.run(); // The engine's wake-up may have come before the receipt was added.
            }
            if (isClosed)
            {
                // A concurrent close() may have missed this receipt.
                completions.execute(() -> future.completeExceptionally(closedFailure()));
            }
        }

        /** Fails the future unless it already has an outcome. The pool must be flushed afterwards. */
        void fail(final Throwable failure)
        {
            settle(() -> future.completeExceptionally(failure));
        }

        private void settle(final Runnable completion)
        {
            if (!isSettled)
            {
                isSettled = true;
                completions.submit(future, completion);
                futureLimit.release(permit);
            }
        }
    }

    record Confirmation(int memberCount) implements Receipt
    {
        @Override
        public String toString()
        {
            return "confirmed by " + memberCount + (memberCount == 1 ? " member" : " members");
        }
    }

    /**
     * Creates an empty set of receipts.
     *
     * @param explainer describes an outcome other than a confirmation. A pending outcome means a timeout.
     */
    Receipts(
        final LongToIntFunction outcomes,
        final IntFunction<String> explainer,
        final CallbackPool completions,
        final FutureLimit futureLimit,
        final Runnable wakePoller)
    {
        this.outcomes = outcomes;
        this.explainer = explainer;
        this.completions = completions;
        this.futureLimit = futureLimit;
        this.wakePoller = wakePoller;
    }

    private static NotConfirmedException closedFailure()
    {
        return new NotConfirmedException(
            "Delivery was not confirmed: the node closed before every member acknowledged the message.");
    }

    Pending create(final CompletableFuture<Receipt> future, final long deadlineNs, final FutureLimit.Permit permit)
    {
        return new Pending(future, deadlineNs, permit);
    }

    /** Returns the exception that the receipts share which time out in the same duty cycle. */
    NotConfirmedException timeoutFailure()
    {
        if (timeoutFailure == null)
        {
            timeoutFailure = new NotConfirmedException(explainer.apply(ReceiptOutcome.PENDING));
        }
        return timeoutFailure;
    }

    boolean isEmpty()
    {
        return sorted.isEmpty() && added.isEmpty();
    }

    /** Returns the time until a receipt may time out, or {@link Long#MAX_VALUE} if none is pending. */
    long idleNs(final long nowNs)
    {
        return sorted.isEmpty() ? Long.MAX_VALUE : expiryNs - nowNs;
    }

    /**
     * Completes the futures that have an outcome or have timed out. Consecutive futures with the same outcome share an
     * exception, because a stack trace is much larger than a future.
     */
    int poll(final long nowNs)
    {
        for (Pending receipt = added.poll(); receipt != null; receipt = added.poll())
        {
            if (sorted.isEmpty() || receipt.deadlineNs - expiryNs < 0)
            {
                expiryNs = receipt.deadlineNs;
            }
            sorted.add(receipt);
        }

        timeoutFailure = null;
        int work = 0;
        int failedOutcome = ReceiptOutcome.PENDING;
        NotConfirmedException failure = null;
        for (; !sorted.isEmpty(); work++)
        {
            final Pending receipt = sorted.peek();
            final int outcome = outcomes.applyAsInt(receipt.position);
            if (ReceiptOutcome.isConfirmed(outcome))
            {
                receipt.settle(() -> receipt.future.complete(new Confirmation(ReceiptOutcome.memberCount(outcome))));
            }
            else if (outcome != ReceiptOutcome.PENDING)
            {
                if (outcome != failedOutcome)
                {
                    failure = new NotConfirmedException(explainer.apply(outcome));
                }
                failedOutcome = outcome;
                receipt.fail(failure);
            }
            else if (!receipt.isSettled)
            {
                break;
            }
            sorted.remove();
        }

        return !sorted.isEmpty() && nowNs - expiryNs >= 0 ? work + expire(nowNs) : work;
    }

    /** Fails every pending future, and each one that is added later. */
    void close()
    {
        isClosed = true;
        final NotConfirmedException failure = closedFailure();
        for (Pending receipt = added.poll(); receipt != null; receipt = added.poll())
        {
            receipt.fail(failure);
        }
        while (!sorted.isEmpty())
        {
            sorted.remove().fail(failure);
        }
    }

    private int expire(final long nowNs)
    {
        final List<Pending> overdue =
            sorted.stream().filter(receipt -> !receipt.isSettled && nowNs - receipt.deadlineNs >= 0).toList();
        overdue.forEach(receipt -> receipt.fail(timeoutFailure()));
        expiryNs = nowNs + Math.max(EXPIRY_INTERVAL_NS, sorted.stream().filter(receipt -> !receipt.isSettled)
            .mapToLong(receipt -> receipt.deadlineNs - nowNs).min().orElse(0));
        return overdue.size();
    }
}
