package io.hearsay.internal.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

import io.hearsay.internal.shm.InvalidFileException;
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
 * <p>
 * If a scan passes damage and misses messages, it reports them as lost, so that the node stops advertising them.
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
    /** The sequence number up to which the requested messages have been returned or reported as lost. */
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

    /** The last damaged file that the request has met, or null. */
    private Path damagedPath;
    /** False if the request may have missed messages for a temporary reason. */
    private boolean isConclusive;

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
        damagedPath = null;
        isConclusive = true;
        isOpen = true;
    }

    /**
     * Continues scanning the journal for the requested messages. Returns the amount of work done, or 0 if the ring
     * buffer that receives the messages is full.
     *
     * @param writtenPosition the position up to which the records are in the files.
     */
    int step(final long writtenPosition)
    {
        isConclusive &= writtenPosition >= requestPosition;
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
            onUnusable(candidate.path, ex);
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
            onUnusable(candidate.path, ex);
            return false;
        }
    }

    /** Advances to the next record. Returns false at the end of the segment or the range. */
    private boolean find()
    {
        final int result = cursor.nextPosition() < segment.endPosition() ? next() : RecordCursor.END;
        if (result != RecordCursor.RECORD && result != RecordCursor.END)
        {
            damagedPath = segment.path;
        }
        if (result != RecordCursor.RECORD || cursor.kind() != RecordDescriptor.BATCH || cursor.origin() != origin ||
            cursor.lastSequence() <= sent)
        {
            return result == RecordCursor.RECORD || result == RecordCursor.CORRUPT;
        }

        if (needsBookmark)
        {
            needsBookmark = false;
            bookmarkOrigins[nextBookmark] = origin;
            // A later request for a lost message must meet the damage again.
            bookmarkSequences[nextBookmark] =
                damagedPath == null ? Math.min(sent + 1, cursor.firstSequence()) : cursor.firstSequence();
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
            onUnusable(segment.path, ex.getCause());
            return RecordCursor.BROKEN;
        }
    }

    private void onUnusable(final Path path, final IOException ex)
    {
        damage.onUnusable(path, ex);
        damagedPath = path;
        isConclusive &= ex instanceof InvalidFileException || ex instanceof NoSuchFileException;
    }

    /** Reports the missed messages up to a sequence number if damage explains them. Returns false if it must wait. */
    private boolean reportLoss(final long upTo)
    {
        if (damagedPath == null || !isConclusive || upTo <= sent)
        {
            return true;
        }

        final int index = responseRing.tryClaim(ReadRequests.LOST, ReadRequests.LOST_LENGTH);
        if (index == RingBuffer.INSUFFICIENT_CAPACITY)
        {
            return false;
        }

        final long first = sent + 1;
        responseRing.buffer().putLong(index + ReadRequests.TOKEN_OFFSET, token);
        responseRing.buffer().putLong(index + ReadRequests.ORIGIN_OFFSET, origin);
        responseRing.buffer().putLong(index + ReadRequests.FIRST_OFFSET, first);
        responseRing.buffer().putLong(index + ReadRequests.LAST_OFFSET, upTo);
        responseRing.commit(index);
        sent = upTo;
        damage.onLost(damagedPath, origin, first, upTo);
        return true;
    }

    private boolean sendBatch()
    {
        if (!reportLoss(cursor.firstSequence() - 1))
        {
            return false;
        }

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
        if (!reportLoss(last))
        {
            return 0;
        }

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

    /** Skips the rest of the segment after a failure that may be temporary. */
    void abandonSegment()
    {
        isConclusive = false;
        leaveSegment();
    }

    private void leaveSegment()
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
