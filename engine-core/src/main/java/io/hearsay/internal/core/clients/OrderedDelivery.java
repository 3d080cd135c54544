package io.hearsay.internal.core.clients;

import java.util.Arrays;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.origin.Origin;
import io.hearsay.internal.core.pull.OrderReserve;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.collections.IntArrayQueue;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delivers messages in the order of each origin's sequences. A new record in the log only wakes its origin; then the
 * next messages of that origin are looked up by sequence. The cursor keeps the log from the oldest undelivered record
 * on.
 */
final class OrderedDelivery implements Delivery
{
    private static final long NOT_STARTED = 0;
    private static final int NOTHING = -2;

    /** An observer may be millions behind, and the other clients wait meanwhile. */
    private static final int SEQUENCES_PER_LOOK = 64;

    private final NodeState node;
    private final OrderReserve reserve;
    private final DeliveryRing ring;
    private final MemberFeed members;
    private final TopicFilter topics;
    private final long clientId;
    private final boolean deliversOwn;
    private final long attachedAt;
    private final boolean isObserver;
    private final MissedMessages missed;
    private final LogCursor cursor;
    private final IntArrayQueue ready = new IntArrayQueue(Origin.NONE);

    /** Next sequence to deliver, by origin index. */
    private long[] next = new long[16];

    /**
     * Where this client began, by origin index. Messages below it are late and are only reported; if it is negative,
     * they are history, of which the client does not hear.
     */
    private long[] begun = new long[16];
    private boolean[] isReady = new boolean[16];
    private final LogCursor wakeCursor;

    OrderedDelivery(
        final NodeState node,
        final OrderReserve reserve,
        final ClientPort port,
        final DeliveryRing ring,
        final MemberFeed members,
        final TopicFilter topics)
    {
        this.node = node;
        this.reserve = reserve;
        this.topics = topics;
        this.ring = ring;
        this.members = members;
        clientId = port.id();
        this.deliversOwn = port.deliversOwn();
        attachedAt = node.log.head();
        isObserver = port.isObserver();
        missed = new MissedMessages(node, ring);
        cursor = isObserver ? new LogCursor(this::onOvertaken) : new LogCursor();
        wakeCursor = isObserver ? new LogCursor(record -> {}) : new LogCursor();
        node.log.add(cursor, port.fromRetained() ? node.log.tail() : node.log.head());
        node.log.add(wakeCursor, cursor.position());
        if (!isObserver)
        {
            reserve.onAttached();
        }
        for (int i = 0; i < node.origins.indexLimit(); i++)
        {
            final Origin origin = node.origins.at(i);
            if (origin != null && !isUnwanted(origin))
            {
                start(origin, port.fromRetained() ? oldest(origin) : contiguousEnd(origin));
            }
        }
    }

    @Override
    public LogCursor cursor()
    {
        return cursor;
    }

    @Override
    public void close()
    {
        node.log.remove(cursor);
        node.log.remove(wakeCursor);
        if (!isObserver)
        {
            reserve.onDetached();
        }
    }

    @Override
    public void onBeginningMoved(final Origin origin)
    {
        final int index = origin.index();
        wake(index);
        final boolean isWaiting = next[index] != NOT_STARTED && begun[index] == -next[index];
        if (isWaiting && next[index] <= origin.window.base())
        {
            start(origin, origin.window.begin()); // what it waited for was history
        }
        else
        {
            begun[index] = Math.abs(begun[index]);
        }
    }

    @Override
    public void onForgotten(final int originIndex)
    {
        if (originIndex < next.length)
        {
            next[originIndex] = NOT_STARTED;
            begun[originIndex] = NOT_STARTED;
        }
    }

    @Override
    public int onCycle(final int limit)
    {
        final UnsafeBuffer log = node.log.buffer();
        for (int i = 0; members.writeUpTo(wakeCursor.position(), ready.isEmpty()) &&
            i < limit && wakeCursor.position() < node.log.head(); i++)
        {
            final int record = node.log.offset(wakeCursor.position());
            if (RecordDescriptor.isReport(log, record))
            {
                if (RecordDescriptor.isReportFor(log, record, clientId) && !ring.writeGap(log, record))
                {
                    break;
                }
            }
            else if (RecordDescriptor.kind(log, record) != RecordDescriptor.PADDING)
            {
                if (!reportLateRecord(log, record))
                {
                    break;
                }
                wake(RecordDescriptor.originIndex(log, record));
            }
            wakeCursor.position(node.log.next(wakeCursor.position()));
        }

        int delivered = 0;
        int records = 0;
        while (!ready.isEmpty() && records < limit)
        {
            final int index = ready.peekInt();
            final Origin origin = node.origins.at(index);
            final int written = origin == null ? NOTHING : deliver(origin);
            if (written == BACK_PRESSURED)
            {
                advance();
                return delivered == 0 ? BACK_PRESSURED : delivered;
            }
            if (written == NOTHING)
            {
                ready.pollInt();
                isReady[index] = false;
            }
            else
            {
                delivered += written;
            }
            records++;
        }

        advance();
        if (cursor.position() == node.log.head())
        {
            missed.report(); // nothing follows that it could precede
        }
        return delivered;
    }

