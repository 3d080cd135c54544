package io.hearsay.internal.journal;

import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

import io.hearsay.internal.core.spi.MessageJournal.RangeHandler;
import io.hearsay.internal.core.spi.MessageJournal;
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
 * The index file of a completed journal segment. Its first section lists the sequence numbers of the messages in that
 * segment, as ranges. Its second section lists the sequence numbers received so far across all segments, and is used to
 * detect duplicates. That section also holds the start position of each stream. See JOURNAL-FORMAT.md.
 * <p>
 * The file is written under a temporary name and renamed atomically. Only one block of the file is cached in memory.
 * Not thread-safe.
 */
final class SegmentIndex
{
    /** The magic number that identifies an index file: the ASCII bytes of "HEARSAYI" as a big-endian long. */
    static final long MAGIC = 0x4845_4152_5341_5949L;

    static final int VERSION = 5;

    private static final int VERSION_OFFSET = Long.BYTES;
    private static final int LENGTH_OFFSET = VERSION_OFFSET + Integer.BYTES;
    private static final int FIRST_OFFSET = LENGTH_OFFSET + Integer.BYTES;
    private static final int END_OFFSET = FIRST_OFFSET + Long.BYTES;
    private static final int FIRST_MS_OFFSET = END_OFFSET + Long.BYTES;
    private static final int LAST_MS_OFFSET = FIRST_MS_OFFSET + Long.BYTES;
    private static final int RECORDS_OFFSET = LAST_MS_OFFSET + Long.BYTES;
    private static final int STORED_COUNT_OFFSET = RECORDS_OFFSET + Long.BYTES;
    private static final int HISTORY_COUNT_OFFSET = STORED_COUNT_OFFSET + Integer.BYTES;
    private static final int FLAGS_OFFSET = HISTORY_COUNT_OFFSET + Integer.BYTES;
    private static final int HEADER_LENGTH = FLAGS_OFFSET + Integer.BYTES;

    private static final int INEXACT_RANGES_FLAG = 1;
    private static final int INCOMPLETE_HISTORY_FLAG = 2;

    /**
     * The maximum number of sequence number ranges in an index file. A file whose header declares more ranges is
     * rejected as corrupt.
     */
    private static final int MAX_COUNT = 4 * 1024 * 1024;

    /** The first sequence number of a history entry that holds a start position instead of a range. */
    private static final long START_MARKER = 0;

    /** The first sequence number of a history entry that holds the end of the last final loss instead of a range. */
    private static final long LOST_MARKER = -1;

    private static final int BLOCK_COUNT = 512;

    private final Path path;
    private final int storedCount;
    private final int historyCount;
    private final int flags;
    /**
     * The highest origin ID in each block of the index file. The entries are sorted by origin ID, so a lookup can use
     * this array to select the block to read.
     */
    private final long[] lastOrigins;
    /** The most recently read index block. With up to a few hundred origins, the whole index fits in one block. */
    private final UnsafeBuffer block;
    private int blockNumber = -1;

    private SegmentIndex(final Path path, final int storedCount, final int historyCount, final int flags)
    {
        this.path = path;
        this.storedCount = storedCount;
        this.historyCount = historyCount;
        this.flags = flags;
        lastOrigins = new long[(storedCount + BLOCK_COUNT - 1) / BLOCK_COUNT];
        block = new UnsafeBuffer(new byte[Math.min(storedCount + historyCount, BLOCK_COUNT) * RangeFlyweight.LENGTH]);
    }

