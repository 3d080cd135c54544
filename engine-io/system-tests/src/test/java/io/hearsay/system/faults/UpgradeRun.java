package io.hearsay.system.faults;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.system.support.Build;

import static io.hearsay.system.faults.RestartCluster.CLIENT;
import static io.hearsay.system.faults.RestartCluster.SIZE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Upgrades three nodes with journals and an attached client from an earlier commit to the working tree, and rolls them
 * back. The processes are replaced one at a time and under load, in the order that COMPATIBILITY.md prescribes.
 * One cluster does so over UDP, and then another over TCP.
 */
public final class UpgradeRun
{
    /** Leaves two cores enough capacity for a restarted node to catch up without a warning about overload. */
    private static final Duration PUBLISH_INTERVAL = ofMillis(30);

    private static final Duration STEP = ofSeconds(2);
    private static final Duration TIMEOUT = ofSeconds(60);

    private final RestartCluster cluster;
    private final Path workload;

    private record Release(String label, Path jar)
    {
    }

    private UpgradeRun(final RestartCluster cluster, final Path workload)
    {
        this.cluster = cluster;
        this.workload = workload;
    }

    /** The argument is the earlier commit. The working directory must be the root of the repository. */
    public static void main(final String[] args) throws IOException
    {
        final Path directory = Files.createTempDirectory(
            Path.of("engine-io", "system-tests", "target").toRealPath(), "upgrade-");
        System.out.println("Building " + args[0] + ". The logs are in " + directory);
        final Path checkout = directory.resolve("baseline");
        final Release baseline = new Release(Build.packageCommit(args[0], checkout), checkout.resolve(Build.JAR));
        final Release current = new Release(Build.ofWorkingTree().label(), Build.JAR.toRealPath());
        final Path workload = copyWorkload(directory.resolve("workload"));
        for (final String transport : List.of("udp", "tcp"))
        {
            System.out.println("Upgrading a cluster with the transport " + transport + ".");
            final Path logs = Files.createDirectory(directory.resolve(transport));
            try (RestartCluster cluster = new RestartCluster(logs, PUBLISH_INTERVAL, transport))
            {
                new UpgradeRun(cluster, workload).run(baseline, current);
            }
        }
    }

    /** Isolates the workload's classes, so that a process can load the library only from the jar of its release. */
    private static Path copyWorkload(final Path directory) throws IOException
    {
        for (final Class<?> type : List.of(RestartWorkload.class, RealTime.class))
        {
            final String file = type.getName().replace('.', '/') + ".class";
            Files.createDirectories(directory.resolve(file).getParent());
            try (InputStream in = type.getResourceAsStream("/" + file))
            {
                Files.copy(in, directory.resolve(file));
            }
        }
        return directory;
    }

    private void run(final Release baseline, final Release current) throws IOException
    {
        cluster.enableJournals();
        cluster.startAll(classPath(baseline));
        cluster.start(CLIENT, classPath(baseline));
        cluster.awaitRunning(CLIENT);
        IntStream.rangeClosed(0, CLIENT).forEach(slot -> assertRuns(slot, baseline));
        awaitProgress();

        // Earlier messages may have been confirmed before all nodes had joined.
        final long startNs = RealTime.nowNs();
        for (final int slot : List.of(0, CLIENT, 1, 2))
        {
            replace(slot, current);
        }
        for (final int slot : List.of(CLIENT, 0, 1, 2))
        {
            replace(slot, baseline);
        }

        final Set<String> confirmed = new HashSet<>();
        IntStream.rangeClosed(0, CLIENT).forEach(slot -> confirmed.addAll(completedSince(slot, "PUBLISHED", startNs)));
        IntStream.range(0, SIZE).forEach(slot -> assertDelivered(slot, confirmed));
        assertEquals(List.of(), cluster.lines("FAILED"));
        assertEquals(List.of(), cluster.lines("ERROR"));

        System.out.println("PASSED: each node received " + confirmed.size() + " confirmed messages exactly once.");
        System.out.println("The nodes completed " + cluster.lines("ANSWERED").size() + " requests and " +
            cluster.lines("PUT").size() + " puts, without a failure or warning.");
        System.out.println("The client, whose engine restarted twice, received " + delivered(CLIENT).size() +
            " messages, and had " + cluster.events(CLIENT, "FAILED").size() + " failed operations and " +
            cluster.events(CLIENT, "ERROR").size() + " warnings.");
    }

    private void replace(final int slot, final Release release) throws IOException
    {
        final int failureCount = cluster.events(CLIENT, "FAILED").size();
        cluster.stop(slot);
        cluster.start(slot, classPath(release));
        cluster.awaitRunning(slot);
        assertRuns(slot, release);
        awaitProgress();
        assertTrue(
            slot == 0 || cluster.events(CLIENT, "FAILED").size() == failureCount,
            "An operation of the client failed although its engine was running.");
    }

    private void assertRuns(final int slot, final Release release)
    {
        final List<Path> jars = cluster.events(slot, "BUILD").stream()
            .filter(event -> event[1].equals(cluster.name(slot))).map(event -> Path.of(URI.create(event[2]))).toList();
        assertEquals(List.of(release.jar()), jars);
        System.out.println(describe(slot) + " runs " + release.label());
    }

    /** Waits until each process has completed every kind of operation, and its new messages reach all processes. */
    private void awaitProgress()
    {
        final long startNs = RealTime.nowNs();
        RealTime.pass(STEP);
        IntStream.rangeClosed(0, CLIENT).forEach(slot ->
        {
            for (final String type : List.of("PUBLISHED", "ANSWERED", "PUT"))
            {
                await(() -> !completedSince(slot, type, startNs).isEmpty(), describe(slot) + " logs no " + type);
            }
            IntStream.rangeClosed(0, CLIENT).forEach(receiver -> await(
                () -> completedSince(slot, "PUBLISHED", startNs).stream().anyMatch(delivered(receiver)::contains),
                describe(receiver) + " receives nothing from " + describe(slot)));
        });
    }

    private void assertDelivered(final int slot, final Set<String> confirmed)
    {
        RealTime.await(() -> delivered(slot).containsAll(confirmed), TIMEOUT);
        final Set<String> lost = new HashSet<>(confirmed);
        lost.removeAll(delivered(slot));
        assertEquals(Set.of(), lost, describe(slot) + " lost confirmed messages");
    }

    /** Returns the IDs of the messages that a slot has received, and fails if it has received one twice. */
    private Set<String> delivered(final int slot)
    {
        final Set<String> ids = new HashSet<>();
        for (final String[] event : cluster.events(slot, "DELIVERED"))
        {
            assertTrue(ids.add(event[1]), () -> describe(slot) + " received " + event[1] + " twice");
        }
        return ids;
    }

    private Set<String> completedSince(final int slot, final String type, final long startNs)
    {
        return cluster.events(slot, type).stream().filter(event -> Long.parseLong(event[2]) > startNs)
            .map(event -> event[1]).collect(Collectors.toSet());
    }

    private String classPath(final Release release)
    {
        return release.jar() + File.pathSeparator + workload;
    }

    private static void await(final BooleanSupplier condition, final String failure)
    {
        assertTrue(RealTime.await(condition, TIMEOUT), failure);
    }

    private static String describe(final int slot)
    {
        return slot == CLIENT ? "client" : "node " + slot;
    }
}
