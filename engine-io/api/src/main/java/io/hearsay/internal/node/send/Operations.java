package io.hearsay.internal.node.send;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

import io.hearsay.BackPressureException;
import io.hearsay.HearsayException;
import io.hearsay.MemberUnreachableException;
import io.hearsay.NodeClosedException;
import io.hearsay.NotConfirmedException;
import io.hearsay.Receipt;
import io.hearsay.TableFullException;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.OfferResult;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.NodeClient;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.table.TableLimits;
import io.hearsay.internal.host.DirectCall;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Wait;
import io.hearsay.internal.node.callback.CallbackPool;
import io.hearsay.internal.node.lifecycle.Component;
import io.hearsay.internal.node.lifecycle.Lifecycle.Phase;
import io.hearsay.internal.node.message.Payload;
import io.hearsay.internal.shm.ClientEvents;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.pacing.RateLimits.NO_NODE;
import static io.hearsay.internal.shm.ClientFileDescriptor.MAIN_RING;
import static io.hearsay.internal.shm.ClientFileDescriptor.POINT_TO_POINT_RING;
import static io.hearsay.internal.shm.ClientFileDescriptor.TOPIC_RING;

/**
 * Offers a node's messages and table writes to the engine, and tracks their receipts. Any thread may start an
 * operation. The {@code Conductor} thread detects whether each operation has succeeded or failed.
 * <p>
 * Table writes and cache invalidations go straight into the main ring, because a node reads its own writes from there.
 * Topics and point-to-point messages each have a ring behind a {@link FairQueue}. A broadcast waits in that queue until
 * the engine has read the earlier {@link TableWrites}.
 */
public final class Operations implements Component
{
    private static final String NOT_ACCEPTED = "The operation was not accepted: ";

    /** A form of back pressure: a slow listener limits the topic. */
    static final long PACED = -101;

    /** A form of back pressure: the flow has too many incomplete futures. */
    static final long TOO_MANY_FUTURES = -102;

    /** A form of back pressure: the client is waiting for its engine. */
    static final long DETACHED = -103;

    /**
     * The time that a receipt's timeout allows for back pressure and for waiting in the node's queues. If a caller
     * blocks for longer, the timeout is extended.
     */
    private static final long QUEUEING_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    /** The time for which a caller waits for the ring, before its message uses the free space of the queue. */
    private static final long RING_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long NO_TIMEOUT_NS = Long.MAX_VALUE / 4;
    private static final String TABLE_FLOW = "the table writes and cache invalidations";

    /** The unread bytes of table writes that hold a direct callback. They leave most of the client's buffer free. */
    private static final int TABLE_BACKLOG_LENGTH = 32 * 1024;
    private static final int WRITES_PER_ATTEMPT = 256;

    /** The fraction of a flow's queue that holds a direct callback. */
    private static final double HOLD_FRACTION = 0.5;

    public final FutureLimit futureLimit;
    private final Host host;
    private final NodeClient client;
    private final CallbackPool completions;
    private final Diagnosis diagnosis;
    private final ErrorHandler errors;
    private final FairQueue topics;
    private final FairQueue destinations;
    private final TableWrites tableWrites;
    private final Receipts tableReceipts;
    private final Receipts topicReceipts;

    /** Wraps the value of a broadcast while it is written, which happens under the lock of {@link #topics}. */
    private final UnsafeBuffer broadcastValue = new UnsafeBuffer(0, 0);
    private final long maxBlockNs;
    private final long receiptTimeoutNs;
    private final boolean isAttached;
    private final AtomicLong unreportedCount = new AtomicLong();
    private final AtomicLong droppedCount = new AtomicLong();
    private volatile Throwable lastUnreported;
    private long reportDeadlineNs;
    private volatile boolean isAccepting = true;

    /** The part of an operation that is repeated during back pressure. */
    public interface Attempt
    {
        /** Offers the operation at the given time, and returns a negative result code if it is rejected. */
        long attempt(long nowNs);

        /** Copies the bytes that the operation has borrowed from a codec. */
        default void retain()
        {
        }
    }

