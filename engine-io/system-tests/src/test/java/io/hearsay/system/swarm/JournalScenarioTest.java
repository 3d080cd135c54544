package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

import io.hearsay.GapCause;
import io.hearsay.Hearsay;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Subscriber;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests recovery from journals. The logs are small, so that only the journals retain a backlog. The checkers permit a
 * gap or a duplicate after a crash, so these tests also assert the exact outcome.
 */
class JournalScenarioTest
{
    private static final int LENGTH = 1_000;
    /** The number of messages that fill a log three times. */
    private static final int BACKLOG = 800;
    /** The number of messages that exceed the queue of a journal, and then the log. */
    private static final int DISK_BACKLOG = 3_500;
    /** The time after which a crash repeats nothing, because the listeners' positions have been stored. */
    private static final Duration STORE_TIME = ofSeconds(2);

    @Test
    void shouldCatchUpFromPeerJournals()
    {
        verify(1, cluster -> catchUpWhilePeersPublish(cluster, 3, 0.05));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"2, 3, 0, 0", "3, 3, 0, 0.2", "4, 3, 2, 0.01", "5, 20, 2, 0.05", "6, 20, 2, 0"})
    void shouldCatchUpFromPeerJournalsOnOtherNetworks(
        final long seed, final int size, final int zones, final double loss)
    {
        verify(seed, cluster -> catchUpWhilePeersPublish(cluster.zones(zones), size, loss));
    }

    private static void catchUpWhilePeersPublish(final Cluster cluster, final int size, final double loss)
    {
        cluster.useJournals(size).start(size).network().link(SimulatedLink.LAN.withLoss(loss));
        publish(cluster, 0, 100);
        cluster.run(ofSeconds(2)); // The node stores its position.
        cluster.kill(2);
        publish(cluster, 0, BACKLOG);
        cluster.redeploy(1, Duration.ZERO); // The node that is down has never seen the stream of this process.
        publish(cluster, 1, BACKLOG);

        final Application restarted = cluster.restart(2);
        cluster.node(0).publishBulk(BACKLOG, LENGTH);

        assertReceives(cluster, restarted, 3 * BACKLOG);
        assertTrue(BACKLOG * LENGTH > cluster.valueOf(EngineOption.LOG_LENGTH), "The logs retained the backlog");
    }

    @Test
    void shouldNotBeReadyBeforeAPublisherHasSaidWhatWasMissed()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(3).start(3).stop(2);
            cluster.runUntil(cluster.node(2)::hasEnded);
            publish(cluster, 1, 100);

            final Application restarted = cluster.restart(2);
            cluster.network().breakPath(1, 2, ofSeconds(2));
            cluster.run(ofSeconds(1));
            assertEquals(Hearsay.State.SYNCING, restarted.hearsay().state());

            assertTrue(cluster.runUntil(() -> restarted.hearsay().state() == Hearsay.State.RUNNING));
            assertEquals(100, received(restarted));
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 15"})
    void shouldServeWholeRestoredStreamThatBeganAfterTheMemberJoined(final boolean isPaused, final int memberSeconds)
    {
        verify(1, cluster ->
        {
            cluster.useJournals(1).start(2).kill(0);
            cluster.run(ofSeconds(memberSeconds).plusMillis(100));
            if (isPaused)
            {
                cluster.pause(1, ofSeconds(4));
            }
            else
            {
                cluster.network().partition(ofSeconds(4), 1);
            }
            cluster.restart(0).publishBulk(100, LENGTH);
            cluster.run(ofSeconds(2));
            cluster.kill(0);
            cluster.restart(0);

            assertReceives(cluster, cluster.node(1), 100);
        });
    }

    @Test
    void shouldNotServeHistoryOfRestoredStreamThatBeganBeforeTheMemberJoined()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(1).start(2);
            publish(cluster, 0, 100);
            final Runnable heal = cluster.network().isolate(0);
            cluster.kill(1);
            final Application joined = cluster.scaleUp(cluster.restart(1));
            cluster.run(ofSeconds(15));
            cluster.node(0).publishBulk(1, LENGTH);
            cluster.run(ofSeconds(2));
            cluster.kill(0);
            cluster.restart(0);
            heal.run();

            assertTrue(cluster.runUntil(() -> received(joined) > 0 || !joined.node().listener().gaps().isEmpty()));
            assertEquals(0, received(joined));
        });
    }

    @Test
    void shouldServeNodeWithoutJournal()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(2).start(3).network().partition(ofSeconds(12), 2);
            publish(cluster, 0, BACKLOG);

            assertReceives(cluster, cluster.node(2), BACKLOG);
        });
    }

    @Tag("ci")
    @ParameterizedTest
    @ValueSource(doubles = {0, 0.02})
    void shouldConfirmNewMessagesWhileServingTheJournal(final double loss)
    {
        verify(1, cluster ->
        {
            beginSlowCatchUp(cluster, SimulatedLink.LAN.withLoss(loss));

            cluster.node(0).publish(1, 80_000); // This message exceeds the window, so the member has to pull.
            for (int i = 0; i < 50; i++)
            {
                cluster.node(0).publish(1, LENGTH);
                cluster.run(ofMillis(10));
            }
            awaitReceipts(cluster);

            assertTrue(received(cluster.node(2)) < 2 * BACKLOG, "The receipts waited for the backlog");
            assertReceives(cluster, cluster.node(2), 4 * BACKLOG);
        });
    }

    @Tag("ci")
    @Test
    void shouldServeEveryJournaledStreamWhilePublishingAtFullSpeed()
    {
        verify(1, cluster ->
        {
            beginSlowCatchUp(cluster, SimulatedLink.LAN);

            cluster.node(0).publishBulk(2 * BACKLOG, LENGTH);
            awaitReceipts(cluster);

            for (final int slot : new int[]{1, 3})
            {
                final long count = cluster.node(2).node().listener().events(Subscriber.Delivery.class).stream()
                    .filter(delivery -> delivery.message().node() == cluster.node(slot).node()).count();
                assertTrue(count > BACKLOG / 2, "Only " + count + " messages of slot " + slot + " have arrived");
            }
            assertReceives(cluster, cluster.node(2), 6 * BACKLOG);
        });
    }

    /** Lets node 2 fetch the streams of two crashed publishers from the journal of node 0, over a slow link. */
    private static void beginSlowCatchUp(final Cluster cluster, final SimulatedLink link)
    {
        cluster.useJournals(1).start(5).network().link(link);
        final Runnable heal = cluster.network().isolate(2);
        publish(cluster, 1, 2 * BACKLOG);
        publish(cluster, 3, 2 * BACKLOG);
        cluster.kill(1);
        cluster.kill(3);
        cluster.run(ofSeconds(6));
        cluster.network().limitBandwidth(2, new LinkRate(4_000_000, 64 * 1024), ofSeconds(12));
        heal.run();
        assertTrue(cluster.runUntil(() -> received(cluster.node(2)) > 100));
    }

    @Test
    void shouldNotDeclareGapBeforeAnyPeerIsReachable()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(3).start(3);
            killWithHoles(cluster, 100);
            final long before = received(cluster.node(2));

            final Application restarted = cluster.restart(2);
            cluster.network().partition(ofSeconds(25), 2);
            cluster.run(ofSeconds(25));

            assertEquals(List.of(), restarted.node().listener().gaps());
            assertReceives(cluster, restarted, 100 - before);
            assertEquals(0, cluster.counter("gaps-declared"));
        });
    }

    @Test
    void shouldFetchEveryMissingMessageAfterCrash()
    {
        verify(1, cluster ->
        {
            cluster.option("logLength", 16 << 20).useJournals(3).start(3);
            killWithHoles(cluster, 2_000);
            final long before = received(cluster.node(2));

            assertReceives(cluster, cluster.restart(2), 2_000 - before);
        });
    }

    /** Kills node 2 while it cannot request the messages that it has lost. */
    private static void killWithHoles(final Cluster cluster, final int count)
    {
        cluster.network().link(SimulatedLink.LAN.withLoss(0.2));
        cluster.network().partitionOutbound(ofSeconds(3), 2);
        cluster.node(0).publishBulk(count, LENGTH);
        cluster.run(ofSeconds(2));
        cluster.kill(2);
        assertTrue(received(cluster.node(2)) < count, "No message was lost");
        cluster.network().restore();
        awaitReceipts(cluster);
    }

    /** Small messages are published at the same time, so that they lie between the fragments. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"false, 1", "true, 1", "false, 2"})
    void shouldResumeInsideLargeMessage(final boolean isGraceful, final int restartCount)
    {
        verify(1, cluster ->
        {
            cluster.option("logLength", 16 << 20).useJournals(3).start(3);
            cluster.network().link(SimulatedLink.LAN.withDelay(20_000_000, 20_000_000));
            cluster.node(0).publishBulk(2, 1_000_000);
            Traffic.small(cluster, ofMillis(50));
            for (int i = 0; i < restartCount; i++)
            {
                restartAfterSomeFragments(cluster, isGraceful);
            }

            assertReceives(cluster, cluster.node(2), 2);
        });
    }

    private static void restartAfterSomeFragments(final Cluster cluster, final boolean isGraceful)
    {
        final Application process = cluster.node(2);
        final GossipEngine engine = GossipEngine.of(process.hearsay());
        final long appended = engine.counter("journal-appended");
        assertTrue(cluster.runUntil(() -> engine.counter("journal-appended") > appended + 50));
        if (isGraceful)
        {
            cluster.stop(2);
        }
        else
        {
            cluster.kill(2);
        }
        assertTrue(cluster.runUntil(process::hasEnded));
        assertEquals(0, received(process), "The first message is already complete");
        cluster.restart(2);
    }

    @Test
    void shouldNotReportALossAgainAfterRestart()
    {
        verify(1, cluster ->
        {
            cluster.useJournal(2).start(3).network().partition(ofSeconds(12), 2);
            publish(cluster, 0, BACKLOG);
            assertTrue(cluster.runUntil(() -> !cluster.node(2).node().listener().gaps().isEmpty()));
            cluster.run(STORE_TIME);
            cluster.kill(2);

            final Application restarted = cluster.restart(2);
            publish(cluster, 0, 1);
            cluster.run(ofSeconds(15));

            assertReceives(cluster, restarted, 1);
        });
    }

    /** The publisher crashes while it is partitioned, so its journal holds the only copy of its last messages. */
    @Test
    void shouldDisseminateMessagesOfPreviousProcess()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(3).start(3).network().partition(ofSeconds(2), 1);
            cluster.node(1).publishBulk(20, LENGTH);
            cluster.run(ofSeconds(1));
            cluster.kill(1);
            cluster.run(ofSeconds(20));

            final Application restarted = cluster.restart(1);

            assertReceives(cluster, cluster.node(0), 20);
            assertReceives(cluster, cluster.node(2), 20);
            assertEquals(0, received(restarted));
        });
    }

    /** All nodes crash, so the only remaining copies are in journals that end at different positions. */
    @Tag("ci")
    @Test
    void shouldConvergeAfterOutageOfAllNodes()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(3).start(3).network().link(SimulatedLink.LAN.withLoss(0.05));
            publish(cluster, 0, 100);
            cluster.run(STORE_TIME);
            cluster.kill(1);
            publish(cluster, 0, BACKLOG);
            cluster.run(STORE_TIME);
            cluster.kill(0);
            cluster.kill(2);

            cluster.restart(1);
            cluster.restart(2);

            assertReceives(cluster, cluster.node(1), BACKLOG);
            assertEquals(0, received(cluster.node(2)));
        });
    }

    /**
     * Two groups of nodes are connected only through node 4. Motivated by Hyperledger Fabric, where organizations did
     * not resynchronize after the node that connected them returned.
     */
    @Test
    void shouldConvergeAfterBridgeNodeRestarts()
    {
        verify(1, cluster ->
        {
            cluster.useJournal(4).start(5);
            for (int i = 0; i < 4; i++)
            {
                cluster.network().breakPath(i / 2, 2 + i % 2, ofSeconds(30));
                cluster.network().breakPath(2 + i % 2, i / 2, ofSeconds(30));
            }
            cluster.run(ofSeconds(6));
            cluster.kill(4);
            IntStream.range(0, 4).forEach(slot -> cluster.node(slot).publishBulk(10, LENGTH));
            cluster.run(ofSeconds(10));
            IntStream.range(0, 4).forEach(slot -> assertEquals(20, received(cluster.node(slot))));

            cluster.restart(4);
            cluster.run(ofSeconds(10));

            cluster.running().forEach(node -> assertEquals(40, received(node), node::toString));
        });
    }

    /** The journal contains no message of the stream, so only the stored start position shows where to resume. */
    @Tag("ci")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStartAtJoinAndResumeThereAfterRestart(final boolean hasPublisherCrashed)
    {
        verify(1, cluster ->
        {
            cluster.useJournals(4).start(3).network().link(Simulation.DEFAULT_LINK.withLoss(0.02));
            publish(cluster, 1, 100);
            publish(cluster, 2, 100);
            cluster.kill(2);
            cluster.awaitReady(cluster.scaleUp());
            cluster.run(ofSeconds(7));
            assertEquals(0, received(cluster.node(3)));
            cluster.kill(3);
            publish(cluster, 1, BACKLOG);
            if (hasPublisherCrashed)
            {
                cluster.kill(1);
            }

            assertReceives(cluster, cluster.restart(3), BACKLOG);
        });
    }

    @Tag("ci")
    @Test
    void shouldLeaveSpaceForRunningNodesInOriginTable()
    {
        verify(1, cluster ->
        {
            Capacity.ORIGINS.shrink(cluster, 3);
            cluster.useJournal(2).start(3);
            for (int i = 0; i < 15; i++)
            {
                cluster.redeploy(1, ofSeconds(1));
                publish(cluster, 1, 5);
            }

            cluster.redeploy(2, Duration.ZERO);
            publish(cluster, 0, 5);
            publish(cluster, 1, 5);

            assertReceives(cluster, cluster.node(2), 10);
        });
    }

    @Test
    void shouldNotDelayDeliveryWhileDiskIsFull()
    {
        verify(1, cluster ->
        {
            cluster.option("logLength", 16 << 20).useJournal(2).start(3).fillDisk(2, ofSeconds(5));
            cluster.node(0).publishBulk(35, 100_000);
            cluster.run(ofMillis(500));

            assertEquals(35, received(cluster.node(1)));
            assertEquals(35, received(cluster.node(2)));
            assertEquals(1, cluster.counter("journal-write-failing"));
        });
    }

    @Tag("ci")
    @Test
    void shouldFetchOnlyUnjournaledMessagesAfterCrash()
    {
        verify(1, cluster ->
        {
            cluster.option("logLength", 16 << 20).useJournal(2).start(3);
            publish(cluster, 0, DISK_BACKLOG);
            cluster.run(ofSeconds(2));
            cluster.fillDisk(2, ofSeconds(2));
            publish(cluster, 0, DISK_BACKLOG);
            cluster.kill(2);

            final Application restarted = cluster.restart(2);
            cluster.run(ofSeconds(5));

            assertEquals(DISK_BACKLOG, received(restarted));
            assertEquals(List.of(), restarted.node().listener().gaps());
        });
    }

    @Tag("ci")
    @Test
    void shouldNotRedeliverSkippedMessagesAfterRestart()
    {
        verify(1, cluster ->
        {
            cluster.useJournals(3).start(3).fillDisk(2, ofSeconds(20));
            publish(cluster, 0, DISK_BACKLOG);
            assertReceives(cluster, cluster.node(2), DISK_BACKLOG);
            assertTrue(cluster.counter("journal-skipped") > 0);
            cluster.run(ofSeconds(20));
            publish(cluster, 0, 1);
            cluster.run(STORE_TIME);
            cluster.kill(2);

            final Application restarted = cluster.restart(2);
            cluster.run(ofSeconds(15));
            publish(cluster, 0, 1);

            assertReceives(cluster, restarted, 1);
        });
    }

    @Tag("ci")
    @Test
    void shouldReportGapToSlowListenerForMessagesThatItsJournalSkipped()
    {
        verify(1, cluster ->
        {
            cluster.option("logLength", 16 << 20).useJournals(3).start(3).fillDisk(2, ofSeconds(20));
            cluster.slowListener(2, Subscriber.BULK, ofSeconds(20), ofSeconds(20));
            for (int i = 0; i < 180; i++)
            {
                cluster.node(0).publishBulk(1, 100_000);
                cluster.run(ofMillis(100));
            }
            cluster.run(ofSeconds(30));

            assertEquals(
                List.of(GapCause.NOT_IN_JOURNAL),
                cluster.node(2).node().listener().events(Subscriber.GapNotice.class).stream()
                .map(Subscriber.GapNotice::cause).toList());
        });
    }

    @Tag("ci")
    @Test
    void shouldReportGapForMessagesThatEveryJournalSkipped()
    {
        verify(1, cluster ->
        {
            cluster.useJournal(0).useJournal(1).start(3).stop(1);
            cluster.runUntil(cluster.node(1)::hasEnded);
            cluster.fillDisk(0, ofSeconds(20));
            publish(cluster, 0, DISK_BACKLOG);
            cluster.run(ofSeconds(21));
            publish(cluster, 0, BACKLOG);

            final Application restarted = cluster.restart(1);
            final List<Subscriber.GapNotice> gaps = restarted.node().listener().gaps();

            cluster.run(ofSeconds(15));
            assertEquals(1, gaps.size());
            // The gap also counts a few internal messages.
            assertEquals(DISK_BACKLOG + BACKLOG + 5, received(restarted) + gaps.get(0).count(), 5);
            assertTrue(received(restarted) > BACKLOG, "The messages around the gap were lost too");
        });
    }

    private static void verify(final long seed, final Consumer<Cluster> script)
    {
        Outcome.of("with the seed " + seed, seed, cluster ->
        {
            Capacity.LOG.shrink(cluster, 3);
            script.accept(cluster);
        }).assertNoViolations();
    }

    /** Publishes on the bulk topic, which the harness itself does not use, and waits for the receipts. */
    private static void publish(final Cluster cluster, final int slot, final int count)
    {
        cluster.node(slot).publishBulk(count, LENGTH);
        awaitReceipts(cluster);
    }

    private static void awaitReceipts(final Cluster cluster)
    {
        assertTrue(cluster.runUntil(() -> cluster.running().stream().allMatch(Application::isIdle) &&
            cluster.history().operations.stream().allMatch(Operation::isDone)), "Publishing did not finish");
    }

    private static void assertReceives(final Cluster cluster, final Application process, final long count)
    {
        cluster.runUntil(() -> received(process) >= count);
        cluster.run(ofSeconds(1));
        assertEquals(List.of(), process.node().listener().gaps());
        assertEquals(count, received(process), "Messages that " + process + " received");
    }

    private static long received(final Application process)
    {
        return process.node().listener().events(Subscriber.Delivery.class).stream()
            .filter(delivery -> delivery.message().key().equals(Subscriber.BULK)).count();
    }
}
