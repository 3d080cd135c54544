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

import io.hearsay.system.check.Interval;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;

/** Controls a JVM that takes commands from its standard input, and writes an {@link EventLog}. */
abstract class ChildProcess
{
    /** The options of a JVM that starts with little processor time and memory. */
    static final List<String> SMALL_JVM =
        List.of("-Xmx128m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData");
    private static final Duration TIMEOUT = ofSeconds(120);

    private final String name;
    private final Path directory;
    private final Process process;
    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();

    /** Starts a JVM behind a launcher, which may be empty. The main class first receives the name and the event log. */
    ChildProcess(
        final String name, final Path directory, final List<String> launcher, final List<String> options,
        final Class<?> mainClass, final String... arguments) throws IOException
    {
        this.name = name;
        this.directory = directory;
        final List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(accessFlags());
        command.addAll(options);
        command.add("-Dhearsay.nodeName=" + name); // Warnings name the process.
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), mainClass.getName()));
        command.addAll(List.of(name, eventLog().toString()));
        command.addAll(List.of(arguments));
        process = new ProcessBuilder(command).redirectError(errorFile().toFile()).start();

        final Thread reader = new Thread(() -> process.inputReader(UTF_8).lines().forEach(responses::add), name);
        reader.setDaemon(true);
        reader.start();
    }

    boolean isAlive()
    {
        return process.isAlive();
    }

    /** Returns a file in the process's directory under <code>/proc</code>. */
    Path procFile(final String fileName)
    {
        return Path.of("/proc", Long.toString(process.pid()), fileName);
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

    /**
     * Ends the process without recording that in the history. Returns the time of the signal, because the exit can
     * wait for the disk.
     */
    long destroy()
    {
        process.toHandle().destroyForcibly();
        final long signaledNs = RealTime.nowNs();
        process.onExit().join();
        return signaledNs;
    }

    /** Closes the node or client, after which the JVM must exit by itself. */
    void stop() throws IOException
    {
        process.getOutputStream().close();
        if (!RealTime.await(() -> !process.isAlive(), TIMEOUT) || process.exitValue() != 0)
        {
            throw failure("did not exit normally", null);
        }
    }

    @Override
    public String toString()
    {
        return name;
    }

    /** Returns the flags of this JVM that give access to JDK internals. */
    private static List<String> accessFlags()
    {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter(flag -> flag.startsWith("--add-") || flag.startsWith("--sun-misc")).toList();
    }

    void signal(final String signal) throws IOException
    {
        if (new ProcessBuilder("sh", "-c", "kill -" + signal + ' ' + process.pid()).start().onExit().join()
            .exitValue() != 0)
        {
            throw failure("has exited", null);
        }
    }

    String nextResponse()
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

    IllegalStateException failure(final String problem, final Throwable cause)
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
