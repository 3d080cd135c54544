package io.hearsay.perf.rig;

import java.util.Arrays;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class DeliveryTrackerTest
{
    private static final int NODES = 3;
    private static final int PUBLISHERS = 2;
    private static final int COUNT = 100;
    private static final int OFFSET = 8;
    private static final int NUMBER = 255;

    private final DeliveryTracker tracker = new DeliveryTracker(
        new LoadSpec("one", "two", NODES, PUBLISHERS, LoadSpec.MIN_SIZE, Placement.ALL, IdleMode.BACKOFF, 128));
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[OFFSET + LoadSpec.MIN_SIZE]);
    private final UnsafeBuffer message = new UnsafeBuffer(buffer, OFFSET, LoadSpec.MIN_SIZE);
    private final long[] offered = {COUNT, COUNT};

    DeliveryTrackerTest()
    {
        tracker.prepare(NUMBER, 0);
    }

    private void deliver(final int number, final int node, final int publisher, final long sequence)
    {
        MessageHeader.write(message, 0, MessageHeader.identity(number, publisher, sequence));
        tracker.onMessage(node, buffer, OFFSET, LoadSpec.MIN_SIZE);
    }

    private void deliverAllBut(final int lostNode, final long lostSequence)
    {
        for (int node = 0; node < NODES; node++)
        {
            for (int publisher = 0; publisher < PUBLISHERS; publisher++)
            {
                for (long sequence = COUNT - 1; sequence >= 0; sequence--)
                {
                    if (node != lostNode || sequence != lostSequence)
                    {
                        deliver(NUMBER, node, publisher, sequence);
                    }
                }
            }
        }
    }

    private long deliveredToAll()
    {
        return Arrays.stream(tracker.delivered(offered)).flatMapToLong(Arrays::stream).map(Long::bitCount).sum();
    }

    @Test
    void shouldCountDeliveriesExceptToPublisher()
    {
        deliverAllBut(-1, -1);

        assertEquals(2 * COUNT * (NODES - 1), tracker.expected(offered));
        assertEquals(tracker.expected(offered), tracker.received());
        assertEquals(2 * COUNT, deliveredToAll());
        assertEquals(0, tracker.duplicates());
        assertEquals(tracker.received(), tracker.latencies().getTotalCount());
    }

    @Test
    void shouldDetectLossOnOneNode()
    {
        deliverAllBut(2, 63);

        assertEquals(2, tracker.expected(offered) - tracker.received());
        assertEquals(2 * COUNT - 2, deliveredToAll());
    }

    @Test
    void shouldNotLetDuplicateHideLoss()
    {
        deliverAllBut(1, 64);
        deliver(NUMBER, 1, 0, 63);
        deliver(NUMBER, 1, 0, 63);

        assertEquals(2, tracker.duplicates());
        // Node 1 does not expect the messages that it published, so only the message from node 0 is missing.
        assertEquals(1, tracker.expected(offered) - tracker.received());
        assertEquals(2 * COUNT - 1, deliveredToAll());
    }

    @Test
    void shouldIgnoreMessagesFromPreviousMeasurement()
    {
        deliverAllBut(-1, -1);
        tracker.prepare(0, 0);
        deliver(NUMBER, 1, 0, 5);
        deliver(0, 1, 0, 5);
        deliver(0, 1, 0, 128);

        assertEquals(1, tracker.received());
        assertEquals(0, tracker.duplicates());
        assertEquals(0, deliveredToAll());
    }

    @Test
    void shouldRecordTheLatenciesOfASample()
    {
        tracker.prepare(1, 7);
        for (long sequence = 0; sequence < 64; sequence++)
        {
            deliver(1, 2, 1, sequence);
        }

        assertEquals(8, tracker.latencies().getTotalCount());
    }
}
