package io.hearsay.internal.scenario.clients;

import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.options.ProtocolParameters.GAP_TIMEOUT_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the order of delivery with a scripted publisher. The simulator already fails on any out-of-order delivery, so
 * these tests check that every available message is delivered and that all other messages are reported as gaps.
 */
class OrderedClientScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final int MESSAGE_LENGTH = 1_000;

    @Test
    void shouldStartAtPositionAssignedByPublisher()
    {
        final SimulatedCluster cluster = startSingleNode(2);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient subscriber = node.attach(new SimulatedClient());
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        ScriptedPeers.storeMemberEntry(peer, node);
        ScriptedPeers.publish(cluster, peer, node, 5, 1, 10);
        assertEquals(1, node.counter(CounterDescriptor.MESSAGES_REJECTED));

        peer.send(
            node.address(), peer.packet(PacketFlyweight.PULL_SYNC).status(peer.nodeId(), 1, 5, 3, 60 * SECOND_NS, 0));
        cluster.run(ScriptedPeers.ARRIVAL_NS);
        ScriptedPeers.publish(cluster, peer, node, 5, 1, 10);
        ScriptedPeers.publish(cluster, peer, node, 4, 1, 10);
        ScriptedPeers.publish(cluster, peer, node, 3, 1, 10);

        assertEquals(List.of(4L, 5L), sequences(subscriber));
        assertEquals(List.of(), subscriber.gaps());
        assertEquals(1, node.counter(CounterDescriptor.DUPLICATES_DROPPED));
    }

    @Test
    void shouldDeliverDeclaredGapsInOrder()
    {
        final SimulatedCluster cluster = startSingleNode(3);
        final SimulatedNode node = cluster.add();
        final SimulatedClient subscriber = node.attach(new SimulatedClient());
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        ScriptedPeers.publish(cluster, peer, node, 1, 2, 10);
        ScriptedPeers.publish(cluster, peer, node, 5, 1, 10);
        cluster.run(GAP_TIMEOUT_NS - 500 * MS_NS);
        assertEquals(List.of(1L, 2L), sequences(subscriber));

        cluster.run(SECOND_NS);

        assertEquals(List.of(1L, 2L, 5L), sequences(subscriber));
        assertGap(subscriber, 3, 4, DeliveryDescriptor.GAP_CAUSE_LOST);
        ScriptedPeers.publish(cluster, peer, node, 3, 1, 10);
        assertEquals(3, subscriber.messages().size());
    }

    @Test
    void shouldReportLossBeforeFirstReceivedMessage()
    {
        final SimulatedCluster cluster = startSingleNode(9);
        final SimulatedNode node = cluster.add();
        final SimulatedClient subscriber = node.attach(new SimulatedClient());
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        peer.advertise(node.address(), peer.nodeId(), 1, 2);
        cluster.run(ScriptedPeers.ARRIVAL_NS);
        ScriptedPeers.publish(cluster, peer, node, 3, 1, 10);
        cluster.run(GAP_TIMEOUT_NS + 100 * MS_NS);
        assertGap(subscriber, 1, 2, DeliveryDescriptor.GAP_CAUSE_LOST);
        assertEquals(List.of(3L), sequences(subscriber));
    }

    @Test
    void shouldReserveLogSpaceForMissingMessages()
    {
        final SimulatedCluster cluster = startSingleNode(7);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient subscriber = node.attach(new SimulatedClient());
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        ScriptedPeers.publish(cluster, peer, node, 1, 1, MESSAGE_LENGTH);
        cluster.run(1_100 * MS_NS);
        long next = 4;
        for (; node.counter(CounterDescriptor.REJECTED_LOG_FULL) == 0; next++)
        {
            assertTrue(next < 100, "The log never filled up");
            ScriptedPeers.publish(cluster, peer, node, next, 1, MESSAGE_LENGTH);
        }
        assertTrue(next > 10, "The log filled up after only " + next + " messages");

        ScriptedPeers.publish(cluster, peer, node, 2, 2, MESSAGE_LENGTH);

        assertEquals(LongStream.rangeClosed(1, next - 2).boxed().toList(), sequences(subscriber));
        assertEquals(List.of(), subscriber.gaps());
        assertEquals(1, node.counter(CounterDescriptor.REJECTED_LOG_FULL));
    }

    @Test
    void shouldDeliverRejectedMessageBeforeItsSuccessors()
    {
        final SimulatedCluster cluster = startSingleNode(8);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient subscriber =
            node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH));
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        ScriptedPeers.publish(cluster, peer, node, 1, 1, MESSAGE_LENGTH);
        cluster.run(1_100 * MS_NS);
        subscriber.rate(0);
        long rejected = 1;
        while (node.counter(CounterDescriptor.REJECTED_LOG_FULL) == 0)
        {
            assertTrue(rejected < 200, "The log never filled up");
            ScriptedPeers.publish(cluster, peer, node, ++rejected, 1, MESSAGE_LENGTH);
        }
        subscriber.rate(SimulatedClient.UNLIMITED);
        cluster.run(10 * MS_NS);
        assertEquals(rejected - 1, subscriber.messages().size());

        ScriptedPeers.publish(cluster, peer, node, rejected + 1, 1, MESSAGE_LENGTH);
        assertEquals(rejected - 1, subscriber.messages().size());
        ScriptedPeers.publish(cluster, peer, node, rejected, 3, MESSAGE_LENGTH);

        assertEquals(LongStream.rangeClosed(1, rejected + 2).boxed().toList(), sequences(subscriber));
        assertEquals(1, node.counter(CounterDescriptor.REJECTED_LOG_FULL));
    }

    @Test
    void shouldKeepReceivingOtherOriginsWhileWaitingForMissingMessages()
    {
        final SimulatedCluster cluster = startSingleNode(4);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient subscriber = node.attach(new SimulatedClient());
        final ScriptedPeer peer = ScriptedPeers.addPublisher(cluster, "10.9.0.1:1", 77);
        final ScriptedPeer other = ScriptedPeers.addPublisher(cluster, "10.9.0.2:1", 78);
        ScriptedPeers.storeMemberEntry(peer, node);
        ScriptedPeers.storeMemberEntry(other, node);
        ScriptedPeers.publish(cluster, peer, node, 1, 1, MESSAGE_LENGTH);
        ScriptedPeers.publish(cluster, peer, node, 4, 3, MESSAGE_LENGTH);

        // The other origin overwrites the log several times.
        for (long sequence = 1; sequence <= 200; sequence++)
        {
            ScriptedPeers.publish(cluster, other, node, sequence, 1, MESSAGE_LENGTH);
        }
        assertEquals(201, subscriber.messages().size());
        ScriptedPeers.publish(cluster, peer, node, 2, 2, MESSAGE_LENGTH);

        assertEquals(List.of(2L, 3L, 4L, 5L, 6L), sequences(subscriber).subList(201, subscriber.messages().size()));
        assertEquals(List.of(), subscriber.gaps());
        assertEquals(0, node.counter(CounterDescriptor.REJECTED_LOG_FULL));
    }

    private static SimulatedCluster startSingleNode(final long seed)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, MIN_BUFFER_LENGTH);
        cluster.add().attach(new SimulatedClient());
        return cluster;
    }

    private static List<Long> sequences(final SimulatedClient client)
    {
        return client.messages().stream().map(ReceivedMessage::sequence).toList();
    }

    private static void assertGap(final SimulatedClient client, final long first, final long last, final int cause)
    {
        assertEquals(1, client.gaps().size());
        final ReceivedGap gap = client.gaps().get(0);
        assertEquals(first, gap.first());
        assertEquals(last, gap.last());
        assertEquals(cause, gap.cause());
    }
}
