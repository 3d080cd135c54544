package io.hearsay.system.faults;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.hearsay.system.check.History;
import io.hearsay.system.check.Interval;
import io.hearsay.system.check.NodeHistory;
import io.hearsay.system.support.Namespace;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;

/** Controls a JVM that runs the {@link Workload}. */
final class NodeProcess
{
    private static final Duration TIMEOUT = ofSeconds(120);

    private final String name;
    private final Path directory;
    private final Process process;
    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    private final NodeHistory history;

    /** The resources that a process holds. The heap is measured after a full collection. */
    record Usage(long heapMb, long anonymousMb, long threads, long descriptors, long tableEntries)
    {
    }

    /** Starts the process in a namespace, and waits until its node has started. */
    NodeProcess(
        final Namespace host, final List<String> properties, final String seed, final Path directory,
        final History cluster, final NodeHistory.Setup setup) throws IOException
    {
        name = "n" + cluster.nodes.size();
        this.directory = directory;
        final List<String> command = new ArrayList<>(host.launcher());
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(accessFlags());
        // With a fixed heap, any growth of the resident memory is off-heap.
        command.addAll(List.of("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch"));
        command.addAll(properties);
        // Warnings name the process. Each host has its own /dev/shm, in which a restart reuses the directory.
        command.addAll(List.of("-Dhearsay.nodeName=" + name, "-Dhearsay.directory=/dev/shm/hearsay"));
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Workload.class.getName()));
        command.addAll(List.of(name, eventLog().toString(), seed));
        process = new ProcessBuilder(command).redirectError(errorFile().toFile()).start();

        final Thread reader = new Thread(() -> process.inputReader(UTF_8).lines().forEach(responses::add), name);
        reader.setDaemon(true);
        reader.start();
        history = cluster.addNode(name, Long.parseLong(nextResponse()), setup);
    }

    NodeHistory history()
    {
        return history;
    }

    Path eventLog()
    {
        return directory.resolve(name + ".events");
    }

    /** Sends a command to the workload, and returns the response. */
    String call(final String command)
    {
        try
        {
            process.getOutputStream().write((command + '\n').getBytes(UTF_8));
            process.getOutputStream().flush();
        }
        catch (final IOException ex)
        {
            throw failure("has exited", ex);
        }
        return nextResponse();
    }

    long number(final String command)
    {
        return Long.parseLong(call(command));
    }

    /** Stops all threads of the process for a time, as a long garbage collection or a VM migration does. */
    Interval pause(final Duration duration) throws IOException
    {
        signal("STOP");
        final long startNs = RealTime.nowNs();
        RealTime.pass(duration);
        final Interval period = new Interval(startNs, RealTime.nowNs());
        signal("CONT");
        return period;
    }

    /** Lets the process run for only 4 ms of every 200 ms, until the returned fault is closed. */
    Faults.Active limitCpu() throws IOException
    {
        final Process limiter = new ProcessBuilder("sh", "-c", "while kill -STOP " + process.pid() +
            "; do sleep 0.196; kill -CONT " + process.pid() + "; sleep 0.004; done").start();
        return () ->
        {
            limiter.destroyForcibly().onExit().join();
            signal("CONT");
        };
    }

    void kill()
    {
        if (!process.isAlive())
        {
            throw failure("has exited", null);
        }
        destroy();
        history.onKilled(RealTime.nowNs());
    }

    /** Ends the process without recording that in the history. */
    void destroy()
    {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }

    /** Closes the node, after which the JVM must exit by itself. */
    void stop() throws IOException
    {
        process.getOutputStream().close();
        if (!RealTime.await(() -> !process.isAlive(), TIMEOUT) || process.exitValue() != 0)
        {
            throw failure("did not exit normally", null);
        }
    }

    Usage usage() throws IOException
    {
        final long heap = number("heap");
        final Path proc = Path.of("/proc", Long.toString(process.pid()));
        final String status = Files.readString(proc.resolve("status"));
        return new Usage(
            heap >> 20, field(status, "RssAnon") >> 10, field(status, "Threads"),
            proc.resolve("fd").toFile().list().length, number("entries"));
    }

    @Override
    public String toString()
    {
        return name;
    }

    private static long field(final String status, final String key)
    {
        return Long.parseLong(status.substring(status.indexOf(key + ':')).split("\\s+")[1]);
    }

    /** Returns the flags of this JVM that give access to JDK internals. */
    private static List<String> accessFlags()
    {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> flag.startsWith("--add-") || flag.startsWith("--sun-misc")).toList();
    }

    private void signal(final String signal) throws IOException
    {
        if (new ProcessBuilder("sh", "-c", "kill -" + signal + ' ' + process.pid()).start().onExit().join()
            .exitValue() != 0)
        {
            throw failure("has exited", null);
        }
    }

    private String nextResponse()
    {
        try
        {
            final long deadlineNs = RealTime.nowNs() + TIMEOUT.toNanos();
            while (process.isAlive() && RealTime.nowNs() < deadlineNs)
            {
                final String response = responses.poll(1, TimeUnit.SECONDS);
                if (response != null)
                {
                    return response;
                }
            }
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
        throw failure(process.isAlive() ? "does not respond" : "has exited", null);
    }

    private Path errorFile()
    {
        return directory.resolve(name + ".err");
    }

    private IllegalStateException failure(final String problem, final Throwable cause)
    {
        process.toHandle().destroyForcibly();
        try
        {
            final String output = Files.readString(errorFile());
            return new IllegalStateException(name + ' ' + problem + ". Its output:\n" + output, cause);
        }
        catch (final IOException ex)
        {
            return new IllegalStateException(name + ' ' + problem + '.', ex);
        }
    }
}
