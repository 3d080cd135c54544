package io.hearsay.internal.journal;

import java.io.IOException;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Answers questions one after the other: the indexes tell which segments hold the requested sequences, and each of
 * these is scanned until it has yielded as much. A node that catches up asks in sequence, so a scan starts where the
 * last one for the same origin ended. A step is bounded. Journal's thread.
 */
final class RangeScan
{
    private static final int MAX_STEP_LENGTH = 1024 * 1024;
    private static final int MAX_HINTS = 1_024;
    private static final long NONE = -1;

    private final OneToOneRingBuffer questionRing;
    private final OneToOneRingBuffer answerRing;
    private final SegmentCatalog catalog;
    private final DamageReport damage;
    private final MessageHandler handler = this::onQuestion;
    private final RecordCursor cursor = new RecordCursor();
    /** By origin, the end of its last scan. */
    private final Long2LongHashMap hints = new Long2LongHashMap(NONE);

    private boolean isOpen;
    private long token;
    private long origin;
    private long first;
    private long last;
    private long searchedTo;
    private StoredSegment segment;
    private SegmentMemory mapped;
    private StoredSegment mappedSegment;
    private long missing;
    private int startOffset;
    private boolean isWrapped;
    private boolean isRunPending;

    RangeScan(final ReadRequests questions, final SegmentCatalog catalog, final DamageReport damage)
    {
        questionRing = questions.questionRing;
        answerRing = questions.answerRing;
        this.catalog = catalog;
        this.damage = damage;
    }

    boolean isOpen()
    {
        return isOpen;
    }

    /** Take the next question, if none is being answered. Returns whether there is one now. */
    boolean take()
    {
        questionRing.read(handler, 1);
        return isOpen;
    }

    private void onQuestion(final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        token = buffer.getLong(offset + ReadRequests.TOKEN_OFFSET);
        origin = buffer.getLong(offset + ReadRequests.ORIGIN_OFFSET);
        first = buffer.getLong(offset + ReadRequests.FIRST_OFFSET);
        last = buffer.getLong(offset + ReadRequests.LAST_OFFSET);
        searchedTo = NONE;
        segment = null;
        isOpen = true;
    }

    /** Continue with the current question. Returns 0 if the agent has to take answers first. */
    int step()
    {
        if (segment == null && !nextSegment())
        {
            return end();
        }

        int budget = MAX_STEP_LENGTH;
        while (segment != null && budget > 0)
        {
            final int from = cursor.nextOffset();
            if (!isRunPending && !find())
            {
                leaveSegment();
                continue;
            }
            if (isRunPending && !answer())
            {
                return MAX_STEP_LENGTH - budget;
            }
            budget -= Math.max(RecordDescriptor.ALIGNMENT, cursor.nextOffset() - from);
            if (missing <= 0)
            {
                leaveSegment();
            }
        }

        return MAX_STEP_LENGTH;
    }

    private boolean nextSegment()
    {
        for (final StoredSegment candidate : catalog.segments)
        {
            if (candidate.firstPosition > searchedTo)
            {
                searchedTo = candidate.firstPosition;
                missing = countIn(candidate);
                if (missing > 0 && enter(candidate))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private long countIn(final StoredSegment candidate)
    {
        try
        {
            return candidate.countWithin(origin, first, last);
        }
        catch (final IOException ex)
        {
            damage.onUnusable(candidate.path, ex);
            return 0;
        }
    }

    private boolean enter(final StoredSegment candidate)
    {
        final SegmentMemory memory = memoryOf(candidate);
        if (memory == null)
        {
            return false;
        }

        segment = candidate;
        final long hint = hints.get(SecretHash.mix(origin));
        startOffset = hint > candidate.firstPosition && hint < candidate.endPosition ?
            (int)(hint - candidate.firstPosition) : SegmentDescriptor.HEADER_LENGTH;
        isWrapped = false;
        cursor.wrap(memory, candidate.firstPosition, startOffset);
        return true;
    }

    private SegmentMemory memoryOf(final StoredSegment candidate)
    {
        if (candidate.active != null && !candidate.active.isLost())
        {
            return candidate.active.memory;
        }
        if (mappedSegment == candidate)
        {
            return mapped;
        }

        unmap();
        try
        {
            mapped = SegmentFile.read(candidate.path, candidate.firstPosition).mapReadOnly();
            mappedSegment = candidate;
            return mapped;
        }
        catch (final IOException ex)
        {
            damage.onUnusable(candidate.path, ex);
            return null;
        }
    }

    /** Next record; behind the end the scan wraps to the beginning, until it is back at its start. */
    private boolean find()
    {
        if (cursor.nextPosition() >= segment.endPosition || isWrapped && cursor.nextOffset() >= startOffset)
        {
            if (isWrapped || startOffset == SegmentDescriptor.HEADER_LENGTH)
            {
                return false;
            }
            isWrapped = true;
            cursor.moveTo(SegmentDescriptor.HEADER_LENGTH);
            return true;
        }

        final int result = cursor.next();
        if (result == RecordCursor.RECORD)
        {
            isRunPending = cursor.kind() == RecordDescriptor.RUN && cursor.origin() == origin &&
                cursor.firstSequence() <= last && cursor.lastSequence() >= first;
            return true;
        }
        if (result == RecordCursor.CORRUPT)
        {
            return true;
        }

        cursor.moveTo((int)(segment.endPosition - segment.firstPosition));
        return true;
    }

    private boolean answer()
    {
        final int length = cursor.bodyLength();
        final int index = answerRing.tryClaim(ReadRequests.RUN, ReadRequests.RUN_OFFSET + length);
        if (index == RingBuffer.INSUFFICIENT_CAPACITY)
        {
            return false;
        }

        answerRing.buffer().putLong(index + ReadRequests.TOKEN_OFFSET, token);
        answerRing.buffer().putBytes(index + ReadRequests.RUN_OFFSET, cursor.buffer(), cursor.bodyOffset(), length);
        answerRing.commit(index);
        missing -= Math.min(last, cursor.lastSequence()) - Math.max(first, cursor.firstSequence()) + 1;
        isRunPending = false;
        if (hints.size() >= MAX_HINTS)
        {
            hints.clear();
        }
        hints.put(SecretHash.mix(origin), cursor.nextPosition());
        return true;
    }

    private int end()
    {
        final int index = answerRing.tryClaim(ReadRequests.END, Long.BYTES);
        if (index == RingBuffer.INSUFFICIENT_CAPACITY)
        {
            return 0;
        }

        answerRing.buffer().putLong(index + ReadRequests.TOKEN_OFFSET, token);
        answerRing.commit(index);
        isOpen = false;
        return 1;
    }

    /** Whether a segment is being scanned, so that its memory must stay. */
    boolean isIn(final StoredSegment stored)
    {
        return segment == stored;
    }

    /** A segment was removed: the rest of an answer from it is missing, and its memory is released. */
    void onRemoved(final StoredSegment stored)
    {
        if (segment == stored)
        {
            leaveSegment();
        }
        if (mappedSegment == stored)
        {
            unmap();
        }
    }

    void leaveSegment()
    {
        segment = null;
        isRunPending = false;
        cursor.release();
    }

    void unmap()
    {
        if (mapped != null)
        {
            mapped.close();
            mapped = null;
            mappedSegment = null;
        }
    }
}
