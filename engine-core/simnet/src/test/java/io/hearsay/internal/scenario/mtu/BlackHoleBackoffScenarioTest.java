package io.hearsay.internal.scenario.mtu;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that repair traffic stays bounded when a path silently drops large packets. Four hosts each publish twenty
 * messages of the maximum unfragmented length per second, and one host cannot receive IP packets above 1,000 bytes.
 */
class BlackHoleBackoffScenarioTest
{
    private static final int MAX_DATAGRAM_LENGTH = 1_000 - 28;
    private static final int MESSAGE_COUNT = 600;
    private static final int MESSAGE_LENGTH = BatchFlyweight.MAX_PAYLOAD_LENGTH;

    @Test
    void shouldBoundRepairTrafficWhenLargePacketsAreDropped()
    {
        final SimulatedCluster cluster = new SimulatedCluster(9).start(4);
        cluster.run(500 * MS_NS);
        for (int i = 0; i < 3; i++)
        {
            cluster.network().link(
                cluster.node(i).address(),
                cluster.node(3).address(),
                SimulatedLink.LAN.withMaxLength(MAX_DATAGRAM_LENGTH));
        }
        final long[] before = cluster.nodes().stream().mapToLong(BlackHoleBackoffScenarioTest::bytesSent).toArray();
        for (int i = 0; i < MESSAGE_COUNT; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                assertTrue(node.client().offer("x".repeat(MESSAGE_LENGTH)));
            }
            cluster.run(50 * MS_NS);
        }

        assertTrue(
            cluster.network().count(NetworkEvent.TOO_LONG) >= MESSAGE_COUNT,
            () -> "The path dropped too few datagrams: " + cluster.network().count(NetworkEvent.TOO_LONG));
        for (final SimulatedNode node : cluster.nodes())
        {
            final long sent = bytesSent(node) - before[node.index()];
            assertTrue(
                sent < 30L * MESSAGE_COUNT * MESSAGE_LENGTH,
                "Repair traffic exceeded 30 times the payload. Bytes sent: " + sent);
            if (node.index() < 3)
            {
                assertEquals(
                    3 * MESSAGE_COUNT, node.client().messages().size(),
                    "The healthy nodes should receive every message");
            }
        }
    }

    private static long bytesSent(final SimulatedNode node)
    {
        return node.counter(CounterDescriptor.BYTES_SENT);
    }
}
