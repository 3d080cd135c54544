package io.hearsay.internal.scenario.failuredetection;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Verifies that an unreachable seed address costs only occasional probes and does not delay traffic between live nodes.
 * <p>
 * Motivated by Hyperledger Fabric, where one unreachable bootstrap address blocked a loop that all peers shared.
 */
class UnreachableSeedsScenarioTest
{
    private static final long ROUND_TRIP_NS = 110_000;
    private static final int NODES = 4;
    private static final int MESSAGES = 40;

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 10", "3, 10", "4, 40"})
    void shouldNotDelayLiveNodes(final long seed, final int unreachableCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed);
        final List<String> unreachableSeeds = startWithUnreachableSeeds(cluster, unreachableCount);
        cluster.run(5 * SECOND_NS);
        assertEquals(NODES * (NODES - 1), cluster.sum(CounterDescriptor.PEERS_LIVE));
        final WireTap tap = WireTap.on(cluster);
        final long fromNs = cluster.network().nowNs();
        for (int i = 0; i < MESSAGES; i++)
        {
            assertTrue(cluster.node(i % NODES).client().offer("message " + i));
            final long elapsedNs = cluster.runUntil(cluster::isComplete, MS_NS);
            assertTrue(elapsedNs < ROUND_TRIP_NS, "Elapsed time: " + elapsedNs);
            cluster.run(2 * MS_NS);
        }

        assertEquals(MESSAGES * (NODES - 1), tap.pushes().size());
        assertEquals(0, cluster.sum(CounterDescriptor.PUSHES_WITHOUT_MAJORITY));
        assertEquals(MESSAGES, cluster.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        cluster.run(10 * SECOND_NS);
        final long seconds = (cluster.network().nowNs() - fromNs) / SECOND_NS + 1;
        for (final String seedAddress : unreachableSeeds)
        {
            final List<WireTap.Packet> sent = tap.select((packet) -> packet.to().equals(seedAddress));
            assertEquals(tap.probes().stream().filter((packet) -> packet.to().equals(seedAddress)).toList(), sent);
            // A node that must not start a cluster yet also tries a new flow every second.
            final int flowCount = unreachableCount > NODES ? 2 : 1;
            assertTrue(sent.size() >= NODES * 8 && sent.size() <= flowCount * NODES * seconds,
                sent.size() + " probes");
        }
        assertEquals(NODES * (NODES - 1), cluster.sum(CounterDescriptor.PEERS_LIVE));
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @CsvSource({"11, 1", "12, 10", "13, 40"})
    void shouldNotDelayLiveNodesBeforeSeedsTimeOut(final long seed, final int unreachableCount)
    {
        // Publish before the unreachable addresses time out. The live nodes have already acknowledged their first
        // probe.
        final SimulatedCluster cluster = new SimulatedCluster(seed);
        startWithUnreachableSeeds(cluster, unreachableCount);
        cluster.run(MS_NS);
        for (final SimulatedNode node : cluster.nodes())
        {
            assertTrue(node.client().offer("of " + node.index()));
        }

        final long elapsedNs = cluster.runUntil(cluster::isComplete, 4 * SECOND_NS);

        assertTrue(elapsedNs < ROUND_TRIP_NS, "Elapsed time: " + elapsedNs);
        cluster.run(5 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.DELIVERY_TIMEOUTS));
        assertEquals(NODES, cluster.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        cluster.assertNoErrors();
    }

    private static List<String> startWithUnreachableSeeds(final SimulatedCluster cluster, final int unreachableCount)
    {
        final List<String> addresses = new ArrayList<>();
        for (int i = 0; i < NODES; i++)
        {
            addresses.add(cluster.add().attach(new SimulatedClient()).node().address());
        }
        final List<String> unreachableSeeds = new ArrayList<>();
        for (int i = 0; i < unreachableCount; i++)
        {
            unreachableSeeds.add("10.9.9." + i + ":7400");
        }
        addresses.addAll(unreachableSeeds);
        cluster.nodes().forEach((node) -> node.agent().discovered(addresses.toArray(new String[0])));
        return unreachableSeeds;
    }
}
