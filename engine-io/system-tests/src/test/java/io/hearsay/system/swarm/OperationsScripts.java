package io.hearsay.system.swarm;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

import io.hearsay.Member;
import io.hearsay.internal.sim.Simulation;
import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.Responder;
import io.hearsay.system.check.Subscriber;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Scripts of everyday operation with default options, under continuous load. Node 0 is A, node 1 is B and node 2 is C.
 * Unless a script says otherwise, A publishes a bulk topic and only C is faulty.
 */
final class OperationsScripts
{
    private static final Duration INTERVAL = ofMillis(50);
    private static final int MB = 1_000_000;
    private static final int BULK_LENGTH = 20_000;

    private OperationsScripts()
    {
    }

    static void bulkBesideSmallTraffic(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        bulkFor(cluster, 4 * MB, ofSeconds(1));
    }

    static void slowBulkListener(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        cluster.slowListener(2, Subscriber.BULK, ofMillis(30), ofSeconds(12));
        bulkFor(cluster, 12 * MB, ofSeconds(12));
    }

    /** The listener keeps returning, but reads less than a quarter of the log in 10 s. */
    static void verySlowBulkListener(final Cluster cluster)
    {
        cluster.start(2).slowListener(1, Subscriber.BULK, ofMillis(100), ofSeconds(25));
        bulkFor(cluster, 12 * MB, ofSeconds(25));
    }

    static void memberBehindThinLink(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        cluster.network().limitBandwidth(2, new LinkRate(5_000_000, 50_000), ofSeconds(10));
        bulkFor(cluster, 4 * MB, ofSeconds(10));
    }

    /** One datagram takes a quarter of a second, and each burst eight seconds. */
    static void burstOnVeryThinLink(final Cluster cluster)
    {
        cluster.start(2).network().link(Simulation.DEFAULT_LINK);
        cluster.run(ofSeconds(3));
        cluster.network().limitBandwidth(1, new LinkRate(32_000, 16_384), ofSeconds(160));
        for (int i = 0; i < 4; i++)
        {
            cluster.node(0).publishBulk(30, 1_000);
            cluster.run(ofSeconds(40));
        }
    }

    /** B's link becomes slow just as A publishes a burst of short messages. */
    static void invalidationsBehindBulk(final Cluster cluster)
    {
        cluster.start(2).run(ofSeconds(4));
        cluster.network().limitBandwidth(1, new LinkRate(5_000_000, 50_000), ofSeconds(2));
        cluster.node(0).publishBulk(12_000, 200);
        for (int i = 0; i < 20; i++)
        {
            cluster.run(ofMillis(10));
            IntStream.range(0, 10).forEach(key -> cluster.node(0).invalidate("key-" + key));
        }
    }

    static void memberAtCpuLimit(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        cluster.limitCpu(2, ofMillis(4), ofMillis(200), ofSeconds(12));
        bulkFor(cluster, 2 * MB, ofSeconds(12));
    }

    /** C is paused for so long that it returns to messages which A has evicted. */
    static void memberReturnsAfterEviction(final Cluster cluster)
    {
        Traffic.small(cluster.option("logLength", 1 << 20).start(3), INTERVAL);
        cluster.pause(2, ofSeconds(2));
        bulkFor(cluster, MB, ofSeconds(5));

        final long longestNs = cluster.node(1).node().listener().events(Subscriber.Delivery.class).stream()
            .mapToLong(delivery -> delivery.timeNs() - delivery.message().startNs()).max().orElseThrow();
        assertTrue(longestNs < ofMillis(700).toNanos(), "B waited for " + longestNs + " ns.");
    }

    /** C reads the departure of B and the first packets of its successor in one duty cycle. */
    static void restartDuringPause(final Cluster cluster)
    {
        cluster.start(3).pause(2, ofSeconds(2));
        cluster.stop(1);
        assertTrue(cluster.runUntil(cluster.node(1)::hasEnded), "The node did not close.");
        cluster.restart(1);
        cluster.run(ofSeconds(3));

        assertTrue(cluster.node(2).node().listener().events(Subscriber.MemberChange.class).stream()
            .noneMatch(change -> change.event() == Member.Event.FAILED), "C took a departure for a failure.");
    }

