package io.hearsay.internal.scenario.membership;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests graceful shutdown. Messages offered before the shutdown must be delivered or counted as abandoned, and the
 * other nodes must learn of the departure immediately.
 */
class GracefulLeaveScenarioTest
{
    private static final int CLOSES = Seeded.count(60, 1_000);
    private static final int MAX_MESSAGES = 10_000;

    @Test
    void shouldDeliverMessagesOfferedImmediatelyBeforeClose()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .link(SimulatedLink.LAN.withLoss(0.05))
            .rings(1 << 19, 1 << 18)
            .discardMessages()
            .start(3);
        for (int i = 0; i < CLOSES; i++)
        {
            final SimulatedNode node = cluster.restart(0);
            cluster.run(random.nextLong(10) > 0 ? 0 : random.nextLong(300 * MS_NS));
            final int count = i == 0 ? MAX_MESSAGES : (int)Math.pow(MAX_MESSAGES, Math.pow(random.nextDouble(), 3));
            offer(node, count);

            cluster.stop(0);

            assertEquals(0, node.counter(CounterDescriptor.CLOSE_ABANDONED));
            cluster.runUntil(
                () -> received(cluster, 1, node) == count && received(cluster, 2, node) == count, SECOND_NS);
        }
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4"})
    void shouldNotifyPeersImmediately(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .link(SimulatedLink.LAN.withLoss(0.05).withReordering(0.2, 50 * MS_NS)).start(5);
        cluster.run(300 * MS_NS);
        new Traffic(cluster).fromAll(1_000);
        cluster.run(MS_NS);

        cluster.stop(0);
        cluster.run(MS_NS + MS_NS / 10); // Gauges are updated in the first duty cycle after each millisecond.
        assertLive(3, cluster);

        cluster.run(100 * MS_NS); // Reordered datagrams from the departed node arrive during this interval.
        assertLive(3, cluster);
        cluster.run(10 * SECOND_NS);
        assertLive(3, cluster);
        assertTrue(cluster.isComplete());

        cluster.network().defaultLink(SimulatedLink.LAN);
        cluster.restart(0);
        cluster.run(5 * MS_NS);
        assertLive(4, cluster);
    }

    @Test
    void shouldNotBlockPublisherOnDepartedPeer()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.LOG_LENGTH, 1 << 16).start(4);
        cluster.run(300 * MS_NS);
        for (int i = 0; i < 30_000; i++)
        {
            cluster.network().schedule(i * MS_NS / 10, () -> cluster.node(1).client().offer("message"));
        }
        cluster.run(100 * MS_NS);

        assertTrue(
            longestPauseNs(cluster, () -> cluster.leave(0)) < 10 * MS_NS,
            "The publisher waited for a node that left gracefully");
        assertTrue(
            longestPauseNs(cluster, () -> cluster.crash(2)) > 100 * MS_NS,
            "A crash should stall the publisher, or the comparison proves nothing");
    }

    @Test
    void shouldCloseImmediatelyWithoutLivePeers()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(1);
        cluster.discoverOthers("10.9.9.9:1");
        final SimulatedNode node = cluster.node(0);
        cluster.run(5 * SECOND_NS);
        offer(node, 10);
        final long startNs = cluster.network().nowNs();

        cluster.stop(0);

        assertTrue(cluster.network().nowNs() - startNs < MS_NS);
        assertEquals(10, node.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(
            10, node.counter(CounterDescriptor.CLOSE_ABANDONED),
            "Messages retained for the first peer should count as abandoned");
        assertEquals(1, node.errors().size());
    }

    @Test
    void shouldReportMessagesOfferedAfterAllPeersCrashedAsAbandoned()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(2);
        final SimulatedNode node = cluster.node(0);
        cluster.run(300 * MS_NS);
        cluster.crash(1);
        cluster.run(6 * SECOND_NS);
        offer(node, 10);

        cluster.stop(0);

        assertEquals(10, node.counter(CounterDescriptor.CLOSE_ABANDONED));
        assertEquals(2, node.errors().size(), "The missing ACKs and the abandoned messages should be reported");
    }

    @Test
    void shouldNotCountMessagesPulledByReturningPeerAsAbandoned()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(2);
        final SimulatedNode node = cluster.node(0);
        cluster.run(300 * MS_NS);
        cluster.network().partition(List.of(node.address()), List.of(cluster.node(1).address()));
        cluster.run(6 * SECOND_NS);
        offer(node, 10);
        cluster.run(MS_NS);
        cluster.network().heal();
        cluster.run(2 * SECOND_NS);
        assertEquals(10, received(cluster, 1, node));

        cluster.stop(0);

        assertEquals(0, node.counter(CounterDescriptor.CLOSE_ABANDONED));
        cluster.assertNoErrors();
    }

    /**
     * Unacknowledged messages may fill only half of the log, so most messages are still in the client's ring at
     * shutdown.
     */
    @Test
    void shouldCountAllMessagesAsAbandonedWhenNoPeerEverJoined()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.LOG_LENGTH, 1 << 16).start(1);
        cluster.discoverOthers("10.9.9.9:1");
        final SimulatedNode node = cluster.node(0);
        long offered = 0;
        for (int i = 0; i < 10; i++)
        {
            cluster.run(MS_NS);
            while (node.client().offer(0, 0, new byte[500]))
            {
                offered++;
            }
        }

        cluster.stop(0);

        assertEquals(offered, node.counter(CounterDescriptor.CLOSE_ABANDONED));
        assertEquals(2, node.errors().size(), "The missing ACKs and the abandoned messages should be reported");
    }

    @Test
    void shouldReportMessagesUnconfirmedAtCloseTimeoutAsAbandoned()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).set(EngineOption.CLOSE_TIMEOUT, SECOND_NS).start(2);
        final SimulatedNode node = cluster.node(0);
        cluster.run(300 * MS_NS);
        cluster.network().block(node.address(), cluster.node(1).address());
        offer(node, 10);
        final long startNs = cluster.network().nowNs();

        cluster.stop(0);

        assertEquals(SECOND_NS, cluster.network().nowNs() - startNs, 10 * MS_NS);
        assertEquals(10, node.counter(CounterDescriptor.CLOSE_ABANDONED));
        assertEquals(1, node.errors().size());
        assertTrue(node.errors().get(0).getMessage().contains("lost: 10."), node.errors().toString());
    }

    private static void offer(final SimulatedNode node, final int count)
    {
        for (int number = 0; number < count; number++)
        {
            assertTrue(node.client().offer("message " + number));
        }
    }

    private static long received(final SimulatedCluster cluster, final int index, final SimulatedNode origin)
    {
        return cluster.ledger().receivedCount(cluster.node(index).client(), origin.nodeId());
    }

    private static void assertLive(final long count, final SimulatedCluster cluster)
    {
        cluster.nodes().stream().filter(SimulatedNode::isRunning)
            .forEach((node) -> assertEquals(count, node.counter(CounterDescriptor.PEERS_LIVE), node.address()));
    }

    /** Returns the longest interval between two deliveries on node 3 during the second after the event. */
    private static long longestPauseNs(final SimulatedCluster cluster, final Runnable event)
    {
        event.run();
        long longestNs = 0;
        for (final long endNs = cluster.network().nowNs() + SECOND_NS; cluster.network().nowNs() < endNs;)
        {
            final long received = cluster.node(3).client().receivedCount();
            longestNs = Math.max(longestNs, cluster.runUntil(
                () -> cluster.node(3).client().receivedCount() > received, 10 * SECOND_NS));
        }

        return longestNs;
    }
}
