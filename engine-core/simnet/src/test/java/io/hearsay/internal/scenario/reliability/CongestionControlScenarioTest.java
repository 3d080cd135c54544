package io.hearsay.internal.scenario.reliability;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests congestion control and flow control at maximum load. Publishers must see back pressure, no message may be lost,
 * and the nodes must not deadlock (compare Hyperledger Fabric issue FAB-10469).
 */
class CongestionControlScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;

    @Test
    void shouldMakeProgressWhenBothNodesHaveSlowConsumers()
    {
        final SimulatedCluster cluster = startCluster(2, 2, MIN_BUFFER_LENGTH, SimulatedLink.LAN, 4_000);
        final Traffic traffic = new Traffic(cluster).lengths(8, 200).fromAll(3_000);

        cluster.runUntil(traffic::isComplete, 30 * SECOND_NS);

        assertTrue(traffic.backPressuredCount() > 0, "The publication rings never filled up");
        assertTrue(cluster.sum(CounterDescriptor.PUBLISH_BACK_PRESSURED) > 0);
        assertLossless(cluster);
        assertTrue(
            cluster.sum(CounterDescriptor.DELIVERY_BACK_PRESSURED) > 0, "The consumers never caused back pressure");
    }

    @Test
    void shouldSlowPublisherInsteadOfOverrunningSlowConsumer()
    {
        final SimulatedCluster cluster = startCluster(1, 2, MIN_BUFFER_LENGTH, SimulatedLink.LAN, 2_000);
        final SimulatedClient slow = cluster.node(1).client();
        final Traffic traffic = new Traffic(cluster).lengths(400, 800).from(cluster.node(0).client(), 2_000);

        cluster.runUntil(traffic::isComplete, 30 * SECOND_NS);

        // With the smallest log, a few messages are rejected and pulled later, depending on the seed.
        final long rejected = cluster.node(1).counter(CounterDescriptor.REJECTED_LOG_FULL);
        assertTrue(rejected < 2_000 / 50, "Rejected messages: " + rejected);
        assertTrue(cluster.node(0).counter(CounterDescriptor.PUBLISH_BACK_PRESSURED) > 0);
        assertEquals(2_000, slow.messages().size());
        assertLossless(cluster);
    }

    @Test
    void shouldNameSlowMemberInLogAndLimitingTime()
    {
        final SimulatedCluster cluster =
            startCluster(8, 4, 4 * MIN_BUFFER_LENGTH, SimulatedLink.LAN, SimulatedClient.UNLIMITED);
        final SimulatedNode publisher = cluster.node(0);
        final SimulatedNode slow = cluster.node(2);
        slow.client().rate(500);
        new Traffic(cluster).lengths(500, 500).from(publisher.client(), Integer.MAX_VALUE);

        cluster.run(5 * SECOND_NS);

        assertEquals(1, publisher.errors().size(), publisher.errors().toString());
        final String message = publisher.errors().get(0).getMessage();
        assertTrue(message.startsWith("Publishing is slowed down by member node-2 at " + slow.address()), message);
        for (final SimulatedNode member : cluster.nodes().subList(1, 4))
        {
            final long limitingNs = publisher.peerCounter(member, CounterDescriptor.PEER_LIMITING_TIME);
            assertTrue(
                member == slow ? limitingNs > 3 * SECOND_NS : limitingNs < SECOND_NS / 4,
                member.address() + " limited the publisher for " + limitingNs + " ns");
            assertEquals(List.of(), member.errors());
        }
    }

    @Test
    void shouldNameTheLinkWhenItIsSaturated()
    {
        final SimulatedLink link = SimulatedLink.LAN.withDelay(5 * MS_NS, 5 * MS_NS).withBandwidth(10_000_000, 50_000);
        final SimulatedCluster cluster = startCluster(9, 2, 1 << 20, link, SimulatedClient.UNLIMITED);
        final SimulatedNode publisher = cluster.node(0);
        new Traffic(cluster).lengths(500, 500).from(publisher.client(), Integer.MAX_VALUE);

        cluster.run(4 * SECOND_NS);

        assertEquals(1, publisher.errors().size(), publisher.errors().toString());
        assertTrue(publisher.errors().get(0).getMessage().contains("Its network link is too slow"));
        assertTrue(publisher.peerCounter(cluster.node(1), CounterDescriptor.PEER_LIMITING_TIME) > 2 * SECOND_NS);
    }

    @Test
    void shouldMakeProgressBetweenSaturatedNodesUnderLoss()
    {
        final SimulatedLink link = SimulatedLink.LAN.withLoss(0.02).withReordering(0.05, MS_NS);
        final SimulatedCluster cluster = startCluster(3, 2, 4 * MIN_BUFFER_LENGTH, link, 20_000);
        final Traffic traffic = new Traffic(cluster).lengths(8, 100).fromAll(1_500);

        cluster.runUntil(traffic::isComplete, 60 * SECOND_NS);

        assertLossless(cluster);
    }

    @Test
    void shouldLoseNothingAmongThreeNodesAllToAll()
    {
        final SimulatedLink link = SimulatedLink.LAN.withLoss(0.03).withDuplication(0.02).withReordering(0.05, MS_NS);
        final SimulatedCluster cluster = startCluster(4, 3, 1 << 20, link, SimulatedClient.UNLIMITED);
        final Traffic traffic = new Traffic(cluster).lengths(8, 100).fromAll(1_500);

        cluster.runUntil(traffic::isComplete, 20 * SECOND_NS);

        assertLossless(cluster);
    }

    @Test
    void shouldLoseNothingAmongEightNodesAllToAll()
    {
        final SimulatedCluster cluster =
            startCluster(5, 8, 1 << 21, SimulatedLink.LAN.withLoss(0.02), SimulatedClient.UNLIMITED);
        final Traffic traffic = new Traffic(cluster).lengths(8, 60).fromAll(1_000);

        cluster.runUntil(traffic::isComplete, 20 * SECOND_NS);

        assertLossless(cluster);
    }

    @Test
    void shouldGrowAndShrinkCongestionWindowWithinBounds()
    {
        final SimulatedCluster cluster = startCluster(6, 2, 1 << 20, SimulatedLink.LAN, SimulatedClient.UNLIMITED);
        final SimulatedNode sender = cluster.node(0);
        cluster.run(2 * MS_NS);
        final long initial = congestionWindow(cluster);
        final Traffic traffic = new Traffic(cluster).lengths(1_000, 1_200).from(sender.client(), 6_000);
        final long[] maxWindow = new long[1];
        cluster.runUntil(() -> recordMaxWindow(cluster, maxWindow) && traffic.isComplete(), 20 * SECOND_NS);

        assertTrue(
            maxWindow[0] >= 2 * initial, "The congestion window did not double from " + initial + ": " + maxWindow[0]);
        assertTrue(maxWindow[0] <= 1 << 19, "The congestion window exceeded half of the log: " + maxWindow[0]);

        cluster.link(SimulatedLink.LAN.withBandwidth(10_000_000, 20_000));
        new Traffic(cluster).lengths(1_000, 1_200).from(sender.client(), 6_000);
        cluster.run(2 * SECOND_NS);

        final long window = congestionWindow(cluster);
        assertTrue(window < maxWindow[0] / 2, "The congestion window did not shrink on a slower link: " + window);
        assertTrue(window >= 2 * 1_200, "The congestion window is below two datagrams: " + window);
    }

    @Tag("long")
    @Test
    void shouldRecoverThroughputTwoSecondsAfterOutageOnHighLatencyLink()
    {
        final SimulatedLink link = SimulatedLink.LAN.withDelay(25 * MS_NS, 25 * MS_NS + 100_000)
            .withBandwidth(100_000_000, 1 << 20);
        final SimulatedCluster cluster = startCluster(7, 2, 1 << 19, link, SimulatedClient.UNLIMITED);
        final SimulatedNode receiver = cluster.node(1);
        new Traffic(cluster).lengths(1_000, 1_200).from(cluster.node(0).client(), Integer.MAX_VALUE);
        cluster.run(2 * SECOND_NS);
        final long before = deliveredIn(SECOND_NS / 2, cluster, receiver);

        cluster.network().partition(List.of(cluster.node(0).address()), List.of(receiver.address()));
        cluster.run(SECOND_NS);
        cluster.network().heal();
        cluster.run(2 * SECOND_NS);
        final long after = deliveredIn(SECOND_NS / 2, cluster, receiver);

        assertTrue(before > 1_000, "Delivered before the outage: " + before);
        assertTrue(after >= 0.9 * before, "Delivered in half a second: " + before + ", after the outage " + after);
        assertLossless(cluster);
    }

    private static long deliveredIn(final long durationNs, final SimulatedCluster cluster, final SimulatedNode node)
    {
        final long before = node.counter(CounterDescriptor.MESSAGES_DELIVERED);
        cluster.run(durationNs);
        return node.counter(CounterDescriptor.MESSAGES_DELIVERED) - before;
    }

    private static long congestionWindow(final SimulatedCluster cluster)
    {
        return cluster.node(0).agent().state().peers.find(cluster.node(1).nodeId()).path().congestionWindow();
    }

    private static boolean recordMaxWindow(final SimulatedCluster cluster, final long[] maxWindow)
    {
        maxWindow[0] = Math.max(maxWindow[0], congestionWindow(cluster));
        return true;
    }

    private static SimulatedCluster startCluster(
        final long seed, final int nodeCount, final int logLength, final SimulatedLink link, final double rate)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, logLength).link(link);
        for (int i = 0; i < nodeCount; i++)
        {
            cluster.add().attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).rate(rate));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        return cluster;
    }

    private static void assertLossless(final SimulatedCluster cluster)
    {
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.CLIENT_STALLS));
        cluster.assertNoErrors();
    }
}
