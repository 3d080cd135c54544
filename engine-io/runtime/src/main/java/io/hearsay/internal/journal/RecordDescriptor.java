package io.hearsay.internal.journal;

import io.hearsay.internal.core.wire.PacketFlyweight;

/**
 * Layout of a journal record. Records use native byte order, and are padded with zeros to a multiple of 8 bytes.
 * <pre>
 *   0                   1                   2                   3
 *   0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0 1
 *  +---------------------------------------------------------------+
 *  |                    length including header                    |
 *  +---------------------------------------------------------------+
 *  |   CRC-32C of the remaining bytes XOR the segment header CRC   |
 *  +---------------------------------------------------------------+
 *  |                  time, ms since the epoch (8)                 |
 *  +---------------+---------------+-------------------------------+
 *  |      kind     |     flags     |               0               |
 *  +---------------+---------------+-------------------------------+
 *  |  body: batch, gap count, stream position, lost range or none ...
 *  +---------------------------------------------------------------+
 * </pre>
 * Records are appended to the file, so a record is complete once the file contains all of its bytes.
 */
final class RecordDescriptor
{
    /** The record type code for a batch of messages. */
    static final byte BATCH = 1;

    /** The record kind that marks a gap in the journal. The record contains the number of omitted messages. */
    static final byte GAP = 2;

    /** The record type code that marks the end of a journal segment. */
    static final byte END = 3;

    /**
     * The record kind that stores where this node starts a publisher's stream. The body contains the origin and the
     * last sequence number that this node does not need.
     */
    static final byte START = 4;

    /**
     * The record kind that marks a stream as received up to a sequence number, although some of the messages are
     * missing from the journal. The body has the same layout as that of a {@link #START} record.
     */
    static final byte SKIPPED = 5;

    /**
     * The record kind for messages that no peer could supply. The body contains the origin and the first and last
     * sequence numbers.
     */
    static final byte LOST = 6;

    /** Flag that marks messages as published by a client of the local engine. */
    static final byte LOCAL = 1;

    /** Flag of a {@link #LOST} record whose messages the node no longer accepts. */
    static final byte FINAL = 2;

    /**
     * Flag of a batch that has fragments. The batch is followed by the position of the earlier record that begins the
     * message of its first fragment, or by 0 if there is no such record.
     */
    static final byte FRAGMENTS = 4;

    static final int ALIGNMENT = 8;
    static final int LENGTH_OFFSET = 0;
    static final int CRC_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    static final int TIME_OFFSET = CRC_OFFSET + Integer.BYTES;
    static final int KIND_OFFSET = TIME_OFFSET + Long.BYTES;
    static final int FLAGS_OFFSET = KIND_OFFSET + Byte.BYTES;
    static final int RESERVED_OFFSET = FLAGS_OFFSET + Byte.BYTES;
    static final int BODY_OFFSET = RESERVED_OFFSET + Short.BYTES;
    static final int GAP_LENGTH = Long.BYTES;
    static final int STREAM_ORIGIN_OFFSET = 0;
    static final int STREAM_SEQUENCE_OFFSET = STREAM_ORIGIN_OFFSET + Long.BYTES;
    static final int STREAM_LENGTH = STREAM_SEQUENCE_OFFSET + Long.BYTES;
    static final int LOST_LAST_OFFSET = STREAM_LENGTH;
    static final int LOST_LENGTH = LOST_LAST_OFFSET + Long.BYTES;
    static final int MAX_BODY_LENGTH = PacketFlyweight.MAX_PACKET_LENGTH;
    static final int MAX_LENGTH = BODY_OFFSET + MAX_BODY_LENGTH + Long.BYTES;

    /**
     * The length in bytes of the smallest journal record. If a segment has fewer bytes left, the END record that
     * normally terminates the segment is omitted.
     */
    static final int MIN_ALIGNED_LENGTH = 24;

    private RecordDescriptor()
    {
    }

    static int align(final int length)
    {
        return length + ALIGNMENT - 1 & -ALIGNMENT;
    }
}
