package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.UncheckedIOException;

import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Serves requests to read a range of one publisher's messages from the journal. The journal's maintenance thread
 * processes one request at a time, in small steps. The index of a segment shows whether it has requested
 * messages. A stream is stored in order, so the scan of a segment stops at the end of the range.
 * <p>
 * A peer that catches up requests many short ranges. Each scan therefore leaves a bookmark at the first batch that it
 * finds, and a later scan starts at the closest bookmark.
 */
final class RangeScan
{
    private static final int MAX_STEP_LENGTH = 1024 * 1024;
    private static final int BOOKMARK_COUNT = 1_024;
    private static final long NONE = -1;

    private final OneToOneRingBuffer requestRing;
    private final OneToOneRingBuffer responseRing;
    private final SegmentCatalog catalog;
    private final DamageReport damage;
    private final MessageHandler handler = this::onRequest;
    private final RecordCursor cursor = new RecordCursor();
    private final long[] bookmarkOrigins = new long[BOOKMARK_COUNT];
    private final long[] bookmarkSequences = new long[BOOKMARK_COUNT];
    private final long[] bookmarkPositions = new long[BOOKMARK_COUNT];
    private int nextBookmark;

    private boolean isOpen;
    private long token;
    private long origin;
    /** The sequence number up to which the requested messages have been returned. */
    private long sent;
    private long last;
    private long requestPosition;
    private long searchedTo;
    private StoredSegment segment;
    private SegmentInput input;
    private StoredSegment openSegment;
    /** The last requested sequence number in the segment. */
    private long segmentLast;
    private boolean needsBookmark;
    private boolean isBatchPending;

    RangeScan(final ReadRequests requests, final SegmentCatalog catalog, final DamageReport damage)
    {
        requestRing = requests.requestRing;
        responseRing = requests.responseRing;
        this.catalog = catalog;
        this.damage = damage;
    }

    boolean isOpen()
    {
        return isOpen;
    }

    /** Returns the end of the journal at the time of the current request. */
    long requestPosition()
    {
        return requestPosition;
    }

    /** Dequeues the next read request, and returns false if there is none. The previous request must be complete. */
    boolean pollRequest()
    {
        requestRing.read(handler, 1);
        return isOpen;
    }

    private void onRequest(final int type, final MutableDirectBuffer buffer, final int offset, final int length)
    {
        token = buffer.getLong(offset + ReadRequests.TOKEN_OFFSET);
        origin = buffer.getLong(offset + ReadRequests.ORIGIN_OFFSET);
        sent = buffer.getLong(offset + ReadRequests.FIRST_OFFSET) - 1;
        last = buffer.getLong(offset + ReadRequests.LAST_OFFSET);
        requestPosition = buffer.getLong(offset + ReadRequests.POSITION_OFFSET);
        searchedTo = NONE;
        segment = null;
        isOpen = true;
    }

    /**
     * Continues scanning the journal for the requested messages. Returns the amount of work done, or 0 if the ring
     * buffer that receives the messages is full.
     */
    int step()
    {
        if (segment == null && !nextSegment())
        {
            return end();
        }

        int budget = MAX_STEP_LENGTH;
        while (segment != null && budget > 0)
        {
            if (!isBatchPending && !find())
            {
                leaveSegment();
                continue;
            }
            if (isBatchPending && !sendBatch())
            {
                return MAX_STEP_LENGTH - budget;
            }
            budget -= cursor.length();
            if (sent >= segmentLast)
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
                segmentLast = Math.min(last, lastIn(candidate));
                if (segmentLast > Math.max(0, sent) && enter(candidate))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private long lastIn(final StoredSegment candidate)
    {
        try
        {
            return candidate.lastIfOverlapping(origin, sent + 1, last);
        }
        catch (final IOException ex)
        {
            damage.onUnusable(candidate.path, ex);
            return 0;
        }
    }

    private boolean enter(final StoredSegment candidate)
    {
        if (!open(candidate))
        {
            return false;
        }

        segment = candidate;
        long from = candidate.firstPosition + SegmentDescriptor.HEADER_LENGTH;
        for (int i = 0; i < BOOKMARK_COUNT; i++)
        {
            if (bookmarkOrigins[i] == origin && bookmarkSequences[i] <= sent + 1 &&
                bookmarkPositions[i] < candidate.endPosition())
            {
                from = Math.max(from, bookmarkPositions[i]);
            }
        }
        needsBookmark = true;
        cursor.wrap(input, (int)(from - candidate.firstPosition));
        return true;
    }

    private boolean open(final StoredSegment candidate)
    {
        if (openSegment == candidate)
        {
            return true;
        }

        close();
        try
        {
            input = SegmentFile.read(candidate.path, candidate.firstPosition).open();
            openSegment = candidate;
            return true;
        }
        catch (final IOException ex)
        {
            damage.onUnusable(candidate.path, ex);
            return false;
        }
    }

    /** Advances to the next record. Returns false at the end of the segment or the range. */
    private boolean find()
    {
        final int result = cursor.nextPosition() < segment.endPosition() ? next() : RecordCursor.END;
        if (result != RecordCursor.RECORD || cursor.kind() != RecordDescriptor.BATCH || cursor.origin() != origin ||
            cursor.lastSequence() <= sent)
        {
            return result == RecordCursor.RECORD || result == RecordCursor.CORRUPT;
        }

        if (needsBookmark)
        {
            needsBookmark = false;
            bookmarkOrigins[nextBookmark] = origin;
            bookmarkSequences[nextBookmark] = Math.min(sent + 1, cursor.firstSequence());
            bookmarkPositions[nextBookmark] = cursor.position();
            nextBookmark = (nextBookmark + 1) % BOOKMARK_COUNT;
        }
        isBatchPending = cursor.firstSequence() <= last;
        return isBatchPending;
    }

    private int next()
    {
        try
        {
            return cursor.next();
        }
        catch (final UncheckedIOException ex)
        {
            damage.onUnusable(segment.path, ex.getCause());
            return RecordCursor.BROKEN;
        }
    }

    private boolean sendBatch()
    {
        final int length = cursor.bodyLength();
        final int index = responseRing.tryClaim(ReadRequests.BATCH, ReadRequests.BATCH_OFFSET + length);
        if (index == RingBuffer.INSUFFICIENT_CAPACITY)
        {
            return false;
        }

        responseRing.buffer().putLong(index + ReadRequests.TOKEN_OFFSET, token);
        responseRing.buffer().putBytes(index + ReadRequests.BATCH_OFFSET, cursor.buffer(), cursor.bodyOffset(), length);
        responseRing.commit(index);
        sent = cursor.lastSequence();
        isBatchPending = false;
        return true;
    }

    private int end()
    {
        final int index = responseRing.tryClaim(ReadRequests.END, Long.BYTES);
        if (index == RingBuffer.INSUFFICIENT_CAPACITY)
        {
            return 0;
        }

        responseRing.buffer().putLong(index + ReadRequests.TOKEN_OFFSET, token);
        responseRing.commit(index);
        isOpen = false;
        return 1;
    }

    /**
     * Closes a journal segment that the retention policy has removed. If a scan of the segment is in progress, the
     * segment's remaining messages are skipped.
     */
    void onRemoved(final StoredSegment stored)
    {
        if (segment == stored)
        {
            leaveSegment();
        }
        if (openSegment == stored)
        {
            close();
        }
    }

    void leaveSegment()
    {
        segment = null;
        isBatchPending = false;
    }

    void close()
    {
        CloseHelper.close(input);
        input = null;
        openSegment = null;
    }
}
