package io.hearsay.internal.scenario.pull;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests anti-entropy: repair through periodic syncs, the traffic of an idle cluster, and progress after the message
 * log has been exceeded.
 */
class AntiEntropyScenarioTest
{
    @Test
    void shouldRepairUsingOnlyPeriodicSyncs()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).zones(2).start(12);
        cluster.run(300 * MS_NS);
        cluster.network().filter((from, to, packet) -> WireTap.isProbe(packet));
        cluster.node(3).client().offer("push is dropped");
        cluster.run(SECOND_NS);
        final long triggeredSyncs = cluster.sum(CounterDescriptor.TRIGGERED_SYNCS_SENT);
        assertEquals(0, cluster.sum(CounterDescriptor.MESSAGES_DELIVERED));
        cluster.run(100 * MS_NS);
        assertEquals(
            triggeredSyncs, cluster.sum(CounterDescriptor.TRIGGERED_SYNCS_SENT),
            "Syncs triggered by the new message should have stopped");

        cluster.network().filter(null);
        cluster.runUntil(() -> cluster.sum(CounterDescriptor.MESSAGES_DELIVERED) > 0, SECOND_NS);
        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);
    }

    @Test
    void shouldSendNoRepairTrafficWhenIdlePeersHaveDifferentLogSizes()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).start(2);
        cluster.set(EngineOption.LOG_LENGTH, 65_536);
        cluster.add().attach(new SimulatedClient());
        cluster.discoverAll();
        cluster.run(300 * MS_NS);
        final byte[] payload = new byte[1_000];
        for (int i = 0; i < 150; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                assertTrue(node.client().offer(0, PublicationDescriptor.RELIABLE, payload));
            }
            cluster.run(2 * MS_NS);
        }
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(5 * SECOND_NS);

        final WireTap tap = WireTap.on(cluster);
        final long idle = cluster.sum(CounterDescriptor.PERIODIC_SYNCS_SENT);
        cluster.run(10 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.PERIODIC_SYNCS_SENT) - idle >= 27);
        assertEquals(List.of(), tap.select((packet) -> packet.type() != PacketFlyweight.PULL_SYNC &&
            packet.type() != PacketFlyweight.PUSH_ACK && !packet.ranges().isEmpty()));
        assertEquals(0, tap.ofType(PacketFlyweight.PULL_REQUEST).size());
        final int syncs = tap.ofType(PacketFlyweight.PULL_SYNC).size();
        assertTrue(syncs <= 66, "Too many periodic syncs and replies: " + syncs);
    }

    @Test
    void shouldReportGapsAndResumeAfterLongPartition()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).set(EngineOption.LOG_LENGTH, 65_536).start(3);
        cluster.run(300 * MS_NS);
        cluster.node(0).client().offer("before");
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(2 * SECOND_NS);
        final List<String> isolated = List.of(cluster.node(2).address());
        cluster.network().partition(isolated, List.of(cluster.node(0).address(), cluster.node(1).address()));
        for (int i = 0; i < 5_000; i++)
        {
            final String text = "during the partition, and then some more " + i;
            cluster.runUntil(() -> cluster.node(0).client().offer(text), SECOND_NS);
            cluster.run(MS_NS / 2);
        }
        cluster.network().heal();
        cluster.run(20 * SECOND_NS);
        cluster.node(0).client().offer("after");
        cluster.run(12 * SECOND_NS);

        final SimulatedClient client = cluster.node(2).client();
        final long lost = client.gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
        assertTrue(lost > 1_024, "Messages lost: " + lost);
        assertEquals(
            5_002, client.messages().size() + lost,
            "Every message should be delivered or covered by a gap: " + client.gaps());
        assertEquals(1 + 5_002, client.messages().get(client.messages().size() - 1).sequence());
        assertEquals(lost, cluster.node(2).counter(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.node(1).client().gaps().size());
        long before = 0;
        for (final ReceivedGap gap : client.gaps())
        {
            assertTrue(gap.first() > before, "The reported gaps overlap: " + client.gaps());
            before = gap.last();
        }
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4", "5", "6", "7", "8"})
    void shouldDeliverMoreDataThanLogCapacity(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, 65_536)
            .link(SimulatedLink.LAN.withLoss(0.02)).start(4);
        cluster.run(300 * MS_NS);
        int offered = 0;
        for (int i = 0; i < 2_000; i++)
        {
            final byte[] payload = new byte[700];
            payload[0] = (byte)i;
            offered += cluster.node(i % 4).client().offer(0, PublicationDescriptor.RELIABLE, payload) ? 1 : 0;
            cluster.run(300_000);
            assertTrue(cluster.sum(CounterDescriptor.LOG_USED) <= 4 * 65_536);
        }
        assertEquals(2_000, offered);

        cluster.runUntil(cluster::isComplete, 5 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();
    }
}
