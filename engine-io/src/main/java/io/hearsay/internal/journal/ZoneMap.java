package io.hearsay.internal.journal;

import java.util.Arrays;

/**
 * Records the lowest and highest sequence number of one publisher in each block of one segment, so that a scan can skip
 * the blocks without requested messages (Moerkotte, "Small Materialized Aggregates", 1998). A journal stores messages
 * in arrival order, so the ranges of blocks can overlap.
 * <p>
 * Scans build the map as they go, and it is kept only in memory. It covers the records before {@link #endOffset()}.
 * Each block starts at a record. Not thread-safe.
 */
final class ZoneMap
{
    private static final int MAX_BLOCKS = 256;

    private final int[] startOffsets = new int[MAX_BLOCKS];
    private final long[] lowest = new long[MAX_BLOCKS];
    private final long[] highest = new long[MAX_BLOCKS];
    private long segmentPosition = -1;
    private long origin;
    private int blockLength;
    private int blockCount;
    private int endOffset;

    boolean describes(final long otherSegmentPosition, final long otherOrigin)
    {
        return segmentPosition == otherSegmentPosition && origin == otherOrigin;
    }

    /** Empties the map, and assigns it to a publisher in the segment that starts at the given journal position. */
    void reset(final long newSegmentPosition, final int segmentLength, final long newOrigin)
    {
        segmentPosition = newSegmentPosition;
        origin = newOrigin;
        blockLength = segmentLength / MAX_BLOCKS + 1;
        blockCount = 0;
        endOffset = SegmentDescriptor.HEADER_LENGTH;
    }

    int endOffset()
    {
        return endOffset;
    }

    /**
     * Adds the record at {@link #endOffset()}.
     *
     * @param first the record's first sequence number, or {@link Long#MAX_VALUE} if it has no message of the publisher.
     * @param last  the record's last sequence number, or 0 if it has no message of the publisher.
     */
    void add(final int nextOffset, final long first, final long last)
    {
        if (blockCount == 0 || endOffset - startOffsets[blockCount - 1] >= blockLength)
        {
            startOffsets[blockCount] = endOffset;
            lowest[blockCount] = Long.MAX_VALUE;
            highest[blockCount++] = 0;
        }
        lowest[blockCount - 1] = Math.min(lowest[blockCount - 1], first);
        highest[blockCount - 1] = Math.max(highest[blockCount - 1], last);
        endOffset = nextOffset;
    }

    /** Returns the offset of the first record, at or after a record's offset, that may have messages of a range. */
    int skip(final int offset, final long first, final long last)
    {
        if (offset >= endOffset)
        {
            return offset;
        }

        final int found = Arrays.binarySearch(startOffsets, 0, blockCount, offset);
        for (int block = found >= 0 ? found : -found - 2; block < blockCount; block++)
        {
            if (lowest[block] <= last && highest[block] >= first)
            {
                return Math.max(offset, startOffsets[block]);
            }
        }
        return endOffset;
    }
}
