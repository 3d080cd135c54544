package io.hearsay.internal.core.log;

import java.util.Arrays;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.env.Env;
import io.hearsay.internal.core.env.Timer;
import io.hearsay.internal.core.env.TimerId;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.MessageJournal;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.UnsafeBuffer;

import static io.hearsay.internal.core.options.ProtocolParameters.ORIGIN_TOMBSTONES;

/**
 * Keeps the message log, its index, its {@link LogBudget} and the table of streams (origins) consistent. This class
 * adds records and streams, and evicts old ones when space runs out.
 * <p>
 * This is the only place where a stream is ordered. A batch that arrives early is <em>held back</em>: it is indexed,
 * but no reader sees it. It is <em>released</em> by appending it again once all earlier messages have been released or
 * declared lost. Clients, the journal and the table therefore read every stream in order with a plain cursor.
 */
public final class MessageStore implements EvictionHandler
{
    private static final long RECENT_BROADCAST_NS = 3_600_000 * CycleClock.MS_NS;
    /** The index capacity, in messages, that out-of-order messages must leave for the largest batch. */
    private static final int INDEX_RESERVE = PacketFlyweight.MAX_PACKET_LENGTH / BatchFlyweight.ENTRY_HEADER_LENGTH;
    private static final int GAP_RECORD_LENGTH = RecordDescriptor.BODY_OFFSET + DeliveryDescriptor.GAP_LENGTH;

    private final CycleClock clock;
    private final Timer releaseTimer;
    private final OriginTable origins;
    private final MessageJournal journal;
    private final EngineCounters counters;
    private final MessageLog log;
    private final RetainedIndex index;
    private final RetainedRanges ranges;
    private final LogBudget budget;
    private LongSupplier journaledPosition = () -> Long.MAX_VALUE;

    /** The indexes of the streams that have held-back messages which no hole precedes. */
    private final IntHashSet releasable = new IntHashSet();
    private boolean isShort;
    private LongPredicate isLive = id -> false;
    private LongConsumer gapListener = _ -> {};
    private int lastEvictedOrigin = Origin.NONE;
    private int evictionCursor;
    private long evictionScanNs = Long.MIN_VALUE;
    private final int[] visitsLeft = new int[Spared.values().length];

    public MessageStore(final Env env, final MessageJournal journal, final UnsafeBuffer logMemory)
    {
        clock = env.clock();
        releaseTimer = env.timer(TimerId.RELEASE);
        this.journal = journal;
        counters = env.counters();
        final int logLength = env.settings().getInt(EngineOption.LOG_LENGTH);
        final int maxOrigins = env.settings().getInt(EngineOption.MAX_ORIGINS);
        log = logMemory == null ?
            new MessageLog(logLength, this) : new MessageLog(requireLength(logMemory, logLength), this);
        index = new RetainedIndex(RetainedIndex.pageCount(logLength, maxOrigins));
        origins = new OriginTable(maxOrigins, ORIGIN_TOMBSTONES, journal != null, index);
        ranges = new RetainedRanges(index, journal);
        budget = new LogBudget(log);
    }

    /** Sets the consumer that receives the publisher's ID for each gap in a broadcast stream. */
    public void gapListener(final LongConsumer listener)
    {
        gapListener = listener;
    }

    public LogBudget budget()
    {
        return budget;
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

    /** Returns a log position before which every record is durable or skipped, and starts a sync of the others. */
    public long journaledPosition()
    {
        return journaledPosition.getAsLong();
    }

    public void journaledPosition(final LongSupplier supplier)
    {
        journaledPosition = supplier;
    }

    /**
     * Makes space in the origin table for one more origin (message stream), and returns false if that is impossible. An
     * existing origin can be evicted only if it has no log records and none of its messages are being recovered. If
     * necessary, the oldest log records are discarded until an origin can be evicted.
     * <p>
     * A broadcast stream is the only evidence from which an absent member can learn that it has missed messages, so
     * point-to-point streams may displace recent ones only within a quarter of the table.
     */
    public boolean ensureOriginCapacity()
    {
        return !origins.isFull() || tryFreePointToPointSlot() || tryEvictIdleOrigin() || freeOriginSlot(Spared.NONE);
    }

    private boolean tryFreePointToPointSlot()
    {
        return origins.pointToPointCount() > origins.capacity() / 4 && freeOriginSlot(Spared.RECENT);
    }

    private boolean tryEvictIdleOrigin()
    {
        return evictIdleOrigin(Spared.LIVE) && !origins.isFull();
    }

    /** Sets the function that returns true for the ID of a live peer. */
    public void liveness(final LongPredicate function)
    {
        isLive = function;
    }

    private boolean freeOriginSlot(final Spared spared)
    {
        while (origins.isFull() && evictIdleOrigin(spared))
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
                isShort = true; // The oldest log record cannot be evicted until every reader has consumed it.
                return false;
            }

            final Origin candidate = lastEvictedOrigin == Origin.NONE ? null : origins.at(lastEvictedOrigin);
            if (candidate != null && isEvictable(candidate) && !isSpared(candidate, spared))
            {
                evictOrigin(candidate);
            }
        }

