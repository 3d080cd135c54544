package io.hearsay.test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.sim.DefaultTestCluster;
import io.hearsay.internal.simnet.NetworkEvent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import static io.hearsay.test.TestCluster.ANY;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks the network conditions, clocks and seeds of a test cluster. All times are virtual. */
class TestClusterSettingsTest
{
    private static final long LOST = -1_000;
    private static final int JITTER_MS = 3;

    private final Map<String, Hearsay> nodes = new TreeMap<>();
    private final Map<String, Long> arrivalsMs = new TreeMap<>();
    private TestCluster cluster;
    private int messageCount;

    @Test
    void shouldKeepConditionsWhenTheAddressChanges()
    {
        withTwoNodes(() ->
        {
            final String previous = nodes.get("a").member("b").orElseThrow().address();
            cluster.delay("a", "b", ofMillis(30));
            cluster.partition("b");
            cluster.changeAddress("b");
            cluster.run(ofSeconds(10));
            assertEquals(1, nodes.get("a").members().size());

            cluster.heal();
            cluster.run(ofSeconds(5));
            final String changed = nodes.get("a").member("b").orElseThrow().address();
            assertNotEquals(previous, changed);
            restart("b");
            assertEquals(changed, nodes.get("a").member("b").orElseThrow().address());
            assertEquals(30, latencyMs("a", "b", 0), JITTER_MS);
        });
    }

    @Test
    void shouldAddDelayOfPathToGeneralDelay()
    {
        withTwoNodes(() ->
        {
            cluster.delay("a", "b", ofMillis(30));
            cluster.delay(ofMillis(20));
            cluster.loss(0);
            cluster.loss("a", "b", 0);
            restart("b");
            assertEquals(50, latencyMs("a", "b", 0), JITTER_MS);
            assertEquals(20, latencyMs("b", "a", 0), JITTER_MS);

            cluster.delay("a", "b", ZERO);
            assertEquals(20, latencyMs("a", "b", 0), JITTER_MS);
        });
    }

    @Test
    void shouldLoseDatagramsInOneDirection()
    {
        withTwoNodes(() ->
        {
            cluster.loss("a", "b", 1);
            cluster.loss(0);
            cluster.delay("a", "b", ofMillis(1));
            cluster.heal();
            assertEquals(0, latencyMs("b", "a", 0), JITTER_MS);
            assertEquals(LOST, latencyMs("a", "b", 0));

            restart("b");
            assertEquals(1, nodes.get("b").members().size());

            cluster.loss("a", "b", 0);
            assertTrue(nodes.get("b").awaitMembers(2, ofSeconds(30)));
        });
    }

    @Test
    void shouldApplyGeneralLossToPathWithOtherSettings()
    {
        withTwoNodes(() ->
        {
            cluster.loss(1);
            cluster.loss("a", "b", 0);
            cluster.delay(ofMillis(1));

            assertEquals(LOST, latencyMs("a", "b", 0));
        });
    }

    @Test
    void shouldLimitBandwidthInBothDirections()
    {
        withTwoNodes(() ->
        {
            cluster.bandwidth("b", 1_000_000);
            restart("b");
            assertEquals(85, latencyMs("a", "b", 10_000), 10);
            assertEquals(85, latencyMs("b", "a", 10_000), 10);

            cluster.bandwidth("b", Long.MAX_VALUE);
            assertEquals(0, latencyMs("a", "b", 10_000), 40); // The sender still paces at the rate that it measured.
        });
    }

    @Test
    void shouldAddSettingsForAnyNodeToThoseOfPathsAndLaterNodes()
    {
        withTwoNodes(() ->
        {
            cluster.delay(ANY, "b", ofMillis(20));
            cluster.delay("a", ANY, ofMillis(40));
            cluster.delay("a", "b", ofMillis(10));
            join("c");
            cluster.run(ofSeconds(3));

            assertEquals(70, latencyMs("a", "b", 0), JITTER_MS);
            assertEquals(20, latencyMs("c", "b", 0), JITTER_MS);
            assertEquals(40, latencyMs("a", "c", 0), JITTER_MS);
            assertEquals(0, latencyMs("b", "a", 0), JITTER_MS);
        });
    }

