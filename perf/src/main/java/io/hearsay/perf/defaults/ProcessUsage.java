package io.hearsay.perf.defaults;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads the resource usage of other processes, so that measuring costs them nothing. Only Linux provides the resident
 * set size, the context switches, and CPU times that are more precise than 10 ms.
 *
 * @param tasks the usage of each live thread, or of each process.
 */
record ProcessUsage(long wallNs, Map<Path, Task> tasks, double residentMegabytes)
{
    /** Linux cuts the name of a thread after 15 characters. */
    private static final Predicate<String> IS_COMPILER = Pattern.compile("^C[12] CompilerThre").asPredicate();
    private static final Predicate<String> IS_JVM = IS_COMPILER.or(Pattern.compile(
        "^(VM |G1 |GC Thread|JFR |Service Thread|Monitor Deflati|Sweeper thread|Signal Dispatch|Notification Th|" +
        "Reference Handl|Finalizer|Common-Cleaner)").asPredicate());
    private static final Task NEW_TASK = new Task("", 0, 0, 0);

    /** A thread wakes up once for each time that it has blocked, whereas a preemption leaves it runnable. */
    record Task(String name, long cpuNs, long wakeUps, long preemptions)
    {
    }

    static ProcessUsage of(final List<Long> pids) throws IOException
    {
        final Map<Path, Task> tasks = new HashMap<>();
        double residentKilobytes = 0;
        for (final long pid : pids)
        {
            final Path process = Path.of("/proc", Long.toString(pid));
            if (!Files.exists(process.resolve("schedstat")))
            {
                final long cpuNs =
                    ProcessHandle.of(pid).orElseThrow().info().totalCpuDuration().orElseThrow().toNanos();
                tasks.put(process, new Task("", cpuNs, 0, 0));
                residentKilobytes = Double.NaN;
                continue;
            }

            try (Stream<Path> threads = Files.list(process.resolve("task")))
            {
                threads.forEach(thread -> tasks.put(thread, readTask(thread)));
            }
            residentKilobytes += number(lines(process.resolve("status")), "VmRSS:");
        }
        return new ProcessUsage(System.nanoTime(), tasks, residentKilobytes / 1_024);
    }

    /** Returns the CPU time of the live threads since an earlier reading, without that of the JIT compilers. */
    long cpuNsSince(final ProcessUsage before)
    {
        return growth(before, IS_COMPILER.negate(), Task::cpuNs);
    }

    /** Returns {@link #cpuNsSince} as a percentage of one core. */
    double cpuPercentSince(final ProcessUsage before)
    {
        return 100.0 * cpuNsSince(before) / (wallNs - before.wallNs);
    }

    double compilerPercentSince(final ProcessUsage before)
    {
        return 100.0 * growth(before, IS_COMPILER, Task::cpuNs) / (wallNs - before.wallNs);
    }

    /** Returns the rate at which threads have woken up, apart from the JVM's own threads. */
    double wakeUpsPerSecondSince(final ProcessUsage before)
    {
        return 1e9 * growth(before, IS_JVM.negate(), Task::wakeUps) / (wallNs - before.wallNs);
    }

    long switchesSince(final ProcessUsage before)
    {
        return growth(before, name -> true, task -> task.wakeUps + task.preemptions);
    }

    private long growth(final ProcessUsage before, final Predicate<String> names, final ToLongFunction<Task> count)
    {
        return tasks.keySet().stream().filter(path -> names.test(tasks.get(path).name))
            .mapToLong(path ->
                count.applyAsLong(tasks.get(path)) - count.applyAsLong(before.tasks.getOrDefault(path, NEW_TASK)))
            .filter(growth -> growth > 0).sum();
    }

    private static Task readTask(final Path thread)
    {
        final List<String> status = lines(thread.resolve("status"));
        return new Task(
            field(status, "Name:"), number(lines(thread.resolve("schedstat")), ""),
            number(status, "voluntary_ctxt_switches:"), number(status, "nonvoluntary_ctxt_switches:"));
    }

    private static long number(final List<String> lines, final String prefix)
    {
        return Long.parseLong(field(lines, prefix).split(" ")[0]);
    }

    private static String field(final List<String> lines, final String prefix)
    {
        return lines.stream().filter(line -> line.startsWith(prefix))
            .map(line -> line.substring(prefix.length()).strip()).findFirst().orElse("0");
    }

    /** A thread that has ended has no files. */
    private static List<String> lines(final Path file)
    {
        try
        {
            return Files.readAllLines(file);
        }
        catch (final IOException ignore)
        {
            return List.of();
        }
    }
}
