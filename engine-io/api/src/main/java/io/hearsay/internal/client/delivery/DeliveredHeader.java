package io.hearsay.internal.client.delivery;

import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

import io.hearsay.Member;
import io.hearsay.engine.MessageHeader;
import io.hearsay.internal.core.wire.BatchFlyweight;

/** Implements {@link MessageHeader}. The client sets the fields before each call of a handler. */
public final class DeliveredHeader implements MessageHeader
{
    public static final long NO_REQUEST = 0;

    long origin;
    long sequence;

    /** The sequence number of the message's last fragment, by which the messages of a stream are ordered. */
    long lastSequence;
    long publishedMs;
    int topic;
    int hops;
    boolean isHistory;
    boolean isLocal;
    /** The request ID, which is unique per requesting client, or {@link #NO_REQUEST} for an ordinary message. */
    long requestId;
    /**
     * The number of milliseconds that the requester was still willing to wait for a response when it sent the request.
     */
    long requestTimeoutMs;
    /** Finds the message's publisher by its node ID. Is null in a copy. */
    LongFunction<Member> senders;
    /** The member that published the batch, or null until it has been looked up. */
    Member member;

    DeliveredHeader()
    {
    }

    public DeliveredHeader(final long nodeId, final long sequence, final int topic)
    {
        origin = nodeId;
        this.sequence = sequence;
        this.topic = topic;
    }

    @Override
    public long nodeId()
    {
        return origin;
    }

    @Override
    public Member sender()
    {
        if (member == null && senders != null)
        {
            member = senders.apply(origin);
        }
        return member;
    }

    @Override
    public long sequence()
    {
        return sequence;
    }

    public long lastSequence()
    {
        return lastSequence;
    }

    @Override
    public int topic()
    {
        return topic;
    }

    @Override
    public long publishedAtMs()
    {
        return publishedMs;
    }

    @Override
    public int hops()
    {
        return hops;
    }

    @Override
    public boolean isHistory()
    {
        return isHistory;
    }

    @Override
    public boolean isLocal()
    {
        return isLocal;
    }

    @Override
    public boolean isPointToPoint()
    {
        return BatchFlyweight.isPointToPoint(sequence);
    }

    @Override
    public long requestTimeoutNs()
    {
        return TimeUnit.MILLISECONDS.toNanos(requestTimeoutMs);
    }

    public long requestId()
    {
        return requestId;
    }

    /** Makes this header describe the request within the message, so that the handler sees the application's topic. */
    public void beginRequest(final long id, final int requestTopic, final long timeoutMs)
    {
        requestId = id;
        topic = requestTopic;
        requestTimeoutMs = timeoutMs;
    }

    /** Restores the reserved topic, because the next message in the batch reuses this header. */
    public void endRequest()
    {
        requestId = NO_REQUEST;
        topic = BatchFlyweight.REQUEST_TOPIC;
    }

    @Override
    public MessageHeader copy()
    {
        final DeliveredHeader copy = new DeliveredHeader();
        copy.origin = origin;
        copy.sequence = sequence;
        copy.publishedMs = publishedMs;
        copy.topic = topic;
        copy.hops = hops;
        copy.isHistory = isHistory;
        copy.isLocal = isLocal;
        copy.requestId = requestId;
        copy.requestTimeoutMs = requestTimeoutMs;
        copy.member = sender();
        return copy;
    }
}
