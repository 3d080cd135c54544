package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Path;

import io.hearsay.internal.shm.MappedFiles;
import org.jspecify.annotations.NullMarked;

/**
 * Refuses the files of a release with other formats, which recovery would otherwise treat as damaged and replace.
 * Every format starts with a magic number and a version. No other field is examined, because another version may have
 * another checksum.
 */
@NullMarked
final class FormatVersions
{
    private static final int PREFIX_LENGTH = Long.BYTES + Integer.BYTES;

    private FormatVersions()
    {
    }

    /**
     * Checks the segments, indexes and state files of a directory, without modifying them.
     *
     * @throws FileSystemException if a file has an unknown version.
     */
    static void verify(final Path directory) throws IOException
    {
        for (final String name : JournalDirectory.names(directory))
        {
            if (JournalDirectory.isDataFile(name))
            {
                final Path path = directory.resolve(name);
                verify(path, readHeader(path));
            }
        }
    }

    private static byte[] readHeader(final Path path)
    {
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            return Channels.newInputStream(channel).readNBytes(PREFIX_LENGTH);
        }
        catch (final IOException ignore)
        {
            return new byte[0]; // Recovery reports an unusable file, and a running node may have removed the file.
        }
    }

    /** Checks the first bytes of a file. A file without a known magic number is damaged, and passes this check. */
    static void verify(final Path path, final byte[] header) throws FileSystemException
    {
        if (header.length >= PREFIX_LENGTH)
        {
            final ByteBuffer bytes = ByteBuffer.wrap(header);
            verify(path, bytes, StateFile.MAGIC, StateFile.VERSION);
            verify(path, bytes, SegmentIndex.MAGIC, SegmentIndex.VERSION);
            verify(path, bytes.order(ByteOrder.nativeOrder()), SegmentDescriptor.MAGIC, SegmentDescriptor.VERSION);
        }
    }

    private static void verify(final Path path, final ByteBuffer header, final long magic, final int supported)
        throws FileSystemException
    {
        final int version = header.getInt(Long.BYTES);
        if (header.getLong(0) == magic && version != supported)
        {
            throw new FileSystemException(path.toString(), null, "has format version " + version + ", but this " +
                "release supports only version " + supported + ". Use the Hearsay release that wrote the file, or " +
                "move the directory aside to start with an empty journal.");
        }
    }
}
