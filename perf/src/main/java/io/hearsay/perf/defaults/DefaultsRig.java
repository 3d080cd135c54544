package io.hearsay.perf.defaults;

import java.io.IOException;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Results;
import io.hearsay.perf.rig.Rig;
import io.hearsay.perf.rig.RigOptions;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;

/**
 * Runs three processes of each product with default settings and 64-byte messages, and interleaves the products. Each
 * round measures the following, in this order:
 * <ol>
 * <li>the time from starting the third process until it is a member;</li>
 * <li>the CPU use and resident memory of an idle node, <code>settle</code> (10) seconds later;</li>
 * <li>the one-way latency of the first 1,000 broadcasts, at 1,000 per second;</li>
 * <li>after a warm-up, the round trip of requests and the time from a put to a remote listener, at 100 per second;</li>
 * <li>after another warm-up, the rate at which broadcasts reach the slower receiver.</li>
 * </ol>
 * The options and their defaults are <code>systems</code> (hearsay,hazelcast,jgroups,nio), <code>rounds</code> (5),
 * <code>seconds</code> (3) for each measurement, and <code>warmup</code> (4) seconds for each warm-up.
 * <code>load=false</code> omits the last two steps. The system <code>hearsay-no-warm-up</code> omits Hearsay's
 * built-in warm-up.
 */
public final class DefaultsRig implements Rig
{
    private static final int NODES = 3;
    private static final int COLD_COUNT = 1_000;
    private static final int LOW_RATE = 100;
    private static final int WARM_UP_RATE = 3_000;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    @Override
    public void run(final RigOptions options, final Results results, final PrintStream out) throws IOException
    {
        for (int round = 1; round <= options.number("rounds", 5); round++)
        {
            for (final String system : options.texts("systems", "hearsay,hazelcast,jgroups,nio"))
            {
                try (MemoryDirectory directory = MemoryDirectory.create();
                    Round run = new Round(system, options.number("seconds", 3), options.number("warmup", 4)))
                {
                    run.measureStartup(directory.path(), options.number("settle", 10));
                    results.add(run.startup);
                    if (options.text("load", "true").equals("true"))
                    {
                        run.measureLoad();
                        results.add(run.load);
                    }
                    out.println("round " + round + ": " + run.startup + " " + run.load);
                }
            }
        }
    }

    private static final class Round implements AutoCloseable
    {
        private final String system;
        private final int seconds;
        private final int warmUpSeconds;
        private final List<ChildJvm> nodes = new ArrayList<>();
        private final Row startup;
        private final Row load;

        Round(final String system, final int seconds, final int warmUpSeconds)
        {
            this.system = system;
            this.seconds = seconds;
            this.warmUpSeconds = warmUpSeconds;
            startup = new Row().of("system", system);
            load = new Row().of("system", system);
        }

        void measureStartup(final Path directory, final int settleSeconds) throws IOException
        {
            join(directory);
            measureIdle(settleSeconds);
            final double[] cold = latenciesUs("publish", COLD_COUNT, COLD_COUNT);
            startup.metric("first message µs", cold[0]).metric("first 1,000: p50 µs", percentile(cold, 50));
        }

        void measureLoad() throws IOException
        {

            for (final String operation : List.of("request", "put"))
            {
                latenciesUs(operation, warmUpSeconds * WARM_UP_RATE, WARM_UP_RATE);
                pause(Math.min(1, warmUpSeconds));
                final double[] latencies = latenciesUs(operation, seconds * LOW_RATE, LOW_RATE);
                load.metric(operation + " p50 µs", percentile(latencies, 50))
                    .metric(operation + " p99 µs", percentile(latencies, 99));
            }
            final boolean isReliable = Boolean.parseBoolean(nodes.get(0).call("reliable"));
            load.metric("thousand messages/s", isReliable ? throughput() / 1_000 : Double.NaN);
        }