    @Test
    void shouldImpairPathInOneDirection()
    {
        withTwoNodes(() ->
        {
            cluster.bandwidth("a", "b", 1_000_000);
            cluster.bandwidth(ANY, "b", 100_000_000);
            assertEquals(85, latencyMs("a", "b", 10_000), 10);
            assertEquals(0, latencyMs("b", "a", 10_000), 20);
            cluster.bandwidth("a", "b", Long.MAX_VALUE);

            cluster.jitter("a", "b", ofMillis(100));
            final long[] delaysMs = LongStream.range(0, 10).map(i -> latencyMs("a", "b", 0)).sorted().toArray();
            assertTrue(delaysMs[9] - delaysMs[0] > 20 && delaysMs[9] <= 100 + JITTER_MS);
            cluster.jitter("a", "b", ZERO);

            cluster.duplication("a", "b", 1);
            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS);
            assertTrue(((DefaultTestCluster)cluster).network().count(NetworkEvent.DUPLICATED) > 0);

            cluster.mtu("a", "b", 500);
            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS);
            assertEquals(LOST, latencyMs("a", "b", 600));
            cluster.mtu("a", "b", Integer.MAX_VALUE);

            cluster.corruption("b", "a", 1);
            assertEquals(LOST, latencyMs("b", "a", 0));
        });
    }

    @Test
    void shouldLimitCpuForSomeTime()
    {
        withTwoNodes(() ->
        {
            cluster.limitCpu("b", 0.01, ofSeconds(1));
            cluster.run(ofMillis(10));

            assertEquals(90, latencyMs("a", "b", 0), JITTER_MS);
            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS);
        });
    }

    @Test
    void shouldKeepRunningWhileDiskIsFullOrHung()
    {
        withTwoNodes(() ->
        {
            final Hearsay node = startWithJournal("c");
            cluster.fillDisk("c", ofSeconds(5));
            latencyMs("a", "b", 500_000);
            assertTrue(node.health().problems().toString().contains("cannot be written"));
            cluster.run(ofSeconds(15));
            assertEquals(List.of(), node.health().problems());

            cluster.hangDisk("c", ofSeconds(10));
            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS);
            cluster.run(ofSeconds(5));
            assertTrue(node.health().problems().toString().contains("[DISK_HUNG]"));

            cluster.kill("c");
            final Hearsay restarted = startWithJournal("c");
            assertEquals(List.of(), restarted.health().problems());
            cluster.hangDisk("c", ofSeconds(10));
            latencyMs("a", "b", 0);
            restarted.close();
        });
    }

    @Test
    void shouldKeepClockSkewAcrossRestart()
    {
        withTwoNodes(() ->
        {
            cluster.clockSkew("b", ofSeconds(-7));
            final long nowMs = cluster.clock().millis();

            restart("b");

            assertEquals(nowMs - 7_000, nodes.get("b").self().startedAt().toEpochMilli());
        });
    }

    @Test
    void shouldStepClockOfRunningNode()
    {
        withTwoNodes(() ->
        {
            cluster.clockSkew("b", ofDays(1));
            assertEquals(LOST, latencyMs("a", "b", 0)); // The datagrams are too old for the replay protection.

            cluster.clockSkew("b", ZERO);
            cluster.run(ofSeconds(30));
            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS);
        });
    }

    @Test
    void shouldDiscoverClusterOnlyThroughSeedNodes()
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            cluster.seedNodes("absent", "seed");
            join("a");
            join("b");
            restart("b");
            assertFalse(nodes.get("a").awaitMembers(2, ofSeconds(3)));

            join("seed");
            assertTrue(nodes.get("a").awaitMembers(3, ofSeconds(30)));

            cluster.seedNodes();
            assertFalse(cluster.join("alone").awaitMembers(2, ofSeconds(3)));
        });
    }

    @Test
    void shouldApplySettingsToNodeThatStartsLater()
    {
        withTwoNodes(() ->
        {
            cluster.delay("a", "c", ofMillis(30));
            cluster.bandwidth("c", 100_000_000);
            cluster.clockSkew("c", ofSeconds(2));
            join("c");
            cluster.run(ofSeconds(2));

            assertEquals(30, latencyMs("a", "c", 0), JITTER_MS);
        });
    }

    @Test
    void shouldFailIfConfiguredNodeNeverStarts()
    {
        final AssertionError failure =
            assertThrows(AssertionError.class, () -> withTwoNodes(() -> cluster.loss("a", "c", 1)));

        assertTrue(failure.getMessage().contains("Unknown node \"c\""), failure.getMessage());
    }

    @Test
    void shouldRestartClosedNode()
    {
        withTwoNodes(() ->
        {
            nodes.get("b").close();
            join("b");
            cluster.run(ofSeconds(2));

            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS);
        });
    }

    @Test
    void shouldKeepOrderOfOneWayMessagesWhenClockOfReceiverSteps()
    {
        withTwoNodes(() ->
        {
            final Hearsay sender = nodes.get("a");
            final List<String> events = new ArrayList<>();
            nodes.get("b").topic("y").subscribe(
                message -> events.add(message.value()),
                SubscriptionOptions.defaults().gapHandler(gap -> events.add("gap")));
            cluster.delay("b", "a", ofMillis(50));
            for (final String value : List.of("first", "lost", "held back"))
            {
                cluster.loss("a", "b", "lost".equals(value) ? 1 : 0);
                sender.topic("y").send(sender.member("b").orElseThrow(), value);
                cluster.run(ofMillis("first".equals(value) ? 200 : 2));
            }

            cluster.clockSkew("b", ofSeconds(5));
            cluster.run(ofSeconds(1));
            sender.topic("y").send(sender.member("b").orElseThrow(), "last");
            cluster.run(ofSeconds(15));

            assertEquals(List.of("first", "gap", "held back", "last"), events);
        });
    }

    @Test
    void shouldRunGivenSeedsUntilOneFails()
    {
        final List<Long> seeds = new ArrayList<>();

        final AssertionError failure = assertThrows(AssertionError.class, () ->
            TestCluster.test(LongStream.of(42, -6, 7), newCluster ->
            {
                seeds.add(((DefaultTestCluster)newCluster).network().seed());
                assertEquals(1, seeds.size());
            }));

        assertEquals(List.of(42L, -6L), seeds);
        assertTrue(failure.getMessage().endsWith("-Dhearsay.test.seed=-6"), failure.getMessage());
    }

    @Test
    void shouldRejectInvalidArguments()
    {
        final Duration negative = ofMillis(-1);
        assertRejected("at least 1, but is 0", () -> TestCluster.test(0, ignore -> {}));
        assertRejected("at least one seed", () -> TestCluster.test(LongStream.empty(), ignore -> {}));
        withTwoNodes(() ->
        {
            assertRejected("needs at least one node name", cluster::partition);
            assertRejected("Unknown node \"c\"", () -> cluster.partition("a", "c"));
            assertRejected("both are \"a\"", () -> cluster.loss("a", "a", 1));
            assertRejected("from 0 to 1", () -> cluster.loss(10));
            assertRejected("from 0 to 1", () -> cluster.loss("a", "b", Double.NaN));
            assertRejected("Invalid delay", () -> cluster.delay(negative));
            assertRejected("Invalid delay", () -> cluster.delay("a", "b", negative));
            assertRejected("Invalid pause", () -> cluster.pause("a", negative));
            assertRejected("Invalid duration", () -> cluster.run(negative));
            assertRejected("Invalid duration", () -> cluster.run(ofSeconds(Long.MAX_VALUE)));
            assertRejected("Invalid clock skew", () -> cluster.clockSkew("a", ofDays(-20_000)));
            assertRejected("Invalid bandwidth", () -> cluster.bandwidth("a", 0));
            assertRejected("Invalid bandwidth", () -> cluster.bandwidth("a", "b", 0));
            assertRejected("Invalid jitter", () -> cluster.jitter("a", "b", negative));
            assertRejected("Invalid duplication", () -> cluster.duplication("a", "b", 2));
            assertRejected("Invalid corruption", () -> cluster.corruption("a", "b", -1));
            assertRejected("Invalid MTU", () -> cluster.mtu("a", "b", 0));
            assertRejected("Invalid CPU share", () -> cluster.limitCpu("a", 0, ZERO));
            assertRejected("no simulated disk", () -> cluster.hangDisk("a", ZERO));
            assertRejected("stands for every node", () -> cluster.join(ANY));
            assertRejected("already running", () -> cluster.join("a"));

            assertEquals(0, latencyMs("a", "b", 0), JITTER_MS, "A rejected call must have no effect.");
        });
    }

    private static void assertRejected(final String expected, final Executable call)
    {
        final String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(expected), message);
    }

    private void withTwoNodes(final Runnable body)
    {
        TestCluster.test(1, newCluster ->
        {
            cluster = newCluster;
            join("a");
            join("b");
            cluster.run(ofSeconds(1));
            body.run();
        });
    }

    private void join(final String name)
    {
        nodes.put(name, cluster.start(name, () -> Hearsay.builder().errorHandler(expected -> {}).build().start()));
        nodes.get(name).topic("x").subscribe(message ->
            arrivalsMs.put(name + message.value().strip(), cluster.clock().millis()));
    }

    private Hearsay startWithJournal(final String name)
    {
        final Hearsay node = cluster.start(name, () ->
            Hearsay.builder().journal(cluster.disk(name)).errorHandler(expected -> {}).build().start());
        cluster.run(ofSeconds(2));
        return node;
    }

    private void restart(final String name)
    {
        cluster.kill(name);
        join(name);
        cluster.run(ofSeconds(10));
    }

    /** Returns the time that a message needs, or {@link #LOST} if it does not arrive within a second. */
    private long latencyMs(final String from, final String to, final int length)
    {
        final long startMs = cluster.clock().millis();
        nodes.get(from).topic("x").publish(++messageCount + " ".repeat(length));
        cluster.run(ofSeconds(1));
        return arrivalsMs.getOrDefault(to + messageCount, startMs + LOST) - startMs;
    }
}
