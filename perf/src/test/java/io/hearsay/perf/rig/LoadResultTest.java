package io.hearsay.perf.rig;

import io.hearsay.perf.baselines.IdleMode;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.Placement;
import io.hearsay.perf.baselines.ProcessLayout;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests combining the results of three processes, two of which publish.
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
        new LoadSpec("one", "two", NODES, 2, 16, Placement.PROCESS_EACH, IdleMode.YIELDING, COUNT);

    /** Creates the result of one process and passes it through the text encoding that is used between processes. */
    private LoadResult told(final int node, final long lostSequence, final long lastNs, final double datagrams)
    {
        final DeliveryTracker ledger =
            new DeliveryTracker(spec, new ProcessLayout(node, new int[]{1, 2, 3}, "somewhere"));
        ledger.prepare(MEASUREMENT, 0);
        for (int publisher = 0; publisher < offered.length; publisher++)
        {
            for (int sequence = 0; sequence < COUNT; sequence++)
            {
                if (publisher != 0 || sequence != lostSequence)
                {
                    MessageHeader.write(message, 0, MessageHeader.identity(MEASUREMENT, publisher, sequence));
                    ledger.onMessage(node, message, 0);
                }
            }
        }
        assertEquals((node < offered.length ? 1 : 2) * COUNT, ledger.owed(offered));
        return TextCodec.unpack(LoadResult.class, TextCodec.pack(new LoadResult(
            lastNs, ledger.received(), ledger.duplicates(), ledger.delivered(offered), ledger.latencies(),
            100 + node, 50, 3, datagrams, 2_000)));
    }

    private Row row(final double datagrams)
    {
        final Row row = new Row();
        told(0, -1, START_NS + 10, datagrams)
            .plus(told(1, 63, START_NS + 1_000, 20))
            .plus(told(2, 64, START_NS + 500, 20))
            .addTo(row, NODES, offered, START_NS);
        return row;
    }

    @Test
    void shouldCountWhatEveryOtherProcessDelivered()
    {
        final Row row = row(20);

        // A different message is lost at each receiver of the first publisher.
        final double everywhere = 2 * COUNT - 2;
        assertEquals(2, row.figure(LoadResult.LOST));
        assertEquals(0, row.figure(LoadResult.DUPLICATES));
        assertEquals(everywhere, row.figure(LoadResult.THROUGHPUT), 1e-9);
        assertEquals(150 / everywhere, row.figure(LoadResult.PROCESSOR_TIME));
        assertEquals(150 / 102.0, row.figure(LoadResult.PROCESSORS));
        assertEquals(9 / everywhere, row.figure(LoadResult.ALLOCATED));
        assertEquals(60 / everywhere, row.figure("datagrams"));
        assertTrue(row.figure(LoadResult.MEDIAN) > 0);
    }

    @Test
    void shouldNotTellWhatOneProcessDoesNotKnow()
    {
        assertTrue(Double.isNaN(row(Double.NaN).figure("datagrams")));
    }
}
