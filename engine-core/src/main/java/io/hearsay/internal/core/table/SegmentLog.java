package io.hearsay.internal.core.table;

import java.lang.invoke.VarHandle;
import java.util.BitSet;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Manages the log of table records, which is a queue of segments. Records are appended to the newest segment, and the
 * oldest segment is released for reuse once compaction has emptied it.
 */
final class SegmentLog
{
    private final UnsafeBuffer memory;
    private final TableLayout layout;
    private final BitSet free = new BitSet();

    /** The sequence number of each segment that is part of the log, by segment index. */
    private final long[] sequences;
    private int segmentCount;
    private long head;
    private long tail;

    /** Creates an empty log in zeroed memory. */
    SegmentLog(final UnsafeBuffer memory, final TableLayout layout)
    {
        this.memory = memory;
        this.layout = layout;
        sequences = new long[layout.maxSegments];
        segmentCount = TableLayout.MIN_SEGMENTS;
        free.set(1, segmentCount);
        moveHead(layout.firstPosition(0));
        memory.putIntRelease(TableLayout.SEGMENT_COUNT_OFFSET, segmentCount);
    }

    /** Returns the position after the newest record. */
    long head()
    {
        return head;
    }

    /** Returns the sequence number of the oldest segment. */
    long tail()
    {
        return tail;
    }

    /** Returns the number of segments that contain the log. */
    int span()
    {
        return (int)(layout.sequence(head) - tail) + 1;
    }

    int segmentCount()
    {
        return segmentCount;
    }

    int freeCount()
    {
        return segmentCount - span();
    }

    /** Adds the next segment, whose memory must have been reserved, to the free segments. */
    void addSegment()
    {
        free.set(segmentCount++);
        memory.putIntRelease(TableLayout.SEGMENT_COUNT_OFFSET, segmentCount);
    }

    /** Returns true if a record fits into the newest segment. */
    boolean fits(final int footprint)
    {
        return footprint + TableRecord.END_MARKER_LENGTH <= layout.remaining(head);
    }

    /** Returns the offset at which to write the next record. A free segment must exist unless it {@link #fits}. */
    int claim(final int footprint)
    {
        if (!fits(footprint))
        {
            final int marker = layout.offset(memory, head);
            TableRecord.putHeader(memory, marker, TableRecord.END, 0);
            final long sequence = layout.sequence(head) + 1;
            final int index = free.nextSetBit(0);
            free.clear(index);
            sequences[index] = sequence;
            memory.putInt(layout.directoryEntry(sequence), index);
            moveHead(layout.firstPosition(sequence));
        }
        return layout.offset(memory, head);
    }

    void commit(final int footprint)
    {
        moveHead(head + footprint);
    }

    private void moveHead(final long position)
    {
        head = position;
        memory.putLongRelease(TableLayout.HEAD_OFFSET, position);
    }

    /** Frees the oldest segment. Readers can detect the release before they can see any overwritten byte. */
    void releaseTail()
    {
        free.set(layout.segmentIndex(memory, tail++));
        memory.putLongRelease(TableLayout.TAIL_OFFSET, tail);
        VarHandle.storeStoreFence();
    }

    long positionOf(final int record)
    {
        final int index = layout.segmentIndexAt(record);
        return sequences[index] * layout.segmentLength + record - layout.segment(index);
    }

    /** Returns the record at a position, or {@link TableRecord#NONE} at the end of the segment or of the log. */
    int recordAt(final long position)
    {
        final int record = layout.offset(memory, position);
        return position >= head || TableRecord.entryLength(memory, record) == TableRecord.END ?
            TableRecord.NONE : record;
    }

    /** Returns the position that follows the record or end marker at a position. */
    long next(final long position)
    {
        final int length = TableRecord.entryLength(memory, layout.offset(memory, position));
        return length == TableRecord.END ?
            layout.firstPosition(layout.sequence(position) + 1) : position + TableRecord.footprint(length);
    }
}
