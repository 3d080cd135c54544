package io.hearsay.internal.node.send;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.shm.ReceiptOutcome;

/**
 * Completes the futures of the messages in one publication ring. Any thread may add a receipt. Only the
 * {@code Conductor} thread may call the other methods.
 * <p>
 * Receipts wait for a silent member until it has failed, which takes long enough for a fast publisher to reach the
 * {@link FutureLimit}. So that the publisher does not block, its messages then share their receipt in a {@link Batch}.
 * That cannot save the memory of stages, so a flow that still reaches the limit has some of its receipts abandoned.
 */
final class Receipts
{
    private static final long EXPIRY_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Messages may share a receipt if the engine has settled none for this long. */
    private static final long SHARING_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A batch accepts messages for this long, which is also how much earlier than usual one of them can time out. */
    private static final long BATCH_DURATION_NS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Receipts may be abandoned if the engine has settled none for this long, which is the tolerated pause. */
    private static final long ABANDON_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ABANDONED_PER_INTERVAL = 32 * 1024;

    private final Host host;
    private final Outcomes outcomes;
    private final IntFunction<String> explainer;
    private final CallbackPool completions;
    private final FutureLimit futureLimit;
    private final Runnable wakePoller;

    /** Concurrent publishers can add receipts out of order, so {@link #poll} sorts them by position. */
    private final Queue<Pending> added = new ConcurrentLinkedQueue<>();
    private final MostlySortedQueue<Pending> sorted = new MostlySortedQueue<>(receipt -> receipt.position);

    /** No receipt expires before this time. Deadlines are not in ring order, because flows overtake each other. */
    private long expiryNs;
    private long abandonNs;
    private NotConfirmedException timeoutFailure;
    /** The time since which receipts have been pending without any outcome. */
    private volatile long progressNs;
    private volatile Batch openBatch;
    private volatile boolean isClosed;

    interface Outcomes
    {
        /** Returns the combined {@link ReceiptOutcome} of the messages that end in an inclusive range of positions. */
        int combined(long first, long last);
    }

