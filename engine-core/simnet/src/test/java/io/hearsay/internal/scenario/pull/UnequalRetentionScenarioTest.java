package io.hearsay.internal.scenario.pull;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests peers with different log sizes. A node requests only messages that it has never received, so evicted messages
 * are not fetched again.
 * <p>
 * Motivated by Hyperledger Fabric, where a peer kept pulling old messages that it had already received and discarded.
 */
class UnequalRetentionScenarioTest
{
    private static final int SMALL = 64 * 1024;
    private static final int LARGE = 1024 * 1024;

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 4, 5})
    void shouldBecomeQuiescentWhenPeersRetainDifferentAmounts(final long seed)
    {
        final SimulatedCluster cluster = twoNodes(seed);
        cluster.run(300 * MS_NS);
        final SplittableRandom random = new SplittableRandom(seed);
        final int count = 300;
        for (int i = 0; i < count; i++)
        {
            offer(cluster.node(random.nextInt(2)), random.nextInt(400, 1_200));
            cluster.run(random.nextLong(2 * MS_NS));
        }
        cluster.runUntil(cluster::isComplete, SECOND_NS);
        cluster.run(SECOND_NS);
        final long[] used = usedLengths(cluster);
        assertTrue(used[0] <= SMALL && used[1] > 2 * SMALL, "The two nodes should retain different amounts of data");

        QuiescenceCheck.assertQuiescent(cluster, 20);

        assertEquals(count, cluster.node(0).client().messages().size() + cluster.node(1).client().messages().size());
        assertEquals(0, cluster.sum(CounterDescriptor.DUPLICATES_DROPPED));
        assertEquals(0, cluster.sum(CounterDescriptor.DUPLICATES_DROPPED));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(List.of(used[0], used[1]), List.of(usedLengths(cluster)[0], usedLengths(cluster)[1]));
    }

    private static SimulatedCluster twoNodes(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).set(EngineOption.LOG_LENGTH, SMALL);
        cluster.add().attach(new SimulatedClient());
        cluster.set(EngineOption.LOG_LENGTH, LARGE);
        cluster.add().attach(new SimulatedClient());
        cluster.discoverAll();
        assertNotEquals(cluster.node(0).nodeId(), cluster.node(1).nodeId());
        return cluster;
    }

    private static void offer(final SimulatedNode node, final int length)
    {
        assertTrue(node.client().offer(0, PublicationDescriptor.RELIABLE, new byte[length]));
    }

    private static long[] usedLengths(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.counter(CounterDescriptor.LOG_USED)).toArray();
    }
}
