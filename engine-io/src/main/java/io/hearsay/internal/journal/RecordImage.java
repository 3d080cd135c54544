package io.hearsay.internal.journal;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A private copy of one journal record, which is unaffected by concurrent changes to the file. The record checksum is
 * XORed with the segment header's checksum, so stale records in a reused file fail validation. Not thread-safe.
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
