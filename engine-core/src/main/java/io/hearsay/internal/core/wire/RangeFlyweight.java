package io.hearsay.internal.core.wire;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;

/**
 * Accessors for a big-endian range record in a PullSync or PullRequest. The record identifies an inclusive range of
 * message sequence numbers from one origin (publishing node).
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                           origin (8)                          |
 *  +---------------------------------------------------------------+
 *  |                           first (8)                           |
 *  +---------------------------------------------------------------+
 *  |                           last (8)                            |
 *  +---------------------------------------------------------------+
 * </pre>
 */
public final class RangeFlyweight
{
    public static final int ORIGIN_OFFSET = 0;
    public static final int FIRST_OFFSET = ORIGIN_OFFSET + Long.BYTES;
    public static final int LAST_OFFSET = FIRST_OFFSET + Long.BYTES;
    public static final int LENGTH = LAST_OFFSET + Long.BYTES;

    /**
     * The value that identifies the digest of the sender's tables, which is in the origin field. Digests and ranges of
     * messages use the same record format, but this value exceeds every sequence number.
     */
    public static final long TABLE_DIGEST = BatchFlyweight.MAX_BROADCAST_SEQUENCE / 2 * 3 + 1;

    /** The value that identifies the first bucket of member records. */
    public static final long FIRST_MEMBER_BUCKET = TABLE_DIGEST + 4_096;

    public static final int MEMBER_BUCKET_COUNT = 16;

    /** The value that identifies the records of former members. */
    public static final long MEMBER_HISTORY = FIRST_MEMBER_BUCKET + MEMBER_BUCKET_COUNT;

    /** The value that identifies the record of the one member whose ID is in the origin field. */
    public static final long MEMBER_LOOKUP = MEMBER_HISTORY + 1;

    /** The value that marks the node whose ID is in the origin field as unresponsive. */
    public static final long SUSPICION = MEMBER_LOOKUP + 1;

    /** Identifies the handover record of a PullSync, whose origin field contains the following flags. */
    public static final long HANDOVER = SUSPICION + 1;
    /** The sender is closing. Without a reply flag, the record is a query. */
    public static final int CLOSING = 1;
    /** The reply that the sender still depends on the receiver. */
    public static final int DEPEND = 2;
    /** The reply that the sender no longer depends on the receiver. */
    public static final int RELEASE = 4;
    /** The departing sender has not delivered all point-to-point messages that it has acknowledged. */
    public static final int UNDELIVERED = 8;

    /**
     * Identifies the record with which a publisher notifies a member that it trails the majority. The origin field is
     * the member's ID, shifted left by one bit. Bit 0 is set if the member has exceeded the lag limit.
     */
    public static final long LAG = HANDOVER + 1;

    /** The value that reports that the process of the node whose ID is in the origin field has ended. */
    public static final long EXIT = LAG + 1;

    /** Identifies the record whose origin field has the bytes that the values of the sender's tables occupy. */
    public static final long TABLE_LENGTH = EXIT + 1;

    /** Length of the destination node ID that precedes the records of a PullRequest. */
    public static final int TO_LENGTH = Long.BYTES;

    private RangeFlyweight()
    {
    }

    public static void put(
        final MutableDirectBuffer buffer, final int offset, final long origin, final long first, final long last)
    {
        buffer.putLong(offset + ORIGIN_OFFSET, origin, BIG_ENDIAN);
        buffer.putLong(offset + FIRST_OFFSET, first, BIG_ENDIAN);
        buffer.putLong(offset + LAST_OFFSET, last, BIG_ENDIAN);
    }

    public static long origin(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + ORIGIN_OFFSET, BIG_ENDIAN);
    }

    public static long first(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + FIRST_OFFSET, BIG_ENDIAN);
    }

    /** Returns true if the record contains the digest of the sender's tables. */
    public static boolean isTable(final DirectBuffer buffer, final int offset)
    {
        return first(buffer, offset) == TABLE_DIGEST;
    }

    /** Returns true if the range refers to member records. */
    public static boolean isMembers(final DirectBuffer buffer, final int offset)
    {
        return first(buffer, offset) >= FIRST_MEMBER_BUCKET && last(buffer, offset) <= MEMBER_LOOKUP;
    }

    public static long last(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + LAST_OFFSET, BIG_ENDIAN);
    }
}
