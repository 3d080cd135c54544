package io.hearsay.perf.link;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * An unnamed Linux network namespace. It is kept alive by a process that exits when its standard input closes, so the
 * kernel removes the namespace even if this JVM is killed.
 */
final class Namespace implements AutoCloseable
{
    private final Process owner;

    /**
     * Runs a command in a new namespace. The command must print a byte when it is ready, and exit when its standard
     * input closes.
     */
    Namespace(final String... ownerCommand) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of("unshare", "--net"));
        command.addAll(List.of(ownerCommand));
        owner = new ProcessBuilder(command).start();
        if (owner.getInputStream().read() < 0)
        {
            throw new IOException(
                "Failed to run " + ownerCommand[0] + " in a new network namespace: " +
                new String(owner.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).trim());
        }
    }

    static Namespace create() throws IOException
    {
        return new Namespace("sh", "-c", "echo; exec cat");
    }

    /** Returns the process ID by which <code>ip</code> identifies this namespace. */
    long pid()
    {
        return owner.pid();
    }

    /** Returns the prefix that runs a command in this namespace. */
    List<String> launcher()
    {
        return List.of("nsenter", "--net", "--target", Long.toString(pid()));
    }

    /** Runs <code>ip</code> commands, one per argument. */
    void ip(final String... commands) throws IOException
    {
        run("ip -batch -", String.join("\n", commands) + '\n');
    }

    /** Runs a shell command and returns its output. */
    String run(final String command) throws IOException
    {
        return run(command, "");
    }

    private String run(final String command, final String input) throws IOException
    {
        final List<String> words = new ArrayList<>(launcher());
        words.addAll(List.of("sh", "-c", command));
        final Process process = new ProcessBuilder(words).redirectErrorStream(true).start();
        try (OutputStream stdin = process.getOutputStream())
        {
            stdin.write(input.getBytes(StandardCharsets.UTF_8));
        }

        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).trim();
        try
        {
            if (process.waitFor() != 0)
            {
                throw new IOException("The command \"" + command + "\" failed: " + (output + '\n' + input).trim());
            }
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while running \"" + command + "\".");
        }

        return output;
    }

    @Override
    public void close()
    {
        owner.destroyForcibly().onExit().join();
    }
}
