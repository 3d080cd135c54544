package io.hearsay.test;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.sim.DefaultTestCluster;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static io.hearsay.internal.sim.DefaultTestCluster.testSeed;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(60)
class TestClusterTest
{
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final long SEED = 42;

    private final List<String> received = new ArrayList<>();

    private void subscribe(final Hearsay node, final String name)
    {
        node.topic("x").subscribe(message -> received.add(name + " " + message.value()));
    }

    @Test
    void shouldSupportMessagesRequestsAndTables()
    {
        TestCluster.test(3, cluster ->
        {
            received.clear();
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            assertTrue(a.awaitMembers(2, SECOND));
            subscribe(a, "a");
            a.endpoint("double").serveSync(message -> message.value() + message.value());

            b.topic("x").publish("1").join();
            cluster.run(SECOND);

            assertEquals(List.of("a 1"), received);
            assertEquals("77", b.endpoint("double").request(b.member("a").orElseThrow(), "7", SECOND).join());
            b.table("limits").put("EURUSD", "2").join();
            assertEquals("2", a.table("limits").get("EURUSD"));
        });
    }

    /** Runs a scenario and returns the hash of all network events together with the received messages. */
    private String run(final long seed)
    {
        received.clear();
        final List<String> trace = new ArrayList<>();
        testSeed(seed, cluster ->
        {
            cluster.loss(0.2);
            final List<Hearsay> nodes = List.of(cluster.join("a"), cluster.join("b"), cluster.join("c"));
            nodes.forEach(node ->
                subscribe(node, GossipEngine.of(node).localAddress() + " " + cluster.clock().instant()));
            for (int i = 0; i < 20; i++)
            {
                nodes.get(i % 3).topic("x").publish("" + i);
                cluster.run(Duration.ofMillis(i));
            }
            cluster.kill("b");
            subscribe(cluster.join("b"), "b again");
            nodes.get(0).topic("x").publish("last").join();
            cluster.run(SECOND);
            trace.add(Long.toHexString(((DefaultTestCluster)cluster).network().traceHash()));
        });
        return trace + " " + received;
    }

    @Test
    void shouldBeDeterministicForSeed()
    {
        final String first = run(SEED);

        assertEquals(first, run(SEED));
        assertNotEquals(first, run(SEED + 1));
    }

    @Test
    void shouldPartitionNodesUntilHealed()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            subscribe(cluster.join("c"), "c");
            subscribe(b, "b");
            assertTrue(a.awaitMembers(3, SECOND));

            cluster.partition("a", "b");
            a.topic("x").publish("1");
            cluster.run(SECOND);
            assertEquals(List.of("b 1"), received);

            cluster.partition("b");
            a.topic("x").publish("2");
            cluster.run(SECOND);
            assertEquals(List.of("b 1"), received);

