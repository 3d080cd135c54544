package io.hearsay.internal.journal;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

import io.hearsay.internal.core.wire.RangeFlyweight;
import io.hearsay.internal.host.Disk;
import io.hearsay.internal.shm.InvalidFileException;
import io.hearsay.internal.shm.MappedFiles;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * The index file of a completed journal segment. Its first section lists the first and last sequence number of each
 * stream in that segment. Its second section, the history, has the state of every stream that the journal remembers.
 * See JOURNAL-FORMAT.md.
 * <p>
 * The file is written under a temporary name and renamed atomically. Only one block of the file is cached in memory.
 * Not thread-safe.
 */
final class SegmentIndex
{
    /** The magic number that identifies an index file: the ASCII bytes of "HEARSAYI" as a big-endian long. */
    static final long MAGIC = 0x4845_4152_5341_5949L;

    static final int VERSION = 7;

    private static final int VERSION_OFFSET = Long.BYTES;
    private static final int LENGTH_OFFSET = VERSION_OFFSET + Integer.BYTES;
    private static final int FIRST_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    private static final int END_OFFSET = FIRST_OFFSET + Long.BYTES;
    private static final int FIRST_MS_OFFSET = END_OFFSET + Long.BYTES;
    private static final int LAST_MS_OFFSET = FIRST_MS_OFFSET + Long.BYTES;
    private static final int RECORDS_OFFSET = LAST_MS_OFFSET + Long.BYTES;
    private static final int STORED_COUNT_OFFSET = RECORDS_OFFSET + Long.BYTES;
    private static final int HISTORY_COUNT_OFFSET = STORED_COUNT_OFFSET + Integer.BYTES;
    private static final int HEADER_LENGTH = HISTORY_COUNT_OFFSET + Integer.BYTES;
    private static final int STATE_LENGTH = Long.BYTES + StreamState.LENGTH;

    /** The maximum number of entries in a section. A file whose header declares more is rejected as corrupt. */
    private static final int MAX_COUNT = 1024 * 1024;

    private static final int BLOCK_COUNT = 512;

    private final Path path;
    private final int storedCount;
    private final int historyCount;
    /**
     * The highest origin ID in each block of the index file. The entries are sorted by origin ID, so a lookup can use
     * this array to select the block to read.
     */
    private final long[] lastOrigins;
    /** The most recently read index block. With up to a few hundred origins, the whole index fits in one block. */
    private final UnsafeBuffer block;
    private int blockNumber = -1;

    private SegmentIndex(final Path path, final int storedCount, final int historyCount)
    {
        this.path = path;
        this.storedCount = storedCount;
        this.historyCount = historyCount;
        lastOrigins = new long[(storedCount + BLOCK_COUNT - 1) / BLOCK_COUNT];
        block = new UnsafeBuffer(new byte[Math.min(storedCount, BLOCK_COUNT) * RangeFlyweight.LENGTH]);
    }

    /**
     * Writes the index file of a completed journal segment.
     * <p>
     * If the write fails, any previous index file is unchanged. If <code>isForced</code> is false, the file is not
     * synced to disk, so a power failure may corrupt it.
     */
    static SegmentIndex write(
        final Disk disk, final StoredSegment segment, final StreamTable<StreamState> history, final boolean isForced)
        throws IOException
    {
        final Path path = segment.path.resolveSibling(SegmentDescriptor.indexName(segment.firstPosition));
        final Path temporary = path.resolveSibling(path.getFileName() + SegmentDescriptor.TEMPORARY_SUFFIX);
        try (FileChannel channel = FileChannel.open(
            temporary, Set.of(WRITE, CREATE, TRUNCATE_EXISTING), MappedFiles.ownerOnly(temporary, "rw-------")))
        {
            final List<StoredRange> ranges = segment.ranges().byAge();
            final List<StreamState> streams = history.byAge();
            ranges.sort(Comparator.comparingLong(range -> range.origin));
            disk.beforeWrite(temporary, 0, extendedFileLength(ranges.size(), streams.size()));
            final CheckedOutputStream checked = new CheckedOutputStream(
                new BufferedOutputStream(Channels.newOutputStream(channel)), new CRC32C());
            final DataOutputStream out = new DataOutputStream(checked);
            out.writeLong(MAGIC);
            out.writeInt(VERSION);
            out.writeInt(segment.length);
            out.writeLong(segment.firstPosition);
            out.writeLong(segment.endPosition());
            out.writeLong(segment.firstMs());
            out.writeLong(segment.lastMs());
            out.writeLong(segment.recordCount());
            out.writeInt(ranges.size());
            out.writeInt(streams.size());
            for (final StoredRange range : ranges)
            {
                out.writeLong(range.origin);
                out.writeLong(range.first());
                out.writeLong(range.last());
            }
            for (final StreamState stream : streams)
            {
                out.writeLong(stream.origin);
                stream.write(out);
            }
            for (final StreamState stream : streams)
            {
                stream.writeExtension(out);
            }
            out.writeInt((int)checked.getChecksum().getValue());
            out.flush();
            if (isForced)
            {
                disk.force(temporary, channel, true);
            }
        }
        catch (final IOException ex)
        {
            Files.deleteIfExists(temporary);
            throw ex;
        }

        Files.move(temporary, path, ATOMIC_MOVE, REPLACE_EXISTING);
        return read(path, segment.firstPosition).index();
    }

