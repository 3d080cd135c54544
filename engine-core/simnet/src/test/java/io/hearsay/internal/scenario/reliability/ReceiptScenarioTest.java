package io.hearsay.internal.scenario.reliability;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests delivery receipts, which report a client's messages as either confirmed by the live nodes or unconfirmed. The
 * simulator checks each confirmation against the messages that the other nodes have actually received.
 */
class ReceiptScenarioTest
{
    @Test
    void shouldConfirmSingleMessageWithinRoundTrip()
    {
        final SimulatedCluster cluster = start(1, 2);
        final SimulatedClient client = cluster.node(0).client();
        client.offer("once");

        final long durationNs = cluster.runUntil(client::isConfirmed, SECOND_NS);

        assertTrue(durationNs < MS_NS, durationNs + " ns");
    }

    @Test
    void shouldWaitForSlowestNodeBeforeConfirming()
    {
        final SimulatedCluster cluster = start(2, 5);
        final SimulatedClient client = cluster.node(0).client();
        cluster.node(3).pause(2 * SECOND_NS);
        client.offer("wait for it");

        cluster.run(1_100 * MS_NS);
        assertEquals(0, client.confirmedPosition());
        assertEquals(
            0, cluster.node(0).counter(CounterDescriptor.UNACKED_BYTES),
            "The paused node should no longer block the log");

        cluster.runUntil(client::isConfirmed, 3 * SECOND_NS);
        assertEquals("wait for it", cluster.node(3).client().texts().get(0));
    }