        private void join(final Path directory) throws IOException
        {
            final List<String> ports = freePorts();
            long startNs = 0;
            for (int i = 0; i < NODES; i++)
            {
                final List<String> arguments = new ArrayList<>(List.of(system, "" + i, directory.toString()));
                arguments.addAll(ports);
                startNs = System.nanoTime();
                nodes.add(ChildJvm.start(List.of(), List.of(), NodeProcess.class, arguments.toArray(String[]::new)));
            }
            startup.metric("join ms", (System.nanoTime() - startNs) / 1e6);
            for (final ChildJvm node : nodes)
            {
                await(node, "members", NODES);
            }
        }

        private void measureIdle(final int settleSeconds) throws IOException
        {
            final long pid = Long.parseLong(nodes.get(1).call("pid"));
            pause(settleSeconds);
            final ProcessUsage before = ProcessUsage.of(pid);
            pause(2 * seconds);
            final ProcessUsage after = ProcessUsage.of(pid);
            startup.metric("idle CPU %", after.cpuPercentSince(before))
                .metric("idle RSS MB", after.residentMegabytes());
        }

        /** Returns the latencies in the order of arrival. A map listener may skip values that were overwritten. */
        private double[] latenciesUs(final String operation, final int count, final int rate) throws IOException
        {
            nodes.get(0).call(operation + " " + count + " " + rate);
            long received = -1;
            for (long latest = received(1); latest != received; latest = received(1))
            {
                received = latest;
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(300));
            }
            nodes.get(2).call("latencies");
            final double[] latencies = Arrays.stream(nodes.get(operation.equals("request") ? 0 : 1).call("latencies")
                .split(" ")).filter(text -> !text.isEmpty()).mapToDouble(Double::parseDouble).toArray();
            if (rate == LOW_RATE && latencies.length != count)
            {
                throw new IllegalStateException(
                    system + " completed " + latencies.length + " of " + count + " " + operation + " operations.");
            }
            return latencies;
        }

        private double throughput() throws IOException
        {
            final long[] initial = {received(1), received(2)};
            nodes.get(0).call("flood");
            pause(warmUpSeconds);
            final long[] before = {received(1), received(2)};
            final long startNs = System.nanoTime();
            pause(seconds);
            final long count = Math.min(received(1) - before[0], received(2) - before[1]);
            final double rate = count * 1e9 / (System.nanoTime() - startNs);
            final long sent = Long.parseLong(nodes.get(0).call("stop"));
            for (int i = 1; i < NODES; i++)
            {
                await(nodes.get(i), "received", initial[i - 1] + sent);
            }
            return rate;
        }

        private long received(final int node) throws IOException
        {
            return Long.parseLong(nodes.get(node).call("received"));
        }

        private void await(final ChildJvm node, final String command, final long expected) throws IOException
        {
            final long startNs = System.nanoTime();
            for (String value = node.call(command); Long.parseLong(value) != expected; value = node.call(command))
            {
                if (System.nanoTime() - startNs > TIMEOUT_NS)
                {
                    throw new IllegalStateException(system + ": " + command + " is " + value + ", not " + expected);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
            }
        }

        @Override
        public void close()
        {
            CloseHelper.closeAll(nodes);
        }
    }

    private static List<String> freePorts() throws IOException
    {
        final List<ServerSocket> sockets = new ArrayList<>();
        try
        {
            while (sockets.size() < NODES)
            {
                sockets.add(new ServerSocket(0));
            }
            return sockets.stream().map(socket -> Integer.toString(socket.getLocalPort())).toList();
        }
        finally
        {
            CloseHelper.closeAll(sockets);
        }
    }

    private static void pause(final int seconds)
    {
        final long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (endNs - System.nanoTime() > 0)
        {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    private static double percentile(final double[] values, final int percent)
    {
        return Arrays.stream(values).sorted().skip((values.length - 1L) * percent / 100).findFirst().orElseThrow();
    }
}
