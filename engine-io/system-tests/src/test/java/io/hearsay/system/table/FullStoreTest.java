package io.hearsay.system.table;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.Change;
import io.hearsay.Hearsay;
import io.hearsay.NotConfirmedException;
import io.hearsay.NotSyncedException;
import io.hearsay.Receipt;
import io.hearsay.Table;
import io.hearsay.TableFullException;
import io.hearsay.engine.ChangeHandler;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.SharedTable;
import io.hearsay.test.TestCluster;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks what a store that is full, or nearly so, does to its own member and to the others. */
class FullStoreTest
{
    private static final int SMALL = 256 << 10;
    private static final int LARGE = 4 << 20;
    private static final String VALUE = "v".repeat(1_000);

    private final List<String> errors = new ArrayList<>();

    @Test
    void shouldConfirmWritesWithoutAMemberThatIsFull()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, LARGE, LARGE, SMALL);
            final Table<String> table = nodes.get(0).table("t");
            final Hearsay small = nodes.get(2);

            assertEquals(2, table.putAll(entries("key-", 300)).join().memberCount());
            assertThrows(NotSyncedException.class, () -> small.table("t").get("absent"));
            assertEquals(3, table.remove("absent").join().memberCount());
            cluster.run(Duration.ofSeconds(3));
            assertEquals(Hearsay.State.DEGRADED, small.state());
            assertTrue(notices(nodes.get(0)).matches(".*n2 .*is out of sync, because it has no space.*"));

            IntStream.range(50, 300).forEach(i -> table.remove("key-" + i));
            cluster.run(Duration.ofSeconds(20));
            assertEquals(Hearsay.State.RUNNING, small.state());
            assertEquals(table.asMap(), small.table("t").asMap());
            assertNull(small.table("t").get("absent"));
            assertFalse(notices(nodes.get(0)).contains("out of sync"));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReportThatAMemberHasNoSpaceForAnUpdate(final boolean isPolled)
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, LARGE, LARGE, SMALL);
            final Table<String> table = nodes.get(0).table("t");
            final Table<String> small = nodes.get(2).table("t");
            table.putAll(Map.of("updated", "old", "removed", "old")).join();
            final List<String> events = new ArrayList<>();
            final Runnable poll = watch(nodes.get(2), isPolled, events);
            cluster.run(Duration.ofSeconds(1));
            poll.run();
            events.clear();

            nodes.get(0).table("other").putAll(entries("key-", 300)).join();
            table.put("updated", VALUE + "!".repeat(500)).join();
            table.remove("removed").join();
            for (int i = 0; i < 300; i++)
            {
                poll.run();
                cluster.run(Duration.ofMillis(100));
            }
            assertEquals(List.of("removed REMOVED", "updated OUT_OF_SPACE"), events.stream().sorted().toList());
            assertThrows(NotSyncedException.class, () -> small.get("updated"));

            events.clear();
            nodes.get(0).table("other").asMap().clear();
            cluster.run(Duration.ofSeconds(60));
            poll.run();
            assertEquals(List.of("updated PUT"), events);
            assertEquals(table.get("updated"), small.get("updated"));
        });
    }

    @Test
    void shouldFailAWriteThatOnlyAMinorityHasStored()
    {
        TestCluster.test(1, cluster ->
        {
            final Table<String> table = start(cluster, LARGE, SMALL, SMALL).get(0).table("t");

            final Throwable error =
                assertThrows(CompletionException.class, table.putAll(entries("key-", 300))::join).getCause();

            assertInstanceOf(NotConfirmedException.class, error);
            assertTrue(error.getMessage().contains("could not store this table write"), error::getMessage);
        });
    }

    @Test
    void shouldNotReportAKeyAsAbsentOnAFullMemberThatIsCutOff()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, LARGE, LARGE, SMALL);
            nodes.get(0).table("t").putAll(entries("key-", 300)).join();

            cluster.partition("n2");
            cluster.run(Duration.ofSeconds(90));

            assertThrows(NotSyncedException.class, () -> nodes.get(2).table("t").get("absent"));
        });
    }

    @Test
    void shouldNotFinishTheCopyFromAMemberThatIsFull()
    {
        TestCluster.test(1, cluster ->
        {
            start(cluster, SMALL, LARGE).get(1).table("t").putAll(entries("key-", 300)).join();
            cluster.run(Duration.ofSeconds(1));
            cluster.seedNodes("n0");
            cluster.delay("n1", "late", Duration.ofMillis(300));

            assertEquals(300, start(cluster, "late", LARGE).table("t").asMap().size());
        });
    }

    @Test
    void shouldNotFinishTheCopyFromAFullMemberWhileAnotherIsPaused()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, SMALL, LARGE);
            nodes.get(1).table("t").putAll(entries("key-", 300)).join();
            cluster.pause("n1", Duration.ofSeconds(20));

            final Hearsay late = start(cluster, "late", LARGE);

            assertFalse(late.awaitInitialSync(Duration.ofSeconds(19)));
            assertEquals(Hearsay.State.DEGRADED, nodes.get(0).state());
            assertEquals(300, late.table("t").asMap().size());
        });
    }

    @Test
    void shouldNotFinishTheCopyFromAFullMemberWhoseRecordIsLate()
    {
        TestCluster.test(1, cluster ->
        {
            start(cluster, SMALL, LARGE, LARGE).get(1).table("t").putAll(entries("key-", 300)).join();
            cluster.loss(0.1);
            for (int i = 0; i < 20; i++)
            {
                try (Hearsay late = start(cluster, "late-" + i, LARGE))
                {
                    assertEquals(300, late.table("t").asMap().size());
                }
            }
        });
    }

    @Test
    void shouldReportTheLossIfTheLastMemberWithEnoughSpaceCloses()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, LARGE, SMALL);
            nodes.get(0).table("t").putAll(entries("key-", 300)).join();
            cluster.run(Duration.ofSeconds(1));

            nodes.get(0).close();
            cluster.run(Duration.ofSeconds(3));

            assertTrue(errors.toString().contains("for which no other running member has space"), errors::toString);
            assertTrue(errors.toString().contains("Table entries have been lost"), errors::toString);
        });
    }

    @Test
    void shouldRecoverAllEntriesThroughALargerNodeIfAllMembersAreFull()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, SMALL, SMALL);
            cluster.partition("n0");
            cluster.run(Duration.ofSeconds(7));
            nodes.forEach(node -> node.table("t").putAll(entries(node.self().name(), 110)).join());
            cluster.heal();
            cluster.run(Duration.ofSeconds(10));
            nodes.forEach(node -> assertEquals(Hearsay.State.DEGRADED, node.state()));

            assertEquals(220, start(cluster, "large", LARGE).table("t").asMap().size());
        });
    }

    @Test
    void shouldStayHealthyAtTheCommonLimit()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Hearsay> nodes = start(cluster, LARGE, LARGE, LARGE, LARGE, LARGE);
            final List<CompletableFuture<Receipt>> puts = new ArrayList<>();
            for (int i = 0; i < 5_000; i++)
            {
                puts.add(nodes.get(i % nodes.size()).table("t").put("key-" + i, VALUE));
                cluster.run(Duration.ofMillis(i % 100 == 0 ? 1 : 0));
            }
            cluster.run(Duration.ofSeconds(10));

            assertTrue(puts.stream().anyMatch(CompletableFuture::isCompletedExceptionally));
            for (final Hearsay node : nodes)
            {
                assertEquals(List.of(), node.health().problems());
                assertEquals(nodes.get(0).table("t").asMap(), node.table("t").asMap());
            }
        });
    }

    @Test
    void shouldRefuseOnlyTheWritesThatGrowAStoreAtItsCapacity()
    {
        TestCluster.test(1, cluster ->
        {
            final Table<String> table = start(cluster, SMALL).get(0).table("t");
            assertThrows(TableFullException.class, () -> IntStream.range(1_000, 9_999).forEach(i ->
            {
                assertTrue(table.tryPut("key-" + i, "v"));
                cluster.run(Duration.ofMillis(1));
            }));

            assertEquals(1, table.put("key-1000", "w").join().memberCount());
            final Throwable error = assertThrows(CompletionException.class, () -> IntStream.range(1_000, 1_020)
                .forEach(i -> table.put("key-" + i, "w", Duration.ofHours(1)).join())).getCause();
            assertInstanceOf(TableFullException.class, error);
        });
    }

    @Test
    void shouldNameTheLargestTableOfAStoreThatIsNearlyFull()
    {
        TestCluster.test(1, cluster ->
        {
            final Hearsay node = start(cluster, SMALL).get(0);
            node.table("limits").putAll(entries("key-", 40)).join();
            node.table("products").putAll(entries("key-", 50)).join();
            cluster.run(Duration.ofSeconds(3));
            assertEquals("", notices(node) + String.join("", errors));

            node.table("flags").putAll(entries("key-", 10)).join();
            cluster.run(Duration.ofSeconds(90));
            final String expected = "The tables use 81% of their capacity, and the largest is \"products\"";
            assertTrue(notices(node).contains(expected), () -> notices(node));
            assertEquals(1, errors.stream().filter(error -> error.contains("\"products\"")).count());

            node.table("products").asMap().clear();
            cluster.run(Duration.ofSeconds(3));
            assertEquals("", notices(node));
        });
    }

    /** Records the key and the cause of each change. Returns a task that delivers them to a polling client. */
    private static Runnable watch(final Hearsay node, final boolean isPolled, final List<String> events)
    {
        if (!isPolled)
        {
            node.table("t").watch(change -> events.add(change.key() + " " + change.cause()));
            return () -> {};
        }

        final SharedTable table = GossipEngine.of(node).newClient().table("t");
        final ChangeHandler handler = new ChangeHandler()
        {
            @Override
            public void onChange(
                final DirectBuffer buffer, final int keyAt, final int keyLength, final int valueAt, final int length)
            {
                events.add(buffer.getStringWithoutLengthUtf8(keyAt, keyLength) + " PUT");
            }

            @Override
            public void onRemove(
                final DirectBuffer buffer, final int keyAt, final int keyLength, final Change.Cause cause)
            {
                events.add(buffer.getStringWithoutLengthUtf8(keyAt, keyLength) + " " + cause);
            }
        };
        return () -> table.poll(handler, 10_000);
    }

    private static String notices(final Hearsay node)
    {
        return String.join("; ", node.health().notices());
    }

    private static Map<String, String> entries(final String prefix, final int count)
    {
        return IntStream.range(0, count).boxed().collect(Collectors.toMap(i -> prefix + i, i -> VALUE));
    }

    private List<Hearsay> start(final TestCluster cluster, final int... tableLengths)
    {
        final List<Hearsay> nodes =
            IntStream.range(0, tableLengths.length).mapToObj(i -> start(cluster, "n" + i, tableLengths[i])).toList();
        cluster.run(Duration.ofSeconds(5));
        return nodes;
    }

    private Hearsay start(final TestCluster cluster, final String name, final int tableLength)
    {
        return cluster.start(name, () -> Hearsay.builder().tableLength(tableLength)
            .errorHandler(error -> errors.add(error.getMessage())).build().start());
    }
}
