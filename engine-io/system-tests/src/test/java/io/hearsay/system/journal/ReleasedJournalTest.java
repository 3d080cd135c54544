package io.hearsay.system.journal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.internal.shm.MappedFiles;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.system.fixture.SimulatedFixture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static io.hearsay.system.journal.SampleJournal.BILLED_COUNT;
import static io.hearsay.system.journal.SampleJournal.ORDERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Opens the {@linkplain SampleJournal journals} that earlier releases have written. The archives stand for the data of
 * users, so they must never be regenerated. If this test fails, the code has to change.
 */
class ReleasedJournalTest extends SimulatedFixture
{
    private final Path directory = simulation.directory().resolve("journal");
    private final List<String> billed = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "1.0.0-rc3-216e4ab20, 1831146501, PT1H",
        "1.0.0-rc3-216e4ab20, 1831146501, P3650D",
        "1.0.0-3b442d1b4, 3189375574, PT1H",
        "1.0.0-3b442d1b4, 3189375574, P3650D"})
    void shouldRestoreTheJournalOfAnEarlierRelease(final String release, final long crc, final Duration age)
        throws IOException
    {
        assumeTrue(ByteOrder.nativeOrder() == ByteOrder.LITTLE_ENDIAN, "The segments are little-endian.");
        extract(release, crc);

        final Hearsay node = start(age);
        assertTables(node, age);
        final List<String> history = new ArrayList<>();
        node.topic("orders").subscribe(
            order -> history.add(order.value()), SubscriptionOptions.defaults().historySince(Instant.EPOCH));
        await(() -> history.size() >= ORDERS.size() && billed.contains(history.get(ORDERS.size() - 1)), "the orders");
        assertTrue(ORDERS.equals(history), "The history differs.");
        assertTrue(ORDERS.subList(BILLED_COUNT, ORDERS.size()).equals(billed), "The subscription has moved.");
        assertTrue(Files.exists(directory.resolve("cluster=" + SampleJournal.CLUSTER)));
        node.close();

        billed.clear();
        final Hearsay restarted = start(age);
        assertTables(restarted, age);
        restarted.topic("orders").publish("new");
        await(() -> !billed.isEmpty(), "the new order");
        assertEquals(List.of("new"), billed);
        assertEquals(List.of(), List.copyOf(events));
        assertEquals(List.of(), List.copyOf(errors));
    }

    private static void assertTables(final Hearsay node, final Duration age)
    {
        assertEquals(
            Map.of("checkpointed", "1", "remote", "2", "overwritten", "3", "journaled", "4"),
            Map.copyOf(node.table("limits").asMap()));
        final boolean isExpired = age.compareTo(SampleJournal.SESSION_TTL) > 0;
        assertEquals(isExpired ? null : "token", node.table("sessions").get("alice"));
    }

    private void extract(final String release, final long expectedCrc) throws IOException
    {
        final byte[] archive;
        try (InputStream in = ReleasedJournalTest.class.getResourceAsStream(release + ".zip"))
        {
            archive = in.readAllBytes();
        }
        final CRC32 crc = new CRC32();
        crc.update(archive);
        assertEquals(expectedCrc, crc.getValue(), "The archive has changed. Restore it from the history.");

        Files.createDirectory(directory, MappedFiles.ownerOnly(directory, "rwx------"));
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(archive)))
        {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry())
            {
                final Path file = directory.resolve(entry.getName());
                Files.write(Files.createFile(file, MappedFiles.ownerOnly(file, "rw-------")), zip.readAllBytes());
            }
        }
    }

    private Hearsay start(final Duration age)
    {
        final SimulatedHost process = simulation.newHost("local", simulation.newAddress(), "", Map.of());
        process.clock().skewUs(age.toMillis() * 1_000);
        final Hearsay node = process.call(() ->
            Hearsay.builder().cluster(SampleJournal.CLUSTER).journal(directory).errorHandler(errors::add).build());
        nodes.add(node);
        node.onGap(gap -> events.add(gap.toString()));
        node.topic("orders").subscribe(
            order -> billed.add(order.value()), SubscriptionOptions.defaults().durable("billing"));
        node.start();
        await(() -> node.state() == Hearsay.State.RUNNING, "the node to be ready");
        return node;
    }
}
