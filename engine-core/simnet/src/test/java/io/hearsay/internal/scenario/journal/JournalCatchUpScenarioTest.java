package io.hearsay.internal.scenario.journal;

import java.util.List;

import io.hearsay.internal.core.config.EngineOption;
import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.rings.DeliveryDescriptor;
import io.hearsay.internal.core.rings.PublicationDescriptor;
import io.hearsay.internal.core.testing.Sweep;
import io.hearsay.internal.core.wire.BatchFlyweight;
import io.hearsay.internal.core.wire.PacketFlyweight;
import io.hearsay.internal.scenario.support.Traffic;
import io.hearsay.internal.scenario.support.WireTap;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.internal.simnet.cluster.SimulatedClient;
import io.hearsay.internal.simnet.cluster.SimulatedCluster;
import io.hearsay.internal.simnet.cluster.SimulatedJournal;
import io.hearsay.internal.simnet.cluster.SimulatedNode;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.hearsay.internal.core.testing.TimeUnits.MS_NS;
import static io.hearsay.internal.core.testing.TimeUnits.SECOND_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests recovery from journals. A restarted node must catch up even after all in-memory logs have wrapped, and a full
 * or slow journal must not block the cluster. The simulator also checks every test for duplicate deliveries, including
 * across restarts.
 */
class JournalCatchUpScenarioTest
{
    private static final int LOG_LENGTH = 64 * 1024;
    private static final int LENGTH = 200;
    private static final int MESSAGES_PER_LOG = LOG_LENGTH / 250;

    @ParameterizedTest
    @Sweep(value = "2, 3, 0.05", whenLong = {"1, 3, 0", "3, 3, 0.2", "4, 20, 0.05", "5, 20, 0"})
    void shouldCatchUpFromPeerJournals(final long seed, final int nodeCount, final double loss)
    {
        final SimulatedCluster cluster = cluster(seed, nodeCount, loss);
        publish(cluster, 0, 100);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        publish(cluster, 1, 10 * MESSAGES_PER_LOG);
        final SimulatedNode restarted = cluster.restart(2);
        assertEquals(100, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));

        final long elapsedNs = cluster.runUntil(cluster::isComplete, 60 * SECOND_NS);

