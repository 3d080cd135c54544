package io.hearsay.internal.core.rings;

import org.agrona.MutableDirectBuffer;

/**
 * Records of a delivery ring, in the layout of Agrona's many-to-one ring. Only the engine writes them; the client reads
 * and zeroes them and moves the head, the one value that the engine reads, and checks. A RUN is a message group as on
 * the wire ({@link io.hearsay.internal.core.wire.BatchFlyweight}, big-endian). A GAP, in native byte order:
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
    /** Record type of a run of messages, with or without {@link #LOCAL} and {@link #HISTORY}. */
    public static final int BATCH_TYPE_ID = 1;

    /** Flag in the record type of a run that a client of the same engine published. */
    public static final int LOCAL = 2;

    /** Flag in the record type of a run that the engine had before the client attached. */
    public static final int HISTORY = 4;

    /** Record type of a gap. */
    public static final int GAP_TYPE_ID = 2;

    public static final int GAP_ORIGIN_OFFSET = 0;
    public static final int GAP_FIRST_OFFSET = GAP_ORIGIN_OFFSET + Long.BYTES;
    public static final int GAP_LAST_OFFSET = GAP_FIRST_OFFSET + Long.BYTES;
    public static final int GAP_CAUSE_OFFSET = GAP_LAST_OFFSET + Long.BYTES;
    public static final int GAP_LENGTH = GAP_CAUSE_OFFSET + Integer.BYTES;

    /** No live peer holds the messages. */
    public static final int GAP_CAUSE_LOST = 1;

    /** The log was full of successors, so an ordered client was moved past the missing predecessors. */
    public static final int GAP_CAUSE_ORDER = 2;

    /**
     * The journal lacks this many messages, because the disk was full. Their origins are unknown: the origin is 0, the
     * sequences count from 1.
     */
    public static final int GAP_CAUSE_JOURNAL_FULL = 3;

    /**
     * A part of the journal was removed before the client read it. The origin is 0, and positions of the journal
     * replace the sequences.
     */
    public static final int GAP_CAUSE_JOURNAL_REMOVED = 4;

    /** A part of the journal is corrupt. The origin is 0, and positions of the journal replace the sequences. */
    public static final int GAP_CAUSE_JOURNAL_CORRUPT = 5;

    /**
     * This many messages, or reports of lost ones, left the log before an observer read them. The origin is 0, the
     * sequences count from 1.
     */
    public static final int GAP_CAUSE_SLOW_CONSUMER = 6;

    /**
     * A node did not get this many of the client's own messages to it, as it ended, left, or did not answer. The origin
     * is that node, the sequences count from 1.
     */
    public static final int GAP_CAUSE_UNDELIVERABLE = 7;

    /**
     * A long message that a client gave up, since parts of it were missing while it needed the memory for others. First
     * and last are the sequences of parts that arrived. Only a {@link MessageAssembler} reports it.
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

    /** The member joined. Always precedes its first message in the ring. */
    public static final int MEMBER_JOINED = 1;

    /** The member's name, address or metadata changed. */
    public static final int MEMBER_UPDATED = 2;

    /** The member left gracefully. */
    public static final int MEMBER_LEFT = 3;

    /** The member is unreachable. */
    public static final int MEMBER_FAILED = 4;

    /** The client can discard a departed member: no message from it follows without another join event. */
    public static final int MEMBER_EXPIRED = 5;

    /** All current members were reported. Only for clients that reattach or replay the journal; the node ID is 0. */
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
