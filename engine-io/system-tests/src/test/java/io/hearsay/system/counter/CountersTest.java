package io.hearsay.system.counter;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.Counters;
import io.hearsay.Hearsay;
import io.hearsay.NodeClosedException;
import io.hearsay.NotSyncedException;
import io.hearsay.Table;
import io.hearsay.TableFullException;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.system.fixture.SimulatedFixture;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CountersTest extends SimulatedFixture
{
    private static final Duration DAY = ofDays(1);

    @Test
    void shouldAddUpTheSharesOfAllNodes()
    {
        final Counters a = join("a").counters("hits", DAY);
        final Hearsay b = join("b");

        assertEquals(5, a.add("alice", 5));
        assertEquals(3, a.add("alice", -2));
        assertEquals(10, b.counters("hits", DAY).add("alice", 10));
        b.counters("hits", DAY).add("", 1);
        b.counters("other", DAY).add("alice", 100);
        b.counters("hits", Duration.ofHours(12)).add("alice", 1_000);
        simulation.run(ofMillis(200));

        assertEquals(13, a.get("alice"));
        assertEquals(1, a.get(""));
        assertEquals(0, a.get("bob"));
        assertEquals(14, b.counters("hits", DAY).add("alice", 1));
        simulation.run(ofMillis(200));
        assertEquals(14, join("late").counters("hits", DAY).get("alice"));
        assertEquals(List.of(), List.copyOf(errors));
    }

    @Test
    void shouldRefuseToCountBeforeTheInitialSync()
    {
        final Counters a = join("a").counters("hits", DAY);
        a.add("alice", 60);
        simulation.network().partition(List.of(host("a").address()), List.of(host("b").address()));
        final Hearsay node = build("b", context -> context).start();
        final Counters b = node.counters("hits", DAY);
        simulation.run(ofSeconds(1));

        final long startNs = simulation.network().nowNs();
        final String message = assertThrows(NotSyncedException.class, () -> b.add("alice", 1)).getMessage();
        assertThrows(NotSyncedException.class, () -> b.get("alice"));
        assertEquals(startNs, simulation.network().nowNs());
        assertTrue(message.contains("\"hits\"") && message.contains("awaitInitialSync"), message);

        simulation.network().heal();
        assertTrue(node.awaitInitialSync(LONG));
        assertEquals(60, b.get("alice"));
        a.add("alice", 1);
        await(() -> b.get("alice") == 61, "the later share");
    }

    @Test
    void shouldHaveAllSharesAfterTheInitialSyncEvenIfNoListenerHasRun()
    {
        join("a").counters("hits", DAY).add("alice", 60);
        simulation.network().partition(List.of(host("a").address()), List.of(host("b").address()));
        final Hearsay node = build("b", context -> context);
        final Counters hits = node.counters("hits", DAY);
        IntStream.range(0, 1_025).forEach(_ -> node.onState(_ -> block()));
        node.start();
        awaitProblem(node, "blocked callbacks occupy all threads");

        simulation.network().heal();
        assertTrue(node.awaitInitialSync(LONG));

        assertEquals(61, hits.add("alice", 1));
    }

    @Test
    void shouldRefuseToCountWhileTheStoreIsMissingEntries()
    {
        final Hearsay large = join("a");
        join("b");
        final Hearsay small = join("small", context -> context.option("hearsay.tableLength", "256k"));
        final Counters a = large.counters("hits", DAY);
        final Counters hits = small.counters("hits", DAY);
        assertEquals(1, hits.add("alice", 1));

        final Table<String> filler = large.table("filler");
        IntStream.range(0, 300).forEach(i -> get(filler.put("key " + i, "v".repeat(1_000))));
        a.add("alice", 60);
        simulation.run(ofMillis(10));

        final String message = assertThrows(NotSyncedException.class, () -> hits.add("alice", 1)).getMessage();
        assertTrue(message.contains("\"hits\"") && message.contains("hearsay.tableLength"), message);
        assertThrows(NotSyncedException.class, () -> hits.get("alice"));

        filler.asMap().clear();
        awaitHealthy(small);
        assertEquals(62, hits.add("alice", 1));
        a.add("alice", 1);
        await(() -> hits.get("alice") == 63 && a.get("alice") == 63, "the later shares");
    }

    @Test
    void shouldShareOrRejectEachAdditionWhileTheTablesAreFull()
    {
        final List<Hearsay> members = Stream.of("a", "b")
            .map(name -> join(name, context -> context.option("hearsay.tableLength", "256k"))).toList();
        final Counters a = members.getFirst().counters("hits", DAY);
        final Counters b = members.getLast().counters("hits", DAY);
        final Table<String> filler = members.getFirst().table("filler");
        IntStream.range(0, 110).forEach(i -> get(filler.put("key " + i, "v".repeat(1_000))));
        a.add("first", 1); // The next shares wait for the interval between writes.
        simulation.run(ofMillis(1));
        a.add("alice", 100);
        for (final String value : List.of("v".repeat(1_000), ""))
        {
            final CompletionException failure = assertThrows(CompletionException.class, () -> IntStream.range(0, 100)
                .forEach(i -> get(filler.put(value.length() + "-" + i, value))));
            assertEquals(TableFullException.class, failure.getCause().getClass());
        }
        assertEquals(0, b.get("alice"));
        await(() -> b.get("alice") == 100, "the share that was accepted before the tables were full");

        final String message = assertThrows(TableFullException.class, () -> IntStream.range(0, 10).forEach(i ->
        {
            b.add("last " + i, 1);
            await(() -> a.get("last " + i) == 1, "a share in the last free bytes");
        })).getMessage();
        assertThrows(TableFullException.class, () -> b.add("alice", 200));
        assertTrue(message.contains("\"hits\"") && message.contains("The tables are full"), message);
        a.add("alice", 1_000_000);
        await(() -> b.get("alice") == 1_000_100, "the share of a known key");
        simulation.run(ofSeconds(2));
        assertTrue(members.getLast().health().notices().toString().contains("counters"));

        filler.asMap().clear();
        simulation.run(ofSeconds(2));
        assertFalse(members.getLast().health().notices().toString().contains("counters"));
        assertEquals(1_000_300, b.add("alice", 200));
    }

    @Test
    void shouldSaturateInsteadOfOverflowing()
    {
        final List<Counters> all = Stream.of("a", "b", "c").map(name -> join(name).counters("hits", DAY)).toList();
        for (final long limit : List.of(Long.MAX_VALUE, Long.MIN_VALUE))
        {
            final String key = Long.toString(limit);
            all.get(0).add(key, limit);
            assertEquals(limit, all.get(0).add(key, Long.signum(limit)));
            all.get(1).add(key, limit);
            simulation.run(ofMillis(200));
            all.forEach(counters -> assertEquals(limit, counters.get(key)));
            assertEquals(limit, all.get(2).add(key, Long.signum(limit)));
        }

        final String key = Long.toString(Long.MAX_VALUE);
        all.get(0).add(key, -Long.MAX_VALUE);
        all.get(1).add(key, 5 - Long.MAX_VALUE);
        simulation.run(ofMillis(200));
        all.forEach(counters -> assertEquals(6, counters.get(key)));
    }

    @Test
    void shouldRestartInEachWindowAndLeaveNothingBehind()
    {
        final Hearsay node = join("a");
        final Counters a = node.counters("hits", ofSeconds(10));
        final Counters b = join("b").counters("hits", ofSeconds(10));
        awaitWindow(ofSeconds(10));
        final long emptyLength = storeUsage(node);

        a.add("alice", 1);
        b.add("alice", 2);
        simulation.run(ofMillis(9_900));
        assertEquals(3, a.get("alice"));
        assertTrue(storeUsage(node) > emptyLength);

        simulation.run(ofMillis(100));
        assertEquals(0, a.get("alice"));
        assertEquals(0, b.get("alice"));
        await(() -> storeUsage(node) == emptyLength, "the expiry");
        assertEquals(1, b.add("alice", 1));
    }

    @Test
    void shouldKeepTheSharesOfANodeThatCloses()
    {
        final Counters a = join("a").counters("hits", DAY);
        final Hearsay node = join("b");
        final Counters b = node.counters("hits", DAY);

        b.add("key 0", 1);
        simulation.run(ofMillis(1));
        IntStream.range(0, 30_000).forEach(i -> b.add("key " + i, 2));
        node.close();

        await(() -> a.get("key 29999") == 2, "the last share");
        assertEquals(60_001, IntStream.range(0, 30_000).mapToLong(i -> a.get("key " + i)).sum());
        assertThrows(NodeClosedException.class, () -> b.add("key 0", 1));
        assertThrows(NodeClosedException.class, () -> b.get("key 0"));
    }

    @Test
    void shouldCountOnceAcrossARestartOfASharedEngine()
    {
        final Hearsay engine = join("engine");
        final List<Counters> counters = Stream.of("x", "y").map(name -> create(name, builder ->
            builder.attach(GossipEngine.of(engine).directory()).errorHandler(errors::add)).start())
            .map(node -> node.counters("hits", DAY)).toList();
        counters.forEach(each -> each.add("alice", 1));
        await(() -> counters.stream().allMatch(each -> each.get("alice") == 2), "both shares");

        engine.close();
        counters.getFirst().add("bob", 5);
        simulation.run(ofSeconds(1));
        final Hearsay restarted = build("engine", context -> context).start();

        await(() -> counters.getLast().get("bob") == 5, "the new share");
        simulation.run(ofSeconds(2));
        assertEquals(2, counters.getLast().get("alice"));
        assertEquals(2, restarted.counters("hits", DAY).get("alice"));
    }

    @Test
    void shouldRejectNewKeysAtTheLimitAndLeaveTheStoreToTheTables()
    {
        final List<Hearsay> members = Stream.of("a", "b", "c")
            .map(name -> join(name, context -> context.option("hearsay.tableLength", "1m"))).toList();
        awaitWindow(ofMinutes(1));
        final Counters first = members.getFirst().counters("hits", ofMinutes(1));
        first.add("alice", 1);

        for (final Hearsay member : members) // No node sees the keys of the others before it has reached the limit.
        {
            final Counters hits = member.counters("hits", ofMinutes(1));
            final String prefix = member.self().name();
            final TableFullException failure = assertThrows(
                TableFullException.class, () -> IntStream.range(0, 1_000_000).forEach(i -> hits.add(prefix + i, 1)));
            assertTrue(failure.getMessage().contains("limit of 65536 bytes"), failure::getMessage);
        }
        awaitWarning(Warning.Code.COUNTERS_FULL);
        simulation.run(ofSeconds(5));

        assertTrue(storeUsage(members.getFirst()) < 3 * 65_536);
        first.add("alice", 1);
        await(() -> members.getLast().counters("hits", ofMinutes(1)).get("alice") == 2, "the known key");
        assertTrue(members.getFirst().health().isHealthy());
        assertTrue(members.getFirst().health().notices().toString().contains("counters"));

        awaitWindow(ofMinutes(1));
        assertEquals(1, first.add("bob", 1));
        simulation.run(ofSeconds(2));
        assertFalse(members.getFirst().health().notices().toString().contains("counters"));
    }

    @Test
    void shouldCountTheAdditionsOfManyThreads()
    {
        final Counters a = join("a").counters("hits", DAY);
        final Counters b = join("b").counters("hits", DAY);
        a.add("first", 1); // Queues a page, so that no other thread has to wake the simulated conductor.

        final List<Thread> threads = Stream.generate(() -> Thread.ofPlatform().start(
            () -> IntStream.range(0, 100_000).forEach(i -> a.add("key " + i % 1_000, 1)))).limit(4).toList();
        threads.forEach(CountersTest::finish);

        await(() -> IntStream.range(0, 1_000).allMatch(i -> b.get("key " + i) == 400), "all additions");
    }

    @Test
    void shouldOvershootARateLimitOnlyByTheUnsentShares()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Counters> limiters =
                Stream.of("a", "b", "c").map(name -> cluster.join(name).counters("hits", ofSeconds(10))).toList();
            cluster.run(ofMillis(20_000 - cluster.clock().millis() % 10_000));

            int admitted = 0;
            for (int i = 0; i < 990; i++)
            {
                for (final Counters limiter : limiters)
                {
                    admitted += limiter.add("alice", 1) <= 1_000 ? 1 : 0;
                }
                cluster.run(ofMillis(10));
            }

            assertTrue(admitted >= 1_000 && admitted <= 1_030, "admitted: " + admitted);
        });
    }

    @Test
    void shouldMergeTheSharesAfterAPartition()
    {
        TestCluster.test(2, cluster ->
        {
            final Counters a = cluster.join("a").counters("hits", DAY);
            final Counters b = cluster.join("b").counters("hits", DAY);
            cluster.run(ofSeconds(3));
            cluster.partition("a");
            a.add("alice", 1);
            cluster.run(ofSeconds(10));
            assertEquals(2, b.add("alice", 2));

            cluster.heal();
            cluster.run(ofSeconds(5));

            assertEquals(List.of(3L, 3L), List.of(a.get("alice"), b.get("alice")));
        });
    }

    @Test
    void shouldRejectInvalidArguments()
    {
        final Hearsay node = build("a", context -> context);
        final Counters hits = node.counters("x".repeat(200), DAY);
        assertThrows(IllegalStateException.class, () -> hits.add("alice", 1));
        assertTrue(node.start().awaitInitialSync(LONG));

        Stream.of(ofMillis(999), DAY.plusMillis(1), ofSeconds(1).plusNanos(1), ofSeconds(-5))
            .forEach(window -> assertThrows(IllegalArgumentException.class, () -> node.counters("hits", window)));
        assertThrows(IllegalArgumentException.class, () -> node.counters("", DAY));
        assertThrows(IllegalArgumentException.class, () -> hits.add("x".repeat(257), 1));
        assertThrows(IllegalArgumentException.class, () -> hits.add("\ud800", 1));

        hits.add("ü".repeat(128), 1);
        final Counters other = join("b").counters(hits.name(), DAY);
        await(() -> other.get("ü".repeat(128)) == 1, "the longest key");
    }

    private void awaitWindow(final Duration window)
    {
        simulation.run(ofMillis(window.toMillis() - host("a").time() % window.toMillis()));
    }

    private static long storeUsage(final Hearsay node)
    {
        return GossipEngine.of(node).counter("table-used");
    }

    private static void finish(final Thread thread)
    {
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