    /** The table writes of one call, which share their receipts because the caller sees only their combined outcome. */
    public final class Bulk implements Attempt
    {
        private final int count;
        private final IntToLongFunction action;
        private int next;
        private long startNs;
        private Receipts.Batch receipt;

        private Bulk(final int count, final IntToLongFunction action)
        {
            this.count = count;
            this.action = action;
        }

        public boolean hasNext()
        {
            return next < count;
        }

        /**
         * Offers at least one more write, and returns a future that includes it.
         *
         * @param tooLong explains the length limit that the write with an index has exceeded.
         * @throws HearsayException if the write is rejected.
         */
        public CompletableFuture<Receipt> writeNext(final IntFunction<String> tooLong)
        {
            startNs = host.nanoTime();
            offerWrite(this, startNs, Long.MAX_VALUE, () -> tooLong.apply(next));
            return receipt.future();
        }

        @Override
        public long attempt(final long nowNs)
        {
            receipt = tableReceipts.tryShare(TABLE_FLOW, receiptDeadlineNs(startNs, nowNs), receipt);
            if (receipt == null)
            {
                return TOO_MANY_FUTURES;
            }

            long first = 0;
            long last = 0;
            try
            {
                for (final int end = Math.min(count, next + WRITES_PER_ATTEMPT); next < end; next++)
                {
                    final long position = action.applyAsLong(next);
                    if (position < 0)
                    {
                        return last == 0 ? position : last;
                    }
                    if (first == 0)
                    {
                        first = position;
                    }
                    last = position;
                }
                return last;
            }
            finally
            {
                if (last == 0)
                {
                    receipt.onRejected();
                }
                else
                {
                    tableWrites.onAccepted(last);
                    receipt.onWritten(first, last);
                }
            }
        }
    }

    /** A table write or a cache invalidation. */
    private final class TableWrite implements Attempt
    {
        private final long startNs = host.nanoTime();
        private final LongSupplier action;
        private Receipts.Pending receipt;

        TableWrite(final LongSupplier action)
        {
            this.action = action;
        }

        @Override
        public long attempt(final long nowNs)
        {
            receipt = tableReceipts.tryCreate(TABLE_FLOW, receiptDeadlineNs(startNs, nowNs));
            if (receipt == null)
            {
                return TOO_MANY_FUTURES;
            }

            long position = GossipClient.BACK_PRESSURED;
            try
            {
                position = action.getAsLong();
                return position;
            }
            finally
            {
                if (position > 0)
                {
                    tableWrites.onAccepted(position);
                    onTableWritten(receipt, position);
                }
                else if (position < 0)
                {
                    receipt.onRejected();
                }
            }
        }
    }

    /** A message on a topic, which slow listeners can limit. */
    private abstract class TopicMessage extends Payload implements Attempt, FairQueue.Outgoing
    {
        final long startNs = host.nanoTime();
        final TopicName name;
        final boolean mayBlock;

        TopicMessage(final TopicName name, final DirectBuffer prefix, final byte[] value, final boolean mayBlock)
        {
            super(prefix, value);
            this.name = name;
            this.mayBlock = mayBlock;
        }

        /** Returns the node ID of the destination, or <code>NO_NODE</code> for a broadcast. */
        abstract long destinationId();

        /** Returns the result code that keeps this message out of its queue, or 0. */
        final long check()
        {
            client.connection().requirePublish(name.number(), prefix(), 0, prefix().capacity());
            if (length() > client.api().maxMessageLength())
            {
                return GossipClient.TOO_LONG;
            }
            return isPaced() ? PACED : 0;
        }

        /** Charges the message to the rates of slow listeners, unless its queue has rejected it. */
        final void onOffered(final long result)
        {
            if (result >= 0)
            {
                // The pacer reads only the name, and charges the whole length.
                client.pacer().onAccepted(destinationId(), name.number(), prefix(), 0, length());
            }
        }

        final boolean isPaced()
        {
            return awaitedMember() != NO_NODE;
        }

        /** Returns the node ID of the member whose listener delays this message, or <code>NO_NODE</code>. */
        final long awaitedMember()
        {
            return client.pacer().awaitedMember(destinationId(), name.number(), prefix(), 0, length());
        }

