package io.hearsay.internal.core.status;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.log.EvictionHandler;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TopicSamplerTest
{
    private static final long PASS_INTERVAL_NS = 50_000_000;
    private static final byte[] PAYLOAD = "\u0006ordersvalues".getBytes(StandardCharsets.US_ASCII);
    private static final int ORDERS = 0x4000_0000 | 0xE52F_FDEE & 0x3FFF_FFFF;

    private final MessageLog log = new MessageLog(MessageLog.MIN_CAPACITY, new EvictAll());
    private final EngineCounters counters = TestCounters.create(TopicTable.MAX_TOPICS);
    private final TopicTable topics = counters.topics();
    private final TopicSampler sampler = new TopicSampler(log, counters, 0);
    private long passCount;

    @Test
    void shouldCountEachApplicationMessageOnce()
    {
        append(ORDERS, 0);
        append(ORDERS, RecordDescriptor.MOVED);
        append(BatchFlyweight.TABLE_TOPIC, 0);
        append(Integer.MIN_VALUE, 0);
        pass();
        append(ORDERS, 0);
        pass();
        pass();
        assertEquals(List.of(new TopicTable.Row(ORDERS, "orders", 2, 2)), topics.read());
    }

    @Test
    void shouldCountFragmentedMessageOnce()
    {
        final int fragmentCount = 300;
        final int length = PAYLOAD.length - FragmentFlyweight.HEADER_LENGTH;
        for (int i = 0; i < 2 * fragmentCount; i++)
        {
            final int entry = append(7, 0);
            final int distance = i % fragmentCount;
            BatchFlyweight.markFragment(log.buffer(), entry);
            FragmentFlyweight.putHeader(log.buffer(), entry + BatchFlyweight.ENTRY_HEADER_LENGTH, distance,
                distance * length, fragmentCount * length);
            if (i % 100 == 70)
            {
                pass();
            }
        }
        pass();

        assertEquals(2, topics.read().get(0).messageCount());
    }

    @Test
    void shouldNotExposePayloadThatOnlyResemblesName()
    {
        append(7, 0);
        append(ORDERS + 1, 0);
        pass();

        assertEquals(List.of("", ""), topics.read().stream().map(TopicTable.Row::name).toList());
    }

    /** Each busy topic has 0.2% of the messages, which is less than the share of a slot, and is always sent last. */
    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void shouldFindTenBusiestOf5000Topics(final int batchSize)
    {
        final int[] round = IntStream.range(0, 5_100).map(i -> i < 5_000 ? 100 + i : 1 + i % 10).toArray();
        final MessageLog largeLog = new MessageLog(1024 * 1024, new EvictAll());
        final TopicSampler largeSampler = new TopicSampler(largeLog, counters, 0);
        final int roundCount = 400;
        for (int i = 0; i < roundCount; i++)
        {
            for (int from = 0; from < round.length; from += batchSize)
            {
                appendBatch(largeLog, Arrays.copyOfRange(round, from, from + batchSize));
            }
            largeSampler.onCycle(i * PASS_INTERVAL_NS / 2, i);
        }

        final List<TopicTable.Row> busiest = topics.read().stream()
            .sorted(Comparator.comparing(TopicTable.Row::messageCount).reversed()).limit(10).toList();
        assertEquals(
            IntStream.rangeClosed(1, 10).boxed().toList(),
            busiest.stream().map(TopicTable.Row::number).sorted().toList());
        busiest.forEach(row -> assertEquals(10 * roundCount, row.messageCount(), 4 * roundCount));
        assertEquals(round.length * roundCount, counters.get(CounterDescriptor.TOPIC_MESSAGES), 100 * roundCount);
    }

    @Test
    void shouldAdmitQuietTopicOnceBusyTopicsHaveStopped()
    {
        for (int i = 0; i < 10 * TopicTable.MAX_TOPICS; i++)
        {
            append(100 + i % TopicTable.MAX_TOPICS, 0);
            if (i % 100 == 0)
            {
                pass();
            }
        }
        append(7, 0);
        pass();
        assertEquals("", TopicTable.labelOf(7, topics.read()));

        passCount += 4 * TopicRanking.HALF_LIFE_NS / PASS_INTERVAL_NS;
        append(7, 0);
        pass();
        assertEquals("7", TopicTable.labelOf(7, topics.read()));
    }

    @Test
    void shouldDelayPassThatFollowsAnother()
    {
        append(7, 0);
        sampler.onCycle(0, 0);
        append(7, 0);
        sampler.onCycle(TopicSampler.MIN_INTERVAL_NS - 1, 0);
        assertEquals(1, counters.get(CounterDescriptor.TOPIC_MESSAGES));

        sampler.onCycle(TopicSampler.MIN_INTERVAL_NS, 0);
        assertEquals(2, counters.get(CounterDescriptor.TOPIC_MESSAGES));
    }

    @Test
    void shouldEstimateEvictedMessages()
    {
        for (int i = 1; i <= 128_000; i++)
        {
            append(ORDERS, 0);
            if (i % 3_200 == 0)
            {
                pass();
            }
        }

        assertEquals(128_000, topics.read().get(0).messageCount(), 6_400);
    }

    @Test
    void shouldNotAllocateWhileTopicsAreReplaced()
    {
        Allocation.assertEndsAtZero(100, () ->
        {
            for (int i = 0; i < 200; i++)
            {
                append(ORDERS + (int)passCount * 50 + i, 0);
            }
            pass();
        });
    }

    private void pass()
    {
        passCount++;
        sampler.onCycle(passCount * PASS_INTERVAL_NS, passCount);
    }

    private static void appendBatch(final MessageLog log, final int[] topics)
    {
        final int entriesOffset = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        final int entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + BatchFlyweight.TOPIC_LENGTH;
        final int length = entriesOffset + topics.length * entryLength;
        final int record = log.claim(length);
        BatchFlyweight.putHeader(log.buffer(), record + RecordDescriptor.BODY_OFFSET, 1, 1, 0, 0, topics.length);
        for (int i = 0; i < topics.length; i++)
        {
            BatchFlyweight.putEntryWithTopic(log.buffer(), record + entriesOffset + i * entryLength, topics[i], 0);
        }
        log.append(record, length, RecordDescriptor.BATCH, 0, 0, 0);
    }

    /** Appends a batch with one message, and returns the offset of its entry. */
    private int append(final int topic, final int flags)
    {
        final int entry = RecordDescriptor.BODY_OFFSET + BatchFlyweight.HEADER_LENGTH;
        final int length = entry + BatchFlyweight.ENTRY_HEADER_LENGTH + PAYLOAD.length;
        final int record = log.claim(length);
        BatchFlyweight.putHeader(log.buffer(), record + RecordDescriptor.BODY_OFFSET, 1, 1, topic, 0, 1);
        BatchFlyweight.entryLength(log.buffer(), record + entry, PAYLOAD.length);
        log.buffer().putBytes(record + entry + BatchFlyweight.ENTRY_HEADER_LENGTH, PAYLOAD);
        log.append(record, length, RecordDescriptor.BATCH, flags, 0, 0);
        return record + entry;
    }

    private static final class EvictAll implements EvictionHandler
    {
        @Override
        public boolean isRetained(final int offset)
        {
            return false;
        }

        @Override
        public void onEvict(final int offset)
        {
        }

        @Override
        public void onMove(final int offset)
        {
        }
    }
}
