package io.hearsay.internal.node;

import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;

import io.hearsay.BackPressureException;
import io.hearsay.HearsayException;
import io.hearsay.NodeClosedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.TableFullException;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.OfferResult;
import io.hearsay.internal.client.EngineClient;
import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.ProtocolParameters;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.agrona.ErrorHandler;

/**
 * Offers a node's messages and table writes to the engine, and tracks their receipts. Any thread may start an
 * operation. The {@link Conductor} thread detects whether each operation has succeeded or failed.
 */
final class Operations
{
    /**
     * The time that a receipt's timeout allows for back pressure and for waiting in the client's publication ring. If a
     * caller blocks for longer, the timeout is extended.
     */
    private static final long QUEUEING_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final String CLOSED =
        "Delivery was not confirmed: the node closed before every member acknowledged the message.";
    private static final String OTHER_BACK_PRESSURE =
        ", too many receipts and requests are pending, or the node is not attached to its engine.";

    private final Host host;
    private final EngineClient client;

    /** Returns the {@link ReceiptOutcome} of the message that ends at a position. */
    private final LongToIntFunction outcomes;
    private final FutureCompleter completer;
    private final FutureLimit futureLimit;
    private final ErrorHandler errors;
    private final long maxBlockNs;
    private final long receiptTimeoutNs;
    /**
     * Newly published messages that await delivery confirmation. Concurrent publishers can add entries out of order, so
     * {@link #pollReceipts} sorts the entries by stream position.
     */
    private final Queue<PendingReceipt> added = new ConcurrentLinkedQueue<>();
    private final MostlySortedQueue<PendingReceipt> receipts = new MostlySortedQueue<>(PendingReceipt::position);
    private final AtomicLong unreportedCount = new AtomicLong();
    private volatile Throwable lastUnreported;
    private long reportDeadlineNs;
    private volatile boolean isAccepting = true;
    private volatile boolean isClosed;

    private record PendingReceipt(long position, long deadlineNs, NodeFuture<Receipt> future)
    {
    }

    private record Confirmation(int memberCount) implements Receipt
    {
        @Override
        public String toString()
        {
            return "confirmed by " + memberCount + (memberCount == 1 ? " member" : " members");
        }
    }

    Operations(
        final NodeOptions options,
        final EngineClient client,
        final LongToIntFunction outcomes,
        final FutureCompleter completer,
        final FutureLimit futureLimit,
        final ErrorHandler errors)
    {
        this.client = client;
        this.outcomes = outcomes;
        this.completer = completer;
        this.futureLimit = futureLimit;
        this.errors = errors;
        host = options.host();
        maxBlockNs = options.maxBlockNs();
        receiptTimeoutNs = options.settings().get(EngineOption.DELIVERY_TIMEOUT) +
            ProtocolParameters.GAP_TIMEOUT_NS + QUEUEING_TIMEOUT_NS;
        reportDeadlineNs = host.nanoTime();
    }

    /**
     * Offers a message or table write, and returns the future of its receipt. A rejection fails the future, and is also
     * reported, because callers often ignore the future.
     *
     * @param tooLong explains the length limit that the operation has exceeded.
     */
    NodeFuture<Receipt> publish(final LongSupplier action, final Supplier<String> tooLong)
    {
        final long startNs = host.nanoTime();
        final long result = offerWithFuture(action, Long.MAX_VALUE);
        if (result > 0)
        {
            return track(result, startNs);
        }

        final HearsayException failure = rejection(result, tooLong);
        report(failure);
        return failed(failure);
    }

    /** Returns the future of an operation that was rejected. */
    NodeFuture<Receipt> failed(final Throwable failure)
    {
        final NodeFuture<Receipt> future = new NodeFuture<>(host);
        future.completeExceptionally(failure);
        return future;
    }

    /** Returns the future of the receipt for an operation that has just been accepted. */
    NodeFuture<Receipt> track(final long position)
    {
        return track(position, host.nanoTime());
    }