    /** C needs several seconds to catch up over its link, while A keeps publishing. */
    static void memberCatchesUp(final Cluster cluster)
    {
        Traffic.small(cluster.useJournal(2).start(3), INTERVAL);
        cluster.stop(2);
        cluster.run(ofSeconds(1));
        bulkFor(cluster, 8 * MB, ofSeconds(1));
        cluster.restart(2);
        cluster.network().limitBandwidth(2, new LinkRate(10_000_000, 50_000), ofSeconds(6));
        bulkFor(cluster, MB, ofSeconds(6));
    }

    static void requestsToKilledMember(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        cluster.kill(2);
        for (int i = 0; i < 100; i++)
        {
            cluster.node(0).requestInBulk(cluster.node(2), 10, 10_000);
            cluster.run(INTERVAL);
        }
    }

    /** A's table writes, long one-way messages and requests fill its link, while all nodes send short messages. */
    static void loadsFillUplink(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        Traffic.oneWay(cluster, INTERVAL);
        cluster.network().limitBandwidth(0, new LinkRate(2_000_000, 50_000), ofSeconds(14));
        final Application a = cluster.node(0);
        IntStream.range(0, 300).forEach(i -> a.put("bulk-" + i, 1_000));
        a.publish(1, 100);
        cluster.run(ofSeconds(5));
        IntStream.range(0, 60).forEach(i -> a.send(cluster.node(1), 20_000));
        IntStream.of(10_000, 100).forEach(length -> a.request(cluster.node(1), Responder.ECHO, length));
        cluster.run(ofSeconds(9));
    }

    /** No member is faulty, but the bulk topic fills A's link. */
    static void bulkFillsUplink(final Cluster cluster)
    {
        Traffic.small(cluster.start(3), INTERVAL);
        cluster.network().limitBandwidth(0, new LinkRate(20_000_000, 50_000), ofSeconds(4));
        bulkFor(cluster, 8 * MB, ofSeconds(4));
    }

    /** The bulk topic fills the preallocated segments of the journal, and then the log. */
    static void diskIsFull(final Cluster cluster)
    {
        Traffic.small(cluster.useJournal(2).start(3), INTERVAL);
        cluster.fillDisk(2, ofSeconds(20));
        cluster.node(0).publishBulk(240, 100_000);
        cluster.run(ofSeconds(20));
    }

    static void diskHangs(final Cluster cluster)
    {
        Traffic.small(cluster.useJournal(2).start(3), INTERVAL);
        cluster.hangDisk(2, ofSeconds(10));
        cluster.run(ofSeconds(10));
    }

    static void tableOfMemberIsFull(final Cluster cluster)
    {
        cluster.start(2).option("tableLength", 256 << 10);
        cluster.awaitReady(cluster.scaleUp());
        cluster.option("tableLength", 64 << 20);
        for (int i = 0; i < 300; i++)
        {
            cluster.node(0).publish(1, 100);
            cluster.node(0).put("bulk-" + i, 1_000);
            cluster.node(0).invalidate("key");
            cluster.node(0).put("bulk-" + i, 1_000);
            cluster.run(ofMillis(10));
        }
    }

    /** Handlers take 20 ms, so that each node has accepted requests when it closes. */
    static void rollingRestart(final Cluster cluster, final boolean hasJournals)
    {
        Traffic.small(cluster.useJournals(hasJournals ? 3 : 0).start(3), ofMillis(5));
        for (int slot = 0; slot < 3; slot++)
        {
            cluster.slowListener(slot, Responder.ECHO.name(), ofMillis(20), ofSeconds(1));
            cluster.run(ofMillis(500));
            cluster.redeploy(slot, ofMillis(200));
        }
    }

    static void scaleUpAndDown(final Cluster cluster)
    {
        Traffic.small(cluster.start(2), INTERVAL);
        cluster.awaitReady(cluster.scaleUp());
        cluster.run(ofSeconds(2));
        cluster.scaleDown(0);
        cluster.run(ofSeconds(2));
    }

