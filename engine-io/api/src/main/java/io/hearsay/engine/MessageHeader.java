package io.hearsay.engine;

import io.hearsay.Member;
import io.hearsay.internal.client.delivery.DeliveredHeader;

/**
 * The metadata of a message delivered by {@link GossipClient#poll}. The client reuses the header, so it is valid only
 * during the handler call. Use {@link #copy()} to retain it or pass it to another thread.
 */
public interface MessageHeader
{
    /**
     * Creates a header for unit tests of message handlers. This method allocates.
     *
     * @param nodeId the node ID of the publisher.
     * @param sequence the sequence number.
     * @param topic the topic number.
     * @return a header that has no {@linkplain #sender() sender}.
     */
    static MessageHeader of(final long nodeId, final long sequence, final int topic)
    {
        return new DeliveredHeader(nodeId, sequence, topic);
    }

    /**
     * Identifies the node that published the message.
     *
     * @return the node ID of the publisher.
     */
    long nodeId();

    /**
     * Looks up the member that published the message. Only the polling thread may call this method, unless this header
     * is a {@linkplain #copy() copy}.
     *
     * @return the publisher, which is never null for a message from {@link GossipClient#poll}.
     */
    Member sender();

    /**
     * Returns the message's sequence number within its publisher's stream. Sequence numbers increase, but the
     * application may see jumps, because message fragments and table updates also consume numbers. Point-to-point
     * messages are numbered separately, in a higher range than broadcasts.
     *
     * @return the sequence number.
     */
    long sequence();

    /**
     * Returns the topic on which the message was published.
     *
     * @return the topic number.
     */
    int topic();

    /**
     * Returns the publication time according to the publisher's clock. The value is the same on every node and in a
     * replay.
     *
     * @return the time in milliseconds since the epoch.
     */
    long publishedAtMs();

    /**
     * Returns the number of node-to-node hops that the message has traveled.
     *
     * @return 0 for a local message, 1 for a message received directly from its publisher, or more for a relayed
     *     message.
     */
    int hops();

    /**
     * Returns whether this message is part of the {@linkplain ClientContext#history history}, the earlier messages that
     * the client asked to receive when it attached.
     *
     * @return true if the engine accepted the message before this client attached.
     */
    boolean isHistory();

    /**
     * Returns whether the message was published through this client's engine. In a journal replay, this includes
     * messages that the engine published before it was restarted.
     *
     * @return true if a client of the same engine published the message.
     */
    boolean isLocal();

    /**
     * Returns whether the message was addressed only to this node, for example by {@link GossipClient#offerTo}.
     *
     * @return true for a point-to-point message, or false for a broadcast.
     */
    boolean isPointToPoint();

    /**
     * Returns how long the requester was willing to wait for a response when it sent this request.
     *
     * @return the time in nanoseconds, with millisecond resolution. The value is meaningful only for a request.
     */
    long requestTimeoutNs();

    /**
     * Copies this header, for example to {@linkplain GossipClient#respond respond} to a request later. This method
     * allocates.
     *
     * @return a copy that stays valid after the handler returns.
     */
    MessageHeader copy();
}
