package io.hearsay;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.core.testing.Await;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests replicated tables through the high-level API, on real sockets and threads. */
class HearsayTableTest extends HearsayFixture
{
    private final TableListener recorder = new TableListener()
    {
        @Override
        public void onPut(final String key, final String value)
        {
            events.add(key + "=" + value);
        }

        @Override
        public void onRemove(final String key, final RemovalCause cause)
        {
            events.add(key + " " + cause);
        }

        @Override
        public void onSnapshotComplete()
        {
            events.add("complete");
        }
    };

    private static Map<String, String> entries(final int count, final int valueLength)
    {
        return IntStream.range(0, count).boxed()
            .collect(Collectors.toMap(i -> "key-" + i, i -> "v".repeat(valueLength)));
    }

    private static Map<String, String> contents(final Hearsay.Table table)
    {
        final Map<String, String> contents = new HashMap<>();
        table.forEach((key, value) -> assertNull(contents.put(key, value)));
        return contents;
    }

    @Test
    void shouldAcceptUnlimitedKeyChurn()
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        final Hearsay.Table sessions = a.table("sessions");
        for (int round = 0; round < 300; round++)
        {
            final List<CompletionStage<Receipt>> receipts = new ArrayList<>();
            for (int i = 0; i < 200; i++)
            {
                receipts.add(sessions.put(round + "-" + i, "user"));
                receipts.add(sessions.remove(round + "-" + i));
            }
            receipts.forEach(HearsayFixture::get);
        }

        assertEquals(0, b.table("sessions").size());
    }

    @Test
    void shouldHold100000EntriesAndCopyThemToANewNode()
    {
        final Map<String, String> entries = entries(100_000, 100);
        get(join("a").table("instruments").putAll(entries));

        assertEquals(entries, contents(join("b").table("instruments")));
    }

    @Test
    void shouldStoreEveryConfirmedPutOfALoadBeyondCapacity()
    {
        final Hearsay.Table a = join("a", context -> context.option("hearsay.tableLength", "4m")).table("t");
        final Hearsay.Table b = join("b", context -> context.option("hearsay.tableLength", "4m")).table("t");
        final Map<String, CompletionStage<Receipt>> puts = new HashMap<>();
        entries(4_000, 1_000).forEach((key, value) -> puts.put(key, a.put(key, value)));

        puts.forEach((key, put) ->
            assertEquals(get(put.handle((receipt, error) -> error == null)), b.get(key) != null));
        assertTrue(b.size() > 1_000 && b.size() < 4_000);
        assertFails("full", a.putAll(entries(4_000, 1_000)));
        assertEquals(b.size(), join("c", context -> context.option("hearsay.tableLength", "4m")).table("t").size());
    }

    @Test
    void shouldFailReceiptsAndBeUnhealthyWhileAReplicaIsFull()
    {
        final Hearsay.Table table = join("a").table("t");
        final Hearsay b = join("b", context -> context.option("hearsay.tableLength", "256k"));

        final Map<String, String> entries = entries(300, 1_000);
        assertFails("no space", table.putAll(entries));
        awaitProblem(b, "table");
        awaitError("The table is full");

        IntStream.range(50, 300).forEach(i -> table.remove("key-" + i));
        awaitHealthy(b);
        Await.until(() -> contents(table).equals(contents(b.table("t"))), "the replicas to converge");
    }

    @Test
    void shouldReadOwnWritesBeforeTheEngineHasAppliedThem()
    {
        final Hearsay.Table table = join("a", this::freezable).table("t");
        get(table.putAll(Map.of("kept", "1", "changed", "1", "removed", "1")));
        freeze();

        table.put("changed", "2");
        table.put("added", "2", NEVER);
        table.remove("removed");

        assertEquals("2", table.get("added"));
        assertNull(table.get("removed"));
        assertEquals(Map.of("kept", "1", "changed", "2", "added", "2"), contents(table));
        assertEquals(3, table.size());
    }

    @Test
    void shouldNotifyAWatcherWhenItsSnapshotIsComplete() throws InterruptedException
    {
        final Hearsay a = join("a");
        get(a.table("t").putAll(entries(1_000, 1)));
        final Hearsay b = Hearsay.join(TestEngines.context(parent.resolve("b")).discovery(a.engine().localAddress()));
        nodes.add(b);

        b.table("t").watch(recorder);

        int count = 0;
        while (!events.take().equals("complete"))
        {
            count++;
        }
        assertEquals(1_000, count);
    }

    @Test
    void shouldReportTheCauseOfEachRemoval() throws InterruptedException
    {
        final Hearsay a = join("a");
        final Hearsay b = join("b");
        a.table("t").watch(recorder);
        assertEquals("complete", events.take());
        for (final String key : List.of("removed", "expiring", "owned"))
        {
            b.table("t").putEphemeral(key, "1");
            assertEquals(key + "=1", events.take());
        }

        b.table("t").remove("removed");
        assertEquals("removed REMOVED", events.take());
        b.table("t").put("expiring", "2", Duration.ofMillis(200));
        Await.until(() -> events.remove("expiring EXPIRED"), "the expiry");
        b.close();
        Await.until(() -> events.remove("owned OWNER_ABSENT"), "the ephemeral entry to disappear");

        assertEquals(0, a.table("t").size());
        assertThrows(IllegalArgumentException.class, () -> a.table("t").put("key", "value", Duration.ZERO));
    }

    @Test
    void shouldReportARemovalThatWasPurgedWhileTheWatcherWasBlocked()
    {
        final Hearsay.Table table = join("a").table("t");
        get(table.putAll(Map.of("kept", "1", "removed", "1")));
        table.onChange((key, value) -> events.add(key + "=" + value + " " + block()));
        Await.until(() -> blocked.get() > 0, "the watcher to block");

        table.remove("removed");
        IntStream.range(0, 20_000).forEach(i -> table.remove("x".repeat(200) + i));
        get(table.remove("last"));
        release.countDown();

        Await.until(() -> events.contains("removed=null released"), "the removal");
        assertEquals(3, events.size(), events::toString);
    }
}
