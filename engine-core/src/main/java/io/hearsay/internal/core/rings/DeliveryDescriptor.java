package io.hearsay.internal.core.rings;

import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.MutableDirectBuffer;

/**
 * Describes the records of a delivery ring, which has the layout of Agrona's many-to-one ring buffer. Only the engine
 * writes records. The client reads and zeroes them and advances the head, which the engine validates before use. A
 * batch record has the big-endian wire format of {@link io.hearsay.internal.core.wire.BatchFlyweight}. A gap record has
 * the following layout, in native byte order:
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                            origin                             |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                   first sequence (inclusive)                  |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                   last sequence (inclusive)                   |
 *  |                                                               |
 *  +---------------------------------------------------------------+
 *  |                             cause                             |
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class DeliveryDescriptor
{
    /**
     * The type code of a record that contains a batch of messages. It can be combined with the flags {@link #LOCAL} and
     * {@link #HISTORY}.
     */
    public static final int BATCH_TYPE_ID = 1;

    /** Record type flag: the messages were published on this node. */
    public static final int LOCAL = 2;

    /**
     * The flag in a record's type ID that marks a message batch as history. The engine already had these messages when
     * the client attached.
     */
    public static final int HISTORY = 4;

    /** The type code of a gap record, which reports messages that will not be delivered. */
    public static final int GAP_TYPE_ID = 2;

    public static final int GAP_ORIGIN_OFFSET = 0;
    public static final int GAP_FIRST_OFFSET = GAP_ORIGIN_OFFSET + Long.BYTES;
    public static final int GAP_LAST_OFFSET = GAP_FIRST_OFFSET + Long.BYTES;
    public static final int GAP_CAUSE_OFFSET = GAP_LAST_OFFSET + Long.BYTES;
    public static final int GAP_LENGTH = GAP_CAUSE_OFFSET + Integer.BYTES;

    /** The cause code for messages that are reported as lost because no live peer still stores them. */
    public static final int GAP_CAUSE_LOST = 1;

    /**
     * The cause code for messages that the journal has skipped, deleted or cannot read. The origin is 0, the first
     * sequence number is 1, and the last is the number of messages, or 0 if that is unknown.
     */
    public static final int GAP_CAUSE_NOT_IN_JOURNAL = 3;

    /**
     * The gap cause for messages that were evicted from the log before a slow client read them. The origin is 0, the
     * first sequence number is 1, and the last is the number of messages.
     */
    public static final int GAP_CAUSE_SLOW_CONSUMER = 6;

    /**
     * The cause code in a gap record (a loss notification) for point-to-point messages that this client sent but that
     * were not delivered. The destination node terminated, left the cluster or did not acknowledge the messages.
     * <p>
     * With this code, the record's <code>origin</code> field holds the destination's node ID, <code>first</code> is
     * always 1, and <code>last</code> is the number of undelivered messages.
     */
    public static final int GAP_CAUSE_UNDELIVERABLE = 7;

    /**
     * Gap cause: the client's {@link MessageAssembler} dropped a partially received message, or the journal could not
     * supply the fragments that had arrived before a restart. The gap covers sequence numbers of the message.
     */
    public static final int GAP_CAUSE_INCOMPLETE = 8;

    /** The cause code that replaces {@link #GAP_CAUSE_UNDELIVERABLE} if all messages are requests or responses. */
    public static final int GAP_CAUSE_CALL_UNDELIVERABLE = 9;

    /**
     * Record type of a journal position (8 bytes, native byte order). The journal has the broadcasts that precede this
     * record before that position, and the following ones after it. If the engine applies the client's
     * {@linkplain SelectionDescriptor selection}, a version follows (8 bytes). It applies at least that version to the
     * following broadcasts.
     */
    public static final int MARK_TYPE_ID = 16;
    public static final int MARK_VERSION_OFFSET = Long.BYTES;
    public static final int MARK_LENGTH = MARK_VERSION_OFFSET + Long.BYTES;

    /**
     * Record type of a membership event. The fields, in native byte order, are the node ID (8 bytes), the time of the
     * node's last packet in epoch milliseconds (8 bytes), and the event type (4 bytes). The node's encoded attributes
     * and metadata follow if they are known.
     */
    public static final int MEMBER_TYPE_ID = 8;

    public static final int MEMBER_ID_OFFSET = 0;
    public static final int MEMBER_LAST_SEEN_OFFSET = MEMBER_ID_OFFSET + Long.BYTES;
    public static final int MEMBER_EVENT_OFFSET = MEMBER_LAST_SEEN_OFFSET + Long.BYTES;
    public static final int MEMBER_ENTRY_OFFSET = MEMBER_EVENT_OFFSET + Integer.BYTES;

    /**
     * Membership event: a member joined the cluster. A client always receives this event before the member's first
     * message.
     */
    public static final int MEMBER_JOINED = 1;

    /** Membership event: a member's name, address or tags changed. */
    public static final int MEMBER_UPDATED = 2;

    /** The event code for a member that left the cluster gracefully. */
    public static final int MEMBER_LEFT = 3;

    /** Membership event type: a member has become unreachable. */
    public static final int MEMBER_FAILED = 4;

    /**
     * The code of the membership event that allows a client to discard everything it has stored about a departed
     * member. If another message from that member arrives later, the client receives a new join event before the
     * message.
     */
    public static final int MEMBER_EXPIRED = 5;

    /**
     * The membership event that ends a snapshot. Members that the snapshot has not mentioned have gone. The event's
     * node ID field is 0.
     */
    public static final int MEMBER_SNAPSHOT_END = 6;

    /**
     * The membership event that begins a snapshot, which is a series of events that describes all members. A client
     * receives a snapshot when it attaches, and again if it has missed events. The event's node ID field is 0.
     */
    public static final int MEMBER_SNAPSHOT_BEGIN = 7;

    private DeliveryDescriptor()
    {
    }

    public static boolean isBatch(final int typeId)
    {
        return (typeId & ~(LOCAL | HISTORY)) == BATCH_TYPE_ID;
    }

    public static void putGap(
        final MutableDirectBuffer buffer,
        final int offset,
        final long origin,
        final long first,
        final long last,
        final int cause)
    {
        buffer.putLong(offset + GAP_ORIGIN_OFFSET, origin);
        buffer.putLong(offset + GAP_FIRST_OFFSET, first);
        buffer.putLong(offset + GAP_LAST_OFFSET, last);
        buffer.putInt(offset + GAP_CAUSE_OFFSET, cause);
    }

    /** Returns the cause code for undeliverable point-to-point messages on a topic. */
    public static int undeliverableCause(final int topic)
    {
        return topic == BatchFlyweight.REQUEST_TOPIC || topic == BatchFlyweight.RESPONSE_TOPIC ?
            GAP_CAUSE_CALL_UNDELIVERABLE : GAP_CAUSE_UNDELIVERABLE;
    }

    /** Writes the fields of a membership event that precede the member's entry. */
    public static void putMember(
        final MutableDirectBuffer buffer, final int offset, final long nodeId, final int event, final long lastSeenMs)
    {
        buffer.putLong(offset + MEMBER_ID_OFFSET, nodeId);
        buffer.putLong(offset + MEMBER_LAST_SEEN_OFFSET, lastSeenMs);
        buffer.putInt(offset + MEMBER_EVENT_OFFSET, event);
    }

    /**
     * Returns true if a delivery ring is so full that the engine may sleep until it has space. A client that has read
     * from such a ring must wake the engine.
     *
     * @param used the unread bytes, not counting the client's latest read.
     */
    public static boolean mayBlockEngine(final long used, final int capacity)
    {
        return used > capacity / 2;
    }
}
