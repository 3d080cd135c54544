package io.hearsay.perf.rig;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * A child JVM with the same flags and class path as this process. The child responds to each request line with one
 * line, and exits when its standard input closes, so it cannot outlive its parent. Only {@link #close()} is
 * thread-safe.
 */
public final class ChildJvm implements AutoCloseable
{
    private static final String READY = "ready";
    private static final String FAILED = "failed";
    private static final int EXIT_TIMEOUT_S = 10;

    private final Process process;
    private final BufferedReader responses;
    private final BufferedWriter requests;

    private ChildJvm(final Process process)
    {
        this.process = process;
        responses = new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        requests = new BufferedWriter(new OutputStreamWriter(process.getOutputStream(), StandardCharsets.UTF_8));
    }

    /** Starts a child JVM and waits until its main class calls {@link #serve}. */
    static ChildJvm start(final List<String> flags, final Class<?> main, final String... args) throws IOException
    {
        return start(List.of(), flags, main, args);
    }

    /** Starts a child JVM through a launcher command, such as <code>nsenter</code>, and waits until it is ready. */
    public static ChildJvm start(
        final List<String> launcher, final List<String> flags, final Class<?> main, final String... args)
        throws IOException
    {
        final List<String> command = new ArrayList<>(launcher);
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
            .filter((flag) -> !flag.startsWith("-agentlib") && !flag.startsWith("-javaagent"))
            .forEach(command::add);
        command.addAll(List.of("-cp", System.getProperty("java.class.path")));
        command.addAll(flags); // These may replace the class path.
        command.add(main.getName());
        command.addAll(List.of(args));
        final ChildJvm child =
            new ChildJvm(new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start());
        try
        {
            child.response();
            return child;
        }
        catch (final IOException ex)
        {
            child.close();
            throw ex;
        }
    }

    /** Sends a request line to the child and returns the response. */
    public String call(final String request) throws IOException
    {
        send(request);
        return response();
    }

    /** Sends a request line to the child without waiting for the response. */
    void send(final String request) throws IOException
    {
        try
        {
            requests.write(request);
            requests.newLine();
            requests.flush();
        }
        catch (final IOException ex)
        {
            throw new IOException("The child JVM exited unexpectedly.", ex);
        }
    }

    String response() throws IOException
    {
        String response = responses.readLine();
        while (response != null && !response.startsWith(READY) && !response.startsWith(FAILED))
        {
            System.err.println(response); // Forward the JVM's own output, such as Flight Recorder notices.
            response = responses.readLine();
        }
        if (response == null)
        {
            throw new IOException("The child JVM exited unexpectedly.");
        }
        if (response.startsWith(FAILED))
        {
            throw new IOException("The child JVM " + response);
        }

        return response.substring(READY.length()).trim();
    }

    /** Stops the child process, and kills it if it does not exit within ten seconds. Idempotent. */
    @Override
    public void close()
    {
        try
        {
            requests.close();
        }
        catch (final IOException ignore)
        {
            // The child process has already exited.
        }
        try
        {
            if (!process.waitFor(EXIT_TIMEOUT_S, TimeUnit.SECONDS))
            {
                process.destroyForcibly().waitFor();
            }
        }
        catch (final InterruptedException ignore)
        {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the ID of the process. */
    public long pid()
    {
        return process.pid();
    }

    boolean isAlive()
    {
        return process.isAlive();
    }

    /** Runs in the child process and responds to requests until standard input closes. */
    public static void serve(final UnaryOperator<String> service) throws IOException
    {
        final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        System.out.println(READY);
        for (String line = in.readLine(); line != null; line = in.readLine())
        {
            try
            {
                System.out.println(READY + ' ' + service.apply(line));
            }
            catch (final RuntimeException ex)
            {
                System.out.println(FAILED + ' ' + ex.toString().replace('\n', ' '));
            }
        }
    }
}
