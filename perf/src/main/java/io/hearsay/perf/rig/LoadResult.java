package io.hearsay.perf.rig;

import java.io.Serializable;
import java.util.Arrays;

import org.HdrHistogram.Histogram;

/**
 * The result of one measurement.
 *
 * @param lastNs the time of the last delivery.
 * @param received the number of deliveries, excluding duplicates.
 * @param duplicates the number of duplicate deliveries.
 * @param delivered for each publisher, a bitmap of the messages that all receivers delivered.
 * @param latencies the sampled delivery latencies in nanoseconds.
 * @param wallNs the elapsed time.
 * @param cpuNs the CPU time.
 * @param allocated the allocated heap bytes.
 * @param datagrams the number of datagrams sent, or NaN if unavailable.
 * @param bytes the UDP payload bytes sent, or NaN if unavailable.
 */
record LoadResult(
    long lastNs,
    long received,
    long duplicates,
    long[][] delivered,
    Histogram latencies,
    long wallNs,
    long cpuNs,
    long allocated,
    double datagrams,
    double bytes) implements Serializable
{
    static final String THROUGHPUT = "M/s";
    static final String MEDIAN = "p50 µs";
    static final String PROCESSORS = "CPUs";
    static final String PROCESSOR_TIME = "CPU ns";
    static final String ALLOCATED = "B allocated";
    static final String LOST = "lost";
    static final String DUPLICATES = "duplicates";

    private static final double MICROSECOND_NS = 1e3;

    /**
     * Adds the results of a whole cluster to a row. CPU time, allocation, datagrams and bytes are totals over all
     * nodes, divided by the number of messages that all receivers delivered.
     */
    void addTo(final Row row, final int nodes, final long[] offered, final long startNs)
    {
        final long deliveredToAll = Arrays.stream(delivered).flatMapToLong(Arrays::stream).map(Long::bitCount).sum();
        final double count = Math.max(1, deliveredToAll);
        row.metric(THROUGHPUT, deliveredToAll * 1e3 / (lastNs - startNs))
            .metric(MEDIAN, latencies.getValueAtPercentile(50) / MICROSECOND_NS)
            .metric("p90 µs", latencies.getValueAtPercentile(90) / MICROSECOND_NS)
            .metric("p99 µs", latencies.getValueAtPercentile(99) / MICROSECOND_NS)
            .metric("p99.9 µs", latencies.getValueAtPercentile(99.9) / MICROSECOND_NS)
            .metric(PROCESSORS, cpuNs / (double)wallNs)
            .metric(PROCESSOR_TIME, cpuNs / count)
            .metric(ALLOCATED, allocated / count)
            .metric("datagrams", datagrams / count)
            .metric("bytes", bytes / count)
            .metric(LOST, Arrays.stream(offered).sum() * (nodes - 1) - received)
            .metric(DUPLICATES, duplicates);
    }
}
