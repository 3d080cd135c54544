package io.hearsay.system.table;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.Table;
import io.hearsay.TableFullException;
import io.hearsay.test.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Checks that the outcome for a key depends neither on other keys nor on whether its writer had the tables. */
class LastWriteTest
{
    private static final int TABLE_LENGTH = 1 << 20;
    private static final String FORGOTTEN = "no space to remember all keys that were removed";

    private final List<String> errors = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 4_000})
    void shouldKeepARemovalDuringAPartitionDespiteChurn(final int idleSeconds)
    {
        TestCluster.test(1, cluster ->
        {
            final List<Table<String>> tables = startThree(cluster);
            tables.get(0).put("mallory", "signed in").join();
            cluster.partition("c");
            tables.get(2).put("mallory", "refreshed");
            cluster.run(Duration.ofMillis(100));

            tables.get(0).remove("mallory");
            cluster.run(Duration.ofSeconds(idleSeconds));
            churn(cluster, tables.get(0), 5_000);
            cluster.heal();
            cluster.run(Duration.ofSeconds(30));

            tables.forEach(table -> assertNull(table.get("mallory")));
            assertFalse(errors.toString().contains(FORGOTTEN));
        });
    }

    @Test
    void shouldKeepAnOwnerDuringAPartitionDespiteChurn()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Table<String>> tables = startThree(cluster);
            tables.get(0).putEphemeral("alice", "a").join();
            tables.get(2).putEphemeral("alice", "c").join();
            cluster.run(Duration.ofSeconds(60));
            cluster.partition("c");
            cluster.run(Duration.ofSeconds(10));

            tables.get(0).withdraw("alice").join();
            churn(cluster, tables.get(0), 5_000);
            cluster.heal();
            cluster.run(Duration.ofSeconds(30));

            tables.forEach(table -> assertEquals("c", table.get("alice")));
        });
    }

    @Test
    void shouldKeepAnOwnerThatHasNeverSeenTheEvictedValueOfAnother()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Table<String>> tables = startThree(cluster);
            tables.get(2).putEphemeral("alice", "c").join();
            cluster.partition("c");
            tables.get(1).putEphemeral("alice", "b").join();
            churn(cluster, tables.get(0), 3_000);
            cluster.vanish("b");
            cluster.run(Duration.ofSeconds(3_700));

            cluster.heal();
            cluster.run(Duration.ofSeconds(30));

            assertEquals("c c", tables.get(0).get("alice") + " " + tables.get(2).get("alice"));
        });
    }

    @Test
    void shouldReportRemovalsThatDoNotFitOnlyWhileAMemberIsAbsent()
    {
        TestCluster.test(1, cluster ->
        {
            final Table<String> table = startThree(cluster).get(0);
            churn(cluster, table, 15_000);
            cluster.run(Duration.ofSeconds(30));
            cluster.partition("c");
            cluster.run(Duration.ofSeconds(10));
            assertFalse(errors.toString().contains(FORGOTTEN));

            churn(cluster, table, 15_000);
            IntStream.range(0, 450).forEach(i -> table.put("value-" + i, "v".repeat(1_000)).join());
            cluster.run(Duration.ofSeconds(3));

            assertTrue(errors.toString().contains(FORGOTTEN));
        });
    }

    @Test
    void shouldRestoreEveryKeyOfARemainingOwner()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Table<String>> tables = startThree(cluster);
            for (int owner = 0; owner < 2; owner++)
            {
                for (int i = 0; i < 3_000; i++)
                {
                    tables.get(owner).putEphemeral("user-" + i, "" + owner);
                }
                cluster.run(Duration.ofSeconds(1));
            }

            cluster.kill("b");
            cluster.run(Duration.ofSeconds(10));

            assertEquals(3_000, tables.get(2).asMap().values().stream().filter("0"::equals).count());
        });
    }

    @Test
    void shouldCountTheHiddenValuesOfAnOwnerTowardTheCapacity()
    {
        TestCluster.test(1, cluster ->
        {
            final List<Table<String>> tables = startThree(cluster);
            final String value = "v".repeat(1_000);
            IntStream.range(0, 300).forEach(i -> tables.get(0).putEphemeral("user-" + i, value).join());
            IntStream.range(0, 300).forEach(i -> tables.get(1).putEphemeral("user-" + i, value).join());

            assertInstanceOf(TableFullException.class,
                assertThrows(CompletionException.class, tables.get(0).put("new", value)::join).getCause());

            IntStream.range(0, 300).forEach(i -> tables.get(0).withdraw("user-" + i).join());
            assertEquals(3, tables.get(0).put("new", value).join().memberCount());
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetTheWritesOfANewNodeWinAgainstAFastClock(final boolean isClosedAtOnce)
    {
        TestCluster.test(1, cluster ->
        {
            cluster.clockSkew("a", Duration.ofSeconds(10));
            final Table<String> old = start(cluster, "a").table("t");
            cluster.run(Duration.ofSeconds(5));
            List.of("changed", "removed", "expiring", "restored").forEach(key -> old.put(key, "old"));
            old.remove("restored").join();
            cluster.run(Duration.ofSeconds(5));

            final Hearsay node = start(cluster, "b");
            node.table("t").put("changed", "new");
            node.table("t").put("restored", "new");
            node.table("t").put("expiring", "new", Duration.ofSeconds(20));
            node.table("t").remove("removed").join();
            if (isClosedAtOnce)
            {
                node.close();
            }

            cluster.run(Duration.ofSeconds(15));
            assertEquals("new new new null", String.join(" ",
                old.get("changed"), old.get("restored"), old.get("expiring"), old.get("removed")));
            cluster.run(Duration.ofSeconds(10));
            assertNull(old.get("expiring"));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10})
    void shouldNotRepeatTheWriteOfANewNodeOverALaterOne(final int skewSeconds)
    {
        TestCluster.test(1, cluster ->
        {
            cluster.clockSkew("a", Duration.ofSeconds(skewSeconds));
            final Table<String> old = start(cluster, "a").table("t");
            cluster.run(Duration.ofSeconds(5));
            cluster.partition("a");
            final Table<String> fresh = start(cluster, "b").table("t");
            fresh.put("key", "earlier");
            cluster.run(Duration.ofSeconds(1));

            old.put("key", "later").join();
            cluster.heal();
            cluster.run(Duration.ofSeconds(15));

            assertEquals("later later", old.get("key") + " " + fresh.get("key"));
        });
    }

    /** Also wraps the message log, so that only a sync can reconcile the sides of a partition. */
    private static void churn(final TestCluster cluster, final Table<String> table, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            table.put("session-" + i, "x".repeat(900));
            table.remove("session-" + i);
            cluster.run(Duration.ofMillis(i % 100 == 0 ? 100 : 0));
        }
    }

    private List<Table<String>> startThree(final TestCluster cluster)
    {
        final List<Table<String>> tables =
            List.of("a", "b", "c").stream().map(name -> start(cluster, name).table("t")).toList();
        cluster.run(Duration.ofSeconds(5));
        return tables;
    }

    private Hearsay start(final TestCluster cluster, final String name)
    {
        return cluster.start(name, () -> Hearsay.builder().tableLength(TABLE_LENGTH).option("hearsay.logLength", "2m")
            .errorHandler(error -> errors.add(error.getMessage())).build().start());
    }
}