    private NodeFuture<Receipt> track(final long position, final long startNs)
    {
        final long excessNs = Math.max(0, host.nanoTime() - startNs - QUEUEING_TIMEOUT_NS);
        final PendingReceipt receipt =
            new PendingReceipt(position, startNs + excessNs + receiptTimeoutNs, new NodeFuture<>(host));
        futureLimit.onPending(1);
        added.add(receipt);
        if (outcomes.applyAsInt(position) != ReceiptOutcome.PENDING)
        {
            client.wakePoller(); // The engine's wake-up may have come before the receipt was added.
        }
        // Fail the future here, because a concurrent close() may have missed it when failing all pending futures.
        if (isClosed)
        {
            receipt.future.completeExceptionally(new NotConfirmedException(CLOSED));
        }
        return receipt.future;
    }

    /** Starts an operation for each item until one has failed. The result completes when all have succeeded. */
    <T> CompletableFuture<Void> all(final Iterator<T> items, final Function<T, NodeFuture<?>> operation)
    {
        final NodeFuture<Void> result = new NodeFuture<>(host);
        final AtomicInteger openCount = new AtomicInteger(1);
        final AtomicBoolean hasFailed = new AtomicBoolean();
        final Consumer<Throwable> onDone = failure ->
        {
            if (failure == null ? openCount.decrementAndGet() == 0 : hasFailed.compareAndSet(false, true))
            {
                completer.complete(result, null, failure);
            }
        };
        while (items.hasNext() && !hasFailed.get())
        {
            openCount.incrementAndGet();
            operation.apply(items.next()).whenDone(onDone);
        }
        onDone.accept(null);
        return result;
    }

    /** Returns a future without the receipt's value. A failure is first passed to a handler that must not block. */
    CompletableFuture<Void> onFailure(final NodeFuture<Receipt> receipt, final Consumer<Throwable> handler)
    {
        final NodeFuture<Void> result = new NodeFuture<>(host);
        receipt.whenDone(failure ->
        {
            if (failure != null)
            {
                handler.accept(failure);
            }
            completer.complete(result, null, failure);
        });
        return result;
    }

    /**
     * Returns the exception for a negative result code.
     *
     * @throws IllegalArgumentException with the supplied message if the operation was too long.
     */
    static HearsayException rejection(final long result, final Supplier<String> tooLong)
    {
        if (result == GossipClient.TOO_LONG)
        {
            throw new IllegalArgumentException(tooLong.get());
        }

        final String message = "The operation was not accepted: " + OfferResult.of(result).explanation() +
            (result == GossipClient.BACK_PRESSURED ? OTHER_BACK_PRESSURE : ".");
        if (result == GossipClient.NOT_CONNECTED)
        {
            return new NotConfirmedException(
                "The node lost the connection to its engine, so the operation may or may not have been accepted.");
        }
        return result == GossipClient.CLOSED ? new NodeClosedException("The node is closed.") :
            result == GossipClient.TABLE_FULL ? new TableFullException(message) : new BackPressureException(message);
    }

    /** Explains that a payload exceeds the client's limit, of which <code>overhead</code> bytes are not available. */
    String explainTooLong(final int length, final int overhead)
    {
        return "The encoded value is too long: it has " + length + " bytes, but the limit is " +
            (client.maxMessageLength() - overhead) + ". Increase hearsay.publicationRingLength.";
    }

    /**
     * Offers a message, and retries during back pressure or a reattachment for the given time, but at most for the
     * node's <code>maxBlockTime</code>.
     *
     * @return a positive position or a result code. The code is {@link GossipClient#NOT_CONNECTED} only if the
     *     connection was lost during the offer, in which case the engine may have accepted the message.
     */
    long offer(final LongSupplier action, final long timeoutNs)
    {
        return offer(action, timeoutNs, false);
    }

    /** Works like {@link #offer}, but also treats too many incomplete futures as back pressure. */
    long offerWithFuture(final LongSupplier action, final long timeoutNs)
    {
        return offer(action, timeoutNs, true);
    }

    private long offer(final LongSupplier action, final long timeoutNs, final boolean hasFuture)
    {
        final long startNs = host.nanoTime();
        long token = Wait.FIRST;
        while (isAccepting)
        {
            final boolean isLimited = hasFuture && futureLimit.isReached();
            final long result =
                client.isConnected() && !isLimited ? action.getAsLong() : GossipClient.BACK_PRESSURED;
            if (result == GossipClient.BACK_PRESSURED)
            {
                final Wait wait = client.spaceWait();
                token = (isLimited ? wait.polling() : wait).pause(token, startNs, Math.min(timeoutNs, maxBlockNs));
            }
            if (result != GossipClient.BACK_PRESSURED || token == Wait.EXPIRED)
            {
                return result;
            }
        }

        return GossipClient.CLOSED;
    }

