package io.hearsay.perf.defaults;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.baselines.NodeSpec;
import io.hearsay.perf.rig.ChildJvm;
import io.hearsay.perf.rig.Row;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Controls the processes of one product, of which the first initiates all operations. Not thread-safe. */
final class ProcessCluster implements AutoCloseable
{
    static final int NODES = 3;
    static final List<String> COUNTS = List.of("context switches", "system calls", "datagrams", "allocated bytes");

    private static final int WARM_UP_RATE = 8_000;
    private static final int COUNTED_OPERATIONS = 200;

    /** The compilers are idle if all of them together run for less than this percentage of a repetition. */
    private static final double IDLE_COMPILER_PERCENT = 5;
    private static final long MIN_REPETITION_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long TIMEOUT_NS = TimeUnit.MINUTES.toNanos(1);

    private final String system;
    private final MemoryDirectory directory = MemoryDirectory.create();
    private final List<ChildJvm> nodes = new ArrayList<>();
    private final List<ChildJvm> engines = new ArrayList<>();
    private final List<String> flags;
    private final List<String> launcher;
    private final List<String> ports;
    private final boolean hasReceivers;
    private final boolean isReliable;
    private final List<Long> startsNs = new ArrayList<>();
    private int markerCount;

    /** The result of a flood. The rate and the delivered count are those of the slower receiver. */
    record Flood(double thousandsPerSecond, long sentCount, long deliveredCount)
    {
    }

    /** The result of one short measurement. A flood has no latencies. */
    record Slice(Map<Figure, Double> figures, double[] latenciesUs)
    {
    }