        return true;
    }

    /**
     * Returns true if this node can discard its state for a stream. The stream must have no log records or missing
     * messages, and this node must not be publishing it. Peers can then no longer fetch the stream from the journal.
     */
    public boolean isEvictable(final Origin origin)
    {
        return origin.sendWindow() == null && origin.retainedCount() == 0 && origin.gapCount() == 0 &&
            !origin.window.hasHoles() && !origin.sync.isRepairing();
    }

    private boolean isSpared(final Origin origin, final Spared spared)
    {
        final boolean isRecent = spared == Spared.RECENT && clock.nowNs() - origin.latestNs() < RECENT_BROADCAST_NS;
        return spared != Spared.NONE && !origin.isPointToPoint() && origin.window.highest() > 0 &&
            (isLive.test(origin.publisher()) || isRecent);
    }

    /** The broadcast streams that an attempt to free a slot does not evict. Recent streams include live ones. */
    private enum Spared
    {
        RECENT, LIVE, NONE
    }

    public void evictOrigin(final Origin origin)
    {
        origins.evict(origin, clock.nowNs());
        counters.increment(CounterDescriptor.ORIGINS_EVICTED);
    }

    /**
     * Appends a gap notification that does not change any receive window. Returns false if the log is full.
     *
     * @param clientId the client to notify, or {@link RecordDescriptor#ALL_CLIENTS}.
     * @param cause one of the gap causes in {@link DeliveryDescriptor}.
     */
    public boolean appendReport(
        final long clientId, final long nodeId, final long first, final long last, final int cause)
    {
        final int offset = claim(GAP_RECORD_LENGTH, 0);
        if (offset == MessageLog.FULL)
        {
            return false;
        }
        DeliveryDescriptor.putGap(log.buffer(), offset + RecordDescriptor.BODY_OFFSET, nodeId, first, last, cause);
        log.append(offset, GAP_RECORD_LENGTH, RecordDescriptor.GAP, 0, Origin.NONE, Origin.NONE, clientId);
        return true;
    }

    /**
     * Declares the start of a stream's first hole lost, up to {@code last}. Returns false if the log is full, or if the
     * messages before the hole have yet to be released.
     */
    public boolean appendGap(final Origin origin, final long last)
    {
        if (last > Origin.MEMBER_RECORD && !appendGapRecord(origin, last))
        {
            return false;
        }
        if (!origin.isPointToPoint())
        {
            gapListener.accept(origin.publisher());
        }
        origin.skipTo(last);
        updateReleasable(origin);
        return true;
    }

    private boolean appendGapRecord(final Origin origin, final long last)
    {
        final boolean isNext = origin.window.released() == origin.window.contiguous();
        final int offset = isNext ? claim(GAP_RECORD_LENGTH, 0) : MessageLog.FULL;
        if (offset == MessageLog.FULL)
        {
            return false;
        }
        final long first = origin.window.contiguous() + 1;
        DeliveryDescriptor.putGap(log.buffer(), offset + RecordDescriptor.BODY_OFFSET, origin.publisher(), first, last,
            DeliveryDescriptor.GAP_CAUSE_LOST);
        final long reportEnd = last <= origin.sync.reportedUpTo() ? origin.sync.reportEnd() : 0;
        log.append(offset, GAP_RECORD_LENGTH, RecordDescriptor.GAP, 0, origin.index(), Origin.NONE, reportEnd);
        origin.onGapAppended();
        return true;
    }

    /** Discards the messages that a stream holds after its first hole, so that one gap can replace all holes. */
    public void discardHeld(final Origin origin)
    {
        final long highest = origin.window.highest();
        long first = index.next(origin.index(), origin.window.contiguous() + 1, highest);
        while (first <= highest)
        {
            discardHeld(origin, index.get(origin.index(), first));
            first = index.next(origin.index(), first, highest);
        }
    }

    /**
     * Discards the last held batches of a stream until an earlier batch can be held. If later batches kept all of the
     * space, a path that reorders datagrams would fill the first hole by only about one datagram per round trip.
     */
    public void displaceHeld(final Origin origin, final long first, final int recordLength, final int sequenceCount)
    {
        long last = origin.window.highest();
        while (LogBudget.footprint(recordLength, sequenceCount) > budget.reorderSpace())
        {
            last = lastHeld(origin, first, last);
            if (last <= first)
            {
                return;
            }
            discardHeld(origin, index.get(origin.index(), last));
        }
    }

    /** Returns the highest held sequence number up to a limit, or {@code missing} if none follows that number. */
    private long lastHeld(final Origin origin, final long missing, final long limit)
    {
        long low = missing;
        long high = limit;
        while (low < high)
        {
            final long middle = low + (high - low + 1) / 2;
            final long next = index.next(origin.index(), middle, high);
            if (next <= high)
            {
                low = next;
            }
            else
            {
                high = middle - 1;
            }
        }
        return low;
    }

    private void discardHeld(final Origin origin, final int record)
    {
        final long first = RecordDescriptor.first(log.buffer(), record);
        final int count = BatchFlyweight.count(log.buffer(), record + RecordDescriptor.BODY_OFFSET);
        budget.onReordered(-budget.footprint(record));
        index.remove(origin.index(), first, count);
        origin.evicted(index, first, count);
        origin.window.discard(count);
        counters.add(CounterDescriptor.MESSAGES_DISCARDED, count);
        log.discard(record);
    }

    /** Claims space for a record in the log and its index. Returns the record's offset, or {@link MessageLog#FULL}. */
    public int claim(final int recordLength, final int sequenceCount)
    {
        final int offset = ensureIndexCapacity(sequenceCount) ? log.claim(recordLength) : MessageLog.FULL;
        isShort |= offset == MessageLog.FULL;
        return offset;
    }

    /** Claims space like {@link #claim} for messages that have to be held. */
    public int claimHeld(final int recordLength, final int sequenceCount)
    {
        return LogBudget.footprint(recordLength, sequenceCount) <= budget.reorderSpace() ?
            claim(recordLength, sequenceCount + INDEX_RESERVE) : MessageLog.FULL;
    }

    /** Indexes a batch that has just been appended to the log, and updates the windows of its stream. */
    public void onAppended(final Origin origin, final int record, final long first, final int count)
    {
        index.put(origin.index(), first, count, record);
        origin.accept(first, count, clock.nowNs());
        if (RecordDescriptor.is(log.buffer(), record, RecordDescriptor.HELD))
        {
            budget.onReordered(budget.footprint(record));
        }
        else
        {
            origin.release(first, first + count - 1);
        }
        if (origin.sendWindow() != null)
        {
            final int footprint = budget.footprint(record);
            origin.sendWindow().onPublished(RecordDescriptor.entriesLength(log.buffer(), record), footprint);
            budget.onOutbound(origin, footprint);
        }
        updateReleasable(origin);
    }

    /** Returns the indexes of the streams whose next message is held. The caller must not modify the set. */
    public IntHashSet releasable()
    {
        return releasable;
    }

    /** Returns the offset of the held batch that is next in a {@linkplain #releasable() releasable} stream. */
    public int nextHeld(final Origin origin)
    {
        return index.get(origin.index(), origin.window.released() + 1);
    }

    /** Releases the {@linkplain #nextHeld next held batch}. Returns its new offset, or {@link MessageLog#FULL}. */
    public int releaseNext(final Origin origin)
    {
        final UnsafeBuffer buffer = log.buffer();
        final int length = RecordDescriptor.length(buffer, nextHeld(origin));
        final int to = log.claim(length);
        if (to == MessageLog.FULL)
        {
            isShort = true;
            return MessageLog.FULL;
        }

        final int from = nextHeld(origin); // The claim may have moved the batch.
        log.reappend(from, to, RecordDescriptor.HELD | RecordDescriptor.MOVED);
        onMove(to);
        budget.onReordered(-budget.footprint(to));
        origin.release(RecordDescriptor.first(buffer, to), RecordDescriptor.last(buffer, to));
        if (origin.window.released() == origin.window.contiguous())
        {
            releasable.remove(origin.index());
        }
        return to;
    }

    private void updateReleasable(final Origin origin)
    {
        if (origin.window.released() < origin.window.contiguous())
        {
            releasable.add(origin.index());
            releaseTimer.wake();
        }
    }

    /**
     * Retains the messages of a local stream that follow the given sequence number, and releases the earlier ones. If
     * the boundary moves backward, it stops at the first message that is gone or exceeds the budget.
     */
    public void retainAbove(final Origin stream, final long sequence)
    {
        final SendWindow window = stream.sendWindow();
        while (window.released() < sequence)
        {
            final int record = index.get(stream.index(), window.released() + 1);
            final long last = RecordDescriptor.last(log.buffer(), record);
            if (last > sequence)
            {
                return;
            }
            window.release(last, -budget.footprint(record));
            budget.onOutbound(stream, -budget.footprint(record));
        }
        while (window.released() > sequence)
        {
            final int record = index.get(stream.index(), window.released());
            if (record < 0 || budget.footprint(record) > budget.unpinned())
            {
                return;
            }
            window.release(RecordDescriptor.first(log.buffer(), record) - 1, budget.footprint(record));
            budget.onRetainedAgain(stream, budget.footprint(record));
        }
    }

    /** Records that this node had to refuse messages for lack of log space. */
    public void onShortage()
    {
        isShort = true;
    }

    /** Returns true if messages were refused for lack of log space since {@link #clearShortage()}. */
    public boolean isShort()
    {
        return isShort;
    }

    public void clearShortage()
    {
        isShort = false;
    }

    /**
     * Returns true if messages are being refused and the given reader is the slowest reader of the log, or so close to
     * it that it would block the log next. Such readers stall together instead of one after the other.
     */
    public boolean isBlockedBy(final LogCursor cursor)
    {
        return isShort && cursor.position() < log.head() && cursor.preventsEviction() &&
            cursor.position() - log.slowestPosition() < log.capacity() / 8;
    }

    /** Retains held-back messages, and local messages that a member still needs. */
    @Override
    public boolean isRetained(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        if (!RecordDescriptor.is(buffer, offset, RecordDescriptor.LOCAL))
        {
            return RecordDescriptor.is(buffer, offset, RecordDescriptor.HELD);
        }

        final SendWindow window = origins.at(RecordDescriptor.originIndex(buffer, offset)).sendWindow();
        return window != null && RecordDescriptor.last(buffer, offset) > window.released();
    }

    @Override
    public void onEvict(final int offset)
    {
        final UnsafeBuffer buffer = log.buffer();
        final int originIndex = RecordDescriptor.originIndex(buffer, offset);
        if (originIndex == Origin.NONE)
        {
            return;
        }

        final int body = offset + RecordDescriptor.BODY_OFFSET;
        final Origin origin = origins.at(originIndex);
        lastEvictedOrigin = originIndex;
        if (RecordDescriptor.kind(buffer, offset) == RecordDescriptor.GAP)
        {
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
                origin.onUnstored(first, first + count - 1);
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
    private boolean evictIdleOrigin(final Spared spared)
    {
        final int lap = origins.indexLimit();
        if (evictionScanNs != clock.nowNs())
        {
            evictionScanNs = clock.nowNs();
            Arrays.fill(visitsLeft, journal == null ? lap : 2 * lap);
        }

        while (visitsLeft[spared.ordinal()] > 0)
        {
            final boolean isLastLap = --visitsLeft[spared.ordinal()] < lap;
            evictionCursor = evictionCursor + 1 < origins.indexLimit() ? evictionCursor + 1 : 0;
            final Origin candidate = origins.at(evictionCursor);
            if (candidate != null && isEvictable(candidate) && !isSpared(candidate, spared) &&
                (isLastLap || !ranges.isStored(candidate)))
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
        if (memory.capacity() != logLength)
        {
            throw new IllegalArgumentException(
                "The log buffer has " + memory.capacity() + " bytes, but logLength is " + logLength + " bytes.");
        }

        return memory;
    }
}
