package io.hearsay.internal.journal;

import java.util.zip.CRC32C;

/**
 * Computes the checksums of records. A record's checksum is XORed with the checksum of its segment header, so that
 * blocks that a file system has left over from another segment fail validation. Not thread-safe.
 */
final class RecordChecksum
{
    private final CRC32C crc = new CRC32C();

    /** Computes the checksum of the record at an index, given its length and the checksum of the segment header. */
    int of(final byte[] bytes, final int index, final int length, final int segmentCrc)
    {
        crc.reset();
        crc.update(bytes, index + RecordDescriptor.TIME_OFFSET, length - RecordDescriptor.TIME_OFFSET);
        return (int)crc.getValue() ^ segmentCrc;
    }
}