    /** A new server needs several seconds to copy the table over its slow link. */
    static void serverJoinsWithLargeTable(final Cluster cluster)
    {
        cluster.start(2);
        IntStream.range(0, 1_000).forEach(i -> cluster.node(0).put("key-bulk-" + i, 1_000));
        cluster.run(ofSeconds(1));
        Traffic.small(cluster, INTERVAL);
        final Application server = cluster.scaleUp();
        cluster.network().limitBandwidth(2, new LinkRate(2_000_000, 20_000), ofSeconds(8));
        cluster.awaitReady(server);
    }

    /** C ends while its listener is 4 s behind. */
    static void restartBehindListener(final Cluster cluster, final IntConsumer end)
    {
        cluster.useJournal(2).start(3).slowListener(2, Subscriber.BULK, ofMillis(50), ofSeconds(10));
        cluster.node(0).publishBulk(100, 200);
        cluster.run(ofSeconds(1));
        end.accept(2);
        cluster.runUntil(cluster.node(2)::hasEnded);
        cluster.restart(2);
    }

    /** C restarts again as soon as it is ready, while it is still catching up. */
    static void restartDuringCatchUp(final Cluster cluster)
    {
        cluster.useJournal(2).start(3).network().link(SimulatedLink.LAN.withDelay(5_000_000, 5_000_000));
        Traffic.bulk(cluster, 0, 400_000, 1_000);
        IntStream.range(0, 3).forEach(i -> cluster.redeploy(2, ofSeconds(3)));
    }

    static void rollingRestartWithLargeMessages(final Cluster cluster)
    {
        cluster.useJournals(3).start(3).network().link(Simulation.DEFAULT_LINK.withLoss(0.01));
        IntStream.range(0, 3).forEach(slot -> Traffic.bulk(cluster, slot, MB, 50_000));
        IntStream.range(0, 6).forEach(i -> cluster.redeploy(i % 3, ofMillis(200)));
    }

    /** All nodes lose power. Their files were synced before the load only if the journals are old. */
    static void powerFailure(final Cluster cluster, final Duration journalAge)
    {
        cluster.useJournals(3).start(3).run(journalAge);
        final Traffic traffic = Traffic.small(cluster, INTERVAL);
        cluster.run(ofSeconds(4));
        traffic.stop();
        IntStream.range(0, 3).forEach(cluster::losePower);
        IntStream.range(0, 3).forEach(cluster::restart);
    }

    /** B lists the new C because A has relayed its messages, and sends it requests before it has any direct contact. */
    static void requestBeforeFirstContact(final Cluster cluster)
    {
        Traffic.small(cluster.zones(2).start(3), ofMillis(5));
        for (int i = 0; i < 8; i++)
        {
            cluster.stop(2);
            cluster.runUntil(cluster.node(2)::hasEnded);
            cluster.replace(2).publish(1, 100);
            cluster.network().breakPath(2, 1, ofMillis(200));
            cluster.run(ofMillis(300));
        }
    }

    /** C crashes during a bulk transfer. Its replacement joins while A's receipts are still waiting for C. */
    static void replacementJoinsDuringBulk(final Cluster cluster)
    {
        cluster.start(3).kill(2);
        cluster.node(0).publishBulk(200, 100_000);
        cluster.run(ofSeconds(3));
        cluster.awaitReady(cluster.replace(2));
    }

    /** The first probe is lost, so the new process has no contact until a member probes its address. */
    static void seedLeavesWhileNodeJoins(final Cluster cluster)
    {
        Traffic.small(cluster.start(4), ofMillis(20));
        cluster.stop(0);
        cluster.runUntil(cluster.node(0)::hasEnded);
        cluster.restart(0);
        cluster.network().link(SimulatedLink.LAN.withLoss(1));
        cluster.run(ofMillis(1));
        cluster.network().restore();
        cluster.scaleDown(1);
        cluster.run(ofMillis(300));
        cluster.scaleDown(2);
        cluster.run(ofSeconds(2));
    }

