package io.hearsay.internal.client;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

import io.hearsay.GapCause;
import io.hearsay.engine.GapHandler;
import io.hearsay.engine.MessageHandler;
import io.hearsay.engine.MessageHeader;
import io.hearsay.engine.ResponseHandler;
import io.hearsay.internal.client.PendingRequests.Request;
import io.hearsay.internal.core.wire.HeaderBlock;
import io.hearsay.internal.host.ErrorLogger;
import io.hearsay.internal.host.Host;
import io.hearsay.internal.host.Signal;
import org.agrona.DirectBuffer;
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
final class Requests
{
    static final int REQUEST_TOPIC = Integer.MIN_VALUE;
    static final int RESPONSE_TOPIC = Integer.MIN_VALUE + 1;

    private static final int ID_LENGTH = Long.BYTES;
    private static final int TIMEOUT_OFFSET = ID_LENGTH + Integer.BYTES;
    private static final long MAX_TIMEOUT_MS = 0xFFFF_FFFFL;
    static final int REQUEST_HEADER_LENGTH = TIMEOUT_OFFSET + Integer.BYTES;

    static final int RESPONSE_HEADER_LENGTH = ID_LENGTH + 1;

    static final byte STATUS_OK = 0;
    private static final byte STATUS_FAILED = 1;
    private static final byte STATUS_DECLINED = 2;
    private static final byte STATUS_CLOSING = 3;
    static final byte STATUS_OK_WITH_HEADERS = 4;
    static final byte STATUS_UNDELIVERED = 5;
    static final byte STATUS_ABANDONED = 6;
    private static final int MAX_REASON_CHARS = 300;
    private static final int MAX_CLOSING_NODES = 1_024;
    private static final DirectBuffer NOT_EXECUTED =
        new UnsafeBuffer("It did not execute the request.".getBytes(StandardCharsets.UTF_8));

    static final DirectBuffer EMPTY = new UnsafeBuffer(0, 0);

    /** The polling thread sleeps for at most this long, so only a request with a shorter timeout has to wake it. */
    private static final long MAX_SLEEP_NS = TimeUnit.SECONDS.toNanos(1);

    /** Keeps deadlines from overflowing. */
    private static final long MAX_TIMEOUT_NS = Long.MAX_VALUE / 4;

    /** The application's request handler, or null if this client does not serve requests. */
    private final MessageHandler handler;
    private final Host host;
    private final Signal signal;

    /** The time from which deadlines are measured, so that they can be compared without overflow. */
    private final long startNs;
    private final PendingRequests pending = new PendingRequests();
    private final RequestWatermarks received = new RequestWatermarks();

    /** The highest request ID that each node that has recently begun to close may execute. */
    private final Map<Long, Long> closingNodes = Collections.synchronizedMap(new LinkedHashMap<>()
    {
        @Override
        protected boolean removeEldestEntry(final Map.Entry<Long, Long> eldest)
        {
            return size() > MAX_CLOSING_NODES;
        }
    });
    /**
     * The most recently assigned request ID. Each client starts counting at a random value, because the engine delivers
     * every response to all of its clients. If two clients used the same request IDs, they would accept each other's
     * responses.
     */
    private final AtomicLong lastId;
    private Sender sender;
    private volatile boolean hasSent;
    private LongSupplier handlerCount;

    /** A function that tries to send a message, made of a header and a body, to one node. */
    @FunctionalInterface
    interface Sender
    {
        long offerTo(long nodeId, DirectBuffer header, DirectBuffer body, int offset, int length, int topic);
    }

    Requests(final MessageHandler handler, final Host host, final Signal signal)
    {
        this.signal = signal;
        this.handler = handler;
        this.host = host;
        lastId = new AtomicLong(host.random());
        startNs = host.nanoTime();
    }

    /**
     * Sets the function that sends responses, and the function that counts the request handlers attached to the engine.
     * Call this method before the first poll.
     */
    void bind(final Sender responseSender, final LongSupplier engineHandlerCount)
    {
        sender = responseSender;
        handlerCount = engineHandlerCount;
    }

