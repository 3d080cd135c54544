package io.hearsay.internal.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A private copy of one journal record. Concurrent changes to the file do not affect the copy. Not thread-safe.
 * <p>
 * A record's checksum is XORed with the checksum of its segment header. When a file is reused for a new segment, the
 * header changes, so any leftover records fail validation.
 */
final class RecordImage
{
    private final ByteBuffer bytes = ByteBuffer.allocateDirect(RecordDescriptor.MAX_LENGTH);
    final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final CRC32C crc = new CRC32C();

    /** Copies a record, or a prefix of it, into this buffer. */
    void copyFrom(final DirectBuffer source, final int offset, final int length)
    {
        buffer.putBytes(0, source, offset, length);
    }

    /** Computes the record checksum, given the record's total length and the segment header's checksum. */
    int crc(final int length, final int segmentCrc)
    {
        bytes.limit(length).position(RecordDescriptor.TIME_OFFSET);
        crc.reset();
        crc.update(bytes);
        return (int)crc.getValue() ^ segmentCrc;
    }
}