    @Override
    public boolean skip(final boolean isFull)
    {
        advance();
        if (cursor.position() >= wakeCursor.position() || !node.log.isBlockedBy(cursor))
        {
            return false;
        }

        final int record = node.log.offset(cursor.position());
        final UnsafeBuffer log = node.log.buffer();
        final Origin origin = node.origins.at(RecordDescriptor.originIndex(log, record));
        if (nextOf(origin.index()) == NOT_STARTED)
        {
            start(origin, origin.window.begin()); // other clients still take its predecessors
            begun[origin.index()] = next[origin.index()];
            return true;
        }

        final long missing = nextOf(origin.index());
        final boolean waitsForRing = isReady[origin.index()];
        if (waitsForRing || missing >= RecordDescriptor.first(log, record))
        {
            return false;
        }

        if (!isFull && !reserve.isGivenUp(origin))
        {
            return true; // there is room for the missing messages, and somebody has them
        }

        // the record at the tail need not be the next one in the log
        final long first = node.index.next(origin.index(), missing, RecordDescriptor.first(log, record));
        if (!reportSkipped(origin.publisher(), missing, first - 1))
        {
            return false;
        }

        next[origin.index()] = first;
        wake(origin.index());
        return true;
    }

    /**
     * Delivers the next record of an origin. Returns the number of messages, 0 for a gap or a run of another topic, or
     * {@link #NOTHING} if the next record is not here.
     */
    private int deliver(final Origin origin)
    {
        final int index = origin.index();
        if (nextOf(index) == NOT_STARTED)
        {
            if (origin.window.isHistoryOpen() || isUnwanted(origin))
            {
                return NOTHING;
            }
            start(origin, origin.window.begin());
        }
        final long sequence = next[index];

        final UnsafeBuffer log = node.log.buffer();
        final int record = node.index.get(index, sequence);
        final int gap = record < 0 ? node.index.getGap(index, sequence) : record;
        if (gap >= 0 && !missed.report())
        {
            return BACK_PRESSURED;
        }
        if (record >= 0)
        {
            final int run = record + RecordDescriptor.BODY_OFFSET;
            final int skipped = (int)(sequence - BatchFlyweight.firstSequence(log, run));
            if (!topics.isWanted(BatchFlyweight.topic(log, run)))
            {
                next[index] += BatchFlyweight.count(log, run) - skipped;
                return 0;
            }

            final int written = members.introduce(record) ?
                ring.writeRecord(log, record, skipped, node.log.position(record) < attachedAt) : 0;
            if (written == 0)
            {
                return BACK_PRESSURED;
            }

            next[index] += written;
            node.onDelivered(record, attachedAt);
            return written;
        }

        if (gap >= 0)
        {
            if (!ring.writeGap(log, gap))
            {
                return BACK_PRESSURED;
            }
            next[index] = RecordDescriptor.last(log, gap) + 1;
            return 0;
        }

        return sequence <= origin.window.contiguous() ? passEvicted(origin, sequence) : NOTHING;
    }

    /**
     * Reports messages below the sequence at which this client began, because the log needed room or nobody knew of
     * them. They can no longer be delivered in order. Returns false if the ring is full.
     */
    private boolean reportLateRecord(final UnsafeBuffer log, final int record)
    {
        final int index = RecordDescriptor.originIndex(log, record);
        final long first = RecordDescriptor.first(log, record);
        if (index >= begun.length || first >= begun[index])
        {
            return true;
        }

        if (RecordDescriptor.kind(log, record) == RecordDescriptor.GAP)
        {
            return ring.writeGap(log, record);
        }

        final int body = record + RecordDescriptor.BODY_OFFSET;
        return !topics.isWanted(BatchFlyweight.topic(log, body)) ||
            reportSkipped(BatchFlyweight.origin(log, body), first, RecordDescriptor.last(log, record));
    }

