package io.hearsay.internal.scenario.pull;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a node pulls lost messages from peers that advertise them, without requesting duplicates.
 */
class PullRepairScenarioTest
{
    private static final int BACKLOG = 2_000;

    @ParameterizedTest
    @ValueSource(doubles = {0.01, 0.05, 0.20})
    void shouldRepairLostMessages(final double loss)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(10).link(SimulatedLink.LAN.withLoss(loss)).start(7);
        cluster.run(500 * MS_NS);
        offer(cluster, 60);

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertTrue(cluster.messages(CounterDescriptor.MESSAGES_BY_PULL) > 0);
        assertNothingWasLost(cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStopWaitingForSlowSourceWhenItLeavesOrThePublisherReturns(final boolean isLeaving)
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).start(4).awaitMembers();
        final String publisher = cluster.node(0).address();
        final String slow = cluster.node(1).address();
        final String receiver = cluster.node(2).address();
        final AtomicBoolean isRequested = new AtomicBoolean();
        cluster.network().link(receiver, slow, SimulatedLink.LAN.withDelay(2 * SECOND_NS, 2 * SECOND_NS));
        cluster.network().filter((from, to, packet) -> !from.equals(publisher) || !to.equals(receiver));
        cluster.node(2).client().offer("measures the round trip");
        cluster.run(30 * SECOND_NS);
        cluster.network().filter((from, to, packet) ->
        {
            final byte type = packet[PacketFlyweight.TYPE_OFFSET];
            if (type == PacketFlyweight.PULL_REQUEST && from.equals(receiver) && to.equals(slow))
            {
                isRequested.set(true);
            }
            return !to.equals(receiver) || (from.equals(publisher) ? isRequested.get() && !isLeaving :
                type != PacketFlyweight.PULL_RESPONSE || isRequested.get() && !from.equals(slow));
        });
        cluster.node(0).client().offer("missed");
        cluster.runUntil(isRequested::get, 5 * SECOND_NS);

        if (isLeaving)
        {
            cluster.leave(1);
        }
        cluster.runUntil(() -> cluster.node(2).agent().state().peers.livePeerCount() != 2, 10 * SECOND_NS);

