package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.shm.MappedFiles;
import org.agrona.concurrent.UnsafeBuffer;

/** A segment's file, checked before it is mapped. It is begun if anything was written to it yet. */
record SegmentFile(Path path, long firstPosition, int length, long fileLength, boolean isBegun)
{
    /** The header, and the length of the first record. */
    private static final int PREFIX_LENGTH = SegmentDescriptor.HEADER_LENGTH + Integer.BYTES;

    /** Read the header; an {@link InvalidFileException} if the file is no segment, or others can change it. */
    static SegmentFile read(final Path path, final long firstPosition) throws IOException
    {
        final ByteBuffer header = ByteBuffer.allocate(PREFIX_LENGTH);
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            final long fileLength = channel.size();
            while (header.hasRemaining() && channel.read(header, header.position()) >= 0)
            {
                // until the buffer is full, or the file ends
            }
            if (header.position() < SegmentDescriptor.HEADER_LENGTH)
            {
                throw new InvalidFileException(path + " has " + fileLength + " bytes: it is no segment of a journal");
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

    /** Map as much as the file has. */
    SegmentMemory mapReadOnly() throws IOException
    {
        return SegmentMemory.map(path, length, (int)Math.min(length, fileLength), true);
    }

    SegmentMemory map() throws IOException
    {
        return SegmentMemory.map(path, length, length, false);
    }
}
