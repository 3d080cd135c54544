package io.hearsay.internal.core.status;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

import io.hearsay.internal.core.counters.TopicTable;
import io.hearsay.internal.core.log.EvictionHandler;
import io.hearsay.internal.core.log.MessageLog;
import io.hearsay.internal.core.log.RecordDescriptor;
import io.hearsay.internal.core.testing.Allocation;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.FragmentFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class TopicSamplerTest
{
    private static final byte[] PAYLOAD = "\u0006ordersvalues".getBytes(StandardCharsets.US_ASCII);
    private static final int ORDERS = 0x4000_0000 | 0xE52F_FDEE & 0x3FFF_FFFF;

    private final MessageLog log = new MessageLog(MessageLog.MIN_CAPACITY, new EvictAll());
    private final TopicTable topics = new TopicTable(new UnsafeBuffer(ByteBuffer.allocateDirect(4_096)), 0, 4);
    private final TopicSampler sampler = new TopicSampler(log, topics, 0);
    private long passCount;

    @Test
    void shouldCountEachApplicationMessageOnce()
    {
        append(ORDERS, 0);
        append(ORDERS, RecordDescriptor.MOVED);
        append(BatchFlyweight.TABLE_TOPIC, 0);
        append(Integer.MIN_VALUE, 0);
        sampler.onCycle(TopicSampler.INTERVAL_NS - 1, 0);
        assertEquals(List.of(), topics.read());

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
            if (i == 70)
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

    @Test
    void shouldBoundPassAndExtrapolate()
    {
        for (int i = 1; i < 3 * TopicSampler.RECORDS_PER_PASS; i++)
        {
            append(ORDERS, 0);
        }
        append(7, 0);
        pass();

        assertEquals(
            List.of(new TopicTable.Row(ORDERS, "orders", 3 * TopicSampler.RECORDS_PER_PASS, 1)), topics.read());
    }

    @Test
    void shouldEstimateEvictedMessages()
    {
        for (int i = 0; i < 12_800; i++)
        {
            append(ORDERS, 0);
        }
        pass();

        assertEquals(12_800, topics.read().get(0).messageCount(), 128);
    }

    @Test
    void shouldNotAllocateWhileTopicsAreReplaced()
    {
        Allocation.assertEndsAtZero(100, () ->
        {
            for (int i = 0; i < 20; i++)
            {
                append(ORDERS + i, 0);
            }
            pass();
        });
    }

    private void pass()
    {
        passCount++;
        sampler.onCycle(passCount * TopicSampler.INTERVAL_NS, passCount);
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