        @Override
        public final boolean mayAwaitRing()
        {
            return mayBlock && host.nanoTime() - startNs < Math.min(RING_WAIT_NS, maxBlockNs) &&
                !DirectCall.isActive() && !Thread.currentThread().isInterrupted() &&
                !client.api().spaceWait().blocksEngine().getAsBoolean();
        }

        @Override
        public void onDropped(final long result)
        {
            droppedCount.incrementAndGet();
        }
    }

    /** A broadcast, which has a receipt if its caller may block. */
    private final class Broadcast extends TopicMessage
    {
        private final long writesPosition = tableWrites.acceptedPosition();
        private int engineGeneration;
        private Receipts.Pending receipt;

        Broadcast(final TopicName name, final DirectBuffer prefix, final byte[] value, final boolean mayBlock)
        {
            super(name, prefix, value, mayBlock);
        }

        @Override
        public long attempt(final long nowNs)
        {
            final long obstacle = check();
            if (obstacle < 0)
            {
                return obstacle;
            }

            engineGeneration = client.connection().engineGeneration();
            long deadlineNs = nowNs + NO_TIMEOUT_NS;
            if (mayBlock)
            {
                receipt = topicReceipts.tryCreate(name, receiptDeadlineNs(startNs, nowNs));
                if (receipt == null)
                {
                    return TOO_MANY_FUTURES;
                }
                deadlineNs = receipt.deadlineNs();
            }

            long result = GossipClient.BACK_PRESSURED;
            try
            {
                result = topics.offer(name, FairQueue.DEFAULT_LANE, length(), deadlineNs, false, this);
            }
            finally
            {
                if (result < 0 && receipt != null)
                {
                    receipt.onRejected();
                }
            }
            onOffered(result);
            return result;
        }

        @Override
        long destinationId()
        {
            return NO_NODE;
        }

        @Override
        public boolean isReady()
        {
            return tableWrites.isPublished(writesPosition);
        }

        @Override
        public long offer()
        {
            if (tableWrites.mayBeLost(writesPosition, engineGeneration))
            {
                return GossipClient.NOT_CONNECTED; // The message may announce those writes, so it fails with them.
            }

            broadcastValue.wrap(value());
            final long result = client.attachment().offer(
                TOPIC_RING, prefix(), broadcastValue, 0, value().length, name.number(), GossipClient.RELIABLE);
            broadcastValue.wrap(0, 0);
            if (result > 0 && receipt != null)
            {
                receipt.onWritten(result);
            }
            return result;
        }

        @Override
        public void onDropped(final long result)
        {
            super.onDropped(result);
            if (receipt != null)
            {
                receipt.fail(new NotConfirmedException("Delivery was not confirmed: the node closed or lost its " +
                    "engine while the message was queued for topic \"" + name + "\"."));
                client.wakePoller();
            }
        }

        @Override
        public boolean onExpired()
        {
            if (receipt != null)
            {
                receipt.fail(topicReceipts.timeoutFailure());
            }
            return true;
        }
    }

    private final class OneWayMessage extends TopicMessage
    {
        private final long nodeId;

        OneWayMessage(final long nodeId, final TopicName name, final DirectBuffer prefix, final byte[] value)
        {
            super(name, prefix, value, true);
            this.nodeId = nodeId;
        }

        @Override
        public long attempt(final long nowNs)
        {
            long result = check();
            if (result == 0)
            {
                result = offerTo(nodeId, name.number(), length(), nowNs + NO_TIMEOUT_NS, false, this);
                onOffered(result);
            }
            return result;
        }

        @Override
        long destinationId()
        {
            return nodeId;
        }

        @Override
        public long offer()
        {
            return client.requests().offerOneWay(
                nodeId, prefix(), new UnsafeBuffer(value()), 0, value().length, name.number());
        }
    }

