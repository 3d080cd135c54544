package io.hearsay.perf.faults;

import java.io.IOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static java.nio.charset.StandardCharsets.UTF_8;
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
    private static final int SIZE = 3;

    /** Exceeds the journal's sync interval. */
    private static final long UNSYNCED_NS = ofSeconds(2).toNanos();

    private final Process[] processes = new Process[SIZE];
    private final List<String> addresses = new ArrayList<>();
    private final List<Path> mounts = new ArrayList<>();
    private boolean hasJournals;
    private int startCount;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @BeforeEach
    void prepare() throws IOException
    {
        KeyFile.generate(directory.resolve("cluster.key"));
        for (int slot = 0; slot < SIZE; slot++)
        {
            try (DatagramSocket socket = new DatagramSocket())
            {
                addresses.add("127.0.0.1:" + socket.getLocalPort());
            }
        }
    }

    @AfterEach
    void close() throws IOException
    {
        for (final Path mount : mounts)
        {
            run("fsfreeze -u " + mount); // A process cannot exit while it waits for a frozen file system.
        }
        IntStream.range(0, SIZE).filter(slot -> processes[slot] != null).forEach(this::kill);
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
            for (final String[] delivery : events(slot, "DELIVERED"))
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
        hasJournals = true;
        final long endNs = restartInTurn(false);

        assertSilent();
        assertDelivered(endNs, false);
    }

    @Test
    void shouldDeliverAtLeastOnceAcrossKills() throws IOException
    {
        hasJournals = true;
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
        IntStream.range(0, SIZE).forEach(this::kill);
        for (final Path mount : mounts)
        {
            assertTrue(run("cp --sparse=always " + mount + ".img " + mount + ".copy"));
        }
        for (final Path mount : mounts)
        {
            assertTrue(run("umount " + mount + " && mount -o loop " + mount + ".copy " + mount));
        }

        startAll();
        RealTime.pass(ofSeconds(3));

        assertDelivered(failureNs - UNSYNCED_NS, true);
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Set<String> lost = confirmed("PUT", failureNs - UNSYNCED_NS);
            events(slot, "RESTORED").forEach(event -> lost.remove(event[1]));
            assertEquals(Set.of(), lost);
        }
    }

    @Test
    void shouldKeepServingWhileADiskHangs() throws IOException
    {
        startOnLoopDevices();
        assertTrue(run("fsfreeze -f " + mounts.get(0)));
        final int deliveredCount = events(0, "DELIVERED").size();
        RealTime.pass(ofSeconds(10));

        assertTrue(events(0, "DELIVERED").size() > deliveredCount + 1_000);
        assertEquals(List.of(), lines("FAILED"));
        assertTrue(lines("ERROR").toString().contains("waiting for its disk"), lines("ERROR")::toString);
    }

    private void startOnLoopDevices() throws IOException
    {
        hasJournals = true;
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Path mount = Files.createDirectory(directory.resolve("disk-" + slot));
            assumeTrue(
                run("truncate -s 1G " + mount + ".img && mkfs.ext4 -q " + mount + ".img && mount -o loop " + mount +
                ".img " + mount), "The test needs root, loop devices and mkfs.ext4.");
            mounts.add(mount);
        }
        startAll();
    }

    /** Returns a time up to which every confirmed message has had time to reach all listeners. */
    private long restartInTurn(final boolean isKilled) throws IOException
    {
        startAll();
        for (int i = 0; i < RESTARTS; i++)
        {
            final int slot = i % SIZE;
            RealTime.pass(ofMillis(300 + i * 137L % 700));
            if (isKilled)
            {
                kill(slot);
            }
            else
            {
                processes[slot].getOutputStream().close();
                assertEquals(0, processes[slot].onExit().join().exitValue());
            }
            start(slot);
            awaitRunning(slot);
        }
        RealTime.pass(ofSeconds(1));
        final long endNs = RealTime.nowNs();
        RealTime.pass(ofSeconds(isKilled ? 12 : 3));
        return endNs;
    }

    private void startAll() throws IOException
    {
        for (int slot = 0; slot < SIZE; slot++)
        {
            start(slot);
        }
        for (int slot = 0; slot < SIZE; slot++)
        {
            awaitRunning(slot);
        }
    }

    private void start(final int slot) throws IOException
    {
        final List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "-Xmx256m", "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC", "-Dhearsay.injectedLossPercent=1", "-Dhearsay.bind=" + addresses.get(slot),
            "-Dhearsay.discovery=" + String.join(",", addresses),
            "-Dhearsay.keyFile=" + directory.resolve("cluster.key"),
            "-Dhearsay.directory=" + directory.resolve("engine-" + slot)));
        if (hasJournals)
        {
            command.add("-Dhearsay.journal=" + directory.resolve("disk-" + slot).resolve("journal"));
        }
        command.addAll(List.of(
            "-cp", System.getProperty("java.class.path"), RestartWorkload.class.getName(), "p" + startCount++,
            logOf(slot).toString()));
        processes[slot] = new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve(slot + ".err").toFile())).start();
    }

    private void awaitRunning(final int slot) throws IOException
    {
        final String state = processes[slot].inputReader(UTF_8).readLine();
        assertTrue("RUNNING".equals(state) || "SYNCING".equals(state), "The state in slot " + slot + " is " + state);
    }

    private void kill(final int slot)
    {
        processes[slot].destroyForcibly().onExit().join();
    }

    private void assertSilent() throws IOException
    {
        System.out.println(RESTARTS + " restarts: " + lines("PUBLISHED").size() + " messages, " +
            lines("ANSWERED").size() + " requests, " + lines("PUT").size() + " puts");
        assertEquals(List.of(), lines("FAILED"));
        assertEquals(List.of(), lines("ERROR"));
        assertTrue(lines("ANSWERED").size() > RESTARTS);
    }

    private void assertDelivered(final long endNs, final boolean mayRepeat) throws IOException
    {
        for (int slot = 0; slot < SIZE; slot++)
        {
            final Set<String> delivered = new HashSet<>();
            int repeatedCount = 0;
            for (final String[] delivery : events(slot, "DELIVERED"))
            {
                final boolean isRepeated = !delivered.add(delivery[1]);
                assertTrue(!isRepeated || mayRepeat && Boolean.parseBoolean(delivery[2]), String.join(" ", delivery));
                repeatedCount += isRepeated ? 1 : 0;
            }

            // A node's first process starts in the middle of the streams of the other first processes.
            final Set<String> lost = confirmed("PUBLISHED", endNs);
            final int confirmedCount = lost.size();
            lost.removeIf(id -> delivered.contains(id) || id.matches("p[012]\\.\\d\\d?"));
            System.out.println(confirmedCount + " confirmed, " + lost.size() + " lost, " + repeatedCount + " repeated");
            assertEquals(Set.of(), lost, lines("ERROR")::toString);
            assertTrue(confirmedCount > 100);
        }
    }

    private Set<String> confirmed(final String type, final long endNs) throws IOException
    {
        return lines(type).stream().map(line -> line.split(" ")).filter(event -> Long.parseLong(event[2]) < endNs)
            .map(event -> event[1]).collect(Collectors.toCollection(HashSet::new));
    }

    private List<String> lines(final String type) throws IOException
    {
        final List<String> lines = new ArrayList<>();
        for (int slot = 0; slot < SIZE; slot++)
        {
            events(slot, type).forEach(event -> lines.add(String.join(" ", event)));
        }
        return lines;
    }

    private List<String[]> events(final int slot, final String type) throws IOException
    {
        return Files.readAllLines(logOf(slot)).stream()
            .filter(line -> line.startsWith(type + " ") && line.endsWith(" ")).map(line -> line.split(" ")).toList();
    }

    private Path logOf(final int slot)
    {
        return directory.resolve(slot + ".log");
    }

    private static boolean run(final String command) throws IOException
    {
        return new ProcessBuilder("sh", "-c", command).start().onExit().join().exitValue() == 0;
    }
}
