package io.hearsay.internal.scenario.journal;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;

import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests a permanent journal failure. The node must continue without delaying its peers, and must fetch the messages
 * that are missing from its journal after a restart.
 */
class JournalFailureScenarioTest
{
    private static final int LOG_LENGTH = 1 << 17;
    private static final int MESSAGES = 5_000;

    @Test
    void shouldContinueWithoutFailedJournalAndCatchUpAfterRestart()
    {
        final SimulatedCluster cluster = new SimulatedCluster(1)
            .set(EngineOption.LOG_LENGTH, LOG_LENGTH).rings(1 << 16, 1 << 18).discardMessages().journals().start(3);
        final SimulatedNode node = cluster.node(2);
        publish(cluster, 100);
        cluster.journal(2).fail();

        final long startNs = cluster.network().nowNs();
        publish(cluster, MESSAGES);

        assertTrue(cluster.network().nowNs() - startNs < SECOND_NS, "The failed journal delayed the other nodes");
        assertEquals(100, node.messages(CounterDescriptor.JOURNAL_APPENDED));
        assertEquals(100, cluster.journal(2).appendedCount());
        assertEquals(MESSAGES, node.counter(CounterDescriptor.JOURNAL_SKIPPED));
        assertEquals(0, node.counter(CounterDescriptor.JOURNAL_BACK_PRESSURED));
        cluster.settle(10 * SECOND_NS);

        cluster.crash(2);
        final SimulatedNode restarted = cluster.restart(2);
        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);
        assertEquals(100, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));
        assertEquals(MESSAGES, restarted.client().receivedCount());
        assertEquals(100 + MESSAGES, cluster.journal(2).appendedCount());
        cluster.settle(10 * SECOND_NS);
        cluster.assertNoErrors();
    }

    private static void publish(final SimulatedCluster cluster, final int count)
    {
        final Traffic traffic = new Traffic(cluster).lengths(100, 100).from(cluster.node(0).client(), count);
        cluster.runUntil(traffic::isComplete, 30 * SECOND_NS);
    }
}
