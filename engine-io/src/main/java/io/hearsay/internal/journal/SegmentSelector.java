package io.hearsay.internal.journal;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import io.hearsay.internal.core.ids.SecretHash;
import io.hearsay.internal.shm.InvalidFileException;
import org.agrona.collections.Long2LongHashMap;

/**
 * Selects the segments before a position that may contain a publisher's messages from a sequence number onward. A
 * segment is selected unless an index rules it out or it has already been scanned. The positions that retention has
 * removed count as one segment. Not thread-safe.
 */
final class SegmentSelector
{
    private static final int MAX_CACHED_ORIGINS = 16 * 1024;

    private final Path directory;
    private final long end;
    private final Set<Range> scanned = new HashSet<>();

    /** For each publisher, the lowest sequence number for which no segment remains to be selected. */
    private final Long2LongHashMap exhaustedFrom = new Long2LongHashMap(Long.MAX_VALUE);

    /** A range of positions, which excludes {@code to}. */
    record Range(long from, long to)
    {
        static final Range EMPTY = new Range(0, 0);
    }

    SegmentSelector(final Path directory, final long end)
    {
        this.directory = directory;
        this.end = end;
    }

    /** Returns the positions of the newest segment that remains to be scanned, or null if there is none. */
    Range next(final long origin, final long sequence) throws IOException
    {
        final long key = SecretHash.mix(origin);
        if (sequence >= exhaustedFrom.get(key))
        {
            return null;
        }

        final Range range = search(origin, sequence);
        if (range == null)
        {
            if (exhaustedFrom.size() == MAX_CACHED_ORIGINS)
            {
                exhaustedFrom.clear();
            }
            exhaustedFrom.put(key, sequence);
        }
        return range;
    }

    void onScanned(final Range range)
    {
        scanned.add(range);
    }

    private Range search(final long origin, final long sequence) throws IOException
    {
        final TreeMap<Long, Path> segments = JournalDirectory.list(directory, SegmentDescriptor.SEGMENT_SUFFIX);
        final TreeMap<Long, Path> indexes = JournalDirectory.list(directory, SegmentDescriptor.INDEX_SUFFIX);
        for (long to = end; to > 0;)
        {
            final Long first = segments.lowerKey(to);
            final Range range = new Range(first == null ? 0 : first, to);
            if (!scanned.contains(range))
            {
                final Evidence evidence = consult(indexes, range, origin, sequence);
                if (evidence != Evidence.NOT_IN_RANGE)
                {
                    return evidence == Evidence.NOT_YET_RECEIVED ? null : range;
                }
            }
            to = range.from;
        }

        return null;
    }

    /** Consults the oldest valid index that was written after the end of a range. */
    private static Evidence consult(
        final TreeMap<Long, Path> indexes, final Range range, final long origin, final long sequence) throws IOException
    {
        for (final Map.Entry<Long, Path> file : indexes.tailMap(range.from).entrySet())
        {
            try
            {
                final StoredSegment segment = SegmentIndex.read(file.getValue(), file.getKey());
                if (segment.nextPosition() >= range.to)
                {
                    return evidence(segment, indexes.tailMap(range.to), range, origin, sequence);
                }
            }
            catch (final InvalidFileException | NoSuchFileException ignore)
            {
                // The deduplication history of the next index includes that of this one.
            }
        }

        return Evidence.NONE;
    }

    private static Evidence evidence(
        final StoredSegment segment,
        final Map<Long, Path> laterIndexes,
        final Range range,
        final long origin,
        final long sequence) throws IOException
    {
        final SegmentIndex index = segment.index();
        final OriginRanges received = index.received(origin, sequence);
        if (index.hasCompleteHistory() && received.count() == 0)
        {
            return Evidence.NOT_YET_RECEIVED;
        }
        if (segment.firstPosition >= range.to || !index.hasExactRanges() ||
            segment.countWithin(origin, sequence, Long.MAX_VALUE) > 0)
        {
            return Evidence.NONE;
        }
        // A range that starts before the segment includes removed segments that no longer have an index.
        return segment.firstPosition == range.from ||
            index.hasCompleteHistory() && areAllStored(laterIndexes, origin, received) ?
            Evidence.NOT_IN_RANGE : Evidence.NONE;
    }

    /**
     * Returns true if the segments of some indexes contain all the given messages. An index is written some time after
     * its segment is complete, so its history can include messages of the following segments.
     */
    private static boolean areAllStored(final Map<Long, Path> indexes, final long origin, final OriginRanges messages)
        throws IOException
    {
        long remaining = messages.countWithin(1, Long.MAX_VALUE);
        for (final Iterator<Long> positions = indexes.keySet().iterator(); remaining > 0 && positions.hasNext();)
        {
            final long position = positions.next();
            final StoredSegment segment = SegmentIndex.read(indexes.get(position), position);
            final long before = remaining;
            for (int i = 0; segment.index().hasExactRanges() && i < messages.count(); i++)
            {
                remaining -= segment.countWithin(origin, messages.first(i), messages.last(i));
            }
            if (remaining == before)
            {
                break;
            }
        }
        return remaining == 0;
    }

    private enum Evidence
    {
        /** The messages are neither in the range nor before it. */
        NOT_YET_RECEIVED,
        NOT_IN_RANGE,
        NONE
    }
}
