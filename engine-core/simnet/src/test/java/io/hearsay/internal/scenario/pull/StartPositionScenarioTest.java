package io.hearsay.internal.scenario.pull;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.core.wire.StatusFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.ReceivedGap;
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
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests where a node starts a stream. A new node starts at the publisher's oldest unconfirmed message. An existing
 * member never skips messages without reporting a gap.
 */
class StartPositionScenarioTest
{
    private static final int COUNT = 100;
    private static final int SMALL_LOG_LENGTH = 64 * 1024;
    private static final int PAYLOAD_LENGTH = 200;
    /** Longer than the gap timeout, so that a false gap would have been reported. */
    private static final long QUIET_NS = 15 * SECOND_NS;

    enum Role
    {
        RECEIVER, PUBLISHER
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 0", "2, 3, 0.05", "3, 3, 0.2", "4, 12, 0.05"})
    void shouldNotDeliverConfirmedMessagesToNewNode(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).zones(2)
            .link(SimulatedLink.LAN.withLoss(loss)).start(nodeCount).awaitMembers();
        publishConfirmed(cluster, 0);

        final SimulatedClient joiner = join(cluster);
        cluster.run(QUIET_NS);
        assertEquals(0, joiner.receivedCount());

        final List<Long> expected = publishConfirmed(cluster, 0);
        cluster.run(QUIET_NS);

        assertReceived(expected, joiner);
        cluster.assertNoErrors();
    }

