package io.hearsay.internal.scenario.push;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests push and pull separately, so that neither mechanism can mask a defect in the other.
 * <p>
 * Motivated by Hyperledger Fabric, whose gossip tests exercised push and pull only in combination.
 */
class PushOnlyAndPullOnlyScenarioTest
{
    private static final int MESSAGES = 50;

    @ParameterizedTest
    @CsvSource({"1, 2, 0", "2, 5, 0.1", "3, 12, 0", "4, 12, 0.1", "5, 20, 0.05"})
    void shouldDeliverAllMessagesUsingOnlyPull(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = startCluster(seed, nodeCount, loss, 0);
        final WireTap tap = WireTap.on(cluster);
        new Traffic(cluster).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == expectedCount(nodeCount), 5 * SECOND_NS);

        assertEquals(List.of(), tap.pushes());
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(expectedCount(nodeCount), cluster.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.link(SimulatedLink.LAN);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @CsvSource({"11, 2", "12, 5", "13, 9"})
    void shouldDeliverAllMessagesUsingOnlyPush(final long seed, final int nodeCount)
    {
        // All syncs are dropped, so messages can arrive only by push.
        final SimulatedCluster cluster = startCluster(seed, nodeCount, 0, 255);
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PULL_SYNC);
        new Traffic(cluster).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == expectedCount(nodeCount), SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(expectedCount(nodeCount), cluster.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(0, cluster.since(CounterDescriptor.REQUESTS_SENT));
        assertEquals(nodeCount * MESSAGES, cluster.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        cluster.assertNoErrors();
    }

    @ParameterizedTest
    @CsvSource({"21, 30, 0", "22, 30, 0.05", "23, 40, 0"})
    void shouldPullMessagesThatRandomPushesMiss(final long seed, final int nodeCount, final double loss)
    {
        // Each node pushes to three random peers, so some nodes are never selected even without a hop limit.
        final SimulatedCluster cluster = startCluster(seed, nodeCount, loss, 255);
        for (int i = 0; i < MESSAGES; i++)
        {
            assertTrue(cluster.node(i % nodeCount).client().offer("message " + i));
            cluster.run(2 * MS_NS);
        }

        cluster.runUntil(() -> receivedCount(cluster) == (long)MESSAGES * (nodeCount - 1), 5 * SECOND_NS);

        final long pushed = cluster.messages(CounterDescriptor.MESSAGES_BY_PUSH);
        final long pulled = cluster.messages(CounterDescriptor.MESSAGES_BY_PULL);
        assertEquals((long)MESSAGES * (nodeCount - 1), pushed + pulled);
        assertTrue(pushed > pulled && pulled > 0, pushed + " by push, " + pulled + " by pull");
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }

    private static SimulatedCluster startCluster(
        final long seed, final int nodeCount, final double loss, final int eagerHops)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .set(EngineOption.FULL_MESH_MAX_PEERS, 8).set(EngineOption.EAGER_HOPS, eagerHops).start(nodeCount);
        cluster.awaitMembers().mark();
        return cluster.link(SimulatedLink.LAN.withLoss(loss));
    }

    private static long expectedCount(final int nodeCount)
    {
        return (long)nodeCount * (nodeCount - 1) * MESSAGES;
    }

    private static long receivedCount(final SimulatedCluster cluster)
    {
        return cluster.nodes().stream().mapToLong((node) -> node.client().messages().size()).sum();
    }
}
