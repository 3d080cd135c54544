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
    /** Record type of a message batch. It can be combined with {@link #LOCAL} and {@link #HISTORY}. */
    public static final int BATCH_TYPE_ID = 1;

    /** Record type flag: a client of the same engine published the batch. */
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

    /** Gap cause: out-of-order messages filled the log, so an ordered client had to skip the missing messages. */
    public static final int GAP_CAUSE_ORDER = 2;

    /**
     * Gap cause: messages were not journaled because the disk was full. Their origins are unknown, so the origin is 0
     * and the range is 1 to the number of messages.
     */
    public static final int GAP_CAUSE_JOURNAL_FULL = 3;

    /**
     * Gap cause: a section of the journal was deleted before the client read it. The origin is 0 and the range consists
     * of journal positions.
     */
    public static final int GAP_CAUSE_JOURNAL_REMOVED = 4;

    /** Gap cause: a section of the journal is corrupt. The origin is 0 and the range consists of journal positions. */
    public static final int GAP_CAUSE_JOURNAL_CORRUPT = 5;

    /**
     * Gap cause: messages or gap reports were evicted from the log before an observer read them. The origin is 0 and
     * the range is 1 to the number of missed messages.
     */
    public static final int GAP_CAUSE_SLOW_CONSUMER = 6;

    /**
     * Gap cause: the client's point-to-point messages were not delivered because their destination terminated, left or
     * did not acknowledge them. The origin is the destination and the range is 1 to the number of messages.
     */
    public static final int GAP_CAUSE_UNDELIVERABLE = 7;

    /**
     * Gap cause: the client's {@link MessageAssembler} dropped a partially received message. The range extends from the
     * sequence of the first fragment to the highest sequence received.
     */
    public static final int GAP_CAUSE_INCOMPLETE = 8;

    /**
     * Record type of a membership event, in native byte order: node ID (8 bytes), time of the node's last packet in
     * epoch milliseconds (8), event (4), and the value of its member entry, which is empty if that is unknown.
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

    /** The client can discard a departed member: no message from it follows without another join event. */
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
