package io.hearsay.internal.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.hearsay.internal.core.counters.CounterDescriptor;
import io.hearsay.internal.core.counters.CounterKind;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricMetadata;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.Unit;

/**
 * Converts the values of one counter to a Prometheus metric family.
 */
final class CounterFamily
{
    final CounterDescriptor descriptor;
    private final MetricMetadata metadata;
    private final double divisor;

    CounterFamily(final CounterDescriptor descriptor)
    {
        final MetricName name = MetricName.of(descriptor);
        this.descriptor = descriptor;
        divisor = name.divisor();
        metadata = name.unit() == null ? new MetricMetadata(name.text(), name.help()) :
            new MetricMetadata(name.text() + "_" + name.unit(), name.help(), new Unit(name.unit()));
    }

    MetricSnapshot snapshot(final Map<Labels, Long> values)
    {
        if (descriptor.kind() == CounterKind.GAUGE)
        {
            final List<GaugeDataPointSnapshot> points = new ArrayList<>();
            values.forEach((labels, value) -> points.add(new GaugeDataPointSnapshot(value / divisor, labels, null)));
            return new GaugeSnapshot(metadata, points);
        }

        // Clamp counter values to 0. A corrupt status file may contain negative values, which the Prometheus client
        // rejects.
        final List<CounterDataPointSnapshot> points = new ArrayList<>();
        values.forEach((labels, value) ->
            points.add(new CounterDataPointSnapshot(Math.max(0, value) / divisor, labels, null, 0)));
        return new CounterSnapshot(metadata, points);
    }
}
