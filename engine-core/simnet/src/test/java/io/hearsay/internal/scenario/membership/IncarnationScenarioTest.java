package io.hearsay.internal.scenario.membership;

import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedMessage;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests nodes that restart at the same address. Each incarnation has a new node ID, and ACKs and requests identify the
 * incarnation that they address.
 * <p>
 * Motivated by Hyperledger Fabric, where a restarted peer was mistaken for its previous incarnation and its connections
 * were closed as duplicates.
 */
class IncarnationScenarioTest
{
    private static final int MESSAGES = 300;

    @ParameterizedTest
    @CsvSource({
        "1, true, false", "2, false, true", "3, true, true", "4, true, false", "5, false, true", "6, true, true",
        "7, true, true"})
    void shouldResumeAfterRestartUnderLoad(final long seed, final boolean restartsA, final boolean restartsB)
    {
        final SimulatedCluster cluster = startUnderLoad(seed, SimulatedLink.LAN);
        final long[] before = {cluster.node(0).nodeId(), cluster.node(1).nodeId()};
        final SimulatedClient[] old = {cluster.node(0).client(), cluster.node(1).client()};
        crash(cluster, restartsA, restartsB);
        restart(cluster, restartsA, restartsB); // Packets from the previous incarnations are still in flight.
        new Traffic(cluster).lengths(50, 300).fromAll(MESSAGES);

        cluster.runUntil(() -> isOfferedAndComplete(cluster), 3 * SECOND_NS);
        cluster.run(200 * MS_NS);
        assertEquals(
            0, cluster.sum(CounterDescriptor.UNACKED_BYTES),
            "The current incarnations should have acknowledged all messages");

        for (int i = 0; i < 2; i++)
        {
            final SimulatedNode node = cluster.node(i);
            final boolean isNew = i == 0 ? restartsA : restartsB;
            assertEquals(isNew, node.nodeId() != before[i]);
            assertEquals(MESSAGES, last(node.client(), cluster.node(1 - i).nodeId(), MESSAGES));
            assertPrefix(old[i], before[1 - i]);
        }
        cluster.run(12 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        final long retransmits = cluster.sent(PacketFlyweight.PULL_RESPONSE);
        assertTrue(retransmits < MESSAGES / 3, "Too many retransmissions after the restart: " + retransmits);
        for (final SimulatedNode node : cluster.nodes())
        {
            assertSuffix(node.client(), cluster.node(1 - node.index()));
            assertEquals(1, node.counter(CounterDescriptor.PEERS_LIVE));
        }
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14})
    void shouldAcceptInterleavedPacketsOfOldAndNewIncarnation(final long seed)
    {
        // Half of the old incarnation's packets to node 0 are delayed until the new incarnation is running.
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(2);
        cluster.run(300 * MS_NS);
        final SimulatedNode listener = cluster.node(0);
        final SimulatedNode old = cluster.node(1);
        final List<byte[]> acks = new ArrayList<>();
        cluster.network().observer((nowNs, event, from, to, packet) ->
        {
            if (to.equals(listener.address()) && WireTap.type(packet) == PacketFlyweight.PUSH_ACK)
            {
                acks.add(packet);
            }
        });
        final List<byte[]> delayed = new ArrayList<>();
        cluster.network().filter((from, to, packet) -> isOnTime(from, to, packet, old, delayed));
        final Traffic traffic = new Traffic(cluster).lengths(50, 300).from(old.client(), MESSAGES);
        cluster.runUntil(traffic::isOffered, SECOND_NS);
        cluster.run(2 * MS_NS);
        final long early = cluster.ledger().receivedCount(listener.client(), old.nodeId());
        assertTrue(early > 0 && early < MESSAGES, early + " messages arrived before the restart");
        assertTrue(delayed.size() > 3, delayed.size() + " packets are late");

        cluster.crash(1);
        final SimulatedNode restarted = cluster.restart(1);
        cluster.network().filter(null);
        cluster.runUntil(() -> listener.counter(CounterDescriptor.PEERS_LIVE) == 1 &&
            restarted.counter(CounterDescriptor.PEERS_LIVE) == 1, SECOND_NS);
        final Traffic next = new Traffic(cluster).lengths(50, 300).fromAll(MESSAGES);
        for (final byte[] packet : delayed)
        {
            cluster.network().inject(restarted.address(), listener.address(), packet);
            cluster.run(MS_NS / 5);
        }
        cluster.runUntil(next::isComplete, 3 * SECOND_NS);
        cluster.run(10 * MS_NS);

        assertEquals(last(listener.client(), old.nodeId(), MESSAGES), receivedCount(listener.client(), old));
        assertTrue(receivedCount(listener.client(), old) > early, "The delayed packets should have been accepted");
        assertEquals(MESSAGES, cluster.ledger().receivedCount(listener.client(), restarted.nodeId()));
        assertEquals(MESSAGES, cluster.ledger().receivedCount(restarted.client(), listener.nodeId()));
        assertEquals(List.of(), listener.client().gaps());
        assertEquals(1, listener.counter(CounterDescriptor.PEERS_LIVE));
        assertEquals(MESSAGES, listener.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        assertFalse(acks.isEmpty());
        assertTrue(acks.stream().allMatch((ack) -> isFor(ack, listener.nodeId())), "An ACK was for another node");
        final WireTap tap = WireTap.on(cluster);
        assertTrue(listener.client().offer("to the living"));
        cluster.runUntil(cluster::isComplete, MS_NS);
        assertEquals(1, tap.pushes().size());
        cluster.run(7 * SECOND_NS); // The new incarnation may pull the messages that arrived after it started.
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23, 24})
    void shouldIgnoreAcksAndRequestsForPreviousIncarnation(final long seed)
    {
        // The high latency keeps many ACKs and requests in flight when their destination crashes.
        final SimulatedLink link = SimulatedLink.LAN.withDelay(20 * MS_NS, 25 * MS_NS).withLoss(0.05);
        final SimulatedCluster cluster = startUnderLoad(seed, link);
        final SimulatedNode dead = cluster.node(1);
        cluster.crash(1);
        final SimulatedNode restarted = cluster.restart(1);
        final long[] misaddressedByType = new long[PacketFlyweight.PULL_RESPONSE + 1];
        cluster.network().observer((nowNs, event, from, to, packet) ->
        {
            if (event == NetworkEvent.ARRIVED && to.equals(restarted.address()) && isFor(packet, dead.nodeId()))
            {
                misaddressedByType[WireTap.type(packet)]++;
            }
        });
        // Let the node discover its peer, so that it retains new messages until they are acknowledged.
        cluster.run(MS_NS);
        cluster.link(link.withLoss(0));
        new Traffic(cluster).lengths(50, 300).fromAll(MESSAGES);

        cluster.runUntil(() -> isOfferedAndComplete(cluster), 5 * SECOND_NS);
        cluster.run(SECOND_NS);

        assertTrue(misaddressedByType[PacketFlyweight.PUSH_ACK] > 0, "No ACK for the previous incarnation arrived");
        final long reflectedProbes = 1;
        assertEquals(
            misaddressedByType[PacketFlyweight.PUSH_ACK] + misaddressedByType[PacketFlyweight.PULL_REQUEST] +
            reflectedProbes,
            restarted.counter(CounterDescriptor.REJECTED_MISDIRECTED),
            "No ACK for the new incarnation should be unsolicited");
        assertEquals(MESSAGES, cluster.ledger().receivedCount(cluster.node(0).client(), restarted.nodeId()));
        assertEquals(MESSAGES, restarted.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        assertSuffix(restarted.client(), cluster.node(0));
        cluster.assertNoErrors();
    }

    private static boolean isOnTime(
        final String from, final String to, final byte[] packet, final SimulatedNode old, final List<byte[]> delayed)
    {
        final boolean isLate = from.equals(old.address()) && !to.equals(from) && packet[packet.length - 1] % 2 == 0 &&
            PacketFlyweight.sender(new UnsafeBuffer(packet), 0) == old.nodeId();
        if (isLate)
        {
            delayed.add(packet.clone());
        }

        return !isLate;
    }

    private static boolean isFor(final byte[] packet, final long nodeId)
    {
        final byte type = WireTap.type(packet);
        return (type == PacketFlyweight.PUSH_ACK || type == PacketFlyweight.PULL_REQUEST) &&
            new UnsafeBuffer(packet).getLong(PacketFlyweight.BODY_OFFSET, ByteOrder.BIG_ENDIAN) == nodeId;
    }

    /** Starts two nodes and returns while they are still exchanging messages. */
    private static SimulatedCluster startUnderLoad(final long seed, final SimulatedLink link)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).link(link).start(2);
        cluster.run(500 * MS_NS);
        final Traffic traffic = new Traffic(cluster).lengths(50, 300).fromAll(2 * MESSAGES);
        cluster.runUntil(
            () -> accepted(cluster.node(0)) > 20 * seed &&
                cluster.node(1).client().messages().size() > 0 && (link != SimulatedLink.LAN || hasNoHoles(cluster)),
            2 * SECOND_NS);
        assertTrue(
            !traffic.isOffered() || !cluster.isComplete(), "The traffic finished too early to exercise this case");
        return cluster;
    }

    /** Returns true if no client is waiting for a reordered message, which a crash would leave permanently missing. */
    private static boolean hasNoHoles(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().allMatch((node) -> node.client().messages().size() == accepted(node));
    }

    private static long accepted(final SimulatedNode node)
    {
        return node.messages(CounterDescriptor.MESSAGES_BY_PUSH) + node.messages(CounterDescriptor.MESSAGES_BY_PULL);
    }

    private static void crash(final SimulatedCluster cluster, final boolean a, final boolean b)
    {
        if (a)
        {
            cluster.crash(0);
        }
        if (b)
        {
            cluster.crash(1);
        }
    }

    private static void restart(final SimulatedCluster cluster, final boolean a, final boolean b)
    {
        if (a)
        {
            cluster.restart(0);
        }
        if (b)
        {
            assertNotEquals(0, cluster.restart(1).nodeId());
        }
    }

    /** Returns true if both nodes have received the other's last message and all messages are confirmed. */
    private static boolean isOfferedAndComplete(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().allMatch((node) ->
            node.client().offeredCount() >= MESSAGES && node.client().isConfirmed() &&
            last(cluster.node(1 - node.index()).client(), node.nodeId(), Long.MAX_VALUE) >=
            node.client().offeredCount());
    }

    private static long receivedCount(final SimulatedClient client, final SimulatedNode origin)
    {
        return client.messages().stream().filter((message) -> message.origin() == origin.nodeId()).count();
    }

    /** Asserts that the client has received consecutive messages of the origin, including the latest messages. */
    private static void assertSuffix(final SimulatedClient client, final SimulatedNode origin)
    {
        final LongSummaryStatistics sequences = client.messages().stream()
            .filter((message) -> message.origin() == origin.nodeId())
            .mapToLong(ReceivedMessage::sequence).summaryStatistics();
        final long tableUpdates =
            origin.counter(CounterDescriptor.MESSAGES_PUBLISHED) - 1 - origin.client().offeredCount();
        assertTrue(sequences.getMax() - sequences.getMin() + 1 - sequences.getCount() <= tableUpdates, "" + sequences);
        assertTrue(sequences.getCount() >= MESSAGES, "Too few messages were received: " + sequences);
    }

    private static long last(final SimulatedClient client, final long origin, final long limit)
    {
        final long last = client.messages().stream().filter((message) -> message.origin() == origin)
            // Subtract one because sequence 1 is the publisher's member entry.
            .mapToLong(ReceivedMessage::sequence).max().orElse(1) - 1;
        return Math.min(last, limit);
    }

    /** Asserts that the client has received a contiguous prefix of the origin's messages. */
    private static void assertPrefix(final SimulatedClient client, final long origin)
    {
        final long last = last(client, origin, Long.MAX_VALUE);
        assertEquals(last, client.messages().stream().filter((message) -> message.origin() == origin).count());
    }
}
