package io.hearsay.internal.sim;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.hearsay.Hearsay;
import io.hearsay.engine.ClientContext;
import io.hearsay.engine.GossipClient;
import io.hearsay.engine.GossipEngine;
import io.hearsay.engine.History;
import io.hearsay.engine.TopicName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the real journal and table file on a simulated disk. */
class SimulatedDiskTest
{
    private static final TopicName TOPIC = TopicName.of("events");
    private static final Duration AFTER_SYNC = ofMillis(1_500);

    private final List<Throwable> errors = new ArrayList<>();
    private final Simulation simulation = Simulation.withCoroutines(1);
    private final SimulatedDisk disk = simulation.newDisk("a");
    private final String address = simulation.newAddress();
    private SimulatedHost host;
    private Hearsay node;

    @BeforeEach
    void start()
    {
        host = simulation.newHost("a", address, "", Map.of());
        host.mount(disk);
        node = host.call(() -> Hearsay.builder().journal(disk.directory()).onError(errors::add).build().start());
        simulation.run(ofMillis(100));
    }

    @AfterEach
    void close()
    {
        simulation.close();
    }

    @Test
    void shouldKeepUnsyncedWritesWhenOnlyTheProcessDies()
    {
        publish("unsynced");
        node.table("t").put("key", "unsynced").join();

        host.kill();
        start();

        assertEquals(List.of("unsynced"), replay());
        assertEquals("unsynced", node.table("t").get("key"));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldLoseOnlyUnsyncedMessagesWithThePower()
    {
        simulation.run(SimulatedDisk.WRITEBACK_INTERVAL);
        publish("synced");
        simulation.run(AFTER_SYNC);
        publish("unsynced");

        restartAfterPowerFailure();
        assertEquals(List.of("synced"), replay());
        assertEquals(List.of(), errors);

        restartAfterPowerFailure();
        assertEquals(List.of("synced"), replay());
    }

    /** The engine never syncs its table file, so this test shows that only the writeback makes the file durable. */
    @Test
    void shouldLoseTableWritesSinceTheLastWriteback()
    {
        node.table("t").put("old", "1").join();
        simulation.run(SimulatedDisk.WRITEBACK_INTERVAL);
        node.table("t").put("new", "2").join();
        simulation.run(AFTER_SYNC);

        restartAfterPowerFailure();

        assertEquals("1", node.table("t").get("old"));
        assertNull(node.table("t").get("new"));
    }

    @Test
    void shouldLeaveFileEmptyIfOnlyItsNameWasSynced()
    {
        simulation.run(ofSeconds(15));

        final UncheckedIOException failure = assertThrows(UncheckedIOException.class, this::restartAfterPowerFailure);

        assertTrue(failure.getMessage().contains("table.dat is not a valid table file: its length is 0 bytes"));
    }

    @Test
    void shouldRefuseToLosePowerUnderRunningNode()
    {
        assertThrows(IllegalStateException.class, disk::losePower);
    }

    @Test
    void shouldFailAllocationsWhileFull()
    {
        disk.fill(ofSeconds(3));
        IntStream.range(0, 30).forEach(i -> publish("x".repeat(100_000)));
        IntStream.range(0, 30).forEach(i -> node.table("t").put("key-" + i, "x".repeat(30_000)));
        simulation.run(ofSeconds(2));
        assertEquals(1, GossipEngine.of(node).counter("journal-disk-full"));
        assertTrue(node.table("t").asMap().size() < 30);
        assertTrue(errors.toString().contains("No space left on device"), errors.toString());

        simulation.run(ofSeconds(3));

        assertEquals(0, GossipEngine.of(node).counter("journal-disk-full"));
        assertEquals(30, replay().size());
    }

    @Test
    void shouldRestartInAllocatedSpaceWhileFull()
    {
        node.table("t").put("key", "1").join();
        disk.fill(ofSeconds(10));

        host.kill();
        start();

        assertEquals("1", node.table("t").get("key"));
    }

    @Test
    void shouldSuspendProcessThatWritesToHungDisk()
    {
        simulation.run(ofSeconds(5));
        disk.hang(ofSeconds(3));
        simulation.run(ofSeconds(1));
        assertFalse(host.isSuspended());

        publish("first");
        final CompletableFuture<?> second = node.topic(TOPIC.toString()).publish("second");
        simulation.run(ofMillis(1_900));
        assertFalse(second.isDone());

        simulation.run(ofMillis(200));
        assertTrue(second.isDone());
    }

    @Test
    void shouldBlockOnlyTheThreadThatSyncsHungDisk()
    {
        final long position = blockJournalThread();
        assertFalse(host.isSuspended());
        assertEquals(position, GossipEngine.of(node).counter("journal-synced-position"));

        simulation.run(ofSeconds(3));

        assertTrue(GossipEngine.of(node).counter("journal-synced-position") > position);
    }

    @Test
    void shouldFinishClosingWhenDiskResponds()
    {
        blockJournalThread();

        node.close();
        disk.losePower();
        start();

        assertEquals(List.of("unsynced"), replay());
    }

    @Test
    void shouldReleaseFilesWhenKilledWhileClosingOnHungDisk()
    {
        blockJournalThread();
        host.newScheduler("main").execute(node::close);
        simulation.run(ofSeconds(1));

        restartAfterPowerFailure();

        assertEquals(List.of(), replay());
        assertEquals(List.of(), errors);
    }

    /** Hangs the disk before a message is synced, and returns the synced position. */
    private long blockJournalThread()
    {
        simulation.run(SimulatedDisk.WRITEBACK_INTERVAL.plusMillis(500));
        publish("unsynced");
        final long position = GossipEngine.of(node).counter("journal-synced-position");
        disk.hang(ofSeconds(4));
        simulation.run(AFTER_SYNC);
        return position;
    }

    private void restartAfterPowerFailure()
    {
        host.kill();
        disk.losePower();
        start();
    }

    private void publish(final String message)
    {
        node.topic(TOPIC.toString()).publish(message);
        simulation.run(ofMillis(1));
    }

    private List<String> replay()
    {
        final List<String> messages = new ArrayList<>();
        final int prefix = TOPIC.prefixLength();
        try (GossipClient client = GossipEngine.of(node).newClient(
            new ClientContext().topics(TOPIC.number()).deliverLocal(true).history(History.inJournal())))
        {
            for (int i = 0; i < 100; i++)
            {
                client.poll(
                    (buffer, offset, length, header) ->
                    messages.add(buffer.getStringWithoutLengthUtf8(offset + prefix, length - prefix)),
                    1_000);
                simulation.run(ofMillis(1));
            }
        }
        return messages;
    }
}
