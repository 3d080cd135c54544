package io.hearsay.internal.core.log;

import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Record of the {@link MessageLog}. Native byte order, aligned to 8 bytes.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |              length (header and body, not aligned)            |
 *  +---------------+---------------+-------------------------------+
 *  |     kind      |     flags     |        asked (own only)       |
 *  +---------------+---------------+-------------------------------+
 *  |                         origin index                          |
 *  +---------------------------------------------------------------+
 *  |       own: time of append (ms)  /  others: source address     |
 *  +---------------------------------------------------------------+
 *  |   own: holders, or peers still awaited, a bit for each        |
 *  |   own to one node: id of the client  /  others: sentAt        |
 *  +---------------------------------------------------------------+
 *  |     body: a run as on the wire, or a gap as in the ring      ...
 * </pre>
 */
public final class RecordDescriptor
{
    /** Kind: fills the end of the buffer. */
    public static final byte PADDING = 0;

    /** Kind: the body is a {@link BatchFlyweight}. */
    public static final byte BATCH = 1;

    /** Kind: the body is a gap as in {@link DeliveryDescriptor}. */
    public static final byte GAP = 2;

    /** Kind: the body is an entry of the table. The layout of its header is its own. */
    public static final byte ENTRY = 3;

    /** Flag: published by a client of this engine. */
    public static final byte LOCAL = 1;

    /** Flag: held until enough peers have it, so it is moved instead of evicted. */
    public static final byte UNACKED = 2;

    /** Flag: moved here, so every cursor that existed at that time has seen it. */
    public static final byte MOVED = 4;

    /** Flag: arrived in a pull response. */
    public static final byte BY_PULL = 8;

    /** Flag: arrived from its origin. */
    public static final byte FROM_ORIGIN = 16;

    /** Flag: own and best-effort. */
    public static final byte BEST_EFFORT = 32;

    /** Flag: own, and at least one peer is known to have it. */
    public static final byte CONFIRMED = 64;

    /** Flag: appended to the journal. */
    public static final byte JOURNALED = (byte)128;

    /** Number of peers asked, if all were: the bits are then those of the peers still awaited. */
    public static final short EVERYBODY = -1;

    public static final int LENGTH_OFFSET = 0;
    public static final int KIND_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    public static final int FLAGS_OFFSET = KIND_OFFSET + Byte.BYTES;
    public static final int EXPECTED_ACKS_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    public static final int ORIGIN_INDEX_OFFSET = EXPECTED_ACKS_OFFSET + Short.BYTES;
    public static final int SOURCE_OFFSET = ORIGIN_INDEX_OFFSET + Integer.BYTES;
    public static final int TIME_OFFSET = SOURCE_OFFSET;
    public static final int HOLDERS_OFFSET = SOURCE_OFFSET + Integer.BYTES;
    public static final int SENT_AT_OFFSET = HOLDERS_OFFSET;
    public static final int CLIENT_OFFSET = HOLDERS_OFFSET;
    public static final int BODY_OFFSET = HOLDERS_OFFSET + Long.BYTES;
    public static final int ALIGNMENT = 8;

    private RecordDescriptor()
    {
    }

    public static int aligned(final int length)
    {
        return BitUtil.align(length, ALIGNMENT);
    }

    /** Length of header and body, not aligned. */
    public static int length(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + LENGTH_OFFSET);
    }

    public static byte kind(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + KIND_OFFSET);
    }

    public static int flags(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + FLAGS_OFFSET) & 0xFF;
    }

    public static boolean is(final DirectBuffer buffer, final int offset, final byte flag)
    {
        return (buffer.getByte(offset + FLAGS_OFFSET) & flag) != 0;
    }

    public static void flags(final MutableDirectBuffer buffer, final int offset, final int flags)
    {
        buffer.putByte(offset + FLAGS_OFFSET, (byte)flags);
    }

    public static int originIndex(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + ORIGIN_INDEX_OFFSET);
    }

    public static int source(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + SOURCE_OFFSET);
    }

    /** Whether a gap is none of an origin: it tells one client of another node. */
    public static boolean isReport(final DirectBuffer buffer, final int offset)
    {
        return kind(buffer, offset) == GAP && originIndex(buffer, offset) < 0;
    }

    /** Whether a report is for a client. */
    public static boolean isReportFor(final DirectBuffer buffer, final int offset, final long clientId)
    {
        return buffer.getLong(offset + CLIENT_OFFSET) == clientId;
    }

    /** First sequence of a run or gap. */
    public static long first(final DirectBuffer buffer, final int offset)
    {
        final int body = offset + BODY_OFFSET;
        return kind(buffer, offset) == GAP ?
            buffer.getLong(body + DeliveryDescriptor.GAP_FIRST_OFFSET) : BatchFlyweight.firstSequence(buffer, body);
    }

    /** Last sequence of a run or gap. */
    public static long last(final DirectBuffer buffer, final int offset)
    {
        final int body = offset + BODY_OFFSET;
        return kind(buffer, offset) == GAP ?
            buffer.getLong(body + DeliveryDescriptor.GAP_LAST_OFFSET) :
            BatchFlyweight.firstSequence(buffer, body) + BatchFlyweight.count(buffer, body) - 1;
    }
}
