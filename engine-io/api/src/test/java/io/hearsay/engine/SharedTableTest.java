package io.hearsay.engine;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

import io.hearsay.internal.core.options.EngineOption;
import io.hearsay.internal.core.spi.Warning;
import io.hearsay.internal.core.testing.Await;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Tests replicated tables over shared memory and real sockets.
 */
@Tag("ci")
@Timeout(60)
class SharedTableTest
{
    @TempDir
    Path parent;

    private final Deque<AutoCloseable> open = new ArrayDeque<>();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(open);
        TestEngines.assertNoLeaks(parent);
        errors.removeIf(error -> error instanceof Warning warning && warning.code() == Warning.Code.TABLE_NEARLY_FULL);
        assertEquals(List.of(), errors);
    }

    private <T extends AutoCloseable> T opened(final T resource)
    {
        open.addFirst(resource);
        return resource;
    }

    private GossipEngine launch(final String name, final String... peers)
    {
        return opened(GossipEngine.launch(TestEngines.context(parent.resolve(name))
            .discovery(peers)
            .errorHandler(errors::add)));
    }

    private SharedTable table(final GossipEngine engine, final String name)
    {
        final SharedTable table =
            opened(GossipClient.attach(engine.directory(), new ClientContext().publishOnly(true))).table(name);
        assertTrue(table.awaitInitialSync(30, TimeUnit.SECONDS));
        return table;
    }

    @Test
    void shouldReplicateToCurrentAndLaterMembers()
    {
        final GossipEngine a = launch("a");
        final GossipEngine b = launch("b", a.localAddress());
        final SharedTable atA = table(a, "limits");
        assertTrue(atA.put("EURUSD", "1000000") > 0);
        assertTrue(atA.put("long", "x".repeat(SharedTable.MAX_VALUE_LENGTH)) > 0);
        assertTrue(table(a, "other").put("EURUSD", "5") > 0);

        final SharedTable atB = table(b, "limits");
        Await.until(() -> "1000000".equals(atB.get("EURUSD")), "the table update");
        final SharedTable atC = table(launch("c", a.localAddress()), "limits");
        assertTrue(atC.awaitInitialSync(10_000_000_000L, TimeUnit.NANOSECONDS));
        assertEquals("1000000", atC.get("EURUSD"));
        assertEquals("x".repeat(SharedTable.MAX_VALUE_LENGTH), atC.get("long"));

        assertTrue(atB.remove("EURUSD") > 0);
        Await.until(() -> atC.get("EURUSD") == null && atA.get("EURUSD") == null, "the table update");
        assertEquals("5", table(a, "other").get("EURUSD"));
    }

    @Test
    void shouldRejectNullHandlersWithoutConsumingAnything()
    {
        final GossipEngine engine = launch("a");
        final GossipClient client = opened(engine.newClient());
        final SharedTable table = client.table("limits");
        assertTrue(table.awaitInitialSync(30, TimeUnit.SECONDS));
        final GossipClient publisher = opened(engine.newClient());
        assertTrue(publisher.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0);
        assertTrue(publisher.table("limits").put("key", "value") > 0);
        Await.until(() -> table.get("key") != null, "the table update");

        assertThrows(NullPointerException.class, () -> client.poll(null, 1));
        assertThrows(NullPointerException.class, () -> client.controlledPoll(null, 1));
        assertThrows(NullPointerException.class, () -> table.poll(null, 1));

        Await.until(() -> client.poll((buffer, offset, length, header) -> {}, 1) == 1, "the message");
        Await.until(() -> table.poll((buffer, key, keyLength, value, valueLength) -> {}, 1) == 1, "the change");
    }

    @Test
    void shouldRefuseReadsAfterClose()
    {
        try (GossipEngine engine = GossipEngine.launch(TestEngines.context(parent.resolve("closed"))))
        {
            final GossipClient client = engine.newClient();
            final SharedTable table = client.table("limits");
            final ChangeHandler ignore = (buffer, keyOffset, keyLength, valueOffset, valueLength) -> {};
            table.put("key", "value");
            client.close();

            assertThrows(IllegalStateException.class, () -> table.get("key"));
            assertThrows(IllegalStateException.class, () -> table.get("k".repeat(1_000)));
            assertThrows(IllegalStateException.class, () -> table.forEach(ignore));
            assertThrows(IllegalStateException.class, table::size);
            assertEquals(0, table.poll(ignore, 1));
        }
    }

    @Test
    void shouldReadOwnWritesThroughAnyViewOfClient()
    {
        final GossipClient client = opened(GossipClient.attach(launch("a").directory(), new ClientContext()));
        final SharedTable writer = client.table("limits");
        final SharedTable reader = client.table("limits");
        assertTrue(reader.awaitInitialSync(30, TimeUnit.SECONDS));

        for (int i = 0; i < 2_000; i++)
        {
            final String value = "v".repeat(i % 50 * 100) + i;
            Await.until(() -> writer.put("EURUSD", value) > 0, "the write");
            assertEquals(value, reader.get("EURUSD"));
            assertNull(client.table("other").get("EURUSD"));
            Await.until(() -> writer.remove("EURUSD") > 0, "the removal");
            assertNull(reader.get("EURUSD"));
        }
    }

    @Test
    void shouldDeliverCurrentValuesThenChanges()
    {
        final GossipEngine engine = launch("a");
        final SharedTable earlier = table(engine, "limits");
        final SharedTable observer = table(engine, "limits");
        earlier.put("c", "0");
        Await.until(() -> observer.get("c") != null, "the table update");
        earlier.remove("c"); // A reader that is created later must not see this removal.
        Await.until(() -> observer.get("c") == null, "the table update");
        final SharedTable table = table(engine, "limits");
        table.put("a", "1");
        table.put("b", "2");
        Await.until(() -> "2".equals(observer.get("b")), "the table update");

        final List<String> changes = new ArrayList<>();
        assertEquals(2, poll(table, changes));
        table.put("a", "3");
        table.remove("b");
        Await.until(() -> observer.get("b") == null, "the table update");
        assertEquals(2, poll(table, changes));
        assertEquals(0, poll(table, changes));

        assertEquals(Set.of("a=1", "b=2"), Set.copyOf(changes.subList(0, 2)), "the snapshot, in any order");
        assertEquals(List.of("a=3", "b removed"), changes.subList(2, changes.size()));
    }

    private static int poll(final SharedTable table, final List<String> changes)
    {
        return table.poll((buffer, keyAt, keyLength, valueAt, valueLength) ->
        {
            final String key = buffer.getStringWithoutLengthUtf8(keyAt, keyLength);
            changes.add(valueLength == ChangeHandler.REMOVED ?
                key + " removed" : key + "=" + buffer.getStringWithoutLengthUtf8(valueAt, valueLength));
        }, 100);
    }

    @Test
    void shouldRejectOversizedEntriesAndWritesToFullTable()
    {
        final GossipEngine engine = opened(GossipEngine.launch(TestEngines.context(parent.resolve("a"))
            .option(EngineOption.TABLE_LENGTH.key(), "256k").errorHandler(errors::add)));
        final SharedTable table = table(engine, "limits");
        final SharedTable observer = table(engine, "limits");
        assertEquals(GossipClient.TOO_LONG, table.put("k".repeat(SharedTable.MAX_KEY_LENGTH + 1), ""));
        assertEquals(GossipClient.TOO_LONG, table.put("k", "v".repeat(2_048)));

        int count = 0;
        long result = table.put("0", "v".repeat(1_000));
        while (result > 0)
        {
            final String key = Integer.toString(count++);
            Await.until(() -> observer.get(key) != null, "the table update");
            result = table.put(Integer.toString(count), "v".repeat(1_000));
        }

        assertEquals(GossipClient.TABLE_FULL, result);
        assertTrue(count > 20, "only " + count);
        assertTrue(table.put("1", "w".repeat(1_000)) > 0); // A full table still allows a value to be replaced.
        Await.until(() -> observer.get("1").startsWith("w"), "the new value");
        assertTrue(table.remove("0") > 0);
        Await.until(() -> observer.get("0") == null, "the table update");
        assertTrue(table.put("0", "v".repeat(500)) > 0);
    }

    /**
     * Verifies that the table is restored from disk without any peer, and that a restart can change its length.
     */
    @Test
    void shouldSurviveRestartWithJournal(@TempDir final Path journal)
    {
        final GossipEngine first = GossipEngine.launch(TestEngines.context(parent.resolve("a"))
            .journal(journal.resolve("journal")).errorHandler(errors::add));
        try (GossipClient client = GossipClient.attach(first.directory(), new ClientContext().publishOnly(true)))
        {
            final SharedTable table = client.table("limits");
            assertTrue(table.awaitInitialSync(30, TimeUnit.SECONDS));
            table.put("EURUSD", "1000000");
            Await.until(() -> table.get("EURUSD") != null, "the table update");
        }
        first.close();

        for (int i = 0; i < 2; i++)
        {
            final GossipEngine next = GossipEngine.launch(TestEngines.context(parent.resolve("a"))
                .option(EngineOption.TABLE_LENGTH.key(), "128m")
                .journal(journal.resolve("journal")).errorHandler(errors::add));
            try (GossipClient client = GossipClient.attach(next.directory(), new ClientContext().publishOnly(true)))
            {
                assertEquals("1000000", client.table("limits").get("EURUSD"));
            }
            next.close();
        }
        try (GossipEngine smaller = GossipEngine.launch(TestEngines.context(parent.resolve("a"))
            .journal(journal.resolve("journal")).errorHandler(errors::add));
            GossipClient client = smaller.newClient(new ClientContext().publishOnly(true)))
        {
            assertEquals("1000000", client.table("limits").get("EURUSD"));
        }
    }
}