    public Operations(
        final Host host,
        final long maxBlockNs,
        final long deliveryTimeoutNs,
        final NodeClient client,
        final CallbackPool completions,
        final FutureLimit futureLimit,
        final Diagnosis diagnosis,
        final ErrorHandler errors,
        final boolean isAttached)
    {
        this.client = client;
        this.completions = completions;
        this.futureLimit = futureLimit;
        this.diagnosis = diagnosis;
        this.errors = errors;
        this.host = host;
        this.maxBlockNs = maxBlockNs;
        receiptTimeoutNs = deliveryTimeoutNs + ProtocolParameters.GAP_TIMEOUT_NS + QUEUEING_TIMEOUT_NS;
        reportDeadlineNs = host.nanoTime();
        topics = new FairQueue(host, new ClientRing(client, TOPIC_RING), client::wakePoller);
        destinations = new FairQueue(host, new ClientRing(client, POINT_TO_POINT_RING), client::wakePoller);
        tableWrites = new TableWrites(client);
        tableReceipts = newReceipts(MAIN_RING);
        topicReceipts = newReceipts(TOPIC_RING);
        this.isAttached = isAttached;
    }

    /** Returns true while a restarted engine may not have reached the members that this client still lists. */
    private boolean isRejoining()
    {
        return client.attachment().isRejoining() &&
            !client.tables().open(TableLimits.RESERVED_PREFIX).awaitInitialSync(0, TimeUnit.NANOSECONDS);
    }

    private Receipts newReceipts(final int ring)
    {
        return new Receipts(
            host,
            new ClientRing(client, ring),
            outcome -> diagnosis.explainUnconfirmed(outcome, receiptTimeoutNs),
            completions,
            futureLimit,
            client::wakePoller);
    }

    /**
     * Runs an operation that throws if it is rejected. A rejection fails the future instead, and is also reported,
     * because callers often ignore the future.
     */
    public <T> CompletableFuture<T> reporting(final Supplier<CompletableFuture<T>> operation)
    {
        try
        {
            return operation.get();
        }
        catch (final HearsayException ex)
        {
            return reported(ex);
        }
    }

    private <T> CompletableFuture<T> reported(final HearsayException rejection)
    {
        report(rejection);
        return failed(rejection);
    }

    public <T> CompletableFuture<T> failed(final Throwable failure)
    {
        final CompletableFuture<T> future = host.newFuture();
        future.completeExceptionally(failure);
        return future;
    }

    /**
     * Offers a table write or a cache invalidation, and returns the future of its receipt.
     *
     * @param tooLong explains the length limit that the operation has exceeded.
     * @throws HearsayException if the operation is rejected.
     */
    public CompletableFuture<Receipt> write(
        final LongSupplier action, final long timeoutNs, final Supplier<String> tooLong)
    {
        final TableWrite write = new TableWrite(action);
        offerWrite(write, write.startNs, timeoutNs, tooLong);
        return write.receipt.future();
    }

    /** Prepares a number of table writes, given the action that offers the write with an index. */
    public Bulk bulk(final int count, final IntToLongFunction action)
    {
        return new Bulk(count, action);
    }

    private void offerWrite(
        final Attempt write, final long startNs, final long timeoutNs, final Supplier<String> tooLong)
    {
        final long result = offer(write, startNs, timeoutNs);
        if (timeoutNs > 0 && DirectCall.isActive())
        {
            holdWhile(TABLE_FLOW, () -> tableWrites.backlogLength() > TABLE_BACKLOG_LENGTH || hasNoPermit(TABLE_FLOW));
        }
        if (result < 0)
        {
            throw rejection(result, TABLE_FLOW, tooLong);
        }
    }

    /** Offers a table write without a receipt. Returns false during back pressure. */
    public boolean tryWrite(final LongSupplier action, final Supplier<String> tooLong)
    {
        final long result = offer(nowNs -> action.getAsLong(), host.nanoTime(), 0);
        if (result >= 0)
        {
            tableWrites.onAccepted(result);
        }
        else if (!isBackPressure(result))
        {
            throw rejection(result, TABLE_FLOW, tooLong);
        }
        return result >= 0;
    }

    /**
     * Makes a single attempt at several table writes, which returns null if it has no capacity for all of them.
     *
     * @throws HearsayException if the writes are rejected.
     */
    public <T> T writeAll(final int count, final Supplier<T> attempt)
    {
        if (!isAccepting)
        {
            throw rejection(GossipClient.CLOSED, TABLE_FLOW, null);
        }

        final T result = futureLimit.hasCapacity(TABLE_FLOW, count) ? attempt.get() : null;
        if (result == null)
        {
            throw backPressure("the node has no capacity for " + count + " table writes, so nothing was written.");
        }
        return result;
    }

