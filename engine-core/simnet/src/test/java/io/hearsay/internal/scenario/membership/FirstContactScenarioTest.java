package io.hearsay.internal.scenario.membership;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the first packets between two nodes. Each node keeps one state per peer regardless of which side sends first,
 * and the first messages of a stream are repaired like any others.
 * <p>
 * Motivated by Hyperledger Fabric, where two peers that dialed each other simultaneously could close both connections.
 */
class FirstContactScenarioTest
{
    private static final int MESSAGES = 200;

    @ParameterizedTest
    @CsvSource({"1, 2", "2, 2", "3, 2", "4, 2", "5, 5", "6, 7"})
    void shouldCreateOnePeerOnSimultaneousFirstContact(final long seed, final int nodeCount)
    {
        // All nodes read discovery in the same cycle and the link delay is constant, so their first packets cross in
        // flight.
        final SimulatedCluster cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN.withDelay(50_000, 50_000));
        for (int i = 0; i < nodeCount; i++)
        {
            cluster.add().attach(new SimulatedClient());
        }
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);
        cluster.discoverAll();
        cluster.run(1); // The nodes have now discovered each other but have not received any packets.
        new Traffic(cluster).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == nodeCount * (nodeCount - 1) * MESSAGES, 2 * SECOND_NS);

        final long firstNs = tap.packets().get(0).atNs();
        assertEquals(nodeCount, tap.select((packet) -> packet.atNs() - firstNs < 100).stream()
            .map(WireTap.Packet::from).distinct().count(),
                "All nodes should have sent their first packet simultaneously");
        cluster.run(SECOND_NS);
        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(nodeCount - 1, node.counter(CounterDescriptor.PEERS_LIVE));
            assertEquals(
                nodeCount, node.transport().retainedCount(),
                "The transport should retain one address per peer and the local address");
            assertEquals(List.of(), node.client().gaps());
        }
        assertEquals(0, cluster.sum(CounterDescriptor.PEERS_CONTESTED));
        assertEquals(0, cluster.sum(CounterDescriptor.PEERS_MOVED));
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        cluster.assertNoErrors();
    }

    /**
     * The publisher's first message is lost and the publisher then pauses. Receivers must not treat the second message
     * as the start of the stream.
     */
    @ParameterizedTest
    @CsvSource({"31, 1500", "33, 8000"})
    void shouldRecoverFirstMessageOfPausedPublisher(final long seed, final long pauseMs)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(2);
        final SimulatedClient subscriber = cluster.node(1).attach(new SimulatedClient());
        cluster.run(3 * SECOND_NS);

        cluster.network().filter((from, to, packet) -> false);
        assertTrue(cluster.node(0).client().offer("first"));
        cluster.run(MS_NS / 5);
        cluster.network().filter(null);
        assertTrue(cluster.node(0).client().offer("second"));
        cluster.run(MS_NS / 5);
        cluster.node(0).pause(pauseMs * MS_NS);
        cluster.run((pauseMs + 500) * MS_NS);

        for (final SimulatedClient client : cluster.node(1).clients())
        {
            assertEquals(2, client.messages().size());
            assertEquals(List.of(), client.gaps());
        }
        assertEquals(List.of(2L, 3L), subscriber.messages().stream().map(ReceivedMessage::sequence).toList());
    }

    /** Messages published after a node has joined must be repaired if they are lost. */
    @ParameterizedTest
    @ValueSource(longs = {51, 52, 53})
    void shouldRecoverFirstBurstWhenInitialDatagramsAreLost(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        final SimulatedNode receiver = cluster.node(1);
        cluster.run(3 * SECOND_NS);
        final int count = 2_000;
        final AtomicInteger pushed = new AtomicInteger();
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE ||
            !to.equals(receiver.address()) || pushed.getAndIncrement() > 2);
        for (int i = 0; i < count; i++)
        {
            assertTrue(cluster.node(0).client().offer("" + i));
        }

        cluster.runUntil(() -> receiver.client().receivedCount() == count, SECOND_NS);

        assertEquals(count, cluster.node(2).client().receivedCount());
        assertEquals(List.of(), receiver.client().gaps());
    }

    /** The first message remains unavailable beyond the gap timeout, so the client must be notified of a gap. */
    @Test
    void shouldReportGapForFirstMessageOfUnreachablePublisher()
    {
        final SimulatedCluster cluster = new SimulatedCluster(35).start(2);
        cluster.run(3 * SECOND_NS);
        final SimulatedClient client = cluster.node(1).client();
        cluster.network().filter((from, to, packet) -> false);
        assertTrue(cluster.node(0).client().offer("first"));
        cluster.run(MS_NS / 5);
        cluster.network().filter(null);
        // Block the receiver's pull requests to the publisher.
        cluster.network().block(cluster.node(1).address(), cluster.node(0).address());
        assertTrue(cluster.node(0).client().offer("second"));
        cluster.run(MS_NS / 5);
        cluster.crash(0);
        cluster.run(11 * SECOND_NS);

        assertEquals(1, client.messages().size());
        assertEquals(1, client.gaps().size());
        assertEquals(2, client.gaps().get(0).last());
    }

    @ParameterizedTest
    @CsvSource({"41, 2", "42, 5"})
    void shouldDeliverFirstMessageOfNewNodeImmediately(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(nodeCount);
        final SimulatedClient subscriber = cluster.node(1).attach(new SimulatedClient());
        for (int incarnation = 0; incarnation < 3; incarnation++)
        {
            cluster.run(2 * SECOND_NS);
            assertTrue(cluster.node(0).client().offer("first of boot " + incarnation));
            cluster.run(MS_NS);
            assertEquals(incarnation + 1, subscriber.messages().size());
            cluster.crash(0);
            cluster.restart(0).attach(new SimulatedClient());
        }
    }

    private static long receivedCount(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.client().messages().size()).sum();
    }
}
