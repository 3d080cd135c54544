package io.hearsay.internal.client.request;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

import io.hearsay.GapCause;
import io.hearsay.Member;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.engine.TopicName;
import io.hearsay.internal.client.connection.Attachment;
import io.hearsay.internal.client.connection.ClientConnection;
import io.hearsay.internal.client.connection.ConnectionListener;
import io.hearsay.internal.client.delivery.DeliveredHeader;
import io.hearsay.internal.client.delivery.MessageGapHandler;
import io.hearsay.internal.client.delivery.PointToPointHandler;
import io.hearsay.internal.core.counters.EngineField;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.HeaderBlock;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.ManyToManyConcurrentArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Implements requests and responses for one client. Both are sent as ordinary point-to-point messages on two reserved
 * topics. Any thread may send requests and responses. Handlers run on the polling thread.
 * <p>
 * The messages have these formats, with field lengths in bytes:
 * <pre>
 *  request:   id (8)  topic (4)  timeout in ms (4, unsigned)  payload      big-endian
 *  response:  id (8)  status (1)  payload
 * </pre>
 * A request is delivered to every client of the destination engine, so one client may decline it while another
 * responds. A request therefore counts as declined only when all clients with a request handler have declined it. To
 * let the requester detect this, each declining response states how many clients have a handler.
 * <p>
 * A node that closes states the highest ID that it may still execute. If it then leaves without answering a later
 * request, the requester knows that it can send that request elsewhere.
 */
public final class Requests implements PointToPointHandler, ConnectionListener
{
    private static final int REQUEST_TOPIC = BatchFlyweight.REQUEST_TOPIC;
    private static final int RESPONSE_TOPIC = BatchFlyweight.RESPONSE_TOPIC;

    private static final int ID_LENGTH = Long.BYTES;
    private static final int TIMEOUT_OFFSET = ID_LENGTH + Integer.BYTES;
    private static final long MAX_TIMEOUT_MS = 0xFFFF_FFFFL;
    static final int REQUEST_HEADER_LENGTH = TIMEOUT_OFFSET + Integer.BYTES;

    private static final int RESPONSE_HEADER_LENGTH = ID_LENGTH + 1;

    private static final byte STATUS_OK = 0;
    private static final byte STATUS_FAILED = 1;
    private static final byte STATUS_DECLINED = 2;
    private static final byte STATUS_CLOSING = 3;
    private static final byte STATUS_OK_WITH_HEADERS = 4;
    private static final byte STATUS_UNDELIVERED = 5;
    private static final byte STATUS_ABANDONED = 6;
    private static final byte STATUS_DISCARDED = 7;
    private static final int MAX_REASON_CHARS = 300;
    private static final int MAX_CLOSING_NODES = 1_024;
    private static final int MAX_POOLED_HEADERS = 64;
    private static final DirectBuffer NOT_EXECUTED =
        new UnsafeBuffer("It did not execute the request.".getBytes(StandardCharsets.UTF_8));

    public static final DirectBuffer EMPTY = new UnsafeBuffer(0, 0);

    /** The polling thread sleeps for at most this long, so only a request with a shorter timeout has to wake it. */
    private static final long MAX_SLEEP_NS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps deadlines from overflowing. */
    private static final long MAX_TIMEOUT_NS = Long.MAX_VALUE / 4;

    private final OneWayNotices oneWayNotices;

    /** The application's request handler, or null if this client does not serve requests. */
    private final MessageHandler handler;
    private final Attachment attachment;
    private final Host host;
    private final Signal signal;

    /** The time from which deadlines are measured, so that they can be compared without overflow. */
    private final long startNs;
    private final PendingRequests pending;
    private final AtomicInteger offeringCount = new AtomicInteger();
    private final RequestWatermarks received = new RequestWatermarks();

    /** The highest request ID that each node that has recently begun to close may execute. Guarded by this object. */
    private final Long2ObjectHashMap<Long> closingNodes = new Long2ObjectHashMap<>();
    private final Queue<Long> closingOrder = new ArrayDeque<>();

    /** The unused header buffers. A thread-local buffer would retain the class loader after the client has closed. */
    private final Queue<UnsafeBuffer> headers = new ManyToManyConcurrentArrayQueue<>(MAX_POOLED_HEADERS);
    private volatile boolean hasSent;

    /**
     * The highest request ID issued before the client last reattached. Pending requests up to this ID must fail,
     * because their responses may have been lost with the old connection.
     */
    private volatile long lastStaleId;