    /** About 400 messages are pending at any time, which is more than the engine tracks separately for a client. */
    @Test
    void shouldConfirmInSmallStepsWhenManyMessagesArePending()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).start(2)
            .link(SimulatedLink.LAN.withDelay(200 * MS_NS, 200 * MS_NS));
        cluster.run(5 * SECOND_NS);
        final SimulatedClient client = cluster.node(0).client();
        final int count = 10_000;
        long largestStep = 0;
        for (int i = 0; i < count; i++)
        {
            final long before = client.confirmedPosition();
            assertTrue(client.offer("pending"));
            cluster.run(MS_NS);
            largestStep = i < count / 2 ? 0 : Math.max(largestStep, client.confirmedPosition() - before);
        }
        cluster.runUntil(client::isConfirmed, 2 * SECOND_NS);

        final long messages = largestStep * count / client.publication().producerPosition();
        assertTrue(messages > 0 && messages <= 100, "Messages confirmed in one step: " + messages);
    }

    @Test
    void shouldNotWaitForCrashedNode()
    {
        final SimulatedCluster cluster = start(3, 3);
        final SimulatedClient client = cluster.node(0).client();
        cluster.crash(2);
        client.offer("to live nodes");

        cluster.runUntil(client::isConfirmed, 6 * SECOND_NS);
    }

    @Test
    void shouldConfirmAloneOnceTheLastPeerHasFailed()
    {
        final SimulatedCluster cluster = start(4, 2);
        final SimulatedClient client = cluster.node(0).client();
        client.offer("arrives");
        cluster.runUntil(client::isConfirmed, SECOND_NS);
        cluster.crash(1);
        client.offer("after crash");
        cluster.run(4 * SECOND_NS);
        assertFalse(client.isConfirmed(), "The peer has not been declared failed yet");
        cluster.runUntil(client::isConfirmed, 2 * SECOND_NS);

        client.offer("no live peers");
        cluster.runUntil(client::isConfirmed, MS_NS);

        cluster.restart(1);
        cluster.run(SECOND_NS);
        client.offer("after restart");
        cluster.runUntil(client::isConfirmed, SECOND_NS);
        assertEquals(0, client.unconfirmedPosition());
        assertEquals(List.of("after restart"), cluster.node(1).client().texts());
    }

    @Test
    void shouldTrackConfirmationsPerClient()
    {
        final SimulatedCluster cluster = start(5, 3);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient first = node.client();
        final SimulatedClient second = node.attach(new SimulatedClient());
        final SimulatedClient idle = node.attach(new SimulatedClient());
        for (int i = 0; i < 200; i++)
        {
            first.offer("first " + i);
            second.offer(0, i % 2 == 0 ? PublicationDescriptor.BEST_EFFORT : PublicationDescriptor.RELIABLE,
                new byte[i * 7]);
            cluster.run(i % 3 * 1_000);
        }

        cluster.runUntil(() -> first.isConfirmed() && second.isConfirmed(), SECOND_NS);
        assertEquals(0, idle.confirmedPosition());
    }

    @Test
    void shouldReportInFlightMessagesAsUnconfirmedAfterIdRenewal()
    {
        final SimulatedCluster cluster = start(6, 3);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient client = node.client();
        client.offer("under the old id");
        cluster.runUntil(client::isConfirmed, SECOND_NS);
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_ACK);
        client.offer("in flight");
        cluster.run(MS_NS);
        node.clock().jumpUs(2_000_000);

        cluster.runUntil(() -> client.unconfirmedPosition() == client.publication().producerPosition(), MS_NS);

        cluster.network().filter(null);
        cluster.run(SECOND_NS);
        client.offer("under the new id");
        cluster.runUntil(
            () -> client.confirmedPosition() == client.publication().producerPosition(), SECOND_NS);
        assertEquals(1, node.counter(CounterDescriptor.IDS_RENEWED));
    }

    @Test
    void shouldWaitForAllMembersWhenMessagesAreRelayed()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).zones(2).start(12);
        cluster.run(300 * MS_NS);
        final String unreachable = cluster.node(11).address();
        cluster.network().filter((from, to, packet) -> !to.equals(unreachable));
        final SimulatedClient client = cluster.node(0).client();
        client.offer("for all members");
        cluster.run(SECOND_NS);
        assertEquals(10, cluster.sum(CounterDescriptor.MESSAGES_DELIVERED));
        assertFalse(client.isConfirmed());

        cluster.network().filter(null);
        cluster.runUntil(client::isConfirmed, SECOND_NS);
        assertEquals(12, client.memberCount());
    }

    @Test
    void shouldReportMemberCountOfEachPartition()
    {
        final SimulatedCluster cluster = start(8, 5);
        assertEquals(5, confirmedMemberCount(cluster, 0));

        splitThreeAndTwo(cluster);
        assertEquals(3, confirmedMemberCount(cluster, 0));
        final SimulatedClient minority = cluster.node(4).client();
        assertTrue(minority.offer("in the minority"));
        cluster.runUntil(() -> minority.unconfirmedPosition() > 0, SECOND_NS);
        assertEquals(2, minority.memberCount());

        cluster.network().heal();
        cluster.run(3 * SECOND_NS);
        assertEquals(5, confirmedMemberCount(cluster, 3));
    }

    @Test
    void shouldNotConfirmWithFewerThanMinMembers()
    {
        final SimulatedCluster cluster = new SimulatedCluster(9).set(EngineOption.MIN_MEMBERS, 3).start(5);
        cluster.awaitMembers();
        splitThreeAndTwo(cluster);
        final SimulatedClient minority = cluster.node(4).client();
        minority.offer("in the minority");

        cluster.runUntil(() -> minority.unconfirmedPosition() > 0, SECOND_NS);

        assertEquals(0, minority.confirmedPosition());
        assertEquals(2, minority.memberCount());
        assertEquals(3, confirmedMemberCount(cluster, 0));
    }

    /** The engine reads the ring in steps that end within a message, so every receipt overlaps the previous one. */
    @Test
    void shouldRaiseMemberCountDuringContinuousFragmentedMessages()
    {
        final SimulatedCluster cluster = new SimulatedCluster(15).start(2);
        final SimulatedClient client = cluster.node(0).attach(new SimulatedClient().rings(1 << 23, 1 << 16));
        final byte[] payload = new byte[900_001];
        for (int i = 0; i < 8; i++)
        {
            assertTrue(client.offer(0, PublicationDescriptor.RELIABLE, payload));
        }
        cluster.runUntil(() -> client.confirmedPosition() > 0, SECOND_NS);
        assertEquals(2, client.memberCount());

        cluster.add();
        cluster.discoverAll();
        cluster.runUntil(client::isConfirmed, 10 * SECOND_NS);

        assertEquals(3, client.memberCount());
    }

    @ParameterizedTest
    @Sweep(value = "11", whenLong = {"12", "13", "14"})
    void shouldNeverConfirmMessageMissingOnLiveNode(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .set(EngineOption.LOG_LENGTH, 256 * 1024)
            .link(SimulatedLink.LAN.withLoss(0.2))
            .start(5);
        final SplittableRandom random = new SplittableRandom(seed);
        cluster.node(0).attach(new SimulatedClient());
        long gapCount = 0;
        for (int i = 0; i < 1_000; i++)
        {
            final SimulatedNode node = cluster.node(random.nextInt(2));
            node.clients().get(random.nextInt(node.clients().size())).offer("message " + i);
            cluster.run(random.nextInt(2) * random.nextInt((int)(10 * MS_NS)));
            final int other = 2 + random.nextInt(3);
            if (i % 100 == 0 && cluster.node(other).isRunning())
            {
                gapCount += cluster.node(other).counter(CounterDescriptor.GAPS_DECLARED);
                cluster.crash(other);
                cluster.run(random.nextInt((int)SECOND_NS));
                cluster.restart(other);
            }
            else if (i % 100 == 50)
            {
                cluster.node(other).pause(random.nextInt((int)SECOND_NS));
            }
        }
        cluster.settle(20 * SECOND_NS);

        // If packet loss delays the first contact, a restarted node may start late. It then reports a gap.
        gapCount += cluster.sum(CounterDescriptor.GAPS_DECLARED);
        for (final SimulatedNode node : cluster.nodes().subList(0, 2))
        {
            for (final SimulatedClient client : node.clients())
            {
                cluster.runUntil(
                    () -> client.confirmedPosition() == client.publication().producerPosition(), 11 * SECOND_NS);
                assertTrue(client.unconfirmedPosition() == 0 || gapCount > 0, "Unconfirmed although nothing was lost");
            }
        }
    }

    private static long confirmedMemberCount(final SimulatedCluster cluster, final int index)
    {
        final SimulatedClient client = cluster.node(index).client();
        assertTrue(client.offer("count the members"));
        cluster.runUntil(client::isConfirmed, SECOND_NS);
        return client.memberCount();
    }

    /** Partitions five nodes, and waits until each side considers the other side failed. */
    private static void splitThreeAndTwo(final SimulatedCluster cluster)
    {
        final List<String> addresses = cluster.nodes().stream().map(SimulatedNode::address).toList();
        cluster.network().partition(addresses.subList(0, 3), addresses.subList(3, 5));
        cluster.run(2 * EngineOption.PEER_TIMEOUT.defaultValue());
    }

    private static SimulatedCluster start(final long seed, final int nodes)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(nodes);
        cluster.run(300 * MS_NS);
        return cluster;
    }
}
