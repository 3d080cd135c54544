package io.hearsay.internal.scenario.failuredetection;

import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.testing.Seeded;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MINUTE_NS;
import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the accuracy of the failure detector. Packet loss and process pauses must not cause false positives, and a
 * crash must be detected within 5 s.
 */
class FailureDetectorAccuracyScenarioTest
{
    private static final long MAX_PAUSE_NS = 2 * SECOND_NS;
    private static final int NODES = 4;

    /** Returns the seeds for the long test, which simulates ten hours per seed. */
    static LongStream longSeeds()
    {
        final Long seed = Long.getLong("hearsay.sim.seed");
        return seed == null ? LongStream.rangeClosed(1, 10) : LongStream.of(seed);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldNotFailPeerUnderPacketLossAndPauses(final long seed)
    {
        final SimulatedCluster cluster = cluster(seed);
        final String lossyAddress = cluster.node(0).address();
        final SimulatedLink lossyLink = SimulatedLink.LAN.withLoss(0.3);
        for (int i = 1; i < NODES; i++)
        {
            cluster.network().link(lossyAddress, cluster.node(i).address(), lossyLink);
            cluster.network().link(cluster.node(i).address(), lossyAddress, lossyLink);
        }
        runWithPauses(cluster, 10 * SECOND_NS, 2 * MINUTE_NS);
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("longSeeds")
    void shouldNotFailPeerDuringTenHoursOfLossAndPauses(final long seed)
    {
        runWithPauses(cluster(seed), MINUTE_NS, 10 * 60 * MINUTE_NS);
    }

    @Tag("long")
    @Test
    void shouldNotFailPeersThatAreNotNeighborsUnderHeavyLoss()
    {
        final int size = 64;
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .set(EngineOption.LOG_LENGTH, 1 << 20).statusRows(0).withoutClients().start(size);
        cluster.runUntil(() -> liveCount(cluster) == size * (size - 1), 10 * SECOND_NS);
        cluster.link(SimulatedLink.LAN.withLoss(0.3));
        cluster.network().observer((nowNs, event, from, to, packet) ->
            assertEquals(size * (size - 1), liveCount(cluster), "A running peer was marked as down"));
        cluster.run(2 * MINUTE_NS);
    }

    /** Starts an idle cluster with 10% packet loss and waits until all nodes are connected. */
    private static SimulatedCluster cluster(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .set(EngineOption.LOG_LENGTH, 1 << 16).statusRows(0).withoutClients().start(NODES)
            .link(SimulatedLink.LAN.withLoss(0.1));
        cluster.runUntil(() -> liveCount(cluster) == NODES * (NODES - 1), 10 * SECOND_NS);
        return cluster;
    }

    /** Pauses each node at random intervals, and fails if any node marks a peer as down. */
    private static void runWithPauses(
        final SimulatedCluster cluster, final long meanIntervalNs, final long durationNs)
    {
        // A node probes a peer in the cycle in which it marks the peer as down, so checking on every datagram is
        // sufficient.
        cluster.network().observer((nowNs, event, from, to, packet) ->
            assertEquals(NODES * (NODES - 1), liveCount(cluster), "A running peer was marked as down"));
        final SplittableRandom random = new SplittableRandom(cluster.network().seed());
        cluster.nodes().forEach((node) -> pauseLater(cluster, node, random, meanIntervalNs));
        cluster.run(durationNs);
    }

    private static int liveCount(final SimulatedCluster cluster)
    {
        int count = 0;
        for (final SimulatedNode node : cluster.nodes())
        {
            count += node.agent().state().peers.livePeerCount();
        }

        return count;
    }

    private static void pauseLater(
        final SimulatedCluster cluster, final SimulatedNode node, final SplittableRandom random, final long intervalNs)
    {
        cluster.network().schedule(
            MAX_PAUSE_NS + random.nextLong(2 * intervalNs),
            () ->
            {
                node.pause(random.nextLong(MAX_PAUSE_NS));
                pauseLater(cluster, node, random, intervalNs);
            });
    }

    /**
     * All packets sent to the node during its pause are dropped, so the node must probe its peers before it judges
     * them.
     */
    @Test
    void shouldNotFailPeersAfterLocalPause()
    {
        final SimulatedCluster cluster = cluster(1);
        final SimulatedNode node = cluster.node(0);
        final List<String> others = cluster.nodes().stream().map(SimulatedNode::address).skip(1).toList();
        cluster.network().observer((nowNs, event, from, to, packet) ->
            assertEquals(NODES - 1, node.agent().state().peers.livePeerCount()));
        for (int i = 0; i < Seeded.count(3, 50); i++)
        {
            cluster.network().partition(List.of(node.address()), others);
            node.pause(MINUTE_NS);
            cluster.run(MINUTE_NS - MS_NS);
            cluster.network().heal();
            cluster.run(4 * SECOND_NS);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDetectCrashWithinFiveSeconds(final boolean isBusy)
    {
        final int seeds = Seeded.count(20, 200);
        int lateCount = 0;
        for (int seed = 1; seed <= seeds; seed++)
        {
            final SimulatedCluster cluster = new SimulatedCluster(seed)
                .set(EngineOption.LOG_LENGTH, 1 << 16).statusRows(0).start(2)
                .link(SimulatedLink.LAN.withLoss(0.1));
            cluster.run(5 * SECOND_NS + new SplittableRandom(seed).nextLong(3 * SECOND_NS));
            if (isBusy)
            {
                cluster.node(1).client().offer("last words");
                cluster.run(MS_NS);
            }
            cluster.crash(1);
            lateCount += cluster.runUntil(
                () -> cluster.node(0).counter(CounterDescriptor.PEERS_LIVE) == 0, 10 * SECOND_NS) > 5 * SECOND_NS ?
                1 : 0;
        }
        assertTrue(lateCount <= seeds / 100, lateCount + " of " + seeds + " crashes took more than 5 s to detect");
    }
}
