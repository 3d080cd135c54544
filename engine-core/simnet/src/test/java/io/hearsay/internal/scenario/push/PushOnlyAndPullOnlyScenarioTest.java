package io.hearsay.internal.scenario.push;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.QuiescenceCheck;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Tests push and pull separately, so that neither mechanism can mask a defect in the other.
 * <p>
 * Motivated by Hyperledger Fabric, whose gossip tests exercised push and pull only in combination.
 */
class PushOnlyAndPullOnlyScenarioTest
{
    private static final int MESSAGES = 50;

    @ParameterizedTest
    @Sweep(value = {"1, 2, 0", "2, 5, 0.1", "3, 12, 0"}, whenLong = {"4, 12, 0.1", "5, 20, 0.05"})
    void shouldDeliverAllMessagesUsingOnlyPull(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = startCluster(seed, nodeCount, loss);
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PUSH_MESSAGE);
        new Traffic(cluster).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == expectedCount(nodeCount), 5 * SECOND_NS);

        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(expectedCount(nodeCount), cluster.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.link(SimulatedLink.LAN).network().filter(null);
        QuiescenceCheck.assertQuiescent(cluster, 2);
    }

    @ParameterizedTest
    @CsvSource({"11, 2", "12, 5", "13, 9"})
    void shouldDeliverAllMessagesUsingOnlyPush(final long seed, final int nodeCount)
    {
        // All syncs are dropped, so messages can arrive only by push.
        final SimulatedCluster cluster = startCluster(seed, nodeCount, 0);
        cluster.network().filter((from, to, packet) -> WireTap.type(packet) != PacketFlyweight.PULL_SYNC);
        new Traffic(cluster).fromAll(MESSAGES);

        cluster.runUntil(() -> receivedCount(cluster) == expectedCount(nodeCount), SECOND_NS);
        cluster.run(SECOND_NS);

        assertEquals(expectedCount(nodeCount), cluster.messages(CounterDescriptor.MESSAGES_BY_PUSH));
        assertEquals(0, cluster.messages(CounterDescriptor.MESSAGES_BY_PULL));
        assertEquals(0, cluster.sent(PacketFlyweight.PULL_REQUEST));
        assertEquals(nodeCount * MESSAGES, cluster.messages(CounterDescriptor.MESSAGES_CONFIRMED));
        cluster.assertNoErrors();
    }

    private static SimulatedCluster startCluster(
        final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed).start(nodeCount);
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
