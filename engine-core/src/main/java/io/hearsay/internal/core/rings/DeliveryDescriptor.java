package io.hearsay.internal.core.rings;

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
    /** Record type of a message batch. The flags {@link #LOCAL} and {@link #HISTORY} can be added to this value. */
    public static final int BATCH_TYPE_ID = 1;

    /** Record type flag: the messages were published on this node. */
    public static final int LOCAL = 2;

    /** Record type flag: the engine accepted the batch before the client attached. */
    public static final int HISTORY = 4;

    /** Record type of a gap, which reports messages that will not be delivered. */
    public static final int GAP_TYPE_ID = 2;

    public static final int GAP_ORIGIN_OFFSET = 0;
    public static final int GAP_FIRST_OFFSET = GAP_ORIGIN_OFFSET + Long.BYTES;
    public static final int GAP_LAST_OFFSET = GAP_FIRST_OFFSET + Long.BYTES;
    public static final int GAP_CAUSE_OFFSET = GAP_LAST_OFFSET + Long.BYTES;
    public static final int GAP_LENGTH = GAP_CAUSE_OFFSET + Integer.BYTES;

    /** Gap cause: no live peer retains the messages. */
    public static final int GAP_CAUSE_LOST = 1;

    /** Gap cause: in-order delivery stopped waiting for the missing messages, because later messages filled the log. */
    public static final int GAP_CAUSE_ORDER = 2;

    /**
     * Gap cause: messages were not journaled because the disk was full. Only the number of lost messages is known. In
     * the gap record, the origin is 0, the first sequence number is 1, and the last sequence number is the number of
     * lost messages.
     */
    public static final int GAP_CAUSE_JOURNAL_FULL = 3;

    /**
     * Gap cause: a section of the journal was deleted before the client read it. The gap record has origin 0, and
     * contains journal positions instead of sequence numbers.
     */
    public static final int GAP_CAUSE_JOURNAL_REMOVED = 4;

    /**
     * Gap cause: a section of the journal is corrupt. The gap record has origin 0, and contains journal positions
     * instead of sequence numbers.
     */
    public static final int GAP_CAUSE_JOURNAL_CORRUPT = 5;

    /**
     * The gap cause for messages that were evicted from the log before an observer read them. An observer is a client
     * that never causes back pressure. In the gap record, the origin is 0, the first sequence number is 1, and the last
     * sequence number is the count of missed messages.
     */
    public static final int GAP_CAUSE_SLOW_CONSUMER = 6;

    /**
     * The gap cause for point-to-point messages that this client sent but that were not delivered. The destination node
     * terminated, left or did not acknowledge them. In the gap record, the origin field contains the destination's node
     * ID. The first sequence number is always 1, and the last is the number of undelivered messages.
     */
    public static final int GAP_CAUSE_UNDELIVERABLE = 7;

    /**
     * Gap cause: the client's {@link MessageAssembler} dropped a partially received message. The gap covers the
     * sequence numbers from the message's first fragment to its highest received fragment.
     */
    public static final int GAP_CAUSE_INCOMPLETE = 8;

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

    /** The member joined. This event always precedes the member's first message in the ring. */
    public static final int MEMBER_JOINED = 1;

    /** The member's name, address or metadata changed. */
    public static final int MEMBER_UPDATED = 2;

    /** The member left gracefully. */
    public static final int MEMBER_LEFT = 3;

    /** The member is unreachable. */
    public static final int MEMBER_FAILED = 4;

    /**
     * Membership event: the client can discard its state for a departed member. If another message from that member
     * arrives, the client first receives a new join event.
     */
    public static final int MEMBER_EXPIRED = 5;

    /**
     * All current members have been reported. This event has node ID 0 and is only sent to clients that reattach or
     * replay the journal.
     */
    public static final int MEMBER_SNAPSHOT_END = 6;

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
}