    long lastId()
    {
        return lastId.get();
    }

    /** Registers a pending request before it is sent, and returns the request ID. */
    long register(final long destinationId, final long timeoutNs, final ResponseHandler responseHandler)
    {
        final long id = lastId.incrementAndGet();
        final long deadlineNs = nowNs() + Math.max(0, Math.min(timeoutNs, MAX_TIMEOUT_NS));
        pending.add(new Request(destinationId, id, deadlineNs, responseHandler, new PendingRequests.Declines()));
        if (timeoutNs < MAX_SLEEP_NS)
        {
            signal.signal(); // The polling thread may be sleeping for longer.
        }
        return id;
    }

    static DirectBuffer requestHeader(final long id, final int topic, final long timeoutNs)
    {
        final UnsafeBuffer header = new UnsafeBuffer(new byte[REQUEST_HEADER_LENGTH]);
        header.putLong(0, id, BIG_ENDIAN);
        header.putInt(ID_LENGTH, topic, BIG_ENDIAN);
        final long timeoutMs = TimeUnit.NANOSECONDS.toMillis(Math.max(0, timeoutNs)) + 1;
        header.putInt(TIMEOUT_OFFSET, (int)Math.min(MAX_TIMEOUT_MS, timeoutMs), BIG_ENDIAN);
        return header;
    }

    long respond(
        final MessageHeader request, final byte status, final DirectBuffer buffer, final int offset, final int length)
    {
        if (!(request instanceof DeliveredHeader delivered) || delivered.requestId == DeliveredHeader.NO_REQUEST)
        {
            throw new IllegalArgumentException(
                "The header does not belong to a request. To respond after the request handler returns, copy() its " +
                "header first.");
        }

        final UnsafeBuffer header = new UnsafeBuffer(new byte[RESPONSE_HEADER_LENGTH]);
        header.putLong(0, delivered.requestId, BIG_ENDIAN);
        header.putByte(ID_LENGTH, status);
        return sender.offerTo(request.nodeId(), header, buffer, offset, length, RESPONSE_TOPIC);
    }

