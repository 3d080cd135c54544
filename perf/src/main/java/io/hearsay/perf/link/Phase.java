package io.hearsay.perf.link;

import java.util.stream.IntStream;

/**
 * A part of a stream in which message <code>n</code> is scheduled <code>n</code> intervals after the first. The methods
 * evaluate one receiver's latencies, which are indexed by sequence number.
 *
 * @param first the first message that is scheduled in the phase.
 * @param limit the first message that is scheduled after the phase.
 * @param intervalNs the time between messages.
 */
record Phase(int first, int limit, long intervalNs)
{
    /** Returns a percentile by nearest rank. A message that was never delivered has an infinite latency. */
    double latencyMs(final long[] latenciesNs, final int percentile)
    {
        final double[] sorted = IntStream.range(first, limit)
            .mapToDouble((i) -> isDelivered(latenciesNs, i) ? latenciesNs[i] / 1e6 : Double.POSITIVE_INFINITY)
            .sorted().toArray();
        return sorted[(int)Math.ceil(sorted.length * percentile / 100.0) - 1];
    }

    /** Returns the rate of the deliveries during the phase, given the message length. */
    double megabytesPerSecond(final long[] latenciesNs, final int length)
    {
        final long count = IntStream.range(0, limit).filter((i) -> isDelivered(latenciesNs, i))
            .mapToLong((i) -> i + latenciesNs[i] / intervalNs)
            .filter((interval) -> interval >= first && interval < limit).count();
        return count * length * 1e3 / ((limit - first) * intervalNs);
    }

    long lost(final long[] latenciesNs)
    {
        return IntStream.range(first, limit).filter((i) -> !isDelivered(latenciesNs, i)).count();
    }

    private static boolean isDelivered(final long[] latenciesNs, final int sequence)
    {
        return sequence < latenciesNs.length && latenciesNs[sequence] != DeliveryLog.LOST;
    }
}
