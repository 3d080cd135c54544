package io.hearsay.perf.scale;

import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedFrame;
import jdk.jfr.consumer.RecordingFile;

/**
 * Measures how the cost per node grows with the size of a {@link ScaleCluster}. All nodes start at once, each publishes
 * one message per second for <code>seconds</code> (5), and then a tenth crashes. The option <code>nodes</code> (128) is
 * a list, and the options of {@link ScaleRig} for large clusters apply.
 * <p>
 * A sampling profiler compares the time in which the engines prepare to sleep with the time of their duty cycles, and
 * prints the methods of the protocol that take the most time.
 */
public final class GrowthRig implements Rig
{
    private static final int MESSAGE_LENGTH = 100;
    private static final Duration SETTLE = Duration.ofSeconds(3);
    private static final String SAMPLE = "jdk.ExecutionSample";
    private static final String CORE = "io.hearsay.internal.core.";
    private static final String DO_WORK = "EngineAgent.doWork";
    private static final String PREPARE_SLEEP = "EngineAgent.prepareSleep";
    private static final int PRINTED_METHODS = 8;

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        for (final int size : options.numbers("nodes", "128"))
        {
            try (ScaleCluster cluster = new ScaleCluster(size, 1, options, 1))
            {
                results.add(measure(cluster, size, "cold start", cluster::awaitMembers, out));
                cluster.run(SETTLE);
                cluster.connectClients();
                final int seconds = options.number("seconds", 5);
                final Runnable publishing = () -> cluster.publishEverySecond(seconds, MESSAGE_LENGTH);
                results.add(measure(cluster, size, "all publish", publishing, out));
                cluster.kill(size / 10);
                results.add(measure(cluster, size, "a tenth crashes", cluster::awaitMembers, out));
            }
        }
    }

    private static Row measure(
        final ScaleCluster cluster, final int size, final String phase, final Runnable action, final PrintStream out)
        throws IOException
    {
        final Path file = Files.createTempFile("hearsay-", ".jfr");
        try (Recording recording = new Recording())
        {
            recording.enable(SAMPLE).withPeriod(Duration.ofMillis(10));
            recording.start();
            final long startNs = cluster.nowNs();
            final long startCount = cluster.sentDatagrams();
            final long startCpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            action.run();
            final long cpuNs = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - startCpuNs;
            final double datagrams = cluster.sentDatagrams() - startCount;
            recording.stop();
            recording.dump(file);

            final Profile profile = Profile.read(file);
            final Row row = new Row().of("nodes", size).of("phase", phase)
                .metric("virtual s", (cluster.nowNs() - startNs) / 1e9)
                .metric("datagrams per node", datagrams / size)
                .metric("CPU µs per datagram", cpuNs / 1e3 / datagrams)
                .metric("preparing to sleep, % of the cycles", 100.0 * profile.sleepCount / profile.cycleCount);
            out.println(row);
            profile.print(out);
            return row;
        }
        finally
        {
            Files.delete(file);
        }
    }

    /** Counts the samples in the engines, and attributes each to its innermost method in the protocol. */
    private static final class Profile
    {
        private final Map<String, Integer> countByMethod = new HashMap<>();
        private int cycleCount;
        private int sleepCount;

        static Profile read(final Path file) throws IOException
        {
            final Profile profile = new Profile();
            try (RecordingFile events = new RecordingFile(file))
            {
                while (events.hasMoreEvents())
                {
                    profile.add(events.readEvent().getStackTrace().getFrames().stream().map(Profile::name).toList());
                }
            }
            return profile;
        }

        private static String name(final RecordedFrame frame)
        {
            return frame.getMethod().getType().getName() + "." + frame.getMethod().getName();
        }

        private void add(final List<String> stack)
        {
            if (stack.stream().anyMatch(method -> method.endsWith(DO_WORK)))
            {
                cycleCount++;
            }
            else if (stack.stream().anyMatch(method -> method.endsWith(PREPARE_SLEEP)))
            {
                sleepCount++;
            }
            stack.stream().filter(method -> method.startsWith(CORE)).findFirst()
                .ifPresent(method -> countByMethod.merge(method.substring(CORE.length()), 1, Integer::sum));
        }

        void print(final PrintStream out)
        {
            countByMethod.entrySet().stream().sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                .limit(PRINTED_METHODS).forEach(entry -> out.printf(
                "%6.1f%% %s%n", 100.0 * entry.getValue() / (cycleCount + sleepCount), entry.getKey()));
        }
    }
}
