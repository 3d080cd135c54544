package io.hearsay.internal.scenario.journal;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.simnet.SimulatedLink;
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
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests how much journaled history a new node receives. The <code>joinHistory</code> option limits the number of
 * earlier messages per origin, whereas a returning node receives every message that it missed.
 */
class JoinHistoryScenarioTest
{
    private static final int LOG_LENGTH = 64 * 1024;
    private static final int LENGTH = 200;
    private static final int COUNT = 1_000;

    @ParameterizedTest
    @CsvSource({"1, 3, 0", "2, 3, 0.05", "3, 12, 0.05"})
    void shouldReceiveOnlyNewMessagesWhenHistoryIsDisabled(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(seed, nodeCount, loss);
        final SimulatedNode joiner = join(cluster, 0);
        cluster.runIdle(20 * SECOND_NS);
        assertEquals(0, joiner.client().receivedCount());
        assertEquals(2 * COUNT, joiner.messages(CounterDescriptor.HISTORY_SKIPPED));

        publish(cluster, 0, COUNT);

        cluster.runUntil(() -> joiner.client().receivedCount() == COUNT, 20 * SECOND_NS);
        assertNoGaps(cluster, joiner);
        assertEquals(2 * COUNT, joiner.messages(CounterDescriptor.HISTORY_SKIPPED));
    }

