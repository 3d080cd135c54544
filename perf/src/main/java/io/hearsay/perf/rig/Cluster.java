package io.hearsay.perf.rig;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.LoadSpec;
import io.hearsay.perf.baselines.MemoryDirectory;
import io.hearsay.perf.baselines.Placement;
import org.agrona.CloseHelper;

/**
 * Controls a benchmark cluster that runs in a child process, with a second process for attached engines. Another
 * thread may call {@link #close()} to abort a measurement; the other methods are not thread-safe.
 */
final class Cluster implements AutoCloseable
{
    /** The delay before publishing starts, which lets the start command reach every publisher. */
    private static final long HEAD_START_NS = TimeUnit.MILLISECONDS.toNanos(3);

    private final MemoryDirectory directory = MemoryDirectory.create();
    private final LoadSpec spec;
    private final long drainTimeoutNs;
    private ChildJvm child;
    /** Null unless the placement is {@link Placement#ATTACHED}. */
    private ChildJvm engineHost;
    private int measurement;

    /** Starts the child processes. Their nodes are not started until {@link #start()}. */
    Cluster(final LoadSpec spec, final int drainTimeoutMs, final List<String> flags) throws IOException
    {
        this.spec = spec;
        drainTimeoutNs = TimeUnit.MILLISECONDS.toNanos(drainTimeoutMs);
        final List<String> allFlags = new ArrayList<>(flags);
        allFlags.addAll(directory.flags());
        final String[] args = {TextCodec.encode(spec), directory.path().toString()};
        try
        {
            if (spec.placement() == Placement.ATTACHED)
            {
                engineHost = ChildJvm.start(allFlags, EngineChild.class, args);
            }
            child = ChildJvm.start(allFlags, LoadChild.class, args);
        }
        catch (final IOException ex)
        {
            close();
            throw ex;
        }
    }

    /** See {@link DutyThreads#rest}. */
    void rest(final boolean shouldRest) throws IOException
    {
        callAll(shouldRest ? "rest 1" : "rest 0");
    }

    /** Returns the sum of {@link Compilers#compiledMs()} over the processes. */
    long compiledMs() throws IOException
    {
        return LongStream.of(callAll("compiled")).sum();
    }

    /** Returns the numbers with which the processes respond. */
    private long[] callAll(final String request) throws IOException
    {
        final String first = engineHost == null ? "" : engineHost.call(request);
        return numbers(first + ' ' + child.call(request));
    }

    private static long[] numbers(final String text)
    {
        return Stream.of(text.split(" ")).filter((word) -> !word.isEmpty()).mapToLong(Long::parseLong).toArray();
    }

    void start() throws IOException
    {
        child.call("start");
    }

    /**
     * Publishes for a duration at a rate as defined by {@link Pacing}. Then waits until all messages are delivered or
     * the drain timeout expires, and adds the results to a row.
     */
    void measure(final int rate, final int durationMs, final Row row) throws IOException
    {
        measure(rate, Arrivals.FIXED, 0, durationMs, row);
    }

    /** Measures like {@link #measure(int, int, Row)}, and separates the preempted windows. */
    Slice slice(final int rate, final Arrivals arrivals, final int seed, final int durationMs) throws IOException
    {
        final Row totals = new Row();
        final long startNs = measure(rate, arrivals, seed, durationMs, totals);
        LockSupport.parkNanos(PreemptionMonitor.WINDOW_NS); // The last window must end.
        final long[] windows = callAll("preempted " + (startNs - Slice.MARGIN_NS));
        return Slice.of(totals, TextCodec.decode(long[][].class, child.call("samples")), windows);
    }

    /** Returns the time at which publishing started. */
    private long measure(final int rate, final Arrivals arrivals, final int seed, final int durationMs, final Row row)
        throws IOException
    {
        measurement = (measurement + 1) % MessageHeader.MEASUREMENTS;
        child.call("prepare " + measurement + ' ' + rate);
        final long startNs = System.nanoTime() + HEAD_START_NS;
        final String counts = child.call(
            "publish " + LoadChild.join(startNs, TimeUnit.MILLISECONDS.toNanos(durationMs), arrivals.ordinal(), seed));
        child.call("drain " + drainTimeoutNs + ' ' + counts);
        final long[] offered = numbers(counts);
        TextCodec.decode(LoadResult.class, child.call("report " + counts)).addTo(row, spec.nodes(), offered, startNs);
        return startNs;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(child, engineHost, directory);
    }
}
