package io.hearsay.system.faults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.hearsay.internal.crypto.keys.KeyFile;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs {@link RestartWorkload} in real processes with 1% loss, and reads their logs. The successive processes of a
 * <em>slot</em> share an address, a journal and a log.
 */
final class RestartCluster implements AutoCloseable
{
    /** The number of nodes, which occupy the first slots. */
    static final int SIZE = 3;

    /** The slot of an optional process that attaches to the engine of slot 0. */
    static final int CLIENT = SIZE;

    private static final long EXIT_TIMEOUT_SECONDS = 120;

    private final Process[] processes = new Process[SIZE + 1];
    private final String[] names = new String[SIZE + 1];
    private final List<String> addresses = new ArrayList<>();
    private final Path directory;
    private final Duration publishInterval;
    private final String transport;
    private boolean hasJournals;
    private boolean hasFailingListeners;
    private int startCount;

    RestartCluster(final Path directory, final Duration publishInterval, final String transport) throws IOException
    {
        this.directory = directory;
        this.publishInterval = publishInterval;
        this.transport = transport;
        KeyFile.generate(directory.resolve("cluster.key"));
        for (int slot = 0; slot < SIZE; slot++)
        {
            try (DatagramSocket socket = new DatagramSocket())
            {
                addresses.add("127.0.0.1:" + socket.getLocalPort());
            }
        }
    }

    /** Returns the start of a command line, as a mutable list. */
    static List<String> javaCommand()
    {
        return new ArrayList<>(List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED", "-Xmx256m", "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC"));
    }

    void enableJournals()
    {
        hasJournals = true;
    }

    void enableListenerFailures()
    {
        hasFailingListeners = true;
    }

    void startAll(final String classPath) throws IOException
    {
        for (int slot = 0; slot < SIZE; slot++)
        {
            start(slot, classPath);
        }
        for (int slot = 0; slot < SIZE; slot++)
        {
            awaitRunning(slot);
        }
    }

    void start(final int slot, final String classPath) throws IOException
    {
        names[slot] = "p" + startCount++;
        final List<String> command = javaCommand();
        command.addAll(slot == CLIENT ?
            List.of("-D" + RestartWorkload.ATTACH_PROPERTY + "=" + engineOf(0)) : engineOptions(slot));
        command.addAll(List.of(
            "-cp", classPath, RestartWorkload.class.getName(), names[slot], logOf(slot).toString(),
            publishInterval.toString()));
        processes[slot] = new ProcessBuilder(command)
            .redirectError(ProcessBuilder.Redirect.appendTo(directory.resolve(slot + ".err").toFile())).start();
    }

    void awaitRunning(final int slot) throws IOException
    {
        final String state = processes[slot].inputReader(UTF_8).readLine();
        assertTrue("RUNNING".equals(state) || "SYNCING".equals(state), "The state in slot " + slot + " is " + state);
    }

    void stop(final int slot) throws IOException
    {
        processes[slot].getOutputStream().close();
        assertEquals(
            0, processes[slot].onExit().orTimeout(EXIT_TIMEOUT_SECONDS, TimeUnit.SECONDS).join().exitValue(),
            "The exit code in slot " + slot);
    }

    void kill(final int slot)
    {
        processes[slot].destroyForcibly().onExit().join();
    }

    @Override
    public void close()
    {
        IntStream.range(0, processes.length).filter(slot -> processes[slot] != null).forEach(this::kill);
    }

    /** Returns the name of a slot's latest process. The IDs of its messages start with that name and a dot. */
    String name(final int slot)
    {
        return names[slot];
    }

    Set<String> confirmed(final String type, final long endNs)
    {
        return lines(type).stream().map(line -> line.split(" ")).filter(event -> Long.parseLong(event[2]) < endNs)
            .map(event -> event[1]).collect(Collectors.toCollection(HashSet::new));
    }

    /** Returns the events of all nodes, without those of the attached client. */
    List<String> lines(final String type)
    {
        final List<String> lines = new ArrayList<>();
        for (int slot = 0; slot < SIZE; slot++)
        {
            events(slot, type).forEach(event -> lines.add(String.join(" ", event)));
        }
        return lines;
    }

    List<String[]> events(final int slot, final String type)
    {
        try
        {
            return Files.readAllLines(logOf(slot)).stream()
                .filter(line -> line.startsWith(type + " ") && line.endsWith(" "))
                .map(line -> line.split(" ")).toList();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private List<String> engineOptions(final int slot)
    {
        final List<String> options = new ArrayList<>(List.of(
            "-Dhearsay.injectedLossPercent=1", "-Dhearsay.bind=" + addresses.get(slot),
            "-Dhearsay.transport=" + transport, "-Dhearsay.discovery=" + String.join(",", addresses),
            "-Dhearsay.keyFile=" + directory.resolve("cluster.key"), "-Dhearsay.directory=" + engineOf(slot)));
        if (hasJournals)
        {
            options.add("-Dhearsay.journal=" + directory.resolve("disk-" + slot).resolve("journal"));
            options.add("-D" + RestartWorkload.FAILURES_PROPERTY + "=" + hasFailingListeners);
        }
        return options;
    }

    private Path engineOf(final int slot)
    {
        return directory.resolve("engine-" + slot);
    }

    private Path logOf(final int slot)
    {
        return directory.resolve(slot + ".log");
    }
}
