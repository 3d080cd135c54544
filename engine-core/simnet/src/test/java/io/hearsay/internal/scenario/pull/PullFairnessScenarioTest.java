package io.hearsay.internal.scenario.pull;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.NetworkEvent;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that pull requests are served round-robin, so that greedy requesters cannot occupy all response slots and
 * starve other peers.
 */
class PullFairnessScenarioTest
{
    private static final int MESSAGE_COUNT = 9_000;
    private static final int GREEDY_COUNT = 80;
    private static final long REQUEST_INTERVAL_NS = 5 * MS_NS;

    private long bytesToGreedyPeers;
    private long requestDurationNs;

    @Test
    void shouldServeReturningMemberWhileUnlistedPeersRequestContinuously()
    {
        final long baselineNs = measureCatchUpNs(0);
        final long contendedNs = measureCatchUpNs(GREEDY_COUNT);

        // The baseline is shorter than the millisecond after which a waiting request or response is retried.
        assertTrue(
            contendedNs < 2 * (baselineNs + MS_NS),
            contendedNs + " ns to catch up with greedy peers present, " + baselineNs + " without them");
        assertTrue(bytesToGreedyPeers < 20_000_000 * requestDurationNs / SECOND_NS + 1_000_000,
            bytesToGreedyPeers + " bytes were sent to unlisted peers in " + requestDurationNs + " ns");
    }

    /**
     * Publishes messages to node 1 while the given number of further members are partitioned, and then crashes node 1.
     * The partitioned members, which this method returns, can get the messages only by pull.
     */
    private static List<SimulatedNode> publishDuringPartition(
        final SimulatedCluster cluster, final int memberCount, final int count, final int length)
    {
        cluster.discardMessages().start(2 + memberCount).awaitMembers();
        final List<String> addresses = cluster.nodes().stream().map(SimulatedNode::address).toList();
        cluster.network().partition(addresses.subList(0, 2), addresses.subList(2, addresses.size()));
        cluster.run(6 * SECOND_NS);
        new Traffic(cluster).lengths(length, length).from(cluster.node(0).client(), count);
        cluster.runUntil(() -> cluster.node(1).client().receivedCount() == count, 10 * SECOND_NS);
        cluster.run(50 * MS_NS);
        cluster.crash(1);

        return cluster.nodes().subList(2, addresses.size());
    }

    private long measureCatchUpNs(final int greedyCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(1);
        final SimulatedNode late = publishDuringPartition(cluster, 1, MESSAGE_COUNT, 100).get(0);
        final List<ScriptedPeer> greedy = IntStream.range(0, greedyCount)
            .mapToObj((i) -> ScriptedPeers.add(cluster, "10.9.9." + i + ":1", 0xBAD00 + i)).toList();
        verifyAddresses(cluster, greedy);
        bytesToGreedyPeers = 0;
        final long startNs = cluster.network().nowNs();
        final Set<String> greedyAddresses = greedy.stream().map(ScriptedPeer::address).collect(Collectors.toSet());
        cluster.network().observer((nowNs, event, from, to, packet) ->
            bytesToGreedyPeers += event == NetworkEvent.SENT && greedyAddresses.contains(to) ? packet.length : 0);
        requestContinuously(cluster, greedy);
        cluster.run(20 * MS_NS);

        cluster.network().heal();

        cluster.runUntil(() -> late.client().receivedCount() > 0, 2 * SECOND_NS);
        final long elapsedNs = cluster.runUntil(() -> late.client().receivedCount() == MESSAGE_COUNT, SECOND_NS / 2);
        requestDurationNs = cluster.network().nowNs() - startNs;
        return elapsedNs;
    }

    /**
     * Makes the scripted peers acknowledge the address verification probes, which lifts the anti-amplification limit.
     */
    private static void verifyAddresses(final SimulatedCluster cluster, final List<ScriptedPeer> peers)
    {
        final SimulatedNode node = cluster.node(0);
        final WireTap tap = WireTap.on(cluster);
        peers.forEach((peer) -> peer.probe(node.address()));
        cluster.run(MS_NS);
        for (final ScriptedPeer peer : peers)
        {
            final long probe = tap.probes().stream()
                .filter((packet) -> packet.to().equals(peer.address())).findFirst().orElseThrow().number();
            peer.send(node.address(), peer.packet(PacketFlyweight.PUSH_ACK).to(node.nodeId()).ack(probe));
        }
        cluster.run(MS_NS);
    }

    private static void requestContinuously(final SimulatedCluster cluster, final List<ScriptedPeer> peers)
    {
        final SimulatedNode node = cluster.node(0);
        peers.forEach((peer) -> peer.send(node.address(), peer.packet(PacketFlyweight.PULL_REQUEST).to(node.nodeId())
            .range(node.nodeId(), 1, Long.MAX_VALUE)));
        if (!peers.isEmpty())
        {
            cluster.network().schedule(REQUEST_INTERVAL_NS, () -> requestContinuously(cluster, peers));
        }
    }

    @Tag("long")
    @Test
    void shouldServeMoreNodesThanResponseSlots()
    {
        final int memberCount = 70;
        final int messageCount = 300;
        final SimulatedCluster cluster = new SimulatedCluster(2)
            .set(EngineOption.LOG_LENGTH, 1 << 21).statusRows(0);
        final List<SimulatedNode> late = publishDuringPartition(cluster, memberCount, messageCount, 1_000);

        cluster.network().heal();

        cluster.runUntil(
            () -> late.stream().allMatch((node) -> node.client().receivedCount() == messageCount), 5 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }
}
