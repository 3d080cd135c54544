package io.hearsay.internal.core.log;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.Unchecked;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Describes a record of the {@link MessageLog}. Records use native byte order and are aligned to 8 bytes. Some fields
 * have different meanings for locally published and received messages.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |              length (header and body, not aligned)            |
 *  +---------------+---------------+-------------------------------+
 *  |     kind      |     flags     |            reserved           |
 *  +---------------+---------------+-------------------------------+
 *  |                         origin index                          |
 *  +---------------------------------------------------------------+
 *  |      local: append time (ms)  /  received: source address     |
 *  +---------------------------------------------------------------+
 *  |            local: client ID  /  received: send time           |
 *  +---------------------------------------------------------------+
 *  |          body: a batch, a gap or a membership event          ...
 * </pre>
 */
public final class RecordDescriptor
{
    /** Record kind: padding, which fills the end of the buffer or replaces a record that was released. */
    public static final byte PADDING = 0;

    /** The type code of a record whose body is a batch of messages ({@link BatchFlyweight}). */
    public static final byte BATCH = 1;

    /** Record kind: the body describes a gap (a range of lost messages) in the format of {@link DeliveryDescriptor}. */
    public static final byte GAP = 2;

    /** Record kind: the body is a membership event in the format of {@link DeliveryDescriptor}. */
    public static final byte MEMBER = 3;

    /** Flag: a client of this engine published the batch. */
    public static final byte LOCAL = 1;

    /**
     * Flag: the batch arrived early, and is hidden from all readers. When its turn comes, it is appended again without
     * this flag, and the original becomes padding.
     */
    public static final byte HELD = 2;

    /** Flag: the record was appended again to save it from eviction. Readers have already passed the original. */
    public static final byte MOVED = 4;

    /** The flag that marks a message batch as received in a PullResponse packet. */
    public static final byte BY_PULL = 8;

    /** Flag: the batch arrived directly from its origin. */
    public static final byte FROM_ORIGIN = 16;

    /** Flag: the batch was published locally with best-effort delivery. */
    public static final byte BEST_EFFORT = 32;

    /** Flag: the batch is waiting for its signature, and must not be sent or journaled yet. */
    public static final byte UNSIGNED = 64;

    /** Flag of a join event: the member's entry had not arrived yet. It shares its bit with a flag of batches. */
    public static final byte PROVISIONAL = 64;

    /** Flag: the batch has been appended to the journal. */
    public static final byte JOURNALED = (byte)128;

    public static final int LENGTH_OFFSET = 0;
    public static final int KIND_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    public static final int FLAGS_OFFSET = KIND_OFFSET + Byte.BYTES;
    public static final int RESERVED_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    public static final int ORIGIN_INDEX_OFFSET = RESERVED_OFFSET + Short.BYTES;
    public static final int SOURCE_OFFSET = ORIGIN_INDEX_OFFSET + Integer.BYTES;
    public static final int TIME_OFFSET = SOURCE_OFFSET;
    public static final int ATTACHMENT_OFFSET = SOURCE_OFFSET + Integer.BYTES;
    public static final int SENT_AT_OFFSET = ATTACHMENT_OFFSET;
    public static final int CLIENT_OFFSET = ATTACHMENT_OFFSET;

    /** In a gap or a membership event, the log position after an earlier record with the same content, or 0. */
    public static final int REPEATS_OFFSET = ATTACHMENT_OFFSET;
    public static final int BODY_OFFSET = ATTACHMENT_OFFSET + Long.BYTES;
    public static final int ALIGNMENT = 8;

    /** The client ID of a report that is addressed to every client. */
    public static final long ALL_CLIENTS = Long.MIN_VALUE;

    private RecordDescriptor()
    {
    }

    public static int aligned(final int length)
    {
        return BitUtil.align(length, ALIGNMENT);
    }

    /** Returns the length of a record in bytes, including its header but excluding alignment padding. */
    public static int length(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getInt(buffer, offset + LENGTH_OFFSET);
    }