    /**
     * Writes the index file of a completed journal segment. The file includes <code>history</code>, which lists the
     * messages received so far and is used to detect duplicates after a restart.
     * <p>
     * If the write fails, any previous index file is unchanged. If <code>isForced</code> is false, the file is not
     * synced to disk, so a power failure may corrupt it.
     */
    static SegmentIndex write(
        final Disk disk, final StoredSegment segment, final RangeTable history, final boolean isForced)
        throws IOException
    {
        final Path path = segment.path.resolveSibling(SegmentDescriptor.indexName(segment.firstPosition));
        final Path temporary = path.resolveSibling(path.getFileName() + SegmentDescriptor.TEMPORARY_SUFFIX);
        try (FileChannel channel = FileChannel.open(
            temporary, Set.of(WRITE, CREATE, TRUNCATE_EXISTING), MappedFiles.ownerOnly(temporary, "rw-------")))
        {
            final int count = segment.ranges().total() + history.total() + history.positionCount();
            disk.beforeWrite(temporary, 0, HEADER_LENGTH + (long)count * RangeFlyweight.LENGTH + Integer.BYTES);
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
            out.writeInt(segment.ranges().total());
            out.writeInt(history.total() + history.positionCount());
            out.writeInt((segment.ranges().isExact() ? 0 : INEXACT_RANGES_FLAG) |
                (history.hasEvictedRecentOrigin() ? INCOMPLETE_HISTORY_FLAG : 0));
            for (final OriginRanges ranges : segment.ranges().sorted())
            {
                write(out, ranges);
            }
            for (final OriginRanges ranges : history.byAge())
            {
                write(out, ranges);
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

    private static void write(final DataOutputStream out, final OriginRanges ranges) throws IOException
    {
        if (ranges.hasStart())
        {
            write(out, ranges.origin, START_MARKER, ranges.start());
        }
        for (int i = 0; i < ranges.count(); i++)
        {
            write(out, ranges.origin, ranges.first(i), ranges.last(i));
        }
        if (ranges.lostUpTo() > 0)
        {
            write(out, ranges.origin, LOST_MARKER, ranges.lostUpTo());
        }
    }

    private static void write(final DataOutputStream out, final long origin, final long first, final long last)
        throws IOException
    {
        out.writeLong(origin);
        out.writeLong(first);
        out.writeLong(last);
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
                channel.size() != HEADER_LENGTH + (long)(stored + known) * RangeFlyweight.LENGTH + Integer.BYTES)
            {
                throw invalid(path, "is corrupt: the index header is invalid.");
            }

            final StoredSegment segment = new StoredSegment(
                path.resolveSibling(SegmentDescriptor.segmentName(firstPosition)), firstPosition, length, null);
            segment.endPosition(end);
            segment.firstMs(header.getLong(FIRST_MS_OFFSET, BIG_ENDIAN));
            segment.lastMs(header.getLong(LAST_MS_OFFSET, BIG_ENDIAN));
            segment.recordCount(header.getLong(RECORDS_OFFSET, BIG_ENDIAN));
            final SegmentIndex index = new SegmentIndex(path, stored, known, header.getInt(FLAGS_OFFSET, BIG_ENDIAN));
            index.check(channel, header);
            segment.indexed(index);
            return segment;
        }
    }

    private void check(final FileChannel channel, final UnsafeBuffer header) throws IOException
    {
        final CRC32C crc = new CRC32C();
        crc.update(header.byteArray());
        boolean areRanges = true;
        final int count = storedCount + historyCount;
        for (int i = 0; i < count; i++)
        {
            if (i % BLOCK_COUNT == 0)
            {
                crc.update(block.byteArray(), 0, readBlock(channel, i / BLOCK_COUNT));
            }
            if (i < storedCount)
            {
                lastOrigins[i / BLOCK_COUNT] = origin(i);
            }
            final boolean isPosition = i >= storedCount && (first(i) == START_MARKER || first(i) == LOST_MARKER);
            areRanges &= isPosition ? last(i) > 0 : first(i) > 0 && first(i) <= last(i);
        }

        final UnsafeBuffer trailer = new UnsafeBuffer(new byte[Integer.BYTES]);
        read(path, channel, HEADER_LENGTH + (long)count * RangeFlyweight.LENGTH, trailer, Integer.BYTES);
        if (trailer.getInt(0, BIG_ENDIAN) != (int)crc.getValue())
        {
            throw invalid(path, "is corrupt: the index has a CRC mismatch.");
        }
        if (!areRanges)
        {
            throw invalid(path, "is corrupt: the index contains invalid sequence ranges.");
        }
    }

    private static InvalidFileException invalid(final Path path, final String problem)
    {
        return new InvalidFileException(
            path + " " + problem + " The stored messages are not affected. The engine rebuilds the index from its " +
            "segment at startup. If this error recurs, check the disk.");
    }

    private int readBlock(final FileChannel channel, final int number) throws IOException
    {
        final int first = number * BLOCK_COUNT;
        final int length = Math.min(BLOCK_COUNT, storedCount + historyCount - first) * RangeFlyweight.LENGTH;
        blockNumber = -1;
        read(path, channel, HEADER_LENGTH + (long)first * RangeFlyweight.LENGTH, block, length);
        blockNumber = number;
        return length;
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

    /**
     * Returns how many ranges of sequence numbers this index lists for its journal segment. The ranges are sorted by
     * publisher ID.
     */
    int count()
    {
        return storedCount;
    }

    /** Returns true if the segment's ranges list all of its messages and no others. */
    boolean hasExactRanges()
    {
        return (flags & INEXACT_RANGES_FLAG) == 0;
    }

    /** Returns true if the deduplication history lists every journaled message of the recently active origins. */
    boolean hasCompleteHistory()
    {
        return (flags & INCOMPLETE_HISTORY_FLAG) == 0;
    }

    int originCount() throws IOException
    {
        int count = 0;
        long previous = 0;
        for (int i = 0; i < storedCount; i++)
        {
            final long origin = origin(i);
            count += i == 0 || origin != previous ? 1 : 0;
            previous = origin;
        }

        return count;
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

    long countWithin(final long origin, final long first, final long last) throws IOException
    {
        int number = 0;
        while (number < lastOrigins.length && lastOrigins[number] < origin)
        {
            number++;
        }

        long sum = 0;
        for (int i = lowest(number, origin); i < storedCount && origin(i) == origin; i++)
        {
            sum += Math.max(0, Math.min(last, last(i)) - Math.max(first, first(i)) + 1);
        }
        return sum;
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

    /** Returns a publisher's messages in the deduplication history, from a sequence number onward. */
    OriginRanges received(final long origin, final long from) throws IOException
    {
        final OriginRanges ranges = new OriginRanges(origin);
        for (int i = storedCount; i < storedCount + historyCount; i++)
        {
            if (origin(i) == origin && first(i) > 0 && last(i) >= from)
            {
                ranges.add(Math.max(from, first(i)), last(i), MessageJournal.MAX_RESTORED_RANGES);
            }
        }
        return ranges;
    }

    /** Visits the sequence ranges stored in the segment, in order of origin ID. */
    void forEach(final RangeHandler handler) throws IOException
    {
        for (int i = 0; i < storedCount; i++)
        {
            handler.onRange(origin(i), first(i), last(i));
        }
    }

    /**
     * Adds the start positions and the ranges of received sequence numbers that this index stores to a history. The
     * least recently updated publisher is added first.
     */
    void readHistory(final RangeTable history) throws IOException
    {
        if (!hasCompleteHistory())
        {
            history.onRecentOriginEvicted();
        }
        for (int i = storedCount; i < storedCount + historyCount; i++)
        {
            if (first(i) == START_MARKER)
            {
                history.start(origin(i), last(i));
            }
            else if (first(i) == LOST_MARKER)
            {
                history.onLost(origin(i), last(i));
            }
            else
            {
                history.add(origin(i), first(i), last(i));
            }
        }
    }
}