    /** Includes a failure that the application may not see in the next summary for the error handler. */
    void report(final Throwable failure)
    {
        if (isAccepting)
        {
            lastUnreported = failure;
            unreportedCount.incrementAndGet();
        }
    }

    void onTimer(final long nowNs)
    {
        if (unreportedCount.get() > 0 && (nowNs - reportDeadlineNs >= 0 || !isAccepting))
        {
            reportDeadlineNs = nowNs + REPORT_INTERVAL_NS;
            final long count = unreportedCount.getAndSet(0);
            final Throwable last = lastUnreported;
            errors.onError(count == 1 ? last :
                new IllegalStateException(count + " operations failed. The last failure was: " + last, last));
        }
    }

    boolean hasPending()
    {
        return hasPendingReceipts() || client.hasPendingRequests();
    }

    boolean hasPendingReceipts()
    {
        return !receipts.isEmpty();
    }

    /** Returns the time until the oldest receipt times out, or {@link Long#MAX_VALUE} if none is pending. */
    long idleNs(final long nowNs)
    {
        return receipts.isEmpty() ? Long.MAX_VALUE : receipts.peek().deadlineNs - nowNs;
    }

    /**
     * Completes the futures of messages whose delivery confirmation has succeeded, failed or timed out. Consecutive
     * futures with the same outcome share an exception, because a stack trace is much larger than a future.
     */
    int pollReceipts(final long nowNs)
    {
        for (PendingReceipt receipt = added.poll(); receipt != null; receipt = added.poll())
        {
            receipts.add(receipt);
        }

        int work = 0;
        int failedOutcome = ReceiptOutcome.PENDING;
        NotConfirmedException failure = null;
        for (PendingReceipt receipt = receipts.peek(); receipt != null; receipt = receipts.peek())
        {
            final int outcome = outcomes.applyAsInt(receipt.position);
            if (ReceiptOutcome.isConfirmed(outcome))
            {
                completer.submit(receipt.future, () -> new Confirmation(ReceiptOutcome.memberCount(outcome)), null);
            }
            else if (outcome != ReceiptOutcome.PENDING || nowNs - receipt.deadlineNs >= 0)
            {
                if (failure == null || outcome != failedOutcome)
                {
                    failure = new NotConfirmedException(explainUnconfirmed(outcome));
                    failedOutcome = outcome;
                }
                completer.fail(receipt.future, failure);
            }
            else
            {
                break;
            }
            receipts.remove();
            work++;
        }
        if (work > 0)
        {
            futureLimit.onSettled(work);
        }
        return work;
    }

    private String explainUnconfirmed(final int outcome)
    {
        if (outcome == ReceiptOutcome.PENDING)
        {
            return "Delivery was not confirmed within " + TimeUnit.NANOSECONDS.toMillis(receiptTimeoutNs) +
                " ms. The message may still be delivered.";
        }

        final int memberCount = ReceiptOutcome.memberCount(outcome);
        final int minMembers = client.minMembers();
        if (memberCount > 0 && memberCount < minMembers)
        {
            return "Delivery was not confirmed: too few members acknowledged the message (" + memberCount +
                " including this node, but hearsay.minMembers is " + minMembers +
                "). Check that the other members are running and reachable.";
        }

        return "Delivery was not confirmed: no other member was reachable, a member did not acknowledge the " +
            "message in time, a table had no space for a write, or the client was disconnected from the engine.";
    }

    /** Rejects all further operations. Any thread may call this method. */
    void stopAccepting()
    {
        isAccepting = false;
        client.wakePoller();
    }

    boolean isAccepting()
    {
        return isAccepting;
    }

    /** Closes the client and resolves every pending future. */
    void close()
    {
        isClosed = true;
        try
        {
            pollReceipts(host.nanoTime());
            // Close the client before failing the pending requests, so that no request can be accepted afterwards.
            client.close();
        }
        finally
        {
            client.failPendingRequests();
            final NotConfirmedException failure = new NotConfirmedException(CLOSED);
            while (!receipts.isEmpty())
            {
                completer.fail(receipts.remove().future, failure);
            }
        }
    }
}
