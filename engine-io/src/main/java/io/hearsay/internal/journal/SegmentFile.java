package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.shm.MappedFiles;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A segment file whose header has been validated, so that it is safe to map.
 *
 * @param hasRecords true if the writer has started at least one record in the segment.
 */
record SegmentFile(Path path, long firstPosition, int length, long fileLength, boolean hasRecords)
{
    /** Combined length of the segment header and the first record's length field. */
    private static final int PREFIX_LENGTH = SegmentDescriptor.HEADER_LENGTH + Integer.BYTES;

    /**
     * Reads and validates a segment header.
     *
     * @throws InvalidFileException if the file is not a valid segment, or other users can modify it.
     */
    static SegmentFile read(final Path path, final long firstPosition) throws IOException
    {
        final ByteBuffer header = ByteBuffer.allocate(PREFIX_LENGTH);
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
                buffer.getInt(SegmentDescriptor.HEADER_LENGTH + RecordDescriptor.LENGTH_OFFSET) != 0);
        }
    }

    boolean isTruncated()
    {
        return fileLength < length;
    }

    /** Maps the segment in read-only mode. If the file is truncated, only the remaining bytes are accessible. */
    SegmentMemory mapReadOnly() throws IOException
    {
        return SegmentMemory.map(path, length, (int)Math.min(length, fileLength), true);
    }

    SegmentMemory map() throws IOException
    {
        return SegmentMemory.map(path, length, length, false);
    }
}
