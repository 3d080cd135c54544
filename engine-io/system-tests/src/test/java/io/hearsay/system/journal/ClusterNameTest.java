package io.hearsay.system.journal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Tests the start of a node whose journal was written under another cluster name or the same name. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "A simulated disk requires inodes.")
class ClusterNameTest extends SimulatedFixture
{
    private final SimulatedDisk disk = simulation.newDisk("journal");
    private SimulatedHost process;

    @Test
    void shouldRefuseTheJournalOfAnotherClusterUntilItIsRenamed() throws IOException
    {
        final Hearsay original = startReady("production", "interval");
        get(original.topic("orders").publish("order"));
        get(original.table("limits").put("EURUSD", "1"));
        original.close();

        final Hearsay refused = build("staging", "interval");
        final String message = assertThrows(UncheckedIOException.class, refused::start).getMessage();
        assertTrue(message.contains(
            disk.directory() + " belongs to the cluster \"production\", and this node is in the cluster \"staging\""),
            message);

        Files.move(disk.directory().resolve("cluster=production"), disk.directory().resolve("cluster=staging"));
        final Hearsay renamed = startReady("staging", "interval");
        renamed.topic("orders").subscribe(
            order -> events.add(order.value()), SubscriptionOptions.defaults().historySince(Instant.EPOCH));
        assertEquals("order", take(events));
        assertEquals("1", renamed.table("limits").get("EURUSD"));
        renamed.close();
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"interval, 0", "interval, 1", "interval, 2", "interval, 3", "interval, 4", "none, 0", "none, 1"})
    void shouldStartAfterAPowerFailureDuringTheFirstStart(final String sync, final int operationCount)
    {
        disk.hangAfter(operationCount);
        final Hearsay first = build("production", sync);
        process.newExecutor("main", 1, () -> {}).execute(first::start);
        await(disk::isHung, "the operation");
        process.kill();
        disk.losePower();

        startReady("production", sync).close();
    }

    @Test
    void shouldRecordTheClusterOnAFullDiskWithoutSyncs()
    {
        disk.fill(LONG);
        build("production", "none").start();
        simulation.run(ofSeconds(1));
        process.kill();
        disk.losePower();

        assertThrows(UncheckedIOException.class, build("staging", "none")::start);
    }

    private Hearsay startReady(final String cluster, final String sync)
    {
        final Hearsay node = build(cluster, sync).start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        return node;
    }

    private Hearsay build(final String cluster, final String sync)
    {
        process = simulation.newHost(cluster, simulation.newAddress(), "", Map.of());
        process.mount(disk);
        return process.call(() -> Hearsay.builder().cluster(cluster).journal(disk.directory())
            .option("hearsay.journalSync", sync).errorHandler(errors::add).build());
    }
}