    /** The caller must pass this object to {@link Attachment#connect}, as the handler and as a listener. */
    public Requests(final Attachment attachment, final ClientContext context)
    {
        this.attachment = attachment;
        signal = attachment.signal();
        handler = context.requestHandler();
        host = attachment.host();
        // The engine delivers every response to all of its clients, so each client starts counting at a random ID.
        pending = new PendingRequests(host.random());
        oneWayNotices = new OneWayNotices(pending.lastId(), context.topics());
        startNs = host.nanoTime();
    }

    long lastId()
    {
        return pending.lastId();
    }

    /**
     * Offers a request and returns the result. The request stays pending only if the offer succeeds.
     *
     * @param prefix the start of the payload, which may be empty. The buffer has the rest.
     */
    public long request(
        final long nodeId,
        final DirectBuffer prefix,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic,
        final long timeoutNs,
        final ResponseHandler responseHandler)
    {
        final long deadlineNs = nowNs() + Math.max(0, Math.min(timeoutNs, MAX_TIMEOUT_NS));
        Objects.requireNonNull(responseHandler, "handler");
        offeringCount.incrementAndGet();
        final long id = pending.add(nodeId, deadlineNs, responseHandler);
        if (timeoutNs < MAX_SLEEP_NS)
        {
            signal.signal(); // The polling thread may be sleeping for longer.
        }

        long result = -1;
        try
        {
            final UnsafeBuffer header = takeHeader(id, REQUEST_HEADER_LENGTH + prefix.capacity());
            header.putBytes(REQUEST_HEADER_LENGTH, prefix, 0, prefix.capacity());
            header.putInt(ID_LENGTH, topic, BIG_ENDIAN);
            final long timeoutMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, timeoutNs)) + 1;
            header.putInt(TIMEOUT_OFFSET, (int)Math.min(MAX_TIMEOUT_MS, timeoutMs), BIG_ENDIAN);
            result = send(nodeId, header, buffer, offset, length, REQUEST_TOPIC);
            return result;
        }
        finally
        {
            if (result < 0)
            {
                pending.remove(nodeId, id);
            }
            offeringCount.decrementAndGet();
        }
    }

    /** Accepts a request whose deadline has passed. It is never sent, and times out in the next poll. */
    public long expire(final long nodeId, final int length, final ResponseHandler responseHandler)
    {
        attachment.requireReceiving();
        if (attachment.isTerminated())
        {
            return GossipClient.CLOSED;
        }
        if (length > attachment.current().pointToPoint.maxMessageLength() - REQUEST_HEADER_LENGTH)
        {
            return GossipClient.TOO_LONG;
        }

        pending.add(nodeId, nowNs(), Objects.requireNonNull(responseHandler, "handler"));
        signal.signal();
        return 1;
    }

    /** Offers a point-to-point message that expects no response. The caller has checked the authorization rules. */
    public long offerOneWay(
        final long nodeId,
        final DirectBuffer prefix,
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int topic)
    {
        onSending(EMPTY, topic);
        return attachment.offerTo(nodeId, prefix, buffer, offset, length, topic);
    }

    private UnsafeBuffer takeHeader(final long id, final int length)
    {
        final UnsafeBuffer pooled = headers.poll();
        final UnsafeBuffer header = pooled != null && pooled.byteArray().length >= length ?
            pooled : new UnsafeBuffer(new byte[Math.max(REQUEST_HEADER_LENGTH, length)]);
        header.wrap(header.byteArray(), 0, length);
        header.putLong(0, id, BIG_ENDIAN);
        return header;
    }

    private UnsafeBuffer responseHeader(final long id, final byte status, final int length)
    {
        final UnsafeBuffer header = takeHeader(id, length);
        header.putByte(ID_LENGTH, status);
        return header;
    }

    /** Offers a message, and returns its header buffer to the pool. */
    private long send(
        final long nodeId,
        final UnsafeBuffer header,
        final DirectBuffer body,
        final int offset,
        final int length,
        final int topic)
    {
        onSending(header, topic);
        final long result = attachment.offerTo(nodeId, header, body, offset, length, topic);
        headers.offer(header);
        return result;
    }

    public long respond(final MessageHeader request, final DirectBuffer buffer, final int offset, final int length)
    {
        return respond(request, STATUS_OK, buffer, offset, length);
    }

    /** Sends a response with a header block, which is empty if there are no headers. */
    public long respond(final MessageHeader request, final DirectBuffer block, final DirectBuffer value)
    {
        final byte status = block.capacity() == 0 ? STATUS_OK : STATUS_OK_WITH_HEADERS;
        final UnsafeBuffer header = responseHeader(idOf(request), status, RESPONSE_HEADER_LENGTH + block.capacity());
        header.putBytes(RESPONSE_HEADER_LENGTH, block, 0, block.capacity());
        return send(request.nodeId(), header, value, 0, value.capacity(), RESPONSE_TOPIC);
    }

    public int maxResponseLength()
    {
        return attachment.current().main.maxMessageLength() - RESPONSE_HEADER_LENGTH;
    }

    private long respond(
        final MessageHeader request, final byte status, final DirectBuffer buffer, final int offset, final int length)
    {
        final UnsafeBuffer header = responseHeader(idOf(request), status, RESPONSE_HEADER_LENGTH);
        return send(request.nodeId(), header, buffer, offset, length, RESPONSE_TOPIC);
    }

    private static long idOf(final MessageHeader request)
    {
        if (!(request instanceof DeliveredHeader delivered) || delivered.requestId() == DeliveredHeader.NO_REQUEST)
        {
            throw new IllegalArgumentException(
                "The header does not belong to a request. To respond after the request handler returns, copy() its " +
                "header first.");
        }
        return delivered.requestId();
    }

    public long fail(final MessageHeader request, final String reason)
    {
        final String text = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
        final DirectBuffer bytes = new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
        return respond(request, STATUS_FAILED, bytes, 0, bytes.capacity());
    }

    public long decline(final MessageHeader request, final String reason)
    {
        final DirectBuffer text = reason.isEmpty() ? EMPTY : new UnsafeBuffer(reason.getBytes(StandardCharsets.UTF_8));
        final UnsafeBuffer header =
            responseHeader(idOf(request), STATUS_DECLINED, RESPONSE_HEADER_LENGTH + Integer.BYTES);
        header.putInt(RESPONSE_HEADER_LENGTH, handlerCount(), BIG_ENDIAN);
        return send(request.nodeId(), header, text, 0, text.capacity(), RESPONSE_TOPIC);
    }

    /**
     * Returns an offer that tells a node that this client executes no more requests than it has received so far. The
     * offer returns 0 if another client may execute them. Only the polling thread may call this method.
     */
    public LongSupplier closingNotice(final long nodeId)
    {
        final long lastId = received.of(nodeId, nowNs());
        return () -> handlerCount() > 1 ? 0 : announce(nodeId, STATUS_CLOSING, lastId);
    }

    /** Gives all members a gap for broadcasts that this client has accepted, but will not pass to its engine. */
    public void announceAbandoned(final int count)
    {
        attachment.current().view.allMembers().stream().filter(Member::isPresent)
            .forEach(member -> announce(member.nodeId(), STATUS_ABANDONED, count));
    }

    /** Notifies a node that this client is discarding its one-way messages. Returns false if the offer fails. */
    public boolean announceUndelivered(final long nodeId)
    {
        return announce(nodeId, STATUS_UNDELIVERED, 0) > 0;
    }

    /** Lets the engine count and log a member that advertises an endpoint which it may not serve. */
    public void reportUnauthorizedServer(final long nodeId, final String endpoint)
    {
        final DirectBuffer name = new UnsafeBuffer(endpoint.getBytes(StandardCharsets.UTF_8));
        offerOneWay(nodeId, EMPTY, name, 0, name.capacity(), BatchFlyweight.MEMBER_TOPIC);
    }

    /**
     * Describes a one-way message without a subscriber. Returns null if the engine does not count its receivers, or no
     * longer counts this client, which would then mistake another client for itself.
     */
    public Discard newDiscard(final long senderId, final int topic, final TopicName name, final long sequence)
    {
        final ClientConnection connection = attachment.current();
        final int receiverCount = connection.view.receiverCount();
        return receiverCount <= 0 || !connection.isAttached() ? null :
            new Discard(senderId, topic, name, sequence, sequence, 1, clientKey(), receiverCount);
    }

    /** Sends a loss to its sender, and any other discard to this engine's clients. Returns false if the offer fails. */
    public boolean announce(final Discard discard)
    {
        final DirectBuffer body = OneWayNotices.encode(discard);
        if (discard.isLoss())
        {
            return announce(discard.senderId(), STATUS_UNDELIVERED, body) > 0;
        }
        return announce(attachment.current().nodeId(), STATUS_DISCARDED, body) > 0;
    }

    /** Returns the next discard of this engine's clients, or null. Only the polling thread may call this method. */
    public Discard pollDiscard()
    {
        return oneWayNotices.poll(attachment.current().nodeId());
    }

    /** Returns the {@link Discard#clientKey()} of this client. */
    public long clientKey()
    {
        return oneWayNotices.clientKey;
    }

    /** Sends a notice, which has a value in place of the request ID. Returns the result of the offer. */
    private long announce(final long nodeId, final byte status, final long value)
    {
        return send(nodeId, responseHeader(value, status, RESPONSE_HEADER_LENGTH), EMPTY, 0, 0, RESPONSE_TOPIC);
    }

    /** Sends a notice that has a body. Returns the result of the offer. */
    private long announce(final long nodeId, final byte status, final DirectBuffer body)
    {
        final UnsafeBuffer header = responseHeader(DeliveredHeader.NO_REQUEST, status, RESPONSE_HEADER_LENGTH);
        return send(nodeId, header, body, 0, body.capacity(), RESPONSE_TOPIC);
    }

    /** Passes a client's notice of lost messages to a handler. Returns false for other messages. */
    private boolean onLossNotice(
        final DirectBuffer payload,
        final int offset,
        final int length,
        final DeliveredHeader header,
        final GapHandler handler)
    {
        final boolean isResponse = header.topic() == RESPONSE_TOPIC && length >= RESPONSE_HEADER_LENGTH;
        final int status = isResponse ? payload.getByte(offset + ID_LENGTH) : -1;
        final int bodyOffset = offset + RESPONSE_HEADER_LENGTH;
        final int bodyLength = length - RESPONSE_HEADER_LENGTH;
        if (status == STATUS_DISCARDED && bodyLength >= OneWayNotices.DISCARD_LENGTH)
        {
            onDiscard(header.nodeId(), payload, bodyOffset, bodyLength, handler instanceof MessageGapHandler);
            return true;
        }

        if (status == STATUS_UNDELIVERED && bodyLength >= OneWayNotices.LOSS_LENGTH)
        {
            oneWayNotices.onLoss(header.nodeId(), payload, bodyOffset, bodyLength, handler);
        }
        else if (status == STATUS_UNDELIVERED && hasSent)
        {
            handler.onGap(header.nodeId(), 1, 1, GapCause.MEMBER_UNREACHABLE);
        }
        else if (status == STATUS_ABANDONED)
        {
            // The messages never had sequence numbers, so the range begins at the notice's number.
            final long count = Math.max(1, Math.min(Integer.MAX_VALUE, payload.getLong(offset, BIG_ENDIAN)));
            handler.onGap(header.nodeId(), header.lastSequence(), header.lastSequence() + count - 1, GapCause.LOST);
        }
        return status == STATUS_UNDELIVERED || status == STATUS_ABANDONED;
    }

    private void onDiscard(
        final long nodeId, final DirectBuffer payload, final int offset, final int length, final boolean isNode)
    {
        if (isNode)
        {
            oneWayNotices.add(nodeId, payload, offset, length);
            return;
        }

        final DirectBuffer confirmation = oneWayNotices.confirm(payload, offset);
        if (confirmation != null)
        {
            announce(nodeId, STATUS_DISCARDED, confirmation);
        }
    }

    /** Records that the client is sending a point-to-point message. Every client declines, so that does not count. */
    private void onSending(final DirectBuffer header, final int topic)
    {
        final int status = topic == RESPONSE_TOPIC && header.capacity() > ID_LENGTH ? header.getByte(ID_LENGTH) : -1;
        if (!hasSent && status != STATUS_DECLINED && status != STATUS_DISCARDED)
        {
            hasSent = true;
        }
        if (header.capacity() == 0)
        {
            oneWayNotices.onSending(topic);
        }
    }

    @Override
    public boolean hasSent()
    {
        return hasSent;
    }

    /** Returns true if a node has announced that it executes no more requests. */
    public synchronized boolean isClosing(final long nodeId)
    {
        return closingNodes.containsKey(nodeId);
    }

    private synchronized boolean mayExecute(final long nodeId, final long id)
    {
        return !isClosing(nodeId) || id <= closingNodes.get(nodeId);
    }

    public boolean hasPending()
    {
        return pending.earliestDeadlineNs() != Long.MAX_VALUE;
    }

    /** Returns true while a pending request may still be rejected, in which case its handler must not be called. */
    private boolean isOffering()
    {
        return offeringCount.get() > 0;
    }

    private int handlerCount()
    {
        return (int)attachment.current().view.field(EngineField.REQUEST_HANDLERS);
    }

    @Override
    public void onReservedMessage(
        final DirectBuffer payload,
        final int offset,
        final int length,
        final DeliveredHeader header,
        final GapHandler gaps)
    {
        if (!onLossNotice(payload, offset, length, header, gaps))
        {
            onMessage(payload, offset, length, header);
        }
    }

    /** Dispatches a request or response. Truncated messages and responses to unknown requests are ignored. */
    private void onMessage(final DirectBuffer payload, final int offset, final int length, final DeliveredHeader header)
    {
        if (header.topic() == REQUEST_TOPIC && length >= REQUEST_HEADER_LENGTH &&
            payload.getLong(offset, BIG_ENDIAN) != DeliveredHeader.NO_REQUEST)
        {
            onRequest(payload, offset, length, header);
        }
        else if (header.topic() == RESPONSE_TOPIC && length >= RESPONSE_HEADER_LENGTH)
        {
            final long id = payload.getLong(offset, BIG_ENDIAN);
            final byte status = payload.getByte(offset + ID_LENGTH);
            final int bodyOffset = offset + RESPONSE_HEADER_LENGTH;
            final int bodyLength = length - RESPONSE_HEADER_LENGTH;
            switch (status)
            {
                case STATUS_CLOSING -> onClosing(header.nodeId(), id);
                case STATUS_DECLINED -> onDeclined(header.nodeId(), id, payload, bodyOffset, bodyLength);
                default -> onResponse(pending.remove(header.nodeId(), id), status, payload, bodyOffset, bodyLength);
            }
        }
    }

    private void onClosing(final long nodeId, final long lastExecutedId)
    {
        synchronized (this)
        {
            if (closingNodes.put(nodeId, Long.valueOf(lastExecutedId)) == null)
            {
                closingOrder.add(nodeId);
            }
            if (closingOrder.size() > MAX_CLOSING_NODES)
            {
                closingNodes.remove(closingOrder.remove());
            }
        }

        // The node may take seconds to depart, and cannot decline these requests in all of that time.
        Arrays.stream(pending.idsTo(nodeId)).filter(id -> id > lastExecutedId)
            .forEach(id -> complete(nodeId, id, ResponseHandler.Outcome.MEMBER_UNREACHABLE, NOT_EXECUTED));
    }

    private void onDeclined(
        final long nodeId, final long id, final DirectBuffer payload, final int offset, final int length)
    {
        final int reasonOffset = offset + Integer.BYTES;
        final int reasonLength = length - Integer.BYTES;
        if (reasonLength < 0 ||
            !pending.decline(nodeId, id, payload.getInt(offset, BIG_ENDIAN), payload, reasonOffset, reasonLength))
        {
            return;
        }

        final DirectBuffer earlierReason = pending.declineReason(nodeId, id);
        if (reasonLength == 0 && earlierReason != null)
        {
            complete(nodeId, id, ResponseHandler.Outcome.NO_RESPONDER, earlierReason);
        }
        else
        {
            onResponse(pending.remove(nodeId, id), STATUS_DECLINED, payload, reasonOffset, reasonLength);
        }
    }

    /** Completes a request. The handler is null if the request was not pending. */
    private static void onResponse(
        final ResponseHandler target, final byte status, final DirectBuffer payload, final int offset, final int length)
    {
        if (status == STATUS_OK_WITH_HEADERS)
        {
            final int blockLength = HeaderBlock.length(payload, offset, length);
            if (target instanceof HeaderReceiver receiver)
            {
                receiver.onHeaders(payload, offset, blockLength);
            }
            onResponse(target, STATUS_OK, payload, offset + blockLength, length - blockLength);
        }
        else if (target != null)
        {
            final ResponseHandler.Outcome outcome;
            if (status == STATUS_OK)
            {
                outcome = ResponseHandler.Outcome.OK;
            }
            else if (status == STATUS_DECLINED)
            {
                outcome = ResponseHandler.Outcome.NO_RESPONDER;
            }
            else
            {
                outcome = ResponseHandler.Outcome.REMOTE_FAILURE;
            }
            target.onResponse(outcome, payload, offset, length);
        }
    }

    private void onRequest(final DirectBuffer payload, final int offset, final int length, final DeliveredHeader header)
    {
        header.beginRequest(
            payload.getLong(offset, BIG_ENDIAN),
            payload.getInt(offset + ID_LENGTH, BIG_ENDIAN),
            Integer.toUnsignedLong(payload.getInt(offset + TIMEOUT_OFFSET, BIG_ENDIAN)));
        final long nowNs = nowNs();
        received.onRequest(header.nodeId(), header.requestId(), nowNs + header.requestTimeoutNs(), nowNs);
        try
        {
            if (handler != null)
            {
                handler.onMessage(payload, offset + REQUEST_HEADER_LENGTH, length - REQUEST_HEADER_LENGTH, header);
            }
            else if (!header.isHistory() && handlerCount() == 0)
            {
                decline(header, "");
            }
        }
        catch (final Throwable ex)
        {
            fail(header, "the responder threw " + ErrorLogger.describe(ex));
            throw ex;
        }
        finally
        {
            header.endRequest();
        }
    }

    /**
     * Fails all pending requests to a node that has left or failed, or for which the engine has reported undeliverable
     * messages. The report does not identify the messages, so any of the requests may have been lost. The
     * outcome has a reason only if the request is known not to have been executed.
     */
    @Override
    public void onUndeliverable(final long destinationId)
    {
        // A handler may send further requests, which this report does not concern.
        final long maxId = lastId();
        for (long id = pending.oldestTo(destinationId); id <= maxId; id = pending.oldestTo(destinationId))
        {
            final DirectBuffer reason = mayExecute(destinationId, id) ? EMPTY : NOT_EXECUTED;
            complete(destinationId, id, ResponseHandler.Outcome.MEMBER_UNREACHABLE, reason);
        }
    }

    @Override
    public void onReplacing(final ClientConnection lost, final ClientConnection next)
    {
        lastStaleId = lastId();
    }

    @Override
    public void onDrained()
    {
        onDisconnected(lastStaleId);
    }

    /** Returns true if no response can arrive any more. A node fails these requests itself when its engine ends. */
    public boolean hasOrphans(final ClientConnection connection)
    {
        return hasPending() && attachment.followsEngineRestarts() && connection.isOver() && connection.isDrained();
    }

    /** Fails the requests for which no response can arrive any more. Must follow each poll that finds no message. */
    public void failOrphans()
    {
        final ClientConnection connection = attachment.polled();
        final long lastId = lastId();
        if (hasOrphans(connection) && !isOffering() && connection == attachment.current())
        {
            onDisconnected(lastId);
        }
    }

    /** Fails all pending requests. The client must have been closed. */
    public void failPending()
    {
        onDisconnected(lastId());
    }

    /**
     * Fails the pending requests with IDs up to and including {@code lastAffectedId}. Their responses may have been
     * lost when the client was disconnected from the engine.
     */
    private void onDisconnected(final long lastAffectedId)
    {
        pending.all().stream().filter(key -> key.id() - lastAffectedId <= 0)
            .forEach(key -> complete(key.destinationId(), key.id(), ResponseHandler.Outcome.DISCONNECTED, EMPTY));
    }

    /** Fails the pending requests whose timeout has expired. */
    public void onPoll()
    {
        if (idleNs() <= 0)
        {
            final long nowNs = nowNs();
            final long maxId = lastId();
            ResponseHandler due;
            while ((due = pending.removeDue(nowNs, maxId)) != null)
            {
                due.onResponse(ResponseHandler.Outcome.TIMEOUT, EMPTY, 0, 0);
            }
        }
    }

    /** Returns the nanoseconds until {@link #onPoll()} must be called. */
    public long idleNs()
    {
        final long deadlineNs = pending.earliestDeadlineNs();
        return deadlineNs == Long.MAX_VALUE ? Long.MAX_VALUE : Math.min(MAX_SLEEP_NS, deadlineNs - nowNs());
    }

    private long nowNs()
    {
        return host.nanoTime() - startNs;
    }

    private void complete(
        final long nodeId, final long id, final ResponseHandler.Outcome outcome, final DirectBuffer reason)
    {
        final ResponseHandler target = pending.remove(nodeId, id);
        if (target != null)
        {
            target.onResponse(outcome, reason, 0, reason.capacity());
        }
    }
}