    long fail(final MessageHeader request, final String reason)
    {
        final String text = reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS));
        final DirectBuffer bytes = new UnsafeBuffer(text.getBytes(StandardCharsets.UTF_8));
        return respond(request, STATUS_FAILED, bytes, 0, bytes.capacity());
    }

    long decline(final MessageHeader request, final String reason)
    {
        final byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Integer.BYTES + text.length]);
        payload.putBytes(Integer.BYTES, text);
        payload.putInt(0, handlerCount(), BIG_ENDIAN);
        return respond(request, STATUS_DECLINED, payload, 0, payload.capacity());
    }

    /**
     * Tells a node that none of its further requests will be executed, unless another client may execute them. Returns
     * the result of the offer, or 0.
     */
    long announceClosing(final long nodeId, final long lastId)
    {
        return handlerCount() > 1 ? 0 : announce(nodeId, STATUS_CLOSING, lastId);
    }

    /** Sends a notice, which has a value in place of the request ID. Returns the result of the offer. */
    long announce(final long nodeId, final byte status, final long value)
    {
        final UnsafeBuffer header = new UnsafeBuffer(new byte[RESPONSE_HEADER_LENGTH]);
        header.putLong(0, value, BIG_ENDIAN);
        header.putByte(ID_LENGTH, status);
        return sender.offerTo(nodeId, header, EMPTY, 0, 0, RESPONSE_TOPIC);
    }

    /** Passes a closing client's notice of lost messages to a handler. Returns false for other messages. */
    boolean onLossNotice(
        final DirectBuffer payload,
        final int offset,
        final int length,
        final DeliveredHeader header,
        final GapHandler handler)
    {
        final boolean isResponse = header.topic == RESPONSE_TOPIC && length >= RESPONSE_HEADER_LENGTH;
        final int status = isResponse ? payload.getByte(offset + ID_LENGTH) : -1;
        if (status == STATUS_UNDELIVERED && hasSent)
        {
            handler.onGap(header.origin, 1, 1, GapCause.UNDELIVERABLE);
        }
        else if (status == STATUS_ABANDONED)
        {
            // The messages never had sequence numbers, so the range begins at the notice's number.
            final long count = Math.max(1, Math.min(Integer.MAX_VALUE, payload.getLong(offset, BIG_ENDIAN)));
            handler.onGap(header.origin, header.lastSequence(), header.lastSequence() + count - 1, GapCause.LOST);
        }
        return status == STATUS_UNDELIVERED || status == STATUS_ABANDONED;
    }

    /** Records that the client is sending a point-to-point message. */
    void onSending()
    {
        if (!hasSent)
        {
            hasSent = true;
        }
    }

    /** A destination's report of undelivered messages reaches all clients, but concerns only those that have sent. */
    boolean hasSent()
    {
        return hasSent;
    }

    /** Returns the ID to pass to {@link #announceClosing}. Only the polling thread may call this method. */
    long lastReceivedId(final long nodeId)
    {
        return received.of(nodeId, nowNs());
    }

    boolean isClosing(final long nodeId)
    {
        return closingNodes.containsKey(nodeId);
    }

    boolean hasPending()
    {
        return pending.earliestDeadlineNs() != Long.MAX_VALUE;
    }

    private int handlerCount()
    {
        return (int)handlerCount.getAsLong();
    }

    /** Removes a pending request that could not be sent, without calling its handler. */
    void cancel(final long destinationId, final long id)
    {
        final Request request = pending.find(destinationId, id);
        if (request != null)
        {
            pending.remove(request);
        }
    }

    /** Returns true if the message is a request or response, which bypasses the ordinary message handler. */
    static boolean isReserved(final DeliveredHeader header)
    {
        return header.topic <= RESPONSE_TOPIC && header.isPointToPoint();
    }

    /** Dispatches a request or response. Truncated messages and responses to unknown requests are ignored. */
    void onMessage(final DirectBuffer payload, final int offset, final int length, final DeliveredHeader header)
    {
        if (header.topic == REQUEST_TOPIC && length >= REQUEST_HEADER_LENGTH &&
            payload.getLong(offset, BIG_ENDIAN) != DeliveredHeader.NO_REQUEST)
        {
            onRequest(payload, offset, length, header);
        }
        else if (header.topic == RESPONSE_TOPIC && length >= RESPONSE_HEADER_LENGTH)
        {
            final long id = payload.getLong(offset, BIG_ENDIAN);
            final byte status = payload.getByte(offset + ID_LENGTH);
            final Request request = pending.find(header.origin, id);
            if (status == STATUS_CLOSING)
            {
                closingNodes.put(header.origin, id);
                // The node may take seconds to depart, and cannot decline these requests in all of that time.
                pending.to(header.origin).stream().filter(later -> later.id() > id && pending.remove(later))
                    .forEach(later -> later.handler().onResponse(
                    ResponseHandler.Outcome.UNDELIVERABLE, NOT_EXECUTED, 0, NOT_EXECUTED.capacity()));
            }
            else if (request != null)
            {
                onResponse(request, status, payload, offset + RESPONSE_HEADER_LENGTH, length - RESPONSE_HEADER_LENGTH);
            }
        }
    }

    private void onResponse(
        final Request request, final byte status, final DirectBuffer payload, final int offset, final int length)
    {
        if (status == STATUS_DECLINED)
        {
            if (length >= Integer.BYTES &&
                request.declines().add(payload, offset + Integer.BYTES, length - Integer.BYTES) >=
                payload.getInt(offset, BIG_ENDIAN) && pending.remove(request))
            {
                final DirectBuffer reason = request.declines().reason();
                request.handler().onResponse(ResponseHandler.Outcome.NO_RESPONDER, reason, 0, reason.capacity());
            }
        }
        else if (status == STATUS_OK_WITH_HEADERS)
        {
            final int blockLength = HeaderBlock.length(payload, offset, length);
            if (request.handler() instanceof HeaderReceiver receiver)
            {
                receiver.onHeaders(payload, offset, blockLength);
            }
            onResponse(request, STATUS_OK, payload, offset + blockLength, length - blockLength);
        }
        else if (pending.remove(request))
        {
            final ResponseHandler.Outcome outcome =
                status == STATUS_OK ? ResponseHandler.Outcome.OK : ResponseHandler.Outcome.FAILED;
            request.handler().onResponse(outcome, payload, offset, length);
        }
    }

    private void onRequest(final DirectBuffer payload, final int offset, final int length, final DeliveredHeader header)
    {
        header.requestId = payload.getLong(offset, BIG_ENDIAN);
        header.topic = payload.getInt(offset + ID_LENGTH, BIG_ENDIAN);
        header.requestTimeoutMs = Integer.toUnsignedLong(payload.getInt(offset + TIMEOUT_OFFSET, BIG_ENDIAN));
        final long nowNs = nowNs();
        received.onRequest(header.origin, header.requestId, nowNs + header.requestTimeoutNs(), nowNs);
        try
        {
            if (handler != null)
            {
                handler.onMessage(payload, offset + REQUEST_HEADER_LENGTH, length - REQUEST_HEADER_LENGTH, header);
            }
            else if (!header.isHistory && handlerCount() == 0)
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
            header.requestId = DeliveredHeader.NO_REQUEST;
            // Reset the header's topic to REQUEST_TOPIC, because the next message in the batch reuses this header. The
            // topic was changed temporarily so that the handler would see the application's topic.
            header.topic = REQUEST_TOPIC;
        }
    }

    /**
     * Fails all pending requests to a node that has left or failed, or for which the engine has reported undeliverable
     * messages. The report does not identify the messages, so any of the requests may have been lost. The
     * outcome has a reason only if the request is known not to have been executed.
     */
    void onUndeliverable(final long destinationId)
    {
        final long lastExecutedId = closingNodes.getOrDefault(destinationId, Long.MAX_VALUE);
        for (final Request request : pending.to(destinationId))
        {
            if (pending.remove(request))
            {
                final DirectBuffer reason = request.id() > lastExecutedId ? NOT_EXECUTED : EMPTY;
                request.handler().onResponse(ResponseHandler.Outcome.UNDELIVERABLE, reason, 0, reason.capacity());
            }
        }
    }

    /**
     * Fails the pending requests with IDs up to and including {@code lastAffectedId}. Their responses may have been
     * lost when the client was disconnected from the engine.
     */
    void onDisconnected(final long lastAffectedId)
    {
        pending.dueBy(Long.MAX_VALUE).stream().filter(request -> request.id() - lastAffectedId <= 0)
            .forEach(request -> complete(request, ResponseHandler.Outcome.DISCONNECTED));
    }

    /** Fails the pending requests whose timeout has expired. */
    void onPoll()
    {
        if (idleNs() <= 0)
        {
            pending.dueBy(nowNs()).forEach(request -> complete(request, ResponseHandler.Outcome.TIMED_OUT));
        }
    }

    /** Returns the nanoseconds until {@link #onPoll()} must be called. */
    long idleNs()
    {
        final long deadlineNs = pending.earliestDeadlineNs();
        return deadlineNs == Long.MAX_VALUE ? Long.MAX_VALUE : Math.min(MAX_SLEEP_NS, deadlineNs - nowNs());
    }

    private long nowNs()
    {
        return host.nanoTime() - startNs;
    }

    private void complete(final Request request, final ResponseHandler.Outcome outcome)
    {
        if (pending.remove(request))
        {
            request.handler().onResponse(outcome, EMPTY, 0, 0);
        }
    }
}
