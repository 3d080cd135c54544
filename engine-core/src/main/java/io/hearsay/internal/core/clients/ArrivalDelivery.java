package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.CycleClock;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Delivers messages to a client in arrival order by advancing a cursor through the log.
 */
final class ArrivalDelivery implements Delivery
{
    private final MessageLog log;
    private final DeliveryRing ring;
    private final MemberFeed members;
    private final TopicFilter topics;
    private final long clientId;
    private final boolean deliversLocal;
    private final boolean followsJournal;
    private final LogCursor cursor;
    private final MissedMessages missed;
    private final long attachedAt;
    private final long start;
    private final DeliveryLatency latency;

    /** Number of messages already delivered from the record at the cursor. */
    private int deliveredCount;

    /**
     * Starts delivery to one client, and registers the client's read cursor with the message log.
     *
     * @param attachedAt the end position of the log when the client attached. The log sometimes retains an old record
     *     by appending a copy of it. Copies after this position are skipped, so that the client receives no duplicates.
     * @param start the log position of the first record to deliver.
     */
    ArrivalDelivery(
        final CycleClock clock,
        final MessageLog log,
        final EngineCounters counters,
        final ClientPort port,
        final DeliveryRing ring,
        final MemberFeed members,
        final TopicFilter topics,
        final long attachedAt,
        final long start)
    {
        this.log = log;
        this.topics = topics;
        this.ring = ring;
        this.members = members;
        clientId = port.id();
        this.deliversLocal = port.deliversLocal();
        followsJournal = port.replays() && port.follows();
        this.attachedAt = attachedAt;
        this.start = start;
        missed = new MissedMessages(counters, ring);
        cursor = port.isObserver() ? new LogCursor(this::onUnreadEvicted) : new LogCursor();
        log.add(cursor, start);
        latency = new DeliveryLatency(clock, log, counters);
    }

    @Override
    public LogCursor cursor()
    {
        return cursor;
    }

    @Override
    public int onCycle(final int limit, final long end)
    {
        if (!missed.report())
        {
            return BACK_PRESSURED;
        }

        final UnsafeBuffer logBuffer = log.buffer();
        int delivered = 0;
        for (int i = 0; i < limit && cursor.position() < end; i++)
        {
            if (!members.writeUpTo(cursor.position(), true))
            {
                return delivered == 0 ? BACK_PRESSURED : delivered;
            }

            final int record = log.offset(cursor.position());
            final byte kind = RecordDescriptor.kind(logBuffer, record);
            if (kind == RecordDescriptor.BATCH && isWanted(logBuffer, record))
            {
                final int written = members.introduce(record) ?
                    ring.writeRecord(logBuffer, record, deliveredCount, cursor.position() < attachedAt) : 0;
                delivered += written;
                deliveredCount += written;
                if (written == 0)
                {
                    return delivered == 0 ? BACK_PRESSURED : delivered;
                }
                latency.onDelivered(record, attachedAt);
                if (deliveredCount < BatchFlyweight.count(logBuffer, record + RecordDescriptor.BODY_OFFSET))
                {
                    continue;
                }
                deliveredCount = 0;
            }
            else if (kind == RecordDescriptor.GAP && isGapForClient(logBuffer, record) &&
                !ring.writeGap(logBuffer, record))
            {
                return delivered == 0 ? BACK_PRESSURED : delivered;
            }
            cursor.position(log.next(cursor.position()));
        }

        members.writeUpTo(cursor.position(), true);
        return delivered;
    }

    @Override
    public boolean isIdle()
    {
        return cursor.position() == log.head() && missed.isReported();
    }

    private void onUnreadEvicted(final int record)
    {
        final UnsafeBuffer logBuffer = log.buffer();
        if (RecordDescriptor.kind(logBuffer, record) == RecordDescriptor.GAP ?
            isGapForClient(logBuffer, record) : isWanted(logBuffer, record))
        {
            missed.add(
                RecordDescriptor.last(logBuffer, record) - RecordDescriptor.first(logBuffer, record) + 1 -
                deliveredCount);
        }
        deliveredCount = 0;
    }

    private boolean isGapForClient(final UnsafeBuffer logBuffer, final int gap)
    {
        if (followsJournal && RecordDescriptor.isBroadcastLoss(logBuffer, gap))
        {
            return false;
        }
        return RecordDescriptor.isReport(logBuffer, gap) ?
            RecordDescriptor.isReportFor(logBuffer, gap, clientId) :
            !RecordDescriptor.isRepeatedGap(logBuffer, gap, start);
    }

    private boolean isWanted(final UnsafeBuffer logBuffer, final int record)
    {
        final boolean isSeen =
            RecordDescriptor.is(logBuffer, record, RecordDescriptor.MOVED) && cursor.position() >= attachedAt;
        return !isSeen && !Delivery.isExcludedLocal(logBuffer, record, deliversLocal) &&
            topics.isSubscribed(BatchFlyweight.topic(logBuffer, record + RecordDescriptor.BODY_OFFSET));
    }

    @Override
    public void close()
    {
        log.remove(cursor);
    }
}
