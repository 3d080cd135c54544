package io.hearsay.system.journal;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import io.hearsay.Hearsay;
import io.hearsay.Receipt;
import io.hearsay.engine.GossipEngine;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the receipts of a node whose journal has the only copy of a write. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class SoleMemberTest extends SimulatedFixture
{
    private static final Duration FAR_BELOW_SYNC_INTERVAL = ofMillis(20);

    private final SimulatedDisk disk = simulation.newDisk("journal");
    private SimulatedHost process;

    @ParameterizedTest
    @ValueSource(strings = {"interval", "batch"})
    void shouldKeepEveryConfirmedWriteInAPowerFailure(final String sync)
    {
        final Hearsay node = start(sync, "");
        for (int i = 0; i < 30; i++) // The writes fill more than a segment.
        {
            final CompletableFuture<Receipt> receipt = node.table("t").put("key-" + i, "x".repeat(50_000));
            simulation.run(FAR_BELOW_SYNC_INTERVAL);
            assertTrue(receipt.isDone(), "The sync must start immediately.");
        }
        get(node.table("t").remove("key-0"));

        losePower();

        assertEquals(29, start(sync, "").table("t").asMap().size());
    }

    @Test
    void shouldNotConfirmAWriteBeforeItsSyncHasFinished()
    {
        final Hearsay node = start("interval", "");
        simulation.run(ofSeconds(2));
        disk.hangAfter(1); // The write succeeds.

        final CompletableFuture<Receipt> receipt = node.topic("orders").publish("order");
        simulation.run(ofSeconds(2));

        assertTrue(disk.isHung());
        assertFalse(receipt.isDone());
        losePower();
    }

    @Test
    void shouldFailReceiptsWhileTheDiskIsUnavailable()
    {
        final Hearsay node = start("interval", "");
        disk.fill(ofSeconds(5));
        assertFails("its journal's disk has failed", node.table("t").put("key", "x".repeat(50_000)));
        simulation.run(ofSeconds(7));
        disk.hang(ofSeconds(5));
        assertFails("its journal's disk has failed", node.table("t").put("key", "hung"));
        assertEquals("hung", node.table("t").get("key"));

        simulation.run(ofSeconds(5));

        assertEquals(1, get(node.table("t").put("key", "stored")).memberCount());
    }

    @Test
    void shouldNotSyncIfSyncsAreDisabled()
    {
        final Hearsay node = start("none", "");
        get(node.table("t").put("key", "unsynced"));

        losePower();

        assertNull(start("none", "").table("t").get("key"));
    }

    @Test
    void shouldKeepTheSyncIntervalWhileAnotherMemberHasTheWrites()
    {
        final Hearsay peer = join("peer");
        final Hearsay node = start("interval", host("peer").address());
        assertTrue(node.awaitMembers(2, LONG) && peer.awaitMembers(2, LONG));
        simulation.run(ofSeconds(2));
        get(node.table("t").put("key", "starts the sync interval"));
        simulation.run(ofMillis(300));
        final long position = GossipEngine.of(node).counter("journal-synced-position");

        get(node.table("t").put("key", "confirmed by the peer"));
        simulation.run(ofMillis(300));

        assertEquals(position, GossipEngine.of(node).counter("journal-synced-position"));
    }

    private void losePower()
    {
        process.kill();
        disk.losePower();
    }

    private Hearsay start(final String sync, final String seed)
    {
        process = simulation.newHost("node", simulation.newAddress(), seed, Map.of("hearsay.journalSync", sync));
        process.mount(disk);
        final Hearsay node =
            process.call(() -> Hearsay.builder().journal(disk.directory()).errorHandler(errors::add).build()).start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        return node;
    }
}
