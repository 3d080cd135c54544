package io.hearsay.internal.core.status;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.env.CycleClock;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.log.RecordSample;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import io.hearsay.internal.core.wire.TopicPrefix;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;

/**
 * Fills the {@link TopicTable} from the log's {@link RecordSample}. A pass examines a bounded number of messages, and a
 * long pass delays the next one, so the cost does not grow with the message rate. The counts are exact under a light
 * load, and extrapolated otherwise. The sampler neither prevents eviction nor wakes the agent.
 */
final class TopicSampler
{
    static final long MIN_INTERVAL_NS = 5 * CycleClock.MS_NS;

    /** The delay of the next pass for each examined message, which limits them to 80,000 per second. */
    private static final long INTERVAL_PER_ENTRY_NS = 12_500;

    /** Bounds the cost of a batch. Of a batch with more entries, only every nth entry is examined. */
    private static final int MAX_EXAMINED_ENTRIES = 32;

    private final MessageLog log;
    private final EngineCounters counters;
    private final TopicTable topics;
    private final TopicRanking ranking;
    private final byte[] name = new byte[TopicPrefix.MAX_NAME_LENGTH];
    private double messageCount;
    private long nextPassNs;

    TopicSampler(final MessageLog log, final EngineCounters counters, final long nowNs)
    {
        this.log = log;
        this.counters = counters;
        topics = counters.topics();
        ranking = new TopicRanking(topics.slotCount(), nowNs);
        nextPassNs = nowNs;
    }

    void onCycle(final long nowNs, final long nowMs)
    {
        final RecordSample sample = log.sample();
        if (nowNs < nextPassNs || sample.count() == 0 || topics.slotCount() == 0)
        {
            return;
        }

        int evictedCount = 0;
        while (evictedCount < sample.count() && sample.position(evictedCount) < log.tail())
        {
            evictedCount++;
        }

        ranking.age(nowNs);
        final double weight = (double)sample.weight() * sample.count() / (sample.count() - evictedCount);
        int examinedCount = 0;
        for (int i = evictedCount; i < sample.count(); i++)
        {
            examinedCount += examine(sample.position(i), weight, nowMs);
        }
        sample.clear();
        counters.set(CounterDescriptor.TOPIC_MESSAGES, Math.round(messageCount));
        nextPassNs = nowNs + Math.max(MIN_INTERVAL_NS, examinedCount * INTERVAL_PER_ENTRY_NS);
    }

    /** Returns the number of examined entries. */
    private int examine(final long position, final double weight, final long nowMs)
    {
        final DirectBuffer buffer = log.buffer();
        final int record = log.offset(position);
        if (!RecordDescriptor.isReleasedBatch(buffer, record))
        {
            return 0;
        }

        final int batch = record + RecordDescriptor.BODY_OFFSET;
        final int count = BatchFlyweight.count(buffer, batch);
        final int stride = 1 + (count - 1) / MAX_EXAMINED_ENTRIES;
        // The first index varies, and is independent of the hash that has selected the record.
        final int first = Math.floorMod(Hashing.hash(~position), stride);
        final int examinedCount = (count - first + stride - 1) / stride;
        int entry = batch + BatchFlyweight.HEADER_LENGTH;
        for (int i = 0; i < examinedCount; i++)
        {
            entry = BatchFlyweight.skipEntries(buffer, entry, i == 0 ? first : stride);
            // The lowest topic numbers carry requests, responses and the engine's internal records.
            final int topic = BatchFlyweight.entryTopic(buffer, batch, entry);
            if (topic > BatchFlyweight.TABLE_SYNC_TOPIC)
            {
                add(topic, entry, share(entry) * weight * count / examinedCount, nowMs);
            }
        }
        return examinedCount;
    }

    private void add(final int topic, final int entry, final double count, final long nowMs)
    {
        messageCount += count;
        final int slot = ranking.add(topic, count);
        if (slot != TopicRanking.NO_SLOT)
        {
            topics.add(slot, topic, count, nowMs);
            if (!topics.hasName(slot))
            {
                readName(slot, topic, entry);
            }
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
