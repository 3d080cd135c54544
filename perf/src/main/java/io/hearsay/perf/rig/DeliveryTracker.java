package io.hearsay.perf.rig;

import java.util.Arrays;
import java.util.stream.Stream;

import io.hearsay.perf.baselines.DeliveryHandler;
import io.hearsay.perf.baselines.LoadSpec;
import org.HdrHistogram.Histogram;
import org.agrona.DirectBuffer;

/**
 * Counts the deliveries on all nodes by publisher, ignoring deliveries to the publisher itself. The threading
 * rules of {@link DeliveryCounter} apply.
 */
final class DeliveryTracker implements DeliveryHandler
{
    private final DeliveryCounter[][] counters;
    private final int publishers;

    DeliveryTracker(final LoadSpec spec)
    {
        publishers = spec.publishers();
        counters = new DeliveryCounter[spec.nodes()][publishers];
        for (int node = 0; node < counters.length; node++)
        {
            Arrays.setAll(counters[node], (publisher) -> new DeliveryCounter(spec.capacity()));
        }
    }

    void prepare(final int measurement, final long sampleMask)
    {
        counters().forEach((counter) -> counter.prepare(measurement, sampleMask));
    }

    @Override
    public void onMessage(final int node, final DirectBuffer buffer, final int offset, final int length)
    {
        final long identity = MessageHeader.identity(buffer, offset);
        final int publisher = MessageHeader.publisher(identity);
        if (publisher < publishers && publisher != node)
        {
            counters[node][publisher].onMessage(identity, MessageHeader.dueNs(buffer, offset));
        }
    }

    /** Returns the total number of deliveries on all nodes. Thread-safe. */
    long received()
    {
        return counters().mapToLong(DeliveryCounter::received).sum();
    }

    /** Returns the expected number of deliveries, given the number of messages that each publisher offered. */
    long expected(final long[] offered)
    {
        long sum = 0;
        for (int node = 0; node < counters.length; node++)
        {
            for (int publisher = 0; publisher < counters[node].length; publisher++)
            {
                sum += publisher == node ? 0 : offered[publisher];
            }
        }

        return sum;
    }

    long duplicates()
    {
        return counters().mapToLong(DeliveryCounter::duplicates).sum();
    }

    Histogram latencies()
    {
        final Histogram sum = DeliveryCounter.newHistogram();
        counters().map(DeliveryCounter::latencies).forEach(sum::add);
        return sum;
    }

    /** See {@link DeliveryCounter#samples()}. */
    long[][] samples()
    {
        return counters().map(DeliveryCounter::samples).toArray(long[][]::new);
    }

    /** Returns, for each publisher, a bitmap of the messages that all receivers delivered. */
    long[][] delivered(final long[] offered)
    {
        final long[][] delivered = new long[publishers][];
        for (int publisher = 0; publisher < publishers; publisher++)
        {
            delivered[publisher] = ones(offered[publisher]);
            for (int node = 0; node < counters.length; node++)
            {
                if (node != publisher)
                {
                    counters[node][publisher].retain(delivered[publisher]);
                }
            }
        }

        return delivered;
    }

    private static long[] ones(final long count)
    {
        final long[] bits = new long[(int)(count + 63 >>> 6)];
        Arrays.fill(bits, -1L);
        if ((count & 63) != 0)
        {
            bits[bits.length - 1] = (1L << count) - 1;
        }

        return bits;
    }

    private Stream<DeliveryCounter> counters()
    {
        return Arrays.stream(counters).flatMap(Arrays::stream);
    }
}
