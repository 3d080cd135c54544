package io.hearsay.internal.scenario.push;

import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that a node neither accepts nor requests messages whose origin is its own ID. Messages from a previous
 * incarnation have a different origin and are delivered normally.
 * <p>
 * Motivated by Hyperledger Fabric, where nodes delivered messages that they had published when peers echoed them back.
 */
class EchoSuppressionScenarioTest
{
    private static final int MESSAGES = 20;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void shouldRejectEchoedLocalMessages(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        final SimulatedNode node = cluster.node(0);
        final SimulatedClient localSubscriber = node.attach(new SimulatedClient().deliverLocal(true));
        cluster.run(300 * MS_NS);
        final ScriptedPeer echo = ScriptedPeers.add(cluster, "10.9.9.9:9", 0xEC40L);
        echo.probe(node.address());
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);
        for (int i = 1; i <= MESSAGES; i++)
        {
            assertTrue(node.client().offer("own " + i));
            cluster.run(MS_NS / 4);
            // Echo sequence numbers that the node has already published, and sequence numbers that it has not reached
            // yet.
            echo.send(node.address(), echo.messages(PacketFlyweight.PUSH_MESSAGE, node.nodeId(), i, 1));
            echo.send(node.address(), echo.messages(PacketFlyweight.PULL_RESPONSE, node.nodeId(), 100L * i + seed, 3));
            echo.advertise(node.address(), node.nodeId(), 1, 1_000_000);
            cluster.run(MS_NS);
        }
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(4 * MESSAGES, node.counter(CounterDescriptor.MESSAGES_REJECTED));
        assertEquals(0, node.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, node.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(List.of(), node.client().messages());
        assertEquals(
            MESSAGES, localSubscriber.messages().size(), "Each local message should be delivered locally exactly once");
        assertEquals(List.of(), node.client().gaps());
        assertEquals(0, tap.select((packet) -> packet.type() == PacketFlyweight.PULL_REQUEST &&
            packet.from().equals(node.address())).size());
        for (final SimulatedNode other : cluster.nodes().subList(1, 3))
        {
            assertEquals(MESSAGES, other.client().messages().size());
        }
        assertTrue(
            node.counter(CounterDescriptor.REJECTED_MISDIRECTED) > 0,
            "The node should have probed its own discovered address");
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void shouldNotDeliverMessagesOfPreviousIncarnation(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        cluster.run(300 * MS_NS);
        final SimulatedNode old = cluster.node(0);
        for (int i = 0; i < MESSAGES; i++)
        {
            assertTrue(old.client().offer("before " + i));
        }
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.crash(0);
        final SimulatedNode restarted = cluster.restart(0);
        cluster.run(MS_NS);
        for (int i = 0; i < MESSAGES; i++)
        {
            assertTrue(restarted.client().offer("after " + i));
        }

        cluster.runUntil(cluster::isComplete, 3 * SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(List.of(), restarted.client().messages());
        assertEquals(List.of(), restarted.client().gaps());
        assertEquals(2 * MESSAGES, cluster.node(1).client().messages().size());
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }
}
