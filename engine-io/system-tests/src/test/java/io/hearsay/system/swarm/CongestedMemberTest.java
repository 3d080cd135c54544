package io.hearsay.system.swarm;

import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.hearsay.internal.simnet.LinkRate;
import io.hearsay.internal.simnet.SimulatedLink;
import io.hearsay.system.check.History;
import io.hearsay.system.check.Operation;
import io.hearsay.system.check.Responder;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A member on a slow and lossy link seems unresponsive at times, but bulk messages must not queue up for it. */
@Tag("ci")
class CongestedMemberTest
{
    @ParameterizedTest
    @CsvSource({"4, 1, 3, 0.05, 8000, 2", "5, 2, 3, 0.05, 10000, 4", "4, 1, 1, 0.2, 50000, 1", "7, 1, 1, 0.1, 8000, 1"})
    void shouldConfirmTableWritesBesideBulkMessages(
        final int nodeCount,
        final int zoneCount,
        final int publisherCount,
        final double loss,
        final int queueLength,
        final long seed)
    {
        Outcome.of("congested member", seed, cluster ->
        {
            cluster.zones(zoneCount).start(nodeCount).network().link(SimulatedLink.LAN.withLoss(loss));
            cluster.network().limitBandwidth(3, new LinkRate(1_200_000, queueLength), ofSeconds(25));
            for (int i = 0; i < publisherCount; i++)
            {
                cluster.node(i).publish(240 / publisherCount, 20_000);
            }
            // The window and the send queue admit ten messages before the slowdown shows, which have to cross first.
            cluster.run(ofSeconds(3));
            assertTrue(cluster.runUntil(() -> cluster.history().operations.stream().filter(operation ->
                operation.node() == cluster.node(0).node() && operation.length() == 20_000 &&
                operation.isConfirmed()).count() >= 10));
            for (int i = 0; i < 34; i++)
            {
                cluster.node(0).put("key", 100);
                cluster.run(ofMillis(500));
            }
        }).assertNoViolations();
    }

    /** Only one of the two slow members may be left behind, which must be the slower one. */
    @ParameterizedTest
    @CsvSource({"1000, 4, 4", "3000, 1, 2"})
    void shouldKeepTheBacklogOfARequiredMemberShortWithMaxLag(
        final int maxLagMs, final int firstMegabits, final int secondMegabits)
    {
        Outcome.of("required member", 1, cluster ->
        {
            cluster.maxLag(ofMillis(maxLagMs));
            cluster.minMembers(4).useSmallProbes().start(5);
            Traffic.small(cluster, ofMillis(200));
            Traffic.bulk(cluster, 0, 2_000_000, 5_000);
            cluster.run(ofMillis(500));
            cluster.network().limitBandwidth(2, new LinkRate(firstMegabits * 1_000_000, 50_000), ofSeconds(12));
            cluster.network().limitBandwidth(3, new LinkRate(secondMegabits * 1_000_000, 50_000), ofSeconds(12));
            cluster.run(ofSeconds(12));
        }).assertNoViolations();
    }

