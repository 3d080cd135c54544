package io.hearsay.internal.sim;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the real journal on a simulated disk. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class SimulatedDiskTest
{
    private static final TopicName TOPIC = TopicName.of("events");
    private static final Duration AFTER_SYNC = ofMillis(1_500);

    private final List<Throwable> errors = new ArrayList<>();
    private final Simulation simulation = Simulation.withCoroutines(1);
    private final SimulatedDisk disk = simulation.newDisk("a");
    private final String address = simulation.newAddress();
    private SimulatedHost host;
    private SimulatedHost peerHost;
    private Hearsay node;

    @BeforeEach
    void start()
    {
        host = simulation.newHost("a", address, "", Map.of());
        host.mount(disk);
        node = host.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(errors::add).build().start());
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
        simulation.run(ofMillis(2));

        host.kill();
        start();

        assertEquals(List.of("unsynced"), replay());
        assertEquals("unsynced", node.table("t").get("key"));
        assertEquals(List.of(), errors);
    }

    @Test
    void shouldLoseOnlyUnsyncedMessagesWithThePower()
    {
        startPeer();
        simulation.run(SimulatedDisk.WRITEBACK_INTERVAL);
        publish("synced");
        simulation.run(ofMillis(500));
        publish("unsynced");

        restartAfterPowerFailure();
        assertEquals(List.of("synced"), replay());
        assertEquals(List.of(), errors);

        restartAfterPowerFailure();
        assertEquals(List.of("synced"), replay());
    }

    @Test
    void shouldLoseOnlyUnsyncedTableWritesWithThePower()
    {
        startPeer();
        node.table("t").put("removed", "0").join();
        simulation.run(ofSeconds(5));
        node.table("t").remove("removed").join();
        node.table("t").put("synced", "1".repeat(50_000)).join();
        node.table("t").put("expiring", "2", ofSeconds(2)).join();
        simulation.run(AFTER_SYNC.multipliedBy(2));
        publish("starts the sync interval");
        node.table("t").put("unsynced", "3").join();

        restartAfterPowerFailure();

        assertEquals(Map.of("synced", "1".repeat(50_000)), node.table("t").asMap());
        assertEquals(List.of(), errors);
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
        assertEquals(1, GossipEngine.of(node).counter("journal-write-failing"));
        assertEquals(30, node.table("t").asMap().size());
        assertTrue(errors.toString().contains("No space left on device"), errors.toString());

        simulation.run(ofSeconds(3));

        assertEquals(0, GossipEngine.of(node).counter("journal-write-failing"));
        assertEquals(30, replay().size());
    }

    @Test
    void shouldRestartWhileFull()
    {
        node.table("t").put("key", "1").join();
        simulation.run(ofMillis(2));
        disk.fill(ofSeconds(10));

        host.kill();
        start();

        assertEquals("1", node.table("t").get("key"));
    }

    @Test
    void shouldReportAHungDiskAndKeepRunning()
    {
        startPeer();
        simulation.run(ofSeconds(5));
        disk.hang(ofSeconds(10));
        IntStream.range(0, 300).forEach(i -> node.topic("bulk").publish("x".repeat(100_000)).join());
        node.table("t").put("key", "during the outage").join();
        simulation.run(ofSeconds(3));

        assertTrue(disk.isHung());
        assertLinesMatch(List.of(".*waiting for its disk.*DISK_HUNG]"), node.health().problems());
        assertTrue(errors.toString().contains("has been waiting for its disk"), errors.toString());

        simulation.run(ofSeconds(12));
        assertEquals(Hearsay.State.RUNNING, node.state());
        restartAfterPowerFailure();
        assertEquals("during the outage", node.table("t").get("key"));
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
        startPeer();
        simulation.run(SimulatedDisk.WRITEBACK_INTERVAL.plusMillis(500));
        node.topic("other").publish("starts the sync interval");
        simulation.run(ofMillis(500));
        publish("unsynced");
        final long position = GossipEngine.of(node).counter("journal-synced-position");
        disk.hang(ofSeconds(4));
        simulation.run(AFTER_SYNC);
        return position;
    }

    /** A sole member syncs every write immediately, so only a node with a peer has unsynced writes. */
    private void startPeer()
    {
        peerHost = simulation.newHost("b", simulation.newAddress(), address, Map.of());
        peerHost.call(() -> Hearsay.builder().build().start());
        assertTrue(node.awaitMembers(2, ofSeconds(10)));
    }

    private void restartAfterPowerFailure()
    {
        host.kill();
        if (peerHost != null)
        {
            peerHost.kill();
        }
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
            new ClientContext().topics(TOPIC.number()).history(History.inJournal())))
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
