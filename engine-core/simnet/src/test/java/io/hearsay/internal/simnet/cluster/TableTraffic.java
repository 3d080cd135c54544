package io.hearsay.internal.simnet.cluster;

import java.util.EnumMap;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the table messages in one node's log, such as member entries. They use sequences and appear in counters but
 * are not delivered to clients, so the checkers have to account for them. It also reports to the ledger which client
 * published each of the other local broadcasts.
 */
final class TableTraffic
{
    private final Map<CounterDescriptor, Long> counts = new EnumMap<>(CounterDescriptor.class);
    private long scannedHead;
    /** The last record is scanned again because a local batch can still grow. */
    private long lastPosition;
    private int lastCount;

    /** Returns the share of table messages in a counter of published or accepted messages; 0 for other counters. */
    long count(final CounterDescriptor counter)
    {
        return counts.getOrDefault(counter, 0L);
    }

    void scan(final MessageLog log, final DeliveryLedger ledger)
    {
        if (scannedHead == log.head())
        {
            return;
        }

        scannedHead = log.head();
        final UnsafeBuffer buffer = log.buffer();
        for (long position = Math.max(lastPosition, log.tail()); position < log.head(); position = log.next(position))
        {
            if (position != lastPosition)
            {
                lastCount = 0;
            }
            lastPosition = position;
            final int record = log.offset(position);
            final int batch = record + RecordDescriptor.BODY_OFFSET;
            if (RecordDescriptor.isReleasedBatch(buffer, record) &&
                BatchFlyweight.isInternalTopic(BatchFlyweight.topic(buffer, batch)))
            {
                final CounterDescriptor counter = counterOf(buffer, record);
                for (; lastCount < BatchFlyweight.count(buffer, batch); lastCount++)
                {
                    counts.merge(counter, 1L, Long::sum);
                    if (counter == CounterDescriptor.MESSAGES_PUBLISHED)
                    {
                        ledger.onTableMessage(
                            BatchFlyweight.origin(buffer, batch),
                            BatchFlyweight.firstSequence(buffer, batch) + lastCount);
                    }
                }
            }
            else if (RecordDescriptor.isReleasedBatch(buffer, record) &&
                counterOf(buffer, record) == CounterDescriptor.MESSAGES_PUBLISHED)
            {
                for (; lastCount < BatchFlyweight.count(buffer, batch); lastCount++)
                {
                    ledger.onPublished(
                        BatchFlyweight.origin(buffer, batch),
                        BatchFlyweight.firstSequence(buffer, batch) + lastCount,
                        buffer.getLong(record + RecordDescriptor.CLIENT_OFFSET));
                }
            }
        }
    }

    private static CounterDescriptor counterOf(final UnsafeBuffer buffer, final int record)
    {
        if (RecordDescriptor.is(buffer, record, RecordDescriptor.LOCAL))
        {
            return BatchFlyweight.isPointToPoint(buffer, record + RecordDescriptor.BODY_OFFSET) ?
                CounterDescriptor.MESSAGES_POINT_TO_POINT : CounterDescriptor.MESSAGES_PUBLISHED;
        }
        return RecordDescriptor.is(buffer, record, RecordDescriptor.BY_PULL) ?
            CounterDescriptor.MESSAGES_BY_PULL : CounterDescriptor.MESSAGES_BY_PUSH;
    }
}
