package io.hearsay.internal.node.send;

import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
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
 * Consecutive messages form a {@link Run}, which has one deadline and one place in the queues. Each message keeps its
 * own future and its own outcome.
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

    /** A group accepts messages for this long, which is also how much earlier than usual one of them can time out. */
    private static final long GROUP_DURATION_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_RUN_LENGTH = 256;

    /** Receipts may be abandoned if the engine has settled none for this long, which is the tolerated pause. */
    private static final long ABANDON_DELAY_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_ABANDONED_PER_INTERVAL = 32 * 1024;

    private final Host host;
    private final Outcomes outcomes;
    private final IntFunction<String> explainer;
    private final CallbackPool completions;
    private final FutureLimit futureLimit;
    private final Runnable wakePoller;

    /** Concurrent publishers can add groups out of order, so {@link #poll} sorts them by position. */
    private final Queue<Group> added = new ConcurrentLinkedQueue<>();
    private final MostlySortedQueue<Group> sorted = new MostlySortedQueue<>(group -> group.position);

    /** No receipt expires before this time. Deadlines are not in ring order, because flows overtake each other. */
    private long expiryNs;
    private long abandonNs;
    private NotConfirmedException timeoutFailure;
    /** The time since which receipts have been pending without any outcome. */
    private volatile long progressNs;
    private volatile Batch openBatch;

    /** Only the thread that is calling {@link Pending#onWritten} uses this field. */
    private Run openRun;

    /** The latest exception of the current duty cycle, and the outcome that it describes. */
    private NotConfirmedException outcomeFailure;
    private int failedOutcome;
    private volatile boolean isClosed;

    interface Outcomes
    {
        /** Returns the combined {@link ReceiptOutcome} of the messages that end in an inclusive range of positions. */
        int combined(long first, long last);

        /** Returns a position up to which the messages after a settled one have its outcome. */
        long lastWithSameOutcome(long position);
    }

    /** The receipt of a message that is not in the ring yet. */
    interface Pending
    {
        CompletableFuture<Receipt> future();

        long deadlineNs();

        /**
         * Starts waiting for the outcome of a message that has been written to the ring. Calls for the same ring must
         * not be concurrent.
         */
        void onWritten(long endPosition);

        /** Gives up the receipt of a message that has not been accepted. */
        void onRejected();

        /** Fails the future unless it already has an outcome. The pool must be flushed afterwards. */
        void fail(Throwable failure);
    }

    /** A receipt with a future of its own, which moves to a {@link Run} when its message is written. */
    private final class Single implements Pending
    {
        private final CompletableFuture<Receipt> future = host.newFuture();
        private final long deadlineNs;

        /** Is null once the receipt has failed. */
        private FutureLimit.Permit permit;

        Single(final long deadlineNs, final FutureLimit.Permit permit)
        {
            this.deadlineNs = deadlineNs;
            this.permit = permit;
        }

        @Override
        public CompletableFuture<Receipt> future()
        {
            return future;
        }

        @Override
        public long deadlineNs()
        {
            return deadlineNs;
        }

        @Override
        public void onWritten(final long endPosition)
        {
            if (permit != null && (openRun == null || !openRun.tryAppend(this, endPosition)))
            {
                openRun = new Run(this, endPosition, openRun == null ? 1 : openRun.nextCapacity());
                add(openRun);
            }
        }

        @Override
        public void onRejected()
        {
            futureLimit.release(permit);
        }

        @Override
        public void fail(final Throwable failure)
        {
            if (permit != null)
            {
                completions.submit(future, () -> future.completeExceptionally(failure));
                futureLimit.release(permit);
                permit = null;
            }
        }
    }

    /** Messages in the ring that wait for their outcomes together. */
    private abstract static class Group
    {
        final long deadlineNs;

        /** Is equal to the permit of each future. */
        final FutureLimit.Permit permit;

        /** The position that the group is waiting for. It must not change while the group is in a queue. */
        long position;

        Group(final long deadlineNs, final FutureLimit.Permit permit)
        {
            this.deadlineNs = deadlineNs;
            this.permit = permit;
        }

        /** Is called when the conductor has taken the group from the publishers. */
        void onTaken()
        {
        }

        /** Returns the number of futures without an outcome. */
        abstract int pendingCount();

        /** Handles the outcome at {@link #position}. Returns true if the group now waits for another position. */
        abstract boolean onSettled(int outcome);

        /** Fails the futures without an outcome. The pool must be flushed afterwards. */
        abstract void fail(Throwable failure);

        /** Fails the first future from any thread, although the conductor may fail it too. */
        abstract void abort(Throwable failure);
    }

    /**
     * The futures of messages with ascending positions. Publishers append to a run until the conductor takes it. A
     * successful append needs no wake-up, because the conductor has yet to see the run's first message.
     */
    private final class Run extends Group
    {
        private static final int SEALED = -1;

        private final List<CompletableFuture<Receipt>> futures;
        private final long[] positions;

        /** The number of messages, or {@link #SEALED}. It publishes the elements to the conductor. */
        private final AtomicInteger appendedCount = new AtomicInteger(1);

        /** The length that the publishers have reached. */
        private int writtenCount = 1;
        private int settledCount;
        private int length;

        @SuppressWarnings("unchecked")
        Run(final Single first, final long firstPosition, final int capacity)
        {
            super(first.deadlineNs, first.permit);
            futures = Arrays.asList((CompletableFuture<Receipt>[])new CompletableFuture<?>[capacity]);
            positions = new long[capacity];
            futures.set(0, first.future);
            positions[0] = firstPosition;
            position = firstPosition;
        }

        boolean tryAppend(final Single receipt, final long endPosition)
        {
            final int index = writtenCount;
            if (index == positions.length || endPosition < positions[index - 1] || isClosed ||
                Math.abs(receipt.deadlineNs - deadlineNs) > GROUP_DURATION_NS || !permit.equals(receipt.permit))
            {
                return false;
            }

            futures.set(index, receipt.future);
            positions[index] = endPosition;
            if (!appendedCount.compareAndSet(index, index + 1))
            {
                return false;
            }
            writtenCount++;
            return true;
        }

        /** Returns the capacity for the following run, which grows only while runs fill up. */
        int nextCapacity()
        {
            return writtenCount == positions.length ? Math.min(MAX_RUN_LENGTH, 2 * writtenCount) : writtenCount + 1;
        }

        @Override
        void onTaken()
        {
            length = appendedCount.getAndSet(SEALED);
        }

        @Override
        int pendingCount()
        {
            return length - settledCount;
        }

        @Override
        boolean onSettled(final int outcome)
        {
            final long last = pendingCount() == 1 ? position : outcomes.lastWithSameOutcome(position);
            int end = settledCount + 1;
            while (end < length && positions[end] <= last)
            {
                end++;
            }

            if (ReceiptOutcome.isConfirmed(outcome))
            {
                final Receipt receipt = new Confirmation(ReceiptOutcome.memberCount(outcome));
                settle(end, index -> futures.get(index).complete(receipt));
            }
            else
            {
                fail(end, failureOf(outcome));
            }
            if (end < length)
            {
                position = positions[end];
            }
            return end < length;
        }

        @Override
        void fail(final Throwable failure)
        {
            fail(length, failure);
        }

        @Override
        void abort(final Throwable failure)
        {
            futures.get(0).completeExceptionally(failure);
        }

        private void fail(final int end, final Throwable failure)
        {
            settle(end, index -> futures.get(index).completeExceptionally(failure));
        }

        private void settle(final int end, final IntConsumer completion)
        {
            completions.submitAll(futures, settledCount, end, completion);
            futureLimit.release(permit, end - settledCount);
            settledCount = end;
        }
    }

    /**
     * One future for several messages, which succeeds only if all of them are confirmed. It waits for one message
     * first. When that has an outcome, it is sealed, and waits for the range of all its messages.
     */
    final class Batch extends Group implements Pending
    {
        private final SharedFuture future = new SharedFuture(host);
        private long lowestPosition = Long.MAX_VALUE;
        private long highestPosition;
        private int unwrittenCount = 1;
        private boolean isSealed;
        private boolean isSettled;

        /** Is true while the batch is in one of the queues, which must not contain it twice. */
        private boolean isQueued;

        Batch(final long deadlineNs, final FutureLimit.Permit permit)
        {
            super(deadlineNs, permit);
        }

        @Override
        public CompletableFuture<Receipt> future()
        {
            return future;
        }

        @Override
        public long deadlineNs()
        {
            return deadlineNs;
        }

        /** Adds a message, unless the future has a stage. Each stage must count toward the limit. */
        private synchronized boolean tryJoin(final long messageDeadlineNs)
        {
            isSealed |= isSettled || messageDeadlineNs - deadlineNs > GROUP_DURATION_NS || future.isObserved();
            if (!isSealed)
            {
                unwrittenCount++;
            }
            return !isSealed;
        }

        @Override
        public void onWritten(final long endPosition)
        {
            onWritten(endPosition, endPosition);
        }

        /** Works like {@link #onWritten(long)} for several messages, given the ends of the first and the last. */
        synchronized void onWritten(final long firstPosition, final long lastPosition)
        {
            lowestPosition = Math.min(lowestPosition, firstPosition);
            highestPosition = Math.max(highestPosition, lastPosition);
            unwrittenCount--;
            enqueue();
        }

        @Override
        public synchronized void onRejected()
        {
            unwrittenCount--;
            if (highestPosition > 0)
            {
                enqueue();
            }
            else if (unwrittenCount == 0 && !isSettled)
            {
                isSettled = true;
                futureLimit.release(permit);
            }
        }

        private void enqueue()
        {
            if (!isQueued)
            {
                isQueued = true;
                position = highestPosition;
                add(this);
            }
        }

        @Override
        synchronized int pendingCount()
        {
            return isSettled ? 0 : 1;
        }

        @Override
        synchronized boolean onSettled(final int outcome)
        {
            isSealed = true;
            if (unwrittenCount > 0)
            {
                isQueued = false; // Its next message queues it again.
                return false;
            }

            position = highestPosition;
            final int combined = outcomes.combined(lowestPosition, highestPosition);
            if (ReceiptOutcome.isConfirmed(combined))
            {
                settle(() -> future.confirm(new Confirmation(ReceiptOutcome.memberCount(combined))));
            }
            else if (combined != ReceiptOutcome.PENDING)
            {
                fail(failureOf(combined));
            }
            return !isSettled;
        }

        @Override
        public void fail(final Throwable failure)
        {
            settle(() -> future.fail(failure));
        }

        @Override
        void abort(final Throwable failure)
        {
            future.fail(failure);
        }

        private synchronized void settle(final Runnable completion)
        {
            if (!isSettled)
            {
                isSettled = true;
                completions.submit(completion);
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
        return new Single(deadlineNs, futureLimit.acquire(1));
    }

    /**
     * Returns the receipt for a message, or null if its flow must wait for the limit. The caller must report the
     * message as written, failed or rejected.
     */
    Pending tryCreate(final Object flow, final long deadlineNs)
    {
        if (futureLimit.isScarce() && host.nanoTime() - progressNs >= SHARING_DELAY_NS)
        {
            final Batch open = openBatch;
            final Batch batch = tryShare(flow, deadlineNs, open);
            if (batch != open)
            {
                openBatch = batch;
            }
            return batch;
        }

        final FutureLimit.Permit permit = futureLimit.tryAcquire(flow, 1);
        return permit == null ? null : new Single(deadlineNs, permit);
    }

    /** Works like {@link #tryCreate}, but may return the previous receipt of the same caller, which may be null. */
    Batch tryShare(final Object flow, final long deadlineNs, final Batch open)
    {
        if (open != null && open.tryJoin(deadlineNs))
        {
            return open;
        }

        final FutureLimit.Permit permit = futureLimit.tryAcquire(flow, 1);
        return permit == null ? null : new Batch(deadlineNs, permit);
    }

    private void add(final Group group)
    {
        final long position = group.position;
        added.add(group);
        if (outcomes.combined(position, position) != ReceiptOutcome.PENDING)
        {
            wakePoller.run(); // The engine's wake-up may have come before the group was added.
        }
        if (isClosed)
        {
            completions.execute(() -> group.abort(closedFailure())); // A concurrent close() may have missed the group.
        }
    }

    /** Consecutive futures with the same outcome share an exception, because a stack trace is larger than a future. */
    private NotConfirmedException failureOf(final int outcome)
    {
        if (outcomeFailure == null || outcome != failedOutcome)
        {
            outcomeFailure = new NotConfirmedException(explainer.apply(outcome));
            failedOutcome = outcome;
        }
        return outcomeFailure;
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

    /** Completes the futures that have an outcome or have timed out. */
    int poll(final long nowNs)
    {
        for (Group group = added.poll(); group != null; group = added.poll())
        {
            if (sorted.isEmpty())
            {
                onProgress(nowNs);
            }
            if (sorted.isEmpty() || group.deadlineNs - expiryNs < 0)
            {
                expiryNs = group.deadlineNs;
            }
            group.onTaken();
            sorted.add(group);
        }

        timeoutFailure = null;
        outcomeFailure = null;
        int work = 0;
        for (; !sorted.isEmpty(); work++)
        {
            final Group group = sorted.peek();
            final boolean hasFutures = group.pendingCount() > 0;
            final int outcome = outcomes.combined(group.position, group.position);
            if (hasFutures && outcome == ReceiptOutcome.PENDING)
            {
                break;
            }

            sorted.remove();
            if (hasFutures && group.onSettled(outcome))
            {
                sorted.add(group);
            }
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
        if (flows.isEmpty())
        {
            return 0;
        }

        final NotConfirmedException failure = new NotConfirmedException("Delivery was not confirmed: a member " +
            "has acknowledged nothing for over a second, and too many receipts with stages are waiting for it. " +
            "The message is still being delivered. Add stages to fewer receipts, or set hearsay.maxLag.");
        final Iterator<Group> groups = sorted.stream().filter(group -> flows.contains(group.permit.flow())).iterator();
        int count = 0;
        while (count < MAX_ABANDONED_PER_INTERVAL && groups.hasNext())
        {
            final Group group = groups.next();
            count += group.pendingCount();
            group.fail(failure);
        }
        sorted.removeIf(group -> group.pendingCount() == 0);
        return count;
    }

    /** Fails every pending future, and each one that is added later. */
    void close()
    {
        isClosed = true;
        final NotConfirmedException failure = closedFailure();
        for (Group group = added.poll(); group != null; group = added.poll())
        {
            group.onTaken();
            group.fail(failure);
        }
        while (!sorted.isEmpty())
        {
            sorted.remove().fail(failure);
        }
    }

    private int expire(final long nowNs)
    {
        final List<Group> overdue =
            sorted.stream().filter(group -> group.pendingCount() > 0 && nowNs - group.deadlineNs >= 0).toList();
        overdue.forEach(group -> group.fail(timeoutFailure()));
        expiryNs = nowNs + Math.max(EXPIRY_INTERVAL_NS, sorted.stream().filter(group -> group.pendingCount() > 0)
            .mapToLong(group -> group.deadlineNs - nowNs).min().orElse(0));
        return overdue.size();
    }
}