        cluster.runUntil(() -> cluster.node(2).client().texts().contains("missed"), (isLeaving ? 50 : 500) * MS_NS);
    }

    /** The nodes with odd indexes miss the backlog. With two zones, they are a whole zone. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"3, 1, true", "3, 1, false", "6, 1, true", "3, 3, true", "4, 2, true"})
    void shouldFetchBacklogFromOthersWhileSilentPublisherCountsAsLive(
        final int nodeCount, final int zoneCount, final boolean isCrashed)
    {
        // The response to a small request arrives within one duty cycle, so nothing is outstanding afterward.
        final SimulatedCluster cluster = new SimulatedCluster(16).link(SimulatedLink.LAN.withDelay(50_000, 50_000))
            .busyCycle(200_000).zones(zoneCount).start(nodeCount).awaitMembers();
        cluster.run(SECOND_NS);
        final SimulatedNode publisher = cluster.node(0);
        final List<String> behind =
            cluster.nodes().stream().filter((node) -> node.index() % 2 == 1).map(SimulatedNode::address).toList();
        cluster.network().filter((from, to, packet) -> !behind.contains(to));
        while (publisher.client().offeredCount() < BACKLOG)
        {
            publisher.client().offer("x".repeat(300) + publisher.client().offeredCount());
            cluster.run(20_000);
        }
        cluster.runUntil(() -> cluster.node(2).client().receivedCount() == BACKLOG, 500 * MS_NS);

        if (isCrashed)
        {
            cluster.crash(0);
        }
        cluster.network().filter((from, to, packet) -> !from.equals(publisher.address()) || !behind.contains(to));

        final long elapsedNs =
            cluster.runUntil(() -> cluster.node(1).client().receivedCount() == BACKLOG, 20 * SECOND_NS);
        assertTrue(elapsedNs < 500 * MS_NS, "Elapsed time: " + elapsedNs + " ns");
    }

    @Test
    void shouldRepairALostLastMessageSoonAfterADelayHasEnded()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1).start(3).awaitMembers();
        final String publisher = cluster.node(0).address();
        final String member = cluster.node(1).address();
        cluster.network().link(member, publisher, SimulatedLink.LAN.withDelay(250 * MS_NS, 250 * MS_NS));
        assertTrue(cluster.node(0).client().offer("with a long RTT"));
        cluster.run(260 * MS_NS);
        cluster.network().link(member, publisher, SimulatedLink.LAN);
        cluster.run(SECOND_NS);
        assertTrue(cluster.node(0).client().offer("with a short RTT"));
        cluster.run(10 * MS_NS);

        cluster.network().block(publisher, member);
        assertTrue(cluster.node(0).client().offer("lost"));
        cluster.run(MS_NS);
        cluster.network().heal();
        cluster.run(40 * MS_NS);

        assertEquals(3, cluster.node(1).client().receivedCount());
    }

    @Test
    void shouldRepairDespiteDuplicationAndReordering()
    {
        final SimulatedCluster cluster = new SimulatedCluster(11)
            .link(SimulatedLink.LAN.withLoss(0.1).withDuplication(0.2).withReordering(0.3, 2 * MS_NS))
            .zones(2).start(12);
        cluster.run(500 * MS_NS);
        offer(cluster, 30);

        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertNothingWasLost(cluster);
    }

    @Tag("long")
    @Test
    void shouldSendFewCopiesPerNode()
    {
        final int nodeCount = 200;
        final SimulatedCluster cluster = new SimulatedCluster(12)
            .link(SimulatedLink.LAN.withDelay(5 * MS_NS, 5 * MS_NS + 500_000).withLoss(0.05))
            .set(EngineOption.LOG_LENGTH, 1 << 18)
            .statusRows(0).start(nodeCount);
        cluster.awaitMembers().mark();
        cluster.node(0).client().offer("one message");

        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(500 * MS_NS);

        final double copies = (double)cluster.since(CounterDescriptor.PAYLOAD_COPIES) / (nodeCount - 1);
        assertTrue(copies <= 1.35, "Copies per node: " + copies);
        final long sent =
            cluster.since(CounterDescriptor.PUSHES_SENT) + cluster.sent(PacketFlyweight.PULL_RESPONSE);
        assertTrue(sent <= 1.5 * (nodeCount - 1), "Pushes and responses sent: " + sent);
    }

    @Test
    void shouldNotRequestSameMessagesFromTwoPeers()
    {
        final SimulatedCluster cluster = new SimulatedCluster(13)
            .link(SimulatedLink.LAN.withDelay(50_000, 50_000)).start(6);
        cluster.awaitMembers().mark();
        final String pullOnlyAddress = cluster.node(5).address();
        cluster.network().filter((from, to, packet) ->
            !to.equals(pullOnlyAddress) || WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE ||
                WireTap.isProbe(packet));
        final WireTap tap = WireTap.on(cluster);
        offer(cluster, 200);

        cluster.runUntil(cluster::isComplete, 2 * SECOND_NS);

        final SimulatedNode node = cluster.node(5);
        assertEquals(1_000, node.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(
            1_000, node.since(CounterDescriptor.PAYLOAD_COPIES), "Each message should be received exactly once");
        final long requested = tap.ofType(PacketFlyweight.PULL_REQUEST).stream()
            .filter((request) -> request.from().equals(pullOnlyAddress)).mapToLong(WireTap.Packet::messageCount).sum();
        assertTrue(requested >= 1_000 && requested <= 1_100, "Messages requested: " + requested);
    }

    @Test
    void shouldNotBeStalledByFalseAdvertisements()
    {
        final SimulatedCluster cluster = new SimulatedCluster(15).link(SimulatedLink.LAN.withLoss(0.2)).start(5);
        cluster.run(500 * MS_NS);
        final ScriptedPeer attacker = ScriptedPeers.impersonate(cluster, cluster.node(4));
        cluster.ledger().expectForgeries(attacker.nodeId());
        for (int i = 0; i < 300; i++)
        {
            for (int target = 0; target < 4; target++)
            {
                for (int origin = 0; origin < 4; origin++)
                {
                    attacker.advertise(
                        cluster.node(target).address(), cluster.node(origin).nodeId(), 1, Long.MAX_VALUE);
                }
            }
            cluster.node(i % 4).client().offer("message " + i);
            cluster.run(2 * MS_NS);
        }

        cluster.crash(4);
        cluster.runUntil(cluster::isComplete, SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }

    private static void offer(final SimulatedCluster cluster, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            for (final SimulatedNode node : cluster.nodes())
            {
                assertTrue(node.client().offer(node.index() + "-" + i));
            }
            cluster.run(100_000);
        }
    }

    private static void assertNothingWasLost(final SimulatedCluster cluster)
    {
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();
    }
}
