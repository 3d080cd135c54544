package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.node.LocalNode;
import io.hearsay.internal.core.node.MessageStore;
import io.hearsay.internal.core.node.OrderedReader;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.origin.OriginTable;
import io.hearsay.internal.core.origin.RetainedIndex;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delivers each publisher's messages to one client in sequence number order, using two cursors into the message log.
 * <p>
 * {@link #wakeCursor} scans new records to find the publishers (origins) that have new messages. The next message of
 * each such publisher is then looked up by sequence number. {@link #cursor} stays at the oldest undelivered record, so
 * that the log does not evict that record. It passes records that wait for an earlier message, which the log retains
 * separately, so a hole in one stream never blocks the log.
 */
final class OrderedDelivery implements Delivery, OrderedReader
{
    private static final long NOT_STARTED = DeliveryPositions.NOT_STARTED;
    private static final int NOTHING = -2;

    /**
     * Maximum number of sequence numbers that {@link #nextGap} checks per call. Without this limit, a client that lags
     * by millions of messages could delay other clients.
     */
    private static final int MAX_SEQUENCES_PER_SCAN = 64;

    private final LocalNode localNode;
    private final MessageStore store;
    private final MessageLog log;
    private final RetainedIndex retainedIndex;
    private final OriginTable origins;
    private final EngineCounters counters;
    private final DeliveryRing ring;
    private final MemberFeed members;
    private final TopicFilter topics;
    private final long clientId;
    private final boolean deliversLocal;
    private final long attachedAt;
    private final long start;
    private final boolean isObserver;
    private final MissedMessages missed;
    private final LogCursor cursor;
    private final DeliveryPositions positions = new DeliveryPositions();
    private final LogCursor wakeCursor;
    private final DeliveryLatency latency;

    OrderedDelivery(
        final CycleClock clock,
        final LocalNode localNode,
        final MessageStore store,
        final EngineCounters counters,
        final ClientPort port,
        final DeliveryRing ring,
        final MemberFeed members,
        final TopicFilter topics)
    {
        this.localNode = localNode;
        this.store = store;
        this.log = store.log();
        this.retainedIndex = store.index();
        this.origins = store.origins();
        this.counters = counters;
        this.topics = topics;
        this.ring = ring;
        this.members = members;
        clientId = port.id();
        this.deliversLocal = port.deliversLocal();
        attachedAt = log.head();
        isObserver = port.isObserver();
        missed = new MissedMessages(counters, ring);
        cursor = isObserver ? new LogCursor(this::onUnreadEvicted) : new LogCursor();
        wakeCursor = isObserver ? new LogCursor(record -> {}) : new LogCursor();
        start = port.fromRetained() ? log.tail() : log.head();
        log.add(cursor, start);
        log.add(wakeCursor, cursor.position());
        if (!isObserver)
        {
            store.add(this);
        }
        for (int i = 0; i < origins.indexLimit(); i++)
        {
            final Origin origin = origins.at(i);
            if (origin != null && origin.window.isStarted() && !isFilteredOut(origin))
            {
                positions.start(origin, port.fromRetained() ? oldest(origin) : origin.window.contiguous() + 1);
            }
        }
        latency = new DeliveryLatency(clock, log, counters);
    }

    @Override
    public LogCursor cursor()
    {
        return cursor;
    }

    @Override
    public void close()
    {
        log.remove(cursor);
        log.remove(wakeCursor);
        if (!isObserver)
        {
            store.remove(this);
        }
    }

    @Override
    public void onReset(final int originIndex)
    {
        positions.reset(originIndex);
    }

    @Override
    public int onCycle(final int limit, final long end)
    {
        final UnsafeBuffer logBuffer = log.buffer();
        final long oldWakePosition = wakeCursor.position();
        for (int i = 0; members.writeUpTo(wakeCursor.position(), !positions.hasReady()) &&
            i < limit && wakeCursor.position() < end; i++)
        {
            final int record = log.offset(wakeCursor.position());
            if (RecordDescriptor.isReport(logBuffer, record))
            {
                if (RecordDescriptor.isReportFor(logBuffer, record, clientId) && !ring.writeGap(logBuffer, record))
                {
                    break;
                }
            }
            else if (RecordDescriptor.kind(logBuffer, record) != RecordDescriptor.PADDING)
            {
                positions.wake(RecordDescriptor.originIndex(logBuffer, record));
            }
            wakeCursor.position(log.next(wakeCursor.position()));
        }

        final int oldest = log.offset(cursor.position());
        if (cursor.position() < oldWakePosition && RecordDescriptor.kind(logBuffer, oldest) != RecordDescriptor.PADDING)
        {
            // The client is behind. Serve the oldest record first, or a busy publisher would keep it in the log.
            positions.prioritize(RecordDescriptor.originIndex(logBuffer, oldest));
        }

        int delivered = 0;
        int records = 0;
        while (positions.hasReady() && records < limit)
        {
            final int index = positions.peekReady();
            final Origin origin = origins.at(index);
            final int written = origin == null ? NOTHING : deliver(origin, Math.max(end, wakeCursor.position()));
            if (written == BACK_PRESSURED)
            {
                advance();
                return delivered == 0 ? BACK_PRESSURED : delivered;
            }
            if (written == NOTHING)
            {
                positions.removeReady();
            }
            else
            {
                delivered += written;
            }
            records++;
        }

        advance();
        if (cursor.position() == log.head())
        {
            // Notify the client now of any messages that it missed. The notification normally waits until the next
            // message is delivered, but there is currently no next message.
            missed.report();
        }
        return delivered;
    }

    @Override
    public boolean isIdle()
    {
        return cursor.position() == log.head() && !positions.hasReady() && missed.isReported();
    }

    /**
     * Delivers one publisher's next log record to the client.
     *
     * @return the number of messages delivered, {@link #NOTHING} if the record has not arrived, or
     *     {@link #BACK_PRESSURED} if the client's delivery ring is too full. The number is 0 if the messages were lost
     *     or the client does not subscribe to their topic.
     */
    private int deliver(final Origin origin, final long end)
    {
        final int index = origin.index();
        if (positions.nextOf(index) == NOT_STARTED)
        {
            if (!origin.window.isStarted() || isFilteredOut(origin))
            {
                return NOTHING;
            }
            positions.start(origin, origin.window.base() + 1);
        }
        final long sequence = positions.nextOf(index);

        final UnsafeBuffer logBuffer = log.buffer();
        final int record = retainedIndex.get(index, sequence);
        final int gap = record < 0 ? retainedIndex.getGap(index, sequence) : record;
        if (record >= 0 && log.position(record) >= end)
        {
            return NOTHING; // The wake cursor has yet to reach the record.
        }
        if (gap >= 0 && !missed.report())
        {
            return BACK_PRESSURED;
        }
        if (record >= 0)
        {
            final int batch = record + RecordDescriptor.BODY_OFFSET;
            final int skipped = (int)(sequence - BatchFlyweight.firstSequence(logBuffer, batch));
            if (!topics.isSubscribed(BatchFlyweight.topic(logBuffer, batch)))
            {
                positions.moveTo(index, sequence + BatchFlyweight.count(logBuffer, batch) - skipped);
                return 0;
            }

            final int written = members.introduce(record) ?
                ring.writeRecord(logBuffer, record, skipped, log.position(record) < attachedAt) : 0;
            if (written == 0)
            {
                return BACK_PRESSURED;
            }

            positions.moveTo(index, sequence + written);
            latency.onDelivered(record, attachedAt);
            return written;
        }

        if (gap >= 0)
        {
            if (!RecordDescriptor.isRepeatedGap(logBuffer, gap, start) && !ring.writeGap(logBuffer, gap))
            {
                return BACK_PRESSURED;
            }
            positions.moveTo(index, RecordDescriptor.last(logBuffer, gap) + 1);
            return 0;
        }

        return sequence <= origin.window.contiguous() ? skipEvicted(origin, sequence) : NOTHING;
    }

    /**
     * Skips messages that were evicted from the log, and reports them to the client as lost. The report omits messages
     * that were received in order before this node restarted, and messages that {@link MissedMessages} reports.
     */
    private int skipEvicted(final Origin origin, final long sequence)
    {
        final long following = retainedIndex.next(origin.index(), sequence, origin.window.contiguous());
        final long retained =
            missed.isAny() && origin.gapCount() > 0 ? nextGap(origin, sequence, following) : following;
        final long skipped = Math.max(sequence, origin.window.restoredContiguous() + 1);
        if (skipped < retained && !missed.isAny() && !reportSkipped(origin.publisher(), skipped, retained - 1))
        {
            return BACK_PRESSURED;
        }

        positions.moveTo(origin.index(), retained);
        return 0;
    }

    /**
     * Returns the first sequence number in a range that the log marks as lost. At most {@link #MAX_SEQUENCES_PER_SCAN}
     * sequence numbers are checked. If none of them is marked as lost, returns the first unchecked sequence number.
     */
    private long nextGap(final Origin origin, final long from, final long to)
    {
        final long end = Math.min(to, from + MAX_SEQUENCES_PER_SCAN);
        long sequence = from;
        while (sequence < end && retainedIndex.getGap(origin.index(), sequence) < 0)
        {
            sequence++;
        }

        return sequence;
    }

    /**
     * Notifies the client that ordered delivery has skipped a range of messages. Returns false if the client's delivery
     * ring is full.
     */
    private boolean reportSkipped(final long originId, final long first, final long last)
    {
        if (!ring.writeGap(originId, first, last, DeliveryDescriptor.GAP_CAUSE_ORDER))
        {
            return false;
        }

        counters.add(CounterDescriptor.GAPS_ORDER, last - first + 1);
        return true;
    }

    /**
     * Returns true if a message stream must not be delivered to this client. Point-to-point streams from this node to
     * other nodes are always excluded. This node's broadcast stream is excluded unless the client has chosen to receive
     * local broadcasts.
     */
    private boolean isFilteredOut(final Origin origin)
    {
        return origin == localNode.origin() && !deliversLocal || origin.isOutbound();
    }

    private static long oldest(final Origin origin)
    {
        final long next = origin.window.contiguous() + 1;
        return origin.retainedCount() > 0 ? Math.min(origin.lowestRetained(), next) : next;
    }

    @Override
    public boolean needs(final int originIndex, final long sequence)
    {
        return sequence >= positions.nextOf(originIndex);
    }

    /** Advances {@link #cursor} past log records that the client no longer needs, so that they can be evicted. */
    private void advance()
    {
        final UnsafeBuffer logBuffer = log.buffer();
        while (cursor.position() < wakeCursor.position() && isDone(logBuffer, log.offset(cursor.position())))
        {
            cursor.position(log.next(cursor.position()));
        }
    }

    private boolean isDone(final UnsafeBuffer logBuffer, final int record)
    {
        final int kind = RecordDescriptor.kind(logBuffer, record);
        if (kind == RecordDescriptor.PADDING || Delivery.isExcludedLocal(logBuffer, record, deliversLocal) ||
            RecordDescriptor.isReport(logBuffer, record))
        {
            return true;
        }

        final int index = RecordDescriptor.originIndex(logBuffer, record);
        final long last = RecordDescriptor.last(logBuffer, record);
        return !needs(index, last) || !isObserver && last > origins.at(index).window.contiguous();
    }

    /**
     * Counts the messages that this client misses because the log evicted a record before the client read it. A record
     * that was only moved within the log can still be delivered, so its messages are not counted.
     */
    private void onUnreadEvicted(final int record)
    {
        final UnsafeBuffer logBuffer = log.buffer();
        if (RecordDescriptor.isReport(logBuffer, record))
        {
            return; // This record is a delivery failure report, not a message. Such reports are handled in onCycle().
        }

        final int index = RecordDescriptor.originIndex(logBuffer, record);
        final long first = RecordDescriptor.first(logBuffer, record);
        final boolean isWanted = RecordDescriptor.kind(logBuffer, record) == RecordDescriptor.GAP ?
            !RecordDescriptor.isRepeatedGap(logBuffer, record, start) :
            topics.isSubscribed(BatchFlyweight.topic(logBuffer, record + RecordDescriptor.BODY_OFFSET));
        if (isWanted && !isDone(logBuffer, record) && retainedIndex.get(index, first) < 0)
        {
            missed.add(RecordDescriptor.last(logBuffer, record) - Math.max(first, positions.nextOf(index)) + 1);
        }
    }
}