        assertEquals(20 * MESSAGES_PER_LOG, restarted.client().receivedCount());
        assertEquals(List.of(), restarted.client().gaps());
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertTrue(
            cluster.sum(CounterDescriptor.JOURNAL_MESSAGES_SENT) >= 18 * MESSAGES_PER_LOG,
            "Too few messages were served from journals");
        assertTrue(elapsedNs < 30 * SECOND_NS, "Elapsed time: " + elapsedNs / MS_NS + " ms");
        cluster.settle(20 * SECOND_NS);
        cluster.assertNoErrors();
    }

    @Test
    void shouldReportGapForMessagesThatWereJournaledOutOfOrderBeforeRestart()
    {
        final SimulatedCluster cluster = cluster(8, 3, 0);
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        final String address = cluster.node(2).address();
        final long lastSequence = cluster.node(0).counter(CounterDescriptor.MESSAGES_PUBLISHED);
        cluster.network().filter((from, to, packet) -> !to.equals(address));
        publish(cluster, 0, 1);
        cluster.run(MS_NS);
        cluster.network().filter(
            (from, to, packet) -> !to.equals(address) || WireTap.type(packet) != PacketFlyweight.PULL_RESPONSE);
        publish(cluster, 0, 3);
        cluster.run(200 * MS_NS);
        cluster.crash(2);
        cluster.network().filter((from, to, packet) -> true);

        final SimulatedClient ordered = cluster.restart(2).attach(new SimulatedClient().ordered(true));
        cluster.run(2 * SECOND_NS);

        assertEquals(lastSequence + 1, ordered.messages().get(0).sequence());
        assertEquals(1, ordered.gaps().size());
        assertEquals(DeliveryDescriptor.GAP_CAUSE_ORDER, ordered.gaps().get(0).cause());
        assertEquals(lastSequence + 2, ordered.gaps().get(0).first());
        assertEquals(4, ordered.receivedCount() + ordered.gaps().get(0).last() - ordered.gaps().get(0).first() + 1);
    }

    @ParameterizedTest
    @Sweep(value = "6", whenLong = {"2", "7", "12"})
    void shouldCatchUpInOrderWhilePeersPublish(final long seed)
    {
        final SimulatedCluster cluster = cluster(seed, 3, 0.01);
        publish(cluster, 0, 100);
        publish(cluster, 1, 100);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        final SimulatedNode restarted = cluster.restart(2);
        final SimulatedClient ordered = restarted.attach(new SimulatedClient().ordered(true).rings(1 << 16, 1 << 18));

        publish(cluster, 0, 2 * MESSAGES_PER_LOG);
        publish(cluster, 1, 2 * MESSAGES_PER_LOG);

        cluster.runUntil(cluster::isComplete, 60 * SECOND_NS);
        assertEquals(14 * MESSAGES_PER_LOG, ordered.receivedCount());
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_ORDER));
        cluster.settle(20 * SECOND_NS);
    }

    /** The backlog is much larger than the log, but newly published messages must still be accepted. */
    @Test
    void shouldCatchUpOnBacklogLargerThanLog()
    {
        final SimulatedCluster cluster = new SimulatedCluster(7).set(EngineOption.GAP_TIMEOUT, SECOND_NS / 2);
        start(cluster, 3, 0.01);
        publish(cluster, 0, 100);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 40 * MESSAGES_PER_LOG);
        cluster.journal(0).readDelay(5 * MS_NS);
        cluster.journal(1).readDelay(5 * MS_NS);
        final SimulatedNode restarted = cluster.restart(2);

        cluster.runUntil(() -> restarted.client().receivedCount() > 0, SECOND_NS);
        publish(cluster, 0, 20);

        assertFalse(cluster.isComplete(), "The catch-up finished too quickly to exercise this case");
        assertEquals(
            0, restarted.counter(CounterDescriptor.REJECTED_BEYOND_WINDOW),
            "A node that is catching up should not reject new messages");
        cluster.runUntil(cluster::isComplete, 60 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(List.of(), restarted.client().gaps());
        cluster.settle(20 * SECOND_NS);
    }

    /** Requests for recent losses queue up after a large backlog, and must not time out while they wait. */
    @Tag("long")
    @Test
    void shouldNotDeclareGapForQueuedRequests()
    {
        final SimulatedCluster cluster = new SimulatedCluster(8).set(EngineOption.GAP_TIMEOUT, SECOND_NS / 2)
            .zones(2);
        start(cluster, 3, 0.01);
        publish(cluster, 0, 100);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 30 * MESSAGES_PER_LOG);
        cluster.journal(0).readDelay(30 * MS_NS);
        cluster.journal(1).readDelay(30 * MS_NS);
        final SimulatedNode restarted = cluster.restart(2);

        new Traffic(cluster).lengths(LENGTH, LENGTH).from(cluster.node(0).client(), 4 * MESSAGES_PER_LOG);

        final long elapsedNs = cluster.runUntil(
            () -> restarted.client().receivedCount() == 34 * MESSAGES_PER_LOG, 60 * SECOND_NS);
        assertTrue(elapsedNs > SECOND_NS, "The catch-up finished too quickly to exercise this case (ns): " + elapsedNs);
        assertEquals(List.of(), restarted.client().gaps());
        cluster.settle(20 * SECOND_NS);
    }

    /** After a restart, the node requests the messages that it had received but not yet journaled, and no others. */
    @ParameterizedTest
    @ValueSource(longs = {11, 12, 13})
    void shouldRefetchOnlyUnjournaledMessages(final long seed)
    {
        final SimulatedCluster cluster = cluster(seed, 3, 0.02);
        publish(cluster, 0, 50);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.journal(2).full(true);
        publish(cluster, 0, 30);
        publish(cluster, 1, 30);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        cluster.journal(2).full(false);
        final SimulatedNode restarted = cluster.restart(2);

        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);

        assertEquals(60, restarted.client().receivedCount());
        assertEquals(50, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));
        assertEquals(0, restarted.counter(CounterDescriptor.GAPS_DECLARED));
        cluster.settle(20 * SECOND_NS);
        assertEquals(110, cluster.journal(2).appendedCount());
    }

    /** The restored journal has a hole, and no peer is reachable for longer than the gap timeout. */
    @Test
    void shouldNotDeclareGapBeforeAnyPeerIsReachable()
    {
        final SimulatedCluster cluster = cluster(9, 3, 0);
        publish(cluster, 0, 50);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 50);
        appendBatch(cluster.journal(2), cluster.node(0).nodeId(), 61, 10);
        cluster.nodes().forEach((node) -> cluster.network().block(node.address(), cluster.node(2).address()));
        final SimulatedNode restarted = cluster.restart(2);
        cluster.run(30 * SECOND_NS);
        assertEquals(60, restarted.messages(CounterDescriptor.JOURNAL_RESTORED));
        cluster.network().heal();

        cluster.runUntil(() -> restarted.client().receivedCount() == 40, 20 * SECOND_NS);

        assertEquals(List.of(), restarted.client().gaps());
        cluster.settle(20 * SECOND_NS);
    }

    /** The node crashed after journaling later messages of an origin but before receiving the earlier messages. */
    @Test
    void shouldRequestMessagesPrecedingFirstJournaledMessage()
    {
        final SimulatedCluster cluster = start(new SimulatedCluster(10), 2, 0).start(1);
        cluster.crash(2); // Crash the node before it journals a start position.
        cluster.run(SECOND_NS);
        publish(cluster, 0, 50);
        appendBatch(cluster.journal(2), cluster.node(0).nodeId(), 22, 10);
        cluster.nodes().forEach((node) -> cluster.network().block(node.address(), cluster.node(2).address()));

        final SimulatedNode restarted = cluster.restart(2);
        cluster.run(30 * SECOND_NS);
        cluster.network().heal();
        cluster.run(15 * SECOND_NS);

        assertEquals(40, restarted.client().receivedCount());
        assertEquals(List.of(), restarted.client().gaps());
    }

    /** The publisher crashes while it is partitioned, so its journal holds the only copy of its last messages. */
    @Test
    void shouldDisseminateMessagesOfPreviousIncarnation()
    {
        final SimulatedCluster cluster = cluster(21, 3, 0);
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        final long previousId = cluster.node(0).nodeId();
        cluster.network().block(cluster.node(0).address(), cluster.node(1).address());
        cluster.network().block(cluster.node(0).address(), cluster.node(2).address());
        publish(cluster, 0, 20);
        cluster.run(10 * MS_NS);
        cluster.crash(0);
        cluster.network().heal();
        cluster.run(20 * SECOND_NS);

        final SimulatedNode restarted = cluster.restart(0);
        assertEquals(
            1 + 30, cluster.journal(0).localCount(), "The journal should hold 30 local messages and the member entry");

        cluster.runUntil(() -> received(cluster, 1, previousId) == 30 && received(cluster, 2, previousId) == 30,
            10 * SECOND_NS);
        assertEquals(0, restarted.client().receivedCount(), "Journaled messages should not be delivered again");
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    /** All nodes crash, so the only remaining copies are in journals that end at different positions. */
    @ParameterizedTest
    @ValueSource(longs = {31, 32})
    void shouldConvergeAfterFullClusterOutage(final long seed)
    {
        final SimulatedCluster cluster = cluster(seed, 3, 0.05);
        publish(cluster, 0, 4 * MESSAGES_PER_LOG);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        final long dead = cluster.node(0).nodeId();
        cluster.crash(1);
        publish(cluster, 0, 4 * MESSAGES_PER_LOG);
        cluster.runUntil(() -> received(cluster, 2, dead) == 8 * MESSAGES_PER_LOG, 10 * SECOND_NS);
        cluster.crash(0);
        cluster.crash(2);
        cluster.restart(1);
        cluster.restart(2);

        cluster.runUntil(() -> received(cluster, 1, dead) == 4 * MESSAGES_PER_LOG, 20 * SECOND_NS);

        assertEquals(0, received(cluster, 2, dead));
        cluster.run(15 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    /**
     * A full journal times out like a slow client. It then stops blocking the log and records how many messages it
     * skipped.
     */
    @ParameterizedTest
    @Sweep(value = "41, 3", whenLong = "42, 20")
    void shouldContinueWhileDiskIsFull(final long seed, final int nodeCount)
    {
        final SimulatedCluster cluster = new SimulatedCluster(seed)
            .zones(2).set(EngineOption.CLIENT_LIVENESS_TIMEOUT, SECOND_NS);
        start(cluster, nodeCount, 0.01);
        final SimulatedNode full = cluster.node(1);
        final SimulatedJournal journal = cluster.journal(1);
        publish(cluster, 0, 50);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        journal.full(true);
        publish(cluster, 0, 6 * MESSAGES_PER_LOG);
        cluster.runUntil(() -> full.counter(CounterDescriptor.JOURNAL_TIMEOUTS) == 1, 5 * SECOND_NS);
        final long startNs = cluster.network().nowNs();
        publish(cluster, 0, 6 * MESSAGES_PER_LOG);
        assertTrue(
            cluster.network().nowNs() - startNs < 5 * SECOND_NS,
            "The full journal still delays the other nodes after its timeout");
        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);
        cluster.run(2 * MS_NS); // Gauges are updated once per millisecond.
        assertEquals(1, full.counter(CounterDescriptor.JOURNAL_TIMEOUTS));
        assertEquals(0, full.counter(CounterDescriptor.JOURNAL_LAG));

        journal.full(false);
        publish(cluster, 2, 50);
        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);

        final long skipped = full.counter(CounterDescriptor.JOURNAL_SKIPPED);
        assertEquals(List.of(skipped), journal.gaps());
        assertEquals(100 + 12 * MESSAGES_PER_LOG, journal.appendedCount() + skipped);
        assertTrue(skipped > 10 * MESSAGES_PER_LOG, "Too few messages were skipped: " + skipped);
        cluster.settle(20 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    /**
     * Disk space becomes available just after the journal times out, so only a small part of a large log should be
     * skipped.
     */
    @Test
    void shouldStopSkippingAsSoonAsDiskSpaceIsAvailable()
    {
        final SimulatedCluster cluster = new SimulatedCluster(45)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, SECOND_NS).set(EngineOption.LOG_LENGTH, 64 * LOG_LENGTH)
            .rings(1 << 16, 1 << 18).discardMessages().journals().start(1);
        final SimulatedNode node = cluster.node(0);
        final SimulatedJournal journal = cluster.journal(0);
        journal.full(true);
        final byte[] payload = new byte[16];
        int topic = 0;
        // Changing the topic prevents batching, so that each message becomes a separate log record.
        while (node.counter(CounterDescriptor.JOURNAL_TIMEOUTS) == 0)
        {
            while (node.client().offer(topic, PublicationDescriptor.RELIABLE, payload))
            {
                topic++;
            }
            cluster.run(MS_NS / 100);
        }

        journal.full(false);
        cluster.run(SECOND_NS);

        assertTrue(topic > 40_000, "Only " + topic + " records");
        assertTrue(
            node.counter(CounterDescriptor.JOURNAL_SKIPPED) < 10_000,
            () -> "skipped " + node.counter(CounterDescriptor.JOURNAL_SKIPPED) + ", timed out " +
            node.counter(CounterDescriptor.JOURNAL_TIMEOUTS) + " times");
        assertEquals(1, node.counter(CounterDescriptor.JOURNAL_TIMEOUTS));
        assertEquals(List.of(node.counter(CounterDescriptor.JOURNAL_SKIPPED)), journal.gaps());
        assertEquals(topic, node.messages(CounterDescriptor.MESSAGES_PUBLISHED));
        assertEquals(
            node.counter(CounterDescriptor.MESSAGES_PUBLISHED),
            journal.appendedCount() + journal.tableCount() + node.counter(CounterDescriptor.JOURNAL_SKIPPED));
    }

    /**
     * A node must not advertise messages that its journal skipped. A recovering peer reports those messages as a gap.
     */
    @Test
    void shouldNotAdvertiseMessagesSkippedByJournal()
    {
        final SimulatedCluster cluster = new SimulatedCluster(51)
            .set(EngineOption.CLIENT_LIVENESS_TIMEOUT, SECOND_NS);
        start(cluster, 3, 0);
        publish(cluster, 0, 50);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        cluster.journal(0).full(true);
        cluster.journal(1).full(true);
        publish(cluster, 0, 6 * MESSAGES_PER_LOG);
        cluster.runUntil(() -> cluster.sum(CounterDescriptor.JOURNAL_TIMEOUTS) == 2, 10 * SECOND_NS);
        cluster.journal(0).full(false);
        cluster.journal(1).full(false);
        publish(cluster, 0, 6 * MESSAGES_PER_LOG);
        cluster.run(SECOND_NS);
        final SimulatedNode restarted = cluster.restart(2);

        cluster.run(3 * SECOND_NS);
        cluster.settle(60 * SECOND_NS);

        final long lost = lostCount(restarted);
        assertTrue(lost > 2 * MESSAGES_PER_LOG, "Too few messages were lost: " + lost);
        assertEquals(12 * MESSAGES_PER_LOG, restarted.client().receivedCount() + lost);
        assertEquals(
            0, cluster.sum(CounterDescriptor.JOURNAL_READ_MISSES),
            "A node advertised messages that are not in its journal");
    }

    @ParameterizedTest
    @Sweep(value = "1", whenLong = "10000")
    void shouldDeliverToHealthyMemberWhileAnotherMemberCatchesUp(final long downtimeMs)
    {
        final SimulatedCluster cluster = cluster(66, 3, 0);
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        cluster.run(downtimeMs * MS_NS);
        for (int i = 0; i < 2; i++)
        {
            cluster.journal(i).readDelay(250 * MS_NS);
            cluster.journal(i).maxPendingReads(1);
        }
        final SimulatedNode restarted = cluster.restart(2);
        cluster.runUntil(() -> restarted.client().receivedCount() > 0, 2 * SECOND_NS);

        final int count = MESSAGES_PER_LOG / 8;
        publish(cluster, 0, count);
        cluster.runUntil(
            () -> cluster.node(1).client().receivedCount() == 10 + 10 * MESSAGES_PER_LOG + count, 2 * SECOND_NS);
        assertTrue(restarted.client().receivedCount() < 2 * MESSAGES_PER_LOG, "Delivery waited for the catch-up");

        // These messages exceed the log, so they are published before the catch-up ends only if they are not retained.
        publish(cluster, 0, 2 * MESSAGES_PER_LOG);
        assertTrue(restarted.client().receivedCount() < 10 * MESSAGES_PER_LOG, "Publishing waited for the catch-up");
        cluster.runUntil(cluster::isComplete, 120 * SECOND_NS);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    /** The journals respond more slowly than the request timeout and accept only one read at a time. */
    @ParameterizedTest
    @Sweep(value = "61, 3, 50", whenLong = {"62, 3, 250", "63, 3, 700", "65, 20, 50"})
    void shouldCatchUpFromSlowJournal(final long seed, final int nodeCount, final long readDelayMs)
    {
        final SimulatedCluster cluster = cluster(seed, nodeCount, 0.01);
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        for (int i = 0; i < nodeCount; i++)
        {
            cluster.journal(i).readDelay(readDelayMs * MS_NS);
            cluster.journal(i).maxPendingReads(1);
        }
        final SimulatedNode restarted = cluster.restart(2);
        final long copies = restarted.counter(CounterDescriptor.PAYLOAD_COPIES);

        // At most half of the small log is requested at a time, so the slowest journal needs many reads.
        cluster.runUntil(cluster::isComplete, 120 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        final long copied = restarted.counter(CounterDescriptor.PAYLOAD_COPIES) - copies;
        assertTrue(copied < 25 * MESSAGES_PER_LOG, "Copies of " + 10 * MESSAGES_PER_LOG + " messages: " + copied);
        cluster.settle(20 * SECOND_NS);
    }

    @Test
    void shouldRetryRejectedJournalReads()
    {
        final SimulatedCluster cluster = cluster(71, 3, 0);
        publish(cluster, 0, 10);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        cluster.journal(0).maxPendingReads(0);
        cluster.journal(1).maxPendingReads(0);
        final SimulatedNode restarted = cluster.restart(2);
        cluster.run(SECOND_NS);
        assertTrue(restarted.client().receivedCount() < 3 * MESSAGES_PER_LOG);
        assertTrue(cluster.sum(CounterDescriptor.JOURNAL_READS_REJECTED) > 0);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.journal(0).maxPendingReads(1);

        cluster.runUntil(cluster::isComplete, 20 * SECOND_NS);

        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
    }

    /** A journal read that never completes must time out and be retried without causing a gap. */
    @ParameterizedTest
    @Sweep(value = "74", whenLong = {"73", "75"})
    void shouldRetryJournalReadsThatNeverComplete(final long seed)
    {
        final SimulatedCluster cluster = cluster(seed, 3, 0.01);
        publish(cluster, 0, 10);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        for (int i = 0; i < 2; i++)
        {
            cluster.journal(i).readDelay(5 * MS_NS);
        }
        final SimulatedNode restarted = cluster.restart(2);
        for (int i = 0; i < 3; i++)
        {
            cluster.runUntil(
                () -> cluster.journal(0).dropPendingReads() | cluster.journal(1).dropPendingReads(), 20 * SECOND_NS);
        }

        cluster.runUntil(cluster::isComplete, 60 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.JOURNAL_READS_EXPIRED) > 0);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        assertEquals(List.of(), restarted.client().gaps());
        cluster.settle(20 * SECOND_NS);
    }

    /**
     * Messages that journal retention deletes during a catch-up must be reported as a gap instead of stalling the node.
     */
    @ParameterizedTest
    @ValueSource(longs = {81, 82})
    void shouldReportGapForMessagesDeletedByRetention(final long seed)
    {
        final SimulatedCluster cluster = cluster(seed, 3, 0.01);
        publish(cluster, 0, 10);
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
        cluster.crash(2);
        publish(cluster, 0, 10 * MESSAGES_PER_LOG);
        cluster.journal(0).readDelay(20 * MS_NS);
        cluster.journal(1).readDelay(20 * MS_NS);
        final SimulatedNode restarted = cluster.restart(2);
        cluster.runUntil(() -> restarted.client().receivedCount() > 0, 10 * SECOND_NS);
        assertTrue(restarted.client().receivedCount() < 5 * MESSAGES_PER_LOG);

        cluster.journal(0).retain(2 * LOG_LENGTH);
        cluster.journal(1).retain(2 * LOG_LENGTH);
        cluster.network().schedule(5 * SECOND_NS, () -> publish(cluster, 0, 1));
        cluster.run(6 * SECOND_NS);

        cluster.settle(20 * SECOND_NS);
        assertEquals(
            10 * MESSAGES_PER_LOG + 1, restarted.client().receivedCount() + lostCount(restarted),
            restarted.client().gaps()::toString);
        assertTrue(lostCount(restarted) > MESSAGES_PER_LOG, "Too few messages were lost: " + lostCount(restarted));
        assertTrue(restarted.client().receivedCount() > 2 * MESSAGES_PER_LOG);
        assertEquals(0, cluster.node(0).counter(CounterDescriptor.GAPS_DECLARED));
    }

    /** A member without a journal catches up from the journals of its peers after a partition. */
    @Test
    void shouldServeNodesWithoutAJournal()
    {
        final SimulatedCluster cluster = new SimulatedCluster(91).set(EngineOption.LOG_LENGTH, LOG_LENGTH)
            .rings(1 << 16, 1 << 18).discardMessages().journals().start(2).withoutJournals().start(1).awaitMembers();
        final SimulatedNode member = cluster.node(2);
        cluster.network().partition(
            List.of(member.address()), List.of(cluster.node(0).address(), cluster.node(1).address()));
        publish(cluster, 0, 4 * MESSAGES_PER_LOG);
        cluster.run(10 * SECOND_NS);

        cluster.network().heal();
        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);

        assertTrue(cluster.sum(CounterDescriptor.JOURNAL_MESSAGES_SENT) > 2 * MESSAGES_PER_LOG);
        assertEquals(0, member.messages(CounterDescriptor.JOURNAL_APPENDED));
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.settle(20 * SECOND_NS);
    }

    /** Origins restored from the journal must not fill the origin table and lock out live nodes. */
    @Test
    void shouldReserveOriginTableCapacityForLiveNodes()
    {
        final SimulatedCluster cluster = new SimulatedCluster(92).set(EngineOption.MAX_ORIGINS, 8);
        start(cluster, 3, 0);
        for (int incarnation = 0; incarnation < 10; incarnation++)
        {
            publish(cluster, 0, 5);
            publish(cluster, 1, 5);
            cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);
            cluster.stop(0);
            cluster.stop(1);
            cluster.run(100 * MS_NS);
            cluster.restart(0);
            cluster.restart(1);
            cluster.run(SECOND_NS);
        }
        cluster.restart(2);
        publish(cluster, 0, 5);
        publish(cluster, 1, 5);

        cluster.runUntil(cluster::isComplete, 10 * SECOND_NS);

        assertEquals(100, cluster.node(2).messages(CounterDescriptor.JOURNAL_RESTORED));
        assertTrue(cluster.node(2).counter(CounterDescriptor.ORIGINS_EVICTED) > 0);
        assertEquals(0, cluster.sum(CounterDescriptor.GAPS_DECLARED));
        cluster.settle(20 * SECOND_NS);
    }

    private static SimulatedCluster cluster(final long seed, final int nodeCount, final double loss)
    {
        return start(new SimulatedCluster(seed).zones(nodeCount > 9 ? 2 : 0), nodeCount, loss);
    }

    private static SimulatedCluster start(final SimulatedCluster cluster, final int nodeCount, final double loss)
    {
        cluster.set(EngineOption.LOG_LENGTH, LOG_LENGTH).rings(1 << 16, 1 << 18).discardMessages().journals()
            .link(SimulatedLink.LAN.withLoss(loss)).start(nodeCount);
        cluster.run(300 * MS_NS);
        return cluster;
    }

    private static void appendBatch(
        final SimulatedJournal journal, final long origin, final long first, final int count)
    {
        final int entryLength = BatchFlyweight.ENTRY_HEADER_LENGTH + LENGTH;
        final UnsafeBuffer batch = new UnsafeBuffer(new byte[BatchFlyweight.HEADER_LENGTH + count * entryLength]);
        BatchFlyweight.putHeader(batch, 0, origin, first, 0, 1, count);
        for (int i = 0; i < count; i++)
        {
            BatchFlyweight.entryLength(batch, BatchFlyweight.HEADER_LENGTH + i * entryLength, LENGTH);
        }
        assertTrue(journal.append(batch, 0, batch.capacity(), false, 0) > 0);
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

    private static long received(final SimulatedCluster cluster, final int node, final long origin)
    {
        return cluster.ledger().receivedCount(cluster.node(node).client(), origin);
    }

    private static long lostCount(final SimulatedNode node)
    {
        return node.client().gaps().stream().mapToLong((gap) -> gap.last() - gap.first() + 1).sum();
    }
}
