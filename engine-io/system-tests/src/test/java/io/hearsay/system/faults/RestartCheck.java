package io.hearsay.system.faults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import io.hearsay.internal.core.spi.Warning;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.system.faults.RestartCluster.SIZE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Restarts three real processes in turn, under load and with 1% loss. The system property
 * <code>hearsay.test.restarts</code> sets the number of restarts.
 */
@Tag("long")
class RestartCheck
{
    private static final int RESTARTS = Integer.getInteger("hearsay.test.restarts", 6);
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    /** Exceeds the journal's sync interval. */
    private static final long UNSYNCED_NS = ofSeconds(2).toNanos();

    private final List<Path> mounts = new ArrayList<>();
    private RestartCluster cluster;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @BeforeEach
    void prepare() throws IOException
    {
        cluster = new RestartCluster(directory, ofMillis(10), Deployment.TRANSPORT);
    }

    @AfterEach
    void close() throws IOException
    {
        for (final Path mount : mounts)
        {
            run("fsfreeze -u " + mount); // A process cannot exit while it waits for a frozen file system.
        }
        cluster.close();
        for (final Path mount : mounts)
        {
            run("umount " + mount);
        }
    }

    @Test
    void shouldRestartSilentlyWithoutJournals() throws IOException
    {
        restartInTurn(false);

        assertSilent();
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Map<String, Integer> latest = new HashMap<>();
            for (final String[] delivery : cluster.events(slot, "DELIVERED"))
            {
                final String[] id = delivery[1].split("\\.");
                final Integer previous = latest.put(delivery[3] + " " + id[0], Integer.valueOf(id[1]));
                assertTrue(previous == null || previous + 1 == Integer.parseInt(id[1]), String.join(" ", delivery));
            }
        }
    }

    @Test
    void shouldDeliverExactlyOnceAcrossGracefulRestarts() throws IOException
    {
        cluster.enableJournals();
        final long endNs = restartInTurn(false);

        assertSilent();
        assertDelivered(endNs, false);
    }

    @Test
    void shouldDeliverAtLeastOnceAcrossKills() throws IOException
    {
        cluster.enableJournals();
        cluster.enableListenerFailures();
        final long endNs = restartInTurn(true);

        assertDelivered(endNs, true);
    }

    /** A copy of a mounted loop device's image has only what the file system has written to the device. */
    @Test
    void shouldKeepSyncedWritesInAPowerFailure() throws IOException
    {
        startOnLoopDevices();
        RealTime.pass(ofSeconds(8));
        final long failureNs = RealTime.nowNs();
        IntStream.range(0, SIZE).forEach(cluster::kill);
        for (final Path mount : mounts)
        {
            assertTrue(run("cp --sparse=always " + mount + ".img " + mount + ".copy"));
        }
        for (final Path mount : mounts)
        {
            assertTrue(run("umount " + mount + " && mount -o loop " + mount + ".copy " + mount));
        }

        cluster.startAll(CLASS_PATH);
        RealTime.pass(ofSeconds(3));

        assertDelivered(failureNs - UNSYNCED_NS, true);
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Set<String> lost = cluster.confirmed("PUT", failureNs - UNSYNCED_NS);
            cluster.events(slot, "RESTORED").forEach(event -> lost.remove(event[1]));
            assertEquals(Set.of(), lost);
        }
    }

    @Test
    void shouldKeepServingWhileADiskHangs() throws IOException
    {
        startOnLoopDevices();
        assertTrue(run("fsfreeze -f " + mounts.get(0)));
        final int deliveredCount = cluster.events(0, "DELIVERED").size();
        RealTime.pass(ofSeconds(10));

        assertTrue(cluster.events(0, "DELIVERED").size() > deliveredCount + 1_000);
        assertEquals(List.of(), cluster.lines("FAILED"));
        final String errors = cluster.lines("ERROR").toString();
        assertTrue(errors.contains(Warning.Code.DISK_HUNG.name()), errors);
    }

    private void startOnLoopDevices() throws IOException
    {
        cluster.enableJournals();
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Path mount = Files.createDirectory(directory.resolve("disk-" + slot));
            assumeTrue(
                run("truncate -s 1G " + mount + ".img && mkfs.ext4 -q " + mount + ".img && mount -o loop " + mount +
                ".img " + mount), "The test needs root, loop devices and mkfs.ext4.");
            mounts.add(mount);
        }
        cluster.startAll(CLASS_PATH);
    }

    /** Returns a time up to which every confirmed message has had time to reach all listeners. */
    private long restartInTurn(final boolean isKilled) throws IOException
    {
        cluster.startAll(CLASS_PATH);
        for (int i = 0; i < RESTARTS; i++)
        {
            final int slot = i % SIZE;
            RealTime.pass(ofMillis(300 + i * 137L % 700));
            if (isKilled)
            {
                cluster.kill(slot);
            }
            else
            {
                cluster.stop(slot);
            }
            cluster.start(slot, CLASS_PATH);
            cluster.awaitRunning(slot);
        }
        RealTime.pass(ofSeconds(1));
        final long endNs = RealTime.nowNs();
        RealTime.pass(ofSeconds(isKilled ? 12 : 3));
        return endNs;
    }

    private void assertSilent()
    {
        System.out.println(RESTARTS + " restarts: " + cluster.lines("PUBLISHED").size() + " messages, " +
            cluster.lines("ANSWERED").size() + " requests, " + cluster.lines("PUT").size() + " puts");
        assertEquals(List.of(), cluster.lines("FAILED"));
        assertEquals(List.of(), cluster.lines("ERROR"));
        assertTrue(cluster.lines("ANSWERED").size() > RESTARTS);
    }

    private void assertDelivered(final long endNs, final boolean mayRepeat)
    {
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Set<String> delivered = new HashSet<>();
            int repeatedCount = 0;
            for (final String[] delivery : cluster.events(slot, "DELIVERED"))
            {
                final boolean isRepeated = !delivered.add(delivery[1]);
                assertTrue(!isRepeated || mayRepeat && Boolean.parseBoolean(delivery[2]), String.join(" ", delivery));
                repeatedCount += isRepeated ? 1 : 0;
            }

            // A node's first process starts in the middle of the streams of the other first processes.
            final Set<String> lost = cluster.confirmed("PUBLISHED", endNs);
            final int confirmedCount = lost.size();
            lost.removeIf(id -> delivered.contains(id) || id.matches("p[012]\\.\\d\\d?"));
            System.out.println(confirmedCount + " confirmed, " + lost.size() + " lost, " + repeatedCount + " repeated");
            assertEquals(Set.of(), lost, cluster.lines("ERROR")::toString);
            assertTrue(confirmedCount > 100);
        }
    }

    private static boolean run(final String command) throws IOException
    {
        return new ProcessBuilder("sh", "-c", command).start().onExit().join().exitValue() == 0;
    }
}