    /** Returns the future of the receipt for a message that the node itself has just written to the main ring. */
    public CompletableFuture<Receipt> track(final long position)
    {
        final long nowNs = host.nanoTime();
        final Receipts.Pending receipt = tableReceipts.create(receiptDeadlineNs(nowNs, nowNs));
        onTableWritten(receipt, position);
        return receipt.future();
    }

    /** The main ring has no queue whose lock would exclude other writers. */
    private void onTableWritten(final Receipts.Pending receipt, final long position)
    {
        synchronized (tableReceipts)
        {
            receipt.onWritten(position);
        }
    }

    /**
     * Publishes a {@link Payload}, and returns the future of its receipt. A rejection fails the future, and is
     * {@linkplain #report reported}.
     */
    public CompletableFuture<Receipt> publish(final TopicName name, final DirectBuffer prefix, final byte[] value)
    {
        try
        {
            final Broadcast message = new Broadcast(name, prefix, value, true);
            final long result = offer(message, message.startNs, Long.MAX_VALUE);
            if (DirectCall.isActive())
            {
                holdWhile(name, () -> topics.exceeds(name, FairQueue.DEFAULT_LANE, 0, HOLD_FRACTION) ||
                    message.isPaced() || hasNoPermit(name));
            }
            if (result < 0)
            {
                throw rejection(result, message);
            }
            return message.receipt.future();
        }
        catch (final HearsayException ex)
        {
            return reported(ex);
        }
    }

    /** Makes the current direct callback wait before its next call, for as long as another caller would block. */
    private void holdWhile(final Object flow, final BooleanSupplier isBackedUp)
    {
        DirectCall.onOutput(
            flow, heldNs -> heldNs < maxBlockNs && isAccepting &&
            (!client.connection().isConnected() || isBackedUp.getAsBoolean()));
    }

    private boolean hasNoPermit(final Object flow)
    {
        return withPermit(flow, 1, permit -> GossipClient.BACK_PRESSURED) == TOO_MANY_FUTURES;
    }

    /** Publishes a message without a receipt. Returns false during back pressure. */
    public boolean tryPublish(final TopicName name, final DirectBuffer prefix, final byte[] value)
    {
        final Broadcast message = new Broadcast(name, prefix, value, false);
        final long result = offer(message, message.startNs, 0);
        if (result < 0 && !isBackPressure(result))
        {
            throw rejection(result, message);
        }
        return result >= 0;
    }

    /** Sends a one-way message. */
    public void send(final long nodeId, final TopicName name, final DirectBuffer prefix, final byte[] value)
    {
        final OneWayMessage message = new OneWayMessage(nodeId, name, prefix, value);
        client.pacer().poll(message.startNs); // The conductor of a node that only sends one-way messages is asleep.
        final long result = offer(message, message.startNs, Long.MAX_VALUE);
        if (DirectCall.isActive())
        {
            holdWhile(List.of(nodeId, name), () ->
                destinations.exceeds(nodeId, name.number(), message.length(), HOLD_FRACTION) || message.isPaced());
        }
        if (result < 0)
        {
            throw rejection(result, message);
        }
    }

    private HearsayException rejection(final long result, final TopicMessage message)
    {
        final long nodeId = message.destinationId();
        if (result == PACED)
        {
            final long memberId = nodeId == NO_NODE ? message.awaitedMember() : nodeId;
            return backPressure(diagnosis.explainPacing(
                message.name, memberId == NO_NODE ? client.pacer().limits().latestAwaitedId() : memberId));
        }
        return rejection(
            result, nodeId == NO_NODE ? message.name : nodeId, () -> explainTooLong(message.name, message, 0));
    }

    /**
     * Makes one attempt to {@linkplain FairQueue#offer queue} a point-to-point message.
     *
     * @param topic the number of the topic or endpoint, whose messages to this node stay in order.
     */
    public long offerTo(
        final long nodeId,
        final int topic,
        final int length,
        final long deadlineNs,
        final boolean isResponse,
        final FairQueue.Outgoing message)
    {
        return !isResponse && isRejoining() ?
            DETACHED : destinations.offer(nodeId, topic, length, deadlineNs, isResponse, message);
    }

