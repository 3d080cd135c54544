package io.hearsay.perf.rig;

import java.util.concurrent.TimeUnit;

import org.HdrHistogram.Histogram;

/**
 * One measurement of {@link OneWayRig}.
 *
 * @param totals the metrics of {@link LoadResult}.
 * @param all the latencies of all messages, in nanoseconds.
 * @param unpreempted the latencies of the messages that were scheduled outside the preempted windows.
 */
record Slice(Row totals, Histogram all, Histogram unpreempted)
{
    /** Covers the messages that were in flight when a window began, and the backlog after its end. */
    static final long MARGIN_NS = TimeUnit.MICROSECONDS.toNanos(200);

    /**
     * Evaluates pairs of a scheduled time and a latency, given pairs of the start and end of a preempted window. Only
     * the scheduled time decides whether a message is excluded, so a high latency does not make that more likely.
     */
    static Slice of(final Row totals, final long[][] samples, final long[] windows)
    {
        final Slice slice = new Slice(totals, new Histogram(3), new Histogram(3));
        for (final long[] pairs : samples)
        {
            for (int i = 0; i < pairs.length; i += 2)
            {
                slice.all.recordValue(pairs[i + 1]);
                if (!isWithin(pairs[i], windows))
                {
                    slice.unpreempted.recordValue(pairs[i + 1]);
                }
            }
        }
        return slice;
    }

    private static boolean isWithin(final long dueNs, final long[] windows)
    {
        for (int i = 0; i < windows.length; i += 2)
        {
            if (dueNs - windows[i] >= -MARGIN_NS && dueNs - windows[i + 1] <= MARGIN_NS)
            {
                return true;
            }
        }
        return false;
    }
}
