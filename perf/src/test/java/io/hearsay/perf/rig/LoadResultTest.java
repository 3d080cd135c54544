package io.hearsay.perf.rig;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the metrics of three nodes, two of which publish.
 */
class LoadResultTest
{
    private static final int NODES = 3;
    private static final int COUNT = 100;
    private static final int MEASUREMENT = 7;
    private static final long START_NS = 1_000;

    private final long[] offered = {COUNT, COUNT};
    private final UnsafeBuffer message = new UnsafeBuffer(new byte[LoadSpec.MIN_SIZE]);
    private final LoadSpec spec =
        new LoadSpec("one", "two", NODES, 2, 16, Placement.ALL, IdleMode.BACKOFF, COUNT);

    private void deliver(final DeliveryTracker tracker, final int node, final long lostSequence)
    {
        for (int publisher = 0; publisher < offered.length; publisher++)
        {
            for (int sequence = 0; sequence < COUNT; sequence++)
            {
                if (publisher != 0 || sequence != lostSequence)
                {
                    MessageHeader.write(message, 0, MessageHeader.identity(MEASUREMENT, publisher, sequence));
                    tracker.onMessage(node, message, 0, message.capacity());
                }
            }
        }
    }

    /** Passes the result through the text encoding that is used between processes. */
    private Row row(final double datagrams)
    {
        final DeliveryTracker tracker = new DeliveryTracker(spec);
        tracker.prepare(MEASUREMENT, 0);
        deliver(tracker, 0, -1);
        deliver(tracker, 1, 63);
        deliver(tracker, 2, 64);
        final LoadResult result = new LoadResult(
            START_NS + 1_000, tracker.received(), tracker.duplicates(), tracker.delivered(offered), tracker.latencies(),
            102, 150, 9, datagrams, 2_000);
        final Row row = new Row();
        TextCodec.decode(LoadResult.class, TextCodec.encode(result)).addTo(row, NODES, offered, START_NS);
        return row;
    }

    @Test
    void shouldCountOnlyMessagesThatAllReceiversDelivered()
    {
        final Row row = row(60);

        // A different message is lost at each receiver of the first publisher.
        final double deliveredToAll = 2 * COUNT - 2;
        assertEquals(2, row.metric(LoadResult.LOST));
        assertEquals(0, row.metric(LoadResult.DUPLICATES));
        assertEquals(deliveredToAll, row.metric(LoadResult.THROUGHPUT), 1e-9);
        assertEquals(150 / deliveredToAll, row.metric(LoadResult.PROCESSOR_TIME));
        assertEquals(150 / 102.0, row.metric(LoadResult.PROCESSORS));
        assertEquals(9 / deliveredToAll, row.metric(LoadResult.ALLOCATED));
        assertEquals(60 / deliveredToAll, row.metric("datagrams"));
        assertTrue(row.metric(LoadResult.MEDIAN) > 0);
    }

    @Test
    void shouldReportNanForUnavailableValue()
    {
        assertTrue(Double.isNaN(row(Double.NaN).metric("datagrams")));
    }
}
