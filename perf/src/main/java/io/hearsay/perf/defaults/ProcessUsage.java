package io.hearsay.perf.defaults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the resource usage of another process, so that measuring costs that process nothing. Only Linux provides the
 * resident set size, and CPU times that are more precise than 10 ms.
 *
 * @param cpuNsByThread the CPU time of each live thread, or of the whole process.
 */
record ProcessUsage(long wallNs, Map<String, Long> cpuNsByThread, double residentMegabytes)
{
    static ProcessUsage of(final long pid) throws IOException
    {
        final Path process = Path.of("/proc", Long.toString(pid));
        if (!Files.exists(process.resolve("schedstat")))
        {
            final Duration cpu = ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow();
            return new ProcessUsage(System.nanoTime(), Map.of("", cpu.toNanos()), Double.NaN);
        }

        try (Stream<Path> tasks = Files.list(process.resolve("task")))
        {
            return new ProcessUsage(
                System.nanoTime(),
                tasks.collect(Collectors.toMap(Path::toString, task -> firstNumber(task.resolve("schedstat"), ""))),
                firstNumber(process.resolve("status"), "VmRSS:") / 1_024.0);
        }
    }

    /** Returns the percentage of one core that the live threads have used since an earlier reading. */
    double cpuPercentSince(final ProcessUsage before)
    {
        return 100.0 * cpuNsByThread.entrySet().stream()
            .mapToLong(thread -> thread.getValue() - before.cpuNsByThread.getOrDefault(thread.getKey(), 0L))
            .filter(usedNs -> usedNs > 0).sum() / (wallNs - before.wallNs);
    }

    /** Returns the first number after a prefix, or 0 if the file does not exist, as for a thread that has ended. */
    private static long firstNumber(final Path file, final String prefix)
    {
        try
        {
            return Files.readAllLines(file).stream().filter(line -> line.startsWith(prefix))
                .mapToLong(line -> Long.parseLong(line.substring(prefix.length()).strip().split(" ")[0])).sum();
        }
        catch (final IOException ignore)
        {
            return 0;
        }
    }
}
