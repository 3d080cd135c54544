package io.hearsay;

import io.hearsay.internal.core.wire.BatchFlyweight;

/**
 * Origin and circumstances of a message that {@link GossipClient#poll} hands over. Reused for the next message: valid
 * during the call of the handler, unless it is {@linkplain #copy() copied}.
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
    /** Number of a request, unique for the client that asks; {@link #NO_REQUEST} for other messages. */
    long requestId;
    /** The time for which the requester was still going to wait when it sent the request. */
    long requestTimeoutMs;
    /** Null if nobody knows members here. */
    MemberDirectory members;
    /** Of a copy. */
    private Member member;

    MessageHeader()
    {
    }

    /** Create a header to test a handler with. */
    public MessageHeader(final long origin, final long sequence, final int topic)
    {
        this.origin = origin;
        this.sequence = sequence;
        this.topic = topic;
    }

    /** Node id of the publisher. */
    public long origin()
    {
        return origin;
    }

    /**
     * Returns the publisher, which is never null for a message from {@link GossipClient#poll}. Call this on the polling
     * thread, or on a {@linkplain #copy() copy}.
     */
    public Member member()
    {
        return members == null ? member : members.get(origin);
    }

    /**
     * Number of the message among those of its origin, in ascending order. Some numbers are of other things that nodes
     * tell each other: parts of long messages, and values of tables. Messages to one node are counted apart, from a
     * number above those of all others.
     */
    public long sequence()
    {
        return sequence;
    }

    /** Topic that it was published on. */
    public int topic()
    {
        return topic;
    }

    /**
     * Time at which it was published, in milliseconds since the epoch, by the clock of its publisher's node. The same
     * at every node, and after a replay.
     */
    public long publishedMs()
    {
        return publishedMs;
    }

    /** Number of hops that it made between nodes: 0 for the engine's own, 1 if its publisher's node sent it here. */
    public int hops()
    {
        return hops;
    }

    /** Whether the engine had it before this client attached, see {@link ClientContext#history}. */
    public boolean isHistory()
    {
        return isHistory;
    }

    /**
     * Whether a client of the same engine published it: in this life of the engine, or in any earlier one if the
     * message comes from the journal.
     */
    public boolean isLocal()
    {
        return isLocal;
    }

    /** Whether it is for the clients of this node alone, see {@link GossipClient#offerTo}. */
    public boolean isPointToPoint()
    {
        return BatchFlyweight.isPointToPoint(sequence);
    }

    /** A copy that stays valid, for example to {@linkplain GossipClient#respond answer} a request later. */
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
        copy.member = member();
        return copy;
    }
}