    public static byte kind(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + KIND_OFFSET);
    }

    public static int flags(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getByte(buffer, offset + FLAGS_OFFSET) & 0xFF;
    }

    public static boolean is(final DirectBuffer buffer, final int offset, final byte flag)
    {
        return (Unchecked.getByte(buffer, offset + FLAGS_OFFSET) & flag) != 0;
    }

    public static void flags(final MutableDirectBuffer buffer, final int offset, final int flags)
    {
        Unchecked.putByte(buffer, offset + FLAGS_OFFSET, (byte)flags);
    }

    public static int originIndex(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getInt(buffer, offset + ORIGIN_INDEX_OFFSET);
    }

    public static int source(final DirectBuffer buffer, final int offset)
    {
        return Unchecked.getInt(buffer, offset + SOURCE_OFFSET);
    }

    /** Returns the length of a batch record's body without the batch header. */
    public static int entriesLength(final DirectBuffer buffer, final int offset)
    {
        return length(buffer, offset) - BODY_OFFSET - BatchFlyweight.HEADER_LENGTH;
    }

    /** Returns true if the record is a gap notification for clients that is not part of any stream. */
    public static boolean isReport(final DirectBuffer buffer, final int offset)
    {
        return kind(buffer, offset) == GAP && originIndex(buffer, offset) < 0;
    }

    /** Returns true if the given client of this engine published a batch. */
    public static boolean isPublishedBy(final DirectBuffer buffer, final int offset, final long clientId)
    {
        return is(buffer, offset, LOCAL) && Unchecked.getLong(buffer, offset + CLIENT_OFFSET) == clientId;
    }

    /** Returns true if a report is addressed to the given client. */
    public static boolean isReportFor(final DirectBuffer buffer, final int offset, final long clientId)
    {
        final long addressee = Unchecked.getLong(buffer, offset + CLIENT_OFFSET);
        return addressee == clientId || addressee == ALL_CLIENTS;
    }

    /** Returns true if a stream's gap or a membership event is a duplicate for a reader with the given start. */
    public static boolean isDuplicate(final DirectBuffer buffer, final int offset, final long startPosition)
    {
        return startPosition < Unchecked.getLong(buffer, offset + REPEATS_OFFSET);
    }

    /** Returns true if a record is a batch that readers process. These batches are in the order of their stream. */
    public static boolean isReleasedBatch(final DirectBuffer buffer, final int offset)
    {
        return kind(buffer, offset) == BATCH && !is(buffer, offset, (byte)(HELD | MOVED));
    }

    /** Returns true if a record is a gap for broadcasts that no peer could supply. A journal stores these gaps. */
    public static boolean isBroadcastLoss(final DirectBuffer buffer, final int record)
    {
        return kind(buffer, record) == GAP && !BatchFlyweight.isPointToPoint(first(buffer, record)) &&
            gapCause(buffer, record) == DeliveryDescriptor.GAP_CAUSE_LOST;
    }

    public static int gapCause(final DirectBuffer buffer, final int record)
    {
        return Unchecked.getInt(buffer, record + BODY_OFFSET + DeliveryDescriptor.GAP_CAUSE_OFFSET);
    }

    /** Returns the first sequence number of the messages that a record contains or reports as lost. */
    public static long first(final DirectBuffer buffer, final int offset)
    {
        final int body = offset + BODY_OFFSET;
        return kind(buffer, offset) == GAP ?
            Unchecked.getLong(buffer, body + DeliveryDescriptor.GAP_FIRST_OFFSET) :
            BatchFlyweight.firstSequence(buffer, body);
    }

    /** Returns the last sequence number that a message batch or gap record covers. */
    public static long last(final DirectBuffer buffer, final int offset)
    {
        final int body = offset + BODY_OFFSET;
        return kind(buffer, offset) == GAP ?
            Unchecked.getLong(buffer, body + DeliveryDescriptor.GAP_LAST_OFFSET) :
            BatchFlyweight.firstSequence(buffer, body) + BatchFlyweight.count(buffer, body) - 1;
    }
}
