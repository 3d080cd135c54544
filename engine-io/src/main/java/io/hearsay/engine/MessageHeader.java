package io.hearsay.engine;

import java.util.concurrent.TimeUnit;

import io.hearsay.Member;
import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * The metadata of a message delivered by {@link GossipClient#poll}. The client reuses the header, so it is valid only
 * during the handler call. Use {@link #copy()} to retain it or pass it to another thread.
 */
public final class MessageHeader
{
    static final long NO_REQUEST = 0;

    long origin;
    long sequence;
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
    /**
     * The member list that is used to look up the message's publisher. The field is null if this message header was
     * created by {@link #copy()} or by a test.
     */
    MemberDirectory members;
    /** The member that published the message. This field is set only in a header created by {@link #copy()}. */
    private Member member;

    MessageHeader()
    {
    }

    /**
     * Creates a header for unit tests of message handlers.
     *
     * @param nodeId the node ID of the publisher.
     * @param sequence the sequence number.
     * @param topic the topic number.
     */
    public MessageHeader(final long nodeId, final long sequence, final int topic)
    {
        origin = nodeId;
        this.sequence = sequence;
        this.topic = topic;
    }

    /**
     * Identifies the node that published the message.
     *
     * @return the node ID of the publisher.
     */
    public long nodeId()
    {
        return origin;
    }

    /**
     * Looks up the member that published the message. Only the polling thread may call this method, unless this header
     * is a {@linkplain #copy() copy}.
     *
     * @return the publisher, which is never null for a message from {@link GossipClient#poll}.
     */
    public Member sender()
    {
        return members == null ? member : members.get(origin);
    }

    /**
     * Returns the message's sequence number within its publisher's stream. Sequence numbers increase, but the
     * application may see jumps, because message fragments and table updates also consume numbers. Point-to-point
     * messages are numbered separately, in a higher range than broadcasts.
     *
     * @return the sequence number.
     */
    public long sequence()
    {
        return sequence;
    }

    /**
     * Returns the topic on which the message was published.
     *
     * @return the topic number.
     */
    public int topic()
    {
        return topic;
    }

    /**
     * Returns the publication time according to the publisher's clock. The value is the same on every node and in a
     * replay.
     *
     * @return the time in milliseconds since the epoch.
     */
    public long publishedMs()
    {
        return publishedMs;
    }

    /**
     * Returns the number of node-to-node hops that the message has traveled.
     *
     * @return 0 for a local message, 1 for a message received directly from its publisher, or more for a relayed
     *     message.
     */
    public int hops()
    {
        return hops;
    }

    /**
     * Returns whether this message is part of the {@linkplain ClientContext#history history}, the earlier messages that
     * the client asked to receive when it attached.
     *
     * @return true if the engine accepted the message before this client attached.
     */
    public boolean isHistory()
    {
        return isHistory;
    }

    /**
     * Returns whether the message was published through this client's engine. In a journal replay, this includes
     * messages that the engine published before it was restarted.
     *
     * @return true if a client of the same engine published the message.
     */
    public boolean isLocal()
    {
        return isLocal;
    }

    /**
     * Returns whether the message was addressed only to this node, for example by {@link GossipClient#offerTo}.
     *
     * @return true for a point-to-point message, or false for a broadcast.
     */
    public boolean isPointToPoint()
    {
        return BatchFlyweight.isPointToPoint(sequence);
    }

    /**
     * Returns how long the requester was willing to wait for a response when it sent this request.
     *
     * @return the time in nanoseconds, with millisecond resolution. The value is meaningful only for a request.
     */
    public long requestTimeoutNs()
    {
        return TimeUnit.MILLISECONDS.toNanos(requestTimeoutMs);
    }

    /**
     * Copies this header, for example to {@linkplain GossipClient#respond respond} to a request later.
     *
     * @return a copy that stays valid after the handler returns.
     */
    public MessageHeader copy()
    {
        final MessageHeader copy = new MessageHeader();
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