    /** The queue raises the RTT to 2 s, which must look like neither an outage nor a member without progress. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 4})
    void shouldKeepBacklogsShortWhileAllNodesOverloadALinkWithADeepQueue(final long seed)
    {
        Outcome.of("deep queue", seed, cluster ->
        {
            final Random random = new Random(seed);
            cluster.useCertificates();
            cluster.useSmallProbes().start(5);
            IntStream.range(0, 5).forEach(slot -> cluster.node(slot).publish(4, 90_000));
            runMixedLoad(cluster, random, 2);
            cluster.network().limitBandwidth(3, new LinkRate(1_000_000, 256_000), ofSeconds(20));
            cluster.node(1).publish(1, 80_000);
            cluster.node(2).publish(1, 30_000);
            runMixedLoad(cluster, random, 5);
            final List<Operation> writes = cluster.history().operations.stream()
                .filter(operation -> operation.type() == Operation.Type.PUT).toList();
            runMixedLoad(cluster, random, 10);
            assertEquals(0, writes.stream().filter(write -> !write.isConfirmed()).count());
        }).assertNoViolations();
    }

    private static void runMixedLoad(final Cluster cluster, final Random random, final int seconds)
    {
        for (int i = 0; i < 500 * seconds; i++)
        {
            final Application node = cluster.node(i % 5);
            final int length = 20 + random.nextInt(500);
            switch (random.nextInt(10))
            {
                case 0 -> node.request(cluster.node(random.nextInt(5)), Responder.ECHO, length);
                case 1, 2 -> node.put("key-" + random.nextInt(50), length);
                default -> node.publish(1, random.nextInt(200) == 0 ? 50_000 : length);
            }
            cluster.run(ofMillis(2));
        }
    }

    /** With these seeds, the member briefly catches up, and its next silence looks like the pause of a fast member. */
    @ParameterizedTest
    @ValueSource(longs = {4, 6})
    void shouldKeepTheBacklogOfAStarvedMemberShort(final long seed)
    {
        Outcome.of("starved member", seed, OperationsScripts::memberAtCpuLimit).assertNoViolations();
    }

    @Test
    void shouldCatchUpFromAJournalThatAlsoServesASlowMember()
    {
        Outcome.of("two members catch up", 1, cluster ->
        {
            cluster.option("logLength", 1 << 20).useJournals(3).start(3);
            cluster.stop(1);
            cluster.stop(2);
            cluster.run(ofSeconds(1));
            cluster.node(0).publish(300, 20_000);
            cluster.run(ofSeconds(2));
            cluster.restart(1);
            cluster.network().limitBandwidth(1, new LinkRate(400_000, 20_000), ofSeconds(20));
            cluster.run(ofSeconds(1));
            cluster.restart(2);
            cluster.run(ofSeconds(5));
            assertNotEquals(History.NEVER, cluster.node(2).node().readyNs());
        }).assertNoViolations();
    }

    /** The pause suspends the path. If the table sync continued meanwhile, the requests would wait behind all of it. */
    @Test
    void shouldServeRequestsAfterTheDestinationHasPausedDuringItsTableSync()
    {
        Outcome.of("requests during a table sync", 1, cluster ->
        {
            cluster.useSmallProbes().start(2).stop(1);
            IntStream.range(0, 150).forEach(i -> cluster.node(0).put("key-" + i, 10_000));
            cluster.run(ofSeconds(1));
            cluster.restart(1);
            cluster.network().limitBandwidth(1, new LinkRate(2_000_000, 20_000), ofSeconds(10));
            cluster.run(ofSeconds(1));
            cluster.pause(1, ofMillis(800));
            cluster.run(ofSeconds(1));

            cluster.node(0).request(cluster.node(1), Responder.ECHO, 100);
            cluster.run(ofSeconds(1));

            assertEquals(History.NEVER, cluster.node(1).node().readyNs());
            assertTrue(cluster.history().operations.stream().allMatch(Operation::isConfirmed));
        }).assertNoViolations();
    }

    /** The broadcasts that node 1 holds behind its backlog close its push window, but requests are not behind it. */
    @Test
    void shouldServeRequestsWhileTheDestinationCatchesUp()
    {
        Outcome.of("requests during catch-up", 1, cluster ->
        {
            cluster.option("logLength", 1 << 20).useJournals(2).start(2).stop(1);
            cluster.run(ofSeconds(1));
            cluster.node(0).publish(400, 20_000);
            cluster.run(ofSeconds(2));
            cluster.restart(1);
            cluster.network().limitBandwidth(1, new LinkRate(4_000_000, 20_000), ofSeconds(20));
            cluster.run(ofSeconds(1));
            cluster.node(0).publish(20, 20_000);
            for (int i = 0; i < 30; i++)
            {
                cluster.node(0).request(cluster.node(1), Responder.ECHO, 100);
                cluster.run(ofMillis(200));
            }
            cluster.run(ofSeconds(1));
            assertEquals(30, cluster.history().operations.stream()
                .filter(operation -> operation.type() == Operation.Type.REQUEST && operation.isConfirmed()).count());
        }).assertNoViolations();
    }
}
