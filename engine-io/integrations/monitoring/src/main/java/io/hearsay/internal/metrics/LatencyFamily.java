package io.hearsay.internal.metrics;

import java.util.List;

import io.hearsay.internal.core.counters.LatencyDescriptor;
import io.hearsay.internal.status.LatencySnapshot;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Unit;

/**
 * Converts a latency histogram to a Prometheus histogram with power-of-two buckets from 16 µs to 8.4 s. Negative
 * samples are exported as a separate counter.
 */
final class LatencyFamily
{
    private static final int FIRST_POWER = 4;
    private static final int LAST_POWER = 23;
    private static final double US_PER_S = 1e6;

    final LatencyDescriptor descriptor;
    private final MetricMetadata histogram;
    private final MetricMetadata negatives;

    LatencyFamily(final LatencyDescriptor descriptor)
    {
        final String name = MetricName.PREFIX + descriptor.label().replace('-', '_') + "_latency";
        this.descriptor = descriptor;
        histogram = new MetricMetadata(name + "_seconds", descriptor.explanation(), Unit.SECONDS);
        negatives = new MetricMetadata(
            name + "_negative", "Samples below -1 ms, caused by clock skew or a slow duty cycle.");
    }

    List<MetricSnapshot> snapshots(final LatencySnapshot latency)
    {
        final ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        long fromUs = 0;
        for (int power = FIRST_POWER; power <= LAST_POWER; power++)
        {
            final long toUs = 1L << power;
            buckets.bucket(toUs / US_PER_S, count(latency, fromUs, toUs));
            fromUs = toUs;
        }
        buckets.bucket(Double.POSITIVE_INFINITY, count(latency, fromUs, Long.MAX_VALUE));

        return List.of(
            new HistogramSnapshot(
                histogram, List.of(new HistogramDataPointSnapshot(buckets.build(), Double.NaN, Labels.EMPTY, null, 0))),
            new CounterSnapshot(
                negatives, List.of(new CounterDataPointSnapshot(latency.negativeCount(), Labels.EMPTY, null, 0))));
    }

    private static long count(final LatencySnapshot latency, final long fromUs, final long toUs)
    {
        // Clamp the sample count to 0. With a corrupt status file, the count may overflow to a negative value, which
        // the Prometheus client rejects.
        return Math.max(0, latency.countBetween(fromUs, toUs));
    }
}
