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
 * A cluster in child processes: one for all nodes, or one per node. One thread measures; {@link #close()} may come from
 * another one and ends a measurement.
 */
final class Cluster implements AutoCloseable
{
    /** Time for the order to publish to reach each publisher. */
    private static final long HEAD_START_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private final List<ChildJvm> children = new ArrayList<>();
    private final MemoryDirectory directory = MemoryDirectory.create();
    private final LoadSpec spec;
    private final long patienceNs;
    private int measurement;

    /** Start the children; {@link #start()} starts their nodes. */
    Cluster(final LoadSpec spec, final int patienceMs, final List<String> flags) throws IOException
    {
        this.spec = spec;
        patienceNs = TimeUnit.MILLISECONDS.toNanos(patienceMs);
        final List<String> allFlags = new ArrayList<>(flags);
        allFlags.addAll(directory.flags());
        try
        {
            for (final ProcessLayout site : sites())
            {
                children.add(ChildJvm.start(allFlags, LoadChild.class, TextCodec.pack(spec), TextCodec.pack(site)));
            }
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    private List<ProcessLayout> sites()
    {
        if (spec.placement() != Placement.PROCESS_EACH)
        {
            return List.of(ProcessLayout.ONE_PROCESS);
        }

        final int[] ports = Baselines.freePorts(spec.nodes());
        return IntStream.range(0, spec.nodes())
            .mapToObj((node) -> new ProcessLayout(node, ports, directory.path().toString()))
            .toList();
    }

    void start() throws IOException
    {
        ask(children, "start");
    }

    /**
     * Publish for a while, wait until everything is delivered or nothing more comes, and add the figures to a row. The
     * rate is as in {@link Pacing}.
     */
    void measure(final int rate, final int durationMs, final Row row) throws IOException
    {
        measurement = (measurement + 1) % MessageHeader.MEASUREMENTS;
        ask(children, "prepare " + measurement + ' ' + rate);
        final long startNs = System.nanoTime() + HEAD_START_NS;
        final List<ChildJvm> publishing = children.subList(0, Math.min(children.size(), spec.publishers()));
        final String counts = String.join(
            " ", ask(publishing, "publish " + startNs + ' ' + TimeUnit.MILLISECONDS.toNanos(durationMs)));
        ask(children, "settle " + patienceNs + ' ' + counts);
        final long[] offered = Stream.of(counts.split(" ")).mapToLong(Long::parseLong).toArray();
        ask(children, "tell " + counts).stream()
            .map((answer) -> TextCodec.unpack(LoadResult.class, answer))
            .reduce(LoadResult::plus).orElseThrow()
            .addTo(row, spec.nodes(), offered, startNs);
    }

    /** Ask children at the same time; they are the first ones. */
    private static List<String> ask(final List<ChildJvm> children, final String question) throws IOException
    {
        final List<String> answers = new ArrayList<>();
        int node = 0;
        try
        {
            for (node = 0; node < children.size(); node++)
            {
                children.get(node).ask(question);
            }
            for (node = 0; node < children.size(); node++)
            {
                answers.add(children.get(node).answer());
            }
        }
        catch (final IOException ex)
        {
            throw new IOException("process " + node + ": " + ex.getMessage(), ex);
        }

        return answers;
    }

    @Override
    public void close()
    {
        children.forEach(ChildJvm::close);
        directory.close();
    }
}