    /** The receipt of an accepted message. */
    class Pending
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
            if (outcomes.combined(endPosition, endPosition) != ReceiptOutcome.PENDING)
            {
                wakePoller.run(); // The engine's wake-up may have come before the receipt was added.
            }
            if (isClosed)
            {
                // A concurrent close() may have missed this receipt.
                completions.execute(() -> completeExceptionally(closedFailure()));
            }
        }

        /** Gives up the receipt of a message that has not been accepted. */
        void onRejected()
        {
            isSettled = true;
            futureLimit.release(permit);
        }

        /** Fails the future unless it already has an outcome. The pool must be flushed afterwards. */
        void fail(final Throwable failure)
        {
            settle(() -> completeExceptionally(failure));
        }

        void settle(final Runnable completion)
        {
            if (!isSettled)
            {
                isSettled = true;
                completions.submit(future, completion);
                futureLimit.release(permit);
            }
        }

        long firstPosition()
        {
            return position;
        }

        void complete(final Receipt receipt)
        {
            future.complete(receipt);
        }

        void completeExceptionally(final Throwable failure)
        {
            future.completeExceptionally(failure);
        }
    }

    /**
     * The receipt of several messages, which succeeds only if all of them are confirmed. It waits for one message
     * first. When that has an outcome, it is sealed, and waits for the range of all its messages.
     */
    private final class Batch extends Pending
    {
        private final SharedFuture shared;
        private long lowestPosition = Long.MAX_VALUE;
        private long highestPosition;
        private int unwrittenCount = 1;
        private boolean isSealed;

        /** Is true while the batch is in one of the queues, which must not contain it twice. */
        private boolean isQueued;

        /** Is true once the positions cover every message. Only the conductor uses it. */
        private boolean isFinal;

        private Batch(final SharedFuture future, final long deadlineNs, final FutureLimit.Permit permit)
        {
            super(future, deadlineNs, permit);
            shared = future;
        }

        /** Adds a message, unless the future has a stage. Each stage must count toward the limit. */
        private synchronized boolean tryJoin(final long messageDeadlineNs)
        {
            isSealed |= super.isSettled || messageDeadlineNs - deadlineNs > BATCH_DURATION_NS || shared.isObserved();
            if (!isSealed)
            {
                unwrittenCount++;
            }
            return !isSealed;
        }

        @Override
        synchronized void onWritten(final long endPosition)
        {
            lowestPosition = Math.min(lowestPosition, endPosition);
            highestPosition = Math.max(highestPosition, endPosition);
            unwrittenCount--;
            enqueue();
        }

        @Override
        synchronized void onRejected()
        {
            unwrittenCount--;
            if (highestPosition > 0)
            {
                enqueue();
            }
            else if (unwrittenCount == 0 && !super.isSettled)
            {
                super.onRejected();
            }
        }

        private void enqueue()
        {
            if (!isQueued)
            {
                isQueued = true;
                super.onWritten(highestPosition);
            }
        }

        /** Returns true if the batch is final. Otherwise, its next message queues it again. */
        private synchronized boolean seal()
        {
            isSealed = true;
            isFinal = unwrittenCount == 0;
            isQueued = isFinal;
            super.position = highestPosition;
            return isFinal;
        }

        @Override
        synchronized void settle(final Runnable completion)
        {
            super.settle(completion);
        }

        @Override
        long firstPosition()
        {
            return isFinal ? lowestPosition : super.position;
        }

        @Override
        void complete(final Receipt receipt)
        {
            shared.confirm(receipt);
        }

        @Override
        void completeExceptionally(final Throwable failure)
        {
            shared.fail(failure);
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
        final Host host,
        final Outcomes outcomes,
        final IntFunction<String> explainer,
        final CallbackPool completions,
        final FutureLimit futureLimit,
        final Runnable wakePoller)
    {
        this.host = host;
        this.outcomes = outcomes;
        progressNs = host.nanoTime();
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

    /** Returns a separate receipt regardless of the limit. */
    Pending create(final long deadlineNs)
    {
        return new Pending(host.newFuture(), deadlineNs, futureLimit.acquire(1));
    }

    /**
     * Returns the receipt for a message, or null if its flow must wait for the limit. The caller must report the
     * message as written, failed or rejected.
     */
    Pending tryCreate(final Object flow, final long deadlineNs)
    {
        if (futureLimit.isScarce() && host.nanoTime() - progressNs >= SHARING_DELAY_NS)
        {
            return tryShare(flow, deadlineNs);
        }

        final FutureLimit.Permit permit = futureLimit.tryAcquire(flow, 1);
        return permit == null ? null : new Pending(host.newFuture(), deadlineNs, permit);
    }

    private Batch tryShare(final Object flow, final long deadlineNs)
    {
        final Batch open = openBatch;
        if (open != null && open.tryJoin(deadlineNs))
        {
            return open;
        }

        final FutureLimit.Permit permit = futureLimit.tryAcquire(flow, 1);
        final Batch batch = permit == null ? null : new Batch(new SharedFuture(host), deadlineNs, permit);
        openBatch = batch;
        return batch;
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

    /** Returns the time until a receipt may fail, or {@link Long#MAX_VALUE} if none is pending. */
    long idleNs(final long nowNs)
    {
        if (sorted.isEmpty())
        {
            return Long.MAX_VALUE;
        }
        return Math.min(expiryNs - nowNs, futureLimit.isScarce() ? EXPIRY_INTERVAL_NS : Long.MAX_VALUE);
    }

    /**
     * Completes the futures that have an outcome or have timed out. Consecutive futures with the same outcome share an
     * exception, because a stack trace is much larger than a future.
     */
    int poll(final long nowNs)
    {
        for (Pending receipt = added.poll(); receipt != null; receipt = added.poll())
        {
            if (sorted.isEmpty())
            {
                onProgress(nowNs);
            }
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
            final int outcome = outcomes.combined(receipt.firstPosition(), receipt.position);
            if (outcome != ReceiptOutcome.PENDING && receipt instanceof Batch batch && !batch.isFinal)
            {
                sorted.remove();
                if (batch.seal())
                {
                    sorted.add(batch);
                }
                continue;
            }

            if (ReceiptOutcome.isConfirmed(outcome))
            {
                receipt.settle(() -> receipt.complete(new Confirmation(ReceiptOutcome.memberCount(outcome))));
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

        if (work > 0)
        {
            onProgress(nowNs);
        }
        else if (!sorted.isEmpty() && nowNs - abandonNs >= 0)
        {
            abandonNs = nowNs + EXPIRY_INTERVAL_NS;
            work = abandon();
        }
        return !sorted.isEmpty() && nowNs - expiryNs >= 0 ? work + expire(nowNs) : work;
    }

    private void onProgress(final long nowNs)
    {
        progressNs = nowNs;
        abandonNs = nowNs + ABANDON_DELAY_NS;
    }

    /** Fails old receipts of the flows that have reached the limit, so that their publishers can continue. */
    private int abandon()
    {
        final Set<Object> flows = futureLimit.exhaustedFlows();
        final List<Pending> abandoned = flows.isEmpty() ? List.of() : sorted.stream()
            .filter(receipt -> !receipt.isSettled && flows.contains(receipt.permit.flow()))
            .limit(MAX_ABANDONED_PER_INTERVAL).toList();
        if (!abandoned.isEmpty())
        {
            final NotConfirmedException failure = new NotConfirmedException("Delivery was not confirmed: a member " +
                "has acknowledged nothing for over a second, and too many receipts with stages are waiting for it. " +
                "The message is still being delivered. Add stages to fewer receipts, or set hearsay.maxLag.");
            abandoned.forEach(receipt -> receipt.fail(failure));
            sorted.removeIf(receipt -> receipt.isSettled);
        }
        return abandoned.size();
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
