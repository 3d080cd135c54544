package io.hearsay.perf.defaults;

import java.io.BufferedReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Counts the system calls of running processes with <code>strace</code>, which slows them down. */
final class SystemCalls implements AutoCloseable
{
    private Process tracer;
    private BufferedReader output;

    /** Starts counting, unless strace is not installed or may not trace the processes. */
    SystemCalls(final List<Long> pids) throws IOException
    {
        final List<String> command = new ArrayList<>(List.of("strace", "-f", "-c", "-U", "calls"));
        pids.forEach(pid -> command.addAll(List.of("-p", pid.toString())));
        try
        {
            tracer = new ProcessBuilder(command).redirectErrorStream(true).start();
        }
        catch (final IOException ignore)
        {
            return;
        }

        output = tracer.inputReader();
        for (int i = 0; i < pids.size() && tracer != null; i++)
        {
            if (!String.valueOf(output.readLine()).contains(" attached"))
            {
                close();
            }
        }
    }

    /** Returns the number of system calls so far, or NaN if they could not be counted. */
    double stop()
    {
        if (tracer == null)
        {
            return Double.NaN;
        }

        tracer.toHandle().destroy(); // Unlike Process.destroy(), this leaves the output open for the summary.
        return output.lines().filter(line -> line.endsWith(" total"))
            .mapToDouble(line -> Double.parseDouble(line.strip().split(" ")[0])).findFirst().orElse(Double.NaN);
    }

    @Override
    public void close()
    {
        if (tracer != null)
        {
            tracer.destroy();
            tracer.onExit().join();
            tracer = null;
        }
    }
}
