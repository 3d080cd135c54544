package io.hearsay.internal.scenario.journal;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests the start position of a node with a journal. A new node receives no history, whereas a restarted node resumes
 * every stream where it stopped.
 */
class JournalStartPositionScenarioTest
{
    private static final int LOG_LENGTH = 64 * 1024;
    private static final int LENGTH = 200;
    private static final int COUNT = 1_000;

    @ParameterizedTest
    @Sweep(value = "2, 3, 0.05", whenLong = {"1, 3, 0", "3, 6, 0.05"})
    void shouldNotDeliverJournaledHistoryToNewNode(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(seed, nodeCount, loss);
        final SimulatedNode joiner = join(cluster);
        assertEquals(0, joiner.client().receivedCount());

        publish(cluster, 0, COUNT);
        cluster.run(15 * SECOND_NS);

        assertEquals(COUNT, joiner.client().receivedCount());
        assertNoGaps(cluster, joiner);
    }

    /** The journal contains no message of the stream, so only the stored start position shows where to resume. */
    @ParameterizedTest
    @Sweep(value = {"11, 0, false", "14, 0.05, true"}, whenLong = {"12, 0.05, false", "13, 0, true"})
    void shouldResumeStreamOfWhichNoMessageWasJournaled(
        final long seed, final double loss, final boolean hasPublisherCrashed)
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(seed, 3, loss);
        final long origin = cluster.node(0).nodeId();
        final int index = join(cluster).index();
        assertEquals(0, cluster.journal(index).appendedCount());
        cluster.crash(index);
        cluster.run(10 * SECOND_NS);
        publish(cluster, 0, COUNT);
        cluster.runUntil(cluster.node(0).client()::isConfirmed, 10 * SECOND_NS);
        if (hasPublisherCrashed)
        {
            cluster.crash(0);
        }
        cluster.run(SECOND_NS);

        final SimulatedNode restarted = cluster.restart(index);
        cluster.run(20 * SECOND_NS);

        assertEquals(COUNT, restarted.client().receivedCount());
        assertFalse(cluster.journal(index).wasAppended(origin, 1 + COUNT));
        assertTrue(cluster.journal(index).wasAppended(origin, 1 + COUNT + 1));
        assertNoGaps(cluster, restarted);
    }

    @Test
    void shouldNotFetchMessagesBeforeStartPositionAfterRestart()
    {
        final SimulatedCluster cluster = clusterWithDeadOrigin(33, 3, 0);
        final int index = join(cluster).index();
        publish(cluster, 0, 10);
        cluster.run(SECOND_NS);

        for (int i = 0; i < 2; i++)
        {
            cluster.crash(index);
            final SimulatedNode restarted = cluster.restart(index);
            cluster.run(20 * SECOND_NS);

            assertEquals(10, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));
            assertEquals(0, restarted.client().receivedCount());
            assertNoGaps(cluster, restarted);
        }
    }

    /** A restarted node catches up on all origins, including origins that first published while the node was down. */
    @Test
    void shouldCatchUpFullyAfterDowntime()
    {
        final SimulatedCluster cluster = start(new SimulatedCluster(41), 3, 0.01);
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

        assertNoGaps(cluster, restarted);
    }

    /** Starts a cluster whose journals contain messages from node 0 and node 1, and then crashes node 1. */
    private static SimulatedCluster clusterWithDeadOrigin(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = start(new SimulatedCluster(seed), nodeCount, loss);
        publish(cluster, 1, COUNT);
        publish(cluster, 0, COUNT);
        cluster.runUntil(
            () -> cluster.node(0).client().isConfirmed() && cluster.node(1).client().isConfirmed(), 20 * SECOND_NS);
        cluster.crash(1);
        cluster.run(SECOND_NS);
        return cluster;
    }

    /** Adds a node, and runs the cluster until the node has learned of every stream. */
    private static SimulatedNode join(final SimulatedCluster cluster)
    {
        final SimulatedNode joiner = cluster.add();
        joiner.attach(new SimulatedClient());
        cluster.discoverAll();
        cluster.run(15 * SECOND_NS);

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
