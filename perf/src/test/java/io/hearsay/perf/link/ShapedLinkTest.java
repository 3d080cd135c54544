package io.hearsay.perf.link;

import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

import io.hearsay.perf.link.ShapedNetwork.QueueCounters;
import io.hearsay.system.support.Link;
import io.hearsay.system.support.SwitchedNetwork;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

@Tag("ci")
class ShapedLinkTest
{
    /** Long enough that the drops at the end of slow start are a small share of all packets. */
    private static final int MESSAGES = 16_000;
    private static final int LENGTH = 1024;
    private static final double MAX_DROP_PERCENT = 5;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(2);

    @Test
    void shouldDeliverBulkTransferInOrderWithoutOverloadingSlowLink() throws IOException
    {
        final Optional<String> unavailableReason = ShapedNetwork.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);

        try (ShapedNetwork network = new ShapedNetwork(new Link(10, 40, 50), 1, "reno");
            Transfer transfer = new Transfer(network, Protocol.HEARSAY, 1))
        {
            final QueueCounters start = network.queueCounters();

            transfer.saturate(LENGTH, MESSAGES);
            final Deliveries end = transfer.await((now) -> now.bulk() == MESSAGES || now.gaps() > 0, TIMEOUT_NS);

            final double dropPercent = network.queueCounters().dropPercentSince(start);
            transfer.checkEndpoints();
            assertAll(
                () -> assertEquals(MESSAGES, end.bulk(), "messages delivered in order"),
                () -> assertEquals(0, end.misordered(), "messages duplicated or reordered"),
                () -> assertEquals(0, end.gaps(), "gaps"),
                () -> assertTrue(dropPercent < MAX_DROP_PERCENT, "The queue dropped " + dropPercent + "% of packets"));
        }
    }

    @Test
    @Tag("long")
    void shouldSendOneCopyOfEachBroadcastOverTheLinkBetweenZones() throws IOException
    {
        final Optional<String> unavailableReason = ShapedNetwork.unavailableReason();
        assumeTrue(unavailableReason.isEmpty(), unavailableReason::get);
        final int count = 4_000;

        try (SwitchedNetwork network = new SwitchedNetwork(8, 100, new Link(10, 20, 100));
            Broadcast broadcast = new Broadcast(network, Protocol.HEARSAY))
        {
            broadcast.saturate(LENGTH, count);
            for (final Deliveries each : broadcast.await(count, TIMEOUT_NS))
            {
                assertEquals(count, each.bulk(), "messages delivered in order");
                assertEquals(0, each.misordered() + each.gaps(), "misordered messages and gaps");
            }
            // Direct pushes would take four copies. Headers, ACKs and repairs add to the single copy.
            final double copies = (double)network.bottleneckBytes() / count / LENGTH;
            assertTrue(copies > 1 && copies < 2.5, "bytes on the zone link per payload byte: " + copies);
        }
    }
}