            cluster.heal();
            cluster.run(Duration.ofSeconds(10));
            assertEquals(List.of("b 1", "b 2", "c 1", "c 2"), received.stream().sorted().toList());
        });
    }

    @Test
    void shouldPauseNode()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            subscribe(cluster.join("b"), "b");
            assertTrue(a.awaitMembers(2, SECOND));

            cluster.pause("b", Duration.ofMillis(1_500));
            a.topic("x").publish("1");
            cluster.run(SECOND);
            assertEquals(List.of(), received);

            cluster.run(SECOND);
            assertEquals(List.of("b 1"), received);
        });
    }

    @Test
    void shouldKillAndRestartNode()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            assertTrue(a.awaitMembers(2, SECOND));
            a.onMember((event, member) -> received.add(event + " " + member.name()));
            subscribe(b, "dead");
            cluster.run(SECOND);
            received.clear();

            cluster.kill("b");
            cluster.run(Duration.ofSeconds(10));
            assertEquals(List.of("FAILED b"), received);
            assertTrue(b.topic("x").publish("from the grave").isCompletedExceptionally());

            subscribe(cluster.join("b"), "b");
            cluster.run(SECOND);
            a.topic("x").publish("1");
            cluster.run(SECOND);
            assertEquals(List.of("FAILED b", "JOINED b", "b 1"), received);
        });
    }

    @Test
    void shouldCloseGracefully()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Hearsay b = cluster.join("b");
            assertTrue(a.awaitMembers(2, SECOND) && b.awaitMembers(2, SECOND));
            a.onMember((event, member) -> received.add(event + " " + member.name()));
            subscribe(a, "a");

            b.topic("x").publish("last");
            b.close();
            cluster.run(Duration.ofMillis(100));

            assertTrue(GossipEngine.of(b).isClosed());
            assertTrue(received.containsAll(List.of("a last", "LEFT b")), received.toString());
        });
    }

    /** Joins as a production service would, with an explicit address, key file and discovery setting. */
    private static Hearsay production()
    {
        return Hearsay.builder()
            .bind("10.0.0.5:7999").nodeName("pricing-3").keyFile(Path.of("/keys/cluster.key"))
            .discovery("10.0.0.6:7999")
            .build().start();
    }

    @Test
    void shouldStartServicesThatJoinByThemselves()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.start("a", TestClusterTest::production);
            cluster.join("b");

            assertTrue(a.awaitMembers(2, SECOND));
            assertEquals("pricing-3", a.members().stream().filter(member -> member.address().startsWith("10.0.0.1:"))
                .findFirst().orElseThrow().name());
        });
    }

    @Test
    void shouldSupportPollingClients()
    {
        testSeed(SEED, cluster ->
        {
            final GossipClient a = GossipEngine.of(cluster.join("a")).newClient();
            final GossipClient b = GossipEngine.of(cluster.join("b")).newClient();
            assertTrue(a.awaitMembers(2, 1, TimeUnit.SECONDS));

            final long position = a.offer(new UnsafeBuffer(new byte[3]), 0, 3);
            assertTrue(a.awaitConfirmed(position, 1, TimeUnit.SECONDS));
            cluster.run(SECOND);

            assertEquals(1, b.poll((buffer, offset, length, header) -> received.add("" + length), 10));
            assertEquals(List.of("3"), received);
        });
    }

    @Test
    void shouldRunTasksInVirtualTime()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final ScheduledExecutorService executor = cluster.executor("a");
            final long startMs = cluster.clock().millis();
            executor.scheduleAtFixedRate(() -> received.add("tick"), 1, 1, TimeUnit.MINUTES);
            a.topic("x").publish("1").exceptionally(ex -> null).thenRunAsync(() -> received.add("async"));
            cluster.run(SECOND);
            assertEquals(List.of("async"), received);
            received.clear();
            final Future<Long> late = executor.schedule(() -> cluster.clock().millis(), 80, TimeUnit.SECONDS);
            assertThrows(TimeoutException.class, () -> late.get(50, TimeUnit.SECONDS));

            assertEquals(81, TimeUnit.MILLISECONDS.toSeconds(late.get(1, TimeUnit.HOURS) - startMs));
            assertEquals(List.of("tick"), received);

            cluster.kill("a");
            cluster.run(Duration.ofMinutes(2));
            assertEquals(List.of("tick"), received);
        });
    }

    @Test
    void shouldReportASlowListenerOnAnExecutorAsLagging()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final ScheduledExecutorService executor = cluster.executor("a");
            a.topic("x").subscribe(message -> a.awaitMembers(2, Duration.ofMillis(100)), executor);
            a.topic("x").subscribe(message -> a.awaitMembers(2, Duration.ofMillis(100)), executor);
            IntStream.range(0, 50).forEach(i -> a.topic("x").publish(""));

            cluster.run(Duration.ofSeconds(7));
            final String notice = "a listener for topic \"x\" is slow, and more than five seconds behind";
            assertLinesMatch(List.of(".*" + notice + ".*"), a.health().notices());
            assertEquals(Hearsay.State.RUNNING, a.state());

            cluster.run(Duration.ofSeconds(7));
            assertEquals(List.of(), a.health().notices());
        });
    }

    @Test
    void shouldFailWhenCallbackThrows()
    {
        final AssertionError failure = assertThrows(AssertionError.class, () -> testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            a.topic("x").subscribe(message -> Integer.parseInt(message.value()));
            a.topic("x").publish("one");
            assertThrows(NumberFormatException.class, () -> cluster.run(SECOND));
        }));

        assertTrue(failure.getMessage().contains("For input string: \"one\""), failure.getMessage());
        assertTrue(failure.getMessage().endsWith("-Dhearsay.test.seed=42"), failure.getMessage());
    }

    @Test
    void shouldReportCallbackThatBlocksForever()
    {
        final AssertionError failure = assertThrows(AssertionError.class, () -> testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            a.topic("x").subscribe(message -> a.topic("y").publish("1").newIncompleteFuture().join());
            a.topic("x").publish("1");
            cluster.run(SECOND);
        }));

        assertTrue(failure.getMessage().contains("ten minutes of virtual time"), failure.getMessage());
    }

    @Test
    void shouldRejectWaitOnAnotherThread()
    {
        testSeed(SEED, cluster ->
        {
            final Hearsay a = cluster.join("a");
            final Thread thread = new Thread(() -> a.awaitMembers(2, SECOND));
            thread.setUncaughtExceptionHandler((ignore, ex) -> received.add(ex.getMessage()));
            thread.start();
            thread.join();

            assertTrue(received.get(0).contains("TestCluster.executor"), received.toString());
        });
    }

    @Test
    void shouldCleanUpAfterTest() throws ExecutionException
    {
        final List<Path> directories = new ArrayList<>();
        testSeed(SEED, cluster -> directories.add(GossipEngine.of(cluster.join("a")).directory()));

        assertFalse(directories.get(0).getParent().toFile().exists());
        assertThrows(
            IllegalArgumentException.class, () -> new GossipEngine.Context().conclude(),
            "The simulated configuration should no longer apply.");
    }
}
