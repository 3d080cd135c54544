package io.hearsay;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.config.Settings;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.shm.ReceiptOutcome;
import org.agrona.DirectBuffer;

/**
 * Starts a node's asynchronous operations (publishing messages, writing table entries and sending requests) and tracks
 * their futures. Any thread may start an operation. The {@link Conductor} thread detects whether each operation has
 * succeeded or failed.
 */
final class Operations
{
    /** The maximum time that publishing blocks the caller during back pressure or while the client is reattaching. */
    private static final long OFFER_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The time added to a message's delivery confirmation timeout to allow for local queueing. A message waits in the
     * client's outgoing ring buffer until the engine reads it.
     */
    private static final long QUEUEING_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private static final String CLOSED =
        "Delivery was not confirmed: the node closed before every member acknowledged the message.";

    private final Host host;
    private final Wait wait;
    private final GossipClient client;
    private final FutureCompleter completer;
    private final long receiptTimeoutNs;
    private final int minMembers;
    /**
     * Newly published messages that await delivery confirmation. Concurrent publishers can add entries out of order, so
     * {@link #pollReceipts} sorts the entries by stream position.
     */
    private final Queue<PendingReceipt> added = new ConcurrentLinkedQueue<>();
    private final ArrayDeque<PendingReceipt> receipts = new ArrayDeque<>();
    private final ArrayDeque<PendingReceipt> displaced = new ArrayDeque<>();
    private volatile boolean isAccepting = true;
    private volatile boolean isClosed;

    private record PendingReceipt(long position, long deadlineNs, CompletableFuture<Receipt> future)
    {
    }

    Operations(final Host host, final GossipClient client, final FutureCompleter completer, final Settings settings)
    {
        this.host = host;
        this.client = client;
        this.completer = completer;
        wait = new Wait(host, null);
        receiptTimeoutNs =
            settings.get(EngineOption.DELIVERY_TIMEOUT) + settings.get(EngineOption.GAP_TIMEOUT) + QUEUEING_TIMEOUT_NS;
        minMembers = settings.getInt(EngineOption.MIN_MEMBERS);
    }

    /**
     * Submits a message or table write to the engine. Returns a future that completes when the engine confirms delivery
     * to the other nodes.
     */
    CompletableFuture<Receipt> publish(final LongSupplier action)
    {
        return publish(action, () -> rejection(GossipClient.TOO_LONG));
    }

    /** Works like {@link #publish(LongSupplier)}, with a specific error message for an exceeded length limit. */
    CompletableFuture<Receipt> publish(final LongSupplier action, final Supplier<String> tooLongMessage)
    {
        final long startNs = host.nanoTime();
        final long position = offer(action, startNs, OFFER_TIMEOUT_NS);
        if (position < 0)
        {
            return position == GossipClient.TOO_LONG ? failed(tooLongMessage.get()) : rejected(position);
        }

        final PendingReceipt receipt = new PendingReceipt(position, startNs + receiptTimeoutNs, host.newFuture());
        added.add(receipt);
        // Fail the future here, because a concurrent close() may have missed it when failing all pending futures.
        if (isClosed)
        {
            receipt.future.completeExceptionally(new IllegalStateException(CLOSED));
        }
        return receipt.future;
    }

    /** Starts an operation for each item until one has failed. The result completes when all have succeeded. */
    <T> CompletableFuture<Void> all(final Iterator<T> items, final Function<T, CompletionStage<?>> operation)
    {
        final CompletableFuture<Void> result = host.newFuture();
        final AtomicInteger openCount = new AtomicInteger(1);
        final BiConsumer<Object, Throwable> onOutcome = (value, error) ->
        {
            if (error != null)
            {
                result.completeExceptionally(error);
            }
            else if (openCount.decrementAndGet() == 0)
            {
                result.complete(null);
            }
        };
        while (items.hasNext() && !result.isDone())
        {
            openCount.incrementAndGet();
            operation.apply(items.next()).whenComplete(onOutcome);
        }
        onOutcome.accept(null, null);
        return result;
    }

