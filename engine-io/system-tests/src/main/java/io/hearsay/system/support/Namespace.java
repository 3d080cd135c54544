package io.hearsay.system.support;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * An unnamed Linux network and mount namespace. It is kept alive by a process that exits when its standard input
 * closes, so the kernel removes the namespace even if this JVM is killed.
 */
public final class Namespace implements AutoCloseable
{
    public static final int MTU = 1500;

    /** Activates a device of the delay line, with a queue that drops nothing while the line waits for a CPU. */
    public static final String DELAY_LINE_UP = " mtu " + MTU + " txqueuelen 10000 up";

    private static final int BYTES_PER_MS_AT_1_MBPS = 125;

    private final Process owner;

    /**
     * Runs a command in a new namespace. The command must print a byte when it is ready, and exit when its standard
     * input closes.
     */
    Namespace(final String... ownerCommand) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of("unshare", "--net", "--mount"));
        command.addAll(List.of(ownerCommand));
        owner = new ProcessBuilder(command).start();
        if (owner.getInputStream().read() < 0)
        {
            throw new IOException(
                "Failed to run " + ownerCommand[0] + " in a new network namespace: " +
                new String(owner.getErrorStream().readAllBytes(), StandardCharsets.UTF_8).trim());
        }
    }

    public static Namespace create() throws IOException
    {
        return new Namespace("sh", "-c", "echo; exec cat");
    }

    /** Creates a namespace with the devices <code>near</code> and <code>far</code>, which a delay line connects. */
    public static Namespace withDelayLine(final int rttMs) throws IOException
    {
        try (InputStream script = Namespace.class.getResourceAsStream("delay-line.pl"))
        {
            // A late delay line would release packets in bursts, so it has priority over the endpoints.
            return new Namespace(
                "nice", "-n", "-15", "perl", "-e", new String(script.readAllBytes(), StandardCharsets.UTF_8),
                Double.toString(rttMs / 2_000.0));
        }
    }

    public void enableForwarding() throws IOException
    {
        run("echo 1 > /proc/sys/net/ipv4/ip_forward");
    }

    /** Limits the rate at which a device sends, with a drop-tail queue. */
    public void limitRate(final String device, final int mbps, final int queueKb) throws IOException
    {
        // The bucket holds 1 ms of traffic, so that a late timer does not reduce the rate.
        final int burstLength = Math.max(2 * MTU, mbps * BYTES_PER_MS_AT_1_MBPS);
        run("tc qdisc replace dev " + device + " root tbf rate " + mbps + "mbit burst " + burstLength +
            " limit " + queueKb * 1_000);
    }

    /** Returns the process ID by which <code>ip</code> identifies this namespace. */
    public long pid()
    {
        return owner.pid();
    }

    /** Returns the prefix that runs a command in this namespace. */
    public List<String> launcher()
    {
        return List.of("nsenter", "--net", "--mount", "--wd", "--target", Long.toString(pid()));
    }

    /** Runs <code>ip</code> commands, one per argument. */
    public void ip(final String... commands) throws IOException
    {
        run("ip -batch -", String.join("\n", commands) + '\n');
    }

    /** Runs a shell command and returns its output. */
    public String run(final String command) throws IOException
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
