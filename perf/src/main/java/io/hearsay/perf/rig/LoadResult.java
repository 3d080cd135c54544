package io.hearsay.perf.rig;

import java.io.Serializable;
import java.util.Arrays;

import org.HdrHistogram.Histogram;

/**
 * Outcome of a measurement in one process of a cluster, or in several together.
 *
 * @param lastNs     time of the last delivery.
 * @param received   deliveries of different messages.
 * @param duplicates repeated deliveries.
 * @param delivered  for each publisher, a bit per message that all other nodes delivered.
 * @param latencies  of the deliveries that are recorded, in nanoseconds.
 * @param wallNs     time that passed.
 * @param cpuNs      processor time.
 * @param allocated  bytes allocated.
 * @param datagrams  sent, NaN if the system does not tell.
 * @param bytes      in these datagrams, NaN if the system does not tell.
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

    /** Both processes together. */
    LoadResult plus(final LoadResult other)
    {
        final long[][] both = new long[delivered.length][];
        for (int publisher = 0; publisher < both.length; publisher++)
        {
            both[publisher] = delivered[publisher].clone();
            for (int i = 0; i < both[publisher].length; i++)
            {
                both[publisher][i] &= other.delivered[publisher][i];
            }
        }
        final Histogram sum = latencies.copy();
        sum.add(other.latencies);
        return new LoadResult(
            lastNs - other.lastNs > 0 ? lastNs : other.lastNs,
            received + other.received,
            duplicates + other.duplicates,
            both,
            sum,
            Math.max(wallNs, other.wallNs),
            cpuNs + other.cpuNs,
            allocated + other.allocated,
            datagrams + other.datagrams,
            bytes + other.bytes);
    }

    /**
     * Add the figures of a whole cluster to a row. Processor time, memory, datagrams and bytes are those of all nodes,
     * per message that was delivered everywhere.
     */
    void addTo(final Row row, final int nodes, final long[] offered, final long startNs)
    {
        final long everywhere = Arrays.stream(delivered).flatMapToLong(Arrays::stream).map(Long::bitCount).sum();
        final double count = Math.max(1, everywhere);
        row.figure(THROUGHPUT, everywhere * 1e3 / (lastNs - startNs))
            .figure(MEDIAN, latencies.getValueAtPercentile(50) / MICROSECOND_NS)
            .figure("p90 µs", latencies.getValueAtPercentile(90) / MICROSECOND_NS)
            .figure("p99 µs", latencies.getValueAtPercentile(99) / MICROSECOND_NS)
            .figure(PROCESSORS, cpuNs / (double)wallNs)
            .figure(PROCESSOR_TIME, cpuNs / count)
            .figure(ALLOCATED, allocated / count)
            .figure("datagrams", datagrams / count)
            .figure("bytes", bytes / count)
            .figure(LOST, Arrays.stream(offered).sum() * (nodes - 1) - received)
            .figure(DUPLICATES, duplicates);
    }
}