    CompletableFuture<String> request(
        final Member member, final String name, final int topic, final DirectBuffer bytes, final long timeoutNs)
    {
        final CompletableFuture<String> future = host.newFuture();
        final ResponseHandler handler = (outcome, payload, offset, length) ->
        {
            final String text = length == 0 ? "" : payload.getStringWithoutLengthUtf8(offset, length);
            if (outcome == ResponseHandler.Outcome.OK)
            {
                completer.complete(future, text);
            }
            else
            {
                completer.fail(future, "Request to " + member.name() + " on topic \"" + name + "\" failed (" +
                    outcome + "): " + explain(outcome, text));
            }
        };

        final long startNs = host.nanoTime();
        final long result = offer(
            () -> client.request(
                member.nodeId(), bytes, 0, bytes.capacity(), topic, timeoutNs - (host.nanoTime() - startNs), handler),
            startNs,
            Math.min(timeoutNs, OFFER_TIMEOUT_NS));
        return result < 0 ? rejected(result) : future;
    }

    <T> CompletableFuture<T> rejected(final long result)
    {
        return failed(rejection(result));
    }

    private static String rejection(final long result)
    {
        return "The message was not accepted: " + OfferResult.of(result).explanation() + ".";
    }

    private <T> CompletableFuture<T> failed(final String message)
    {
        final CompletableFuture<T> future = host.newFuture();
        future.completeExceptionally(new IllegalStateException(message));
        return future;
    }

    /**
     * Offers a message, retrying for up to a second during back pressure or a reattachment. Returns the stream position
     * after the message, or a negative result code.
     */
    long offer(final LongSupplier action)
    {
        return offer(action, host.nanoTime(), OFFER_TIMEOUT_NS);
    }

    boolean hasPending()
    {
        return !receipts.isEmpty() || client.requests.hasPending();
    }

    /** Completes the futures of messages whose delivery confirmation has succeeded, failed or timed out. */
    int pollReceipts(final long nowNs)
    {
        for (PendingReceipt receipt = added.poll(); receipt != null; receipt = added.poll())
        {
            insertSorted(receipt);
        }

        int work = 0;
        for (PendingReceipt receipt = receipts.peek(); receipt != null; receipt = receipts.peek())
        {
            final int outcome = client.outcome(receipt.position);
            if (ReceiptOutcome.isConfirmed(outcome))
            {
                completer.complete(receipt.future, new Receipt(ReceiptOutcome.memberCount(outcome)));
            }
            else if (outcome != ReceiptOutcome.PENDING)
            {
                completer.fail(receipt.future, explainUnconfirmed(ReceiptOutcome.memberCount(outcome)));
            }
            else if (nowNs - receipt.deadlineNs >= 0)
            {
                completer.fail(receipt.future, "Delivery was not confirmed within " +
                    TimeUnit.NANOSECONDS.toMillis(receiptTimeoutNs) + " ms. The message may still be delivered.");
            }
            else
            {
                break;
            }
            receipts.remove();
            work++;
        }

        return work;
    }

    private String explainUnconfirmed(final int memberCount)
    {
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
            client.requests.onDisconnected(client.requests.lastId());
            while (!receipts.isEmpty())
            {
                completer.fail(receipts.remove().future, CLOSED);
            }
        }
    }

    /**
     * Inserts a pending delivery confirmation into the queue, which is sorted by stream position. The queue is scanned
     * from its tail, because a new entry usually belongs there.
     */
    private void insertSorted(final PendingReceipt receipt)
    {
        while (!receipts.isEmpty() && receipts.getLast().position > receipt.position)
        {
            displaced.push(receipts.removeLast());
        }
        receipts.add(receipt);
        while (!displaced.isEmpty())
        {
            receipts.add(displaced.pop());
        }
    }

    private long offer(final LongSupplier action, final long startNs, final long timeoutNs)
    {
        while (isAccepting)
        {
            // Offer the message only while the client is connected. If an offer itself reports a disconnection, the
            // message may already have been published, so a retry could duplicate it. An offer is therefore retried
            // only after back pressure.
            final boolean isConnected = client.isConnected();
            final long result = isConnected ? action.getAsLong() : GossipClient.NOT_CONNECTED;
            if (isConnected && result != GossipClient.BACK_PRESSURED || !wait.pause(startNs, timeoutNs))
            {
                return result;
            }
        }

        return GossipClient.CLOSED;
    }

    private static String explain(final ResponseHandler.Outcome outcome, final String remoteReason)
    {
        return switch (outcome)
        {
            case TIMED_OUT -> "no response arrived within the timeout";
            case UNDELIVERABLE -> "the member has left or is unreachable";
            case NO_RESPONDER -> "the member has no responder for this topic";
            case DISCONNECTED -> "this node closed, or its client was disconnected from the engine";
            default -> remoteReason;
        };
    }
}
