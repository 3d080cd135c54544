package io.hearsay.internal.journal;

import java.io.IOException;

import io.hearsay.internal.core.ids.SecretHash;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.MessageHandler;
import org.agrona.concurrent.ringbuffer.OneToOneRingBuffer;
import org.agrona.concurrent.ringbuffer.RingBuffer;

/**
 * Serves requests to read a range of one publisher's messages from the journal. The journal's maintenance thread
 * processes one request at a time, in small steps. Each journal segment has an index that shows how many of the
 * requested messages the segment contains. The scan of a segment stops once all of those messages are found.
 * <p>
 * A peer that has lost packets requests many short ranges, which may be stored in any order. A {@link ZoneMap} for each
 * publisher and segment therefore lets later scans skip most of the records that an earlier scan has read.
 */
final class RangeScan
{
    private static final int MAX_STEP_LENGTH = 1024 * 1024;
    private static final int MAX_ZONE_MAPS = 1_024;
    private static final long NONE = -1;

    private final OneToOneRingBuffer requestRing;
    private final OneToOneRingBuffer responseRing;
    private final SegmentCatalog catalog;
    private final DamageReport damage;
    private final MessageHandler handler = this::onRequest;
    private final RecordCursor cursor = new RecordCursor();
    /** A direct-mapped cache, whose entries are created on first use. */
    private final ZoneMap[] zoneMaps = new ZoneMap[MAX_ZONE_MAPS];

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
    private ZoneMap zoneMap;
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
        first = buffer.getLong(offset + ReadRequests.FIRST_OFFSET);
        last = buffer.getLong(offset + ReadRequests.LAST_OFFSET);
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
        final int slot = (int)SecretHash.mix(SecretHash.mix(origin) + candidate.firstPosition) & MAX_ZONE_MAPS - 1;
        if (zoneMaps[slot] == null)
        {
            zoneMaps[slot] = new ZoneMap();
        }
        zoneMap = zoneMaps[slot];
        if (!zoneMap.describes(candidate.firstPosition, origin))
        {
            zoneMap.reset(candidate.firstPosition, memory.buffer.capacity(), origin);
        }
        cursor.wrap(memory, candidate.firstPosition, SegmentDescriptor.HEADER_LENGTH);
        return true;
    }

    private SegmentMemory memoryOf(final StoredSegment candidate)
    {
        if (candidate.active() != null && !candidate.active().isLost())
        {
            return candidate.active().memory;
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

    /** Advances to the next record that may have requested messages. Returns false at the end of the segment. */
    private boolean find()
    {
        cursor.moveTo(zoneMap.skip(cursor.nextOffset(), first, last));
        final int result = cursor.nextPosition() < segment.endPosition() ? cursor.next() : RecordCursor.END;
        if (result != RecordCursor.RECORD && result != RecordCursor.CORRUPT)
        {
            return false;
        }

        final boolean isFromOrigin =
            result == RecordCursor.RECORD && cursor.kind() == RecordDescriptor.BATCH && cursor.origin() == origin;
        final long recordFirst = isFromOrigin ? cursor.firstSequence() : Long.MAX_VALUE;
        final long recordLast = isFromOrigin ? cursor.lastSequence() : 0;
        if (cursor.offset() == zoneMap.endOffset())
        {
            zoneMap.add(cursor.nextOffset(), recordFirst, recordLast);
        }
        isBatchPending = isFromOrigin && recordFirst <= last && recordLast >= first;
        return true;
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
        missing -= Math.min(last, cursor.lastSequence()) - Math.max(first, cursor.firstSequence()) + 1;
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

    /** Returns true if the segment is being scanned and must therefore stay mapped. */
    boolean isScanning(final StoredSegment stored)
    {
        return segment == stored;
    }

    /**
     * Unmaps a journal segment that the retention policy has removed. If a scan of the segment is in progress, the
     * segment's remaining messages are skipped.
     */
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
        isBatchPending = false;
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
