package io.hearsay.internal.scenario.pull;

import java.util.List;
import java.util.SplittableRandom;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.ScriptedPeer;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.ScriptedPeers;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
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
        assertEquals(0, cluster.sum(CounterDescriptor.BELOW_BASE));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(List.of(used[0], used[1]), List.of(usedLengths(cluster)[0], usedLengths(cluster)[1]));
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void shouldNotRefetchMessagesOfEvictedOrigin(final long seed)
    {
        final int count = 10;
        final SimulatedCluster cluster = twoNodes(seed);
        cluster.run(300 * MS_NS);
        final SimulatedNode smallLogNode = cluster.node(0);
        final SimulatedNode largeLogNode = cluster.node(1);
        final ScriptedPeer origin = ScriptedPeers.add(cluster, "10.9.9.9:9", 0x0419L);
        ScriptedPeers.expectMessages(cluster, origin.nodeId(), count + 1);
        for (int i = 1; i <= count; i++)
        {
            origin.send(
                cluster.node(i % 2).address(), origin.messages(PacketFlyweight.PUSH_MESSAGE, origin.nodeId(), i, 1));
            cluster.run(10 * MS_NS);
        }
        cluster.runUntil(() -> smallLogNode.client().messages().size() == count &&
            largeLogNode.client().messages().size() == count, 2 * SECOND_NS);
        for (int i = 0; i < 150; i++)
        {
            offer(largeLogNode, 1_000);
            cluster.run(2 * MS_NS);
        }
        // Block the other node's syncs, because their advertisements would keep the origin from expiring.
        cluster.network().block(largeLogNode.address(), smallLogNode.address());
        cluster.runIdle(3 * SECOND_NS);
        assertNull(smallLogNode.agent().state().store.origins().find(origin.nodeId()));
        assertEquals(0, largeLogNode.counter(CounterDescriptor.ORIGINS_EVICTED));
        final long requests = smallLogNode.counter(CounterDescriptor.REQUESTS_SENT);
        cluster.network().heal();

        QuiescenceCheck.assertQuiescent(cluster, 10);

        assertEquals(count, receivedCount(smallLogNode, origin));
        assertEquals(requests, smallLogNode.counter(CounterDescriptor.REQUESTS_SENT));
        origin.send(smallLogNode.address(), origin.messages(PacketFlyweight.PULL_RESPONSE, origin.nodeId(), 1, count));
        cluster.run(MS_NS);
        assertEquals(
            count, smallLogNode.counter(CounterDescriptor.BELOW_BASE),
            "Previously received messages should be recognized and dropped");
        origin.send(
            largeLogNode.address(), origin.messages(PacketFlyweight.PUSH_MESSAGE, origin.nodeId(), count + 1, 1));
        cluster.runUntil(() -> receivedCount(smallLogNode, origin) == count + 1, 2 * SECOND_NS);
        assertEquals(List.of(), smallLogNode.client().gaps());
        QuiescenceCheck.assertQuiescent(cluster, 5);
        assertEquals(count + 1, receivedCount(smallLogNode, origin));
    }

    private static SimulatedCluster twoNodes(final long seed)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .set(EngineOption.ORIGIN_LINGER, SECOND_NS).set(EngineOption.LOG_LENGTH, SMALL);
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

    private static long receivedCount(final SimulatedNode node, final ScriptedPeer origin)
    {
        return node.client().messages().stream().filter((message) -> message.origin() == origin.nodeId()).count();
    }
}
