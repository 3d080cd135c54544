package io.hearsay.internal.scenario.journal;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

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

    @Test
    void shouldNotDeliverMessageBeforeItIsJournaled()
    {
        final SimulatedCluster cluster = new SimulatedCluster(2).journals().start(3);
        final SimulatedNode node = cluster.node(2);
        publish(cluster, 10);
        cluster.journal(2).full(true);

        assertTrue(cluster.node(0).client().offer(0, PublicationDescriptor.RELIABLE, new byte[16]));
        cluster.run(SECOND_NS / 2);
        assertEquals(11, cluster.node(1).client().receivedCount());
        assertEquals(10, node.client().receivedCount());

        cluster.journal(2).full(false);
        cluster.run(SECOND_NS / 100);
        assertEquals(11, node.client().receivedCount());
        assertEquals(11, cluster.journal(2).appendedCount());
    }

    @Test
    void shouldKeepDeliveringWhileJournalIsStalled()
    {
        final SimulatedCluster cluster = new SimulatedCluster(3).journals().start(3);
        cluster.journal(2).full(true);

        publish(cluster, 10);
        final long startNs = cluster.network().nowNs();
        publish(cluster, 10);

        assertTrue(cluster.network().nowNs() - startNs < SECOND_NS / 10, "Each message waited for the journal");
        assertEquals(20, cluster.node(2).client().receivedCount());
        assertEquals(0, cluster.journal(2).appendedCount());
        assertEquals(1, cluster.node(2).counter(CounterDescriptor.JOURNAL_STALLS));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 0.2})
    void shouldNotRedeliverSkippedMessagesAfterRestart(final double lossRate)
    {
        final SimulatedCluster cluster = new SimulatedCluster(4)
            .set(EngineOption.LOG_LENGTH, LOG_LENGTH).rings(1 << 16, 1 << 18).discardMessages().journals()
            .link(SimulatedLink.LAN.withLoss(lossRate)).start(3);
        publish(cluster, 100);
        cluster.journal(2).full(true);
        final Traffic traffic = new Traffic(cluster).lengths(100, 100).from(cluster.node(0).client(), MESSAGES);
        cluster.runUntil(
            () -> cluster.node(2).counter(CounterDescriptor.JOURNAL_SKIPPED) > MESSAGES / 2, 120 * SECOND_NS);
        cluster.journal(2).full(false);
        cluster.runUntil(traffic::isComplete, 120 * SECOND_NS);

        cluster.crash(2);
        final SimulatedNode restarted = cluster.restart(2);
        cluster.run(20 * SECOND_NS);
        publish(cluster, 1);

        assertEquals(1, restarted.client().receivedCount());
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    private static void publish(final SimulatedCluster cluster, final int count)
    {
        final Traffic traffic = new Traffic(cluster).lengths(100, 100).from(cluster.node(0).client(), count);
        cluster.runUntil(traffic::isComplete, 30 * SECOND_NS);
    }
}
