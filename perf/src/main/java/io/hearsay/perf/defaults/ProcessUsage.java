package io.hearsay.perf.defaults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Reads the resource usage of other processes, so that measuring costs them nothing. Only Linux provides the resident
 * set size, the context switches, and CPU times that are more precise than 10 ms.
 *
 * @param cpuNs the CPU time of each live thread, or of each process.
 * @param switches the context switches of each live thread.
 */
record ProcessUsage(long wallNs, Map<Path, Long> cpuNs, Map<Path, Long> switches, double residentMegabytes)
{
    static ProcessUsage of(final List<Long> pids) throws IOException
    {
        final Map<Path, Long> cpuNs = new HashMap<>();
        final Map<Path, Long> switches = new HashMap<>();
        double residentKilobytes = 0;
        for (final long pid : pids)
        {
            final Path process = Path.of("/proc", Long.toString(pid));
            if (!Files.exists(process.resolve("schedstat")))
            {
                cpuNs.put(
                    process, ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos());
                residentKilobytes = Double.NaN;
                continue;
            }

            try (Stream<Path> tasks = Files.list(process.resolve("task")))
            {
                tasks.forEach(task ->
                {
                    cpuNs.put(task, sum(task.resolve("schedstat"), ""));
                    switches.put(task, sum(task.resolve("status"), "(non)?voluntary_ctxt_switches:"));
                });
            }
            residentKilobytes += sum(process.resolve("status"), "VmRSS:");
        }
        return new ProcessUsage(System.nanoTime(), cpuNs, switches, residentKilobytes / 1_024);
    }

    /** Returns the percentage of one core that the live threads have used since an earlier reading. */
    double cpuPercentSince(final ProcessUsage before)
    {
        return 100.0 * growth(cpuNs, before.cpuNs) / (wallNs - before.wallNs);
    }

    long switchesSince(final ProcessUsage before)
    {
        return growth(switches, before.switches);
    }

    private static long growth(final Map<Path, Long> after, final Map<Path, Long> before)
    {
        return after.entrySet().stream()
            .mapToLong(thread -> Math.max(0, thread.getValue() - before.getOrDefault(thread.getKey(), 0L))).sum();
    }

    /** Adds up the numbers that follow a pattern at the start of a line. A thread that has ended has no file. */
    private static long sum(final Path file, final String prefix)
    {
        try
        {
            return Files.readAllLines(file).stream().filter(line -> line.matches(prefix + ".*"))
                .mapToLong(line -> Long.parseLong(line.replaceFirst(prefix, "").strip().split(" ")[0])).sum();
        }
        catch (final IOException ignore)
        {
            return 0;
        }
    }
}