    /** Returns true if the point-to-point messages to a member have filled their queue. */
    public boolean isQueueFull(final long nodeId)
    {
        return destinations.isFull(nodeId);
    }

    /** Returns true if the queue to a member has no space for a message of the given topic or endpoint and length. */
    public boolean isQueueFull(final long nodeId, final int topic, final int length)
    {
        return destinations.exceeds(nodeId, topic, length, 1);
    }

    public long nanoTime()
    {
        return host.nanoTime();
    }

    /** Returns a deadline that never passes. */
    public long noDeadlineNs()
    {
        return host.nanoTime() + NO_TIMEOUT_NS;
    }

    /** Makes one attempt at an operation with a future. The operation keeps the permit unless it is rejected. */
    public long withPermit(final Object flow, final int weight, final ToLongFunction<FutureLimit.Permit> attempt)
    {
        final FutureLimit.Permit permit = futureLimit.tryAcquire(flow, weight);
        long result = TOO_MANY_FUTURES;
        try
        {
            if (permit != null)
            {
                result = attempt.applyAsLong(permit);
            }
            return result;
        }
        finally
        {
            if (result < 0 && permit != null)
            {
                futureLimit.release(permit);
            }
        }
    }

    private long receiptDeadlineNs(final long startNs, final long nowNs)
    {
        return startNs + Math.max(0, nowNs - startNs - QUEUEING_TIMEOUT_NS) + receiptTimeoutNs;
    }

    /**
     * Starts the next operation until one has failed. The result completes when all have succeeded, with their
     * lowest member count.
     */
    public CompletableFuture<Receipt> all(
        final BooleanSupplier hasNext, final Supplier<CompletableFuture<Receipt>> operation)
    {
        final CompletableFuture<Receipt> result = host.newFuture();
        final AtomicInteger openCount = new AtomicInteger(1);
        final AtomicInteger memberCount = new AtomicInteger(hasNext.getAsBoolean() ? Integer.MAX_VALUE : 0);
        final Runnable onSuccess = () ->
        {
            if (openCount.decrementAndGet() == 0)
            {
                result.complete(new Receipts.Confirmation(memberCount.get()));
            }
        };
        final BiConsumer<Receipt, Throwable> onDone = (receipt, failure) ->
        {
            if (failure != null)
            {
                result.completeExceptionally(failure);
            }
            else
            {
                memberCount.accumulateAndGet(receipt.memberCount(), Math::min);
                onSuccess.run();
            }
        };
        final Consumer<CompletableFuture<Receipt>> await = receipt ->
        {
            openCount.incrementAndGet();
            receipt.whenComplete(onDone);
        };

        // A stage would end the sharing of a future, so it is added only when the next operation has another future.
        CompletableFuture<Receipt> shared = null;
        while (hasNext.getAsBoolean() && !result.isDone())
        {
            final CompletableFuture<Receipt> receipt = operation.get();
            if (shared != null && shared != receipt)
            {
                await.accept(shared);
            }
            shared = receipt instanceof SharedFuture ? receipt : null;
            if (shared == null)
            {
                await.accept(receipt);
            }
        }
        if (shared != null)
        {
            await.accept(shared);
        }
        onSuccess.run();
        return result;
    }

    /** Reports the failure of a receipt that the application does not see, once for each future. */
    public void reportFailure(final CompletableFuture<Receipt> receipt)
    {
        if (!(receipt instanceof SharedFuture shared) || shared.tryClaimReport())
        {
            onFailure(receipt, this::report);
        }
    }

    /** Returns a future without the receipt's value. A failure is first passed to a handler that must not block. */
    public CompletableFuture<Void> onFailure(
        final CompletableFuture<Receipt> receipt, final Consumer<Throwable> handler)
    {
        final CompletableFuture<Void> result = host.newFuture();
        receipt.whenComplete((ignore, failure) ->
        {
            if (failure == null)
            {
                result.complete(null);
            }
            else
            {
                handler.accept(failure);
                result.completeExceptionally(failure);
            }
        });
        return result;
    }