    /**
     * The next messages left the log before this client attached: it starts with the oldest retained one. The client
     * does not hear of messages from an earlier life of this node. Those that left the log since it attached are
     * reported to an observer by their number.
     */
    private int passEvicted(final Origin origin, final long sequence)
    {
        final long following = node.index.next(origin.index(), sequence, origin.window.contiguous());
        final long retained = missed.isAny() && origin.gapCount > 0 ? nextGap(origin, sequence, following) : following;
        final long skipped = Math.max(sequence, origin.restoredEnd() + 1);
        if (skipped < retained && !missed.isAny() && !reportSkipped(origin.publisher(), skipped, retained - 1))
        {
            return BACK_PRESSURED;
        }

        next[origin.index()] = retained;
        return 0;
    }

    /** The next gap, which an observer is told by itself, or the end of the few sequences that are looked at. */
    private long nextGap(final Origin origin, final long from, final long to)
    {
        final long end = Math.min(to, from + SEQUENCES_PER_LOOK);
        long sequence = from;
        while (sequence < end && node.index.getGap(origin.index(), sequence) < 0)
        {
            sequence++;
        }

        return sequence;
    }

    /** Returns false if the ring is full. */
    private boolean reportSkipped(final long originId, final long first, final long last)
    {
        if (!ring.writeGap(originId, first, last, DeliveryDescriptor.GAP_CAUSE_ORDER))
        {
            return false;
        }

        node.counters.add(CounterDescriptor.GAPS_ORDER, last - first + 1);
        return true;
    }

    private void start(final Origin origin, final long sequence)
    {
        ensureCapacity(origin.index());
        next[origin.index()] = sequence;
        begun[origin.index()] = -sequence;
        wake(origin.index());
    }

    /** What this node publishes, unless the client asked for it, and what it publishes for one other node. */
    private boolean isUnwanted(final Origin origin)
    {
        return origin == node.own && !deliversOwn || origin.isOutbound();
    }

    private static long oldest(final Origin origin)
    {
        final long end = contiguousEnd(origin);
        final long retained = origin.retainedCount() > 0 ? origin.lowestRetained() : end;
        return Math.max(origin.window.begin(), Math.min(retained, end));
    }

    /** Next sequence of an origin, not counting history. */
    private static long contiguousEnd(final Origin origin)
    {
        return origin.window.nextMissing(origin.window.begin());
    }

    private void wake(final int originIndex)
    {
        ensureCapacity(originIndex);
        if (!isReady[originIndex])
        {
            isReady[originIndex] = true;
            ready.addInt(originIndex);
        }
    }

    /** Releases the records that are delivered or not wanted. */
    private void advance()
    {
        final UnsafeBuffer log = node.log.buffer();
        while (cursor.position() < wakeCursor.position() && isDone(log, node.log.offset(cursor.position())))
        {
            cursor.position(node.log.next(cursor.position()));
        }
    }

    private boolean isDone(final UnsafeBuffer log, final int record)
    {
        final int kind = RecordDescriptor.kind(log, record);
        if (kind == RecordDescriptor.PADDING || Delivery.isForOthers(log, record, deliversOwn) ||
            RecordDescriptor.isReport(log, record))
        {
            return true;
        }

        final long started = nextOf(RecordDescriptor.originIndex(log, record));
        return started != NOT_STARTED && RecordDescriptor.last(log, record) < started;
    }

    private long nextOf(final int originIndex)
    {
        return originIndex < next.length ? next[originIndex] : NOT_STARTED;
    }

    /** A record that was moved to the head is still found, and delivered from there. */
    private void onOvertaken(final int record)
    {
        final UnsafeBuffer log = node.log.buffer();
        if (RecordDescriptor.isReport(log, record))
        {
            return; // written when it was reached by the cursor that goes ahead
        }

        final int index = RecordDescriptor.originIndex(log, record);
        final long first = RecordDescriptor.first(log, record);
        final boolean isWanted = RecordDescriptor.kind(log, record) == RecordDescriptor.GAP ||
            topics.isWanted(BatchFlyweight.topic(log, record + RecordDescriptor.BODY_OFFSET));
        if (isWanted && !isDone(log, record) && node.index.get(index, first) < 0)
        {
            missed.add(RecordDescriptor.last(log, record) - Math.max(first, nextOf(index)) + 1);
        }
    }

    private void ensureCapacity(final int originIndex)
    {
        if (originIndex >= next.length)
        {
            final int length = Math.max(originIndex + 1, next.length * 2);
            next = Arrays.copyOf(next, length);
            begun = Arrays.copyOf(begun, length);
            isReady = Arrays.copyOf(isReady, length);
        }
    }
}
