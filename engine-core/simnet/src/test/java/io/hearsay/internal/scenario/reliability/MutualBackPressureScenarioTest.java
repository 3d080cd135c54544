package io.hearsay.internal.scenario.reliability;

import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.options.ProtocolParameters;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that nodes that saturate each other do not deadlock. Reliable messages wait, best-effort messages are
 * dropped and counted, and a blocked sender keeps receiving. The tests use minimum buffer sizes and slow consumers.
 * <p>
 * Motivated by Hyperledger Fabric issue FAB-10469, in which two peers each waited forever for space in the other's
 * buffer.
 */
@Tag("ci")
class MutualBackPressureScenarioTest
{
    private static final int MIN_BUFFER_LENGTH = 64 * 1024;
    private static final int MESSAGES = 1_000;
    private static final int SLOW_RATE = 2_000;

    @ParameterizedTest
    @Sweep(value = "1", whenLong = {"2", "3", "4", "5"})
    void shouldCompleteWhenTwoNodesSaturateEachOther(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 2, MIN_BUFFER_LENGTH, SLOW_RATE);
        final Traffic traffic = new Traffic(cluster).lengths(500, 1_000).fromAll(MESSAGES);

        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);

        assertNothingLost(cluster);
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @Sweep(value = "43, 0.05", whenLong = {"41, 0", "42, 0", "44, 0.2"})
    void shouldNotDeadlockWhenBothLogsAreFull(final long seed, final double loss)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 2, MIN_BUFFER_LENGTH, 0);
        cluster.link(SimulatedLink.LAN.withLoss(loss));
        final Traffic traffic = new Traffic(cluster).lengths(500, 1_000).fromAll(MESSAGES);
        cluster.run(3 * SECOND_NS);
        cluster.mark().run(SECOND_NS);
        assertFalse(traffic.isOffered());
        assertEquals(0, cluster.since(CounterDescriptor.MESSAGES_PUBLISHED), "Both publishers should be blocked");

        // The ACKs that reopen the windows are lost, so each publisher has to probe the other's window.
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_ACK);
        cluster.nodes().forEach((node) -> node.client().rate(SimulatedClient.UNLIMITED));
        cluster.run(50 * MS_NS);
        cluster.network().filter(null);

        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);
        assertNothingLost(cluster);
    }

    @ParameterizedTest
    @Sweep(value = "6", whenLong = {"7", "8"})
    void shouldCompleteWhenThreeNodesSaturateEachOther(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 3, MIN_BUFFER_LENGTH, 2 * SLOW_RATE);
        new Traffic(cluster).lengths(300, 600).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == 3 * 2 * MESSAGES, 10 * SECOND_NS);

        assertNothingLost(cluster);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @Sweep(
        value = "30, 4, 0.05",
        whenLong = {"24, 4, 0", "26, 5, 0", "25, 4, 0", "27, 8, 0", "28, 8, 0", "29, 8, 0", "31, 8, 0.05"})
    void shouldCompleteAllToAllTrafficWithFullLogs(final long seed, final int nodes, final double loss)
    {
        // Under loss, the clients have to be slower to remain the bottleneck.
        final SimulatedCluster cluster =
            startWithSlowClients(seed, nodes, MIN_BUFFER_LENGTH, (loss > 0 ? 1 : 2) * nodes * SLOW_RATE);
        cluster.link(SimulatedLink.LAN.withLoss(loss));
        new Traffic(cluster).lengths(100, 300).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == (long)nodes * (nodes - 1) * MESSAGES, 20 * SECOND_NS);

        assertNothingLost(cluster);
        cluster.link(SimulatedLink.LAN);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @Sweep(value = "32", whenLong = "33")
    void shouldNotBeBlockedByCrashedPeer(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 8, MIN_BUFFER_LENGTH, 16 * SLOW_RATE);
        final Traffic traffic = new Traffic(cluster).lengths(100, 300).fromAll(MESSAGES);
        cluster.runUntil(() -> cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED) > 300, 5 * SECOND_NS);
        cluster.crash(7);

        // Only the receipts wait until the failure detector marks the crashed peer as down.
        cluster.runUntil(traffic::isOffered, 2 * SECOND_NS);

        for (int i = 0; i < 7; i++)
        {
            final SimulatedNode node = cluster.node(i);
            cluster.runUntil(() -> node.messages(CounterDescriptor.MESSAGES_CONFIRMED) == MESSAGES, 6 * SECOND_NS);
            assertEquals(0, node.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        }
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @Sweep(value = "34", whenLong = "35")
    void shouldWaitForStalledClientUntilItIsDisconnected(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 4, MIN_BUFFER_LENGTH, 8 * SLOW_RATE);
        final SimulatedClient stalled = cluster.node(3).client();
        stalled.rate(0);
        final Traffic traffic = new Traffic(cluster).lengths(300, 500).fromAll(MESSAGES);

        cluster.runUntil(() -> cluster.sum(CounterDescriptor.CLIENT_STALLS) > 0, 7 * SECOND_NS);
        assertTrue(
            cluster.node(0).messages(CounterDescriptor.MESSAGES_PUBLISHED) < MESSAGES,
            "The stalled client never blocked the publisher");

        cluster.runUntil(traffic::isOffered, 5 * SECOND_NS);
        cluster.run(SECOND_NS);
        for (int i = 0; i < 3; i++)
        {
            final SimulatedNode node = cluster.node(i);
            assertEquals(MESSAGES, node.messages(CounterDescriptor.MESSAGES_CONFIRMED));
            assertEquals(List.of(), node.client().gaps());
            assertEquals(0, node.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        }
        assertEquals(1, cluster.sum(CounterDescriptor.CLIENT_STALLS));
    }

    @ParameterizedTest
    @ValueSource(longs = {9, 10, 11})
    void shouldDropAndCountBestEffortMessagesWithoutStalling(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 2, MIN_BUFFER_LENGTH, 0);
        final Traffic traffic =
            new Traffic(cluster).lengths(500, 1_000).flags(PublicationDescriptor.BEST_EFFORT).fromAll(MESSAGES);

        // No client polls, so the logs stay full. Best-effort publishing must continue anyway.
        cluster.runUntil(traffic::isOffered, SECOND_NS);
        cluster.run(SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(0, node.client().publication().size(), "The publication ring should be empty");
            assertTrue(node.counter(CounterDescriptor.BEST_EFFORT_DROPPED) > MESSAGES / 2);
            assertEquals(
                MESSAGES,
                node.messages(CounterDescriptor.MESSAGES_PUBLISHED) +
                    node.counter(CounterDescriptor.BEST_EFFORT_DROPPED));
        }

        cluster.nodes().forEach((node) -> node.client().rate(SimulatedClient.UNLIMITED));
        cluster.run(12 * SECOND_NS);
        assertAccountedFor(cluster.node(0), cluster.node(1));
        assertAccountedFor(cluster.node(1), cluster.node(0));
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @Sweep(value = "12", whenLong = {"13", "14"})
    void shouldDeliverReliableMessagesDuringBestEffortOverload(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 2, MIN_BUFFER_LENGTH, SLOW_RATE);
        cluster.nodes().forEach(
            (node) -> node.attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).publishOnly()));
        final Traffic reliable = new Traffic(cluster).lengths(500, 1_000);
        final Traffic bestEffort = new Traffic(cluster).lengths(500, 1_000).flags(PublicationDescriptor.BEST_EFFORT);
        for (final SimulatedNode node : cluster.nodes())
        {
            reliable.from(node.clients().get(0), MESSAGES);
            bestEffort.from(node.clients().get(1), MESSAGES);
        }

        cluster.runUntil(() -> reliable.isOffered() && bestEffort.isOffered(), 10 * SECOND_NS);
        cluster.run(15 * SECOND_NS);

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(MESSAGES, node.messages(CounterDescriptor.MESSAGES_CONFIRMED));
            assertEquals(
                2 * MESSAGES,
                node.messages(CounterDescriptor.MESSAGES_PUBLISHED) +
                    node.counter(CounterDescriptor.BEST_EFFORT_DROPPED));
            assertEquals(0, node.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        }
        assertAccountedFor(cluster.node(0), cluster.node(1));
        assertAccountedFor(cluster.node(1), cluster.node(0));
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @Sweep(value = {"15, true", "20, false"}, whenLong = {"16, true", "17, false", "18, false", "19, true"})
    void shouldContinueWhenPeerStopsUnderLoad(final long seed, final boolean isGraceful)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 3, MIN_BUFFER_LENGTH, 3 * SLOW_RATE);
        final Traffic traffic = new Traffic(cluster).lengths(300, 600).fromAll(MESSAGES);
        final SimulatedNode victim = cluster.node(2);
        cluster.runUntil(() -> victim.messages(CounterDescriptor.MESSAGES_PUBLISHED) > 300 + 20 * seed, SECOND_NS * 5);
        assertTrue(victim.messages(CounterDescriptor.MESSAGES_PUBLISHED) < MESSAGES);
        if (isGraceful)
        {
            cluster.stop(2);
        }
        else
        {
            cluster.crash(2);
        }

        cluster.runUntil(traffic::isComplete, 10 * SECOND_NS);
        // Messages that only the stopped node had are declared lost during this interval. Those that become known
        // while the first timeout is running are covered by the second.
        cluster.run(2 * ProtocolParameters.GAP_TIMEOUT_NS + SECOND_NS);

        final SimulatedClient a = cluster.node(0).client();
        final SimulatedClient b = cluster.node(1).client();
        assertEquals(MESSAGES, cluster.ledger().receivedCount(a, cluster.node(1).nodeId()));
        assertEquals(MESSAGES, cluster.ledger().receivedCount(b, cluster.node(0).nodeId()));
        // Add one for the member entry, which uses a sequence number but is not delivered as a message.
        assertEquals(highest(a, victim.nodeId()), 1 + accounted(a, victim.nodeId()));
        assertEquals(highest(b, victim.nodeId()), 1 + accounted(b, victim.nodeId()));
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        assertEquals(0, cluster.node(1).counter(CounterDescriptor.DELIVERY_TIMEOUTS));
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @Sweep(value = "21", whenLong = {"22", "23"})
    void shouldContinuePublishingWhenOnlyPeerCrashesUnderLoad(final long seed)
    {
        final SimulatedCluster cluster = startWithSlowClients(seed, 2, MIN_BUFFER_LENGTH, SLOW_RATE);
        final Traffic traffic = new Traffic(cluster).lengths(500, 1_000).fromAll(MESSAGES);
        final SimulatedNode survivor = cluster.node(0);
        cluster.runUntil(() -> survivor.client().messages().size() > 200 + 20 * seed, 5 * SECOND_NS);
        cluster.crash(1);

        // The crashed peer is marked as down after peerTimeout, which unblocks the publisher.
        cluster.runUntil(traffic::isOffered, 8 * SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(MESSAGES, survivor.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(0, survivor.counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(0, survivor.counter(CounterDescriptor.UNACKED_BYTES));
        assertEquals(0, survivor.client().publication().size(), "The publication ring should be empty");
        assertEquals(1, survivor.errors().size(), survivor.errors().toString());
        assertTrue(survivor.errors().get(0).getMessage().startsWith("Publishing is slowed down by member node-1"));
    }

    private static SimulatedCluster startWithSlowClients(
        final long seed, final int nodes, final int logLength, final double rate)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, logLength);
        for (int i = 0; i < nodes; i++)
        {
            cluster.add().attach(new SimulatedClient().rings(MIN_BUFFER_LENGTH, MIN_BUFFER_LENGTH).rate(rate));
        }
        cluster.discoverAll();
        cluster.run(50 * MS_NS);
        return cluster;
    }

    private static long receivedCount(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.client().messages().size()).sum();
    }

    private static void assertNothingLost(final SimulatedCluster cluster)
    {
        final long all = (long)cluster.nodes().size() * MESSAGES;
        cluster.runUntil(() -> cluster.messages(CounterDescriptor.MESSAGES_CONFIRMED) >= all, 5 * SECOND_NS);
        for (final SimulatedNode node : cluster.nodes())
        {
            final int others = cluster.nodes().size() - 1;
            assertEquals(others * MESSAGES, node.client().messages().size());
            assertEquals(List.of(), node.client().gaps());
            assertEquals(MESSAGES, node.messages(CounterDescriptor.MESSAGES_CONFIRMED));
            assertEquals(0, node.counter(CounterDescriptor.DELIVERY_TIMEOUTS));
            assertEquals(0, node.counter(CounterDescriptor.CLIENT_STALLS));
            assertTrue(
                node.counter(CounterDescriptor.PUBLISH_BACK_PRESSURED) > 0, "The publisher never saw back pressure");
        }
        assertTrue(cluster.sum(CounterDescriptor.DELIVERY_BACK_PRESSURED) > 0, "No delivery ring was ever full");
        cluster.assertNoErrors();
    }

    /** Asserts that every message of the publishing node was either delivered to the receiver or reported as lost. */
    private static void assertAccountedFor(final SimulatedNode from, final SimulatedNode to)
    {
        assertEquals(from.messages(CounterDescriptor.MESSAGES_PUBLISHED), accounted(to.client(), from.nodeId()));
    }

    private static long accounted(final SimulatedClient client, final long origin)
    {
        return client.messages().stream().filter((message) -> message.origin() == origin).count() +
            client.gaps().stream().filter((gap) -> gap.origin() == origin)
                .mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
    }

    /** Returns the origin's highest sequence number that was delivered to the client or reported as lost. */
    private static long highest(final SimulatedClient client, final long origin)
    {
        return LongStream.concat(
            client.messages().stream().filter((message) -> message.origin() == origin)
                .mapToLong(ReceivedMessage::sequence),
            client.gaps().stream().filter((gap) -> gap.origin() == origin).mapToLong(ReceivedGap::last))
            .max().orElse(0);
    }
}