    /**
     * Returns the exception for a negative result code.
     *
     * @param flow a topic's name, a destination's node ID, or a description.
     * @throws IllegalArgumentException with the supplied message if the operation was too long.
     */
    public HearsayException rejection(final long result, final Object flow, final Supplier<String> tooLong)
    {
        if (result == GossipClient.TOO_LONG)
        {
            throw new IllegalArgumentException(tooLong.get());
        }
        if (result == GossipClient.NOT_CONNECTED)
        {
            return new NotConfirmedException(
                "The node lost the connection to its engine, so the operation may or may not have been accepted.");
        }
        if (result == GossipClient.CLOSED)
        {
            return new NodeClosedException("The node is closed.");
        }

        return result == GossipClient.TABLE_FULL ?
            new TableFullException(NOT_ACCEPTED + OfferResult.TABLE_FULL.explanation() + ".") :
            backPressure(explainBackPressure(result, flow));
    }

    private static BackPressureException backPressure(final String cause)
    {
        return new BackPressureException(
            NOT_ACCEPTED + cause + (DirectCall.isActive() ? " " + DirectCall.explain("wait for capacity") : ""));
    }

    private String explainBackPressure(final long result, final Object flow)
    {
        if (result == DETACHED)
        {
            return "the node is not attached to its engine. Check that the engine is running.";
        }
        return result == TOO_MANY_FUTURES ? diagnosis.explainPendingFutures(flow) : diagnosis.explainFullQueue(flow);
    }

    public static OfferResult offerResult(final long result)
    {
        return isBackPressure(result) ? OfferResult.BACK_PRESSURED : OfferResult.of(result);
    }

    private static boolean isBackPressure(final long result)
    {
        return result == GossipClient.BACK_PRESSURED || result <= PACED;
    }

    /** Explains that a payload exceeds the client's limit, of which a header takes the given number of bytes. */
    public String explainTooLong(final TopicName name, final Payload payload, final int headerLength)
    {
        return "The encoded value is too long: it has " + (payload.length() - name.prefixLength()) +
            " bytes, but the limit is " + (client.api().maxMessageLength() - name.prefixLength() - headerLength) +
            ". Increase hearsay.publicationRingLength.";
    }

    /**
     * Makes an attempt, and repeats it during back pressure for the given time, but at most for the node's
     * <code>maxBlockTime</code>.
     *
     * @param startNs the current time.
     * @return a negative result code if the operation was rejected. The code is {@link GossipClient#NOT_CONNECTED} only
     *     if the connection was lost during the attempt, in which case the engine may have accepted the message.
     */
    public long offer(final Attempt attempt, final long startNs, final long timeoutNs)
    {
        long token = Wait.FIRST;
        for (long nowNs = startNs; isAccepting; nowNs = host.nanoTime())
        {
            final long result = client.connection().isConnected() ? attempt.attempt(nowNs) : DETACHED;
            if (!isBackPressure(result))
            {
                return result;
            }

            token = pause(attempt, result, token, startNs, timeoutNs);
            if (token == Wait.EXPIRED)
            {
                if (result != FairQueue.AWAIT_RING)
                {
                    return result;
                }
                token = Wait.FIRST; // The next attempt uses the queue.
            }
        }
        return GossipClient.CLOSED;
    }

    private long pause(
        final Attempt attempt, final long result, final long token, final long startNs, final long timeoutNs)
    {
        final long limitNs = DirectCall.isActive() ? 0 : Math.min(timeoutNs, maxBlockNs);
        final Wait wait = client.api().spaceWait();
        if (limitNs > 0 && (wait.engineInvoker() != null || host != Host.REAL))
        {
            attempt.retain(); // This thread runs callbacks while it waits, and they may use the same codec.
        }

        if (result == FairQueue.AWAIT_RING)
        {
            return wait.sleep(token, startNs, Math.min(limitNs, RING_WAIT_NS));
        }
        return (result == GossipClient.BACK_PRESSURED ? wait : wait.polling()).pause(token, startNs, limitNs);
    }

