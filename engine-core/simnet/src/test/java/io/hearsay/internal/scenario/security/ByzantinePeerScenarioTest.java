package io.hearsay.internal.scenario.security;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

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
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests authenticated peers that send unsolicited or false ACKs, syncs and pull responses. An ACK counts once, and only
 * from a target of an outstanding push. An advertised range is not trusted until its messages arrive. Messages in
 * unsolicited responses are deduplicated like all other messages.
 * <p>
 * Motivated by reviews of Hyperledger Fabric's gossip layer. In its predecessor, an unsolicited response could block or
 * crash a push.
 */
class ByzantinePeerScenarioTest
{
    private static final long FAKE_ORIGIN = 0x6057L;

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "3, false", "4, false", "5, false", "1, true", "2, true"})
    void shouldCountEachAckOnceAndOnlyFromPushTargets(final long seed, final boolean isSecondAckInTime)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed);
        final SimulatedNode node = cluster.add().attach(new SimulatedClient()).node();
        final List<ScriptedPeer> targets = new ArrayList<>();
        for (int i = 0; i < 3; i++)
        {
            targets.add(ScriptedPeers.add(cluster, "10.9.9." + i + ":1", 0xA000 + i));
        }
        ScriptedPeers.discover(cluster, targets);
        targets.forEach((peer) -> peer.probe(node.address()));
        cluster.run(MS_NS);
        final WireTap tap = WireTap.on(cluster);
        cluster.mark();
        assertTrue(node.client().offer("who has this?"));
        cluster.run(10_000);
        final long number = tap.pushes().get(0).number();
        assertEquals(3, tap.pushes().size());
        final ScriptedPeer nonTarget = ScriptedPeers.add(cluster, "10.9.9.9:1", 0xB000);
        nonTarget.probe(node.address());

        // Shuffle one valid ACK with duplicate, stale, unsolicited and misaddressed ACKs.
        final long sequence = tap.pushes().get(0).ranges().get(0).last();
        final ScriptedPeer first = targets.get(0);
        final ScriptedPeer second = targets.get(1);
        final List<Runnable> ackSenders = new ArrayList<>();
        ackSenders.add(() -> ack(node, first, node.nodeId(), number, sequence));
        ackSenders.add(() -> ack(node, first, node.nodeId(), number, sequence));
        ackSenders.add(() -> ack(node, first, node.nodeId(), number, sequence - 1));
        ackSenders.add(() -> ack(node, nonTarget, node.nodeId(), number, sequence));
        ackSenders.add(() -> ack(node, second, node.nodeId(), number + 1_000, sequence));
        ackSenders.add(() -> ack(node, second, node.nodeId(), -1, sequence + 1));
        ackSenders.add(() -> ack(node, second, FAKE_ORIGIN, number, sequence));
        Collections.shuffle(ackSenders, new Random(seed));
        ackSenders.forEach(Runnable::run);
        cluster.run(MS_NS);

        assertEquals(3, node.since(CounterDescriptor.REJECTED_MISDIRECTED));
        if (isSecondAckInTime)
        {
            ack(node, targets.get(2), node.nodeId(), number, sequence);
        }
        cluster.run(200 * MS_NS);
        assertEquals(
            isSecondAckInTime ? 0 : 1, node.since(CounterDescriptor.PUSHES_WITHOUT_MAJORITY),
            "Two ACKs out of three are a majority, but one is not");

        ack(node, targets.get(2), node.nodeId(), number, sequence);
        cluster.run(MS_NS);
        assertFalse(node.client().isConfirmed(), "Two ACKs out of three should not confirm the message");

        ack(node, second, node.nodeId(), number, sequence);
        cluster.run(MS_NS);
        assertTrue(node.client().isConfirmed());
        assertEquals(List.of(), node.client().messages());
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14})
    void shouldIgnoreSyncsWithInvalidRanges(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(4);
        cluster.run(300 * MS_NS);
        final Random random = new Random(seed);
        final ScriptedPeer attacker = ScriptedPeers.add(cluster, "10.9.9.9:9", 0x11A4L);
        ScriptedPeers.discover(cluster, List.of(attacker));
        // Count the statuses that must be ignored because they are out of range.
        long ignored = 0;
        for (int i = 0; i < 200; i++)
        {
            final SimulatedNode victim = cluster.node(random.nextInt(4));
            final long origin = cluster.node(random.nextInt(4)).nodeId();
            final long known = cluster.ledger().offeredCount(origin);
            switch (random.nextInt(6))
            {
                case 0:
                    attacker.advertise(victim.address(), origin, 1, Long.MAX_VALUE);
                    ignored++;
                    break;

                case 1:
                    // With the victim's ID as the origin, this range would refer to point-to-point messages.
                    attacker.advertise(victim.address(), origin, Long.MAX_VALUE, Long.MAX_VALUE);
                    ignored++;
                    break;

                case 2:
                    attacker.send(victim.address(), attacker.packet(PacketFlyweight.PULL_SYNC)
                        .status(origin, 1, known + 100).status(origin, 50, known + 50));
                    break;

                case 3:
                    attacker.send(victim.address(), attacker.packet(PacketFlyweight.PULL_SYNC)
                        .status(origin, known + 1_000_000, known + 2_000_000).status(origin, 1, 2));
                    break;

                case 4:
                    attacker.advertise(
                        victim.address(), FAKE_ORIGIN + random.nextInt(5), 1L << random.nextInt(62),
                        (1L << 62) + 1 + i);
                    ignored++;
                    break;

                default:
                    attacker.send(victim.address(), attacker.packet(PacketFlyweight.PULL_SYNC)
                        .status(origin, known + 2, known + 2).status(origin, known + 4, known + 4)
                        .status(origin, known + 6, 1L << 61).status(victim.nodeId(), 1, 1L << 40));
                    ignored += origin == victim.nodeId() ? 0 : 1;
                    break;
            }
            assertTrue(cluster.node(i % 4).client().offer("message " + i));
            cluster.run(MS_NS);
        }

        cluster.runUntil(cluster::isComplete, 100 * MS_NS);
        cluster.run(15 * SECOND_NS); // Run past the gap timeout so that any false gap would be declared.

        for (final SimulatedNode node : cluster.nodes())
        {
            assertEquals(150, node.client().messages().size());
            assertEquals(List.of(), node.client().gaps());
        }
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(ignored, cluster.sum(CounterDescriptor.SYNC_RECORDS_IGNORED));
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 3);
    }

    @ParameterizedTest
    @ValueSource(longs = {21, 22, 23, 24})
    void shouldPullFromHonestPeersWhenAdvertiserNeverResponds(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        cluster.run(300 * MS_NS);
        final SimulatedNode victim = cluster.node(0);
        final ScriptedPeer attacker = ScriptedPeers.add(cluster, "10.9.9.9:9", 0x11A4L);
        ScriptedPeers.discover(cluster, List.of(attacker));
        attacker.probe(victim.address());
        cluster.run(MS_NS);
        // The victim misses all pushes, and the attacker is always the first peer to advertise the missing messages.
        cluster.network().filter((from, to, packet) -> !to.equals(victim.address()) ||
            WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE || WireTap.isProbe(packet));
        final WireTap tap = WireTap.on(cluster);
        int advertisementCount = 0;
        for (int i = 1; i <= 60; i++)
        {
            final SimulatedNode origin = cluster.node(1 + i % 2);
            assertTrue(origin.client().offer("message " + i));
            if (i % 10 < 2)
            {
                attacker.advertise(victim.address(), origin.nodeId(), 1, i);
                advertisementCount++;
            }
            cluster.run(MS_NS);
        }

        cluster.runUntil(() -> victim.client().messages().size() == 60, 600 * MS_NS);
        cluster.network().filter(null);
        cluster.run(12 * SECOND_NS);

        assertEquals(60, victim.messages(CounterDescriptor.MESSAGES_BY_PULL));
        // Count pull responses rather than received copies, because the copies also include retransmitted pushes.
        final int pulledCount = tap.select((packet) -> packet.type() == PacketFlyweight.PULL_RESPONSE &&
            packet.to().equals(victim.address())).stream().mapToInt(WireTap.Packet::messageCount).sum();
        assertEquals(60, pulledCount, "Each message should be pulled exactly once");
        final long requestCount = tap.select((packet) -> packet.type() == PacketFlyweight.PULL_REQUEST &&
            packet.to().equals(attacker.address())).size();
        assertTrue(
            requestCount <= 3 * advertisementCount,
            "Requests sent to the attacker: " + requestCount + ", advertisements: " + advertisementCount);
        assertEquals(List.of(), victim.client().gaps());
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    /** The publisher's status overrides the false advertisement, so there is no gap. */
    @ParameterizedTest
    @ValueSource(longs = {31, 32, 33})
    void shouldStopRequestingAdvertisedRangeThatIsNeverServed(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        cluster.awaitMembers().mark();
        final SimulatedNode victim = cluster.node(0);
        final SimulatedNode publisher = cluster.node(1);
        final ScriptedPeer attacker = ScriptedPeers.add(cluster, "10.9.9.9:9", 0x11A4L);
        ScriptedPeers.discover(cluster, List.of(attacker));

        attacker.advertise(victim.address(), publisher.nodeId(), 1, 1_000 + seed);
        cluster.run(12 * SECOND_NS);
        final long requests = victim.sent(PacketFlyweight.PULL_REQUEST);
        assertTrue(requests > 0 && requests < 100, "Requests sent: " + requests);
        assertEquals(
            0, cluster.node(2).sent(PacketFlyweight.PULL_REQUEST),
            "An unverified advertisement should not be forwarded");
        QuiescenceCheck.assertQuiescent(cluster, 2);

        assertTrue(publisher.client().offer("all is well"));
        cluster.runUntil(cluster::isComplete, MS_NS);
        assertEquals(List.of(), victim.client().gaps());
    }

    @ParameterizedTest
    @ValueSource(longs = {41, 42, 43})
    void shouldAcceptMessagesFromUnsolicitedResponse(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(3);
        cluster.awaitMembers().mark();
        final SimulatedNode node = cluster.node((int)(seed % 3));
        ScriptedPeers.expectMessages(cluster, FAKE_ORIGIN, 20);
        final ScriptedPeer peer = ScriptedPeers.add(cluster, "10.9.9.9:9", 0x11A4L);
        peer.probe(node.address());
        cluster.run(MS_NS);
        peer.advertise(node.address(), FAKE_ORIGIN, 1, 0); // The status gives the stream a start position.
        cluster.run(MS_NS);
        final long acks = node.sent(PacketFlyweight.PUSH_ACK);

        peer.send(node.address(), peer.messages(PacketFlyweight.PULL_RESPONSE, FAKE_ORIGIN, 1, 10));
        peer.send(node.address(), peer.messages(PacketFlyweight.PULL_RESPONSE, FAKE_ORIGIN, 1, 10));
        peer.send(node.address(), peer.messages(PacketFlyweight.PULL_RESPONSE, FAKE_ORIGIN, 6, 10));
        cluster.run(40_000);
        assertEquals(List.of(), node.client().messages());
        cluster.run(100_000);

        assertEquals(15, node.client().messages().size());
        assertEquals(15, node.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(15, node.counter(CounterDescriptor.DUPLICATES_DROPPED));
        assertEquals(30, node.since(CounterDescriptor.PAYLOAD_COPIES));
        cluster.run(20 * MS_NS);
        assertTrue(node.sent(PacketFlyweight.PUSH_ACK) > acks, "A pull response should be acknowledged");
        cluster.runUntil(
            () -> cluster.nodes().stream().allMatch((other) -> other.client().messages().size() == 15), SECOND_NS);
        peer.send(node.address(), peer.messages(PacketFlyweight.PULL_RESPONSE, FAKE_ORIGIN, 11, 10));
        cluster.runUntil(
            () -> cluster.nodes().stream().allMatch((other) -> other.client().messages().size() == 20), SECOND_NS);
        assertEquals(20, node.counter(CounterDescriptor.DUPLICATES_DROPPED));
        cluster.assertNoErrors();
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    private static void ack(
        final SimulatedNode node, final ScriptedPeer from, final long to, final long number, final long sequence)
    {
        from.send(node.address(),
            from.packet(PacketFlyweight.PUSH_ACK).to(to).cumulativeAck(number, 1_000, 1 << 20, sequence, -1));
    }
}
