package io.hearsay.internal.scenario.push;

import java.util.List;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.log.Origin;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.SimulatedNetwork;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests point-to-point messages. The simulator fails a test if such a message reaches any node but its destination.
 */
class PointToPointScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final int MIB = 1024 * 1024;

    @ParameterizedTest
    @Sweep(value = {"3", "12"}, whenLong = "40")
    void shouldSendOneDatagramAndOneAck(final int nodeCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(nodeCount).start(nodeCount).awaitMembers();
        final long pushes = cluster.sum(CounterDescriptor.PUSHES_SENT);
        final long acks = cluster.sent(PacketFlyweight.PUSH_ACK);
        final long probes = probes(cluster);
        final long syncs = triggeredSyncs(cluster);

        final SimulatedNode to = cluster.node(nodeCount - 1);
        cluster.node(0).client().offerTo(to, "hello");
        cluster.runUntil(() -> to.client().receivedCount() == 1, MS_NS);
        cluster.run(SECOND_NS);

        assertEquals(List.of("hello"), to.client().texts());
        assertEquals(cluster.node(0).nodeId(), to.client().messages().get(0).origin());
        assertEquals(1, cluster.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(1, cluster.sum(CounterDescriptor.PUSHES_SENT) - pushes);
        assertEquals(
            1, cluster.sent(PacketFlyweight.PUSH_ACK) - acks - (probes(cluster) - probes));
        assertTrue(triggeredSyncs(cluster) <= syncs);
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.UNACKED_BYTES));
        cluster.settle(SECOND_NS);
    }

    private static long probes(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong(SimulatedNode::probesSent).sum();
    }

    /** Returns the number of syncs sent, excluding periodic syncs and their replies. */
    private static long triggeredSyncs(final SimulatedCluster cluster)
    {
        return cluster.sent(PacketFlyweight.PULL_SYNC) - 2 * cluster.sum(CounterDescriptor.PERIODIC_SYNCS_SENT);
    }

    @ParameterizedTest
    @Sweep(value = {"2, 0.05", "3, 0.3"}, whenLong = {"1, 0.05", "4, 0.3"})
    void shouldDeliverOnceAndInOrderUnderLoss(final long seed, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN.withLoss(loss)).start(4);
        final SimulatedClient receiver = cluster.node(3).attach(new SimulatedClient());
        cluster.runUntil(() -> cluster.sum(CounterDescriptor.PEERS_LIVE) == 4 * 3, 10 * SECOND_NS);

        for (int i = 0; i < 500; i++)
        {
            cluster.node(i % 3).client().offerTo(cluster.node(3), "to 3: " + i);
            cluster.node(i % 3).client().offerTo(cluster.node(i % 3 == 0 ? 1 : 0), "to another: " + i);
            cluster.node(i % 3).client().offer("to all: " + i);
            cluster.run(50_000);
        }

        cluster.settle(20 * SECOND_NS);
        assertEquals(500, receiver.messages().stream().filter((message) -> message.isPointToPoint()).count());
        cluster.nodes().forEach((node) -> assertEquals(List.of(), node.client().gaps()));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_UNDELIVERABLE));
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4"})
    void shouldCompleteBothDirectionsWhenBothLogsAreFull(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH).rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).start(3);
        cluster.run(SECOND_NS);
        cluster.nodes().forEach((node) -> node.client().rate(2_000));
        final int[] offered = {0, 0};
        offerContinuously(cluster, 0, offered, 1_000);
        offerContinuously(cluster, 1, offered, 1_000);

        cluster.runUntil(() -> IntStream.of(0, 1).allMatch(
            (i) -> cluster.node(i).client().receivedCount() == 1_000), 10 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.DELIVERY_BACK_PRESSURED) > 0, "No client was ever slow");
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_UNDELIVERABLE));
        assertEquals(0, cluster.node(2).client().receivedCount());
        cluster.settle(SECOND_NS);
        cluster.assertNoErrors();
    }

    private static void offerContinuously(
        final SimulatedCluster cluster, final int from, final int[] offered, final int count)
    {
        final SimulatedNode to = cluster.node(1 - from);
        while (offered[from] < count && cluster.node(from).client().offerTo(to.nodeId(), 0, new byte[800]))
        {
            offered[from]++;
        }
        if (offered[from] < count)
        {
            cluster.network().schedule(50_000, () -> offerContinuously(cluster, from, offered, count));
        }
    }

    @Test
    void shouldReportUndeliverableWhenDestinationRestarts()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).start(3);
        cluster.run(SECOND_NS);
        final SimulatedNode oldIncarnation = cluster.node(2);
        final SimulatedClient sender = cluster.node(0).client();
        final SimulatedClient other = cluster.node(0).attach(new SimulatedClient());
        cluster.crash(2);
        for (int i = 0; i < 10; i++)
        {
            sender.offerTo(oldIncarnation, "too late " + i);
        }
        cluster.run(10 * MS_NS);
        cluster.restart(2);
        cluster.runUntil(() -> sender.undeliverableCount(oldIncarnation.nodeId()) == 10, SECOND_NS);

        assertEquals(List.of(), other.gaps(), "Only the sending client should be notified");
        assertEquals(
            0, cluster.node(2).client().receivedCount(),
            "The restarted node received messages addressed to its previous incarnation");
        assertEquals(10, cluster.node(0).messages(CounterDescriptor.MESSAGES_UNDELIVERABLE));
        sender.offerTo(oldIncarnation, "to old ID");
        sender.offerTo(cluster.node(2), "hello");
        cluster.runUntil(() -> cluster.node(2).client().receivedCount() == 1, SECOND_NS);
        assertEquals(11, sender.undeliverableCount(oldIncarnation.nodeId()));
        cluster.settle(SECOND_NS);
    }

    @Test
    void shouldDeliverAfterPartitionHeals()
    {
        final SimulatedCluster cluster = start(8, 3);
        isolate(cluster, 2);
        cluster.run(6 * SECOND_NS); // The failure detector marks the partitioned node as down during this interval.
        sendMany(cluster.node(0), cluster.node(2), 100);
        cluster.run(SECOND_NS);
        assertEquals(0, cluster.node(2).client().receivedCount());

        cluster.network().heal();
        cluster.runUntil(() -> cluster.node(2).client().receivedCount() == 100, 3 * SECOND_NS);

        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_UNDELIVERABLE));
        cluster.settle(SECOND_NS);
    }

    @Test
    void shouldReportUndeliverableAfterDeliveryTimeout()
    {
        final SimulatedCluster cluster = start(9, 3);
        final SimulatedNode to = cluster.node(2);
        isolate(cluster, 2);
        sendMany(cluster.node(0), to, 10);
        cluster.runUntil(() -> cluster.node(0).client().undeliverableCount(to.nodeId()) == 10, 12 * SECOND_NS);

        cluster.network().heal();
        cluster.run(3 * SECOND_NS);
        cluster.node(0).client().offerTo(to, "and then");
        cluster.runUntil(() -> to.client().texts().contains("and then"), SECOND_NS);
        cluster.settle(12 * SECOND_NS);
    }

    @Test
    void shouldReportUndeliverableWhenDestinationHasLeft()
    {
        final SimulatedCluster cluster = start(10, 3);
        final SimulatedNode to = cluster.node(2);
        cluster.stop(2);
        sendMany(cluster.node(0), to, 3);
        cluster.runUntil(() -> cluster.node(0).client().undeliverableCount(to.nodeId()) == 3, 10 * MS_NS);
        cluster.settle(SECOND_NS);
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4"})
    void shouldDeliverFragmentedMessagesIntactAndInOrder(final long seed)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).link(SimulatedLink.LAN.withLoss(0.05)).rings(2 * MIB, 4 * MIB).start(3);
        cluster.runUntil(() -> cluster.sum(CounterDescriptor.PEERS_LIVE) == 3 * 2, 10 * SECOND_NS);
        final SimulatedNode to = cluster.node(2);
        final SimulatedClient receiver = to.attach(new SimulatedClient().rings(MIB, 4 * MIB));
        final SimulatedClient other = cluster.node(0).attach(new SimulatedClient().rings(2 * MIB, MIB));
        final int[] lengths = {MIB, 10, 1_057, 100_000, 0};
        for (final int length : lengths)
        {
            assertTrue(cluster.node(0).client().offerTo(to.nodeId(), 0, new byte[length]));
            assertTrue(other.offerTo(to.nodeId(), 1, new byte[length]));
        }
        cluster.settle(10 * SECOND_NS);

        for (int i = 0; i < 2; i++)
        {
            final int topic = i;
            assertArrayEquals(lengths, receiver.messages().stream().filter((message) -> message.topic() == topic)
                .mapToInt((message) -> message.payload().length).toArray());
        }
        assertEquals(0, cluster.node(1).client().receivedCount());
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_UNDELIVERABLE));
        cluster.assertNoErrors();
    }

    /**
     * Stops the destination before, during or after the transfer. The sender must be notified once per message in each
     * case.
     */
    @ParameterizedTest
    @ValueSource(longs = {0, 150_000, 400_000, MS_NS})
    void shouldReportUndeliverableFragmentedMessageOnce(final long afterNs)
    {
        final SimulatedCluster cluster = new SimulatedCluster(13)
            .set(EngineOption.LOG_LENGTH, MIB / 2).rings(2 * MIB, 4 * MIB).start(2);
        cluster.run(SECOND_NS);
        final SimulatedNode to = cluster.node(1);
        final SimulatedClient sender = cluster.node(0).client();
        if (afterNs == 0)
        {
            cluster.stop(1);
        }
        sender.offerTo(to.nodeId(), 0, new byte[MIB]);
        sender.offerTo(to.nodeId(), 0, new byte[2_000]);
        cluster.run(afterNs);
        if (afterNs > 0)
        {
            cluster.crash(1);
        }
        cluster.run(10 * MS_NS);
        cluster.restart(1);
        cluster.run(5 * SECOND_NS);

        assertEquals(2, sender.undeliverableCount(to.nodeId()));
        assertEquals(sender.publication().producerPosition(), sender.publication().consumerPosition());
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.PUBLICATIONS_REJECTED));
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.UNACKED_BYTES));
    }

    @Test
    void shouldReportUndeliverableOnceWhenSenderIdChangesBetweenFragments()
    {
        final SimulatedCluster cluster = new SimulatedCluster(14)
            .set(EngineOption.LOG_LENGTH, 256 * 1024).rings(2 * MIB, 4 * MIB).start(2);
        cluster.run(SECOND_NS);
        final SimulatedClient sender = cluster.node(0).client();
        final SimulatedNode to = cluster.node(1);
        sender.offerTo(to.nodeId(), 0, new byte[MIB]);
        cluster.run(MS_NS / 5);
        assertTrue(sender.publication().consumerPosition() < sender.publication().producerPosition());
        cluster.node(0).clock().jumpUs(5_000_000);
        cluster.run(SECOND_NS);

        assertEquals(1, cluster.node(0).counter(CounterDescriptor.IDS_RENEWED));
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.PUBLICATIONS_REJECTED));
        assertEquals(1, sender.undeliverableCount(to.nodeId()));
        assertEquals(0, to.client().messages().size());
        sender.offerTo(to, "and then");
        cluster.runUntil(() -> to.client().texts().equals(List.of("and then")), SECOND_NS);
    }

    /**
     * Fragmented messages to paused nodes use up all the log space allowed for those nodes, but must not block other
     * traffic.
     */
    @Test
    void shouldReachOtherNodesWhileDestinationsArePaused()
    {
        final SimulatedCluster cluster = new SimulatedCluster(15)
            .set(EngineOption.LOG_LENGTH, MIB).rings(2 * MIB, 4 * MIB).start(4);
        cluster.run(SECOND_NS);
        final SimulatedNode from = cluster.node(0);
        final SimulatedClient other = from.attach(new SimulatedClient().rings(2 * MIB, MIB));
        final SimulatedClient third = from.attach(new SimulatedClient().rings(2 * MIB, MIB));
        cluster.node(1).pause(3 * SECOND_NS);
        cluster.node(2).pause(3 * SECOND_NS);
        from.client().offerTo(cluster.node(1).nodeId(), 0, new byte[MIB]);
        other.offerTo(cluster.node(2).nodeId(), 0, new byte[MIB]);
        cluster.run(SECOND_NS);

        assertTrue(third.offerTo(cluster.node(3).nodeId(), 0, new byte[MIB / 2]));
        assertTrue(third.offer(0, 0, new byte[MIB / 2]));
        cluster.runUntil(() -> cluster.node(3).client().messages().size() == 2, 1_100 * MS_NS);
        cluster.settle(20 * SECOND_NS);
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_UNDELIVERABLE));
    }

    @Test
    void shouldResumeAfterIdRenewal()
    {
        final SimulatedCluster cluster = start(11, 3);
        final SimulatedClient sender = cluster.node(0).client();
        sendMany(cluster.node(0), cluster.node(1), 10);
        sendMany(cluster.node(1), cluster.node(0), 10);
        cluster.run(10 * MS_NS);
        isolate(cluster, 0);
        sendMany(cluster.node(0), cluster.node(1), 5);
        cluster.run(MS_NS);
        cluster.node(0).clock().jumpUs(5_000_000);
        cluster.runUntil(() -> sender.undeliverableCount(cluster.node(1).nodeId()) == 5, 10 * MS_NS);
        cluster.network().heal();
        cluster.run(SECOND_NS);

        assertEquals(10, sender.receivedCount());
        assertEquals(10, cluster.node(1).client().receivedCount());
        final long id = cluster.node(0).agent().nodeId();
        cluster.node(1).client().offerTo(id, 0, new byte[] {1});
        cluster.runUntil(() -> sender.receivedCount() == 11, SECOND_NS);
    }

    @Test
    void shouldDeliverToClientsOfLocalNode()
    {
        final SimulatedCluster cluster = start(12, 2);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient subscriber = node.attach(new SimulatedClient());
        final long packets = node.counter(CounterDescriptor.PUSHES_SENT);
        sendMany(node, node, 3);
        cluster.run(10 * MS_NS);

        final List<String> texts = List.of("message 0", "message 1", "message 2");
        assertEquals(texts, node.client().texts());
        assertEquals(texts, subscriber.texts());
        assertEquals(packets, node.counter(CounterDescriptor.PUSHES_SENT));
        assertEquals(0, node.counter(CounterDescriptor.UNACKED_BYTES));
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3"})
    void shouldSendPacketsOnlyBetweenSourceAndDestination(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .zones(2).set(EngineOption.LOG_LENGTH, 2 * MIN_BUFFER_LENGTH)
            .link(SimulatedLink.LAN.withLoss(0.1)).start(12);
        cluster.runUntil(() -> cluster.sum(CounterDescriptor.PEERS_LIVE) == 12 * 11, 10 * SECOND_NS);
        final WireTap tap = WireTap.on(cluster);
        for (int i = 0; i < 100; i++)
        {
            for (int from = 0; from < 12; from++)
            {
                cluster.node(from).client().offerTo(cluster.node((from + 1 + i % 11) % 12), "from " + from + ": " + i);
                cluster.node(from).client().offer("to all from " + from + ": " + i);
            }
            cluster.run(MS_NS);
        }
        cluster.restart(0);
        cluster.settle(30 * SECOND_NS);

        int count = 0;
        for (final WireTap.Packet packet : tap.packets())
        {
            for (final WireTap.Range range : packet.ranges())
            {
                if (range.last() > Origin.MAX_SEQUENCE && range.last() <= Origin.MAX_POINT_TO_POINT_SEQUENCE)
                {
                    count++;
                    assertTrue(
                        range.origin() == packet.sender() || isAt(cluster, range.origin(), packet.to()) ||
                            // Node 0 has restarted with a new ID, so only its address can be compared.
                            packet.to().equals(cluster.node(0).address()),
                        () -> packet + " involves neither the source nor the destination");
                }
            }
        }
        assertTrue(count >= 1_200, "Too few point-to-point ranges were captured: " + count);
    }

    private static boolean isAt(final SimulatedCluster cluster, final long id, final String address)
    {
        return cluster.nodes().stream().anyMatch((node) -> node.nodeId() == id && node.address().equals(address));
    }

    private static SimulatedCluster start(final long seed, final int count)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(count);
        cluster.run(SECOND_NS);
        return cluster;
    }

    private static void isolate(final SimulatedCluster cluster, final int index)
    {
        cluster.network().group("island", List.of(cluster.node(index).address()));
        cluster.network().separate("island", SimulatedNetwork.OTHERS);
    }

    private static void sendMany(final SimulatedNode from, final SimulatedNode to, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            assertTrue(from.client().offerTo(to, "message " + i));
        }
    }
}