    /** Includes a failure that the application may not see in the next summary for the error handler. */
    public void report(final Throwable failure)
    {
        if (isAccepting)
        {
            lastUnreported = failure;
            unreportedCount.incrementAndGet();
        }
    }

    @Override
    public boolean onTimer(final long nowNs)
    {
        topics.flush(!isAccepting || client.engine().isClosing());
        if (unreportedCount.get() > 0 && (nowNs - reportDeadlineNs >= 0 || !isAccepting))
        {
            reportDeadlineNs = nowNs + REPORT_INTERVAL_NS;
            final long count = unreportedCount.getAndSet(0);
            final Throwable last = forLog(lastUnreported);
            errors.onError(count == 1 ? last : new Warning(
                Warning.Code.OPERATIONS_FAILED, count + " operations failed. The last failure was: " + last, last));
        }
        reportDropped();
        return false;
    }

    /** Omits the stack trace of a network condition. It makes a copy, because the application may have the original. */
    private static Throwable forLog(final Throwable failure)
    {
        if (failure instanceof NotConfirmedException)
        {
            return Warning.withoutStackTrace(new NotConfirmedException(failure.getMessage()));
        }
        return failure instanceof MemberUnreachableException ?
            Warning.withoutStackTrace(new MemberUnreachableException(failure.getMessage())) : failure;
    }

    private void reportDropped()
    {
        if (droppedCount.get() > 0)
        {
            errors.onError(new Warning(Warning.Code.CLOSED_UNACKNOWLEDGED,
                "Dropped " + droppedCount.getAndSet(0) + " queued messages, " +
                "because the node closed before other nodes acknowledged the earlier ones, or lost its engine. " +
                "Wait for the receipts before closing, or increase hearsay.closeTimeout."));
        }
    }

    /** Returns true if messages are waiting for space in a ring. */
    public boolean hasBacklog()
    {
        return topics.hasBacklog() || destinations.hasBacklog();
    }

    /** Returns the time until an operation may time out, or {@link Long#MAX_VALUE} if none is pending. */
    @Override
    public long idleNs(final long nowNs)
    {
        return Math.min(
            Math.min(tableReceipts.idleNs(nowNs), topicReceipts.idleNs(nowNs)),
            Math.min(topics.idleNs(nowNs), destinations.idleNs(nowNs)));
    }

    /** Feeds the rings, and completes the futures of the receipts that have an outcome. */
    @Override
    public int doWork(final long nowNs)
    {
        return topics.doWork(nowNs) + destinations.doWork(nowNs) +
            tableReceipts.poll(nowNs) + topicReceipts.poll(nowNs);
    }

    /** Rejects all further operations. Any thread may call this method. */
    public void stopAccepting()
    {
        isAccepting = false;
        client.wakePoller();
    }

    public boolean isAccepting()
    {
        return isAccepting;
    }

    @Override
    public int awaitedEvents()
    {
        return hasBacklog() ? ClientEvents.SPACE : 0;
    }

    @Override
    public void onPhase(final Phase phase)
    {
        if (phase == Phase.FLUSHING)
        {
            stopAccepting();
            topics.flush(true);
            destinations.flush(true);
        }
        else if (phase == Phase.COMPLETING)
        {
            CloseHelper.close(errors, this::close);
        }
        else if (phase == Phase.CLOSED)
        {
            stopAccepting();
        }
    }

    @Override
    public boolean drain(final Phase phase)
    {
        // An engine that closes waits for the receipts itself.
        return phase != Phase.FLUSHING || (isAttached ?
            !hasBacklog() && tableReceipts.isEmpty() && topicReceipts.isEmpty() :
            !hasBacklog() || !client.connection().isConnected());
    }

    /** Closes the client and resolves every pending future. */
    private void close()
    {
        try
        {
            final int abandonedCount = topics.close();
            if (abandonedCount > 0 && isAttached) // A closing engine announces them with its departure.
            {
                client.requests().announceAbandoned(abandonedCount);
            }
            destinations.close();
            reportDropped();
            doWork(host.nanoTime());
            // Close the client before failing the pending requests, so that no request can be accepted afterwards.
            client.close();
        }
        finally
        {
            client.requests().failPending();
            tableReceipts.close();
            topicReceipts.close();
        }
    }
}
