package io.hearsay.internal.scenario.failuredetection;

import java.util.ArrayList;
import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the failure detector after most of the cluster has crashed. Probes to the failed peers must not use up the
 * probe rate limit that is needed to monitor the remaining peers.
 */
class MassFailureScenarioTest
{
    private static final int NODES = 160;
    private static final int SURVIVORS = 4;

    @Test
    void shouldDetectJoinsAndFailuresWhileMostPeersAreDown()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .dutyCycle(5 * MS_NS).busyCycle(500_000)
            .set(EngineOption.LOG_LENGTH, 65_536).set(EngineOption.MAX_ORIGINS, 16)
            .statusRows(0).start(NODES);
        cluster.run(4 * SECOND_NS);
        final SimulatedNode node = cluster.node(0);
        assertEquals(NODES - 1, node.counter(CounterDescriptor.PEERS_LIVE));
        for (int i = SURVIVORS; i < NODES; i++)
        {
            cluster.crash(i);
        }
        cluster.runIdle(20 * SECOND_NS);
        assertEquals(SURVIVORS - 1, node.counter(CounterDescriptor.PEERS_LIVE));
        final WireTap tap = WireTap.on(cluster);

        final SimulatedNode joiner = cluster.add();
        final List<String> addresses = new ArrayList<>(cluster.nodes().stream().map(SimulatedNode::address).toList());
        node.agent().discovered(addresses.toArray(String[]::new));
        cluster.run(1_500 * MS_NS);
        assertEquals(SURVIVORS, node.counter(CounterDescriptor.PEERS_LIVE), "The new node should be live");

        cluster.crash(1);
        cluster.network().block(node.address(), joiner.address());
        cluster.network().block(joiner.address(), node.address());
        cluster.runIdle(7 * SECOND_NS);
        assertEquals(
            SURVIVORS - 2, node.counter(CounterDescriptor.PEERS_LIVE),
            "The crashed node and the partitioned node should both be detected");

        cluster.restart(SURVIVORS);
        cluster.run(4 * SECOND_NS);
        assertEquals(SURVIVORS - 1, node.counter(CounterDescriptor.PEERS_LIVE), "The restarted node should be live");

        final long probes = tap.probes().stream().filter((probe) -> probe.from().equals(node.address())).count();
        assertTrue(probes <= 1_400, "The probe count exceeds the limit of 100 per second: " + probes);
        cluster.assertNoErrors();
    }
}
