package io.hearsay.internal.cli;

import java.io.IOException;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

import io.hearsay.engine.ChildJvm;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import picocli.CommandLine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Starts CLI commands and ends them after each test. A command runs in this JVM, unless the test needs a real signal,
 * file descriptor or heap limit.
 */
final class HearsayProcesses implements AfterEachCallback
{
    /** Exit code of a JVM that was terminated by SIGTERM. */
    static final int TERMINATED = 128 + 15;

    private final List<Process> processes = new ArrayList<>();

    /** Starts a command on a thread of this JVM. */
    Process start(final String... args) throws IOException
    {
        final Process process = new CommandThread(args);
        processes.add(process);
        return process;
    }

    /** Starts a command in a child process. */
    Process fork(final String... args) throws IOException
    {
        return fork(builder -> {}, args);
    }

    Process fork(final Consumer<ProcessBuilder> redirection, final String... args) throws IOException
    {
        final List<String> command = ChildJvm.command(HearsayCommand.class, args);
        command.remove(ChildJvm.SMALL_HEAP); // Deriving a key from a passphrase needs a larger heap.
        command.addAll(1, ChildJvm.moduleFlags());
        return fork(command, redirection);
    }

    Process fork(final List<String> command, final Consumer<ProcessBuilder> redirection) throws IOException
    {
        final ProcessBuilder builder = new ProcessBuilder(command);
        redirection.accept(builder);
        final Process process = builder.start();
        processes.add(process);
        return process;
    }

    /** Runs a command to completion. Returns standard output, or standard error if a failure is expected. */
    String run(final int exitCode, final String... args)
    {
        try
        {
            final Process process = start(args);
            process.getOutputStream().close();
            final String out = new String(process.getInputStream().readAllBytes(), UTF_8);
            final String err = new String(process.getErrorStream().readAllBytes(), UTF_8);
            assertEquals(exitCode, process.waitFor(), out + err);
            return exitCode == 0 ? out : err;
        }
        catch (final IOException | InterruptedException ex)
        {
            throw new AssertionError(ex);
        }
    }

    /** Behaves like {@link #run} on the calling thread. The command must use only picocli's writers. */
    static String call(final int exitCode, final String... args)
    {
        final StringWriter out = new StringWriter();
        final StringWriter err = new StringWriter();
        final CommandLine commandLine = HearsayCommand.commandLine();
        commandLine.setOut(new LineFeedWriter(out));
        commandLine.setErr(new LineFeedWriter(err));
        assertEquals(exitCode, commandLine.execute(args), () -> out + "" + err);
        return (exitCode == 0 ? out : err).toString();
    }

    @Override
    public void afterEach(final ExtensionContext context) throws InterruptedException
    {
        // End clients before the nodes that they are attached to.
        Collections.reverse(processes);
        for (final Process process : processes)
        {
            process.destroyForcibly().waitFor();
        }
        processes.clear();
    }
}
