package io.hearsay.internal.core.status;

import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;

/**
 * Fills the {@link TopicTable} from the records that were appended to the message log since the previous pass. A pass
 * reads a bounded number of records, so its cost does not grow with the message rate. If more records were appended,
 * the pass extrapolates its counts and can miss a rare topic. The sampler neither prevents eviction nor wakes the
 * agent.
 */
final class TopicSampler
{
    static final long INTERVAL_NS = 50 * CycleClock.MS_NS;
    static final int RECORDS_PER_PASS = 128;

    /** Bounds the cost of a batch. The counts of a batch with more entries are extrapolated. */
    private static final int MAX_EXAMINED_ENTRIES = 32;

    private final MessageLog log;
    private final TopicTable topics;
    private final byte[] name = new byte[TopicPrefix.MAX_NAME_LENGTH];
    private long position;
    private long passNs;

    TopicSampler(final MessageLog log, final TopicTable topics, final long nowNs)
    {
        this.log = log;
        this.topics = topics;
        passNs = nowNs;
    }

    void onCycle(final long nowNs, final long nowMs)
    {
        if (nowNs - passNs < INTERVAL_NS || topics.slotCount() == 0)
        {
            return;
        }

        final long start = Math.max(position, log.tail());
        long end = start;
        for (int i = 0; i < RECORDS_PER_PASS && end < log.head(); i++)
        {
            end = log.next(end);
        }
        final double weight = (double)(log.head() - position) / Math.max(1, end - start);
        for (long record = start; record < end; record = log.next(record))
        {
            sample(log.offset(record), weight, nowMs);
        }
        position = log.head();
        passNs = nowNs;
    }

    private void sample(final int record, final double weight, final long nowMs)
    {
        final DirectBuffer buffer = log.buffer();
        if (!RecordDescriptor.isReleasedBatch(buffer, record))
        {
            return;
        }

        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final int count = BatchFlyweight.count(buffer, batch);
        final int examined = Math.min(count, MAX_EXAMINED_ENTRIES);
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < examined; i++)
        {
            // The lowest topic numbers carry requests, responses and the engine's internal records.
            final int topic = BatchFlyweight.entryTopic(buffer, batch, entry);
            if (topic > BatchFlyweight.TABLE_SYNC_TOPIC)
            {
                final int slot = topics.add(topic, share(entry) * count / examined * weight, nowMs);
                if (!topics.hasName(slot))
                {
                    readName(slot, topic, entry);
                }
            }
            entry = BatchFlyweight.skipEntries(buffer, entry, 1);
        }
    }

    /** Counts a fragment as its share of a message, so that the extrapolation is also valid for large messages. */
    private double share(final int entry)
    {
        final DirectBuffer buffer = log.buffer();
        return !BatchFlyweight.isFragment(buffer, entry) ? 1 :
            (double)(BatchFlyweight.entryLength(buffer, entry) - FragmentFlyweight.HEADER_LENGTH) /
            FragmentFlyweight.messageLength(buffer, entry + BatchFlyweight.ENTRY_HEADER_LENGTH);
    }

    private void readName(final int slot, final int topic, final int entry)
    {
        final DirectBuffer buffer = log.buffer();
        final int headerLength;
        if (BatchFlyweight.isFragment(buffer, entry))
        {
            headerLength = FragmentFlyweight.HEADER_LENGTH;
        }
        else if (BatchFlyweight.hasTopic(buffer, entry))
        {
            headerLength = BatchFlyweight.TOPIC_LENGTH;
        }
        else
        {
            headerLength = 0;
        }
        final int payload = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + headerLength;
        final int length =
            TopicPrefix.nameLength(topic, buffer, payload, BatchFlyweight.entryLength(buffer, entry) - headerLength);
        if (length > 0)
        {
            final int nameStart = payload + TopicPrefix.nameOffset(buffer, payload, length);
            // The checksum keeps the payloads of numbered topics and of later fragments out of the status file.
            if (TopicPrefix.number(buffer, nameStart, length) == topic)
            {
                buffer.getBytes(nameStart, name, 0, length);
                topics.putName(slot, name, length);
            }
        }
    }
}
