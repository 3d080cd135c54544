package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.shm.MappedFiles;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A segment file whose header has been validated.
 *
 * @param length the length up to which the file may grow.
 * @param crc the checksum of the header, on which the checksums of the records depend.
 */
record SegmentFile(Path path, long firstPosition, int length, long fileLength, int crc)
{
    /**
     * Reads and validates a segment header.
     *
     * @throws InvalidFileException if the file is not a valid segment, or other users can modify it.
     * @throws java.nio.file.FileSystemException if the segment has an unknown version.
     */
    static SegmentFile read(final Path path, final long firstPosition) throws IOException
    {
        final ByteBuffer header = ByteBuffer.allocate(SegmentDescriptor.HEADER_LENGTH);
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            final long fileLength = channel.size();
            while (header.hasRemaining() && channel.read(header, header.position()) >= 0)
            {
                // Read until the buffer is full or the end of the file is reached.
            }
            if (header.position() < SegmentDescriptor.HEADER_LENGTH)
            {
                throw new InvalidFileException(
                    path + " is not a valid journal segment: it has only " + fileLength + " bytes.");
            }

            FormatVersions.verify(path, header.array());
            final UnsafeBuffer buffer = new UnsafeBuffer(header.array());
            final String violation = SegmentDescriptor.violation(buffer, firstPosition);
            if (violation != null)
            {
                throw new InvalidFileException(path + " " + violation);
            }

            return new SegmentFile(
                path,
                firstPosition,
                buffer.getInt(SegmentDescriptor.LENGTH_OFFSET),
                fileLength,
                buffer.getInt(SegmentDescriptor.CRC_OFFSET));
        }
    }

    long nextPosition()
    {
        return firstPosition + length;
    }

    SegmentInput open() throws IOException
    {
        return SegmentInput.open(this);
    }
}
