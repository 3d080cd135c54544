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
 * Keeps three structures consistent: the message log, the log's index and the table of known message streams (origins).
 * This class adds log records and streams, and evicts old ones when space runs out. It also tracks whether the log has
 * rejected a record in the current duty cycle.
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

    /**
     * Returns whether and why the message log rejected a record in the current duty cycle. If there were several
     * reasons, {@link Shortage#FULL} takes precedence.
     */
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

    /**
     * Claims log space for a record like {@link #claim(int, int)}. Fails if the record would leave fewer than
     * <code>spare</code> bytes free.
     */
    public int claim(final int recordLength, final int sequenceCount, final int spare)
    {
        final int offset = ensureIndexCapacity(sequenceCount) ? log.claim(recordLength, spare) : MessageLog.FULL;
        if (offset == MessageLog.FULL)
        {
            onRejected(spare);
        }

        return offset;
    }

    /**
     * Notes that an append to the message log failed for lack of space.
     *
     * @param spare the number of bytes that the append was required to leave free, or 0 if it could use all free space.
     */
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

    /**
     * Records that the message log rejected a message because the remaining free space is reserved. The log reserves
     * this space so that it can still store the missing messages that block in-order delivery.
     */
    public void onReserved()
    {
        shortage = shortage == Shortage.NONE ? Shortage.RESERVED : shortage;
    }

    /**
     * Makes space in the origin table for one more origin (message stream), and returns false if that is impossible. An
     * existing origin can be evicted only if it has no log records and none of its messages are being recovered. If
     * necessary, the oldest log records are discarded until an origin can be evicted.
     */
    public boolean ensureOriginCapacity()
    {
        while (origins.isFull() && evictIdleOrigin())
        {
            // Freeing a slot in the table of message streams may take several evictions, because the table can exceed
            // its capacity. This happens when this node changes its ID, which adds a stream even if the table is full.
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
     * Returns true if this node can discard its state for a message stream. The stream must have no log records,
     * missing messages or pending requests. This node's own broadcast stream is never discarded. Once the state is
     * discarded, peers can no longer fetch the stream's messages from this node's journal.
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
     * Appends a log record that notifies one client of a gap (lost messages). Returns false if the log is full.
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
     * Returns true if a log record must not be evicted. Two of this node's broadcasts are protected:
     * <ul>
     * <li>The newest broadcast is kept so that this node continues to advertise it. A peer that missed it can then
     * detect the loss.</li>
     * <li>The broadcast that announces this node's name and attributes is kept until the next broadcast is
     * acknowledged. A lagging peer can then still receive both.</li>
     * </ul>
     * <p>
     * The announcement must eventually be evicted, because it is usually this node's first message. A joining node that
     * saw it advertised would wait for every later message, including messages that were evicted long ago.
     */
    @Override
    public boolean isRetained(final int offset)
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
     * Evicts the state of one idle publisher, and returns false if none is found. Publishers are scanned in round-robin
     * order. A publisher with messages in the journal is evicted only if a full scan finds no other candidate. At most
     * two full scans run per duty cycle.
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
                " bytes requires exactly " + (logLength + MessageLog.TRAILER_LENGTH) +
                " bytes, including its trailer.");
        }

        return memory;
    }
}