    /** A closing node misses a few messages of the others while it spends seconds on its own backlog. */
    static void slowCloseWithLoss(final Cluster cluster)
    {
        cluster.start(3).network().limitBandwidth(0, new LinkRate(6_000_000, 10_000), ofSeconds(10));
        cluster.node(0).publishBulk(55, 20_000);
        cluster.run(ofMillis(100));
        cluster.stop(0);
        cluster.network().partition(ofMillis(100), 0);
        cluster.run(ofMillis(10));

        final CompletableFuture<?> receipt = cluster.node(1).hearsay().topic("other").publish("missed at first");
        cluster.runUntil(receipt::isDone);

        assertFalse(cluster.node(0).hasEnded(), "The receipt should not wait for the end of the shutdown.");
        assertEquals(3, cluster.node(1).hearsay().members().size());
    }

    static void addressChangesBeforeSuspension(final Cluster cluster)
    {
        cluster.start(3).network().link(SimulatedLink.LAN.withDelay(30_000_000, 35_000_000));
        cluster.node(0).churnKeys(200);
        cluster.move(0);
        cluster.run(ofMillis(20));
        IntStream.range(0, 3).forEach(slot -> cluster.pause(slot, ofSeconds(100)));
    }

    static void twoMembersPullAfterPartition(final Cluster cluster)
    {
        cluster.start(3).network().partition(ofSeconds(12), 0);
        cluster.network().limitBandwidth(0, new LinkRate(2_000_000, 20_000), ofSeconds(40));
        cluster.node(0).publishBulk(100, 20_000);
        cluster.run(ofSeconds(15));
        cluster.node(0).publish(30, 1_000);
    }

    static void oneOfTwoCrashes(final Cluster cluster)
    {
        Traffic.small(cluster.start(2), INTERVAL);
        cluster.kill(1);
        cluster.run(ofSeconds(8));
    }

    private static void bulkFor(final Cluster cluster, final int bytesPerSecond, final Duration duration)
    {
        final Traffic traffic = Traffic.bulk(cluster, 0, bytesPerSecond, BULK_LENGTH);
        cluster.run(duration);
        traffic.stop();
    }

    static void closeWhileSuccessorCopiesTable(final Cluster cluster)
    {
        cluster.start(1);
        IntStream.range(0, 1_000).forEach(i -> cluster.node(0).put("bulk-" + i, 500));
        cluster.run(ofSeconds(1));
        cluster.network().limitBandwidth(0, new LinkRate(20_000_000, 50_000), ofSeconds(5));
        cluster.handOver(0);
    }

    static void closeWhileMemberCatchesUp(final Cluster cluster)
    {
        cluster.start(2).network().partition(ofSeconds(8), 1);
        cluster.node(0).publish(1_000, 1_000);
        cluster.run(ofSeconds(8));
        cluster.network().limitBandwidth(1, new LinkRate(20_000_000, 50_000), ofSeconds(5));
        cluster.awaitListing(cluster.node(0), cluster.node(1));
        cluster.stop(0);
        cluster.run(ofSeconds(5));
    }

    static void sendToClosingMember(final Cluster cluster)
    {
        cluster.start(2).network().limitBandwidth(1, new LinkRate(20_000_000, 50_000), ofSeconds(5));
        cluster.node(1).publish(1_000, 1_000);
        cluster.run(ofMillis(10));
        cluster.stop(1);
        for (int i = 0; i < 10; i++)
        {
            cluster.run(ofMillis(20));
            cluster.node(0).send(cluster.node(1), 10);
        }
    }

    /** The closing server waits for a third member, which must not delay the requests that it declines. */
    static void requestAnyDuringSlowClose(final Cluster cluster)
    {
        cluster.start(3).network().roundTripTime(1, ofMillis(8));
        cluster.network().limitBandwidth(2, new LinkRate(3_000_000, 50_000), ofSeconds(5));
        cluster.node(0).publish(150, 5_000);
        cluster.run(ofMillis(1));
        cluster.stop(0);
        IntStream.range(0, 10).forEach(i -> cluster.node(1).requestAny(100));
        cluster.run(ofSeconds(5));
    }
}
