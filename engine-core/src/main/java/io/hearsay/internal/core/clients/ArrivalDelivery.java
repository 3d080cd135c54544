package io.hearsay.internal.core.clients;

import io.hearsay.internal.core.log.LogCursor;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.node.NodeState;
import io.hearsay.internal.core.spi.ClientPort;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/** Delivers messages in the order of arrival: a cursor over the log. */
final class ArrivalDelivery implements Delivery
{
    private final NodeState node;
    private final DeliveryRing ring;
    private final MemberFeed members;
    private final TopicFilter topics;
    private final long clientId;
    private final boolean deliversOwn;
    private final LogCursor cursor;
    private final MissedMessages missed;
    private final long attachedAt;

    /** Messages of the record at the cursor that are delivered already. */
    private int passedCount;

    /**
     * @param attachedAt position from which on the client has already seen moved records.
     * @param start      position of the first record to deliver.
     */
    ArrivalDelivery(
        final NodeState node,
        final ClientPort port,
        final DeliveryRing ring,
        final MemberFeed members,
        final TopicFilter topics,
        final long attachedAt,
        final long start)
    {
        this.node = node;
        this.topics = topics;
        this.ring = ring;
        this.members = members;
        clientId = port.id();
        this.deliversOwn = port.deliversOwn();
        this.attachedAt = attachedAt;
        missed = new MissedMessages(node, ring);
        cursor = port.isObserver() ? new LogCursor(this::onOvertaken) : new LogCursor();
        node.log.add(cursor, start);
    }

    @Override
    public LogCursor cursor()
    {
        return cursor;
    }

    @Override
    public int onCycle(final int limit)
    {
        if (!missed.report())
        {
            return BACK_PRESSURED;
        }

        final UnsafeBuffer log = node.log.buffer();
        int delivered = 0;
        for (int i = 0; i < limit && cursor.position() < node.log.head(); i++)
        {
            if (!members.writeUpTo(cursor.position(), true))
            {
                return delivered == 0 ? BACK_PRESSURED : delivered;
            }

            final int record = node.log.offset(cursor.position());
            final byte kind = RecordDescriptor.kind(log, record);
            if (kind == RecordDescriptor.BATCH && isWanted(log, record))
            {
                final int written = members.introduce(record) ?
                    ring.writeRecord(log, record, passedCount, cursor.position() < attachedAt) : 0;
                delivered += written;
                passedCount += written;
                if (written == 0)
                {
                    return delivered == 0 ? BACK_PRESSURED : delivered;
                }
                node.onDelivered(record, attachedAt);
                if (passedCount < BatchFlyweight.count(log, record + RecordDescriptor.BODY_OFFSET))
                {
                    continue;
                }
                passedCount = 0;
            }
            else if (kind == RecordDescriptor.GAP && isConcerned(log, record) && !ring.writeGap(log, record))
            {
                return delivered == 0 ? BACK_PRESSURED : delivered;
            }
            cursor.position(node.log.next(cursor.position()));
        }

        members.writeUpTo(cursor.position(), true);
        return delivered;
    }

    private void onOvertaken(final int record)
    {
        final UnsafeBuffer log = node.log.buffer();
        if (RecordDescriptor.kind(log, record) == RecordDescriptor.GAP ?
            isConcerned(log, record) : isWanted(log, record))
        {
            missed.add(RecordDescriptor.last(log, record) - RecordDescriptor.first(log, record) + 1 - passedCount);
        }
        passedCount = 0;
    }

    private boolean isConcerned(final UnsafeBuffer log, final int gap)
    {
        return !RecordDescriptor.isReport(log, gap) || RecordDescriptor.isReportFor(log, gap, clientId);
    }

    private boolean isWanted(final UnsafeBuffer log, final int record)
    {
        final boolean isSeen =
            RecordDescriptor.is(log, record, RecordDescriptor.MOVED) && cursor.position() >= attachedAt;
        return !isSeen && !Delivery.isForOthers(log, record, deliversOwn) &&
            topics.isWanted(BatchFlyweight.topic(log, record + RecordDescriptor.BODY_OFFSET));
    }

    @Override
    public void close()
    {
        node.log.remove(cursor);
    }
}
