package io.hearsay.internal.core.table;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;

/**
 * Describes table memory for a given <code>tableLength</code>. Fields use native byte order. Segments are allocated in
 * ascending order as the table grows, and memory after the last allocated segment is not accessed.
 * <pre>
 *  +----------+-----------+---------+-----------+-----+-----------+
 *  | metadata | directory | buckets | segment 0 | ... | segment n |
 *  +----------+-----------+---------+-----------+-----+-----------+
 *
 *  segment:  | index slots (1/32) | record | record | ... | end marker |
 * </pre>
 * The records form a log. A <em>position</em> in the log is a segment's sequence number times the segment length, plus
 * an offset in that segment. The directory maps sequence numbers, modulo its size, to segments. Each segment also
 * contributes slots to the hash index, so that the index grows with the table. The buckets lead to the
 * {@linkplain TableLists lists of the tables}.
 */
public final class TableLayout
{
    /** A counter that changes before any modification that could mislead a reader who is following a hash chain. */
    static final int EPOCH_OFFSET = 0;
    static final int SEED_OFFSET = EPOCH_OFFSET + Long.BYTES;
    static final int SLOT_COUNT_OFFSET = SEED_OFFSET + Long.BYTES;
    static final int SEGMENT_COUNT_OFFSET = SLOT_COUNT_OFFSET + Integer.BYTES;

    /** Contains 1 or {@link #PARTIAL} once the initial sync has finished. */
    static final int COMPLETE_OFFSET = SEGMENT_COUNT_OFFSET + Integer.BYTES;

    /** Contains the same once the replica has the cluster's tables, which is the first part of the initial sync. */
    static final int COPIED_OFFSET = COMPLETE_OFFSET + Integer.BYTES;

    /** Table time minus the engine's monotonic time, in microseconds. */
    static final int MONOTONIC_CLOCK_OFFSET = COPIED_OFFSET + Integer.BYTES;

    /** The position after the newest record. */
    static final int HEAD_OFFSET = BitUtil.CACHE_LINE_LENGTH;

    /** The sequence number of the oldest segment. */
    static final int TAIL_OFFSET = HEAD_OFFSET + Long.BYTES;

    /** The number of bytes that current values occupy. */
    static final int USED_OFFSET = TAIL_OFFSET + Long.BYTES;
    /** The used length at which the system has refused more memory, or 0. Clients may not exceed it. */
    static final int REFUSED_OFFSET = USED_OFFSET + Long.BYTES;
    static final int DIRECTORY_OFFSET = 2 * BitUtil.CACHE_LINE_LENGTH;

    /** The state of a replica that has had the tables, but is missing entries for which it had no space. */
    static final int PARTIAL = 2;

    /** One segment is being filled, and compaction needs up to three more. */
    static final int MIN_SEGMENTS = 4;

    private static final int MAX_SEGMENT_LENGTH = 256 * 1024;
    private static final int PAGE_LENGTH = 4_096;
    private static final int TABLE_LENGTH_PER_BUCKET = 8_192;
    private static final int MIN_BUCKETS = 256;

    final int tableLength;
    final int segmentLength;
    final int maxSegments;
    final int indexLength;
    final int slotsPerSegment;
    final int maxRecordLength;
    final int bucketCount;
    private final int segmentShift;
    private final int slotShift;
    private final int firstBucket;
    private final int firstSegment;

    /**
     * Computes the layout.
     *
     * @param tableLength the maximum total length of the segments, which is a power of two of at least 64 KiB.
     */
    public TableLayout(final int tableLength)
    {
        this.tableLength = tableLength;
        segmentLength = Math.min(MAX_SEGMENT_LENGTH, tableLength / 32);
        maxSegments = tableLength / segmentLength;
        indexLength = segmentLength / 32;
        slotsPerSegment = indexLength / Integer.BYTES;
        maxRecordLength = Math.min(TableRecord.footprint(EntryFlyweight.MAX_LENGTH), tableLength / 128);
        segmentShift = Integer.numberOfTrailingZeros(segmentLength);
        slotShift = Integer.numberOfTrailingZeros(slotsPerSegment);
        bucketCount = Math.max(MIN_BUCKETS, tableLength / TABLE_LENGTH_PER_BUCKET);
        firstBucket = DIRECTORY_OFFSET + maxSegments * Integer.BYTES;
        firstSegment = BitUtil.align(firstBucket + bucketCount * Integer.BYTES, PAGE_LENGTH);
    }

    /** Returns the length of the whole address range, most of which may never be reserved. */
    public int memoryLength()
    {
        return segment(maxSegments);
    }

    /** Returns the length that an empty table occupies. */
    public int initialLength()
    {
        return segment(MIN_SEGMENTS);
    }

    /** Returns the total length of values up to which local clients may add entries. */
    int clientLimit()
    {
        return tableLength / 2;
    }

    /** Returns the limit for local entries of priority tables, which is halfway between the other two limits. */
    int reservedLimit()
    {
        return (clientLimit() + replicaLimit()) / 2;
    }

    /** Returns the limit for entries from peers. It is higher because several nodes can add entries concurrently. */
    int replicaLimit()
    {
        return tableLength / 8 * 5;
    }

    /** Returns the limit for values and tombstones together. The rest keeps the cost of compaction low. */
    int recordLimit()
    {
        return tableLength / 4 * 3;
    }

    int segment(final int index)
    {
        return firstSegment + (index << segmentShift);
    }

    int directoryEntry(final long sequence)
    {
        return DIRECTORY_OFFSET + ((int)sequence & maxSegments - 1) * Integer.BYTES;
    }

    /** Returns the index of the segment with the given sequence number. */
    int segmentIndex(final DirectBuffer memory, final long sequence)
    {
        return memory.getInt(directoryEntry(sequence)) & maxSegments - 1;
    }

    /** Returns the index of the segment that contains an offset. */
    int segmentIndexAt(final int offset)
    {
        return offset - firstSegment >> segmentShift;
    }

    long sequence(final long position)
    {
        return position >> segmentShift;
    }

    long firstPosition(final long sequence)
    {
        return (sequence << segmentShift) + indexLength;
    }

    /** Returns the number of bytes from a position to the end of its segment. */
    int remaining(final long position)
    {
        return segmentLength - ((int)position & segmentLength - 1);
    }

    int offset(final DirectBuffer memory, final long position)
    {
        return segment(segmentIndex(memory, sequence(position))) + ((int)position & segmentLength - 1);
    }

    int slotOffset(final int slot)
    {
        return segment(slot >> slotShift) + (slot & slotsPerSegment - 1) * Integer.BYTES;
    }

    int bucketOffset(final int nameHash)
    {
        return firstBucket + (nameHash & bucketCount - 1) * Integer.BYTES;
    }

    /** Returns true if a record of the given length at an offset lies within one segment, before its end marker. */
    boolean isRecord(final int offset, final int entryLength)
    {
        return isRecordOffset(offset) && entryLength >= EntryFlyweight.HEADER_LENGTH &&
            TableRecord.footprint(entryLength) <=
            Math.min(maxRecordLength, remaining(offset - firstSegment) - TableRecord.END_MARKER_LENGTH);
    }

    boolean isRecordOffset(final int offset)
    {
        return offset >= firstSegment && offset <= segment(maxSegments) - TableRecord.END_MARKER_LENGTH &&
            (offset & TableRecord.ALIGNMENT - 1) == 0;
    }
}
