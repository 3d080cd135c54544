package io.hearsay.internal.core.reliability;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.EngineCounters;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.TestCounters;
import io.hearsay.internal.core.wire.AckFlyweight;
import io.hearsay.internal.core.wire.BatchFlyweight;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AckWindowsTest implements AckWindowHandler
{
    private static final long TIMEOUT = 1_000;
    private static final long LINGER = 5_000;

    private static final int MAX_BATCHES = 300;
    private static final int BODY_LENGTH = MAX_BATCHES * BatchFlyweight.HEADER_LENGTH;

    private final EngineCounters counters = TestCounters.create();
    private final AckWindows windows = new AckWindows(16, 8, BODY_LENGTH, LINGER, this, counters);
    private final List<String> events = new ArrayList<>();

    @Test
    void shouldCompleteWhenAllMessagesAreNewToAMajority()
    {
        open(1, false, 0, 3, 5);
        assertTrue(ack(10, 1, 5));
        assertEquals(List.of("ack 10"), take());
        assertTrue(ack(12, 1, 5));
        assertEquals(List.of("ack 12"), take());
        assertEquals(1, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED));
        assertEquals(1, windows.openCount(), "the window stays open for late ACKs");
        assertTrue(ack(11, 1, 0));
        assertEquals(0, windows.openCount());
        assertEquals(1, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED));
        assertEquals(0, counters.get(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
    }

    @Test
    void shouldSumNewCountsAcrossPeers()
    {
        open(1, false, 0, 3, 3);
        assertTrue(ack(10, 1, 2));
        assertTrue(ack(11, 1, 2));
        assertEquals(0, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED));
        assertTrue(ack(12, 1, 2));
        assertEquals(
            1, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED), "the sum equals two complete ACKs");
        assertFalse(take().contains("missed 0"));
    }

    @Test
    void shouldReportAllBatchesWithoutAMajority()
    {
        final PushContent content = new PushContent();
        content.add(5, 1, 2, 0);
        content.add(6, 1, 2, 0);
        windows.open(1, content, new int[] {10, 11, 12}, 3, false, 0, TIMEOUT);
        ack(10, 1, 4);
        ack(11, 1, 3);
        take();
        ack(12, 1, 0);
        assertEquals(List.of("ack 12", "missed 5", "missed 6"), take());
        assertEquals(1, counters.get(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
    }

    @Test
    void shouldRequireAllAcksInFullMesh()
    {
        open(1, true, 0, 2, 2);
        ack(10, 1, 2);
        assertEquals(0, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED), "one of two ACKs is not enough");
        ack(11, 1, 0);
        assertEquals(1, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED));
        assertFalse(take().contains("missed 0"));

        open(2, true, 0, 2, 2);
        ack(10, 2, 2);
        ack(11, 2, AckFlyweight.BACK_PRESSURE);
        assertEquals(1, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED), "one peer reported back pressure");
        assertTrue(take().containsAll(List.of("back pressure", "missed 0")));
    }

    @Test
    void shouldIgnoreUnsolicitedAcks()
    {
        open(7, false, 0, 2, 9);
        assertFalse(ack(10, 8, 9), "no such packet");
        assertFalse(ack(12, 7, 9), "no ACK is expected from this peer");
        assertFalse(ack(10, 7, 10), "the new count exceeds the message count");
        assertTrue(take().isEmpty());
        assertTrue(ack(10, 7, 9));
        assertFalse(ack(10, 7, 9), "duplicate ACK");
        assertEquals(List.of("ack 10"), take());
    }

    @Test
    void shouldReportPeersThatAckedLocalMessages()
    {
        final PushContent content = new PushContent();
        content.add(0, 100, 2, 20);
        content.add(0, 200, 1, 10);
        windows.open(1, content, new int[] {10, 11, 12}, 3, false, 0, TIMEOUT);
        ack(10, 1, 0);
        assertEquals(List.of("acked by 10: 0/100", "acked by 10: 0/200", "ack 10"), take());
        ack(11, 1, AckFlyweight.BACK_PRESSURE);
        assertEquals(List.of("ack 11", "back pressure"), take());
        ack(13, 1, 3);
        assertEquals(
            List.of("acked by 13: 0/100", "acked by 13: 0/200"), take(), "an unexpected ACK still confirms receipt");
        windows.onCycle(TIMEOUT);
        assertEquals(List.of("timeout 12", "missed 0", "missed 0", "local completed 30 expired"), take());
    }

    @Test
    void shouldReportAcksAfterCompletion()
    {
        final PushContent content = new PushContent();
        content.add(0, 100, 1, 20);
        windows.open(1, content, new int[] {10, 11, 12}, 3, false, 0, TIMEOUT);
        ack(10, 1, 1);
        ack(11, 1, 1);
        assertTrue(take().contains("local completed 20"));
        assertTrue(ack(12, 1, 0));
        assertEquals(List.of("acked by 12: 0/100", "ack 12"), take());
        windows.onCycle(2 * LINGER);
        assertTrue(take().isEmpty());
    }

    @Test
    void shouldExpireInSendOrder()
    {
        final PushContent content = content(1);
        windows.open(1, content, new int[] {10}, 1, false, 0, 500);
        windows.open(2, content, new int[] {11}, 1, false, 10, 100); // This window cannot expire before the first.
        windows.open(3, content, new int[] {12}, 1, false, 20, 1_000);
        assertEquals(0, windows.onCycle(499));
        assertEquals(2, windows.onCycle(500));
        assertEquals(List.of("timeout 10", "missed 0", "timeout 11", "missed 0"), take());
        assertEquals(0, windows.onCycle(1_019));
        assertEquals(1, windows.onCycle(1_020));
        assertEquals(3, windows.openCount(), "the windows stay open for late ACKs");
        assertEquals(0, windows.onCycle(LINGER - 1));
        windows.onCycle(LINGER);
        assertEquals(2, windows.openCount());
        windows.onCycle(LINGER + 20);
        assertEquals(0, windows.openCount());
    }

    @Test
    void shouldReportAcksAfterTimeout()
    {
        final PushContent content = new PushContent();
        content.add(0, 100, 1, 20);
        windows.open(1, content, new int[] {10, 11}, 2, true, 0, TIMEOUT);
        windows.onCycle(TIMEOUT);
        assertEquals(List.of("timeout 10", "timeout 11", "missed 0", "local completed 20 expired"), take());
        assertTrue(ack(11, 1, 1));
        assertEquals(List.of("acked by 11: 0/100", "ack 11"), take());
        assertTrue(ack(10, 1, 1));
        assertEquals(List.of("acked by 10: 0/100", "ack 10"), take());
        assertEquals(0, windows.openCount());
        assertEquals(1, counters.get(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(0, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED));
    }

    @Test
    void shouldEvictOldestExpiredWindowsWhenFull()
    {
        for (int i = 0; i < 16; i++)
        {
            open(i, false, i, 1, 1);
        }
        assertEquals(10, windows.onCycle(TIMEOUT + 9));
        assertEquals(16, windows.openCount());
        for (int i = 16; i < 26; i++)
        {
            assertTrue(windows.hasCapacity());
            open(i, false, TIMEOUT, 1, 1);
        }
        assertFalse(windows.hasCapacity(), "all remaining windows are awaiting ACKs");
        assertFalse(ack(10, 9, 1));
        assertTrue(ack(10, 10, 1));
        assertTrue(windows.hasCapacity());
    }

    @Test
    void shouldReportFullAtWindowAndBatchLimits()
    {
        for (int i = 0; i < 16; i++)
        {
            assertTrue(windows.hasCapacity());
            open(i, false, 0, 1, 1);
        }
        assertFalse(windows.hasCapacity());
        windows.onCycle(LINGER);
        assertTrue(windows.hasCapacity());
        final PushContent many = new PushContent();
        for (int i = 0; i < MAX_BATCHES; i++)
        {
            many.add(i, 1, 1, 0);
        }
        int opened = 0;
        for (; windows.hasCapacity(); opened++)
        {
            windows.open(100 + opened, many, new int[] {10}, 1, false, TIMEOUT, TIMEOUT);
        }
        assertEquals(3, opened, "the limit is 1,024 batches");
    }

    @Test
    void shouldMatchSimpleCountUnderRandomAcks()
    {
        Seeded.run(10, (random) ->
        {
            final int[] targets = {10, 11, 12, 13, 14};
            long number = Integer.MAX_VALUE - 50L;
            long nowNs = 0;
            for (int i = 0; i < 3_000; i++)
            {
                final int count = 1 + random.nextInt(200);
                final int targetCount = 1 + random.nextInt(targets.length);
                windows.open(number, content(count), targets, targetCount, false, nowNs, TIMEOUT);
                int sum = 0;
                for (int peer = 0; peer < targetCount; peer++)
                {
                    final int newCount = random.nextInt(3) > 0 ? count : random.nextInt(count + 1);
                    sum += newCount;
                    assertTrue(ack(targets[peer], number, newCount));
                }
                final boolean hasMajority = sum >= (targetCount / 2 + 1) * count;
                assertEquals(!hasMajority, take().contains("missed 0"), "window " + i);
                number++;
                nowNs += 10;
                assertEquals(0, windows.openCount());
            }
        });
        assertEquals(30_000, counters.get(CounterDescriptor.PUSHES_ACKNOWLEDGED) +
            counters.get(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
    }

    @Override
    public void onAck(final int address, final int length, final long roundTripNs)
    {
        events.add("ack " + address);
    }

    @Override
    public void onAckTimeout(final int address, final int length, final long sentNs)
    {
        events.add("timeout " + address);
    }

    @Override
    public void onBackPressure()
    {
        events.add("back pressure");
    }

    @Override
    public void onNoMajority(final int originIndex)
    {
        events.add("missed " + originIndex);
    }

    @Override
    public void onAckedBy(final int address, final int originIndex, final long firstSequence, final int count)
    {
        events.add("acked by " + address + ": " + originIndex + "/" + firstSequence);
    }

    @Override
    public void onLocalPushCompleted(final int length, final boolean isExpired, final long elapsedNs)
    {
        events.add("local completed " + length + (isExpired ? " expired" : ""));
        assertTrue(!isExpired || elapsedNs >= TIMEOUT, "expired after " + elapsedNs);
    }

    private static PushContent content(final int messages)
    {
        final PushContent content = new PushContent();
        content.add(0, 1, messages, 0);
        return content;
    }

    private void open(
        final long number, final boolean requiresAllAcks, final long nowNs, final int targetCount, final int messages)
    {
        windows.open(
            number, content(messages), new int[] {10, 11, 12, 13}, targetCount, requiresAllAcks, nowNs, TIMEOUT);
    }

    private boolean ack(final int address, final long number, final int newCount)
    {
        return windows.onAck(address, number, newCount, 1);
    }

    private List<String> take()
    {
        final List<String> result = List.copyOf(events);
        events.clear();
        return result;
    }
}
