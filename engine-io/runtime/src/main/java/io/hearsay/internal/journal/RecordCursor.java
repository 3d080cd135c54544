package io.hearsay.internal.journal;

import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketValidator;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Iterates over the records of a journal segment. The file is untrusted, so each record is validated. {@link #next}
 * returns a result code that describes what the cursor found. Not thread-safe.
 */
final class RecordCursor
{
    /**
     * The code that {@link #next} returns after reading a valid record. The record contains a batch of messages, the
     * number of messages that could not be written to the journal, a position in a stream, or a lost range.
     */
    static final int RECORD = 0;

    /** The code that {@link #next} returns at the end of a completed journal segment. */
    static final int END = 1;

    /**
     * Result code: the file ends before the next record does, or has a zero in place of its length. The writer is still
     * writing or has crashed. The cursor does not advance.
     */
    static final int OPEN = 2;

    /** The result code for a record with a checksum mismatch or an invalid body. The cursor skips the record. */
    static final int CORRUPT = 4;

    /** Result code: a record has an invalid length, so later records cannot be located. The cursor does not advance. */
    static final int BROKEN = 5;

    /**
     * Number of bytes to read from a record to get its origin and sequence range: the record header plus the batch
     * header.
     */
    private static final int PREFIX_LENGTH = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;

    private final RecordChecksum checksum = new RecordChecksum();
    private final UnsafeBuffer record = new UnsafeBuffer(new byte[RecordDescriptor.MAX_LENGTH]);
    private SegmentInput input;
    private long firstPosition;
    private int limit;
    private int offset;
    private int nextOffset;
    private int length;

    /** The index of the current record in the input's window. */
    private int index;

    /** Positions the cursor in a segment at an offset that must be the start of a record. */
    void wrap(final SegmentInput segmentInput, final int atOffset)
    {
        input = segmentInput;
        firstPosition = input.segment.firstPosition();
        limit = input.segment.length();
        moveTo(atOffset);
    }

    void moveTo(final int atOffset)
    {
        offset = atOffset;
        nextOffset = atOffset;
    }

    /** Returns true if the beginning of the next record has already been read from the file. */
    boolean hasNext()
    {
        return input.isLoaded(nextOffset, RecordDescriptor.MIN_ALIGNED_LENGTH) && lengthAt(nextOffset) != 0;
    }

    /**
     * Advances to the next record, and returns a result code.
     *
     * @throws java.io.UncheckedIOException if the file cannot be read.
     */
    int next()
    {
        final int state = enter();
        if (state != RECORD)
        {
            return state;
        }

        record.putBytes(0, input.array(), index, length);
        return checksum.of(input.array(), index, length, input.segment.crc()) ==
            input.bytes().readInt(index + RecordDescriptor.CRC_OFFSET) ? contents() : CORRUPT;
    }

    /**
     * Advances to the next journal record and checks its length field. Returns {@link #RECORD} if the length is valid,
     * or a result code that explains why no record can be read.
     */
    private int enter()
    {
        offset = nextOffset;
        if (limit - offset < RecordDescriptor.MIN_ALIGNED_LENGTH)
        {
            return END;
        }

        length = lengthAt(offset);
        if (length != 0 && !isPlausible(length))
        {
            return BROKEN;
        }
        index = length == 0 ? SegmentInput.MISSING : input.load(offset, RecordDescriptor.align(length));
        if (index == SegmentInput.MISSING)
        {
            input.onLoaded(offset, 0); // A restarted writer replaces these bytes.
            return OPEN;
        }

        nextOffset = offset + RecordDescriptor.align(length);
        return RECORD;
    }

    private int lengthAt(final int recordOffset)
    {
        final int at = input.load(recordOffset, Integer.BYTES);
        return at == SegmentInput.MISSING ? 0 : input.bytes().readInt(at + RecordDescriptor.LENGTH_OFFSET);
    }

    /**
     * Works like {@link #next}, but skips the checksum, and the entries of a batch without fragments. Use this only for
     * records that this process has written.
     */
    int nextHeader()
    {
        final int state = enter();
        if (state != RECORD)
        {
            return state;
        }

        record.putBytes(0, input.array(), index, Math.min(length, PREFIX_LENGTH));
        if (kind() != RecordDescriptor.BATCH || hasFragments())
        {
            record.putBytes(0, input.array(), index, length);
            return contents();
        }
        return length < PREFIX_LENGTH ? CORRUPT : RECORD;
    }

    /**
     * Returns true if a record length is in the valid range and the record fits into the rest of the segment. Negative
     * lengths are always invalid.
     */
    private boolean isPlausible(final int value)
    {
        return value >= RecordDescriptor.BODY_OFFSET && value <= RecordDescriptor.MAX_LENGTH &&
            RecordDescriptor.align(value) <= limit - offset;
    }

    private int contents()
    {
        switch (kind())
        {
            case RecordDescriptor.BATCH:
                final int end = bodyOffset() + bodyLength();
                return PacketValidator.endOfStoredBatch(record, bodyOffset(), end, end) == end ? RECORD : CORRUPT;

            case RecordDescriptor.GAP:
                return bodyLength() == RecordDescriptor.GAP_LENGTH && gapCount() > 0 ? RECORD : CORRUPT;

            case RecordDescriptor.START:
            case RecordDescriptor.SKIPPED:
                return bodyLength() == RecordDescriptor.STREAM_LENGTH && streamSequence() > 0 ? RECORD : CORRUPT;

            case RecordDescriptor.LOST:
                return bodyLength() == RecordDescriptor.LOST_LENGTH && streamSequence() > 0 &&
                    lastLost() >= streamSequence() ? RECORD : CORRUPT;

            case RecordDescriptor.END:
                return bodyLength() == 0 ? END : CORRUPT;

            default:
                return isOptional() ? RECORD : CORRUPT;
        }
    }

    /**
     * Returns a copy of the current record that is valid until the cursor advances. After {@link #nextHeader}, the copy
     * may contain only the headers.
     */
    UnsafeBuffer buffer()
    {
        return record;
    }

    int bodyOffset()
    {
        return RecordDescriptor.BODY_OFFSET;
    }

    /** Returns the offset of the current record within the segment. */
    int offset()
    {
        return offset;
    }

    long position()
    {
        return firstPosition + offset;
    }

    long nextPosition()
    {
        return firstPosition + nextOffset;
    }

    /** Returns the length field of the current record, which includes its header. */
    int length()
    {
        return length;
    }

    /** Returns the checksum of the current record, which also depends on the header of its segment. */
    int crc()
    {
        return record.getInt(RecordDescriptor.CRC_OFFSET);
    }

    byte kind()
    {
        return record.getByte(RecordDescriptor.KIND_OFFSET);
    }

    /** Returns true if the record holds a position in a publisher's stream, which matters only to a restarted node. */
    boolean isStreamPosition()
    {
        return kind() == RecordDescriptor.START || kind() == RecordDescriptor.SKIPPED;
    }

    /** Returns true if the record's kind is 128 or higher. A later release may write such records for its own use. */
    boolean isOptional()
    {
        return kind() < 0;
    }

    boolean isLocal()
    {
        return (record.getByte(RecordDescriptor.FLAGS_OFFSET) & RecordDescriptor.LOCAL) != 0;
    }

    boolean isFinalLoss()
    {
        return kind() == RecordDescriptor.LOST &&
            (record.getByte(RecordDescriptor.FLAGS_OFFSET) & RecordDescriptor.FINAL) != 0;
    }

    long timeMs()
    {
        return record.getLong(RecordDescriptor.TIME_OFFSET);
    }

    /** Returns the length of the body, excluding the position that follows a batch with fragments. */
    int bodyLength()
    {
        return length - RecordDescriptor.BODY_OFFSET - (hasFragments() ? Long.BYTES : 0);
    }

    boolean hasFragments()
    {
        return kind() == RecordDescriptor.BATCH &&
            (record.getByte(RecordDescriptor.FLAGS_OFFSET) & RecordDescriptor.FRAGMENTS) != 0;
    }

    /** Returns the position of the record that begins the message of a batch's first fragment, or of this record. */
    long messagePosition()
    {
        final long stored = hasFragments() ? record.getLong(length - Long.BYTES) : 0;
        return stored > 0 && stored < position() && stored % RecordDescriptor.ALIGNMENT == 0 ? stored : position();
    }

    /** Returns true if the current record is a batch that has an entry with the given zero-based index. */
    boolean hasEntry(final long index)
    {
        return kind() == RecordDescriptor.BATCH && index >= 0 && index < BatchFlyweight.count(record, bodyOffset());
    }

    /** Removes some of the leading entries, and any authenticator, from the copy of the current batch. */
    void removeEntries(final int count)
    {
        final long messagePosition = messagePosition();
        final int batch = bodyOffset();
        final int entries = batch + BatchFlyweight.HEADER_LENGTH;
        final int remaining = BatchFlyweight.count(record, batch) - count;
        final int from = BatchFlyweight.skipEntries(record, entries, count);
        final int remainingLength = BatchFlyweight.skipEntries(record, from, remaining) - from;
        record.putBytes(entries, record, from, remainingLength);
        BatchFlyweight.copyHeader(record, batch, record, batch, origin(), firstSequence() + count, remaining);
        BatchFlyweight.hasAuthenticator(record, batch, false);
        length = entries + remainingLength;
        if (hasFragments())
        {
            record.putLong(length, messagePosition);
            length += Long.BYTES;
        }
    }

    long gapCount()
    {
        return record.getLong(bodyOffset());
    }

    long streamOrigin()
    {
        return record.getLong(bodyOffset() + RecordDescriptor.STREAM_ORIGIN_OFFSET);
    }

    long streamSequence()
    {
        return record.getLong(bodyOffset() + RecordDescriptor.STREAM_SEQUENCE_OFFSET);
    }

    long lastLost()
    {
        return record.getLong(bodyOffset() + RecordDescriptor.LOST_LAST_OFFSET);
    }

    long origin()
    {
        return BatchFlyweight.origin(record, bodyOffset());
    }

    long firstSequence()
    {
        return BatchFlyweight.firstSequence(record, bodyOffset());
    }

    long lastSequence()
    {
        return firstSequence() + BatchFlyweight.count(record, bodyOffset()) - 1;
    }
}