    /** The node joins during a stream, and may also receive a few messages that were in flight when it joined. */
    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13, 14, 15})
    void shouldReceiveRemainderOfStreamInProgress(final long seed)
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(seed, 3, 0.1);
        final SimulatedNode joiner = join(cluster, 0);

        publish(cluster, 0, COUNT);

        cluster.runIdle(20 * SECOND_NS);
        assertEquals(3 * COUNT, joiner.client().receivedCount() + joiner.messages(CounterDescriptor.HISTORY_SKIPPED));
        assertTrue(
            joiner.client().receivedCount() > COUNT - 100,
            "Too few messages were received: " + joiner.client().receivedCount());
        assertTrue(
            joiner.client().receivedCount() <= COUNT + 64, "Messages received: " + joiner.client().receivedCount());
        assertNoGaps(cluster, joiner);
    }

    @ParameterizedTest
    @CsvSource({"21, 3, 0", "22, 3, 0.05", "23, 12, 0.05"})
    void shouldReceiveConfiguredHistoryPerOrigin(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(seed, nodeCount, loss);

        final SimulatedNode joiner = join(cluster, 300);

        cluster.runUntil(() -> joiner.client().receivedCount() == 600, 20 * SECOND_NS);
        cluster.runIdle(20 * SECOND_NS);
        assertEquals(600, joiner.client().receivedCount());
        assertEquals(2 * COUNT - 600, joiner.messages(CounterDescriptor.HISTORY_SKIPPED));
        assertNoGaps(cluster, joiner);
    }

    @Test
    void shouldReceiveFullHistoryByDefault()
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(31, 3, 0);

        final SimulatedNode joiner = join(cluster, EngineOption.JOIN_HISTORY.defaultValue());

        cluster.runUntil(() -> joiner.client().receivedCount() == 2 * COUNT, 20 * SECOND_NS);
        assertNoGaps(cluster, joiner);
        assertEquals(0, joiner.messages(CounterDescriptor.HISTORY_SKIPPED));
    }

    /** Fetching history must not cause new messages to be rejected, even if the receive window is small. */
    @Test
    void shouldAcceptNewMessagesWhileFetchingHistoryLargerThanWindow()
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(32, 3, 0);
        publish(cluster, 0, 2 * COUNT);
        cluster.journal(0).readDelay(20 * MS_NS);
        cluster.journal(2).readDelay(20 * MS_NS);
        cluster.set(EngineOption.RECEIVE_WINDOW, 1_024);

        final SimulatedNode joiner = join(cluster, 10 * COUNT);
        cluster.runUntil(() -> joiner.client().receivedCount() > COUNT, 10 * SECOND_NS);
        publish(cluster, 0, 100);

        assertTrue(
            joiner.client().receivedCount() < 3 * COUNT, "The catch-up finished too quickly to exercise this case");
        cluster.runUntil(() -> joiner.client().receivedCount() == 4 * COUNT + 100, 20 * SECOND_NS);
        assertEquals(0, joiner.counter(CounterDescriptor.REJECTED_BEYOND_WINDOW));
        assertNoGaps(cluster, joiner);
    }

    /** History that a node skipped when it first joined must remain skipped after restarts. */
    @Test
    void shouldNotFetchMoreHistoryAfterRestart()
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(33, 3, 0);
        final SimulatedNode joiner = join(cluster, 300);
        cluster.runUntil(() -> joiner.client().receivedCount() == 600, 20 * SECOND_NS);
        cluster.runIdle(10 * SECOND_NS);
        final int index = cluster.nodes().indexOf(joiner);
        for (int i = 0; i < 2; i++)
        {
            cluster.crash(index);
            final SimulatedNode restarted = cluster.restart(index);
            cluster.runIdle(20 * SECOND_NS);
            assertEquals(600, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));
            assertEquals(0, restarted.client().receivedCount());
            assertEquals(2 * COUNT - 600, restarted.messages(CounterDescriptor.HISTORY_SKIPPED));
        }
    }

    /** A restarted node catches up on all origins, including origins that first published while the node was down. */
    @Test
    void shouldCatchUpFullyAfterDowntime()
    {
        final SimulatedCluster cluster = start(new SimulatedCluster(41).set(EngineOption.JOIN_HISTORY, 0), 3, 0.01);
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, COUNT);
        cluster.stop(1);
        cluster.restart(1);
        publish(cluster, 1, COUNT);
        cluster.runUntil(() -> cluster.node(0).client().receivedCount() == COUNT, 10 * SECOND_NS);
        final SimulatedNode restarted = cluster.restart(2);
        assertEquals(10, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));

        cluster.runUntil(() -> restarted.client().receivedCount() == 2 * COUNT, 30 * SECOND_NS);

        assertEquals(0, restarted.messages(CounterDescriptor.HISTORY_SKIPPED));
        assertNoGaps(cluster, restarted);
    }

    /** The history limit does not apply to messages that an established member missed during a partition. */
    @Test
    void shouldReceiveAllMessagesOfOriginThatStartedAfterJoin()
    {
        final SimulatedCluster cluster = start(new SimulatedCluster(42).set(EngineOption.JOIN_HISTORY, 0), 3, 0);
        cluster.runIdle(61 * SECOND_NS);
        final SimulatedNode partitioned = cluster.node(2);
        cluster.network().block(cluster.node(0).address(), partitioned.address());
        cluster.network().block(cluster.node(1).address(), partitioned.address());
        publish(cluster, 0, COUNT);
        cluster.run(SECOND_NS);
        assertEquals(0, partitioned.client().receivedCount());
        cluster.network().heal();

        cluster.runUntil(() -> partitioned.client().receivedCount() == COUNT, 20 * SECOND_NS);

        assertEquals(0, partitioned.messages(CounterDescriptor.HISTORY_SKIPPED));
        assertNoGaps(cluster, partitioned);
    }

    /** Starts a cluster whose journals contain messages from node 0 and node 1, and then crashes node 1. */
    private static SimulatedCluster clusterWithDeadOrigin(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = start(new SimulatedCluster(seed), nodeCount, loss);
        publish(cluster, 1, COUNT);
        publish(cluster, 0, COUNT);
        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);
        cluster.crash(1);
        cluster.run(SECOND_NS);
        return cluster;
    }

    private static SimulatedNode join(final SimulatedCluster cluster, final long history)
    {
        cluster.set(EngineOption.JOIN_HISTORY, history);
        final SimulatedNode joiner = cluster.add();
        joiner.attach(new SimulatedClient());
        cluster.discoverAll();
        return joiner;
    }

    private static SimulatedCluster start(final SimulatedCluster cluster, final int nodeCount, final double loss)
    {
        cluster.set(EngineOption.LOG_LENGTH, LOG_LENGTH).rings(1 << 16, 1 << 18).discardMessages().journals()
            .link(SimulatedLink.LAN.withLoss(loss)).start(nodeCount);
        cluster.run(300 * MS_NS);
        return cluster;
    }

    /** Publishes messages at intervals of 100 microseconds, waiting whenever the node applies back pressure. */
    private static void publish(final SimulatedCluster cluster, final int node, final int count)
    {
        final byte[] payload = new byte[LENGTH];
        for (int i = 0; i < count; i++)
        {
            final SimulatedClient client = cluster.node(node).client();
            cluster.runUntil(
                () -> client.offer(0, PublicationDescriptor.RELIABLE, payload), 30 * SECOND_NS);
            cluster.run(MS_NS / 10);
        }
    }

    private static void assertNoGaps(final SimulatedCluster cluster, final SimulatedNode node)
    {
        assertEquals(List.of(), node.client().gaps());
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.assertNoErrors();
    }
}
