package io.hearsay.system.journal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

import io.hearsay.Hearsay;
import io.hearsay.SubscriptionOptions;
import io.hearsay.Table;
import io.hearsay.internal.sim.SimulatedDisk;
import io.hearsay.internal.sim.SimulatedHost;
import io.hearsay.internal.sim.Simulation;

/**
 * Writes the journal that {@link ReleasedJournalTest} opens. It runs in virtual time, where segments are short and the
 * date is fixed. To add a release, run this class with that release on the class path and a new ZIP file as argument.
 */
final class SampleJournal
{
    static final String CLUSTER = "production";

    /** The orders fill more than a segment, and each has several fragments. */
    static final List<String> ORDERS = IntStream.range(0, 70).mapToObj(i -> i + "-".repeat(20_000)).toList();

    /** The durable subscription "billing" has processed this number of orders. */
    static final int BILLED_COUNT = 30;
    static final Duration SESSION_TTL = Duration.ofDays(1);

    /** Differs from the seed of the test, whose nodes would otherwise get the IDs of the nodes in the journal. */
    private static final long SEED = 1_000;

    private SampleJournal()
    {
    }

    public static void main(final String[] args) throws IOException
    {
        try (Simulation simulation = Simulation.withCoroutines(SEED);
            ZipOutputStream zip =
                new ZipOutputStream(Files.newOutputStream(Path.of(args[0]), StandardOpenOption.CREATE_NEW));
            Stream<Path> files = Files.list(write(simulation)))
        {
            for (final Path file : files.sorted().toList())
            {
                zip.putNextEntry(new ZipEntry(file.getFileName().toString()));
                Files.copy(file, zip);
            }
        }
    }

    private static Path write(final Simulation simulation)
    {
        final SimulatedDisk disk = simulation.newDisk("journal");
        final SimulatedHost peerHost = simulation.newHost("peer", simulation.newAddress(), "", Map.of());
        final Hearsay peer = peerHost.call(() -> Hearsay.builder().cluster(CLUSTER).build()).start();
        final SimulatedHost host = simulation.newHost("local", simulation.newAddress(), peerHost.address(), Map.of());
        host.mount(disk);
        final Hearsay node = host.call(() -> Hearsay.builder().cluster(CLUSTER).journal(disk.directory()).build());
        final List<String> billed = new ArrayList<>();
        final var billing = node.topic("orders").subscribe(
            order -> billed.add(order.value()), SubscriptionOptions.defaults().durable("billing"));
        node.start();
        simulation.run(Duration.ofSeconds(10));

        final Table<String> limits = node.table("limits");
        limits.put("checkpointed", "1").join();
        limits.put("overwritten", "old").join();
        limits.put("removed-early", "old").join();
        limits.put("removed-late", "old").join();
        limits.remove("removed-early").join();
        peer.table("limits").put("remote", "2").join();
        node.table("sessions").put("alice", "token", SESSION_TTL).join();
        for (int i = 0; i < ORDERS.size(); i++)
        {
            if (i == BILLED_COUNT)
            {
                billing.close();
            }
            (i % 2 == 0 ? node : peer).topic("orders").publish(ORDERS.get(i)).join();
            simulation.run(Duration.ofMillis(100));
        }

        // The first segment has caused a checkpoint, so only the journal has the following writes.
        limits.put("overwritten", "3").join();
        limits.remove("removed-late").join();
        peer.table("limits").put("journaled", "4").join();
        node.close();
        peer.close();
        if (!billed.equals(ORDERS.subList(0, BILLED_COUNT)))
        {
            throw new IllegalStateException("The subscription has processed " + billed.size() + " orders.");
        }
        return disk.directory();
    }
}