    /** The number of messages that a node had received at a time. */
    private record Progress(long count, long timeNs)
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
        this(system, flags, launcher, NODES, true);
    }

    /** Starts up to {@link #NODES} nodes. All but the first receive the workloads if there are to be receivers. */
    ProcessCluster(
        final String system, final List<String> flags, final List<String> launcher, final int nodeCount,
        final boolean hasReceivers) throws IOException
    {
        this.system = system;
        this.flags = Stream.concat(flags.stream(), Baselines.jvmFlags(system).stream()).toList();
        this.launcher = launcher;
        this.hasReceivers = hasReceivers;
        try
        {
            ports = freePorts();
            while (nodes.size() < nodeCount)
            {
                addNode();
            }
            for (final ChildJvm node : nodes)
            {
                node.call("members " + nodeCount);
            }
            isReliable = Boolean.parseBoolean(nodes.get(0).call("reliable"));
        }
        catch (final IOException | RuntimeException ex)
        {
            close();
            throw ex;
        }
    }

    /** Starts another node, preceded by its engine if that has its own process. */
    void addNode() throws IOException
    {
        final long startNs = System.nanoTime();
        final Optional<String> engine = Baselines.engineOf(system);
        if (engine.isPresent())
        {
            engines.add(launch(engine.get(), false));
        }
        nodes.add(launch(system, hasReceivers && !nodes.isEmpty()));
        startsNs.add(System.nanoTime() - startNs);
    }

    private ChildJvm launch(final String product, final boolean isReceiver) throws IOException
    {
        final List<String> arguments =
            new ArrayList<>(List.of(product, "" + nodes.size(), "" + isReceiver, directory.path().toString()));
        arguments.addAll(ports);
        return ChildJvm.start(launcher, flags, NodeProcess.class, arguments.toArray(String[]::new));
    }

    int nodeCount()
    {
        return nodes.size();
    }

    String engineDirectory(final int node)
    {
        return NodeSpec.engineDirectory(directory.path(), node).toString();
    }

    /** Sends a command to a {@link NodeProcess}, and returns the response. */
    String call(final int node, final String command) throws IOException
    {
        return nodes.get(node).call(command);
    }

    double number(final int node, final String command) throws IOException
    {
        return Double.parseDouble(call(node, command));
    }

    /** Returns the heap that a node uses after a garbage collection, plus the table entries outside its heap. */
    double memoryBytes(final int node) throws IOException
    {
        final ChildJvm engine = (engines.isEmpty() ? nodes : engines).get(node);
        return number(node, "heap") + Double.parseDouble(engine.call("stored"));
    }

    /** Returns the numbers from 1, with which a node marks the end of a series of writes. */
    int nextMarker()
    {
        return ++markerCount;
    }

    /** Returns the time from launching a process until its node had started. */
    double startMs(final int node)
    {
        return startsNs.get(node) / 1e6;
    }

    /** Returns the resources that all processes have used, including a broker that one of them has started. */
    ProcessUsage usage() throws IOException
    {
        return ProcessUsage.of(pids());
    }

    /** Makes each node record a profile until it exits. The file names consist of the prefix and the node's index. */
    void startProfiles(final Path prefix) throws IOException
    {
        for (int i = 0; i < NODES; i++)
        {
            nodes.get(i).call("profile " + prefix.toAbsolutePath() + "-" + i + ".jfr");
        }
    }

    /** Repeats workloads until the JIT compilers are idle, or for a maximum time. Adds the duration to a row. */
    void warmUp(final List<Workload> workloads, final int maxSeconds, final Row ramp) throws IOException
    {
        final long startNs = System.nanoTime();
        boolean isIdle = false;
        while (!isIdle && System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(maxSeconds))
        {
            final ProcessUsage before = usage();
            do
            {
                for (final Workload workload : workloads)
                {
                    rehearse(workload);
                }
                pauseMs(20);
            }
            while (System.nanoTime() - before.wallNs() < MIN_REPETITION_NS);
            isIdle = usage().compilerPercentSince(before) < IDLE_COMPILER_PERCENT;
        }
        ramp.metric("warm-up s", (System.nanoTime() - startNs) / 1e9).metric("compiler s", sum("compiled") / 1e3)
            .of("compilers", isIdle ? "idle" : "still busy");
    }

    /** Runs a workload briefly without measuring it, at a rate that is high enough for the JIT compilers. */
    void rehearse(final Workload workload) throws IOException
    {
        if (workload.isFlood())
        {
            flood(workload, workload.floodMs());
        }
        else if (workload.rate() < WARM_UP_RATE)
        {
            latenciesUs(workload, WARM_UP_RATE / 2, WARM_UP_RATE);
        }
        else
        {
            latenciesUs(workload, workload.sliceCount(), workload.rate());
        }
    }

    /** Measures one slice. The CPU time and the allocation are sums over all processes. */
    Slice measure(final Workload workload) throws IOException
    {
        final Map<Figure, Double> figures = new EnumMap<>(Figure.class);
        final double allocatedBefore = sum("allocated");
        final ProcessUsage before = usage();
        long count = workload.sliceCount();
        if (workload.isFlood())
        {
            final Flood flood = flood(workload, workload.floodMs());
            count = flood.deliveredCount;
            if (workload.isLarge())
            {
                figures.put(Figure.TIME, 1e3 / flood.thousandsPerSecond);
            }
            else
            {
                figures.put(Figure.RATE, flood.thousandsPerSecond);
            }
            figures.put(Figure.LOST, 100.0 * (flood.sentCount - count) / flood.sentCount);
        }
        else
        {
            send(workload, workload.sliceCount(), workload.rate());
        }

        final ProcessUsage after = usage();
        figures.put(Figure.CPU, after.cpuNsSince(before) / 1e3 / count);
        figures.put(Figure.ALLOCATION, (sum("allocated") - allocatedBefore) / count);
        figures.put(Figure.COMPILING, after.compilerPercentSince(before));
        final double[] latenciesUs = takeLatenciesUs(workload);
        if (!workload.isFlood())
        {
            figures.put(Figure.P50, percentile(latenciesUs, 50));
        }
        return new Slice(figures, latenciesUs);
    }

    /** Performs operations at a rate per second, and returns their latencies in the order of arrival. */
    double[] latenciesUs(final Workload workload, final int count, final int rate) throws IOException
    {
        send(workload, count, rate);
        return takeLatenciesUs(workload);
    }

    /** Sends as fast as the product allows. The rate leaves out the first quarter of the time. */
    Flood flood(final Workload workload, final long durationMs) throws IOException
    {
        for (final ChildJvm node : nodes)
        {
            node.call("prepare " + workload);
        }
        final List<ChildJvm> receivers = receivers(workload);
        final List<Progress> initial = progress(receivers);
        nodes.get(0).call("flood " + workload);
        pauseMs(durationMs / 4);
        final List<Progress> before = progress(receivers);
        pauseMs(durationMs * 3 / 4);
        final List<Progress> after = progress(receivers);
        final long sentCount = Long.parseLong(nodes.get(0).call("stop"));

        double rate = Double.POSITIVE_INFINITY;
        long deliveredCount = sentCount;
        for (int i = 0; i < receivers.size(); i++)
        {
            final long expected = initial.get(i).count + sentCount;
            if (isReliable)
            {
                await(receivers.get(i), "received", expected);
            }
            final long count = awaitStable(receivers.get(i), "received", expected);
            deliveredCount = Math.min(deliveredCount, count - initial.get(i).count);
            rate = Math.min(
                rate, (after.get(i).count - before.get(i).count) * 1e6 / (after.get(i).timeNs - before.get(i).timeNs));
        }
        return new Flood(rate, sentCount, deliveredCount);
    }

    /** At a high rate, a map listener may skip overwritten values, and an unreliable product may drop messages. */
    private void send(final Workload workload, final int count, final int rate) throws IOException
    {
        nodes.get(0).call("send " + workload + " " + count + " " + rate);
        final long completedCount = awaitStable(receivers(workload).get(0), "measured", count);
        if (rate <= Workload.REQUEST.rate() && completedCount != count)
        {
            throw new IllegalStateException(
                system + " completed " + completedCount + " of " + count + " " + workload + " operations.");
        }
    }

    private double[] takeLatenciesUs(final Workload workload) throws IOException
    {
        return Arrays.stream(receivers(workload).get(0).call("latencies").split(" "))
            .filter(text -> !text.isEmpty()).mapToDouble(Double::parseDouble).toArray();
    }

    private List<ChildJvm> receivers(final Workload workload)
    {
        return workload.isRoundTrip() ? nodes.subList(0, 1) : nodes.subList(1, NODES);
    }

    /**
     * Returns a row with the work for one request, and one for a put, summed over all processes. The work of idle
     * processes and of the benchmark's own loop is subtracted.
     */
    List<Row> count(final String label) throws IOException
    {
        final double[] idle = countAll("pretend", Workload.REQUEST);
        final List<Row> rows = new ArrayList<>();
        for (final Workload workload : List.of(Workload.REQUEST, Workload.PUT))
        {
            final double[] counts = countAll("send", workload);
            final Row row = new Row().of("system", label).of("per", workload.toString());
            for (int i = 0; i < counts.length; i++)
            {
                row.metric(COUNTS.get(i), (counts[i] - idle[i]) / COUNTED_OPERATIONS);
            }
            rows.add(row);
        }
        return rows;
    }

    private double[] countAll(final String verb, final Workload workload) throws IOException
    {
        final String command = verb + " " + workload + " " + COUNTED_OPERATIONS + " " + workload.rate();
        final double datagramsBefore = sum("datagrams");
        final double allocatedBefore = sum("allocated");
        final ProcessUsage before = usage();
        nodes.get(0).call(command);
        final long switches = usage().switchesSince(before);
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
        CloseHelper.closeAll(engines);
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
        engines.forEach(engine -> pids.add(engine.pid()));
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

    private static List<Progress> progress(final List<ChildJvm> receivers) throws IOException
    {
        final List<Progress> progress = new ArrayList<>();
        for (final ChildJvm receiver : receivers)
        {
            final String[] words = receiver.call("progress").split(" ");
            progress.add(new Progress(Long.parseLong(words[0]), Long.parseLong(words[1])));
        }
        return progress;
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

    /** Waits until a count has reached a value, or has stopped growing, and returns it. */
    private static long awaitStable(final ChildJvm node, final String command, final long expected) throws IOException
    {
        long count = Long.parseLong(node.call(command));
        int unchangedCount = 0;
        while (count < expected && unchangedCount < 25)
        {
            pauseMs(20);
            final long previous = count;
            count = Long.parseLong(node.call(command));
            unchangedCount = count == previous ? unchangedCount + 1 : 0;
        }
        return count;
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
