package io.hearsay.system.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.hearsay.internal.crypto.keys.KeyFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

import static io.hearsay.system.faults.ReplacementWorkload.PRELOADED_ENTRIES;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Replaces the only node of a cluster repeatedly, under load and without journals. Each process closes as soon as it
 * lists its successor. The system property <code>hearsay.test.replacements</code> sets the number of replacements.
 */
@Tag("long")
class ReplacementCheck
{
    private static final int REPLACEMENTS = Integer.getInteger("hearsay.test.replacements", 50);
    private static final long TIMEOUT_SECONDS = 60;

    private final List<Process> processes = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final Set<String> confirmedKeys = new HashSet<>();
    private final List<Long> closeDurationsMs = new ArrayList<>();
    private int publishedCount;
    private int receivedCount;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @AfterEach
    void close()
    {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void shouldLoseNothingWhenEachNodeClosesAsSoonAsItListsItsSuccessor() throws IOException
    {
        KeyFile.generate(directory.resolve("cluster.key"));
        start(0);
        assertTrue(
            RealTime.await(() -> events(0, "PUT").size() >= PRELOADED_ENTRIES, ofSeconds(TIMEOUT_SECONDS)),
            "The first process did not preload the table. See " + logOf(0));
        start(1);
        awaitExit(0);
        for (int generation = 1; generation <= REPLACEMENTS; generation++)
        {
            start(generation + 1); // The last process only makes its predecessor close, which completes that log.
            awaitExit(generation);
            assertHandedOver(generation - 1, generation);
        }
        processes.get(REPLACEMENTS + 1).getOutputStream().close();
        awaitExit(REPLACEMENTS + 1);

        closeDurationsMs.sort(null);
        System.out.printf(
            "%d replacements kept %d entries. Successors received %d of %d confirmed messages. " +
            "Closing took %d ms (median) and %d ms (maximum).%n",
            REPLACEMENTS, confirmedKeys.size(), receivedCount, publishedCount,
            closeDurationsMs.get(REPLACEMENTS / 2), closeDurationsMs.get(REPLACEMENTS - 1));
    }

    private void assertHandedOver(final int predecessor, final int successor)
    {
        final Path log = logOf(successor);
        confirmedKeys.addAll(events(predecessor, "PUT"));
        final List<String> entries = events(successor, "ENTRY");
        assertFalse(entries.contains(Payloads.ABSENT), "An entry was removed in " + log);
        final long keptCount = entries.stream().distinct().filter(confirmedKeys::contains).count();
        assertEquals(confirmedKeys.size(), keptCount, "The number of confirmed entries in " + log);

        // An unconfirmed message is an error, so the confirmed messages are numbered consecutively from 0.
        final int count = events(predecessor, "PUBLISHED").size();
        final String prefix = predecessor + ".";
        final List<String> received = events(successor, "DELIVERED").stream().filter(id -> id.startsWith(prefix))
            .toList();
        assertFalse(received.isEmpty(), "There is no message from the predecessor in " + log);
        assertEquals(
            IntStream.range(count - received.size(), count).mapToObj(i -> prefix + i).toList(), received,
            "The predecessor's messages in " + log);

        publishedCount += count;
        receivedCount += received.size();
        closeDurationsMs.add(Long.valueOf(events(predecessor, "CLOSED").get(0)));
    }

    private void start(final int generation) throws IOException
    {
        try (DatagramSocket socket = new DatagramSocket())
        {
            addresses.add("127.0.0.1:" + socket.getLocalPort());
        }
        final List<String> command = RestartCluster.javaCommand();
        command.addAll(List.of(
            "-Dhearsay.bind=" + addresses.get(generation),
            "-Dhearsay.discovery=" + String.join(",", addresses.subList(Math.max(0, generation - 1), generation + 1)),
            "-Dhearsay.keyFile=" + directory.resolve("cluster.key"), "-cp", System.getProperty("java.class.path"),
            ReplacementWorkload.class.getName(), Integer.toString(generation)));
        processes.add(new ProcessBuilder(command).redirectOutput(logOf(generation).toFile())
            .redirectError(directory.resolve(generation + ".err").toFile()).start());
    }

    private void awaitExit(final int generation)
    {
        final Process process = processes.get(generation).onExit().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        assertEquals(List.of(), events(generation, "ERROR"), "The errors in " + logOf(generation));
        assertEquals(0, process.exitValue(), "The exit code of the process that wrote " + logOf(generation));
    }

    private List<String> events(final int generation, final String type)
    {
        final String prefix = type + " ";
        try
        {
            return Files.readAllLines(logOf(generation)).stream().filter(line -> line.startsWith(prefix))
                .map(line -> line.substring(prefix.length())).toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private Path logOf(final int generation)
    {
        return directory.resolve(generation + ".log");
    }
}
