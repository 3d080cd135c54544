package io.hearsay.internal.core.node;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.EvictionHandler;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.origin.RetainedRanges;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps the message log, its index and the origin table consistent. It admits new records and origins, evicts old ones
 * to free capacity, and records whether the log applied back pressure in the current duty cycle.
 */
public final class MessageStore implements EvictionHandler
{
    private final CycleClock clock;
    private final LocalNode localNode;
    private final OriginTable origins;
    private final MessageJournal journal;
    private final EngineCounters counters;
    private final MessageLog log;
    private final RetainedIndex index;
    private final RetainedRanges ranges;
    private Shortage shortage = Shortage.NONE;
    private int lastEvictedOrigin = Origin.NONE;
    private int evictionCursor;
    private long evictionScanNs = Long.MIN_VALUE;
    private int visitsLeft;

    public MessageStore(
        final CycleClock clock,
        final LocalNode localNode,
        final OriginTable origins,
        final MessageJournal journal,
        final EngineCounters counters,
        final int logLength,
        final UnsafeBuffer logMemory)
    {
        this.clock = clock;
        this.localNode = localNode;
        this.origins = origins;
        this.journal = journal;
        this.counters = counters;
        log = logMemory == null ?
            new MessageLog(logLength, this) : new MessageLog(requireLength(logMemory, logLength), this);
        index = new RetainedIndex(RetainedIndex.pageCount(logLength, origins.capacity()));
        ranges = new RetainedRanges(index, journal);
    }

    public MessageLog log()
    {
        return log;
    }

    public RetainedIndex index()
    {
        return index;
    }

    public RetainedRanges ranges()
    {
        return ranges;
    }

    public OriginTable origins()
    {
        return origins;
    }

    /** Returns the journal, or null if journaling is disabled. */
    public MessageJournal journal()
    {
        return journal;
    }

    /** Returns the most severe reason for which the log rejected a record in the current duty cycle. */
    public Shortage shortage()
    {
        return shortage;
    }

    public void onCycle()
    {
        shortage = Shortage.NONE;
    }

    /** Claims space for a record in the log and its index. Returns the record's offset, or {@link MessageLog#FULL}. */
    public int claim(final int recordLength, final int sequenceCount)
    {
        return claim(recordLength, sequenceCount, 0);
    }

    /** Claims space like {@link #claim(int, int)}, but fails unless <code>spare</code> bytes of the log remain free. */
    public int claim(final int recordLength, final int sequenceCount, final int spare)
    {
        final int offset = ensureIndexCapacity(sequenceCount) ? log.claim(recordLength, spare) : MessageLog.FULL;
        if (offset == MessageLog.FULL)
        {
            onRejected(spare);
        }

        return offset;
    }

    /** Records that the log could not accept a record while keeping <code>spare</code> bytes free. */
    public void onRejected(final int spare)
    {
        if (spare == 0)
        {
            shortage = Shortage.FULL;
        }
        else
        {
            onReserved();
        }
    }

    /** Records that a message was rejected only because the free space of the log is reserved for missing messages. */
    public void onReserved()
    {
        shortage = shortage == Shortage.NONE ? Shortage.RESERVED : shortage;
    }

    /**
     * Ensures that the origin table has a free slot by evicting an idle origin. If no origin is idle, evicts the oldest
     * log records until an origin becomes idle. Returns false if no slot could be freed.
     */
    public boolean ensureOriginCapacity()
    {
        while (origins.isFull() && evictIdleOrigin())
        {
            // A node ID change can overfill the origin table, so several evictions may be needed.
        }

        final long lapEnd = log.head();
        while (origins.isFull())
        {
            lastEvictedOrigin = Origin.NONE;
            if (log.tail() >= lapEnd)
            {
                return false;
            }
            if (!log.evictOldest())
            {
                shortage = Shortage.FULL; // The oldest log record cannot be evicted until every reader has consumed it.
                return false;
            }

            final Origin candidate = lastEvictedOrigin == Origin.NONE ? null : origins.at(lastEvictedOrigin);
            if (candidate != null && isEvictable(candidate))
            {
                evictOrigin(candidate);
            }
        }

        return true;
    }

    /**
     * Returns true if an origin can be evicted: it is not the local origin, and has no log records, missing messages or
     * pending requests. After eviction, its journaled messages are no longer served to peers.
     */
    public boolean isEvictable(final Origin origin)
    {
        return origin != localNode.origin() && origin.retainedCount() == 0 && origin.gapCount() == 0 &&
            origin.window.firstHole() == null && origin.firstAdvertisedRange() == null && origin.session() < 0;
    }

    public void evictOrigin(final Origin origin)
    {
        origin.sync.clearHot();
        counters.add(CounterDescriptor.TOMBSTONES_EVICTED, origins.evict(origin));
        counters.increment(CounterDescriptor.ORIGINS_EVICTED);
    }

