package io.hearsay.perf.rig;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.Baselines;
import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.baselines.Placement;
import io.hearsay.perf.baselines.ProcessLayout;

/**
 * Controls a benchmark cluster that runs in one child process, or in one child process per node. Another thread may
 * call {@link #close()} to abort a measurement; the other methods are not thread-safe.
 */
final class Cluster implements AutoCloseable
{
    /** The delay before publishing starts, which lets the start command reach every publisher. */
    private static final long HEAD_START_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private final List<ChildJvm> children = new ArrayList<>();
    private final List<ChildJvm> engineHosts = new ArrayList<>();
    private final MemoryDirectory directory = MemoryDirectory.create();
    private final LoadSpec spec;
    private final long drainTimeoutNs;
    private int measurement;

    /** Starts the child processes. Their nodes are not started until {@link #start()}. */
    Cluster(final LoadSpec spec, final int drainTimeoutMs, final List<String> flags) throws IOException
    {
        this.spec = spec;
        drainTimeoutNs = TimeUnit.MILLISECONDS.toNanos(drainTimeoutMs);
        final List<String> allFlags = new ArrayList<>(flags);
        allFlags.addAll(directory.flags());
        try
        {
            if (spec.placement() == Placement.ATTACHED)
            {
                engineHosts.add(
                    ChildJvm.start(allFlags, EngineChild.class, TextCodec.encode(spec), directory.path().toString()));
            }
            for (final ProcessLayout layout : layouts())
            {
                children.add(
                    ChildJvm.start(allFlags, LoadChild.class, TextCodec.encode(spec), TextCodec.encode(layout)));
            }
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    private List<ProcessLayout> layouts()
    {
        if (spec.placement() == Placement.ATTACHED)
        {
            return List.of(new ProcessLayout(ProcessLayout.ALL_NODES, new int[0], directory.path().toString()));
        }
        if (spec.placement() != Placement.PROCESS_EACH)
        {
            return List.of(ProcessLayout.ONE_PROCESS);
        }

        final int[] ports = Baselines.freePorts(spec.nodes());
        return IntStream.range(0, spec.nodes())
            .mapToObj((node) -> new ProcessLayout(node, ports, directory.path().toString()))
            .toList();
    }

    /** See {@link DutyThreads#rest}. */
    void rest(final boolean shouldRest) throws IOException
    {
        final String request = shouldRest ? "rest 1" : "rest 0";
        sendToAll(engineHosts, request);
        sendToAll(children, request);
    }

    void start() throws IOException
    {
        sendToAll(children, "start");
    }

    /**
     * Publishes for a duration at a rate as defined by {@link Pacing}. Then waits until all messages are delivered or
     * the drain timeout expires, and adds the results to a row.
     */
    void measure(final int rate, final int durationMs, final Row row) throws IOException
    {
        measurement = (measurement + 1) % MessageHeader.MEASUREMENTS;
        sendToAll(children, "prepare " + measurement + ' ' + rate);
        final long startNs = System.nanoTime() + HEAD_START_NS;
        final List<ChildJvm> publishing = children.subList(0, Math.min(children.size(), spec.publishers()));
        final String counts = String.join(
            " ", sendToAll(publishing, "publish " + startNs + ' ' + TimeUnit.MILLISECONDS.toNanos(durationMs)));
        sendToAll(children, "drain " + drainTimeoutNs + ' ' + counts);
        final long[] offered = Stream.of(counts.split(" ")).mapToLong(Long::parseLong).toArray();
        sendToAll(children, "report " + counts).stream()
            .map((response) -> TextCodec.decode(LoadResult.class, response))
            .reduce(LoadResult::plus).orElseThrow()
            .addTo(row, spec.nodes(), offered, startNs);
    }

    /** Sends a request to all given child processes before waiting for any response, so that they work concurrently. */
    private static List<String> sendToAll(final List<ChildJvm> children, final String request) throws IOException
    {
        final List<String> responses = new ArrayList<>();
        int node = 0;
        try
        {
            for (node = 0; node < children.size(); node++)
            {
                children.get(node).send(request);
            }
            for (node = 0; node < children.size(); node++)
            {
                responses.add(children.get(node).response());
            }
        }
        catch (final IOException ex)
        {
            throw new IOException("Process " + node + ": " + ex.getMessage(), ex);
        }

        return responses;
    }

    @Override
    public void close()
    {
        children.forEach(ChildJvm::close);
        engineHosts.forEach(ChildJvm::close);
        directory.close();
    }
}