    private static long fileLength(final int storedCount, final int historyCount)
    {
        return HEADER_LENGTH + (long)storedCount * RangeFlyweight.LENGTH + (long)historyCount * STATE_LENGTH +
            Integer.BYTES;
    }

    private static long extendedFileLength(final int storedCount, final int historyCount)
    {
        return fileLength(storedCount, historyCount) + (long)historyCount * StreamState.EXTENSION_LENGTH;
    }

    /**
     * Reads and validates an index, and returns the segment that it describes.
     *
     * @throws InvalidFileException if the index is corrupt.
     */
    static StoredSegment read(final Path path, final long firstPosition) throws IOException
    {
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            final UnsafeBuffer header = new UnsafeBuffer(new byte[HEADER_LENGTH]);
            read(path, channel, 0, header, HEADER_LENGTH);
            if (header.getLong(0, BIG_ENDIAN) != MAGIC || header.getInt(VERSION_OFFSET, BIG_ENDIAN) != VERSION)
            {
                throw invalid(path, "is not a journal index, or has an unsupported version.");
            }

            final int length = header.getInt(LENGTH_OFFSET, BIG_ENDIAN);
            final long end = header.getLong(END_OFFSET, BIG_ENDIAN);
            final int stored = header.getInt(STORED_COUNT_OFFSET, BIG_ENDIAN);
            final int known = header.getInt(HISTORY_COUNT_OFFSET, BIG_ENDIAN);
            if (!SegmentDescriptor.isLength(length) || header.getLong(FIRST_OFFSET, BIG_ENDIAN) != firstPosition ||
                end < firstPosition + SegmentDescriptor.HEADER_LENGTH || end > firstPosition + length ||
                stored < 0 || stored > MAX_COUNT || known < 0 || known > MAX_COUNT ||
                channel.size() < fileLength(stored, known) || channel.size() > fileLength(stored, known) + length)
            {
                throw invalid(path, "is corrupt: the index header is invalid.");
            }

            final StoredSegment segment = new StoredSegment(
                path.resolveSibling(SegmentDescriptor.segmentName(firstPosition)), firstPosition, length, 0);
            segment.endPosition(end);
            segment.firstMs(header.getLong(FIRST_MS_OFFSET, BIG_ENDIAN));
            segment.lastMs(header.getLong(LAST_MS_OFFSET, BIG_ENDIAN));
            segment.recordCount(header.getLong(RECORDS_OFFSET, BIG_ENDIAN));
            final SegmentIndex index = new SegmentIndex(path, stored, known);
            index.check(channel);
            segment.indexed(index);
            return segment;
        }
    }

    private void check(final FileChannel channel) throws IOException
    {
        final CheckedInputStream checked =
            new CheckedInputStream(new BufferedInputStream(Channels.newInputStream(channel)), new CRC32C());
        final DataInputStream in = new DataInputStream(checked);
        in.readFully(new byte[HEADER_LENGTH]);
        boolean isValid = true;
        for (int i = 0; i < storedCount; i++)
        {
            lastOrigins[i / BLOCK_COUNT] = in.readLong();
            final long first = in.readLong();
            isValid &= first <= in.readLong() && first > 0;
        }
        for (int i = 0; i < historyCount; i++)
        {
            isValid &= new StreamState(in.readLong()).read(in);
        }
        in.skipNBytes(channel.size() - fileLength(storedCount, historyCount)); // Any extension is valid.

        if ((int)checked.getChecksum().getValue() != in.readInt())
        {
            throw invalid(path, "is corrupt: the index has a CRC mismatch.");
        }
        if (!isValid)
        {
            throw invalid(path, "is corrupt: the index contains invalid sequence numbers.");
        }
    }

    private static InvalidFileException invalid(final Path path, final String problem)
    {
        return new InvalidFileException(
            path + " " + problem + " The stored messages are not affected. The engine rebuilds the index from its " +
            "segment at startup. If this error recurs, check the disk.");
    }

    private void readBlock(final FileChannel channel, final int number) throws IOException
    {
        final int first = number * BLOCK_COUNT;
        final int length = Math.min(BLOCK_COUNT, storedCount - first) * RangeFlyweight.LENGTH;
        blockNumber = -1;
        read(path, channel, HEADER_LENGTH + (long)first * RangeFlyweight.LENGTH, block, length);
        blockNumber = number;
    }

    private static void read(
        final Path path, final FileChannel channel, final long position, final UnsafeBuffer to, final int length)
        throws IOException
    {
        final ByteBuffer bytes = ByteBuffer.wrap(to.byteArray(), 0, length);
        while (bytes.hasRemaining())
        {
            if (channel.read(bytes, position + bytes.position()) < 0)
            {
                throw invalid(path, "is truncated: the journal index ends unexpectedly.");
            }
        }
    }

    /**
     * Loads the block of the index file that contains index entry {@code i}, unless the block is already cached.
     * Returns the entry's byte offset within the block.
     */
    private int offset(final int i) throws IOException
    {
        if (i / BLOCK_COUNT != blockNumber)
        {
            try (FileChannel channel = MappedFiles.openReadOnly(path))
            {
                readBlock(channel, i / BLOCK_COUNT);
            }
        }

        return i % BLOCK_COUNT * RangeFlyweight.LENGTH;
    }

    /** Returns the number of streams in the segment. Their ranges are sorted by publisher ID. */
    int count()
    {
        return storedCount;
    }

    long origin(final int i) throws IOException
    {
        return RangeFlyweight.origin(block, offset(i));
    }

    private long first(final int i) throws IOException
    {
        return RangeFlyweight.first(block, offset(i));
    }

    long last(final int i) throws IOException
    {
        return RangeFlyweight.last(block, offset(i));
    }

    /** Works like {@link StoredSegment#lastIfOverlapping}. */
    long lastIfOverlapping(final long origin, final long first, final long last) throws IOException
    {
        int number = 0;
        while (number < lastOrigins.length && lastOrigins[number] < origin)
        {
            number++;
        }

        final int i = lowest(number, origin);
        return i < storedCount && origin(i) == origin && first(i) <= last && last(i) >= first ? last(i) : 0;
    }

    /**
     * Binary-searches one block of the index file. Returns the number of the first index entry whose origin ID is at
     * least <code>origin</code>.
     */
    private int lowest(final int number, final long origin) throws IOException
    {
        final int from = number * BLOCK_COUNT;
        if (from >= storedCount)
        {
            return storedCount;
        }

        offset(from); // This call is needed only for its side effect of loading the block from disk.
        int low = 0;
        int high = Math.min(BLOCK_COUNT, storedCount - from);
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (RangeFlyweight.origin(block, middle * RangeFlyweight.LENGTH) < origin)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return from + low;
    }

    /** Visits the sequence ranges stored in the segment, in order of origin ID. */
    void forEach(final Consumer<StoredRange> handler) throws IOException
    {
        for (int i = 0; i < storedCount; i++)
        {
            handler.accept(new StoredRange(origin(i)).include(first(i), last(i)));
        }
    }

    /** Adds the state of each stream to a history, starting with the least recently updated stream. */
    void readHistory(final StreamTable<StreamState> history) throws IOException
    {
        try (FileChannel channel = MappedFiles.openReadOnly(path))
        {
            channel.position(HEADER_LENGTH + (long)storedCount * RangeFlyweight.LENGTH);
            final DataInputStream in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
            final StreamState[] streams = new StreamState[historyCount];
            for (int i = 0; i < historyCount; i++)
            {
                streams[i] = history.touch(in.readLong());
                streams[i].read(in);
            }
            if (channel.size() >= extendedFileLength(storedCount, historyCount))
            {
                for (final StreamState stream : streams)
                {
                    stream.readExtension(in);
                }
            }
        }
    }
}
