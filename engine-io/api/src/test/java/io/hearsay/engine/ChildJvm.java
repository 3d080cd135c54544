package io.hearsay.engine;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A child JVM for tests, configured for fast startup.
 */
public final class ChildJvm implements AutoCloseable
{
    public static final String SMALL_HEAP = "-Xmx64m";

    private final Process process;
    private final BufferedReader out;

    private ChildJvm(final Process process)
    {
        this.process = process;
        out = process.inputReader(StandardCharsets.UTF_8);
    }

    public static List<String> command(final Class<?> main, final String... args)
    {
        final List<String> command = new ArrayList<>(List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            SMALL_HEAP,
            "--add-exports=java.base/jdk.internal.misc=ALL-UNNAMED",
            "-cp",
            System.getProperty("java.class.path"),
            main.getName()));
        command.addAll(List.of(args));
        return command;
    }

    /** Returns the module flags, such as --add-exports, with which this JVM was started. */
    public static List<String> moduleFlags()
    {
        return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter((flag) -> flag.startsWith("--")).toList();
    }

    public static ChildJvm start(final Class<?> main, final String... args)
    {
        return start(command(main, args));
    }

    public static ChildJvm start(final List<String> command)
    {
        try
        {
            return new ChildJvm(
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Halts the calling child JVM when its parent process exits and thereby closes the child's standard input. */
    public static void endWithParent()
    {
        final Thread thread = new Thread(() ->
        {
            try
            {
                while (System.in.read() >= 0)
                {
                    // Discard the input until the parent closes the pipe.
                }
            }
            catch (final IOException ignore)
            {
                // A read error also means that the parent has exited.
            }
            Runtime.getRuntime().halt(3);
        });
        thread.setDaemon(true);
        thread.start();
    }

    public String line()
    {
        try
        {
            return out.readLine();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    long pid()
    {
        return process.pid();
    }

    public boolean isAlive()
    {
        return process.isAlive();
    }

    public int exitCode()
    {
        try
        {
            return process.waitFor();
        }
        catch (final InterruptedException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    /** Sends SIGKILL and waits for the process to exit. */
    public void kill()
    {
        beginKill();
        exitCode();
    }

    /** Sends SIGKILL without waiting for the process to exit. */
    void beginKill()
    {
        process.destroyForcibly();
    }

    void signal(final String name)
    {
        try
        {
            final int result =
                new ProcessBuilder("kill", "-" + name, Long.toString(pid())).inheritIO().start().waitFor();
            if (result != 0)
            {
                throw new IllegalStateException("Command kill -" + name + " exited with code " + result);
            }
        }
        catch (final IOException | InterruptedException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public void close()
    {
        kill();
    }
}