    /**
     * Appends a gap notification for one client to the log. Returns false if the log is full.
     *
     * @param nodeId the ID of the node that the notification concerns.
     * @param cause one of the gap causes in {@link DeliveryDescriptor}.
     */
    public boolean appendClientGap(final long clientId, final long nodeId, final int count, final int cause)
    {
        final int length = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;
        final int offset = claim(length, 0);
        if (offset == MessageLog.FULL)
        {
            return false;
        }

        DeliveryDescriptor.putGap(log.buffer(), offset + RecordDescriptor.BODY_OFFSET, nodeId, 1, count, cause);
        log.append(offset, length, RecordDescriptor.GAP, 0, Origin.NONE, Origin.NONE, clientId);
        return true;
    }

    /**
     * Protects the newest locally published message from eviction. Otherwise a peer that missed the message could not
     * detect the loss until this node publishes again.
     * <p>
     * Also protects the local member entry while the message after it is unacknowledged, so that a peer that receives
     * that message late sees no gap before it. Keeping the entry longer would advertise the stream from its start, and
     * new nodes would wait for all the evicted messages in between.
     */
    @Override
    public boolean isKept(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        if (!RecordDescriptor.is(buffer, offset, RecordDescriptor.LOCAL) ||
            RecordDescriptor.originIndex(buffer, offset) != localNode.origin().index())
        {
            return false;
        }

        final long last = RecordDescriptor.last(buffer, offset);
        return last >= localNode.origin().window.highest() ||
            last >= localNode.entryFirst() && RecordDescriptor.first(buffer, offset) <= localNode.entryLast() &&
            isUnacknowledged(localNode.entryLast() + 1);
    }

    private boolean isUnacknowledged(final long sequence)
    {
        final int record = index.get(localNode.origin().index(), sequence);
        return record >= 0 && RecordDescriptor.is(log.buffer(), record, RecordDescriptor.UNACKED);
    }

    @Override
    public void onEvict(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        if (RecordDescriptor.isReport(buffer, offset))
        {
            return;
        }

        final int body = offset + RecordDescriptor.BODY_OFFSET;
        final int originIndex = RecordDescriptor.originIndex(buffer, offset);
        final Origin origin = origins.at(originIndex);
        lastEvictedOrigin = originIndex;
        if (RecordDescriptor.kind(buffer, offset) == RecordDescriptor.GAP)
        {
            index.remove(originIndex, buffer.getLong(body + DeliveryDescriptor.GAP_FIRST_OFFSET), 1);
            origin.onGapEvicted();
        }
        else
        {
            final long first = BatchFlyweight.firstSequence(buffer, body);
            final int count = BatchFlyweight.count(buffer, body);
            index.remove(originIndex, first, count);
            origin.evicted(index, first, count);
            if (!RecordDescriptor.is(buffer, offset, RecordDescriptor.JOURNALED))
            {
                origin.lost(first, first + count - 1);
            }
        }
    }

    @Override
    public void onMove(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        final int body = offset + RecordDescriptor.BODY_OFFSET;
        index.put(
            RecordDescriptor.originIndex(buffer, offset),
            BatchFlyweight.firstSequence(buffer, body),
            BatchFlyweight.count(buffer, body),
            offset);
    }

    /**
     * Evicts the next idle origin in round-robin order. Each duty cycle scans the table at most once, plus a second
     * time for origins that still have messages in the journal.
     */
    private boolean evictIdleOrigin()
    {
        final int lap = origins.indexLimit();
        if (evictionScanNs != clock.nowNs())
        {
            evictionScanNs = clock.nowNs();
            visitsLeft = journal == null ? lap : 2 * lap;
        }

        while (visitsLeft > 0)
        {
            visitsLeft--;
            evictionCursor = evictionCursor + 1 < origins.indexLimit() ? evictionCursor + 1 : 0;
            final Origin candidate = origins.at(evictionCursor);
            if (candidate != null && isEvictable(candidate) && (visitsLeft < lap || !ranges.isStored(candidate)))
            {
                evictOrigin(candidate);
                return true;
            }
        }

        return false;
    }

    private boolean ensureIndexCapacity(final int sequenceCount)
    {
        final long lapEnd = log.head();
        while (!index.hasCapacity(sequenceCount))
        {
            if (log.tail() >= lapEnd || !log.evictOldest())
            {
                return false;
            }
        }

        return true;
    }

    private static UnsafeBuffer requireLength(final UnsafeBuffer memory, final int logLength)
    {
        if (memory.capacity() != logLength + MessageLog.TRAILER_LENGTH)
        {
            throw new IllegalArgumentException(
                "The log buffer has " + memory.capacity() + " bytes, but a log of " + logLength +
                " bytes requires exactly " + (logLength + MessageLog.TRAILER_LENGTH) + ".");
        }

        return memory;
    }
}