    @Test
    void shouldNotStartStreamAtStatusWithoutMessages()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).start(2).awaitMembers();
        final ScriptedPeer peer = ScriptedPeers.add(cluster, "10.9.9.9:7400", 99);
        final String address = cluster.node(0).address();
        final long oldStream = 77;
        cluster.run(QUIET_NS);
        ScriptedPeers.discover(cluster, List.of(peer));
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);

        peer.send(address, peer.packet(PacketFlyweight.PULL_SYNC)
            .status(oldStream, 1, 0, StatusFlyweight.NO_START, StatusFlyweight.MAX_AGE_NS, 0));
        cluster.run(MS_NS);
        peer.send(address, peer.packet(PacketFlyweight.PULL_SYNC)
            .status(oldStream, 1, COUNT, StatusFlyweight.NO_START, 3 * QUIET_NS, 2 * QUIET_NS));
        cluster.run(SECOND_NS);

        assertEquals(List.of(), tap.ofType(PacketFlyweight.PULL_REQUEST).stream()
            .filter((request) -> request.containsOrigin(oldStream)).toList());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldIgnoreStreamThatEndedBeforeNodeStarted(final boolean isGraceful)
    {
        final SimulatedCluster cluster = new SimulatedCluster(5).start(3).awaitMembers();
        publishConfirmed(cluster, 0);
        if (isGraceful)
        {
            cluster.stop(0);
        }
        else
        {
            cluster.crash(0);
        }
        cluster.run(100 * MS_NS);

        final SimulatedClient joiner = join(cluster);
        cluster.run(QUIET_NS);

        assertReceived(List.of(), joiner);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @Test
    void shouldStartAtOldestUnconfirmedMessage()
    {
        final SimulatedCluster cluster = new SimulatedCluster(6).start(3).awaitMembers();
        publishConfirmed(cluster, 0);
        cluster.node(2).pause(3 * SECOND_NS);
        final List<Long> unconfirmed = publish(cluster, 0, COUNT);
        assertFalse(cluster.node(0).client().isConfirmed());

        final SimulatedClient joiner = join(cluster);
        cluster.run(QUIET_NS);

        assertReceived(unconfirmed, joiner);
        assertTrue(cluster.node(0).client().isConfirmed());
    }

    @ParameterizedTest
    @Sweep(value = {"11, 0", "13, 0.1"}, whenLong = {"12, 0.05", "14, 0.1", "15, 0.3"})
    void shouldReceiveRemainderOfStreamInProgress(final long seed, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, SMALL_LOG_LENGTH)
            .link(SimulatedLink.LAN.withLoss(loss)).start(3).awaitMembers();
        final SimulatedNode publisher = cluster.node(0);
        final List<Long> confirmed = publishConfirmed(cluster, 0);
        publish(cluster, 0, COUNT);

        final SimulatedClient joiner = join(cluster);
        for (int i = 0; i < 5_000 && publisher.counter(CounterDescriptor.PEERS_LIVE) < 3; i++)
        {
            publish(cluster, 0, 1);
        }
        final List<Long> afterJoin = publish(cluster, 0, 5 * COUNT);
        cluster.run(QUIET_NS);

        final long first = joiner.messages().get(0).sequence();
        assertTrue(first > confirmed.get(COUNT - 1) && first <= afterJoin.get(0), "The first message is " + first);
        assertReceived(LongStream.rangeClosed(first, afterJoin.get(afterJoin.size() - 1)).boxed().toList(), joiner);
    }

    @ParameterizedTest
    @CsvSource({"21, 0, 0", "22, 1000, 0", "23, 8000, 0", "24, 1000, 0.2", "25, 8000, 0.2"})
    void shouldDeliverMessagesPublishedWhileWaitingForFirstPeer(final long seed, final long waitMs, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).link(SimulatedLink.LAN.withLoss(loss)).start(2);
        cluster.crash(1); // Discovery lists the second address, but no node has responded from it.
        final List<Long> expected = publish(cluster, 0, COUNT);
        cluster.run(waitMs * MS_NS);
        assertFalse(cluster.node(0).client().isConfirmed());

        final SimulatedClient peer = cluster.restart(1).attach(new SimulatedClient());
        cluster.run(QUIET_NS);

        assertReceived(expected, peer);
        assertTrue(cluster.node(0).client().isConfirmed());
        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReceiveWholeStreamThatStartedDuringPartition(final boolean hasPublisherLeft)
    {
        final SimulatedCluster cluster = new SimulatedCluster(31).start(2).awaitMembers();
        final SimulatedClient member = cluster.node(1).attach(new SimulatedClient());
        final List<Long> expected = publishFromNewNodeDuringPartition(cluster, COUNT, hasPublisherLeft);

        cluster.network().heal();
        cluster.run(QUIET_NS);

        assertReceived(expected, member);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportGapForEvictedPartOfStreamThatStartedDuringPartition(final boolean hasPublisherLeft)
    {
        final SimulatedCluster cluster =
            new SimulatedCluster(32).set(EngineOption.LOG_LENGTH, SMALL_LOG_LENGTH).start(2).awaitMembers();
        final SimulatedClient member = cluster.node(1).attach(new SimulatedClient());
        final List<Long> expected = publishFromNewNodeDuringPartition(cluster, 10 * COUNT, hasPublisherLeft);

        cluster.network().heal();
        cluster.run(2 * QUIET_NS);

        assertFalse(member.gaps().isEmpty(), "The logs should have evicted the start of the stream");
        assertTrue(member.receivedCount() > COUNT, "Too few messages were received: " + member.receivedCount());
        assertReceivedOrReported(expected, cluster.node(2), member);
    }

    @Test
    void shouldStartStreamOfUnreachablePublisherThroughOtherPeers()
    {
        final SimulatedCluster cluster = new SimulatedCluster(41).start(3).awaitMembers();
        publishConfirmed(cluster, 0);
        final SimulatedClient joiner = join(cluster);
        cluster.network().partition(List.of(cluster.node(0).address()), List.of(joiner.node().address()));
        cluster.runUntil(() -> joiner.node().counter(CounterDescriptor.SYNCED) == 1, QUIET_NS);

        final List<Long> expected = new ArrayList<>(publish(cluster, 0, COUNT));
        cluster.run(QUIET_NS);
        final List<Long> later = publish(cluster, 0, COUNT);
        cluster.run(QUIET_NS);

        expected.addAll(later);
        assertReceivedOrReported(expected, cluster.node(0), joiner);
        assertTrue(joiner.messages().stream().map(ReceivedMessage::sequence).toList().containsAll(later));
    }

    /** The new node joins one side of a partition, and so learns of an older publisher only after the partition. */
    @Test
    void shouldNotSilentlySkipMessagesPublishedOnOtherSideOfPartition()
    {
        final SimulatedCluster cluster = new SimulatedCluster(42).start(3);
        final List<String> otherSide = List.of(cluster.node(0).address(), cluster.node(1).address());
        cluster.network().partition(otherSide, List.of(cluster.node(2).address()));
        cluster.run(SECOND_NS);
        final SimulatedClient joiner = join(cluster);
        cluster.network().partition(otherSide, List.of(joiner.node().address()));
        cluster.run(QUIET_NS);
        final List<Long> expected = publishConfirmed(cluster, 0);

        cluster.network().heal();
        cluster.run(QUIET_NS);

        assertReceivedOrReported(expected, cluster.node(0), joiner);
    }

    /** The new node cannot tell whether the publisher has received its packets and counts it as a member. */
    @Test
    void shouldReportSkippedMessagesWhenNewNodeCannotReachBusyPublisher()
    {
        final SimulatedCluster cluster = new SimulatedCluster(42).start(3);
        final List<Long> history = publishConfirmed(cluster, 0);
        final SimulatedClient joiner = join(cluster);
        cluster.network().partition(List.of(cluster.node(0).address()), List.of(joiner.node().address()));
        publish(cluster, 0, 7_000);
        final List<Long> later = publish(cluster, 0, COUNT);
        cluster.run(QUIET_NS);

        final List<Long> received = joiner.messages().stream().map(ReceivedMessage::sequence).toList();
        final long skipped = received.get(0) - 1;
        assertEquals(List.of(skipped), joiner.gaps().stream().map(ReceivedGap::last).toList());
        assertTrue(received.containsAll(later), "The new node should receive the messages through other nodes.");
        assertTrue(received.get(0) > history.get(history.size() - 1), "First message: " + received.get(0));
    }

    /**
     * Two nodes start together, and reach each other more than the peer timeout after the receiver has reached the
     * seed. The receiver learns of the skipped messages from the publisher, or from the seed if contact takes longer.
     */
    @ParameterizedTest
    @CsvSource({
        "RECEIVER, RECEIVER, 3", "RECEIVER, PUBLISHER, 4", "PUBLISHER, RECEIVER, 3", "PUBLISHER, PUBLISHER, 4",
        "RECEIVER, RECEIVER, 15", "RECEIVER, PUBLISHER, 15", "PUBLISHER, RECEIVER, 15", "PUBLISHER, PUBLISHER, 15"})
    void shouldReceiveWholeStreamAfterSlowColdStart(
        final Role firstToStart, final Role firstToJoin, final long contactDelaySeconds)
    {
        final SimulatedCluster cluster = new SimulatedCluster(43).start(1);
        final SimulatedNode seed = cluster.node(0);
        final SimulatedNode older = startIsolated(cluster);
        final SimulatedNode younger = startIsolated(cluster);
        final SimulatedNode receiver = firstToStart == Role.RECEIVER ? older : younger;
        final SimulatedNode publisher = firstToStart == Role.RECEIVER ? younger : older;
        connect(cluster, seed, firstToJoin == Role.RECEIVER ? receiver : publisher);
        cluster.run(2 * SECOND_NS);
        final List<Long> expected = new ArrayList<>(publish(cluster, publisher.index(), COUNT));
        connect(cluster, seed, firstToJoin == Role.RECEIVER ? publisher : receiver);
        cluster.run(2 * SECOND_NS);
        expected.addAll(publishConfirmed(cluster, publisher.index()));
        cluster.run(contactDelaySeconds * SECOND_NS);

        connect(cluster, receiver, publisher);
        cluster.run(QUIET_NS);

        assertReceived(expected, receiver.client());
    }

    private static SimulatedNode startIsolated(final SimulatedCluster cluster)
    {
        final List<String> others = cluster.nodes().stream().map(SimulatedNode::address).toList();
        final SimulatedNode node = join(cluster).node();
        cluster.network().partition(others, List.of(node.address()));
        cluster.run(500 * MS_NS);

        return node;
    }

    private static void connect(final SimulatedCluster cluster, final SimulatedNode left, final SimulatedNode right)
    {
        cluster.network().unblock(left.address(), right.address());
        cluster.network().unblock(right.address(), left.address());
    }

    /** Isolates node 1, and publishes from a node that starts afterwards. */
    private static List<Long> publishFromNewNodeDuringPartition(
        final SimulatedCluster cluster, final int count, final boolean stopsPublisher)
    {
        final SimulatedNode publisher = join(cluster).node();
        cluster.network().partition(
            List.of(cluster.node(1).address()), List.of(cluster.node(0).address(), publisher.address()));
        cluster.run(QUIET_NS);
        final List<Long> sequences = publish(cluster, publisher.index(), count);
        cluster.runUntil(publisher.client()::isConfirmed, SECOND_NS);
        if (stopsPublisher)
        {
            cluster.stop(publisher.index());
        }
        cluster.run(QUIET_NS);

        return sequences;
    }

    private static SimulatedClient join(final SimulatedCluster cluster)
    {
        final SimulatedClient client = cluster.add().attach(new SimulatedClient());
        cluster.discoverAll();

        return client;
    }

    private static List<Long> publishConfirmed(final SimulatedCluster cluster, final int index)
    {
        final List<Long> sequences = publish(cluster, index, COUNT);
        cluster.runUntil(cluster.node(index).client()::isConfirmed, 10 * SECOND_NS);
        cluster.run(10 * MS_NS);

        return sequences;
    }

    /** Publishes one message per millisecond and returns the sequence numbers. The member entry has number 1. */
    private static List<Long> publish(final SimulatedCluster cluster, final int index, final int count)
    {
        final SimulatedClient client = cluster.node(index).client();
        final long last = 1 + client.offeredCount();
        for (int i = 0; i < count; i++)
        {
            cluster.runUntil(
                () -> client.offer(0, PublicationDescriptor.RELIABLE, new byte[PAYLOAD_LENGTH]), 10 * SECOND_NS);
            cluster.run(MS_NS);
        }

        return LongStream.rangeClosed(last + 1, last + count).boxed().toList();
    }

    private static void assertReceived(final List<Long> expected, final SimulatedClient client)
    {
        assertEquals(List.of(), client.gaps());
        assertEquals(expected.size(), client.receivedCount());
        assertEquals(expected, client.messages().stream().map(ReceivedMessage::sequence).toList());
    }

    private static void assertReceivedOrReported(
        final List<Long> expected, final SimulatedNode origin, final SimulatedClient client)
    {
        final LongStream received = client.messages().stream().mapToLong(ReceivedMessage::sequence);
        final LongStream lost = client.gaps().stream().filter((gap) -> gap.origin() == origin.nodeId())
            .flatMapToLong((gap) -> LongStream.rangeClosed(Math.max(expected.get(0), gap.first()), gap.last()));

        assertTrue(
            expected.equals(LongStream.concat(received, lost).sorted().boxed().toList()),
            () -> client.receivedCount() + " of " + expected.size() + " messages, and the gaps " + client.gaps());
    }
}
