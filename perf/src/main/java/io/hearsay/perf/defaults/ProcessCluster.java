package io.hearsay.perf.defaults;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;

/** Controls three processes of one product, of which the first initiates all operations. Not thread-safe. */
final class ProcessCluster implements AutoCloseable
{
    static final int LOW_RATE = 100;
    static final int MEDIUM_RATE = 10_000;
    static final List<String> COUNTS = List.of("context switches", "system calls", "datagrams", "allocated bytes");

    private static final int NODES = 3;
    private static final int WARM_UP_RATE = 3_000;
    private static final int COUNTED_OPERATIONS = 200;

    /** The compilers are idle if all of them together run for less than this share of the time. */
    private static final double IDLE_COMPILER_SHARE = 0.05;
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final String system;
    private final MemoryDirectory directory = MemoryDirectory.create();
    private final List<ChildJvm> nodes = new ArrayList<>();
    private final boolean isReliable;
    private long firstStartNs;

    /** The result of a flood. The rate is that of the slower receiver. */
    record Flood(double thousandsPerSecond, double lostPercent)
    {
    }

    /** Starts the processes one after the other, and waits until they know each other. */
    ProcessCluster(final String system, final List<String> flags) throws IOException
    {
        this(system, flags, List.of());
    }

    /** Starts the processes through a launcher command, such as <code>nsenter</code>. */
    ProcessCluster(final String system, final List<String> flags, final List<String> launcher) throws IOException
    {
        this.system = system;
        try
        {
            final List<String> ports = freePorts();
            for (int i = 0; i < NODES; i++)
            {
                final List<String> arguments = new ArrayList<>(List.of(system, "" + i, directory.path().toString()));
                arguments.addAll(ports);
                final long startNs = System.nanoTime();
                nodes.add(ChildJvm.start(launcher, flags, NodeProcess.class, arguments.toArray(String[]::new)));
                if (i == 0)
                {
                    firstStartNs = System.nanoTime() - startNs;
                }
            }
            for (final ChildJvm node : nodes)
            {
                await(node, "members", NODES);
            }
            isReliable = Boolean.parseBoolean(nodes.get(0).call("reliable"));
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Returns the time from launching the first process until its node had started. */
    double startMs()
    {
        return firstStartNs / 1e6;
    }

    /** Returns the resources that the second process has used. */
    ProcessUsage usage() throws IOException
    {
        return ProcessUsage.of(List.of(nodes.get(1).pid()));
    }

    /** Returns the resources that all processes have used, including a broker that one of them has started. */
    ProcessUsage totalUsage() throws IOException
    {
        return ProcessUsage.of(pids());
    }

    /**
     * Repeats all operations until the JIT compilers are idle, or for a maximum time. Adds the performance of the first
     * repetition and the duration to a row.
     */
    void warmUp(final int maxSeconds, final Row ramp) throws IOException
    {
        final long startNs = System.nanoTime();
        boolean isIdle = false;
        for (int i = 0; i == 0 || !isIdle && System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(maxSeconds); i++)
        {
            final double compiledMs = sum("compiled");
            final long repetitionNs = System.nanoTime();
            final double[] requests = latenciesUs("request", WARM_UP_RATE / 2, WARM_UP_RATE);
            latenciesUs("put", WARM_UP_RATE / 2, WARM_UP_RATE);
            latenciesUs("echo", MEDIUM_RATE / 2, MEDIUM_RATE);
            final Flood flood = flood(500);
            isIdle = (sum("compiled") - compiledMs) * 1e6 < IDLE_COMPILER_SHARE * (System.nanoTime() - repetitionNs);
            if (i == 0)
            {
                ramp.metric("first requests, p50 µs", percentile(requests, 50))
                    .metric("first flood, thousand/s", flood.thousandsPerSecond);
            }
        }
        ramp.metric("warm-up s", (System.nanoTime() - startNs) / 1e9).metric("compiler s", sum("compiled") / 1e3)
            .of("compilers", isIdle ? "idle" : "still busy");
    }

    /** Returns the latencies in the order of arrival. A map listener may skip values that were overwritten. */
    double[] latenciesUs(final String operation, final int count, final int rate) throws IOException
    {
        final ChildJvm observer = nodes.get(operation.equals("request") || operation.equals("echo") ? 0 : 1);
        nodes.get(0).call(operation + " " + count + " " + rate);
        awaitStable(observer, "measured", count);
        final double[] latencies = Arrays.stream(observer.call("latencies").split(" "))
            .filter(text -> !text.isEmpty()).mapToDouble(Double::parseDouble).toArray();
        if (rate == LOW_RATE && latencies.length != count)
        {
            throw new IllegalStateException(
                system + " completed " + latencies.length + " of " + count + " " + operation + " operations.");
        }
        return latencies;
    }

    /** Publishes as fast as the product allows. The first quarter of the time is not measured. */
    Flood flood(final long durationMs) throws IOException
    {
        final long[] initial = {received(1), received(2)};
        nodes.get(0).call("flood");
        pauseMs(durationMs / 4);
        final long[] before = {received(1), received(2)};
        final long startNs = System.nanoTime();
        pauseMs(durationMs * 3 / 4);
        final long count = Math.min(received(1) - before[0], received(2) - before[1]);
        final double rate = count * 1e6 / (System.nanoTime() - startNs);
        final long sent = Long.parseLong(nodes.get(0).call("stop"));
        long delivered = sent;
        for (int i = 1; i < NODES; i++)
        {
            if (isReliable)
            {
                await(nodes.get(i), "received", initial[i - 1] + sent);
            }
            awaitStable(nodes.get(i), "received", initial[i - 1] + sent);
            delivered = Math.min(delivered, received(i) - initial[i - 1]);
        }
        return new Flood(rate, 100.0 * (sent - delivered) / sent);
    }

    /**
     * Returns a row with the work for one request, and one for a put, summed over all processes. The work of idle
     * processes and of the benchmark's own loop is subtracted.
     */
    List<Row> count(final String label) throws IOException
    {
        final double[] idle = countAll("nothing");
        final List<Row> rows = new ArrayList<>();
        for (final String operation : List.of("request", "put"))
        {
            final double[] counts = countAll(operation);
            final Row row = new Row().of("system", label).of("per", operation);
            for (int i = 0; i < counts.length; i++)
            {
                row.metric(COUNTS.get(i), (counts[i] - idle[i]) / COUNTED_OPERATIONS);
            }
            rows.add(row);
        }
        return rows;
    }

    private double[] countAll(final String operation) throws IOException
    {
        final String command = operation + " " + COUNTED_OPERATIONS + " " + LOW_RATE;
        final double datagramsBefore = sum("datagrams");
        final double allocatedBefore = sum("allocated");
        final ProcessUsage before = totalUsage();
        nodes.get(0).call(command);
        final long switches = totalUsage().switchesSince(before);
        final double allocated = sum("allocated") - allocatedBefore;
        final double datagrams = sum("datagrams") - datagramsBefore;

        try (SystemCalls calls = new SystemCalls(pids()))
        {
            nodes.get(0).call(command);
            return new double[]{switches == 0 ? Double.NaN : switches, calls.stop(), datagrams, allocated};
        }
        finally
        {
            pauseMs(100);
            for (final ChildJvm node : nodes)
            {
                node.call("latencies");
            }
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(nodes);
        directory.close();
    }

    static void pauseMs(final long durationMs)
    {
        final long endNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(durationMs);
        while (endNs - System.nanoTime() > 0)
        {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
    }

    static double percentile(final double[] values, final int percent)
    {
        return Arrays.stream(values).sorted().skip(Math.max(0, values.length - 1L) * percent / 100)
            .findFirst().orElse(Double.NaN);
    }

    private List<Long> pids()
    {
        final List<Long> pids = new ArrayList<>(nodes.stream().map(ChildJvm::pid).toList());
        ProcessHandle.of(pids.get(0)).orElseThrow().children().forEach(child -> pids.add(child.pid()));
        return pids;
    }

    private double sum(final String command) throws IOException
    {
        double sum = 0;
        for (final ChildJvm node : nodes)
        {
            sum += Double.parseDouble(node.call(command));
        }
        return sum;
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
            pauseMs(20);
        }
    }

    /** Waits until a count has reached a value, or has stopped growing. */
    private static void awaitStable(final ChildJvm node, final String command, final long expected) throws IOException
    {
        long previous = -1;
        int unchangedCount = 0;
        for (long count = Long.parseLong(node.call(command)); count < expected && unchangedCount < 25;
            count = Long.parseLong(node.call(command)))
        {
            unchangedCount = count == previous ? unchangedCount + 1 : 0;
            previous = count;
            pauseMs(20);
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
}
